import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { fetchVerboseStatus } from '../../../src/quorum/io/supervisor-client.ts';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import { createKubectlZk } from '../../support/local-ensemble/kubectl.ts';
import type { Launcher } from '../../support/local-ensemble/launch.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { read, stop, wipeMemberVolume, write } from '../../support/local-ensemble/member-actions.ts';
import {
  createEntrypointLaunch,
  fetchMemberFindingCodes,
  getTestZooKeeperHome,
  STATIC_MEMBERSHIP,
  startMembers,
  takesSnapshotAtStart,
  waitForServingMembers,
} from '../../support/real-members.ts';

/** ZooKeeper 3.4 does not support dynamic reconfiguration. */
const isZooKeeper34 = getTestZooKeeperHome().includes('zookeeper-3.4');

const fetchStatus = ({ host, healthPort: port }: LocalMember) =>
  fetchVerboseStatus({ host, port, timeoutMs: 2_000 });

async function waitForToken(member: LocalMember): Promise<string> {
  const findToken = async () =>
    /zk-entrypoint consent (\w{8})/.exec((await fetchStatus(member))?.entrypoint.waiting?.remedy ?? '')?.[1];
  await expect.poll(findToken).toBeDefined();
  return (await findToken()) ?? '';
}

it('of two consents at the same moment, the one that would make an empty majority is refused unless it has --allow-empty-majority', async () => {
  const ensemble = await createLocalEnsemble({ size: 3, launch: createEntrypointLaunch(STATIC_MEMBERSHIP) });
  onTestFinished(() => ensemble.close());
  const [, two, three] = ensemble.members;
  for (const member of [two, three]) member.start();
  const commands = await Promise.all(
    [two, three].map(async (member) => ({ member, args: ['consent', await waitForToken(member)] })),
  );
  const results = await Promise.all(
    commands.map(async (command) => ({ ...command, ...(await command.member.run(command.args)) })),
  );
  expect(results.map(({ exitCode }) => exitCode).toSorted()).toEqual([0, 69]);
  const { member, args, stderr } = results.find(({ exitCode }) => exitCode === 69) as (typeof results)[0];
  expect(stderr).toContain(`${args.join(' ')} --allow-empty-majority`);
  expect(await member.run(args)).toMatchObject({ exitCode: 69 });
  expect(member.jvmPid()).toBeUndefined();

  expect(await member.run([...args, '--allow-empty-majority'])).toMatchObject({ exitCode: 0 });
  await waitForServingMembers(two, three);
});

it.runIf(takesSnapshotAtStart())(
  '`kubectl zk recover` keeps the writes of a quorum that forms while it stages the data',
  async () => {
    const launch = createEntrypointLaunch();
    const ensemble = await startMembers({ size: 3, launch });
    onTestFinished(() => ensemble.close());
    const [survivor, two, three] = ensemble.members;
    await write(survivor, '/before', 'kept');
    await stop(two, three);
    for (const member of [two, three]) {
      wipeMemberVolume(member);
      member.start();
    }
    const token = await waitForToken(two);
    await waitForToken(three);
    await expect
      .poll(async () => (await two.run(['status'])).stdout)
      .toMatch(/^No quorum.*\n2 of 3 voters have lost their data/);

    const gate = join(ensemble.directory, 'continue');
    const pause = { at: 'zk-1 restore-step stage*', until: gate };
    const recovery = createKubectlZk(ensemble, launch, { pause })(['recover']);
    await expect
      .poll(() => existsSync(join(survivor.directory, 'data/zk-entrypoint.restore/plan.json')))
      .toBe(true);
    expect(await two.run(['consent', token])).toMatchObject({ exitCode: 0 });
    await waitForServingMembers(...ensemble.members);
    await write(survivor, '/during', 'kept');
    writeFileSync(gate, '');
    expect(await recovery).toEqual({
      exitCode: 69,
      output: expect.stringMatching(/a quorum has formed.*nothing was changed/s),
    });
    expect(await read(three, '/during')).toBe('kept');
  },
);

describe.skipIf(isZooKeeper34)('quorum loss after scaling', () => {
  it('an empty member offers its token with the voters of the survivors, also while another member is down', async () => {
    const launch = createEntrypointLaunch({ ZK_MEMBERSHIP: 'dynamic' });
    const ensemble = await createLocalEnsemble({ size: 4, launch });
    onTestFinished(() => ensemble.close());
    const [one, two, three, four] = ensemble.members;
    const initialList = { memberAddresses: ensemble.memberAddresses.slice(0, 3) };
    for (const member of [one, two, three]) member.start(initialList);
    await waitForServingMembers(one, two, three);
    four.start();
    for (const member of [one, four])
      await expect.poll(async () => (await fetchStatus(member))?.member?.voters).toEqual([1, 2, 3, 4]);
    await write(one, '/kept', 'yes');

    await stop(two, three);
    for (const member of [two, three]) wipeMemberVolume(member);
    two.start(initialList);
    const token = await waitForToken(two);
    expect(await fetchMemberFindingCodes(two)).not.toContain('ZK-VOLUME-028');
    expect(await two.run(['consent', token], initialList)).toMatchObject({ exitCode: 0 });
    await waitForServingMembers(one, two, four);
    three.start(initialList);
    await waitForServingMembers(three);
    for (const member of ensemble.members) expect(await read(member, '/kept')).toBe('yes');
  });

  it('`kubectl zk recover` rebuilds the ensemble from an observer, without a member that is down, and after an interruption', async () => {
    const initial = createEntrypointLaunch({ ZK_MEMBERSHIP: 'dynamic' });
    const launch: Launcher = (spec) => {
      const command = initial({
        ...spec,
        memberAddresses: spec.memberAddresses.slice(0, Math.max(3, spec.id)),
      });
      const servers = `${command.env['ZK_ENSEMBLE']}${spec.id === 4 ? ':observer' : ''}`;
      return { ...command, env: { ...command.env, ZK_ENSEMBLE: servers } };
    };
    const ensemble = await startMembers({ size: 4, launch });
    onTestFinished(() => ensemble.close());
    const [one, two, three, observer] = ensemble.members;
    const kubectlZk = createKubectlZk(ensemble, launch);
    for (const member of ensemble.members)
      await expect.poll(async () => (await fetchStatus(member))?.member?.committed?.servers).toHaveLength(4);
    expect(await kubectlZk(['recover'])).toEqual({
      exitCode: 69,
      output: expect.stringContaining('nothing to recover'),
    });
    await stop(three);
    await write(one, '/kept', 'yes');
    expect(await read(observer, '/kept')).toBe('yes');
    await stop(one, two);
    for (const member of [one, two]) {
      wipeMemberVolume(member);
      member.start();
    }
    for (const member of [one, two])
      await expect.poll(async () => (await fetchStatus(member))?.entrypoint.waiting).toBeDefined();

    const advice = `--without ${three.host}`;
    expect(await kubectlZk(['recover'])).toEqual({ exitCode: 78, output: expect.stringContaining(advice) });
    const args = ['recover', ...advice.split(' ')];
    const interrupted = await kubectlZk(args, 'zk-[01] restore-step switch*');
    expect(interrupted.output).toContain('run the same command again');
    const { exitCode, output } = await kubectlZk(args);
    expect(exitCode, output).toBe(0);
    expect(output).toMatch(/from zk-3.*May be lost/s);
    expect(output).not.toContain('--undo');
    three.start();
    await waitForServingMembers(...ensemble.members);
    for (const member of ensemble.members) expect(await read(member, '/kept')).toBe('yes');
  });
});
