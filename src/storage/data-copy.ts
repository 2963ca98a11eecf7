/**
 * The description of one copy of the data, and the comparison of two. Joining, `replace-volume`, an undo, a recovery
 * and the backup job all decide with it.
 */
import { parseZxid } from '../zookeeper/zxid.ts';
import type { DataMark } from './data-mark.ts';
import { type History, isReplacedByRestore } from './history.ts';
import { isAbandonedBy, type Timeline } from './timeline.ts';

/** What is known about the data on a volume, in a quarantine or in an archive. An unknown part proves no conflict. */
export interface DataCopy {
  readonly history?: Pick<History, 'id'> | undefined;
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
}

export function compareCopies(own: DataCopy, other: DataCopy): Comparison {
  const order =
    (own.epoch ?? 0) - (other.epoch ?? 0) ||
    Number(parseZxid(own.zxid ?? '0') - parseZxid(other.zxid ?? '0'));
  if (own.history && other.history && own.history.id !== other.history.id)
    return { conflict: 'history', order };
  if (isAbandonedBy(own.timeline, other.timeline)) return { conflict: 'peer-rolled-back', order };
  return { conflict: isAbandonedBy(other.timeline, own.timeline) ? 'rolled-back' : undefined, order };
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
export function chooseCopy<Copy extends DataCopy & { readonly history?: History | undefined }>(
  copies: readonly Copy[],
): Choice<Copy> {
  const [newest] = copies.filter(({ mark }) => !mark).toSorted((a, b) => compareCopies(b, a).order);
  if (newest === undefined) return {};
  for (const copy of copies) {
    const { conflict } = compareCopies(copy, newest);
    if (conflict === undefined) continue;
    if (conflict !== 'history')
      return {
        newest,
        rival: copy,
        difference: 'data that took different paths after a rollback of volumes',
      };
    if (!(newest.history && isReplacedByRestore(copy.history, newest.history)))
      return { newest, rival: copy, difference: 'unrelated data' };
  }
  return { newest };
}
