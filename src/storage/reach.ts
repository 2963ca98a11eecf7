/**
 * The state file records how far the volume has reached. The data files cannot show that themselves: a volume that has
 * lost its newest log, or the log of a whole epoch, looks like one that never had it.
 */
import { epochOfZxid } from '../zookeeper/four-letter/responses.ts';
import { isEpochStart } from '../zookeeper/zxid.ts';
import type { StateFileData } from './state-file.ts';

/** The zxids that were once durable on a volume. Its snapshot and logs must still lead through all of them. */
export interface Reach {
  /**
   * The last committed transaction of each epoch, and the snapshots that may have come from the leader, oldest first.
   * A leader never truncates a committed transaction (TRUNC), so these stay valid whatever runs on the volume later.
   */
  readonly zxids: readonly bigint[];
  /** The last logged transaction of a stopped server. It may be uncommitted, so it applies only until the next start. */
  readonly end?: bigint | undefined;
}

export const NO_REACH: Reach = { zxids: [] };

type RecordedReach = Pick<StateFileData, 'reached' | 'begun' | 'consents'>;

/** Reads the reach from the state file. It is void once an operator has consented to a start without the data. */
export function readReach(stateData: RecordedReach | undefined): Reach {
  const { reached, begun, consents = [] } = stateData ?? {};
  // Count the consents instead of deleting the record, because an earlier version accepts a consent but keeps the record.
  const isWaived = consents.slice(reached?.consents).some(({ kind }) => kind === 'empty-volume');
  return {
    zxids: reached === undefined || isWaived ? [] : compactZxids(reached.zxids.map(parseZxid)),
    end: begun?.ended === undefined ? undefined : parseZxid(begun.ended),
  };
}

/** Returns the keys of the state file that store `reach`. */
export function formatReach(
  { zxids, end }: Reach,
  { begun, consents }: RecordedReach,
): Partial<StateFileData> {
  return {
    ...(zxids.length > 0 && {
      reached: { zxids: zxids.map((zxid) => zxid.toString(16)), consents: consents.length },
    }),
    ...(begun !== undefined && end !== undefined && { begun: { ...begun, ended: end.toString(16) } }),
  };
}

/**
 * Sorts zxids, and drops those that are not needed to detect a loss:
 * - A transaction that is followed by another of its epoch, because the zxids of an epoch are consecutive.
 * - A zxid before `oldestSnapshotZxid`, because no replay starts earlier. The last zxid is always kept.
 *
 * The start of an epoch is not a transaction. It names a snapshot, which later transactions cannot replace.
 */
export function compactZxids(zxids: readonly bigint[], oldestSnapshotZxid = 0n): bigint[] {
  const sortedZxids = [...new Set(zxids)].filter((zxid) => zxid > 0n).sort((a, b) => Number(a - b));
  return sortedZxids.filter((zxid, index) => {
    const next = sortedZxids[index + 1];
    if (next === undefined) return true;
    return zxid >= oldestSnapshotZxid && (isEpochStart(zxid) || epochOfZxid(next) > epochOfZxid(zxid));
  });
}

function parseZxid(hexDigits: string): bigint {
  return BigInt(`0x${hexDigits}`);
}
