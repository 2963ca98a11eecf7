/** Finds out which points in time a snapshot and its transaction logs can be restored to. */
import { EPOCH_SAFETY_MARGIN, epochOfZxid } from '../zookeeper/zxid.ts';
import { isRestoreRecord, type LogRecord } from './txn-log.ts';

export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface ReplayTimes {
  /** The time of the last transaction. Undefined if no log has that transaction. */
  readonly lastTimeMs: number | undefined;
  /** The earliest zxid to which the data can be restored. Before it, the snapshot's data is not consistent. */
  readonly firstZxid: bigint;
  /** The latest timestamp among the transactions up to `firstZxid`. Undefined if no log has that transaction. */
  readonly firstTimeMs: number | undefined;
  /** The time of the first transaction after the base snapshot. */
  readonly nextTimeMs: number | undefined;
  /** The latest time of any replayed transaction, or 0 if there is none. Clock skew can make it later than `lastTimeMs`. */
  readonly latestTimeMs: number;
  /**
   * For each restore in the logs, the period from the last restored transaction to the restore. The ensemble had other
   * data then, which the restore replaced.
   */
  readonly replacedPeriods: readonly Period[];
  /** True if no transaction follows a restore, so that it is unknown when the restored data began to serve. */
  readonly endsWithRestore: boolean;
}

export class ReplayTimeTracker {
  readonly #base: bigint;
  readonly #consistentZxid: bigint;
  readonly #replacedPeriods: Period[] = [];
  #isInRestoreLog = false;
  #first: { readonly zxid: bigint; readonly timeMs: number } | undefined;
  #lastTimeMs: number | undefined;
  #nextTimeMs: number | undefined;
  #latestTimeMs = 0;

  /** `base` is the zxid of the snapshot, whose data is consistent from `consistentZxid` on. */
  constructor(base: bigint, consistentZxid: bigint) {
    this.#base = base;
    this.#consistentZxid = consistentZxid;
  }

  /**
   * Looks at the transaction after `previousZxid`, even if it is not going to be replayed. A restore's own transactions
   * all have the time at which the archive was staged. The old data served until the switch, so the replaced period
   * lasts until the next transaction.
   */
  peek({ zxid, timeMs }: LogRecord, previousZxid: bigint): void {
    this.#nextTimeMs ??= timeMs;
    const period = this.#replacedPeriods.at(-1);
    const isJump = zxid !== previousZxid + 1n;
    if (isJump && epochOfZxid(zxid) - epochOfZxid(previousZxid) >= EPOCH_SAFETY_MARGIN) {
      this.#beginReplacedPeriod(timeMs);
    } else if (this.#isInRestoreLog && period !== undefined && timeMs !== period.toMs) {
      this.#replacedPeriods.splice(-1, 1, { ...period, toMs: Math.max(period.toMs, timeMs) });
      this.#isInRestoreLog = false;
    }
  }

  /** Adds a transaction that is replayed, or the last one of the snapshot. */
  add(record: LogRecord): void {
    const { zxid, timeMs } = record;
    if (zxid === this.#base && isRestoreRecord(record)) this.#beginReplacedPeriod(timeMs);
    this.#lastTimeMs = timeMs;
    this.#latestTimeMs = Math.max(this.#latestTimeMs, timeMs);
    const wasConsistentBefore = zxid > this.#base && this.#consistentZxid === this.#base;
    if (zxid >= this.#consistentZxid && !wasConsistentBefore)
      this.#first ??= { zxid, timeMs: this.#latestTimeMs };
  }

  summarize(): ReplayTimes {
    return {
      lastTimeMs: this.#lastTimeMs,
      firstZxid: this.#first?.zxid ?? this.#consistentZxid,
      firstTimeMs: this.#first?.timeMs,
      nextTimeMs: this.#nextTimeMs,
      latestTimeMs: this.#latestTimeMs,
      replacedPeriods: this.#replacedPeriods,
      endsWithRestore: this.#isInRestoreLog,
    };
  }

  #beginReplacedPeriod(stagedMs: number): void {
    this.#replacedPeriods.push({ fromMs: this.#latestTimeMs, toMs: stagedMs });
    this.#isInRestoreLog = true;
  }
}
