import { isLogStalled } from '../../quorum/stall-report.ts';
import type { MemberSummary } from '../ensemble/member-summary.ts';

/**
 * Decides whether a member with wrong data fails its readiness probe, given the state of the other members. It stays
 * ready if clients would have nowhere else to go. With ZK_READINESS=ruok, it also stays ready while a voter is missing,
 * because a StatefulSet with the OrderedReady policy would not create that voter's pod.
 */
export function mayTurnClientsAway(
  others: readonly Pick<MemberSummary, 'serves' | 'votes' | 'data' | 'dataMark' | 'stall' | 'stops'>[],
  readiness: 'ruok' | 'serving',
): boolean {
  const hasAlternative = others.some(
    ({ serves, stops, stall, dataMark, data }) =>
      serves && !stops && !isLogStalled(stall) && !dataMark && !(data?.result === 'different' && data.isOdd),
  );
  return hasAlternative && (readiness === 'serving' || others.every(({ votes, serves }) => serves || !votes));
}
