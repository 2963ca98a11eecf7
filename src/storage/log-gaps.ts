/**
 * Finds the transactions that are missing between a snapshot and the end of the transaction logs.
 *
 * ZooKeeper does not check for that, and replays whatever logs follow a snapshot. Every SNAP sync leaves a gap in a
 * member's logs, because the member gets the transactions that it missed only in the leader's snapshot
 * (Learner.syncWithLeader). The logs are complete if:
 * 1. Within an epoch, the zxids are consecutive, and each epoch begins with its first transaction.
 * 2. They lead through the zxid of each newer snapshot.
 * 3. They lead through each zxid that the state file has recorded.
 * 4. No log is cut off, except by a crash or a full disk, which takes only unacknowledged writes.
 */
import { epochOfZxid, formatZxid, isEpochStart, maxZxid } from '../zookeeper/zxid.ts';
import type { DataFile } from './data-files.ts';
import { findLastTransaction, NO_REACH, type Reach } from './reach.ts';
import { isCreateSessionRecord, type LogEnding, type LogRecord, readTreeDigest } from './txn-log.ts';

/** A snapshot that is newer than the one from which the logs are replayed. */
export interface LaterSnapshot {
  readonly file: DataFile;
  /**
   * The zxid of the last transaction in the snapshot, if the file records it. It is needed only if the file
   * name has the zxid of an epoch's start, which is not a real transaction.
   */
  readonly lastApplied?: bigint | undefined;
}

export interface GapOptions {
  /** The zxid in the file name of the base snapshot, from which the logs are replayed. */
  readonly base: bigint;
  readonly laterSnapshots?: readonly LaterSnapshot[];
  /** The zxids that the state file has recorded. Those after `endZxid` do not count. */
  readonly reach?: Reach | undefined;
  /** The zxid from which the state file has recorded the volume. It knows nothing about older logs. */
  readonly recordedFrom?: bigint | undefined;
  /** The zxid at which to stop reading. It is an error if the logs end earlier. By default, they are read to their end. */
  readonly endZxid?: bigint | undefined;
  /** True to also verify each transaction's checksum and data tree digest. At startup, ZooKeeper does that itself. */
  readonly checkContents?: boolean;
}

/** Says which transactions are missing or unreadable. */
export type GapCause =
  | { readonly kind: 'missing-transactions'; readonly file: DataFile; readonly next: bigint }
  | { readonly kind: 'unreached-snapshot'; readonly file: DataFile; readonly isAtEnd: boolean }
  | { readonly kind: 'torn-log' | 'bad-header' | 'bad-checksum' | 'digest-mismatch'; readonly file: DataFile }
  | { readonly kind: 'ends-early'; readonly needed: bigint }
  | { readonly kind: 'lost-transactions'; readonly needed: bigint; readonly isAtEnd: boolean };

/** `after` is the zxid of the last transaction before the gap. */
export type ChainGap = GapCause & { readonly after: bigint };

/** Follows the logs, oldest first. Each `check` method returns the gap that it has found, if any. */
export class GapFinder {
  readonly #options: GapOptions;
  readonly #reach: Reach;
  /** The recorded zxids after the base snapshot, oldest first. */
  readonly #recordedZxids: readonly bigint[];
  /** The later snapshots that the logs have yet to lead through, oldest first. */
  readonly #pendingSnapshots: LaterSnapshot[];
  #lastZxid: bigint;
  #lastDigest: bigint | undefined;
  /** The last log, if it is truncated or corrupt. Only the next log shows whether that matters. */
  #damagedLog: { readonly file: DataFile; readonly ending: LogEnding } | undefined;

