/** Decides which pods a leader may mark as not ready. docs/design/supervisor.md explains the rules. */
import type { Member } from '../config/ensemble/member.ts';
import { findLeastTolerantQuorum, type QuorumPeer } from './count-quorum.ts';

/**
 * The hosts that are connected to a local port, by address. A host is `acknowledging` unless the kernel is retransmitting
 * on all of its connections.
 */
export type ConnectedHosts = ReadonlyMap<string, 'acknowledging' | 'overdue'>;

export interface PodStatus {
  readonly name: string;
  readonly resourceVersion: string;
  /** A dual-stack pod has two addresses, and a pod that has not started has none. */
  readonly addresses: readonly string[];
  /** Whether Services route to the pod, because it is ready and not terminating. */
  readonly isInService: boolean;
}

export interface MemberPod extends PodStatus {
  readonly member: Member;
}

/** What a member knows after it has probed the hosts. */
export interface DeadPodEvidence {
  /** The pods of the other members, as read after the probes. */
  readonly pods: readonly MemberPod[];
  readonly silentAddresses: readonly string[];
  /** The hosts that are connected to this member's quorum port. */
  readonly hosts: ConnectedHosts;
  readonly self: QuorumPeer;
  readonly voters: readonly number[];
  /** The responses of the other voters. */
  readonly peers: readonly QuorumPeer[];
}

/** Returns the pods to mark, or `no-quorum` if this member does not lead a quorum without them. */
export function selectDeadPods(evidence: DeadPodEvidence): MemberPod[] | 'no-quorum' {
  const { pods, silentAddresses, hosts, self, voters, peers } = evidence;
  const deadPods = pods.filter(
    (pod) =>
      pod.addresses.some((address) => silentAddresses.includes(address)) &&
      findReasonToSpare(pod, hosts) === undefined,
  );
  const survivors = peers.filter((peer) => !deadPods.some((pod) => pod.member.id === peer.member.id));
  const hasQuorum = findLeastTolerantQuorum(voters, [self, ...survivors]).margin >= 0;
  return self.mode === 'leader' && hasQuorum ? deadPods : 'no-quorum';
}

/** Says why a pod needs no mark although it did not answer the probes. Returns undefined if it needs one. */
export function findReasonToSpare(pod: PodStatus, hosts: ConnectedHosts): string | undefined {
  if (!pod.isInService) return 'Services already send it no clients';
  return isAcknowledging(pod, hosts) ? 'its connection to the leader works again' : undefined;
}

export function isAcknowledging({ addresses }: PodStatus, hosts: ConnectedHosts): boolean {
  return addresses.some((address) => hosts.get(address) === 'acknowledging');
}

/** Lists the addresses to probe: those of overdue connections, and of the pods that get clients but have no connection. */
export function listSuspectAddresses(hosts: ConnectedHosts, pods: readonly PodStatus[]): string[] {
  const overdue = [...hosts.keys()].filter((address) => hosts.get(address) === 'overdue');
  const unconnected = pods.filter(
    ({ isInService, addresses }) => isInService && !addresses.some((address) => hosts.has(address)),
  );
  return [...overdue, ...unconnected.flatMap(({ addresses }) => addresses.slice(0, 1))];
}
