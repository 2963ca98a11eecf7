import { isInQuorum } from '../../zookeeper/four-letter/responses.ts';
import { describeMissingStatus, type Peer } from '../peer.ts';
import { chooseBootstrapVoters, sameVoters, type VoterSet } from '../voter-sets.ts';
import type { VoterChangeInput } from './static-list-change.ts';

export interface BootstrapInput extends Pick<VoterChangeInput, 'myid' | 'voters' | 'peers'> {
  /**
   * The server ids of the voters at the time this member last served clients. They come from the state file,
   * so they are known even if ZooKeeper's data files are lost.
   */
  readonly lastServedVoters: VoterSet;
  /**
   * True if ZooKeeper itself would not count this server's vote, because its data directory is completely
   * empty (db.autocreate, since 3.6). Such a member can start without waiting for a quorum.
   */
  readonly hasNoVote?: boolean;
  /**
   * True if any member took part in a restore. This shows that the ensemble is not new, even if all volumes
   * are empty now.
   */
  readonly isRestoring?: boolean;
  /** True if the volume records this member's decision to bootstrap the ensemble with these voters. */
  readonly isBootstrapRecorded?: boolean;
  /** True if the peers may be unable to query this member once ZooKeeper has taken over the client port. */
  readonly isStatusOnClientPort?: boolean;
}

export type BootstrapDecision =
  /** Start without voting, and sync the data from the leader. */
  | { readonly kind: 'join'; readonly reason: string }
  /** Vote with empty data, because the first quorum needs this member. Record that, even if it may not start yet. */
  | { readonly kind: 'create'; readonly mayStart: boolean }
  /** Do not start yet. `hasLostData` is true if the state file shows that this member had data before. */
  | { readonly kind: 'wait'; readonly hasLostData: boolean; readonly message: string };

const NO_RESTORED_DATA_MESSAGE =
  'this member waits for restored data, but no member has any: stop all members with zk-entrypoint hold, and run zk-entrypoint restore with an archive in one voter';

/**
 * Decides whether a member without data may start. The goal is to prevent a majority of empty members from
 * electing a leader and erasing the data of the other members (Leader.waitForEpochAck; db.autocreate,
 * ZOOKEEPER-261).
 *
 * If a quorum is serving, the member joins it. Otherwise the member may start and vote only if all of these
 * hold:
 * - Every voter has responded.
 * - No volume shows that this member had data before.
 * - The first quorum cannot form without this member.
 *
 * A member whose status ends with the start of its JVM starts only after the voters of the first quorum have decided.
 * They record the decision, so they do not need that status again, even after a restart.
 */
export function decideBootstrap(input: BootstrapInput): BootstrapDecision {
  const { myid, voters, peers, hasNoVote = false } = input;
  if (!voters.includes(myid)) return { kind: 'join', reason: 'an observer never votes' };
  const servingHost = findServingVoter(input);
  if (servingHost !== undefined)
    return { kind: 'join', reason: `${servingHost} is serving in a quorum, which has the data` };
  // Collect the voters that have had the ensemble's data, according to the state file of this member or of
  // any peer.
  const reportedVoters = peers.flatMap((peer) => peer.status?.known ?? []);
  const votersWithData = new Set([...input.lastServedVoters, ...reportedVoters]);
  const unconfirmedReasons = describeUnconfirmedVoters(input);
  const areAllVotersConfirmed = unconfirmedReasons.length === 0;
  const hasLostData = input.lastServedVoters.includes(myid);
  const anyPeerHasData = peers.some((peer) => peer.status?.volume === 'data');
  if (input.isRestoring && areAllVotersConfirmed && !anyPeerHasData)
    return { kind: 'wait', hasLostData, message: NO_RESTORED_DATA_MESSAGE };
  const bootstrapVoters = areAllVotersConfirmed ? chooseBootstrapVoters(voters, votersWithData) : [];
  const firstQuorum = [...bootstrapVoters, ...votersWithData];
  const isUndecided = (peer: Peer) => firstQuorum.includes(peer.member.id) && !hasDecided(peer);
  const mayStart = !(input.isStatusOnClientPort && peers.some(isUndecided));
  if (bootstrapVoters.includes(myid)) return { kind: 'create', mayStart };
  if (hasNoVote && areAllVotersConfirmed && !votersWithData.has(myid) && mayStart)
    return { kind: 'join', reason: 'the other members form the quorum' };
  const bootstrapHosts = peers
    .filter(({ member }) => bootstrapVoters.includes(member.id))
    .map(({ member }) => member.host);
  const dataDescription = hasLostData ? 'this member has lost its data' : 'this member has no data';
  const message = `${dataDescription} and waits until ${describeWaitCondition(bootstrapHosts, unconfirmedReasons)}`;
  return { kind: 'wait', hasLostData, message };
}

function hasDecided({ status, isElecting, mode }: Peer): boolean {
  return status?.emptyVote === 'yes' || isElecting === true || mode !== undefined;
}

/** Checks whether the peer's server runs without a quorum, while its supervisor cannot be queried. */
export function isElectingWithoutStatus({ status, isElecting, mode }: Peer): boolean {
  return status === undefined && (isElecting === true || mode === 'read-only');
}

function describeWaitCondition(
  bootstrapHosts: readonly string[],
  unconfirmedReasons: readonly string[],
): string {
  if (unconfirmedReasons.length > 0)
    return `a quorum is serving or all members have responded: ${unconfirmedReasons.join(', ')}`;
  if (bootstrapHosts.length === 0) return 'a quorum is serving';
  return `the ensemble is bootstrapped by ${bootstrapHosts.join(' and ')}`;
}

/**
 * Returns the host name of a voter that is serving in a quorum. Returns undefined unless at least half of the
 * voters, rounded up, report a quorum.
 *
 * The report of a single peer is not trusted. If it were false, it could block the bootstrap forever. Before
 * ZooKeeper 3.6, it would also let a member without data vote.
 */
function findServingVoter({ voters, peers }: BootstrapInput): string | undefined {
  const servingVoters = peers.filter(({ member, mode }) => voters.includes(member.id) && isInQuorum(mode));
  return servingVoters.length >= Math.ceil(voters.length / 2) ? servingVoters[0]?.member.host : undefined;
}

/**
 * Returns a reason for each voter that blocks the bootstrap. A voter blocks it if it has not reported its
 * status. An empty voter with a different voter list also blocks it, because that voter would choose
 * different members to form the first quorum.
 */
function describeUnconfirmedVoters(input: BootstrapInput): string[] {
  const { myid, voters, peers } = input;
  // A member that has not served since its decision has lost no write, so it may vote as if it had never stopped.
  const isResuming = input.isBootstrapRecorded && input.lastServedVoters.length === 0 && !input.isRestoring;
  return voters.flatMap((id) => {
    if (id === myid) return [];
    const peer = peers.find(({ member }) => member.id === id);
    if (peer === undefined) return [`member ${id} was not queried`];
    if (isResuming && isElectingWithoutStatus(peer)) return [];
    const { status, member } = peer;
    if (status === undefined) return [describeMissingStatus(peer)];
    if (status.volume === 'data' || sameVoters(status.voters, voters)) return [];
    return [
      `${member.host} is configured with the voters ${status.voters.join(', ')}, but this member is configured with the voters ${voters.join(', ')}`,
    ];
  });
}
