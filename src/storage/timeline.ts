/**
 * The timeline says how each recent epoch began, like a timeline history file of PostgreSQL. Copies of a volume share
 * the identity of their history, and a rolled-back ensemble uses the same epochs and zxids again, so only the timeline
 * shows whether one member's data continues another's. The state file and /status record it under these key names.
 */
import * as v from 'valibot';
import { CountSchema, listOf, textMatching } from '../util/schema.ts';
import { isEpochStart, makeZxid, maxZxid, parseZxid } from '../zookeeper/zxid.ts';

const MAX_EPOCHS = 32;

export const HexZxidSchema = textMatching(/^[0-9a-f]{1,16}$/);

/** The leader of an epoch creates this record once it serves, and its followers copy it. */
const EpochRecordSchema = v.object({
  epoch: v.pipe(CountSchema, v.maxValue(2 ** 32 - 1)),
  /** A random id, which tells two uses of the same epoch number apart. */
  id: textMatching(/^[0-9a-f]{8}$/),
  /** The leader's last zxid before this epoch. */
  parent: HexZxidSchema,
});

export const TimelineSchema = v.object({
  /** The last transaction that the member has seen committed. */
  committed: v.optional(HexZxidSchema),
  /** Oldest first. An epoch is missing if it ended before it was recorded, or if its leader ran an earlier version. */
  epochs: listOf(EpochRecordSchema, MAX_EPOCHS),
  /** True from the time that the member has found a conflict with other voters until it serves again. */
  hasConflict: v.optional(v.boolean()),
  /** True if, in that conflict, this member is the one that lacks committed writes. */
  isRolledBack: v.optional(v.boolean()),
});

export type EpochRecord = Readonly<v.InferOutput<typeof EpochRecordSchema>>;
export type Timeline = Readonly<v.InferOutput<typeof TimelineSchema>>;

export const EMPTY_TIMELINE: Timeline = { epochs: [] };

export function findEpoch(timeline: Timeline | undefined, epoch: number): EpochRecord | undefined {
  return timeline?.epochs.find((record) => record.epoch === epoch);
}

/** Adds records to a timeline. They replace any earlier records of the same epochs. */
export function addEpochs(timeline: Timeline, records: readonly EpochRecord[]): Timeline {
  const byEpoch = new Map([...timeline.epochs, ...records].map((record) => [record.epoch, record]));
  return { ...timeline, epochs: [...byEpoch.values()].sort((a, b) => a.epoch - b.epoch).slice(-MAX_EPOCHS) };
}

/** Returns the last transaction that is known to be committed, or 0. A leader commits all that precedes its epoch. */
export function getLastCommitted(timeline: Timeline | undefined): bigint {
  return maxZxid(0n, ...listCommitted(timeline));
}

function listCommitted({ committed = '0', epochs }: Timeline = EMPTY_TIMELINE): bigint[] {
  const zxids = [committed, ...epochs.map(({ parent }) => parent)].map(parseZxid);
  return zxids.filter((zxid) => !isEpochStart(zxid));
}

/**
 * Checks whether `other` has taken a path that leaves out a committed transaction of `timeline`. Data that is merely
 * behind has not. Zab never allows this, because every leader has all transactions that were committed before its epoch.
 */
export function isAbandonedBy(timeline: Timeline | undefined, other: Timeline | undefined): boolean {
  if (remembersConflict(timeline, other) && !timeline?.isRolledBack) return true;
  if (remembersConflict(other, timeline) && other?.isRolledBack) return true;
  const committed = getLastCommitted(timeline);
  return (other?.epochs ?? []).some((record) => {
    const ownId = findEpoch(timeline, record.epoch)?.id;
    if (ownId === record.id) return false;
    const isReused = ownId !== undefined && makeZxid(record.epoch, 0) < committed;
    return (isReused || skips(record, committed)) && !isVoid(record, other);
  });
}

/** Checks whether a transaction was left out by the leader of a later epoch. */
export function isDiscarded(zxid: bigint, timeline: Timeline): boolean {
  return (
    !isEpochStart(zxid) && timeline.epochs.some((record) => skips(record, zxid) && !isVoid(record, timeline))
  );
}

/** A standalone server continues the epoch of its last transaction, which voids any later epochs that had no writes. */
function isVoid(record: EpochRecord, timeline: Timeline | undefined): boolean {
  return listCommitted(timeline).some((zxid) => skips(record, zxid));
}

/** The records that showed a conflict drop out after MAX_EPOCHS elections, but only after all that both sides share. */
function remembersConflict(timeline: Timeline | undefined, other: Timeline | undefined): boolean {
  if (!timeline?.hasConflict || !other?.epochs.length) return false;
  if (timeline.epochs.length > 0) return !shareEpoch(timeline, other);
  // Data without a record shares none with anybody, so an epoch must begin exactly where it ends.
  return !other.epochs.some(({ parent }) => parseZxid(parent) === getLastCommitted(timeline));
}

function shareEpoch(timeline: Timeline, other: Timeline): boolean {
  return other.epochs.some(({ epoch, id }) => findEpoch(timeline, epoch)?.id === id);
}

function skips({ epoch, parent }: EpochRecord, zxid: bigint): boolean {
  return parseZxid(parent) < zxid && zxid < makeZxid(epoch, 0);
}
