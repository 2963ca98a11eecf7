/**
 * A recovery chain is a snapshot plus the transaction logs that follow it without any missing transaction.
 * Startup, backup, verification and restore all use this module to decide whether data is complete.
 *
 * ZooKeeper does not check for missing transactions, and replays whatever logs follow a snapshot. Every SNAP
 * sync leaves a gap in a member's logs. The member gets the transactions that it missed only as part of the
 * leader's snapshot, and never logs them (Learner.syncWithLeader).
 */
import {
  EPOCH_SAFETY_MARGIN,
  epochOfZxid,
  formatZxid,
  isEpochStart,
  makeZxid,
  maxZxid,
} from '../zookeeper/zxid.ts';
import type { DataFile } from './data-files.ts';
import { findLastTransaction, NO_REACH, type Reach } from './reach.ts';
import { FILE_HEADER_BYTES } from './snapshot-header.ts';
import type { SnapshotSummary } from './snapshot-scanner.ts';
import {
  hasValidChecksum,
  isCreateSessionRecord,
  isRestoreRecord,
  type LogEnding,
  LogParser,
  type LogRecord,
  parseLog,
  readTreeDigest,
} from './txn-log.ts';

/**
 * The zxid at which epoch 1 starts. Every member of a new ensemble writes a snapshot with this zxid, before
 * the first transaction.
 */
export const FIRST_EPOCH_ZXID = makeZxid(1, 0);

/** The zxid and the time of a transaction. */
interface TransactionPoint {
  readonly zxid: bigint;
  readonly timeMs: number;
}

/**
 * A snapshot that is newer than the base snapshot, from which the logs are replayed. If the logs skip the
 * newer snapshot's zxid, that snapshot came from the leader (SNAP sync) and has transactions that the logs
 * lack.
 */
export interface LaterSnapshot {
  readonly file: DataFile;
  /**
   * The zxid of the last transaction in the snapshot, if the file records it. It is needed only if the file
   * name has the zxid of an epoch's start, which is not a real transaction.
   */
  readonly lastApplied?: bigint | undefined;
}

export interface RecoveryChainOptions {
  /** The zxid in the file name of the base snapshot, from which the logs are replayed. */
  readonly base: bigint;
  /**
   * The zxid up to which the logs must be replayed before the base snapshot's data is consistent (see
   * `findConsistentZxid`).
   */
  readonly consistentFrom?: bigint;
  readonly laterSnapshots?: readonly LaterSnapshot[];
  /** How far the volume once reached. The logs must lead through each of these zxids, up to `endZxid`. */
  readonly reach?: Reach | undefined;
  /** Before this zxid, `reach` does not excuse a truncated log. */
  readonly intactUpTo?: bigint | undefined;
  /**
   * The zxid at which to stop reading the logs. It is an error if they end earlier. By default, they are read
   * to their end.
   */
  readonly endZxid?: bigint | undefined;
  /** If set, reading stops before the first transaction that is later than this time. */
  readonly endTimeMs?: number | undefined;
  /**
   * True to also verify each transaction's checksum and data tree digest. At startup, ZooKeeper does that
   * itself.
   */
  readonly checkContents?: boolean;
  /**
   * Called for each transaction that is read from the logs, including those that the base snapshot already
   * contains.
   */
  onTransaction?(record: LogRecord): void;
}

/**
 * Describes missing or unreadable transactions in the logs. `after` is the zxid of the last transaction
 * before the gap.
 */
export type ChainGap = { readonly after: bigint } & (
  | { readonly kind: 'missing-transactions'; readonly file: DataFile; readonly next: bigint }
  | { readonly kind: 'unreached-snapshot'; readonly file: DataFile; readonly isAtEnd: boolean }
  | { readonly kind: 'torn-log' | 'bad-header' | 'bad-checksum' | 'digest-mismatch'; readonly file: DataFile }
  | { readonly kind: 'ends-early'; readonly needed: bigint }
  | { readonly kind: 'lost-transactions'; readonly needed: bigint; readonly isAtEnd: boolean }
);

