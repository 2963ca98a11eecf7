import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { createKubectlZk } from '../../support/local-ensemble/kubectl.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { read, stop, write } from '../../support/local-ensemble/member-actions.ts';
import { putMembersOnHold, runMemberCommand } from '../../support/member-commands.ts';
import {
  createEarlierEntrypointLaunch,
  createEntrypointLaunch,
  startMembers,
  waitForMemberLog,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { LATEST_RELEASE, listReleasesSince } from '../../support/releases.ts';

const RELEASES_WITH_BACKUP = listReleasesSince('9e4596ff');

it.each(
  RELEASES_WITH_BACKUP.flatMap((commit) => ['static', 'dynamic'].map((membership) => [commit, membership])),
)(
  'the current build restores archives written by %s, and the latest release opens the restored volumes (%s membership)',
  async (commit, membership) => {
    const env = { ZK_MEMBERSHIP: membership };
    const current = createEntrypointLaunch(env);
    let launch = createEarlierEntrypointLaunch(commit, env);
    const ensemble = await startMembers({ size: 3, launch: (spec) => launch(spec) });
    onTestFinished(() => ensemble.close());
    const { members, directory } = ensemble;
    const [first] = members;
    const restartWith = async (next: typeof launch) => {
      await stop(...members);
      launch = next;
      for (const member of members) member.start();
      await waitForServingMembers(...members);
    };
    const expectValues = async (...values: string[]) => {
      for (const member of members)
        expect([
          await read(member, '/early'),
          await read(member, '/late'),
          await read(member, '/unsaved'),
        ]).toEqual(values);
    };
    const restore = async (...args: string[]) => {
      const { exitCode, output } = await createKubectlZk(ensemble, current)(['restore', ...args]);
      expect(exitCode, output).toBe(0);
    };

    await write(first, '/early', 'early');
    const at = new Date().toISOString();
    // Wait so that the next write gets a later timestamp than the restore point. Transaction timestamps have
    // millisecond resolution.
    await sleep(2);
    await write(first, '/late', 'late');
    const [plain, since] = [join(directory, 'plain.tar'), join(directory, 'since.tar')];
    await runMemberCommand(first, 'backup', '--to', plain);
    await runMemberCommand(first, 'backup', '--to', since, '--since', at);
    await write(first, '/unsaved', 'unsaved');

    await restartWith(current);
    await restore(since, '--at', at);
    await expectValues('early', '(no-node)', '(no-node)');
    await restore(plain);
    await expectValues('early', 'late', '(no-node)');

    await restartWith(createEarlierEntrypointLaunch(LATEST_RELEASE, env));
    await expectValues('early', 'late', '(no-node)');
    await write(first, '/unsaved', 'again');
    await expectValues('early', 'late', 'again');
    expect(await runMemberCommand(first, 'backup', '--to', plain)).toContain('can be restored');
  },
);

it('a manual restore names a voter that an earlier build has restored, and its result survives a rollback', async () => {
  const [earlier, current] = [createEarlierEntrypointLaunch('f747e274'), createEntrypointLaunch()];
  let launch = earlier;
  const ensemble = await startMembers({ size: 3, launch: (spec) => launch(spec) });
  onTestFinished(() => ensemble.close());
  const [first, second, down] = ensemble.members;
  const archive = join(ensemble.directory, 'zk.tar');
  const restore = (member: LocalMember) =>
    runMemberCommand(member, 'restore', archive, '--without', down.host);
  const upgradeOnHold = async (member: LocalMember) => {
    await stop(member);
    launch = current;
    member.start();
    await expect.poll(async () => (await member.run(['live'])).stdout).toContain('held');
  };
  await write(first, '/before', 'backup');
  await runMemberCommand(first, 'backup', '--to', archive);
  await write(first, '/after', 'lost');
  await stop(down);
  await putMembersOnHold(first, second);

  await restore(first);
  await upgradeOnHold(second);
  expect(await restore(second)).toContain(`${first.host} was restored by an earlier version`);
  await upgradeOnHold(first);
  expect(await restore(first)).not.toContain('warning');
  for (const member of [first, second]) await runMemberCommand(member, 'release');
  await waitForServingMembers(first, second);

  await stop(first, second);
  launch = earlier;
  for (const member of [first, second]) member.start();
  await waitForServingMembers(first, second);
  down.start();
  await waitForMemberLog(down, 'restore --join');
  await runMemberCommand(down, 'restore', '--join');
  await waitForServingMembers(down);
  for (const member of ensemble.members)
    expect([await read(member, '/before'), await read(member, '/after')]).toEqual(['backup', '(no-node)']);
});
