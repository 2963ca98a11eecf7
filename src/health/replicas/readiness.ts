import { isPeerServing, type Peer } from '../../quorum/peer.ts';
import { isLogStalled } from '../../quorum/stall-report.ts';
import type { MemberSummary } from '../ensemble/member-summary.ts';

type Condition = Pick<MemberSummary, 'serves' | 'data' | 'dataMark' | 'stall' | 'stops'>;

/**
 * Decides whether a member with wrong data fails its readiness probe, given the state of the other members. It stays
 * ready if clients would have nowhere else to go. With ZK_READINESS=ruok, it also stays ready while a voter is missing,
 * because a StatefulSet with the OrderedReady policy would not create that voter's pod.
 */
export function mayTurnClientsAway(
  others: readonly (Condition & Pick<MemberSummary, 'votes'>)[],
  readiness: 'ruok' | 'serving',
): boolean {
  return (
    others.some(isSound) && (readiness === 'serving' || others.every(({ votes, serves }) => serves || !votes))
  );
}

/** Checks whether the clients of a stalled member have another one to go to. */
export function hasSoundPeer(peers: readonly Peer[]): boolean {
  return peers.some((peer) =>
    isSound({ ...peer.report, serves: isPeerServing(peer), stops: peer.isStopping === true }),
  );
}

/** Checks whether a member can take over another's clients. */
export function isSound({ serves, stops, stall, dataMark, data }: Condition): boolean {
  return (
    serves && !stops && !isLogStalled(stall) && !dataMark && !(data?.result === 'different' && data.isOdd)
  );
}
