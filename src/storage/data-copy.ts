/**
 * The description of one copy of the data, and the comparison of two. Joining, scaling, `replace-volume`, a restart, an
 * undo, a recovery and the backup job all decide with it.
 */
import { EPOCH_SAFETY_MARGIN, parseZxid } from '../zookeeper/zxid.ts';
import type { DataMark } from './data-mark.ts';
import { getRestoreEpochOf, type History } from './history.ts';
import { isAbandonedBy, type Timeline } from './timeline.ts';

/** What is known about the data on a volume, in a quarantine or in an archive. An unknown part proves no conflict. */
export interface DataCopy {
  readonly history?: (Pick<History, 'id'> & Partial<History>) | undefined;
  /** The epoch of the restore from which the data descends, for a copy whose history does not show it. */
  readonly restored?: number | undefined;
  /** When the archive was taken, if the copy is one. */
  readonly takenAt?: string | undefined;
  readonly timeline?: Timeline | undefined;
  /** The epoch of the last quorum. As in an election, it ranks before the zxid. */
  readonly epoch?: number | undefined;
  /** The last zxid, in hexadecimal. */
  readonly zxid?: string | undefined;
  /** Set if the data was confirmed to differ from the majority's. */
  readonly mark?: DataMark | undefined;
}

/**
 * Why neither of two copies continues the other:
 * - `history`: they began with different empty or restored databases.
 * - `peer-rolled-back`: the other copy has taken another path, and lacks committed writes of this one. If both sides
 *   have written since, nothing shows which one came from an older copy.
 * - `rolled-back`: only the reverse is known.
 */
export const CONFLICT_KINDS = ['history', 'peer-rolled-back', 'rolled-back'] as const;

export type ConflictKind = (typeof CONFLICT_KINDS)[number];

interface Comparison {
  readonly conflict: ConflictKind | undefined;
  /** Positive if this copy ends later than the other. With a conflict, that does not make it more complete. */
  readonly order: number;
  /** True if the other copy comes from a later restore, with which an operator has given up this one. */
  readonly isReplaced: boolean;
}

export function compareCopies(own: DataCopy, other: DataCopy): Comparison {
  const order =
    (own.epoch ?? 0) - (other.epoch ?? 0) ||
    Number(parseZxid(own.zxid ?? '0') - parseZxid(other.zxid ?? '0'));
  return { conflict: findConflictKind(own, other), order, isReplaced: isReplacedByRestore(own, other) };
}

function findConflictKind(own: DataCopy, other: DataCopy): ConflictKind | undefined {
  if (own.history && other.history && own.history.id !== other.history.id) return 'history';
  if (isAbandonedBy(own.timeline, other.timeline)) return 'peer-rolled-back';
  return isAbandonedBy(other.timeline, own.timeline) ? 'rolled-back' : undefined;
}

const isBefore = (time = '', other = '') => Date.parse(time) < Date.parse(other);

function getRestoreEpoch({ history, restored }: DataCopy): number | undefined {
  return (history?.origin === 'restore' && getRestoreEpochOf(history)) || restored || undefined;
}

/** Epochs decide where they can, because clocks may be wrong. A caller that must not depend on clocks omits `own.history`. */
function isReplacedByRestore(own: DataCopy, other: DataCopy): boolean {
  const { history } = other;
  const isSameHistory = history !== undefined && history.id === own.history?.id;
  // An archive outlives the volumes. A restore after their loss can get a lower epoch, or the same id again.
  if (own.takenAt !== undefined) {
    if (history?.origin === 'restore')
      return isBefore(isSameHistory ? own.takenAt : (own.history?.since ?? own.takenAt), history.since);
    // Earlier versions do not record a restore, but it raises the epoch further than elections do.
    return history?.origin !== 'empty' && (other.epoch ?? 0) >= (own.epoch ?? 0) + EPOCH_SAFETY_MARGIN;
  }
  const [ownEpoch, otherEpoch] = [getRestoreEpoch(own), getRestoreEpoch(other)];
  if (isSameHistory) return false;
  // Only the times can show that a history began empty after the restore.
  if (ownEpoch === undefined && own.history?.since !== undefined && history?.origin === 'restore')
    return isBefore(own.history.since, history.since);
  return otherEpoch !== undefined && (ownEpoch ?? own.epoch ?? 0) < otherEpoch;
}

interface Choice<Copy> {
  /** The newest copy that is not marked, if there is one. */
  readonly newest?: Copy;
  /** A copy that conflicts with `newest`, so that the operator must choose. */
  readonly rival?: Copy | undefined;
  /** How the two differ, as text that follows their names. */
  readonly difference?: string;
}

/** Chooses the copy from which to rebuild an ensemble. */
export function chooseCopy<Copy extends DataCopy>(copies: readonly Copy[]): Choice<Copy> {
  const [newest] = copies.filter(({ mark }) => !mark).toSorted((a, b) => compareCopies(b, a).order);
  if (newest === undefined) return {};
  for (const copy of copies) {
    const { conflict, isReplaced } = compareCopies(copy, newest);
    if (conflict === undefined) continue;
    if (conflict !== 'history')
      return {
        newest,
        rival: copy,
        difference: 'data that took different paths after a rollback of volumes',
      };
    if (!isReplaced) return { newest, rival: copy, difference: 'unrelated data' };
  }
  return { newest };
}
