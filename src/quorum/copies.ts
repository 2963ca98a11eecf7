/** Decides which members can take over from one whose copy of the data is about to be deleted. */
import { compareCopies, type DataCopy } from '../storage/data-copy.ts';
import { countQuorum, type Quorum, type QuorumPeer } from './count-quorum.ts';
import { isMarked } from './peer.ts';

/**
 * Returns the peers as they count toward a quorum that must have the data of `leaving`. A peer counts only if its data
 * is not marked as wrong, and has not lost what the leaving member has. Data that is itself marked needs no such peer.
 */
export function discountLesserCopies<Peer extends QuorumPeer>(
  peers: readonly Peer[],
  leaving: QuorumPeer | undefined,
): readonly Peer[] {
  if (leaving !== undefined && isMarked(leaving)) return peers;
  // A member that serves has accepted its leader's history, even if it has not recorded that yet.
  const own: DataCopy =
    leaving?.mode === undefined && leaving?.status?.volume === 'data' ? leaving.status : {};
  return peers.map((peer) => {
    const noStatusReason = peer.mode && explainLesserCopy(peer, own, leaving?.member.host);
    return noStatusReason ? { ...peer, mode: undefined, noStatusReason } : peer;
  });
}

function explainLesserCopy(peer: QuorumPeer, own: DataCopy, ownHost: string | undefined): string | undefined {
  const { conflict, isReplaced } = compareCopies(own, peer.status ?? {});
  if (conflict !== undefined && !isReplaced) return `lacks data that ${ownHost} has`;
  if (isMarked(peer)) return 'has data that is marked as wrong';
  // A supervisor behind a firewall would never answer, but a slow one will.
  return peer.isTimedOut && !peer.isHealthPortBlocked ? 'has not reported on its data in time' : undefined;
}

/**
 * Checks whether a majority of the voters that stay would have the right data once the copy of `leaving` is deleted. If
 * not, returns their quorum, and those of them that serve but do not count.
 */
export function findDataRisk(
  stayingVoters: readonly number[],
  peers: readonly QuorumPeer[],
  leaving: QuorumPeer | undefined,
): { readonly quorum: Quorum; readonly lesserCopies: readonly QuorumPeer[] } | undefined {
  const copies = discountLesserCopies(peers, leaving);
  const quorum = countQuorum(stayingVoters, copies);
  const lesserCopies = copies.filter(
    (copy) => stayingVoters.includes(copy.member.id) && !peers.includes(copy),
  );
  return quorum.margin < 0 && lesserCopies.length > 0 ? { quorum, lesserCopies } : undefined;
}
