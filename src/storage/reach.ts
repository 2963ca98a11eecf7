/**
 * The state file records how far the volume has reached. The data files cannot show that themselves: a volume that has
 * lost its newest log, or the log of a whole epoch, looks like one that never had it.
 */
import { epochOfZxid, isEpochStart, makeZxid, parseZxid } from '../zookeeper/zxid.ts';
import type { ConflictKind } from './data-copy.ts';
import type { StateFileData } from './state-file.ts';
import { EMPTY_TIMELINE, getLastCommitted, type Timeline } from './timeline.ts';

/** The zxids that were once durable on a volume. Its snapshot and logs must still lead through all of them. */
export interface Reach {
  /**
   * The last committed transaction of each epoch, and the snapshots that may have come from the leader, oldest first.
   * They stay valid across syncs and restarts, except for a snapshot that the leader truncates (`expectTruncation`).
   */
  readonly zxids: readonly bigint[];
  /** The last logged transaction of a stopped server. It may be uncommitted, so it applies only until the next start. */
  readonly end?: bigint | undefined;
  /** The last transaction that the server has reported as committed. It is stored in the timeline. */
  readonly committed?: bigint | undefined;
  /** The last zxid before each epoch of the timeline, by the zxid at which that epoch starts. */
  readonly parents?: ReadonlyMap<bigint, bigint>;
  /** A snapshot after this zxid may have come from the leader, although `zxids` do not show that yet. */
  readonly syncedAfter?: bigint | undefined;
  /** The record says nothing about the files up to this snapshot, as on a migrated volume. */
  readonly recordedFrom?: bigint | undefined;
}

export const NO_REACH: Reach = { zxids: [] };

type RecordedReach = Pick<StateFileData, 'reached' | 'begun' | 'consents'>;

/** Reads the reach from the state file. It is void once an operator has consented to a start without the data. */
export function readReach(stateData: RecordedReach | undefined): Reach {
  const { begun } = stateData ?? {};
  return {
    zxids: compactZxids(readValidRecord(stateData)?.zxids.map(parseZxid) ?? []),
    end: begun?.ended === undefined ? undefined : parseZxid(begun.ended),
    parents: new Map(
      readTimeline(stateData).epochs.map((it) => [makeZxid(it.epoch, 0), parseZxid(it.parent)]),
    ),
    syncedAfter: begun?.syncedAfter === undefined ? undefined : parseZxid(begun.syncedAfter),
    recordedFrom: begun?.recordedFrom === undefined ? undefined : parseZxid(begun.recordedFrom),
  };
}

/** Checks whether `zxids` show that the volume once had the transactions up to `zxid`. */
export function coversZxid(zxids: readonly bigint[], zxid: bigint): boolean {
  return zxids.includes(zxid) || !compactZxids([...zxids, zxid]).includes(zxid);
}

/**
 * Checks whether the volume never depended on a snapshot. One from a sync with the leader is covered by `syncedAfter`
 * until it is flushed and recorded. Any other unfinished snapshot is one that the member began to write by itself,
 * until a crash or a full disk stopped it.
 */
export function wasNeverNeeded(snapshotZxid: bigint, { zxids, syncedAfter }: Reach): boolean {
  return (
    zxids.length > 0 && !coversZxid(zxids, snapshotZxid) && snapshotZxid <= (syncedAfter ?? snapshotZxid)
  );
}

/**
 * Returns the zxid of the last transaction up to `zxid`. That is `zxid` itself, unless it marks the start of an epoch,
 * which is not a transaction. The timeline then says where the previous epoch ended.
 */
export function findLastTransaction(zxid: bigint, reach: Reach): bigint {
  const parent = reach.parents?.get(zxid) ?? zxid;
  return parent < zxid ? findLastTransaction(parent, reach) : zxid;
}

function readValidRecord(stateData: RecordedReach | undefined): RecordedReach['reached'] {
  const { reached, consents = [] } = stateData ?? {};
  // Count the consents instead of deleting the record, because an earlier version accepts a consent but keeps the record.
  return consents.slice(reached?.consents).some(({ kind }) => kind === 'empty-volume') ? undefined : reached;
}

export function readTimeline(stateData: RecordedReach | undefined): Timeline {
  return readValidRecord(stateData)?.timeline ?? EMPTY_TIMELINE;
}

/**
 * Lists the recorded epochs up to the last one that the member has seen committed. Later ones were only found in the
 * files after an exit, so ZooKeeper may never have loaded them. A record without a timeline counts in full.
 */
export function listServedEpochs(stateData: RecordedReach | undefined): bigint[] {
  const timeline = readValidRecord(stateData)?.timeline;
  const epochs = readReach(stateData).zxids.map(epochOfZxid);
  return timeline ? epochs.filter((epoch) => epoch <= epochOfZxid(getLastCommitted(timeline))) : epochs;
}

/** Returns the keys of the state file that store a changed timeline. */
export function updateTimeline(
  stateData: RecordedReach,
  change: (timeline: Timeline) => Timeline,
): Pick<StateFileData, 'reached'> {
  const { zxids = [] } = readValidRecord(stateData) ?? {};
  return {
    reached: { zxids, consents: stateData.consents.length, timeline: change(readTimeline(stateData)) },
  };
}

/**
 * Returns the keys of the state file that remember a conflict. Data without an epoch record could never show that it
 * is over, so it remembers only lost writes, and none right after a restore, while the others still have their old data.
 */
export function rememberConflict(
  stateData: RecordedReach & Pick<StateFileData, 'restored'>,
  kind: ConflictKind,
): Pick<StateFileData, 'reached'> | undefined {
  const { epochs, hasConflict } = readTimeline(stateData);
  const mayRemember = epochs.length > 0 || (kind === 'peer-rolled-back' && !stateData.restored);
  return mayRemember && !hasConflict
    ? updateTimeline(stateData, (timeline) => ({
        ...timeline,
        hasConflict: true,
        ...(kind === 'rolled-back' && { isRolledBack: true }),
      }))
    : undefined;
}

/** Returns the keys of the state file that store `reach`, and the last transaction that is known to be committed. */
export function formatReach(
  { zxids, end, committed, syncedAfter }: Reach,
  stateData: RecordedReach,
): Partial<StateFileData> {
  const { begun, consents } = stateData;
  // Only the record of an earlier version may lack a timeline (see `listServedEpochs`).
  const record = readValidRecord(stateData) ?? { timeline: EMPTY_TIMELINE };
  const timeline = committed
    ? { ...readTimeline(stateData), committed: committed.toString(16) }
    : record.timeline;
  return {
    ...(zxids.length > 0 && {
      reached: {
        zxids: zxids.map((zxid) => zxid.toString(16)),
        consents: consents.length,
        ...(timeline && { timeline }),
      },
    }),
    ...(begun !== undefined &&
      (zxids.length > 0 || end !== undefined) && {
        begun: {
          ...begun,
          syncedAfter: syncedAfter?.toString(16),
          ...(end !== undefined && { ended: end.toString(16) }),
        },
      }),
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
