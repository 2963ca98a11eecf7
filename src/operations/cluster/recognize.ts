/** Tells ZooKeeper servers from the other workloads of a namespace. It looks only at what they run, never at their state. */
import { SERVER_COMMAND_PATTERN } from '../../manifest/pods/command.ts';
import type { Pod } from './resources.ts';

/** A pod, or the pod template of a StatefulSet. */
interface Workload {
  readonly metadata: Pick<Pod['metadata'], 'labels' | 'annotations'>;
  readonly spec: Pod['spec'];
}

type Container = Pod['spec']['containers'][number];

export const APP_LABEL = 'app.kubernetes.io/name';
const DEFAULT_CONTAINER = 'kubectl.kubernetes.io/default-container';

const SERVER_IMAGE = /(^|\/)(zk-entrypoint|zookeeper|cp-zookeeper)(:[^/]*|@.*)?$/;
const SERVER_PROBE = /\b(zk-live|zk-ready|zkOk\.sh|zookeeper-ready|zk-entrypoint (live|ready))\b/;
/** Clients have variables such as ZK_ENSEMBLE and ZOO_SERVERS too, but none of these. */
const SERVER_VARIABLE = /^(ZK_REPLICAS|ZK_OBSERVER_OF|ZOO_MY_ID|ZOO_SERVER_ID|ZOOKEEPER_SERVER_ID)$/;
const QUORUM_PORTS = [2888, 3888];

export function hasZooKeeperLabel({ metadata }: Workload): boolean {
  return metadata.labels[APP_LABEL] === 'zookeeper';
}

export function runsZooKeeper(workload: Workload): boolean {
  return hasZooKeeperLabel(workload) || workload.spec.containers.some(isServer);
}

function isServer(container: Container): boolean {
  const { image, command, args, ports, env, livenessProbe, readinessProbe } = container;
  const commandLine = [...command, ...args].join(' ');
  return (
    (commandLine === '' ? SERVER_IMAGE.test(image) : SERVER_COMMAND_PATTERN.test(commandLine)) ||
    QUORUM_PORTS.every((port) => ports.some(({ containerPort }) => containerPort === port)) ||
    env.some(({ name }) => SERVER_VARIABLE.test(name)) ||
    [livenessProbe, readinessProbe].some((probe) => SERVER_PROBE.test(probe.exec.command.join(' ')))
  );
}

/** Returns the container in which commands run, unless the user has `selected` one. A sidecar can come first, and can be kubectl's default too. */
export function findServerContainer(
  { metadata, spec: { containers } }: Workload,
  selected?: string,
): Container | undefined {
  const servers = containers.filter(isServer);
  const candidates = servers.length > 0 ? servers : containers;
  const findNamed = (name: string | undefined) => candidates.find((container) => container.name === name);
  return (
    containers.find(({ name }) => name === selected) ??
    findNamed(metadata.annotations[DEFAULT_CONTAINER]) ??
    findNamed('zookeeper') ??
    candidates[0]
  );
}

/** Records that container by the name of its pod, for each pod that has several. */
export function rememberContainers(containers: Map<string, string>, pods: readonly Pod[]): void {
  for (const pod of pods) {
    const container = pod.spec.containers.length > 1 ? findServerContainer(pod) : undefined;
    if (container === undefined) containers.delete(pod.metadata.name);
    else containers.set(pod.metadata.name, container.name);
  }
}

/** This is a guess. The members know who votes. */
export function looksLikeObservers({ containers }: Pod['spec'], statefulSet: string): boolean {
  return (
    containers.some(({ env }) => env.some(({ name }) => name === 'ZK_OBSERVER_OF')) ||
    /(^|-)observers?$/.test(statefulSet)
  );
}
