import type { Member } from '../../config/ensemble/member.ts';
import { getErrorMessage } from '../../platform/errors.ts';
import {
  type ConnectedHosts,
  type DeadPodEvidence,
  findReasonToSpare,
  isAcknowledging,
  listSuspectAddresses,
  type MemberPod,
  selectDeadPods,
} from '../../quorum/dead-pods.ts';
import { queryLocalSrvr } from '../../quorum/io/local-server.ts';
import { markPodNotReady, readPodStatus } from '../../quorum/io/pod-status.ts';
import { PEER_TIMEOUT_MS, queryEnsembleMembers } from '../../quorum/io/query-peers.ts';
import { isHostSilent, readConnectedHosts } from '../../quorum/io/silent-hosts.ts';
import type { Peer } from '../../quorum/peer.ts';
import { getStatefulSetName, isLocal } from '../../quorum/reconfig/scaling.ts';
import type { MemberContext } from '../context.ts';
import { isExtensionActive } from '../observation.ts';
import type { JoinGuard } from './join-guard.ts';

const CHECK_INTERVAL_MS = 1_000;
/** A new leader must soon look for its predecessor. With the extension, noticing an election needs no I/O. */
const ELECTION_CHECK_INTERVAL_MS = 250;
const RETRY_DELAY_MS = 5_000;
const SILENCE_MS = 2_500;
/**
 * The voters have already given up on the former leader, and the election makes all clients reconnect. A Java client that
 * gets the dead pod waits for its whole timeout, and expires its session after 4/3 of it (ClientCnxn), so it must not get
 * that pod much later.
 */
const PREDECESSOR_SILENCE_MS = 750;

interface Options {
  readonly election: Pick<JoinGuard, 'isLeading' | 'lastFollowedId'>;
  /** Observers that sync from a follower have no connection to the leader, which therefore cannot judge them. */
  readonly hasObserverMasters: boolean;
}

/** On the leader, marks the pods of members on dead nodes as not ready, long before Kubernetes would (ZK_MARK_DEAD_PODS). */
export class DeadPodMonitor {
  /** How long to wait before the next check. */
  delayMs = CHECK_INTERVAL_MS;
  readonly #context: MemberContext;
  readonly #options: Options;
  /** The silent addresses that have been dealt with. If a kubelet makes such a pod ready again, it stays ready. */
  readonly #settledAddresses = new Set<string>();
  /** The silent addresses for which the log already says why their pod was not marked. */
  readonly #explainedAddresses = new Set<string>();
  /** The pods, as read while these hosts were connected. A member that stays away causes no further requests. */
  #listing: { readonly connected: string; readonly pods: readonly MemberPod[] } | undefined;
  /** The former leader, until it has shown a sign of life or has been dealt with. */
  #predecessorId: number | undefined;
  #hasWarned = false;

  constructor(context: MemberContext, options: Options) {
    this.#context = context;
    this.#options = options;
  }

