/** Decides what `kubectl zk restore --undo` does. */
import { quorumSize } from '../config/ensemble/member.ts';
import { chooseCopy, compareCopies } from '../storage/data-copy.ts';
import {
  findLatestRestore,
  findMembership,
  findServedEpoch,
  listVoterIds,
  overlapsEveryQuorum,
} from './restore-plan.ts';
import type { MemberReport } from './restore-protocol.ts';

export type UndoDecision =
  /** Restore the data in a quarantine, which `source` locates as POD/NAME, on every member. */
  | { readonly kind: 'restore'; readonly source: string }
  /**
   * The data of the restore with this epoch has never served, so each of `pods` returns to its own previous data. The
   * other members keep theirs, with the writes that they have acknowledged in the meantime.
   */
  | { readonly kind: 'cancel'; readonly epoch: number; readonly pods: readonly string[] }
  | { readonly kind: 'refuse'; readonly problem: string };

/** `requestedSource` is the value of --source, with which the operator chooses a quarantine. */
export function decideUndo(reports: readonly MemberReport[], requestedSource?: string): UndoDecision {
  if (requestedSource !== undefined) return checkRequestedSource(reports, requestedSource);
  const latest = findLatestRestore(reports);
  const servedEpoch = findServedEpoch(reports);
  const unservedEpochs = reports
    .flatMap(({ quarantines }) => quarantines)
    .filter(({ hasServed }) => !hasServed)
    .map(({ epoch }) => epoch);
  const canceledEpoch = Math.max(0, ...unservedEpochs);
  const switched = reports.filter(
    ({ restore }) => restore?.hasServed === false && restore.epoch > servedEpoch,
  );
  // Repeating the undo of a canceled restore must not go on to undo the restore before it.
  if (switched.length === 0 && canceledEpoch > servedEpoch)
    return { kind: 'cancel', epoch: canceledEpoch, pods: [] };
  // Resume an interrupted undo. Choosing again would find the data that the undo has replaced on some members.
  if (latest?.source !== undefined && !latest.isConfirmed) {
    const { source } = latest;
    const holder = reports.find(({ pod }) => source.startsWith(`${pod}/`));
    const isDeleted = holder?.quarantines.some(({ name }) => source === `${holder.pod}/${name}`) === false;
    if (isDeleted && switched.length === 0)
      return {
        kind: 'refuse',
        problem: `the interrupted undo has taken effect, and ${source} has been deleted since, so there is nothing to complete`,
      };
    if ((holder !== undefined && !isDeleted) || switched.length === 0) return { kind: 'restore', source };
  }
  if (latest === undefined || switched.length === 0) return chooseQuarantine(reports, latest?.epoch);

  if (canCancel(reports, switched))
    return { kind: 'cancel', epoch: latest.epoch, pods: switched.map(({ pod }) => pod) };
  const unswitched = reports.filter((report) => report.hasData && !switched.includes(report));
  if (unswitched.length === 0) return chooseQuarantine(reports, latest.epoch);
  const completion =
    latest.id === undefined
      ? 'run zk-entrypoint restore --join in those members'
      : 'run the interrupted kubectl zk restore again';
  return {
    kind: 'refuse',
    problem: `the last restore has not replaced the data of ${unswitched.map(({ pod }) => pod).join(', ')}, which may have writes that no quarantine has; ${completion}, and then run --undo`,
  };
}

/** Checks that every switched member can return to its previous state, and that a quorum then has data. */
function canCancel(reports: readonly MemberReport[], switched: readonly MemberReport[]): boolean {
  const findPrevious = ({ restore, quarantines }: MemberReport) =>
    quarantines.find(({ name }) => name === restore?.previous);
  const canReturn = (report: MemberReport) =>
    report.restore?.id !== undefined &&
    report.restore.previous !== undefined &&
    findPrevious(report)?.hasStateFile !== false;
  const voterIds = listVoterIds(findMembership(reports).members);
  const votersWithData = reports
    .filter(({ id }) => voterIds.includes(id))
    .filter((report) => (switched.includes(report) ? findPrevious(report) !== undefined : report.hasData));
  return switched.every(canReturn) && votersWithData.length >= quorumSize(voterIds.length);
}

