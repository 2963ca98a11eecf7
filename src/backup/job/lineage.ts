/** Decides which ensemble an archive belongs to, and whether it continues the history of an earlier archive. */
import { isOtherEnsemble } from '../../config/ensemble/ensemble-name.ts';
import { compareCopies, type DataCopy } from '../../storage/data-copy.ts';
import { epochOfZxid, formatZxid, isEpochStart, makeZxid, parseZxid } from '../../zookeeper/zxid.ts';
import type { Manifest } from '../archive.ts';
import type { StoredArchive } from './catalog.ts';

export type Owner = Pick<Manifest, 'ensemble' | 'members'>;

/**
 * Checks whether two archives come from the same installation, which may have lost its data in between. The domain
 * includes the namespace. If it is unknown, as with ZK_CLUSTER_NAME, the server lists must share an address.
 */
export function isSameOwner(first: Owner, second: Owner): boolean {
  if (isOtherEnsemble(first.ensemble, second.ensemble)) return false;
  if (first.ensemble.domain !== null && second.ensemble.domain !== null) return true;
  const listAddresses = ({ members }: Owner) =>
    members.map((member) => member.replace(/^\d+=/, '').toLowerCase());
  const addresses = listAddresses(second);
  return listAddresses(first).some((address) => addresses.includes(address));
}

export interface Discontinuity {
  /** True if the member may only be behind the others, so that another member is worth trying. */
  readonly mayBeLagging: boolean;
  readonly reason: string;
}

/** Returns the last zxid on the member's volume at a time. It is undefined if the logs do not show it. */
export type FindZxidAt = (timeMs: number, beforeZxid: bigint) => Promise<bigint | undefined>;

const isAfter = (time: string, other: string) => Date.parse(time) > Date.parse(other);
/** No transaction in the archive is later than this, even if the leader's clock was ahead of the member's. */
const getEndTime = ({ takenAt, last }: Manifest) => (isAfter(last.time, takenAt) ? last.time : takenAt);

export function isRestoredSince(previous: Manifest, next: Manifest): boolean {
  return compareCopies(previous, next).isReplaced;
}

function toDataCopy({ history, timeline, last, isCommitted }: Manifest): DataCopy {
  return {
    // The origin `existing` proves nothing, because data that a rollback has stripped of its identity gets a new one.
    history: history?.origin === 'existing' ? undefined : history,
    timeline: { epochs: timeline?.epochs ?? [], ...(isCommitted && { committed: last.zxid }) },
    zxid: last.zxid,
  };
}

/** Explains why `next` does not continue `previous`, as far as their manifests show. A restore continues it. */
export function findDiscontinuity(previous: Manifest, next: Manifest): Discontinuity | undefined {
  const previousZxid = parseZxid(previous.last.zxid);
  if (previousZxid === 0n || isRestoredSince(previous, next)) return undefined;
  const { history } = next;
  const { conflict, order } = compareCopies(
    { ...toDataCopy(previous), history: previous.history },
    toDataCopy(next),
  );
  if (
    history?.origin === 'empty' &&
    history.id !== previous.history?.id &&
    isAfter(history.since, previous.takenAt)
  )
    return { mayBeLagging: false, reason: `the ensemble started empty at ${history.since}` };
  if (conflict === 'history')
    return {
      mayBeLagging: false,
      reason: `the ensemble has other data, whose history began at ${history?.since}`,
    };
  if (conflict === 'peer-rolled-back') return describeLostWrites(previousZxid);
  const nextZxid = parseZxid(next.last.zxid);
  // The start of an epoch is no transaction. Another member names the same state after its last transaction.
  if (isEpochStart(previousZxid) ? next.epoch < Number(epochOfZxid(previousZxid)) : order > 0)
    return {
      mayBeLagging: true,
      reason: `the zxid went back from ${formatZxid(previousZxid)} to ${formatZxid(nextZxid)}`,
    };
  const endTime = getEndTime(previous);
  const hasLogs = next.files.length > 1;
  const wasRewritten =
    (parseZxid(next.first.zxid) < previousZxid && isAfter(next.first.time, endTime)) ||
    (nextZxid === previousZxid && hasLogs && isAfter(next.last.time, endTime));
  return wasRewritten && !isEpochStart(previousZxid) ? describeLostWrites(previousZxid) : undefined;
}

/**
 * Like `findDiscontinuity`, but also consults the member's transaction logs. They can reveal a rollback of the volumes
 * that the timeline does not show, as on a standalone server, which holds no elections.
 */
export async function findDiscontinuityOnMember(
  previous: Manifest,
  next: Manifest,
  findZxidAt: FindZxidAt,
): Promise<Discontinuity | undefined> {
  const discontinuity = findDiscontinuity(previous, next);
  const previousZxid = parseZxid(previous.last.zxid);
  if (discontinuity !== undefined || isRestoredSince(previous, next) || isEpochStart(previousZxid))
    return discontinuity;
  const reachedZxid = await findZxidAt(Date.parse(getEndTime(previous)), previousZxid);
  return reachedZxid !== undefined && reachedZxid < previousZxid
    ? describeLostWrites(previousZxid)
    : undefined;
}

/**
 * Checks whether a discontinuity shows that data was lost. A member that is only behind has older transactions, whereas
 * an emptied or rolled-back ensemble has none, or newer ones with lower zxids.
 */
export function provesLoss(previous: Manifest, next: Manifest, { mayBeLagging }: Discontinuity): boolean {
  if (!mayBeLagging || parseZxid(next.last.zxid) <= makeZxid(1, 0)) return true;
  return next.files.length > 1 && isAfter(next.last.time, getEndTime(previous));
}

function describeLostWrites(zxid: bigint): Discontinuity {
  return {
    mayBeLagging: false,
    reason: `the ensemble lacks the stored transactions up to zxid ${formatZxid(zxid)}, so its volumes were emptied or rolled back`,
  };
}

export interface Lineage {
  /** The archives that continue each other, oldest first. */
  readonly line: readonly StoredArchive[];
  /** The others. Earlier versions of the job stored them without a check. */
  readonly strays: readonly StoredArchive[];
  /** True if a stray shows that data was lost after the last archive of the line. Only a restore can then continue it. */
  readonly hasEnded: boolean;
}

/** Follows the history through the archives of one ensemble. */
export function traceLineage(archives: readonly StoredArchive[]): Lineage {
  const line: StoredArchive[] = [];
  const strays: StoredArchive[] = [];
  const getTime = ({ manifest }: StoredArchive) => Date.parse(manifest.takenAt);
  let hasEnded = false;
  for (const archive of archives.toSorted((a, b) => getTime(a) - getTime(b))) {
    const [previous, next] = [line.at(-1)?.manifest, archive.manifest];
    const discontinuity = previous && findDiscontinuity(previous, next);
    if (previous !== undefined)
      hasEnded = discontinuity
        ? hasEnded || provesLoss(previous, next, discontinuity)
        : hasEnded && !isRestoredSince(previous, next);
    (hasEnded || discontinuity ? strays : line).push(archive);
  }
  return { line, strays, hasEnded };
}
