import type { Ensemble, Member } from '../../config/ensemble/member.ts';
import { findRemovedVoters } from '../../storage/state-file.ts';
import { countQuorum } from '../count-quorum.ts';
import { isPeerServing, type Peer } from '../peer.ts';
import type { StopInput } from '../safe-stop.ts';
import { sameVoters } from '../voter-sets.ts';
import type { StartModeInput } from './decide-start-mode.ts';

/**
 * This file decides how a running ensemble switches from its static server list to dynamic configuration.
 *
 * A static server list has configuration version 0. Every reconfig raises the version, and so does the first
 * leader that has reconfig enabled (Leader.lead). Members at version 0 cannot work with members at a higher
 * version. A leader at version 0 rejects followers with a higher version (LearnerHandler). A member at
 * version 0 restarts its election whenever it learns of a higher version (FastLeaderElection,
 * QuorumMaj.equals).
 *
 * A member whose data was written with a static list therefore keeps using that list, even with
 * ZK_MEMBERSHIP=dynamic. The members switch one at a time once a reconfig is requested and all of them
 * support it.
 */

/**
 * How far a member with ZK_MEMBERSHIP=dynamic has got in switching from the static server list to dynamic
 * configuration. `MemberStatus.changes` explains the values.
 */
export type ReconfigReadiness = 'later' | 'soon' | 'now';

/**
 * Returns how far a peer has got in switching to dynamic configuration. Returns undefined if the peer will
 * not switch, because it has ZK_MEMBERSHIP=static or runs without zk-entrypoint and without reconfig.
 */
function getReconfigReadiness({ status, committed }: Peer): ReconfigReadiness | undefined {
  if (status?.changes === 'never') return undefined;
  // A server of another image has no status, and can take part in a reconfig if it has a committed configuration.
  return status?.changes ?? (committed && 'now');
}

/** Checks whether a peer is known to be at configuration version 0, and to stay there. */
function usesStaticList(peer: Peer): boolean {
  if (peer.status === undefined) return peer.hasStaticList === true;
  return peer.status.committed
    ? peer.status.committed.version === '0'
    : getReconfigReadiness(peer) === undefined;
}

function getMemberIds({ status, committed }: Peer): readonly number[] {
  return (
    committed?.members.map(({ id }) => id) ?? (status?.servers ?? []).map((line) => Number.parseInt(line, 10))
  );
}

/**
 * Formats the ids of the peers that have data but do not support dynamic membership, for example because they
 * have ZK_MEMBERSHIP=static. No reconfig is allowed while such peers exist. They would not learn of it, and
 * could still form a majority of the old voters.
 */
export function formatStaticMemberIds(peers: readonly Peer[]): string {
  const isStatic = (peer: Peer) => peer.status?.volume === 'data' && getReconfigReadiness(peer) === undefined;
  return peers
    .filter(isStatic)
    .map(({ member }) => member.id)
    .join(', ');
}

interface StaticStartInput extends Omit<StartModeInput, 'initialIds' | 'epoch'> {
  /** The ids in this member's server list, or in the committed configuration on its volume. */
  readonly members: readonly number[];
  /** True if this member comes from another image, and its settings still have reconfigEnabled=true. */
  readonly hadReconfig?: boolean;
}

/**
 * Decides whether a member with ZK_MEMBERSHIP=dynamic must still start with the static server list. Members
 * with a static list (version 0) and members with a higher configuration version cannot elect a leader
 * together.
 * - `static-list`: start with the static list.
 * - `no`: start with dynamic configuration.
 * - `wait`: the others use a static list without this member, so it can join only after they have switched.
 */
