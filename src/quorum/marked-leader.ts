/** The rules that keep a leader whose data is marked as wrong from spreading it. */

import { isMarked, type Peer } from './peer.ts';

/** Returns the leader if its data is marked. No member may accept a snapshot from it. */
export function findMarkedLeader(peers: readonly Peer[]): Peer | undefined {
  return peers.find((peer) => peer.mode === 'leader' && isMarked(peer));
}

/**
 * Returns the peers that could form a quorum without marked data. One that is electing counts as a follower, because it
 * may only be refusing the marked leader. One without data does not vote.
 */
export function listUnmarkedElectors(peers: readonly Peer[]): Peer[] {
  return peers
    .filter((peer) => peer.status?.volume === 'data' && !isMarked(peer))
    .map((peer) => (peer.isElecting ? { ...peer, isElecting: false, mode: 'follower' } : peer));
}
