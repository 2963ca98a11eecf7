import { isOtherEnsemble } from '../../config/ensemble/ensemble-name.ts';
import { quorumSize } from '../../config/ensemble/member.ts';
import { createFinding, type Finding } from '../../findings/finding.ts';
import { escapeControlChars } from '../../util/escape.ts';
import { pluralize } from '../../util/units.ts';
import type { MemberStatus } from '../member-status.ts';
import { formatReportedEnsemble, getReportedEnsembleName, type Peer } from '../peer.ts';
import { sameVoters } from '../voter-sets.ts';

const MAX_SERVER_LIST_LENGTH = 800;

/** Describes a missing or invalid signature, as text that follows the host name of the peer. */
export function describeSignatureProblem(signature: 'wrong' | 'none'): string {
  return signature === 'wrong'
    ? 'signs its responses with a different ZK_PEER_KEY'
    : 'does not sign its responses (it has no ZK_PEER_KEY)';
}

/**
 * Returns a warning for each peer whose response has no valid signature. Such a response comes from a member
 * that does not have ZK_PEER_KEY yet, or from another program.
 */
export function findSignatureProblems(
  peers: readonly Peer[],
  peerAuth: 'want' | 'need' | undefined,
): Finding[] {
  const consequence = peerAuth === 'want' ? 'is trusted anyway because ZK_PEER_AUTH is want' : 'is ignored';
  const remedy =
    'set the same ZK_PEER_KEY on all members (both keys during a rotation); if they already have it, find out which program responds at this address';
  return peers.flatMap(({ member, signature }) => {
    const problem = signature && `the peer ${describeSignatureProblem(signature)} and ${consequence}`;
    return problem === undefined
      ? []
      : [createFinding('ZK-PEER-011', { subject: member.host, problem, remedy })];
  });
}

/**
 * Reports conflicts between the status of the peers and the status of this member. An unreachable peer is not
 * reported.
 *
 * A conflict with a single peer is only a warning, because any program can respond at a stale address.
 * Startup is refused only if a majority of the voters belong to another ensemble.
 *
 * @param hasWildcardAddress True if each member lists itself as 0.0.0.0. Each member then reports its own
 * host name for its entry, so those entries are not compared.
 */
export function* findPeerConflicts(
  peers: readonly Peer[],
  self: MemberStatus,
  hasWildcardAddress = false,
): Generator<Finding> {
  for (const { member, status } of peers)
    if (status !== undefined && status.instance !== self.instance)
      yield* findConflicts(member.host, status, self, hasWildcardAddress);
  const isInOtherEnsemble = ({ status }: Peer) =>
    status && isOtherEnsemble(getReportedEnsembleName(status), getReportedEnsembleName(self));
  const voterPeers = peers.filter(({ member }) => self.voters.includes(member.id));
  const otherEnsembleHosts = voterPeers.filter(isInOtherEnsemble).map(({ member }) => member.host);
  // If a majority of the voters belong to another ensemble, the server list or the domain is wrong. Joining
  // that ensemble would overwrite the data of this member.
  if (otherEnsembleHosts.length >= quorumSize(self.voters.length))
    yield createFinding('ZK-PEER-010', {
      subject: otherEnsembleHosts.join(', '),
      problem: `${otherEnsembleHosts.length} of ${pluralize(self.voters.length, 'voter')} ${otherEnsembleHosts.length === 1 ? 'is a member' : 'are members'} of another ensemble, but this server belongs to ${formatReportedEnsemble(self)}`,
      remedy: 'correct ZK_ENSEMBLE, ZK_DOMAIN or ZK_CLUSTER_NAME',
    });
}

function* findConflicts(
  subject: string,
  status: MemberStatus,
  self: MemberStatus,
  hasWildcardAddress: boolean,
): Generator<Finding> {
  if (isOtherEnsemble(getReportedEnsembleName(status), getReportedEnsembleName(self)))
    return yield createFinding('ZK-PEER-002', {
      subject,
      problem: `the peer is a member of the ensemble ${formatReportedEnsemble(status)}, but this server belongs to ${formatReportedEnsemble(self)}`,
      remedy: 'correct ZK_ENSEMBLE, ZK_DOMAIN or ZK_CLUSTER_NAME',
    });
  if (status.id === self.id)
    return yield createFinding('ZK-PEER-001', {
      subject,
      problem: `the peer has the same server id as this member (${status.id})`,
      remedy: 'assign a unique server id to each member',
    });
  // Do not compare the server lists if either member has a committed dynamic configuration. A difference then
  // only means that one of them has not received the latest reconfig yet.
  if (status.committed || self.committed) return;
  const bothHaveData = self.volume === 'data' && status.volume === 'data' && status.known.length > 0;
  // Warn if this member has data but was not a voter when the peer last served. This member may have been
  // removed and have come back with its old volume. It would then vote with stale data.
  // Copies of a standalone server's data know only their own member.
  if (
    bothHaveData &&
    !self.hasStandaloneData &&
    self.voters.includes(self.id) &&
    !status.known.includes(self.id)
  )
    yield createFinding('ZK-PEER-007', {
      subject,
      problem: `the peer last served with the voters ${status.known.join(', ')}, which do not include this member, but this member has data`,
      remedy:
        'if members are being added, wait; if a scale-down removed this member, stop it and empty its volume so that it syncs from the leader',
    });
  const isEntryOfEitherMember = (line: string) =>
    [self.id, status.id].some((id) => line.startsWith(`${id}=`));
  const normalizeServers = ({ servers }: MemberStatus) =>
    servers
      .filter((line) => !(hasWildcardAddress && isEntryOfEitherMember(line)))
      .sort()
      .join();
  const hasSameServers = normalizeServers(status) === normalizeServers(self);
  if (!hasSameServers || !sameVoters(status.voters, self.voters))
    yield createFinding('ZK-PEER-003', {
      subject,
      problem: `the peer was started with ${escapeControlChars(status.servers.join(' '), MAX_SERVER_LIST_LENGTH) || 'no server list'}, but this server with ${self.servers.join(' ')}`,
      remedy:
        'configure the same server list on all members, or wait until the rollout of the new list has finished',
    });
}
