import {
  type CommittedConfiguration,
  formatServerLines,
  includesMember,
  listConfigVoterIds,
} from '../../config/ensemble/dynamic-config.ts';
import type { Ensemble, Member } from '../../config/ensemble/member.ts';
import { findDataRisk } from '../copies.ts';
import { countQuorum, formatQuorum, type QuorumPeer } from '../count-quorum.ts';

/**
 * A reconfig request. The leader applies it only if `expectedVersion` is still the current configuration version.
 */
export interface ReconfigRequest {
  /**
   * The complete new membership, as `server.N=…` lines. An incremental reconfig would require a client port
   * in each line (ZOOKEEPER-3577).
   */
  readonly members: readonly string[];
  readonly expectedVersion: bigint;
}

/** Why reading or changing the dynamic configuration failed. */
export interface ReconfigFailure {
  /** True if the caller should read the configuration again and retry. If the response was lost, the reconfig may have succeeded. */
  readonly isRetryable: boolean;
  /**
   * What went wrong. Messages print this text after "the server", as in "the server rejected the reconfig".
   */
  readonly message: string;
}

export type RemovalStep =
  | { readonly kind: 'change'; readonly change: ReconfigRequest }
  | { readonly kind: 'done' }
  /**
   * No member can be removed now. Messages print `reason` after "the removal", as in "the removal must wait:
   * member 1 is the last voter".
   */
  | { readonly kind: 'wait'; readonly reason: string };

/**
 * Returns the reconfig that adds this member or promotes it to a voter, or undefined if none is needed. A
 * voter is never demoted to an observer, because the quorum may need it.
 *
 * A joining member makes only itself a voter. The voters therefore change by one at a time, so
 * the old and the new majorities always overlap. If several members join at once, the version check lets one
 * succeed, and the others retry.
 */
export function planPromotion(committed: CommittedConfiguration, self: Member): ReconfigRequest | undefined {
  const committedEntry = committed.members.find(({ id }) => id === self.id);
  if (
    committedEntry !== undefined &&
    (committedEntry.role === self.role || committedEntry.role === 'participant')
  )
    return undefined;
  return buildReconfig([...committed.members.filter(({ id }) => id !== self.id), self], committed);
}

/**
 * Returns the reconfig that makes a future voter a non-voting follower, or undefined if it needs none. `mode` is that
 * of its server. A committed observer is removed by it, and then joins like a new member.
 *
 * A joining member runs as an observer, which does not acknowledge proposals. The reconfig that adds it needs a
 * majority of the new voters, so one failure among the others could block it, and every write after it. The leader
 * would not step down, because it counts the observer as connected (Leader.lead). Committing any configuration without
 * the member makes it a non-voting follower (QuorumPeer.updateLearnerType), which does acknowledge.
 */
export function planFollowing(
  committed: CommittedConfiguration,
  self: Member,
  mode: string | undefined,
): ReconfigRequest | undefined {
  if (self.role !== 'participant' || listConfigVoterIds(committed).includes(self.id)) return undefined;
  if (mode === 'follower' && !includesMember(committed, self.id)) return undefined;
  return buildReconfig(
    committed.members.filter(({ id }) => id !== self.id),
    committed,
  );
}

/**
 * Checks whether an observer is to become a voter. It does not count as having joined yet, because it would then take
 * its own removal (see `planFollowing`) for an operator's.
 */
export function awaitsPromotion(
  { members }: CommittedConfiguration,
  { myid, targetRole }: Pick<Ensemble, 'myid' | 'targetRole'>,
): boolean {
  return targetRole === 'participant' && members.some(({ id, role }) => id === myid && role === 'observer');
}

/** Returns a reconfig that does not change the membership, but gives it a new version, which every server applies. */
export function buildNoOpReconfig(committed: CommittedConfiguration): ReconfigRequest {
  return buildReconfig(committed.members, committed);
}

