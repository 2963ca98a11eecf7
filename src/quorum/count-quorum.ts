import { type Member, quorumSize } from '../config/ensemble/member.ts';
import { isVotingMode } from '../zookeeper/four-letter/responses.ts';
import type { MemberStatus } from './member-status.ts';
import type { Peer } from './peer.ts';
import { formatStalledPaths } from './stall-report.ts';
import type { Status } from './status-schema.ts';

/** The part of a peer's status that decides whether it counts toward the quorum. */
export interface QuorumPeer
  extends Partial<
    Pick<
      Peer,
      | 'mode'
      | 'isStopping'
      | 'isOnHold'
      | 'isElecting'
      | 'noStatusReason'
      | 'isTimedOut'
      | 'isHealthPortBlocked'
    >
  > {
  readonly member: Pick<Member, 'id' | 'host'>;
  readonly status?:
    | (Pick<MemberStatus, 'id' | 'voters' | 'isRemoved'> &
        Partial<Pick<MemberStatus, 'volume' | 'history' | 'timeline' | 'restored'>>)
    | undefined;
  readonly report?: Pick<Status, 'stall' | 'dataMark'> | undefined;
}

/** The part of a member in `status --output json` that decides whether it counts toward the quorum. */
interface SummarizedMember extends NonNullable<QuorumPeer['report']> {
  readonly name: string;
  readonly mode?: string | undefined;
  readonly stops: boolean;
  readonly reported?: QuorumPeer['status'];
}

export function toQuorumPeer(summary: SummarizedMember, id: number): QuorumPeer {
  const { name, mode, stops, reported } = summary;
  return { member: { id, host: name }, mode, isStopping: stops, status: reported, report: summary };
}

/** The result of counting the available voters. */
export interface Quorum {
  readonly voters: readonly number[];
  /** The quorum size: a majority of `voters`. */
  readonly needed: number;
  /** The ids of the voters that are serving in the quorum and are not about to stop. */
  readonly available: readonly number[];
  /**
   * The voters that are not available, each with a reason for use in messages, such as `zk-2 is stopping`.
   */
  readonly unavailable: readonly { readonly id: number; readonly reason: string }[];
  /** How many more voters may fail. Negative if the available voters are not a quorum. */
  readonly margin: number;
}

/**
 * Explains why a voter does not count toward the quorum, as text that follows its host name. Returns
 * undefined if the voter counts.
 */
export function explainMissingVote(peer: QuorumPeer): string | undefined {
  const { member, status, mode } = peer;
  const stall = peer.report?.stall;
  if (status !== undefined && status.id !== member.id) return `answers as member ${status.id}`;
  if (peer.isOnHold) return 'is on hold';
  if (peer.isStopping) return 'is stopping';
  if (stall?.volumes.length)
    return `has a stalled volume (no write to ${formatStalledPaths(stall)} completes)`;
  if (peer.isElecting) return 'is waiting for a leader election';
  if (mode === undefined) return peer.noStatusReason || 'is not serving';
  if (mode === 'observer') return 'runs as an observer';
  if (!isVotingMode(mode)) return `runs in ${mode} mode`;
  // The mode alone is not enough. Removed and joining members report the mode "follower" although they have
  // no vote (QuorumPeer.updateLearnerType).
  if (status?.isRemoved) return 'was removed from the ensemble';
  if (status !== undefined && !status.voters.includes(member.id)) return 'has not joined as a voter yet';
  return undefined;
}

/**
 * Counts how many of `voters` are available, and compares that with the quorum size. A voter that is missing
 * from `peers` counts as unavailable.
 *
 * The `status` command uses this function, and so does every decision to stop a member, remove it or discard
 * its data. Callers must first filter the responses with `verifyPeerIdentity`, so that a member of another
 * ensemble does not count.
 */
export function countQuorum(voters: readonly number[], peers: readonly QuorumPeer[]): Quorum {
  const available: number[] = [];
  const unavailable: { id: number; reason: string }[] = [];
  for (const id of voters) {
    const peer = peers.find(({ member }) => member.id === id);
    const reason = peer === undefined ? 'could not be queried' : explainMissingVote(peer);
    if (reason === undefined) available.push(id);
    else unavailable.push({ id, reason: `${peer?.member.host ?? `member ${id}`} ${reason}` });
  }
  const needed = quorumSize(voters.length);
  return { voters, needed, available, unavailable, margin: available.length - needed };
}

/**
 * Counts the available voters for every voter list in use, and returns the result that tolerates the fewest
 * further failures. The lists are `voters` and the list that each available peer reports.
 *
 * The lists can differ during a rollout, and each server counts votes by its own list
 * (QuorumMaj.containsQuorum).
 */
export function findLeastTolerantQuorum(voters: readonly number[], peers: readonly QuorumPeer[]): Quorum {
  let leastTolerantQuorum = countQuorum(voters, peers);
  for (const peer of peers) {
    if (peer.status === undefined || explainMissingVote(peer) !== undefined) continue;
    const quorum = countQuorum(peer.status.voters, peers);
    if (quorum.margin < leastTolerantQuorum.margin) leastTolerantQuorum = quorum;
  }
  return leastTolerantQuorum;
}

/** Counts the voters that would still be available if member `id` stopped. */
export function countQuorumWithout(
  id: number,
  voters: readonly number[],
  peers: readonly QuorumPeer[],
): Quorum {
  const otherPeers = peers.filter(({ member }) => member.id !== id);
  const quorum = findLeastTolerantQuorum(voters, otherPeers);
  return { ...quorum, unavailable: quorum.unavailable.filter((voter) => voter.id !== id) };
}

/** Formats the state of the quorum for a message: `1 of 3 voters available, 2 needed; zk-2 is stopping`. */
export function formatQuorum({ available, voters, needed, unavailable }: Quorum, separator = '; '): string {
  const countText = `${available.length} of ${voters.length} voters available, ${needed} needed`;
  return [countText, ...unavailable.map(({ reason }) => reason)].join(separator);
}
