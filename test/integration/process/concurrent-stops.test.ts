import { execa } from 'execa';
import { expect, it } from 'vitest';
import { LAUNCHER_PATH } from '../../support/run-program.ts';
import { type Container, findFreePortString, startContainer } from '../../support/supervised-process.ts';
import { buildMemberEnv, buildStateFile, createEnsemble, createVolumeWithData } from './members.ts';

/** Starts a leader (zk-0) and two followers. `planRestart` asks one of them for the step that restarts a pod. */
async function startEnsemble() {
  const ensemble = await createEnsemble();
  // Members expect their peers on their own client port. Otherwise they see only /status, which lags behind the server.
  const sharedPort = { ZK_CLIENT_PORT: await findFreePortString() };
  const members = ([1, 2, 3] as const).map((id) =>
    startContainer(
      { mode: id === 1 ? 'leader' : 'follower' },
      { ...buildMemberEnv(ensemble, sharedPort, id), ...createVolumeWithData(buildStateFile({ id })) },
    ),
  ) as [Container, Container, Container];
  for (const member of members) await member.waitUntilResponding();
  const listing = [
    'set|zk|zk|3||OnDelete',
    ...ensemble.hosts.map((ip, index) => `pod|zk-${index}|zk|zk|zookeeper|Running||True|uid-${index}|${ip}`),
    'initial|uid-0 uid-1 uid-2',
  ];
  const planRestart = async ({ variables }: Container, pod: string, ...records: string[]) => {
    const args = ['--', LAUNCHER_PATH, 'plan-restart', `--pod=${pod}`, '--statefulset', 'zk'];
    const input = [...listing, ...records, 'end'].join('\n');
    const { stdout } = await execa('sh', ['-c', 'cat | "$@"', 'sh', process.execPath, ...args], {
      env: variables,
      extendEnv: false,
      input,
    });
    return stdout.split('|')[1];
  };
  return { members, planRestart };
}

it('once the restart of a member is approved, no other voter may stop until that member is back', async () => {
  const { members, planRestart } = await startEnsemble();
  const [first, second] = members;
  expect(await planRestart(first, 'zk-1', 'dry-run')).toBe('restart');
  // An approval expires, so it is renewed before each attempt.
  const approve = async () => expect(await planRestart(first, 'zk-2')).toBe('restart');
  for (const member of [first, second]) {
    await approve();
    expect(await planRestart(member, 'zk-1')).toBe('wait');
    await approve();
    expect(await member.run('hold')).toMatchObject({
      exitCode: 69,
      stderr: expect.stringContaining('is stopping'),
    });
  }
});

it('of two restarts at the same moment, at most one is approved', async () => {
  const { members, planRestart } = await startEnsemble();
  const steps = await Promise.all([planRestart(members[0], 'zk-1'), planRestart(members[1], 'zk-2')]);
  // If each sees the other's announcement, both are blocked for now, and the plugin asks again.
  expect(steps.toSorted().join()).toMatch(/^(blocked|restart|wait),(blocked|wait)$|^blocked,restart$/);
});
