/** Figures that ZooKeeper reports in its log. */
import type { LocalMember } from '../support/local-ensemble/member.ts';

/**
 * Counts the snapshots that a member has fetched from the leader (SNAP syncs), from the line that
 * Learner.syncWithLeader logs.
 */
export function countSnapshotTransfers(member: LocalMember): number {
  return member.readLog().split('Getting a snapshot from leader').length - 1;
}

/**
 * Reads from a leader's log how long its election took (Leader.lead), and how long it then needed for the snapshot
 * that it writes before it accepts followers (ZooKeeperServer.loadData). With the extension, it may write none.
 */
export function readTakeoverTimes(leader: LocalMember): { electionMs: number; snapshotMs: number } {
  const lastTerm = leader.readLog().split('LEADING - LEADER ELECTION TOOK - ').at(-1) ?? '';
  const pattern = /^(\d+).*?(?:Snapshot taken in (\d+) ms|Leading without a new snapshot)/s;
  const [, electionMs, snapshotMs = 0] = pattern.exec(lastTerm) ?? [];
  if (electionMs === undefined)
    throw new Error('the log of the new leader does not report its election and snapshot');
  return { electionMs: Number(electionMs), snapshotMs: Number(snapshotMs) };
}

/** Reads how long the member replayed its transaction log at its last startup (FileTxnSnapLog.fastForwardFromEdits). */
export function readReplayMs(member: LocalMember): number {
  const [, replayMs] = [...member.readLog().matchAll(/txns loaded in (\d+) ms/g)].at(-1) ?? [];
  if (replayMs === undefined) throw new Error(`the log of ${member.name} does not report a replay`);
  return Number(replayMs);
}

const SNAPSHOT_BEGINS = 'Snapshotting: 0x';

export function countSnapshotsBegun(member: LocalMember): number {
  return member.readLog().split(SNAPSHOT_BEGINS).length - 1;
}

/** A snapshot ends when it is complete, or with a restart of the server. */
export function isWritingSnapshot(member: LocalMember): boolean {
  const log = member.readLog();
  const begin = log.lastIndexOf(SNAPSHOT_BEGINS);
  return begin >= 0 && !/Snapshot taken in|Reading configuration from/.test(log.slice(begin));
}
