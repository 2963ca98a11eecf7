/** Tells a sync from the leader that can never succeed from one that ZooKeeper will complete when it tries again. */

/** Matches the first line of each exception that was thrown during a sync (Learner.syncWithLeader). */
const SYNC_FAILURE_PATTERN = /^(?!Caused by)(\S.*)\n(?:\t.*\n)*?\t.*syncWithLeader/gm;

/**
 * Matches the errors whose cause is outside this member: a lost connection, concurrent writes (ZOOKEEPER-4394), or a
 * concurrent reconfig. However often they occur, the sync succeeds once that cause has ended.
 */
const EXTERNAL_CAUSE_PATTERN = /^(java\.net\.|java\.io\.EOF|javax\.net\.|java\.lang\.NullPointer)|reconfig/;

const MIN_PERMANENT_COUNT = 5;
const MIN_PERMANENT_DURATION_MS = 10_000;

/** A series of syncs that have failed with the same kind of error. The times are from a monotonic clock. */
export interface SyncFailures {
  readonly count: number;
  readonly lastError: string;
  readonly firstAtMs: number;
  readonly lastAtMs: number;
}

/** Adds the failures in a new part of ZooKeeper's error log to the series. Another kind of error begins a new series. */
export function addSyncFailures(
  previous: SyncFailures | undefined,
  logText: string,
  nowMs: number,
): SyncFailures | undefined {
  const omitNumbers = (error: string) => error.replaceAll(/0x[0-9a-f]+|\d+/g, '');
  let failures = previous;
  for (const [, lastError = ''] of logText.matchAll(SYNC_FAILURE_PATTERN)) {
    failures =
      failures !== undefined && omitNumbers(failures.lastError) === omitNumbers(lastError)
        ? { ...failures, count: failures.count + 1, lastError, lastAtMs: nowMs }
        : { count: 1, lastError, firstAtMs: nowMs, lastAtMs: nowMs };
  }
  return failures;
}

export function isPermanentSyncFailure({ count, lastError, firstAtMs, lastAtMs }: SyncFailures): boolean {
  return (
    count >= MIN_PERMANENT_COUNT &&
    lastAtMs - firstAtMs >= MIN_PERMANENT_DURATION_MS &&
    !EXTERNAL_CAUSE_PATTERN.test(lastError)
  );
}
