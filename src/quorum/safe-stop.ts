import { countQuorum, countQuorumWithout, type Quorum } from './count-quorum.ts';
import type { Peer } from './peer.ts';

export interface StopInput {
  readonly myid: number;
  readonly isLeader: boolean;
  readonly voters: readonly number[];
  readonly peers: readonly Peer[];
}

/**
 * Checks whether the peer stops before this member when both want to stop at the same time. Followers stop
 * first, by ascending id, and the leader stops last.
 */
function stopsBefore({ member, mode }: Peer, self: StopInput): boolean {
  const peerIsLeader = mode === 'leader';
  return peerIsLeader === self.isLeader ? member.id < self.myid : self.isLeader;
}

/**
 * Clears the `isStopping` flag of each peer for which `keepsRunning` returns true, so that the peer counts
 * toward the quorum. The input is not modified.
 */
export function clearStoppingFlags(peers: readonly Peer[], keepsRunning = (_: Peer) => true): Peer[] {
  return peers.map((peer): Peer => (keepsRunning(peer) ? { ...peer, isStopping: false } : peer));
}

/**
 * Decides whether a member that was asked to shut down may stop its server now. Stopping is allowed if the
 * other voters have a quorum without this member. This prevents an outage when several pods are deleted at
 * once, or when another member is already down.
 *
 * Stopping is also allowed if waiting could not preserve the quorum. That is the case with at most two
 * voters, or when all other voters are down or stopping too.
 */
export function mayStop(input: StopInput): boolean {
  const { myid, voters } = input;
  if (!voters.includes(myid) || voters.length <= 2) return true;
  const otherPeers = input.peers.filter(({ member }) => member.id !== myid);
  if (countQuorum(voters, otherPeers).available.length === 0) return true;
  // Members that shut down at the same time stop in a fixed order (see `stopsBefore`). A peer that is later
  // in that order keeps running while it checks the quorum, so it counts as available.
  const waitsForThisMember = (peer: Peer) =>
    peer.report?.entrypoint.pendingStop === 'shutdown' && !stopsBefore(peer, input);
  return countQuorumWithout(myid, voters, clearStoppingFlags(otherPeers, waitsForThisMember)).margin >= 0;
}

export interface HoldDecision {
  /**
   * `hold`: this member may stop now. `refuse`: the ensemble would lose its quorum. `wait`: ask again after a
   * leader election, or after a concurrent `hold` command on another member has ended.
   */
  readonly kind: 'hold' | 'wait' | 'refuse';
  readonly quorum: Quorum;
}

/**
 * Decides whether the `hold` command may stop this member's running server for maintenance. That is allowed
 * if the other voters keep their quorum. `isServing` is false while this member waits for a leader election.
 *
 * Two `hold` commands may run at the same time on different members. Each command announces its stop before
 * it queries the peers, so at least one command sees the other. A member that has announced a stop does not
 * count toward the quorum. If only one of the two members can stop, the stop order decides (see
 * `stopsBefore`). The member that is first in that order waits until the other command has given up.
 */
export function decideHold(input: StopInput & { readonly isServing: boolean }): HoldDecision {
  const { myid, voters, isServing } = input;
  // Predict the state after a leader election by treating the peers that are electing as followers. They will
  // form a quorum if enough of them keep running.
  const peersAfterElection = input.peers.map(
    (peer): Peer => (peer.isElecting ? { ...peer, isElecting: false, mode: 'follower' } : peer),
  );
  const countRemainingVoters = (peers: readonly Peer[], keepsRunning: (peer: Peer) => boolean) =>
    countQuorumWithout(myid, voters, clearStoppingFlags(peers, keepsRunning));
  const hasPendingHold = (peer: Peer) => peer.report?.entrypoint.pendingStop === 'hold';

  const quorum = countRemainingVoters(isServing ? input.peers : peersAfterElection, () => false);
  const isOnlyVoter = voters.length === 1 && voters.includes(myid);
  const isQuorumLostAnyway =
    !isServing &&
    (!voters.includes(myid) || countRemainingVoters(peersAfterElection, hasPendingHold).margin < -1);
  if (quorum.margin >= 0 || isOnlyVoter || isQuorumLostAnyway) return { kind: 'hold', quorum };
  const expectedQuorum = countRemainingVoters(
    peersAfterElection,
    (peer) => hasPendingHold(peer) && !stopsBefore(peer, input),
  );
  return { kind: expectedQuorum.margin >= 0 ? 'wait' : 'refuse', quorum };
}

/**
 * Marks the members as stopping whose deletion any of `peers` has approved (see announced-stops.ts), except for the one
 * that the caller itself wants to stop.
 */
export function markApprovedStops(peers: readonly Peer[], exceptId: number): Peer[] {
  const stops = peers
    .flatMap(({ status }) => status?.approvedStops ?? [])
    .filter(({ id }) => id !== exceptId);
  const isApproved = ({ status }: Peer) =>
    stops.some(({ id, instance }) => id === status?.id && instance === status.instance);
  return peers.map((peer): Peer => (isApproved(peer) ? { ...peer, isStopping: true } : peer));
}
