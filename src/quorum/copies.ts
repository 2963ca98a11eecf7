/** Decides which members can take over from one whose copy of the data is about to be deleted. */
import { compareCopies, type DataCopy } from '../storage/data-copy.ts';
import type { QuorumPeer } from './count-quorum.ts';

/**
 * Returns the peers as they count toward a quorum that must have the data of `leaving`. A peer counts only if its data
 * is not marked as wrong, and has not lost what the leaving member has. Data that is itself marked needs no such peer.
 */
export function discountLesserCopies<Peer extends QuorumPeer>(
  peers: readonly Peer[],
  leaving: QuorumPeer | undefined,
): readonly Peer[] {
  if (leaving?.dataMark !== undefined) return peers;
  // A member that serves has accepted its leader's history, even if it has not recorded that yet.
  const own: DataCopy =
    leaving?.mode === undefined && leaving?.status?.volume === 'data' ? leaving.status : {};
  return peers.map((peer) => {
    const { conflict, isReplaced } = compareCopies(own, peer.status ?? {});
    const isLacking = conflict !== undefined && !isReplaced;
    if (peer.mode === undefined || (peer.dataMark === undefined && !isLacking)) return peer;
    const noStatusReason = isLacking
      ? `lacks data that ${leaving?.member.host} has`
      : 'has data that is marked as wrong';
    return { ...peer, mode: undefined, noStatusReason };
  });
}