function buildReconfig(members: readonly Member[], { version }: CommittedConfiguration): ReconfigRequest {
  return { members: formatServerLines({ members }), expectedVersion: version };
}

/**
 * Chooses the next member to remove in a scale-down. The highest id goes first, as in a StatefulSet. A member
 * is removed only while a majority of the remaining voters is synced, because otherwise the ensemble would
 * lose quorum right after the reconfig. The last voter is never removed. Kubernetes may delete the
 * volumes of the removed members, so a majority of the voters that stay must also have the right data.
 *
 * `peers` must include this member. A server counts as synced if it is serving as a leader or follower.
 */
export function planNextRemoval(
  committed: CommittedConfiguration,
  peers: readonly QuorumPeer[],
  shouldStay: (id: number) => boolean,
): RemovalStep {
  const leavingId = committed.members.map(({ id }) => id).findLast((id) => !shouldStay(id));
  if (leavingId === undefined) return { kind: 'done' };
  const remainingVoters = listConfigVoterIds(committed).filter((id) => id !== leavingId);
  if (remainingVoters.length === 0)
    return { kind: 'wait', reason: `must wait: member ${leavingId} is the last voter` };
  const quorum = countQuorum(remainingVoters, peers);
  if (quorum.margin < 0) {
    const reason = `must wait until more voters are synced (without member ${leavingId}: ${formatQuorum(quorum)})`;
    return { kind: 'wait', reason };
  }
  const leaving = peers.find(({ member }) => member.id === leavingId);
  const risk = findDataRisk(remainingVoters.filter(shouldStay), peers, leaving);
  if (risk !== undefined) {
    const reason = `must wait until a majority of the remaining voters has the right data (${formatQuorum(risk.quorum)})`;
    return { kind: 'wait', reason };
  }
  const remainingMembers = committed.members.filter(({ id }) => id !== leavingId);
  return { kind: 'change', change: buildReconfig(remainingMembers, committed) };
}

/** The values of KeeperException.Code that a reconfig can fail with. */
const ErrorCode = {
  unimplemented: -6,
  badArguments: -8,
  newConfigNoQuorum: -13,
  reconfigInProgress: -14,
  noAuth: -102,
  badVersion: -103,
  reconfigDisabled: -123,
} as const;

/**
 * Messages for the codes with which a leader rejects a reconfig (PrepRequestProcessor,
 * LeaderZooKeeperServer). Each text is printed after the words "the server".
 */
const REJECTION_MESSAGES: Readonly<Record<number, string>> = {
  [ErrorCode.unimplemented]:
    'runs in standalone mode and accepts no other member (standaloneEnabled is not false)',
  [ErrorCode.badArguments]:
    'rejected the reconfig: an address is missing or invalid, or hierarchical quorum groups are in use',
  [ErrorCode.newConfigNoQuorum]:
    'rejected the reconfig: no majority of the new configuration is connected and synced',
  [ErrorCode.reconfigInProgress]: 'rejected the reconfig: another reconfig is in progress',
  [ErrorCode.noAuth]: 'rejected the reconfig: the superuser password is wrong',
  [ErrorCode.badVersion]: 'rejected the reconfig: the configuration was changed concurrently',
  [ErrorCode.reconfigDisabled]: 'rejected the reconfig: the leader still uses a static server list',
};

const RETRYABLE_CODES: readonly number[] = [
  ErrorCode.newConfigNoQuorum,
  ErrorCode.reconfigInProgress,
  ErrorCode.badVersion,
  ErrorCode.reconfigDisabled,
];

/**
 * Describes why a leader rejected a reconfig, and whether a retry can succeed. Returns undefined for any
 * other error code.
 */
export function describeReconfigRejection(code = 0): ReconfigFailure | undefined {
  const message = REJECTION_MESSAGES[code];
  if (message === undefined) return undefined;
  return { isRetryable: RETRYABLE_CODES.includes(code), message };
}
