import { SEAL_BYTES } from '../volume/file-head.ts';
import type { DataFile } from '../volume/volume-facts.ts';
import { epochOfZxid } from '../zookeeper/four-letter/answers.ts';

/**
 * The logs that ZooKeeper opens, newest first: all that begin after the snapshot, and the one before them. Without a snapshot
 * it opens all (FileTxnLog.FileTxnIterator.init).
 */
export function openedLogs(logs: readonly DataFile[], snapshotZxid: bigint | undefined): readonly DataFile[] {
  const from = snapshotZxid ?? -1n;
  const before = logs.findIndex(({ zxid }) => zxid <= from);
  return before === -1 ? logs : logs.slice(0, before + 1);
}

/**
 * The first two transactions after a snapshot between which others are missing: an epoch counts without a gap. From 3.9.4
 * on ZooKeeper ends over it (ZKDatabase.addCommittedProposal); before, it goes on without what is missing.
 */
export function gapIn(zxids: readonly bigint[], snapshot: bigint): readonly [bigint, bigint] | undefined {
  let last = snapshot;
  for (const zxid of zxids) {
    if (zxid <= last) continue;
    if (epochOfZxid(zxid) === epochOfZxid(last) && zxid > last + 1n) return [last, zxid];
    last = zxid;
  }
  return undefined;
}

/** The zxid up to which a snapshot needs the log after it, since writes went on while it was made; undefined before 3.6. */
export function fuzzyUntil(tail: Uint8Array): bigint | undefined {
  const view = new DataView(tail.buffer, tail.byteOffset, tail.byteLength);
  // Behind the tree: its seal, from 3.6 on zxid, version and digest with a seal, and from 3.9 on the last zxid with a seal.
  const last = tail.length - SEAL_BYTES;
  if (isSlash(tail, last)) return undefined;
  for (const section of [8, 20]) {
    const begin = last - section;
    if (begin >= 5 && isSlash(tail, begin)) return view.getBigInt64(begin);
  }
  return undefined;
}

/** Enough for the three seals and what is between them. */
export const SNAPSHOT_TAIL_BYTES = 3 * SEAL_BYTES + 28;

/** Whether a string "/" ends there. */
function isSlash(bytes: Uint8Array, end: number): boolean {
  return [0, 0, 0, 1, 0x2f].every((byte, index) => bytes[end - 5 + index] === byte);
}
