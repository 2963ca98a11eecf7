/** The rules that keep a leader whose data is marked as wrong from spreading it. */

import type { Peer } from './peer.ts';

/** Returns the leader if its data is marked. No member may accept a snapshot from it. */
export function findMarkedLeader(peers: readonly Peer[]): Peer | undefined {
  return peers.find(({ mode, dataMark }) => mode === 'leader' && dataMark !== undefined);
}

/**
 * Returns the peers that could form a quorum without marked data. One that is electing counts as a follower, because it
 * may only be refusing the marked leader. One without data does not vote.
 */
export function listUnmarkedElectors(peers: readonly Peer[]): Peer[] {
  return peers
    .filter(({ status, dataMark }) => status?.volume === 'data' && dataMark === undefined)
    .map((peer) => (peer.isElecting ? { ...peer, isElecting: false, mode: 'follower' } : peer));
}