  async check(): Promise<void> {
    const { state, log, signal } = this.#context;
    const hasExtension = isExtensionActive(state.observation);
    const isLeading = hasExtension
      ? this.#options.election.isLeading
      : (await this.#queryMode()) === 'leader';
    this.delayMs = hasExtension && !isLeading ? ELECTION_CHECK_INTERVAL_MS : CHECK_INTERVAL_MS;
    if (!isLeading) {
      this.#predecessorId = this.#options.election.lastFollowedId;
      this.#settledAddresses.clear();
      this.#explainedAddresses.clear();
      this.#listing = undefined;
      return;
    }
    try {
      const silentAddresses = await this.#findSilentAddresses();
      if (silentAddresses.length === 0) return;
      // A new leader may not have its quorum yet.
      this.delayMs = ELECTION_CHECK_INTERVAL_MS;
      await this.#markPods(silentAddresses);
    } catch (error) {
      this.delayMs = RETRY_DELAY_MS;
      if (this.#hasWarned || signal.aborted) return;
      this.#hasWarned = true;
      log.write(
        'warn',
        `ZK_MARK_DEAD_PODS has no effect for now: ${getErrorMessage(error)}; the members must reach the API server, and need get and patch on their pods/status`,
      );
    }
  }

  async #findSilentAddresses(): Promise<string[]> {
    const hosts = await readConnectedHosts(this.#context.state.member.self.serverPort);
    for (const [address, hostState] of hosts) {
      if (hostState !== 'acknowledging') continue;
      this.#settledAddresses.delete(address);
      this.#explainedAddresses.delete(address);
    }
    const connected = [...hosts.keys()].sort().join();
    if (hosts.size >= this.#listLearners().length) this.#listing = undefined;
    else if (this.#listing?.connected !== connected)
      this.#listing = { connected, pods: await this.#readPods() };

    const pods = this.#listing?.pods ?? [];
    const suspects = listSuspectAddresses(hosts, pods).filter(
      (address) => !this.#settledAddresses.has(address),
    );
    const predecessor = pods.find(({ member }) => member.id === this.#predecessorId)?.addresses[0] ?? '';
    const isPredecessorMissing = suspects.includes(predecessor) && !hosts.has(predecessor);
    if (isPredecessorMissing && (await this.#isSilent(predecessor, PREDECESSOR_SILENCE_MS)))
      return [predecessor];
    this.#predecessorId = undefined;
    const isSilent = await Promise.all(suspects.map((address) => this.#isSilent(address, SILENCE_MS)));
    return suspects.filter((_, index) => isSilent[index]);
  }

  #isSilent(address: string, durationMs: number): Promise<boolean> {
    const { self, config } = this.#context.state.member;
    // The quorum port comes first. Only a leader listens on it, so a live host refuses the probe, and logs nothing.
    const ports = [self.serverPort, config.settings.healthPort, self.electionPort].filter(
      (port) => port !== 0,
    );
    return isHostSilent(address, { ports, localPort: self.serverPort, durationMs }, this.#context.signal);
  }

  async #markPods(silentAddresses: readonly string[]): Promise<void> {
    const { state, log, signal } = this.#context;
    const { self, voters } = state.member;
    if ((await this.#queryMode()) !== 'leader') return;
    const pods = await this.#readPods();
    const peers = await this.#queryVoters(pods, await readConnectedHosts(self.serverPort));
    // The requests above may have been slow, so the local facts are read once more.
    const [mode, hosts] = await Promise.all([this.#queryMode(), readConnectedHosts(self.serverPort)]);
    const evidence = { pods, silentAddresses, hosts, self: { member: self, mode }, voters, peers };
    const deadPods = selectDeadPods(evidence);
    this.#explainUnmarkedPods(evidence, deadPods === 'no-quorum' ? [] : deadPods);
    if (deadPods === 'no-quorum') return;
    for (const pod of deadPods) {
      const message = `the ZooKeeper leader ${getPodName(self)} marked ${pod.name} as not ready, because its address ${pod.addresses[0]} does not answer at all`;
      if (!(await markPodNotReady(pod, message, signal))) return;
      log.write('warn', message);
      this.#hasWarned = false;
    }
    const markedAddresses = deadPods.flatMap(({ addresses }) => addresses);
    for (const address of [...silentAddresses, ...markedAddresses]) this.#settledAddresses.add(address);
  }

  #explainUnmarkedPods(
    { pods, silentAddresses, hosts }: DeadPodEvidence,
    deadPods: readonly MemberPod[],
  ): void {
    for (const address of silentAddresses) {
      const pod = pods.find(({ addresses }) => addresses.includes(address));
      if (pod === undefined || deadPods.includes(pod) || this.#explainedAddresses.has(address)) continue;
      this.#explainedAddresses.add(address);
      const reason =
        findReasonToSpare(pod, hosts) ?? 'this member cannot confirm that it leads a quorum without it';
      this.#context.log.write(
        'info',
        `not marking ${pod.name} as not ready, although its address ${address} did not answer: ${reason}`,
      );
    }
  }

  /** Queries the connected pods by address, because the cluster's DNS server may have been on the dead node too. */
  #queryVoters(pods: readonly MemberPod[], hosts: ConnectedHosts): Promise<Peer[]> {
    const { member } = this.#context.state;
    const connectedPods = pods
      .filter((pod) => isAcknowledging(pod, hosts))
      .map((pod) => ({ ...pod.member, host: pod.addresses[0] as string }));
    const externalMembers = member.peers.filter((peer) => !this.#hasPod(peer));
    const voters = [...connectedPods, ...externalMembers].filter(({ id }) => member.voters.includes(id));
    return queryEnsembleMembers(member, voters, member.config.settings, PEER_TIMEOUT_MS);
  }

  async #readPods(): Promise<MemberPod[]> {
    const members = this.#listLearners().filter((member) => this.#hasPod(member));
    const pods = await Promise.all(
      members.map(async (member) => {
        const pod = await readPodStatus(getPodName(member), this.#context.signal);
        return pod === undefined ? [] : [{ ...pod, member }];
      }),
    );
    return pods.flat();
  }

  /** Lists the members that should be connected to the leader. */
  #listLearners(): Member[] {
    const { peers } = this.#context.state.member;
    return peers.filter(({ role }) => role === 'participant' || !this.#options.hasObserverMasters);
  }

  /** A member with another domain may be a virtual machine, or a pod of the same name in another namespace. */
  #hasPod(member: Member): boolean {
    return getStatefulSetName(member) !== undefined && isLocal(member, this.#context.state.member.self);
  }

  async #queryMode(): Promise<string | undefined> {
    const srvr = await queryLocalSrvr(this.#context.state.member.config.settings);
    return srvr.serving ? srvr.mode : undefined;
  }
}

function getPodName({ host }: Member): string {
  return host.toLowerCase().split('.')[0] as string;
}