/** The byte range of a transaction log that holds the transactions to replay after the base snapshot. */
export interface LogSegment {
  readonly file: DataFile;
  readonly firstZxid: bigint;
  readonly start: number;
  readonly end: number;
}

/** The result of checking that the transaction logs follow a snapshot without any missing transaction. */
export interface RecoveryChain {
  /**
   * The first place where transactions are missing, if any. The other fields describe only the transactions
   * before it.
   */
  readonly gap: ChainGap | undefined;
  readonly segments: readonly LogSegment[];
  readonly lastZxid: bigint;
  /** The time of the transaction `lastZxid`. Undefined if no log has that transaction. */
  readonly lastTimeMs: number | undefined;
  /**
   * The earliest zxid to which the data can be restored. Before it, the snapshot's data is not consistent.
   */
  readonly firstZxid: bigint;
  /**
   * The latest timestamp among the transactions up to `firstZxid`. Undefined if no log has the transaction
   * `firstZxid`.
   */
  readonly firstTimeMs: number | undefined;
  /** The time of the first transaction after the base snapshot. */
  readonly nextTimeMs: number | undefined;
  /**
   * The latest time of any replayed transaction, or 0 if there is none. Clock skew can make it later than
   * `lastTimeMs`.
   */
  readonly latestTimeMs: number;
  /** True if reading stopped at the `endTimeMs` option although the logs have later transactions. */
  readonly isCutByTime: boolean;
  /**
   * For each restore in the logs, the period from the last restored transaction to the restore. The ensemble had other
   * data then, which the restore replaced.
   */
  readonly replacedPeriods: readonly Period[];
  /** True if no transaction follows a restore, so that it is unknown when the restored data began to serve. */
  readonly endsWithRestore: boolean;
}

export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface ReadableTxnLog {
  readonly file: DataFile;
  chunks(): Iterable<Uint8Array>;
}

/**
 * Reads the transaction logs that follow a snapshot, and determines how far they continue without a missing
 * transaction. `logs` must be sorted newest first. Logs that the snapshot makes unnecessary are not read.
 */
export function findRecoveryChain(
  logs: readonly ReadableTxnLog[],
  options: RecoveryChainOptions,
): RecoveryChain {
  const builder = new RecoveryChainBuilder(options);
  const neededFiles = selectLogsAfterSnapshot(
    logs.map(({ file }) => file),
    options.base,
  );
  for (const { file, chunks } of logs.filter((log) => neededFiles.includes(log.file)).toReversed()) {
    const sink = builder.openLog(file);
    for (const chunk of chunks()) if (!sink.write(chunk)) break;
    sink.end();
  }
  return builder.finish();
}

/**
 * An intact transaction log can occupy this much more disk space than its records need. The allowance covers
 * the rest of the last block, the block at the end of the zero padding, and file system metadata.
 */
const ALLOCATION_SLACK_BYTES = 16_384;

/** A transaction log in which valid transactions follow an unreadable record. */
export interface IgnoredTransactions {
  readonly file: DataFile;
  /** The file offset at which ZooKeeper stops reading. */
  readonly offset: number;
}

/**
 * Scans the newest transaction log for valid transactions that follow an unreadable record. ZooKeeper would
 * ignore them, because it treats that record as the end of the log (FileTxnLog.FileTxnIterator.next). No
 * later log exists to reveal the loss. Transactions up to `snapshotZxid` do not count.
 */
