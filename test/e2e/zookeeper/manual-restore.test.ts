import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { read, readMemberStateFile, stop, write } from '../../support/local-ensemble/member-actions.ts';
import { isLongTestRun } from '../../support/long.ts';
import { putMembersOnHold, runMemberCommand } from '../../support/member-commands.ts';
import {
  createEntrypointLaunch,
  startMembers,
  supportsDynamicMembership,
  waitForMemberLog,
  waitForServingMembers,
} from '../../support/real-members.ts';

const readAll = (members: readonly LocalMember[], path: string) =>
  Promise.all(members.map((member) => read(member, path)));

describe.runIf(supportsDynamicMembership())('a manual restore in two of three voters', () => {
  let ensemble: Awaited<ReturnType<typeof startMembers<3>>>;
  let first: LocalMember;
  let second: LocalMember;
  const getArchive = (name: string) => join(ensemble.directory, `${name}.tar`);
  const restore = (member: LocalMember, name: string, ...excluded: LocalMember[]) => {
    const hosts = [ensemble.members[2], ...excluded].map(({ host }) => host);
    return runMemberCommand(member, 'restore', getArchive(name), '--without', ...hosts);
  };
  const releaseBoth = async () => {
    for (const member of [first, second]) await runMemberCommand(member, 'release');
    await waitForServingMembers(first, second);
  };

  beforeAll(async () => {
    ensemble = await startMembers({ size: 3, launch: createEntrypointLaunch() });
    [first, second] = ensemble.members;
    for (const name of ['older', 'newer']) {
      await write(first, `/${name}`, name);
      await runMemberCommand(first, 'backup', '--to', getArchive(name));
    }
    await stop(ensemble.members[2]);
  });
  afterAll(() => ensemble?.close());

  it('ends with a quorum, although the members would have chosen different epochs by themselves', async () => {
    await putMembersOnHold(first, second);
    // The second run raises the epoch, as the next full hour would.
    for (const member of [first, first, second]) await restore(member, 'older');
    const [firstEpoch, secondEpoch] = [first, second].map((member) => readMemberStateFile(member).restored);
    expect(secondEpoch).toBe(firstEpoch);
    await releaseBoth();
    expect(await readAll([first, second], '/newer')).toEqual(['(no-node)', '(no-node)']);
  });

  it('lets the later of two different archives win, and names the member that has the other', async () => {
    await putMembersOnHold(first, second);
    await restore(first, 'older');
    expect(await restore(second, 'newer')).toContain(`${first.host} has an earlier restore`);
    expect(await restore(first, 'newer')).not.toContain('warning');
    await releaseBoth();
    expect(await readAll([first, second], '/newer')).toEqual(['newer', 'newer']);
  });

  it('does not use an epoch again whose data has served and is now in a quarantine', async () => {
    await putMembersOnHold(first, second);
    await restore(first, 'older');
    await runMemberCommand(second, 'restore', '--join');
    await restore(second, 'older', first);
    expect(readMemberStateFile(second).restored).toBe(readMemberStateFile(first).restored);
  });

  it('forms no quorum from different archives that the members restored without knowing of each other', async () => {
    await putMembersOnHold(first, second);
    await restore(first, 'newer', second);
    await restore(second, 'older', first);
    await runMemberCommand(first, 'release');
    await expect.poll(() => first.jvmPid()).toBeDefined();
    await runMemberCommand(second, 'release');
    await waitForMemberLog(second, 'ZK-PEER-016');
    expect(second.jvmPid()).toBeUndefined();

    // Repeating the restore in both members resolves the conflict.
    await putMembersOnHold(first, second);
    expect(await restore(second, 'older')).toContain('restore this archive there too');
    await restore(first, 'older');
    await releaseBoth();
    expect(await readAll([first, second], '/newer')).toEqual(['(no-node)', '(no-node)']);
  });
});