  constructor(options: GapOptions) {
    const { base, laterSnapshots = [], reach = NO_REACH, endZxid } = options;
    this.#options = options;
    this.#reach = reach;
    this.#lastZxid = base;
    this.#pendingSnapshots = laterSnapshots
      .filter(({ file }) => file.zxid > base && file.zxid <= (endZxid ?? file.zxid))
      .toSorted((a, b) => Number(a.file.zxid - b.file.zxid));
    // If a snapshot at the start of an epoch still exists, its content shows whether the logs lead up to it.
    const isExistingSnapshot = (zxid: bigint) =>
      isEpochStart(zxid) && laterSnapshots.some(({ file }) => file.zxid === zxid);
    this.#recordedZxids = reach.zxids.filter((zxid) => zxid > base && !isExistingSnapshot(zxid));
  }

  /** The last transaction so far, or the zxid of the base snapshot. */
  get lastZxid(): bigint {
    return this.#lastZxid;
  }

  /** Moves on to a transaction that has passed `checkTransaction`. */
  advance(record: LogRecord): void {
    this.#lastZxid = record.zxid;
    if (this.#options.checkContents) this.#lastDigest = readTreeDigest(record);
  }

  /** Checks whether a log makes up for a damaged one before it. */
  checkStartOfLog(file: DataFile): GapCause | undefined {
    const damagedLog = this.#damagedLog;
    if (damagedLog === undefined || this.#lastZxid >= (this.#options.endZxid ?? file.zxid)) return undefined;
    this.#damagedLog = undefined;
    if (file.zxid <= this.#lastZxid + 1n) return undefined;
    // A crash can cut off the last log of an epoch. If the state file knows where that epoch ended,
    // `checkTransaction` finds out whether an acknowledged write is missing.
    const endsEpoch = damagedLog.ending === 'truncated' && isEpochStart(file.zxid - 1n);
    return endsEpoch && this.#wasLoggedUnderSupervisor()
      ? undefined
      : { kind: 'torn-log', file: damagedLog.file };
  }

  checkEndOfLog(file: DataFile, ending: LogEnding): GapCause | undefined {
    if (ending === 'bad-header') return { kind: ending, file };
    if (ending !== 'clean') this.#damagedLog = { file, ending };
    return undefined;
  }

  /** Checks whether a transaction directly follows the last one. */
  checkTransaction(file: DataFile, record: LogRecord): GapCause | undefined {
    const { zxid } = record;
    const snapshotGap = this.#checkSnapshotsBefore(zxid, false);
    if (snapshotGap !== undefined || zxid === this.#lastZxid + 1n) return snapshotGap;
    const startsEpoch = epochOfZxid(zxid) > epochOfZxid(this.#lastZxid) && isEpochStart(zxid - 1n);
    return startsEpoch
      ? this.#checkEndOfEpoch(file, record)
      : { kind: 'missing-transactions', file, next: zxid };
  }

  /**
   * Checks whether the logs go far enough. They must also reach `consistentZxid`. `isAtEnd` is false if reading has
   * stopped at `endZxid`.
   */
  checkLastTransaction(consistentZxid: bigint, isAtEnd: boolean): GapCause | undefined {
    const { endZxid } = this.#options;
    const recordedZxids = [...this.#recordedZxids, this.#reach.end ?? 0n];
    const lastRecorded = maxZxid(0n, ...recordedZxids.filter((zxid) => zxid <= (endZxid ?? zxid)));
    if (!this.#hasReached(lastRecorded)) return { kind: 'lost-transactions', needed: lastRecorded, isAtEnd };
    const snapshotGap = this.#checkSnapshotsBefore(undefined, isAtEnd);
    if (snapshotGap !== undefined) return snapshotGap;
    const needed = maxZxid(consistentZxid, endZxid === undefined || isEpochStart(endZxid) ? 0n : endZxid);
    if (this.#lastZxid < needed) return { kind: 'ends-early', needed };
    // The newest log may be truncated, but corruption in its middle can hide acknowledged writes.
    return this.#damagedLog?.ending === 'damaged'
      ? { kind: 'torn-log', file: this.#damagedLog.file }
      : undefined;
  }

  /** The first transaction of an epoch does not show where the previous epoch ended, so this needs other evidence. */
  #checkEndOfEpoch(file: DataFile, first: LogRecord): GapCause | undefined {
    const needed = this.#recordedZxids.findLast((zxid) => zxid < first.zxid && !this.#hasReached(zxid));
    if (needed !== undefined) return { kind: 'lost-transactions', needed, isAtEnd: false };
    if (this.#reach.zxids.includes(this.#lastZxid)) return undefined;
    // Older archives and copied data files have no recorded zxids. Their digests show a gap if the new epoch starts
    // with createSession, which changes no znode and so must have the digest of the transaction before it.
    if (this.#lastDigest === undefined || !isCreateSessionRecord(first)) return undefined;
    const digest = readTreeDigest(first) ?? this.#lastDigest;
    return digest === this.#lastDigest ? undefined : { kind: 'digest-mismatch', file };
  }

  /** Checks that the logs so far have every transaction of the snapshots before `zxid`, or of all snapshots. */
  #checkSnapshotsBefore(zxid: bigint | undefined, isAtEnd: boolean): GapCause | undefined {
    while (this.#pendingSnapshots[0] !== undefined) {
      const { file, lastApplied } = this.#pendingSnapshots[0];
      if (zxid !== undefined && file.zxid >= zxid) break;
      const isReached =
        this.#hasReached(file.zxid) || (isEpochStart(file.zxid) && lastApplied === this.#lastZxid);
      if (!isReached) return { kind: 'unreached-snapshot', file, isAtEnd };
      this.#pendingSnapshots.shift();
    }
    return undefined;
  }

  /** Another image may have logged the last transaction: before the first recorded zxid, or after the recorded exit. */
  #wasLoggedUnderSupervisor(): boolean {
    const { base, recordedFrom = 0n } = this.#options;
    const { zxids, end } = this.#reach;
    const isAfterExit = end !== undefined && this.#lastZxid > maxZxid(base, end);
    return zxids.length > 0 && this.#hasReached(recordedFrom) && !isAfterExit;
  }

  /** The start of an epoch is no transaction. The logs reach it if they end where the previous epoch is known to end. */
  #hasReached(zxid: bigint): boolean {
    return (
      zxid <= this.#lastZxid ||
      findLastTransaction(zxid, this.#reach) === findLastTransaction(this.#lastZxid, this.#reach)
    );
  }
}

/** Describes missing or unreadable transactions in words, for an error message. */
export function describeGap(gap: ChainGap): string {
  const lastZxidBeforeGap = formatZxid(gap.after);
  switch (gap.kind) {
    case 'missing-transactions':
      return `the transactions between zxid ${lastZxidBeforeGap} and zxid ${formatZxid(gap.next)} are missing from the transaction logs`;
    case 'unreached-snapshot':
      return `the transaction logs stop at zxid ${lastZxidBeforeGap} and do not reach ${gap.file.name}, which this member may have received from the leader (SNAP sync)`;
    case 'torn-log':
      return `${gap.file.name} is truncated or corrupt after zxid ${lastZxidBeforeGap}, and no other transaction log has the transactions that follow`;
    case 'bad-header':
      return `${gap.file.name} does not start with the header of a transaction log`;
    case 'bad-checksum':
      return `${gap.file.name} has a transaction with a wrong checksum`;
    case 'digest-mismatch':
      return `the data digests in ${gap.file.name} show that transactions after zxid ${lastZxidBeforeGap} are missing`;
    case 'lost-transactions':
      return `this volume had reached zxid ${formatZxid(gap.needed)}, but the transactions after zxid ${lastZxidBeforeGap} are missing, so a transaction log or snapshot was removed or truncated`;
    case 'ends-early':
      return `the transaction logs end at zxid ${lastZxidBeforeGap} but must reach zxid ${formatZxid(gap.needed)}`;
  }
}
