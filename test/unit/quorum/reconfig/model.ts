import {
  type CommittedConfiguration,
  formatServerLines,
  includesMember,
  listConfigVoterIds,
} from '../../../../src/config/ensemble/dynamic-config.ts';
import type {
  decideStartMode,
  StartModeDecision,
} from '../../../../src/quorum/reconfig/decide-start-mode.ts';
import { createPeer } from '../peer.ts';

/**
 * This file simulates ZooKeeper's reconfig protocol, fast enough to run many thousands of event sequences.
 * The simulation follows these rules:
 * - A reconfig needs a majority of both the old and the new configuration (QuorumPeer.processReconfig).
 * - A server that has acknowledged a new configuration keeps it after a restart.
 * - A leader needs a majority of the voters in its own configuration.
 * - A server never follows a leader that has an older configuration.
 * - The real code in src/quorum/reconfig decides how each member starts.
 */

/** The state of one simulated pod and its volume. */
interface Pod {
  /** The configuration on the volume, or undefined if the pod has never been in an ensemble. */
  storedConfig: CommittedConfiguration | undefined;
  /** The sequence number of the newest write on the volume. */
  lastWrite: number;
  isUp: boolean;
  /** The configuration that the server is running with, or undefined while the pod is down or waiting. */
  runningConfig: CommittedConfiguration | undefined;
  /** True if the server's own configuration file lists it as a voter. */
  isVoter: boolean;
  /** True until the server has data. The vote of an empty server does not count (ZOOKEEPER-261). */
  isEmpty: boolean;
}

/**
 * The function that decides how a member starts. Tests pass either the real function or a deliberately broken
 * one, whose fault the simulation must detect.
 */
export type StartRule = typeof decideStartMode;

export interface Cluster {
  readonly pods: Map<number, Pod>;
  readonly initialIds: readonly number[];
  readonly decide: StartRule;
  version: bigint;
  /** The sequence number of the last write that was acknowledged to a client. */
  acknowledged: number;
  writes: number;
  /**
   * The side of the network partition that each pod is on. Only pods on the same side can reach each other.
   */
  readonly side: Map<number, number>;
}

export function createCluster(
  ids: readonly number[],
  initialIds: readonly number[],
  decide: StartRule,
): Cluster {
  const newPod = {
    storedConfig: undefined,
    lastWrite: 0,
    isUp: false,
    runningConfig: undefined,
    isVoter: false,
    isEmpty: false,
  };
  return {
    pods: new Map(ids.map((id) => [id, { ...newPod }])),
    initialIds,
    decide,
    version: 0n,
    acknowledged: 0,
    writes: 0,
    side: new Map(ids.map((id) => [id, 0])),
  };
}

export function createConfiguration(ids: readonly number[], version: bigint): CommittedConfiguration {
  const address = { serverPort: 2888, electionPort: 3888, role: 'participant' } as const;
  const sorted = ids.toSorted((a, b) => a - b);
  return { version, members: sorted.map((id) => ({ id, host: `zk-${id}`, ...address })) };
}

const hasMajority = (config: CommittedConfiguration, ids: ReadonlySet<number>) =>
  listConfigVoterIds(config).filter((id) => ids.has(id)).length > listConfigVoterIds(config).length / 2;

function running(cluster: Cluster, side: number): [number, Pod][] {
  return [...cluster.pods].filter(
    ([id, pod]) => pod.runningConfig !== undefined && cluster.side.get(id) === side,
  );
}

/**
 * Returns the quorum on one side of the network partition, or undefined if that side has none. The quorum
 * uses the newest configuration for which a majority of the voters are on that side. A server is not counted
 * if its own configuration file does not list it as a voter.
 */
export function findQuorum(
  cluster: Cluster,
  side: number,
): { config: CommittedConfiguration; ids: Set<number> } | undefined {
  const all = running(cluster, side);
  const byVersion = [...new Set(all.map(([, pod]) => pod.runningConfig as CommittedConfiguration))].sort(
    (a, b) => (a.version > b.version ? -1 : 1),
  );
  for (const config of byVersion) {
    // A server never follows a leader with an older configuration.
    const ids = new Set(
      all
        .filter(([id, { isEmpty, runningConfig, isVoter }]) => {
          const version = (runningConfig as CommittedConfiguration).version;
          // During the election, a server with an older configuration adopts `config`. That server then votes
          // if `config` lists it.
          return (
            includesMember(config, id) &&
            !isEmpty &&
            (version < config.version || (version === config.version && isVoter))
          );
        })
        .map(([id]) => id),
    );
    if (hasMajority(config, ids)) return { config, ids };
  }
  return undefined;
}

/** Returns one quorum for each side of the network partition on which a leader could commit a write. */
export function findAllQuorums(cluster: Cluster) {
  return [...new Set(cluster.side.values())].flatMap((side) => findQuorum(cluster, side) ?? []);
}