if (isLongTestRun)
  it.runIf(supportsDynamicMembership())(
    'the steps of "Restore by hand" end with a quorum and its observer if a voter is down',
    async () => {
      const ensemble = await createLocalEnsemble({ size: 4, observers: 1, launch: createEntrypointLaunch() });
      onTestFinished(() => ensemble.close());
      const [first, second, third, observer] = ensemble.members;
      for (const member of ensemble.members) member.start();
      await waitForServingMembers(...ensemble.members);
      const archive = join(ensemble.directory, 'zk.tar');
      await write(first, '/before', 'backup');
      await runMemberCommand(first, 'backup', '--to', archive);
      await write(first, '/after', 'lost');
      await stop(third);

      await putMembersOnHold(first, second, observer);
      for (const member of [first, second])
        await runMemberCommand(member, 'restore', archive, '--without', third.host);
      await runMemberCommand(observer, 'restore', '--join');
      for (const member of [first, second, observer]) await runMemberCommand(member, 'release');
      await waitForServingMembers(first, second, observer);
      third.start();
      await waitForMemberLog(third, 'run zk-entrypoint restore --join in this member');
      await runMemberCommand(third, 'restore', '--join');
      await waitForServingMembers(third);
      expect(await readAll(ensemble.members, '/before')).toEqual(Array(4).fill('backup'));
      expect(await readAll(ensemble.members, '/after')).toEqual(Array(4).fill('(no-node)'));
    },
  );

if (isLongTestRun)
  it.runIf(supportsDynamicMembership())(
    'the advice of a refused `restore --join` keeps the writes that only this member has, while a voter stays down',
    async () => {
      const ensemble = await startMembers({ size: 3, launch: createEntrypointLaunch() });
      onTestFinished(() => ensemble.close());
      const [first, second, third] = ensemble.members;
      await stop(second);
      await waitForServingMembers(first, third);
      await write(first, '/latest', 'acknowledged');
      await stop(third);
      await putMembersOnHold(first);
      second.start();
      await expect.poll(() => second.jvmPid()).toBeDefined();
      expect(await first.run(['restore', '--join'])).toMatchObject({
        exitCode: 78,
        stderr: expect.stringMatching(/may have writes.*run zk-entrypoint backup here/),
      });

      const archive = join(ensemble.directory, 'zk.tar');
      await runMemberCommand(first, 'backup', '--to', archive);
      await putMembersOnHold(second);
      for (const member of [first, second])
        expect(await runMemberCommand(member, 'restore', archive, '--without', third.host)).toContain(
          'make sure that 2 voters have restored this archive',
        );
      for (const member of [first, second]) await runMemberCommand(member, 'release');
      await waitForServingMembers(first, second);
      expect(await readAll([first, second], '/latest')).toEqual(['acknowledged', 'acknowledged']);
    },
  );

if (isLongTestRun)
  it.runIf(supportsDynamicMembership())(
    'with one of five voters down, three restore the archive and the fourth joins them',
    async () => {
      const ensemble = await startMembers({ size: 5, launch: createEntrypointLaunch() });
      onTestFinished(() => ensemble.close());
      const [first, second, third, joining, down] = ensemble.members;
      const running = [first, second, third, joining];
      const archive = join(ensemble.directory, 'zk.tar');
      await write(first, '/before', 'backup');
      await runMemberCommand(first, 'backup', '--to', archive);
      await write(first, '/after', 'lost');
      await stop(down);

      await putMembersOnHold(...running);
      for (const member of [first, second, third])
        expect(await runMemberCommand(member, 'restore', archive, '--without', down.host)).toContain(
          'make sure that 3 voters have restored this archive',
        );
      await runMemberCommand(joining, 'restore', '--join');
      for (const member of running) await runMemberCommand(member, 'release');
      await waitForServingMembers(...running);
      expect(await readAll(running, '/before')).toEqual(running.map(() => 'backup'));
      expect(await readAll(running, '/after')).toEqual(running.map(() => '(no-node)'));
    },
  );