export function findIgnoredTransactions(
  log: ReadableTxnLog,
  snapshotZxid: bigint,
  allocatedBytes = Number.POSITIVE_INFINITY,
): IgnoredTransactions | undefined {
  const findCorruptOffset = () => {
    let offset = FILE_HEADER_BYTES;
    const onRecord = ({ end }: LogRecord) => {
      offset = end;
    };
    // ZooKeeper pads a log with zeros, which normally occupy no disk blocks (a sparse file). Search all of
    // the padding only if the file occupies more disk space than the records read so far, because more
    // records may then follow.
    const hasUnexplainedDiskBlocks = () => allocatedBytes > offset + ALLOCATION_SLACK_BYTES;
    const logEnding = parseLog(log.chunks(), onRecord, {
      afterZxid: snapshotZxid,
      searchesToEnd: hasUnexplainedDiskBlocks,
    });
    return logEnding === 'damaged' ? offset : undefined;
  };
  const corruptOffset = findCorruptOffset();
  // Scan the file a second time, and report corruption only if both scans stop at the same offset. If a
  // running server appends records during a scan, that scan sees zeros followed by valid records, which looks
  // like corruption.
  return corruptOffset !== undefined && findCorruptOffset() === corruptOffset
    ? { file: log.file, offset: corruptOffset }
    : undefined;
}

/**
 * Selects the transaction logs that can contain transactions after `snapshotZxid`. The input and the result
 * are sorted newest first.
 */
export function selectLogsAfterSnapshot(
  logs: readonly DataFile[],
  snapshotZxid: bigint,
): readonly DataFile[] {
  const oldestNeededIndex = logs.findIndex(({ zxid }) => zxid <= snapshotZxid + 1n);
  return oldestNeededIndex === -1 ? logs : logs.slice(0, oldestNeededIndex + 1);
}

/**
 * Checks whether a snapshot may have been received from the leader in a SNAP sync. Such a snapshot can have
 * transactions that the local logs lack. An older snapshot can replace it only if the logs lead up to its
 * zxid.
 *
 * Two kinds of snapshot are ruled out:
 * - A `.tmp` file, which was never finished and therefore never acknowledged (AtomicFileOutputStream).
 * - In a one-member ensemble, the snapshot at the start of an epoch, which the member writes from its own
 *   logs.
 */
export function mayComeFromLeader({ name, zxid }: DataFile, isSoleMember: boolean): boolean {
  return !name.endsWith('.tmp') && !(isSoleMember && isEpochStart(zxid));
}

/**
 * Returns the zxid up to which the logs must be replayed before a snapshot's data is consistent. ZooKeeper
 * keeps applying transactions while it writes a snapshot, so the file can contain parts of later
 * transactions.
 *
 * The result is the highest zxid in the file's name, its trailer and its znodes. The trailer alone is not
 * enough: it is missing before 3.6, and during a SNAP sync a follower does not know the leader's last zxid.
 * Znode zxids above `maxValidZxid` are ignored, because they come from unrelated data, as in a snapshot that
 * was renamed by hand.
 */
export function findConsistentZxid(
  snapshotZxid: bigint,
  summary: SnapshotSummary,
  maxValidZxid: bigint,
): bigint {
  const trailerZxids = [summary.lastApplied ?? 0n, summary.lastProcessed ?? 0n];
  const validZnodeZxids = summary.znodeZxids.filter((zxid) => zxid <= maxValidZxid);
  return maxZxid(snapshotZxid, ...trailerZxids.filter((zxid) => !isEpochStart(zxid)), ...validZnodeZxids);
}

/**
 * Checks transaction logs for missing transactions, like `findRecoveryChain`, but for logs that arrive as a
 * stream. Call `openLog` for each log, oldest first, and then `finish`.
 */
export class RecoveryChainBuilder {
  readonly #options: RecoveryChainOptions;
  readonly #firstConsistentZxid: bigint;
  /** The snapshots whose zxid is above the last transaction read so far, oldest first. */
  readonly #unreachedSnapshots: LaterSnapshot[];
  /** The zxids that the volume once had, from the base snapshot on, oldest first. */
  readonly #recordedZxids: readonly bigint[];
  readonly #segments: LogSegment[] = [];
  readonly #replacedPeriods: Period[] = [];
  #gap: ChainGap | undefined;
  #isComplete = false;
  #isCutByTime = false;
  #isInRestoreLog = false;
  #lastZxid: bigint;
  #lastTimeMs: number | undefined;
  #lastDigest: bigint | undefined;
  #firstConsistentPoint: TransactionPoint | undefined;
  #nextTimeMs: number | undefined;
  #latestTimeMs = 0;
  /**
   * The most recent log that was found to be truncated or corrupt. That is harmless only if the next log
   * starts with the very next transaction.
   */
  #damagedLog: { readonly file: DataFile; readonly ending: LogEnding } | undefined;

