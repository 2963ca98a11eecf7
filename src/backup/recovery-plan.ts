/**
 * Chooses the data from which `kubectl zk recover` rebuilds an ensemble that has lost most of its volumes. The rest of a
 * recovery is a restore of that data. Its new epoch keeps a member that returns later from mixing in writes that the
 * others never had, and lets clients that have seen such writes connect again.
 */

import { quorumSize } from '../config/ensemble/member.ts';
import { chooseCopy, compareCopies } from '../storage/data-copy.ts';
import { findMembership, getMemberPodName, listVoterIds, overlapsEveryQuorum } from './restore-plan.ts';
import type { MemberReport, SurvivingData } from './restore-protocol.ts';

export type RecoveryDecision =
  | { readonly kind: 'refuse'; readonly problem: string }
  | { readonly kind: 'recover'; readonly source: string; readonly lines: readonly string[] };

/** Decides from the reports of the members that take part. */
export function decideRecovery(reports: readonly MemberReport[]): RecoveryDecision {
  const refuse = (problem: string): RecoveryDecision => ({ kind: 'refuse', problem });
  const serving = reports.find(({ surviving }) => surviving?.isServing);
  if (serving !== undefined)
    return refuse(
      `${serving.pod} is serving in a quorum, so there is nothing to recover; see kubectl zk status`,
    );
  const survivors = reports.flatMap(({ pod, id, surviving }) =>
    surviving?.last ? [{ pod, id, ...surviving, last: surviving.last, zxid: surviving.last.zxid }] : [],
  );
  const { newest, rival, difference } = chooseCopy(survivors);
  const chooseByHand = 'kubectl zk backup POD > zk.tar, and run kubectl zk restore zk.tar';
  if (newest === undefined)
    return refuse(
      `no member that can be reached has usable data (${reports.map(describeData).join('; ')}); start a member that has data, or restore a backup with kubectl zk restore${survivors.length > 0 ? `; to accept the wrong data, save it with ${chooseByHand}` : ''}`,
    );
  if (rival !== undefined)
    return refuse(
      `${newest.pod} and ${rival.pod} have ${difference}, so neither is newer; choose one with ${chooseByHand}`,
    );
  const { members } = findMembership(reports);
  const voterIds = listVoterIds(members);
  const votersWithData = survivors.filter(({ id }) => voterIds.includes(id));
  // These voters may form a quorum at any moment, and accept writes that the recovery would then discard.
  const intactVoters = votersWithData.filter(({ isInQuarantine }) => !isInQuarantine);
  if (intactVoters.length >= quorumSize(voterIds.length))
    return refuse(
      `${intactVoters.length} of ${voterIds.length} voters still have their data, which is enough for a quorum; kubectl zk status shows what they wait for`,
    );

  const hasAllWrites = overlapsEveryQuorum(
    voterIds,
    survivors.filter((copy) => compareCopies(copy, newest).order <= 0),
  );
  const absentPods = members
    .filter(({ id }) => !reports.some((report) => report.id === id))
    .map(getMemberPodName);
  const lines = [
    `Recovery: rebuild the ensemble from ${newest.pod}, which has the newest ${survivors.some(({ mark }) => mark) ? 'right ' : ''}data`,
    ...reports.map((report) => `  ${describeData(report)}`),
    ...absentPods.map(
      (pod) => `  ${pod} is left out and may have newer data; if you can start it, do that first`,
    ),
    hasAllWrites
      ? '  No acknowledged write is lost, because every majority of the voters includes one with data.'
      : `  May be lost: writes after ${newest.last.time} that ${newest.pod} had not received.`,
  ];
  return { kind: 'recover', source: newest.pod, lines };
}

/** Explains why a member's present state forbids a recovery that was planned with the data up to `recoveredZxid`. */
export function explainOutdatedRecovery(
  { isServing, last, mark }: SurvivingData,
  recoveredZxid: string,
): string | undefined {
  if (isServing) return 'a quorum has formed since the recovery was planned, and its writes would be lost';
  // The plan has passed over marked data, even if it is newer.
  return last !== undefined && !mark && compareCopies(last, { zxid: recoveredZxid }).order > 0
    ? `this member has received writes since the recovery was planned (up to zxid ${last.zxid}), which would be lost`
    : undefined;
}

function describeData({ pod, surviving }: MemberReport): string {
  const origin = surviving?.isInQuarantine ? ', from before a restore that it did not see complete' : '';
  const warning = surviving?.mark ? `, which is known to be wrong (${surviving.mark.detail})` : '';
  if (surviving?.last)
    return `${pod} has data up to ${surviving.last.time} (zxid ${surviving.last.zxid})${origin}${warning}`;
  return surviving?.problem ? `${pod} has unusable data: ${surviving.problem}` : `${pod} has no data`;
}
