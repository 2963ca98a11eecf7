import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import {
  buildHangingVolumeEnv,
  buildHangingVolumeLibrary,
} from '../../support/local-ensemble/hanging-volume.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { cutPower, read, stop, write } from '../../support/local-ensemble/member-actions.ts';
import {
  createEntrypointLaunch,
  getTestJavaHome,
  getTestZooKeeperHome,
  restartMemberAndWait,
  waitForMemberLog,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { createTempDirectory, writeShellScript } from '../../support/run-program.ts';

/**
 * Starts a follower that syncs from the leader and then blocks while writing currentEpoch. Returns a function that
 * unblocks the write.
 */
async function startWithBlockedEpochWrite(member: LocalMember, skip: (reason: string) => never) {
  const javaHome = createTempDirectory();
  const library = buildHangingVolumeLibrary(javaHome);
  if ('problem' in library) return skip(library.problem);
  const [volume, triggerFile] = [
    join(member.directory, 'data/version-2/currentEpoch.tmp'),
    join(javaHome, 'hangs'),
  ];
  const assignments = Object.entries(buildHangingVolumeEnv(library.path, { volume, triggerFile })).map(
    (entry) => entry.join('='),
  );
  writeShellScript(
    join(javaHome, 'bin/java'),
    `exec env ${assignments.join(' ')} '${getTestJavaHome()}/bin/java' "$@"`,
  );
  writeFileSync(triggerFile, '');
  const logOffset = member.readLog().length;
  member.start({ env: { JAVA_HOME: javaHome } });
  // ZooKeeper 3.9 and 3.8 word this differently.
  const persisted = /to persist and commit txns|txns have been persisted/;
  await expect.poll(() => member.readLog().slice(logOffset)).toMatch(persisted);
  return () => rmSync(triggerFile);
}

/**
 * These tests pause a follower after it has written the synced data but before it writes currentEpoch. They skip
 * ZooKeeper 3.4 and 3.8.0, which write currentEpoch first.
 */
describe.skipIf(/zookeeper-3\.(4|8\.0)/.test(getTestZooKeeperHome()))(
  'a follower that is still syncing with the leader',
  () => {
    let ensemble: Awaited<ReturnType<typeof createLocalEnsemble<4>>>;
    beforeAll(async () => {
      const launch = createEntrypointLaunch({
        ZK_MEMBERSHIP: 'dynamic',
        ZK_INIT_LIMIT: '120',
        ZK_SYNC_LIMIT: '120',
      });
      ensemble = await createLocalEnsemble({ size: 4, launch });
      // Give the first three members a list without the fourth, so that the fourth cannot become the leader. A test
      // removes that member, and removing a leader would trigger an election that hides a missed configuration change.
      for (const member of ensemble.members)
        member.start({ memberAddresses: ensemble.memberAddresses.slice(0, Math.max(3, member.id)) });
    });
    afterAll(() => ensemble?.close());

    it('the follower applies a membership change that is committed during its sync', async ({ skip }) => {
      const [one, two, three, four] = ensemble.members;
      await waitForMemberLog(four, 'as participant');
      await waitForServingMembers(one, two, three, four);
      const slow = (await ensemble.leader()) === one ? two : one;
      await stop(slow);
      await write(three, '/missed', 'kept');
      const unblock = await startWithBlockedEpochWrite(slow, skip);
      // Do not await the `scale` command yet. It returns only when all members, including the blocked follower, have
      // saved the new configuration.
      const scaling = three.run(['scale', '3', '--timeout', '2m']);
      await waitForMemberLog(three, 'is removed');
      unblock();
      expect(await scaling).toMatchObject({ exitCode: 0 });
      await stop(four);
    });

    it('the `status` command says that the follower is syncing, and does not wrongly report a lost quorum', async ({
      skip,
    }) => {
      const [one, two, three] = ensemble.members;
      const [slow, other] = (await ensemble.leader()) === one ? [two, one] : [one, two];
      await stop(slow);
      await write(three, '/reported', 'kept');
      const finishSync = await startWithBlockedEpochWrite(slow, skip);
      const readStatus = async () => (await other.run(['status'])).stdout.replace(/\s+/g, ' ');
      await expect.poll(readStatus).toMatch(/ZooKeeper has been syncing with the leader for \d+ s/);
      expect(await readStatus()).not.toMatch(/without a quorum|no quorum/);
      finishSync();
      await waitForServingMembers(slow);
      await expect.poll(readStatus).toMatch(/^Healthy/);
    });

    it('the follower starts again if it was killed after it wrote transactions of a new epoch but before it updated currentEpoch', async ({
      skip,
    }) => {
      const [one, two, three] = ensemble.members;
      const [slow, other] = (await ensemble.leader()) === one ? [two, one] : [one, two];
      await stop(slow);
      await restartMemberAndWait(await ensemble.leader());
      await waitForServingMembers(other, three);
      await write(three, '/later', 'kept');
      await startWithBlockedEpochWrite(slow, skip);
      await cutPower(slow);
      slow.start();
      await waitForServingMembers(slow);
      expect([await read(slow, '/later'), slow.readLog()]).toEqual([
        'kept',
        expect.stringContaining('currentEpoch is now'),
      ]);
    });
  },
);