  constructor(options: RecoveryChainOptions) {
    const { base, consistentFrom = base, laterSnapshots = [], reach = NO_REACH, endZxid } = options;
    this.#options = options;
    this.#firstConsistentZxid = consistentFrom;
    this.#lastZxid = base;
    this.#unreachedSnapshots = laterSnapshots
      .filter(({ file }) => file.zxid > base && file.zxid <= (endZxid ?? file.zxid))
      .toSorted((a, b) => Number(a.file.zxid - b.file.zxid));
    // If a snapshot at the start of an epoch still exists, its content shows whether the logs lead up to it.
    const isExistingSnapshot = (zxid: bigint) =>
      isEpochStart(zxid) && laterSnapshots.some(({ file }) => file.zxid === zxid);
    this.#recordedZxids = reach.zxids.filter((zxid) => zxid > base && !isExistingSnapshot(zxid));
  }

  /** Returns a sink for the content of the next log. Its `write` returns false once the rest of the log is not needed. */
  openLog(file: DataFile): { write(chunk: Uint8Array): boolean; end(): void } {
    const { endZxid = file.zxid } = this.#options;
    if (this.#damagedLog !== undefined && !this.#isDone() && this.#lastZxid < endZxid) {
      // A full disk truncates a log, but cuts off only unacknowledged writes. If the next log begins a new epoch, its
      // zxids cannot show whether more is missing. `#checkContinuity` decides that from the recorded zxids, if any.
      const isTruncated = this.#damagedLog.ending === 'truncated';
      const beginsEpoch = isEpochStart(file.zxid - 1n);
      const isCheckedLater = isTruncated && beginsEpoch && this.#isWithinRecord();
      if (file.zxid > this.#lastZxid + 1n && !isCheckedLater)
        this.#recordGap({ kind: 'torn-log', file: this.#damagedLog.file });
      this.#damagedLog = undefined;
    }
    const parser = new LogParser((record) => this.#addRecord(file, record));
    return {
      write: (chunk) => !this.#isDone() && parser.write(chunk),
      end: () => {
        if (this.#isDone()) return;
        const logEnding = parser.end();
        if (logEnding === 'bad-header') this.#recordGap({ kind: logEnding, file });
        else if (logEnding !== 'clean') this.#damagedLog = { file, ending: logEnding };
      },
    };
  }

  finish(): RecoveryChain {
    if (this.#gap === undefined && !this.#isCutByTime) this.#checkEndOfLogs();
    return {
      gap: this.#gap,
      segments: this.#segments,
      lastZxid: this.#lastZxid,
      lastTimeMs: this.#lastTimeMs,
      firstZxid: this.#firstConsistentPoint?.zxid ?? this.#firstConsistentZxid,
      firstTimeMs: this.#firstConsistentPoint?.timeMs,
      nextTimeMs: this.#nextTimeMs,
      latestTimeMs: this.#latestTimeMs,
      isCutByTime: this.#isCutByTime,
      replacedPeriods: this.#replacedPeriods,
      endsWithRestore: this.#isInRestoreLog,
    };
  }

  #isDone(): boolean {
    return this.#isComplete || this.#gap !== undefined;
  }

  /** Processes the next record of a log. Returns false if no further records should be read. */
  #addRecord(file: DataFile, record: LogRecord): boolean {
    const { zxid, timeMs } = record;
    const { base, endZxid, endTimeMs, checkContents } = this.#options;
    if (checkContents && !hasValidChecksum(record)) return this.#recordGap({ kind: 'bad-checksum', file });
    if (zxid <= this.#lastZxid) {
      // The snapshot already contains this transaction, or ZooKeeper has logged it twice.
      if (zxid === base && this.#lastZxid === base) {
        if (isRestoreRecord(record)) this.#beginReplacedPeriod(timeMs);
        this.#recordLastTransaction(record);
      }
    } else {
      if (endZxid !== undefined && zxid > endZxid) return this.#markComplete();
      if (!this.#checkContinuity(file, record)) return false;
      this.#nextTimeMs ??= timeMs;
      this.#trackReplacedPeriods(record);
      if (endTimeMs !== undefined && timeMs > endTimeMs && this.#lastZxid >= this.#firstConsistentZxid) {
        this.#isCutByTime = true;
        return this.#markComplete();
      }
      this.#recordLastTransaction(record);
      this.#extendSegment(file, record);
    }
    this.#options.onTransaction?.(record);
    return endZxid !== undefined && zxid >= endZxid ? this.#markComplete() : true;
  }

  /**
   * A restore's own transactions all have the time at which the archive was staged. The old data served until the
   * switch, so the replaced period lasts until the next transaction.
   */
  #trackReplacedPeriods({ zxid, timeMs }: LogRecord): void {
    const period = this.#replacedPeriods.at(-1);
    const isJump = zxid !== this.#lastZxid + 1n;
    if (isJump && epochOfZxid(zxid) - epochOfZxid(this.#lastZxid) >= EPOCH_SAFETY_MARGIN) {
      this.#beginReplacedPeriod(timeMs);
    } else if (this.#isInRestoreLog && period !== undefined && timeMs !== period.toMs) {
      this.#replacedPeriods.splice(-1, 1, { ...period, toMs: Math.max(period.toMs, timeMs) });
      this.#isInRestoreLog = false;
    }
  }

  #beginReplacedPeriod(stagedMs: number): void {
    this.#replacedPeriods.push({ fromMs: this.#latestTimeMs, toMs: stagedMs });
    this.#isInRestoreLog = true;
  }

  #checkContinuity(file: DataFile, record: LogRecord): boolean {
    const { zxid } = record;
    if (!this.#checkSnapshotsBefore(zxid, false)) return false;
    if (zxid === this.#lastZxid + 1n) return true;
    // A jump in the zxids is valid only if it leads to the first transaction of a later epoch, because each
    // epoch numbers its transactions from 1, without gaps.
    const startsEpoch = epochOfZxid(zxid) > epochOfZxid(this.#lastZxid) && isEpochStart(zxid - 1n);
    if (!startsEpoch) return this.#recordGap({ kind: 'missing-transactions', file, next: zxid });
    // At an epoch change, the zxids cannot show whether transactions are missing, but the recorded reach can.
    const needed = this.#recordedZxids.findLast((recorded) => recorded < zxid && !this.#hasReached(recorded));
    if (needed !== undefined) return this.#recordGap({ kind: 'lost-transactions', needed, isAtEnd: false });
    if (this.#options.reach?.zxids.includes(this.#lastZxid)) return true;
    // Older archives and copied data files have no recorded reach. Their digests show a gap if the new epoch starts
    // with createSession, which changes no znode and so must have the digest of the transaction before it.
    const digest =
      this.#lastDigest !== undefined && isCreateSessionRecord(record) ? readTreeDigest(record) : undefined;
    return (
      digest === undefined ||
      digest === this.#lastDigest ||
      this.#recordGap({ kind: 'digest-mismatch', file })
    );
  }

  /**
   * Checks that the logs read so far have every transaction of the snapshots that are older than `zxid`. If
   * they do not, records a gap and returns false.
   */
  #checkSnapshotsBefore(zxid: bigint | undefined, isAtEnd: boolean): boolean {
    for (
      let nextSnapshot = this.#unreachedSnapshots[0];
      nextSnapshot !== undefined;
      nextSnapshot = this.#unreachedSnapshots[0]
    ) {
      const { file, lastApplied } = nextSnapshot;
      if (zxid !== undefined && file.zxid >= zxid) break;
      const isReached =
        this.#hasReached(file.zxid) || (isEpochStart(file.zxid) && lastApplied === this.#lastZxid);
      if (!isReached) return this.#recordGap({ kind: 'unreached-snapshot', file, isAtEnd });
      this.#unreachedSnapshots.shift();
    }
    return true;
  }

  /** The reach says nothing about the logs that another image wrote before it began, or after the recorded exit. */
  #isWithinRecord(): boolean {
    const { base, reach = NO_REACH, intactUpTo = 0n } = this.#options;
    const isAfterExit = reach.end !== undefined && this.#lastZxid > maxZxid(base, reach.end);
    return reach.zxids.length > 0 && this.#hasReached(intactUpTo) && !isAfterExit;
  }

  /** The logs lead up to the start of an epoch if they end exactly where the timeline says that it began. */
  #hasReached(zxid: bigint): boolean {
    const { reach = NO_REACH } = this.#options;
    return (
      zxid <= this.#lastZxid ||
      findLastTransaction(zxid, reach) === findLastTransaction(this.#lastZxid, reach)
    );
  }

  #recordLastTransaction(record: LogRecord): void {
    const { zxid, timeMs } = record;
    this.#lastZxid = zxid;
    this.#lastTimeMs = timeMs;
    this.#latestTimeMs = Math.max(this.#latestTimeMs, timeMs);
    if (this.#options.checkContents) this.#lastDigest = readTreeDigest(record);
    if (zxid >= this.#firstConsistentZxid && !this.#wasConsistentBefore(zxid))
      this.#firstConsistentPoint = { zxid, timeMs: this.#latestTimeMs };
  }

  #wasConsistentBefore(zxid: bigint): boolean {
    const { base } = this.#options;
    return this.#firstConsistentPoint !== undefined || (zxid > base && this.#firstConsistentZxid === base);
  }

  #extendSegment(file: DataFile, { zxid, start, end }: LogRecord): void {
    const lastSegment = this.#segments.at(-1);
    if (lastSegment?.file === file) this.#segments[this.#segments.length - 1] = { ...lastSegment, end };
    else this.#segments.push({ file, firstZxid: zxid, start, end });
  }

  /** Checks that the logs do not end before a recorded zxid. If they do, records a gap and returns false. */
  #checkRecordedEnd(): boolean {
    const { endZxid, reach } = this.#options;
    const needed = maxZxid(
      0n,
      ...[...this.#recordedZxids, reach?.end ?? 0n].filter((zxid) => zxid <= (endZxid ?? zxid)),
    );
    return (
      this.#hasReached(needed) ||
      this.#recordGap({ kind: 'lost-transactions', needed, isAtEnd: !this.#isComplete })
    );
  }

  #checkEndOfLogs(): void {
    if (!this.#checkRecordedEnd() || !this.#checkSnapshotsBefore(undefined, !this.#isComplete)) return;
    const { endZxid = 0n } = this.#options;
    const requiredZxid = maxZxid(this.#firstConsistentZxid, isEpochStart(endZxid) ? 0n : endZxid);
    if (this.#lastZxid < requiredZxid) this.#recordGap({ kind: 'ends-early', needed: requiredZxid });
    // Accept a newest log that is merely truncated, because a crash or a full disk cuts off only
    // unacknowledged writes. Report corruption in the middle of that log, because it can hide acknowledged
    // writes.
    else if (this.#damagedLog?.ending === 'damaged')
      this.#recordGap({ kind: 'torn-log', file: this.#damagedLog.file });
  }

  #markComplete(): false {
    this.#isComplete = true;
    return false;
  }

  #recordGap(gap: OmitAfterField<ChainGap>): false {
    this.#gap = { ...gap, after: this.#lastZxid };
    return false;
  }
}

type OmitAfterField<Gap> = Gap extends unknown ? Omit<Gap, 'after'> : never;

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
