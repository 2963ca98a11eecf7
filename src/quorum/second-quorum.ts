/**
 * The rule that keeps two quorums with different data from serving the same clients. The join rule cannot do that: a
 * server with another server list takes no part in this member's elections, but it shares the Service.
 */

import { isSameHost, quorumSize } from '../config/ensemble/member.ts';
import type { ConflictKind } from '../storage/data-copy.ts';
import { isInQuorum } from '../zookeeper/four-letter/responses.ts';
import { type HistoryRecord, isProposal, listVotersWithData } from './history.ts';
import { compareData, type JoinInput } from './join.ts';
import type { MemberStatus } from './member-status.ts';
import type { Peer } from './peer.ts';

/** A peer whose data conflicts with this member's, and that can serve without this member. */
export interface Rival {
  readonly peer: Peer;
  /** Undefined if the peer does not respond. */
  readonly kind: ConflictKind | undefined;
  /** True if the peer leads, or goes first. It then remains a rival while it is down. */
  readonly isLasting: boolean;
}

/**
 * Finds the peer that this member must not start beside. `rivalId` is the lasting rival that it has found since its
 * last start. A member of a running quorum has no rival, because it forms no new quorum.
 */
export function findRival(input: JoinInput, rivalId: number | undefined): Rival | undefined {
  if (hasRunningQuorum(input)) return undefined;
  const { own, peers } = input;
  const others = peers.filter((peer) => compareData(peer, input) !== undefined);
  const leader =
    others.find(isLeading) ??
    peers.find((peer) => peer.member.id === rivalId && (others.includes(peer) || !peer.status));
  const peer = leader ?? others.find((other) => isAboutToLead(other, others, input));
  if (peer === undefined) return undefined;
  const isLasting = leader !== undefined || isLater(peer.status ?? {}, own);
  return { peer, kind: compareData(peer, input), isLasting };
}

/**
 * Lists the leaders that may be rivals, but whose data cannot be compared yet. A supervisor can be slow to respond,
 * and it reports a new history only a second or so after its server has begun to serve. `earlier` is the previous
 * result, because a slow leader may miss the next query altogether.
 */
export function listUnidentifiedLeaders(input: JoinInput, earlier: readonly Peer[]): Peer[] {
  const { own, peers } = input;
  if (!own.isHistoryConfirmed || hasRunningQuorum(input)) return [];
  return peers.filter((peer) => {
    const { member, status, isTimedOut, isHealthPortBlocked } = peer;
    if (isTimedOut && earlier.some((leader) => leader.member.id === member.id)) return true;
    if (!isLeading(peer)) return false;
    if (status === undefined) return isTimedOut && !isHealthPortBlocked;
    return status.history?.id !== own.history?.id && (status.volume === 'empty' || isProposal(status));
  });
}

function isLeading({ mode }: Peer): boolean {
  return mode === 'leader' || mode === 'standalone';
}

function hasRunningQuorum(input: JoinInput): boolean {
  const isAlly = (peer: Peer) =>
    compareData(peer, input) === undefined && peer.status?.history?.id === input.own.history?.id;
  return listVotersWithData(input).filter(isAlly).some(keepsQuorum);
}

/** A quorum without a spare voter pauses while one of them restarts. */
function keepsQuorum({ mode, isElecting, status }: Peer): boolean {
  return isInQuorum(mode) || (isElecting === true && status?.hasServed === true);
}

/**
 * Checks whether a majority of a peer's own voters is up. If both sides have yet to start, they must not wait for each
 * other, so the later history goes first. Both compare the same recorded times, so a wrong clock does no harm.
 *
 * The voters with which the peer last served count too, because with static membership it already has the new list.
 */
function isAboutToLead({ status }: Peer, others: readonly Peer[], { own }: JoinInput): boolean {
  if (status === undefined) return false;
  const startingIds = others
    .flatMap((other) => other.status ?? [])
    .filter(({ history }) => history?.id === status.history?.id)
    .filter((voter) => voter.rivalId === undefined && (!voter.waiting || isLater(voter, own)))
    .map(({ id }) => id);
  return [status.voters, status.known].some(
    (voters) => voters.filter((id) => startingIds.includes(id)).length >= quorumSize(voters.length),
  );
}

/**
 * Checks whether a peer's host has been reused for another ensemble, because it has other voters and none of them is
 * among `knownHosts`. A reused single server cannot be told from one that shares this member's clients.
 */
export function isReusedHost({ id, servers }: MemberStatus, knownHosts: readonly string[]): boolean {
  const otherVoterHosts = servers.flatMap((entry) => {
    const [, serverId, host] = /^(\d+)=(.+):\d+:\d+$/.exec(entry) ?? [];
    return host === undefined || Number(serverId) === id ? [] : [host];
  });
  const isKnown = (host: string) => knownHosts.some((knownHost) => isSameHost(host, knownHost));
  return otherVoterHosts.length > 0 && !otherVoterHosts.some(isKnown);
}

function isLater(one: HistoryRecord, other: HistoryRecord): boolean {
  const rank = ({ history }: HistoryRecord) => `${history?.since ?? ''} ${history?.id ?? ''}`;
  return rank(one) > rank(other);
}
