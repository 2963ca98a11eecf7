/**
 * These tests show why zk-entrypoint sets snapshotSizeFactor=-1, which stops a leader from syncing followers from its
 * on-disk log. Checking the log for gaps at startup would not be enough. A running server that receives a snapshot
 * (SNAP sync) keeps writing to its open log file, so the gap appears later (Learner.syncWithLeader).
 * They run without the extension, which log-gap-extension.test.ts covers.
 */
import { afterEach, describe, expect, it } from 'vitest';
import { createLocalEnsemble, type LocalEnsemble } from '../../../support/local-ensemble/ensemble.ts';
import type { LocalMember } from '../../../support/local-ensemble/member.ts';
import { cutPower, stop, write } from '../../../support/local-ensemble/member-actions.ts';
import { findMissingWrites } from '../../../support/local-ensemble/writer.ts';
import {
  createEntrypointLaunch,
  getTestZooKeeperHome,
  IMAGE_DEFAULTS,
} from '../../../support/real-members.ts';
import { WRITES, waitUntilInSync, writeBelow } from './log-gap-writes.ts';

const POLL = { timeout: 60_000 };
/**
 * A setting that lets the leader sync followers only from its newest log file. The resulting size limit is far below
 * the 64 MiB of one log file, but the first file that is read does not count toward the limit
 * (FileTxnIterator.getStorageSize).
 */
const NEWEST_LOG_ONLY = 'snapshotSizeFactor=0.01';

let ensemble: LocalEnsemble | undefined;
afterEach(async () => {
  await ensemble?.close();
  ensemble = undefined;
});

/**
 * Makes the third member miss some writes, catch up from a snapshot, and become the leader. The first member then syncs
 * from that leader. Returns how many of those writes are missing on the first member.
 */
async function countLostWrites(absence: 'frozen' | 'restarted', extraConfig: string): Promise<number> {
  const created = await createLocalEnsemble({
    size: 3,
    launch: createEntrypointLaunch({
      ...IMAGE_DEFAULTS,
      ZK_EXTRA_CONFIG: extraConfig,
      ZK_EXTENSION: 'false',
    }),
  });
  ensemble = created;
  const [first, second, third] = created.members;
  const waitUntilServing = (...members: readonly LocalMember[]) =>
    created.waitUntilServing({ timeoutMs: POLL.timeout, members });
  for (const member of created.members) member.start();
  await waitUntilServing(first, second, third);
  await write(first, '/before-the-gap', '');
  await waitUntilInSync(first, second, third);

  const thirdJvm = third.jvmPid() ?? Number.NaN;
  if (absence === 'frozen') process.kill(thirdJvm, 'SIGSTOP');
  else await cutPower(third);
  // Restart the other two members so that they begin new log files. The third member can then catch up only from a
  // snapshot.
  await stop(first, second);
  for (const member of [first, second]) member.start();
  await waitUntilServing(first, second);
  const writesInGap = await writeBelow('/gap', first);
  if (absence === 'frozen') process.kill(thirdJvm, 'SIGCONT');
  else third.start();
  await waitUntilInSync(first, second, third);
  expect(third.readLog()).toContain('Getting a snapshot from leader');

  await stop(first);
  await waitUntilServing(second, third);
  await writeBelow('/after-the-gap', third);
  await waitUntilInSync(second, third);
  // Force an election. The third member wins it, because both members have the same zxid and the third has the higher
  // ID.
  await stop(second);
  second.start();
  await waitUntilServing(second, third);
  expect(await created.leader()).toBe(third);
  first.start();
  await waitUntilServing(first);
  return (await findMissingWrites(first, '/gap', writesInGap)).length;
}

// These tests skip ZooKeeper 3.4, whose leader never syncs a follower from the on-disk transaction log.
describe.skipIf(getTestZooKeeperHome().includes('3.4'))(
  'a leader with a gap in its transaction log, left by an earlier snapshot sync',
  () => {
    it('with snapshotSizeFactor=-1, a follower that syncs from this leader receives every write', async () => {
      expect(await countLostWrites('frozen', '')).toBe(0);
    });

    it('if the leader began a new log file after the gap, a follower that is synced from that file receives every write', async () => {
      expect(await countLostWrites('restarted', NEWEST_LOG_ONLY)).toBe(0);
    });

    it('negative control: if the gap is inside the newest log file, a follower that is synced from that file misses writes', async () => {
      expect(await countLostWrites('frozen', NEWEST_LOG_ONLY)).toBeGreaterThan(WRITES);
    });
  },
);