/**
 * Chooses among the data that each member served last before the restore. See `explainStaleCopy` for whether it has
 * every acknowledged write.
 */
function chooseQuarantine(
  reports: readonly MemberReport[],
  restoreEpoch = Number.POSITIVE_INFINITY,
): UndoDecision {
  const copies = reports.flatMap(({ pod, quarantines }) => {
    const quarantine = quarantines.findLast(({ hasServed, epoch }) => hasServed && epoch < restoreEpoch);
    return quarantine === undefined ? [] : [{ pod, ...quarantine }];
  });
  const { newest, rival, difference } = chooseCopy(copies);
  if (newest === undefined)
    return {
      kind: 'refuse',
      problem: copies[0]
        ? `every remaining copy of the data from before the restore is known to be wrong; restore a backup instead, or accept such a copy with --source=${copies[0].pod}/${copies[0].name}`
        : 'no member still has its data from before a restore, so there is nothing to undo',
    };
  if (rival !== undefined)
    return {
      kind: 'refuse',
      problem: `${newest.pod} and ${rival.pod} had ${difference} before the restore; choose with --source=${newest.pod}/${newest.name} or --source=${rival.pod}/${rival.name}`,
    };
  if (newest.problem !== undefined)
    return {
      kind: 'refuse',
      problem: `the newest copy of the data from before the restore, in ${newest.pod}, cannot be used: ${newest.problem}`,
    };
  return { kind: 'restore', source: `${newest.pod}/${newest.name}` };
}

/**
 * Explains why the quarantine `source` (POD/NAME) may lack writes that were acknowledged before it was replaced. It
 * has all of them if it is the newest among readable copies from enough of the voters of that time.
 */
export function explainStaleCopy(reports: readonly MemberReport[], source: string): string | undefined {
  const copies = reports.flatMap(({ pod, id, quarantines }) =>
    quarantines.filter(({ hasServed }) => hasServed).map((quarantine) => ({ pod, id, ...quarantine })),
  );
  const chosen = copies.find(({ pod, name }) => source === `${pod}/${name}`);
  if (chosen === undefined) return 'the copy cannot be compared with those of the other members';
  const comparable = copies.filter(
    ({ history, epoch, zxid }) =>
      zxid !== undefined &&
      (history && chosen.history ? history.id === chosen.history.id : epoch === chosen.epoch),
  );
  const newer = chosen.zxid && comparable.find((copy) => compareCopies(copy, chosen).order > 0);
  if (newer)
    return `${newer.pod}/${newer.name} is a newer copy${newer.mark ? ', but known to be wrong' : ''}`;
  const rival = comparable.find((copy) => compareCopies(copy, chosen).conflict !== undefined);
  if (rival) return `${rival.pod}/${rival.name} took another path after a rollback of volumes`;
  const voterIds = chosen.voters ?? listVoterIds(findMembership(reports).members);
  if (overlapsEveryQuorum(voterIds, comparable)) return undefined;
  const count = voterIds.filter((id) => comparable.some((copy) => copy.id === id)).length;
  return `the copies of only ${count} of ${voterIds.length} voters could be compared`;
}

function checkRequestedSource(reports: readonly MemberReport[], source: string): UndoDecision {
  const sources = reports.flatMap(({ pod, quarantines }) =>
    quarantines.filter(({ hasServed }) => hasServed).map(({ name }) => `${pod}/${name}`),
  );
  if (sources.includes(source)) return { kind: 'restore', source };
  return {
    kind: 'refuse',
    problem: `--source must name a quarantine with data that has served; there are: ${sources.join(', ') || 'none'}`,
  };
}
