/**
 * Shows why a check of the transaction logs at startup cannot replace snapshotSizeFactor=-1. A SNAP sync does not start a new log
 * file (Learner.syncWithLeader), so a running server gets a gap in the middle of the file that it has open.
 */
import { afterEach, describe, expect, it } from 'vitest';
import { createLocalEnsemble, type LocalEnsemble } from '../../../../scripts/lib/local-ensemble/ensemble.ts';
import type { LocalMember } from '../../../../scripts/lib/local-ensemble/member.ts';
import { cutPower, stop, write } from '../../../../scripts/lib/local-ensemble/member-actions.ts';
import { findMissingWrites, Writer } from '../../../../scripts/lib/local-ensemble/writer.ts';
import { createEntrypointLaunch, getTestZooKeeperHome } from '../../../support/real-members.ts';

/** More than the transactions that a leader keeps in memory (commitLogCount, 500). */
const WRITES = 700;
const POLL = { timeout: 60_000 };
/**
 * The strictest way to allow a sync from the log. The size limit is far below the 64 MiB of a log file, and the first file does not
 * count toward it (FileTxnIterator.getStorageSize), so the leader sends transactions only from its newest file.
 */
const NEWEST_LOG_ONLY = 'snapshotSizeFactor=0.01';

let ensemble: LocalEnsemble | undefined;
afterEach(async () => {
  await ensemble?.close();
  ensemble = undefined;
});

async function writeBelow(parent: string, member: LocalMember): Promise<readonly number[]> {
  await write(member, parent, '');
  const writer = new Writer([member], parent);
  await expect.poll(() => writer.acknowledgedCount, POLL).toBeGreaterThan(WRITES);
  return (await writer.end()).acknowledged;
}

async function waitUntilInSync(...members: readonly LocalMember[]): Promise<void> {
  const readZxid = async (member: LocalMember) => {
    const srvr = await member.querySrvr();
    return srvr.serving ? srvr.zxid : member.name;
  };
  await expect.poll(async () => new Set(await Promise.all(members.map(readZxid))).size, POLL).toBe(1);
}

/**
 * Lets the third member miss writes, receive a snapshot and become the leader. Returns how many of those writes the first member
 * lacks after it has synced with that leader.
 */
async function countLostWrites(absence: 'frozen' | 'restarted', extraConfig: string): Promise<number> {
  const created = await createLocalEnsemble({
    size: 3,
    launch: createEntrypointLaunch({ ZK_EXTRA_CONFIG: extraConfig }),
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
  // After a restart, the other two write to new log files, so the third member needs a snapshot.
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
  // Of two members with the same zxid, the one with the higher id is elected.
  await stop(second);
  second.start();
  await waitUntilServing(second, third);
  expect(await created.leader()).toBe(third);
  first.start();
  await waitUntilServing(first);
  return (await findMissingWrites(first, '/gap', writesInGap)).length;
}

// ZooKeeper 3.4 never syncs a follower from the log on disk.
describe.skipIf(getTestZooKeeperHome().includes('3.4'))(
  'a leader that has a gap in its transaction log because it once caught up from a snapshot',
  () => {
    it('with the defaults of zk-entrypoint, a follower that syncs from this leader gets every write, even if the leader has not restarted since the gap began', async () => {
      expect(await countLostWrites('frozen', '')).toBe(0);
    });

    it('when syncing from the newest log file is enabled, a follower still gets every write if the leader restarted before it received the snapshot', async () => {
      expect(await countLostWrites('restarted', NEWEST_LOG_ONLY)).toBe(0);
    });

    it('negative control: when syncing from the newest log file is enabled and the leader has not restarted since the gap began, a follower misses writes', async () => {
      expect(await countLostWrites('frozen', NEWEST_LOG_ONLY)).toBeGreaterThan(WRITES);
    });
  },
);
