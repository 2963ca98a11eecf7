/** Java clients in the cluster, and the disruptions that their sessions must survive. */
import { readdirSync } from 'node:fs';
import { expect, onTestFinished } from 'vitest';
import { eventually, setNodePower } from '../cluster-ensemble/cluster.ts';
import type { Namespace } from '../cluster-ensemble/namespace.ts';
import { createWriterPod } from '../cluster-ensemble/writer-pod.ts';
import { getTestJavaHome, getTestZooKeeperHome } from '../real-members.ts';
import { createTempDirectory } from '../run-program.ts';
import { compileSessions, listSessionsArguments, openSessions } from '../sessions/sessions.ts';
import { ManagedRelease } from './managed-release.ts';

export const MEMBER_SERVICES = 'zk-0:2181,zk-1:2181,zk-2:2181';

/** Installs a release with one member to a node, and a client pod on a node that no test disrupts. */
export async function installForSessions(...flags: readonly string[]): Promise<ManagedRelease> {
  // All sessions come from one address.
  const values = '--set=podAntiAffinityPreset=hard,maxClientCnxns=1000';
  const release = await ManagedRelease.create('sessions', 3, values, ...flags);
  await createSessionsPod(release.namespace);
  return release;
}

export async function createSessionsPod(namespace: Namespace): Promise<void> {
  const classes = createTempDirectory();
  await compileSessions({ zkHome: getTestZooKeeperHome(), javaHome: getTestJavaHome() }, classes);
  await createWriterPod(namespace);
  for (const file of readdirSync(classes))
    await namespace.kubectl('cp', `${classes}/${file}`, `writer:/tmp/${file}`);
}

export function openClusterSessions(namespace: Namespace, servers: string, count = 60) {
  const java = ['java', ...listSessionsArguments('/tmp:/opt/zookeeper/lib/*')];
  const command = ['kubectl', 'exec', '--stdin', 'writer', '--', ...java];
  return openSessions(command, { count, servers }, namespace.processOptions);
}

/** Waits until the pods are ready again, also in the condition that a leader may have changed. */
async function waitForRecovery(release: ManagedRelease): Promise<void> {
  await eventually(() => release.expectComplete());
  await release.namespace.kubectl(
    'wait',
    'pod',
    'zk-0',
    'zk-1',
    'zk-2',
    '--for=condition=Ready',
    '--timeout=5m',
  );
}

/** Disrupts the ensemble, and returns a function that repairs it. */
type Disruption = (release: ManagedRelease) => Promise<() => Promise<void>>;

export async function turnOffNodeOf(release: ManagedRelease, pod: string): ReturnType<Disruption> {
  const node = (await release.pods()).find(({ name }) => name === pod)?.node ?? '';
  onTestFinished(() => setNodePower(node, 'on'));
  await setNodePower(node, 'off');
  return async () => {
    await setNodePower(node, 'on');
    await waitForRecovery(release);
  };
}

export const DISRUPTIONS: Readonly<Record<string, Disruption>> = {
  "the loss of the leader's node": async (release) => turnOffNodeOf(release, (await release.leader()).name),
  "the loss of a follower's node": async (release) => turnOffNodeOf(release, await release.follower()),
  async "a drain of the leader's node"(release) {
    const { namespace } = release;
    const { node } = await release.leader();
    const uncordon = async () => void (await namespace.kubectl('uncordon', node));
    onTestFinished(uncordon);
    const members = '--pod-selector=app.kubernetes.io/name=zookeeper';
    await namespace.kubectl('drain', node, '--delete-emptydir-data', members);
    await uncordon();
    return () => waitForRecovery(release);
  },
  async 'a rolling restart'(release) {
    const uids = await release.uids();
    await release.namespace.kubectl('rollout', 'restart', 'statefulset/zk');
    await eventually(async () => expect(await release.listReplaced(uids)).toHaveLength(3));
    return () => waitForRecovery(release);
  },
};
