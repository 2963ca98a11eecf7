import { quorumSize } from '../../config/ensemble/member.ts';
import { describeMissingStatus, type Peer } from '../peer.ts';
import type { VoterSet } from '../voter-sets.ts';

export interface EmptyVoteInput {
  readonly myid: number;
  readonly voters: VoterSet;
  readonly peers: readonly Peer[];
  /** The pods for which ZK_CONSENT has a token to vote without data. All pods of a StatefulSet get the same list. */
  readonly consentedPods: readonly string[];
}

export type EmptyVoteDecision =
  | { readonly kind: 'allow' }
  /** A member with a higher id has received consent at the same moment, and is about to give way. */
  | { readonly kind: 'retry' }
  | { readonly kind: 'refuse'; readonly reason: string };

/**
 * Decides whether one more member may vote without data. As long as such voters are a minority, every quorum includes
 * a member with data, which wins the election (FastLeaderElection.totalOrderPredicate).
 *
 * The caller must publish `emptyVote: 'pending'` before it queries the peers for the final decision. Of two members
 * that receive consent at the same moment, at least one then sees the other, and the lower id goes first.
 */
export function decideEmptyVote(input: EmptyVoteInput): EmptyVoteDecision {
  const { myid, voters, peers } = input;
  const otherVoters = peers.filter(({ member }) => member.id !== myid && voters.includes(member.id));
  const givesWay = ({ member, status }: Peer) => status?.emptyVote === 'pending' && member.id > myid;
  const emptyVotes = otherVoters.flatMap((peer) =>
    givesWay(peer) ? [] : (describeEmptyVote(peer, input) ?? []),
  );
  const allowedPeerCount = quorumSize(voters.length) - 2;
  if (emptyVotes.length > allowedPeerCount)
    return { kind: 'refuse', reason: emptyVotes.join(', ') || 'this member is the only voter' };
  const pendingCount = otherVoters.filter(givesWay).length;
  return { kind: emptyVotes.length + pendingCount > allowedPeerCount ? 'retry' : 'allow' };
}

/** Explains why a peer votes without data, or may do so. Returns undefined if it has data, has no vote or is down. */
function describeEmptyVote(peer: Peer, { consentedPods }: EmptyVoteInput): string | undefined {
  const { member, status } = peer;
  if (status === undefined) {
    const isConsented = consentedPods.includes(member.host.toLowerCase().split('.', 1)[0] ?? '');
    const mayVote = peer.isTimedOut || (isConsented && !peer.isOnHold);
    const reason = `${describeMissingStatus(peer)}, and may vote without data`;
    if (peer.isElecting) return `${reason}; open its health port to find out`;
    if (mayVote) return reason;
    return peer.isOnClientPort ? `${reason}; if it is stopped, restart this member` : undefined;
  }
  // A member need not report `emptyVote`.
  const emptyVote = status.emptyVote ?? (status.waiting ? 'no' : 'yes');
  return status.volume === 'empty' && emptyVote !== 'no' ? `${member.host} votes without data` : undefined;
}
