import type { TestCluster } from '../runner/cluster.ts';
import type { ClusterMember } from '../runner/cluster-member.ts';
import { ENSEMBLE_FAULT_DEFAULTS, type Fault, nothingToUndo } from './fault.ts';

/** Sets the server list that the member uses from its next startup. */
function setServerList(member: ClusterMember, ensembleSize: number): void {
  member.extraEnv = { ...member.extraEnv, ZK_ENSEMBLE: member.formatServerList(ensembleSize) };
}

/** Rolls out a server list from the highest ordinal down, waiting for readiness after each member. */
async function rollOutServerList(
  cluster: TestCluster,
  members: readonly ClusterMember[],
  ensembleSize: number,
): Promise<void> {
  for (const member of members.toReversed()) {
    setServerList(member, ensembleSize);
    if (member.isScaledDown) member.scaleUp();
    else await member.pod.restart();
    await cluster.waitUntilAllReady(Date.now());
  }
}

/**
 * Creates a fault that adds or removes one member as a StatefulSet does. Surplus pods are deleted first, and
 * then a rolling update applies the new server list.
 */
const createRollingResizeFault = (ensembleSize: number): Fault => ({
  ...ENSEMBLE_FAULT_DEFAULTS,
  name: `rolled to ${ensembleSize} members`,
  inject: async (cluster) => {
    await Promise.all(cluster.members.slice(ensembleSize).map((member) => member.scaleDown()));
    await rollOutServerList(cluster, cluster.members.slice(0, ensembleSize), ensembleSize);
    return nothingToUndo;
  },
});

/**
 * Creates a fault that stops all members, and then starts `ensembleSize` members with the new server list.
 */
const createOfflineResizeFault = (ensembleSize: number): Fault => ({
  ...ENSEMBLE_FAULT_DEFAULTS,
  name: `all stopped, then ${ensembleSize} members`,
  inject: async (cluster) => {
    await Promise.all(cluster.members.map((member) => member.scaleDown()));
    for (const member of cluster.members.slice(0, ensembleSize)) {
      setServerList(member, ensembleSize);
      member.scaleUp();
    }
    return nothingToUndo;
  },
});

/**
 * Faults that resize or upgrade a healthy ensemble. They are never chosen at random, and only appear in fixed
 * sequences of faults.
 */
export const membershipFaults: readonly Fault[] = [
  ...[2, 3, 4, 5].map(createRollingResizeFault),
  ...[3, 5].map(createOfflineResizeFault),
  {
    ...ENSEMBLE_FAULT_DEFAULTS,
    name: 'grown to 4 while zk-0 is away',
    inject: async (cluster) => {
      const [firstMember, ...otherMembers] = cluster.members.slice(0, 4);
      await firstMember?.scaleDown();
      await rollOutServerList(cluster, otherMembers, 4);
      return () => firstMember && rollOutServerList(cluster, [firstMember], 4);
    },
  },
  {
    ...ENSEMBLE_FAULT_DEFAULTS,
    name: 'upgraded',
    requiredCapabilities: ['other release'],
    inject: async (cluster) => {
      await cluster.rollOutVersion(cluster.environment.otherZkHome ?? cluster.environment.zkHome);
      return nothingToUndo;
    },
  },
];