export function decideStaticListStart(input: StaticStartInput): 'static-list' | 'wait' | 'no' {
  const { myid, localConfig, hasNeverServed, members, peers } = input;
  // A serving peer without zk-entrypoint also counts as responding, although it does not report its server
  // list.
  const respondingPeers = peers.filter((peer) => peer.status !== undefined || isPeerServing(peer));
  const leader = respondingPeers.find(({ mode }) => mode === 'leader');
  if (leader?.committed) return 'no';
  if (localConfig !== undefined)
    // This member has a committed configuration, but the leader may still use a static list. Returning to
    // that list is safe only if it has the same members, because the old and new majorities then always
    // overlap.
    return leader !== undefined && sameVoters(getMemberIds(leader), members) ? 'static-list' : 'no';
  const peerReadiness = respondingPeers.map(getReconfigReadiness);
  const allSupportReconfig = !peerReadiness.includes(undefined);
  if (allSupportReconfig && respondingPeers.some(({ committed }) => committed)) return 'no';
  const peersWithData = respondingPeers.filter(({ status }) => status?.volume === 'data');
  if (peersWithData.some((peer) => !getMemberIds(peer).includes(myid))) return 'wait';
  // With reconfig enabled, ZooKeeper learns the committed configuration in the election, even if no client can read it.
  const hasOldPeerCommitted = peers.some(({ status, committed }) => status === undefined && committed);
  if ((input.hadReconfig || hasOldPeerCommitted) && !peers.some(usesStaticList)) return 'no';
  if (allSupportReconfig && (peerReadiness.includes('soon') || peerReadiness.includes('now'))) return 'no';
  // A single server can switch at once, because it has no peers that could be left behind.
  return members.length > 1 && (!hasNeverServed || peersWithData.length > 0) ? 'static-list' : 'no';
}

/**
 * Decides whether it is this member's turn to restart with dynamic configuration. To avoid an outage, members
 * switch one at a time, by ascending id, while all others are serving. The leader switches last. Until then,
 * the configuration version stays 0, so any member can become the leader.
 *
 * If this member is not serving, it switches as soon as a peer has a committed configuration. `peers` must
 * not include members that are permanently gone.
 */
export function maySwitchToDynamicConfig(input: StopInput & { readonly isServing: boolean }): boolean {
  const { myid, isLeader, isServing, voters, peers } = input;
  if (peers.some((peer) => getReconfigReadiness(peer) === undefined)) return false;
  if (!isServing) return peers.some(({ committed }) => committed !== undefined);
  if (peers.some((peer) => !isPeerServing(peer) || peer.isStopping)) return false;
  const quorum = countQuorum(voters, peers);
  // In an ensemble of two voters, every restart loses the quorum. The restart is therefore also allowed
  // without a quorum, provided that all other voters are available.
  const areOtherVotersAvailable = quorum.unavailable.every(({ id }) => id === myid);
  if (quorum.margin < 0 && !areOtherVotersAvailable) return false;
  const unswitchedPeers = peers.filter((peer) => getReconfigReadiness(peer) !== 'now');
  return unswitchedPeers.every(({ member, mode }) => !isLeader && (mode === 'leader' || member.id > myid));
}

/**
 * Returns the static server list that this member last started with, rebuilt from the voter ids in its state
 * file.
 *
 * A member that is switching from static to dynamic membership must keep that previous list, because its peers
 * still use it. The current settings (`configuredEnsemble`) may already name new members, and adding those
 * without a reconfig would change the quorum. If the previous list cannot be rebuilt, for example because the
 * host of a voter is unknown, `configuredEnsemble` is returned unchanged.
 */
export function getPreviousStaticEnsemble(
  configuredEnsemble: Ensemble,
  stateFile: Parameters<typeof findRemovedVoters>[0],
): Ensemble {
  const { voters = [] } = stateFile?.begun ?? {};
  const wasInPreviousList = ({ id, role }: Member) => role === 'observer' || voters.includes(id);
  // Restore the participant role of previous voters. The settings describe a member that was added by scaling
  // up as an observer, even after it has become a voter.
  const withPreviousRole = (member: Member): Member =>
    voters.includes(member.id) ? { ...member, role: 'participant' } : member;
  const members = [
    ...configuredEnsemble.members.filter(wasInPreviousList),
    ...findRemovedVoters(stateFile, configuredEnsemble),
  ].map(withPreviousRole);
  const votingMembers = members.filter(({ role }) => role === 'participant');
  if (!voters.includes(configuredEnsemble.myid) || votingMembers.length < voters.length)
    return configuredEnsemble;
  return {
    ...configuredEnsemble,
    self: withPreviousRole(configuredEnsemble.self),
    members: members.toSorted((a, b) => a.id - b.id),
  };
}
