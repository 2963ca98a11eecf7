/** Queries the members in the pods that `kubectl zk` has listed. */

import type { EnsembleName } from '../../config/ensemble/ensemble-name.ts';
import { isOtherEnsemble } from '../../config/ensemble/ensemble-name.ts';
import type { Member } from '../../config/ensemble/member.ts';
import type { ResolvedConfig } from '../../config/resolve.ts';
import { getLocalConnectAddress } from '../../util/loopback.ts';
import { getReportedEnsembleName, type Peer, verifyPeerIdentity } from '../peer.ts';
import type { ListedPod, PodListing } from '../restart/pod-listing.ts';
import { queryEnsembleMembers, queryPeers } from './query-peers.ts';

export const QUERY_TIMEOUT_MS = 3_000;

interface LocalIdentity {
  readonly config: Pick<ResolvedConfig, 'settings' | 'ensemble'>;
  readonly ensembleName: EnsembleName;
  readonly instance: string;
}

/**
 * Queries every listed pod, and every voter that runs outside the listed StatefulSets.
 *
 * Pods are queried by IP address, not by name. Resolving the name of a pod just before it is replaced would
 * leave its old address in the cluster's DNS cache.
 */
export async function queryMembers(localMember: LocalIdentity, { pods, statefulSets }: PodListing) {
  const { settings, ensemble } = localMember.config;
  const podResults = await Promise.all(pods.map((pod) => queryPod(localMember, pod)));
  const peersWithPod = podResults.filter((peer) => typeof peer === 'object');
  const expectedPods = statefulSets.flatMap((set) =>
    set.podNames.map((name) => ({ name, serviceName: set.serviceName })),
  );
  const unmatchedVoters = ensemble.members.filter(
    ({ id, role }) => role === 'participant' && !peersWithPod.some(({ member }) => member.id === id),
  );
  const hasPodInListing = (member: Member) => expectedPods.some((pod) => isPodOf(member, pod));
  const votersWithMissingPod = unmatchedVoters
    .filter(hasPodInListing)
    .map((member): Peer => ({ member, noStatusReason: 'has no pod' }));
  const externalVoters = await queryEnsembleMembers(
    localMember,
    unmatchedVoters.filter((member) => !hasPodInListing(member)),
    settings,
    QUERY_TIMEOUT_MS,
  );
  const foreignPods = pods.filter((_, index) => podResults[index] === 'foreign').map(({ name }) => name);
  return { peers: [...peersWithPod, ...votersWithMissingPod, ...externalVoters], foreignPods };
}

/**
 * Queries a pod and finds out which member runs in it. The pod's name is looked up in the server list. If it
 * is not listed, the server id that the pod reports is used. Returns `foreign` for a member of another
 * ensemble, and `unknown` for an unlisted pod that reports no status.
 */
async function queryPod(localMember: LocalIdentity, pod: ListedPod): Promise<Peer | 'foreign' | 'unknown'> {
  const { settings, ensemble } = localMember.config;
  const configuredMember = ensemble.members.find((member) => isPodOf(member, pod));
  const host = pod.name === ensemble.name ? getLocalConnectAddress(settings.healthAddress) : pod.ip;
  const queryTarget = { ...(configuredMember ?? { ...ensemble.self, id: -1 }), host };
  const [peer = { member: queryTarget, noStatusReason: 'has no IP address' }] =
    host === '' ? [] : await queryPeers([queryTarget], settings, QUERY_TIMEOUT_MS);
  const { status } = peer;
  if (status !== undefined && isOtherEnsemble(getReportedEnsembleName(status), localMember.ensembleName))
    return 'foreign';

  let member = configuredMember;
  if (member === undefined) {
    if (status === undefined) return 'unknown';
    const hasMemberInCommon = ensemble.members.some(({ id, host }) =>
      status.servers.some((line) => line.startsWith(`${id}=${host}:`)),
    );
    if (!hasMemberInCommon) return 'foreign';
    const isVoter = status.voters.includes(status.id) || status.joinsAs === 'participant';
    member = { ...queryTarget, id: status.id, role: isVoter ? 'participant' : 'observer' };
  }
  // A pod that is being deleted counts as stopping even if it does not report that, because it may not have received
  // SIGTERM yet.
  const isStopping = peer.isStopping || pod.isTerminating;
  return verifyPeerIdentity({ ...peer, member: { ...member, host: pod.name }, isStopping }, localMember);
}

function isPodOf({ host }: Member, pod: Pick<ListedPod, 'name' | 'serviceName'>): boolean {
  const [name, serviceName = pod.serviceName] = host.toLowerCase().split('.');
  return name === pod.name && serviceName === pod.serviceName;
}
