/**
 * A recovery chain is a snapshot plus the transaction logs that follow it without any missing transaction. Startup,
 * backup, verification and restore all use this module to decide whether data is complete. It reads the logs, and leaves
 * the rules to log-gaps.ts.
 */
import { isEpochStart, makeZxid, maxZxid } from '../zookeeper/zxid.ts';
import type { DataFile } from './data-files.ts';
import { type ChainGap, type GapCause, GapFinder, type GapOptions } from './log-gaps.ts';
import { type ReplayTimes, ReplayTimeTracker } from './replay-times.ts';
import type { SnapshotSummary } from './snapshot-scanner.ts';
import { hasValidChecksum, LogParser, type LogRecord } from './txn-log.ts';

/**
 * The zxid at which epoch 1 starts. Every member of a new ensemble writes a snapshot with this zxid, before
 * the first transaction.
 */
export const FIRST_EPOCH_ZXID = makeZxid(1, 0);

export interface RecoveryChainOptions extends GapOptions {
  /** The zxid up to which the logs must be replayed before the base snapshot is consistent (see `findConsistentZxid`). */
  readonly consistentFrom?: bigint;
  /** If set, reading stops before the first transaction that is later than this time. */
  readonly endTimeMs?: number | undefined;
  /** Called for each transaction that is read from the logs, including those that the base snapshot already contains. */
  onTransaction?(record: LogRecord): void;
}

/** The byte range of a transaction log that holds the transactions to replay after the base snapshot. */
export interface LogSegment {
  readonly file: DataFile;
  readonly firstZxid: bigint;
  readonly start: number;
  readonly end: number;
}

export interface RecoveryChain extends ReplayTimes {
  /** The first place where transactions are missing, if any. The other fields describe only the transactions before it. */
  readonly gap: ChainGap | undefined;
  readonly segments: readonly LogSegment[];
  readonly lastZxid: bigint;
  /** True if reading stopped at the `endTimeMs` option although the logs have later transactions. */
  readonly isCutByTime: boolean;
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
  readonly #consistentZxid: bigint;
  readonly #gaps: GapFinder;
  readonly #times: ReplayTimeTracker;
  readonly #segments: LogSegment[] = [];
  /** Why reading has stopped before the end of the logs. */
  #stop: GapCause | 'end zxid' | 'end time' | undefined;

  constructor(options: RecoveryChainOptions) {
    this.#options = options;
    this.#consistentZxid = options.consistentFrom ?? options.base;
    this.#gaps = new GapFinder(options);
    this.#times = new ReplayTimeTracker(options.base, this.#consistentZxid);
  }

  /** Returns a sink for the content of the next log. Its `write` returns false once the rest of the log is not needed. */
  openLog(file: DataFile): { write(chunk: Uint8Array): boolean; end(): void } {
    this.#stop ??= this.#gaps.checkStartOfLog(file);
    const parser = new LogParser((record) => {
      this.#stop = this.#readTransaction(file, record);
      return this.#stop === undefined;
    });
    return {
      write: (chunk) => this.#stop === undefined && parser.write(chunk),
      end: () => {
        if (this.#stop !== undefined) return;
        const ending = parser.end();
        this.#stop ??= this.#gaps.checkEndOfLog(file, ending);
      },
    };
  }

  finish(): RecoveryChain {
    const { lastZxid } = this.#gaps;
    const cause = this.#findGap();
    return {
      ...this.#times.summarize(),
      gap: cause && { ...cause, after: lastZxid },
      segments: this.#segments,
      lastZxid,
      isCutByTime: this.#stop === 'end time',
    };
  }

  #findGap(): GapCause | undefined {
    if (typeof this.#stop === 'object') return this.#stop;
    if (this.#stop === 'end time') return undefined;
    return this.#gaps.checkLastTransaction(this.#consistentZxid, this.#stop === undefined);
  }

  /** Returns the reason to stop reading, if there is one. */
  #readTransaction(file: DataFile, record: LogRecord): GapCause | 'end zxid' | 'end time' | undefined {
    const { zxid, timeMs } = record;
    const { base, endZxid, endTimeMs, checkContents } = this.#options;
    const { lastZxid } = this.#gaps;
    if (checkContents && !hasValidChecksum(record)) return { kind: 'bad-checksum', file };
    // An older transaction is already in the snapshot, or ZooKeeper has logged it twice.
    if (zxid > lastZxid) {
      if (endZxid !== undefined && zxid > endZxid) return 'end zxid';
      const gap = this.#gaps.checkTransaction(file, record);
      if (gap !== undefined) return gap;
      this.#times.peek(record, lastZxid);
      if (endTimeMs !== undefined && timeMs > endTimeMs && lastZxid >= this.#consistentZxid)
        return 'end time';
      this.#extendSegment(file, record);
    }
    if (zxid > lastZxid || (zxid === base && lastZxid === base)) {
      this.#gaps.advance(record);
      this.#times.add(record);
    }
    this.#options.onTransaction?.(record);
    return endZxid !== undefined && zxid >= endZxid ? 'end zxid' : undefined;
  }

  #extendSegment(file: DataFile, { zxid, start, end }: LogRecord): void {
    const lastSegment = this.#segments.at(-1);
    if (lastSegment?.file === file) this.#segments[this.#segments.length - 1] = { ...lastSegment, end };
    else this.#segments.push({ file, firstZxid: zxid, start, end });
  }
}
