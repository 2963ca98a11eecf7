import type { CommittedConfiguration } from '../config/ensemble/dynamic-config.ts';
import { type EnsembleName, formatEnsembleName, isOtherEnsemble } from '../config/ensemble/ensemble-name.ts';
import { type Member, quorumSize } from '../config/ensemble/member.ts';
import { escapeControlChars } from '../util/escape.ts';
import { isInQuorum } from '../zookeeper/four-letter/responses.ts';
import { epochOfZxid } from '../zookeeper/zxid.ts';
import type { MemberStatus } from './member-status.ts';
import type { Status } from './status-schema.ts';

/** The `noStatusReason` of a peer without a DNS record. */
export const NAME_DOES_NOT_RESOLVE = 'does not resolve';

/**
 * The result of querying another member. The decisions whether this member may start or stop are based on a
 * list of these results.
 */
export interface Peer {
  readonly member: Member;
  /** The peer's /status response. Undefined if there was none, or if it is not trusted. */
  readonly report?: Status | undefined;
  /** The `member` object of that response, which a starting or held member lacks. */
  readonly status?: MemberStatus | undefined;
  /**
   * Why the peer reported no status. Messages print this text after the host name, as in `zk-2 does not
   * resolve`. Empty if there is a status.
   */
  readonly noStatusReason: string;
  /** The mode of the peer's ZooKeeper server, or undefined while the server is not serving. */
  readonly mode?: string | undefined;
  /** The last zxid of a leader without a /status response, as `srvr` reports it. */
  readonly leaderZxid?: string | undefined;
  /**
   * The peer's committed dynamic configuration. Undefined if it has none yet, or if it uses static
   * membership.
   */
  readonly committed?: CommittedConfiguration | undefined;
  /** True if a server without zk-entrypoint is known to have no committed configuration. */
  readonly hasStaticList?: true;
  /** True if the peer is stopping or has announced that it wants to stop. */
  readonly isStopping?: boolean | undefined;
  /** True if an operator has stopped the peer's ZooKeeper server with the `hold` command. */
  readonly isOnHold?: boolean | undefined;
  /** True if the peer's server is running and waiting for a leader election. */
  readonly isElecting?: boolean | undefined;
  /**
   * True if there is no status because a query timed out. The peer's state is unknown: its host may be down, or either
   * host may be overloaded.
   */
  readonly isTimedOut?: true;
  /** True if the peer's client port responds, but connections to its health port time out, as with a firewall. */
  readonly isHealthPortBlocked?: true;
  /** True if the peer last reported its status on the client port, where nothing responds while its JVM starts. */
  readonly isOnClientPort?: boolean;
  /**
   * Set if the peer's response was signed with an unknown key (`wrong`) or was not signed (`none`). Absent if
   * the signature is valid, or if ZK_PEER_KEY is not set.
   */
  readonly signature?: 'wrong' | 'none';
}

/**
 * Verifies that a response comes from the expected member. If it does not, the peer is treated as
 * unreachable, so that it does not count toward the quorum.
 *
 * With a stale DNS record or a reused pod IP, a query can reach a different member, another ensemble, or this
 * member itself.
 */
export function verifyPeerIdentity(
  peer: Peer,
  self: { readonly instance: string; readonly ensembleName: EnsembleName },
): Peer {
  const { member } = peer;
  if (peer.status === undefined) return peer;
  if (peer.status.instance === self.instance)
    return {
      member,
      noStatusReason:
        'is this member itself (correct ZK_MYID, or if members share a host, unset ZK_HEALTH_PORT or set a separate ZK_HEALTH_ADDRESS for each)',
    };
  const identityMismatch = explainWrongIdentity(peer.status, member.id, self.ensembleName);
  return identityMismatch === undefined ? peer : { member, noStatusReason: identityMismatch };
}

/** Explains why `status` does not come from member `id` of the given ensemble, or returns undefined if it does. */
export function explainWrongIdentity(
  status: MemberStatus,
  id: number,
  ensembleName: EnsembleName | undefined,
): string | undefined {
  if (status.id !== id) return `answers as member ${status.id}`;
  const isFromOtherEnsemble =
    ensembleName !== undefined && isOtherEnsemble(getReportedEnsembleName(status), ensembleName);
  return isFromOtherEnsemble ? `belongs to the ensemble ${formatReportedEnsemble(status)}` : undefined;
}

/**
 * Returns the voters whose queries timed out, if this member has not heard a majority of the voters without them. A
 * majority is enough, because it includes a member of any quorum.
 */
export function listTimedOutVoters(myid: number, voters: readonly number[], peers: readonly Peer[]): Peer[] {
  const votingPeers = peers.filter(({ member }) => voters.includes(member.id));
  const heardCount =
    votingPeers.filter(({ status }) => status !== undefined).length + Number(voters.includes(myid));
  if (heardCount >= quorumSize(voters.length)) return [];
  return votingPeers.filter(({ isTimedOut, isHealthPortBlocked }) => isTimedOut && !isHealthPortBlocked);
}

/** Formats why a peer reported no status, such as `zk-2 does not resolve`. */
export function describeMissingStatus(peer: Peer): string {
  return `${peer.member.host} ${peer.noStatusReason}`;
}

export function getReportedEnsembleName({ ensemble: name, domain }: MemberStatus): EnsembleName {
  return { name, domain };
}

const MAX_NAME_LENGTH = 200;

/**
 * Formats the ensemble name that a peer reported. The name is untrusted input, so it is escaped and
 * truncated.
 */
export function formatReportedEnsemble(status: MemberStatus): string {
  return escapeControlChars(formatEnsembleName(getReportedEnsembleName(status)), MAX_NAME_LENGTH);
}

/** Returns the epoch of a peer that leads. Its zxid has the new epoch from the election on, even before the first write. */
export function getLeaderEpoch({ mode, report, leaderZxid }: Peer): bigint | undefined {
  const zxid = report?.zookeeper?.zxid ?? leaderZxid;
  return mode === 'leader' && zxid !== undefined ? epochOfZxid(BigInt(zxid)) : undefined;
}

/** Checks whether the peer reports that its data differs from the majority's. */
export function isMarked({ report }: { readonly report?: Pick<Status, 'dataMark'> | undefined }): boolean {
  return report?.dataMark !== undefined;
}

/** Checks whether the peer's server is serving clients, either standalone or as part of a quorum. */
export function isPeerServing({ mode }: Peer): boolean {
  return mode === 'standalone' || isInQuorum(mode);
}

/** Returns a member's host name from its own entry in its server list. */
export function getReportedHost({ id, servers }: Pick<MemberStatus, 'id' | 'servers'>): string | undefined {
  const ownServerEntry = servers.find((entry) => entry.startsWith(`${id}=`));
  return /^\d+=(.+):\d+:\d+(?::observer)?$/.exec(ownServerEntry ?? '')?.[1];
}