export function start(cluster: Cluster, id: number): StartModeDecision {
  const pod = cluster.pods.get(id) as Pod;
  const side = cluster.side.get(id);
  const quorum = findQuorum(cluster, side as number);
  // A starting member queries each peer that is listed in its settings or in the configuration on its volume.
  const queriedPods = [...cluster.pods].filter(
    ([other]) =>
      other !== id &&
      (cluster.initialIds.includes(other) || (pod.storedConfig && includesMember(pod.storedConfig, other))),
  );
  const peers = queriedPods.map(([other, each]) => {
    if (!each.isUp || cluster.side.get(other) !== side) return createPeer(other);
    // A serving member has received the committed configuration from its leader.
    if (quorum !== undefined && each.runningConfig !== undefined)
      return createPeer(other, {}, { committed: quorum.config, mode: 'follower' });
    return createPeer(other, {}, { committed: each.storedConfig });
  });
  const hasNeverServed = pod.storedConfig === undefined;
  const decision = cluster.decide({
    myid: id,
    initialIds: cluster.initialIds,
    localConfig: pod.storedConfig,
    hasNeverServed,
    epoch: 0,
    peers,
  });
  pod.isUp = true;
  if (decision.kind === 'wait') return decision;
  // A member without data does not start its server while a peer has data. This simulates the check in
  // src/quorum/startup/bootstrap.ts.
  const peerHasData = peers.some(({ committed }) => committed !== undefined);
  if (decision.kind === 'bootstrap' && hasNeverServed && peerHasData) return decision;
  const runningConfig =
    decision.kind === 'bootstrap' ? createConfiguration(cluster.initialIds, 0n) : decision.configuration;
  pod.runningConfig = runningConfig;
  pod.isVoter = decision.kind !== 'join' && includesMember(runningConfig, id);
  pod.isEmpty = hasNeverServed && decision.kind !== 'bootstrap';
  return decision;
}

export function stop(cluster: Cluster, id: number): void {
  const pod = cluster.pods.get(id) as Pod;
  Object.assign(pod, { isUp: false, runningConfig: undefined, isVoter: false });
}

/** Replaces the pod's volume with an empty one. */
export function loseVolume(cluster: Cluster, id: number): void {
  stop(cluster, id);
  Object.assign(cluster.pods.get(id) as Pod, { storedConfig: undefined, lastWrite: 0 });
}

/** Thrown when a quorum lacks an acknowledged write. */
export class LostWrite extends Error {}

/**
 * Attempts one write on one side of the network partition. If that side has a quorum, all running servers on
 * that side store the write.
 */
export function write(cluster: Cluster, side: number): void {
  const quorum = findQuorum(cluster, side);
  if (quorum === undefined) return;
  syncFollowers(cluster, side, quorum);
  const newest = Math.max(...[...quorum.ids].map((id) => (cluster.pods.get(id) as Pod).lastWrite));
  if (newest < cluster.acknowledged) throw new LostWrite(describeLostWrite(cluster, quorum.config));
  cluster.writes += 1;
  for (const [, pod] of running(cluster, side)) pod.lastWrite = cluster.writes;
  cluster.acknowledged = cluster.writes;
}

function describeLostWrite(cluster: Cluster, config: CommittedConfiguration): string {
  return `the quorum of ${formatServerLines(config).join(' ')} lacks the write ${cluster.acknowledged}`;
}

/**
 * Copies the leader's configuration and data to all followers. A new ensemble starts with configuration
 * version 0, which its first leader replaces with a real version number.
 */
function syncFollowers(
  cluster: Cluster,
  side: number,
  quorum: { config: CommittedConfiguration; ids: Set<number> },
): void {
  let { config } = quorum;
  const newest = Math.max(...[...quorum.ids].map((id) => (cluster.pods.get(id) as Pod).lastWrite));
  if (config.version === 0n) {
    cluster.version += 1n;
    config = createConfiguration(listConfigVoterIds(config), cluster.version);
  }
  for (const [id, pod] of running(cluster, side)) {
    pod.lastWrite = newest;
    pod.storedConfig = config;
    pod.runningConfig = config;
    pod.isVoter = includesMember(config, id);
    pod.isEmpty = false;
  }
}

/**
 * Attempts a reconfig that changes the voters to `next`. Only the servers in `reached` receive the new
 * configuration, so that tests can simulate an interrupted reconfig.
 */
export function reconfigure(
  cluster: Cluster,
  side: number,
  next: readonly number[],
  reached: readonly number[],
): void {
  const quorum = findQuorum(cluster, side);
  if (quorum === undefined) return;
  syncFollowers(cluster, side, quorum);
  const oldConfig = (cluster.pods.get([...quorum.ids][0] as number) as Pod)
    .runningConfig as CommittedConfiguration;
  const proposed = createConfiguration(next, cluster.version + 1n);
  const reachableIds = new Set(running(cluster, side).map(([id]) => id));
  if (!hasMajority(proposed, reachableIds)) return;
  cluster.version += 1n;
  const acked = new Set([...reached].filter((id) => reachableIds.has(id)));
  if (!hasMajority(oldConfig, acked) || !hasMajority(proposed, acked)) return;
  for (const id of acked) {
    const pod = cluster.pods.get(id) as Pod;
    pod.storedConfig = proposed;
    pod.runningConfig = proposed;
    pod.isVoter = includesMember(proposed, id);
  }
}
