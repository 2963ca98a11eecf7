/** Tells ZooKeeper servers from the other workloads of a namespace. It looks only at what they run, never at their state. */
import { SERVER_COMMAND_PATTERN } from '../manifest/pods/command.ts';
import type { Pod } from './resources.ts';

/** A pod, or the pod template of a StatefulSet. */
interface Workload {
  readonly metadata: Pick<Pod['metadata'], 'labels'>;
  readonly spec: Pod['spec'];
}

export const APP_LABEL = 'app.kubernetes.io/name';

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

function isServer(container: Pod['spec']['containers'][number]): boolean {
  const { image, command, args, ports, env, livenessProbe, readinessProbe } = container;
  const commandLine = [...command, ...args].join(' ');
  return (
    (commandLine === '' ? SERVER_IMAGE.test(image) : SERVER_COMMAND_PATTERN.test(commandLine)) ||
    QUORUM_PORTS.every((port) => ports.some(({ containerPort }) => containerPort === port)) ||
    env.some(({ name }) => SERVER_VARIABLE.test(name)) ||
    [livenessProbe, readinessProbe].some((probe) => SERVER_PROBE.test(probe.exec.command.join(' ')))
  );
}

/** This is a guess. The members know who votes. */
export function looksLikeObservers({ containers }: Pod['spec'], statefulSet: string): boolean {
  return (
    containers.some(({ env }) => env.some(({ name }) => name === 'ZK_OBSERVER_OF')) ||
    /(^|-)observers?$/.test(statefulSet)
  );
}
