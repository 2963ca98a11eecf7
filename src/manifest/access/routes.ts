import { type KubernetesObject, type Labels, labelsAt } from '../objects/objects.ts';
import { listAt, stringAt, valueAt, type YamlValue } from '../objects/yaml-value.ts';
import type { ResolvedWorkload } from '../pods/pods.ts';
import { findRestriction, type Restriction } from './load-balancers.ts';

/** The type of the route through the node port of a load balancer, to which its restriction does not apply. */
export const BALANCER_NODE_PORT = 'node port, no restriction';

/** A way to a port, other than the pod's own address. */
export interface Route {
  /** The object that opens the route, such as `Service/zk`. */
  readonly title: string;
  /** The type of the Service, or else `BALANCER_NODE_PORT`, `externalIPs`, `hostPort` or `hostNetwork`. */
  readonly type: string;
  readonly restriction?: Restriction | undefined;
  /** True if a NetworkPolicy sees the address of the client, and not that of a node. */
  readonly keepsClientAddress?: boolean;
}

/** Returns the labels of each pod, including those that the StatefulSet controller adds. */
export function listPodLabels({ object, labels, pods }: ResolvedWorkload): Labels[] {
  if (object.kind === 'Pod') return [labelsAt(object.tree, 'metadata', 'labels')];
  if (object.kind !== 'StatefulSet') return [labels];
  return pods.map(
    ({ name }) =>
      new Map([
        ...labels,
        ['statefulset.kubernetes.io/pod-name', name],
        ['apps.kubernetes.io/pod-index', name.replace(/.*-/, '')],
      ]),
  );
}

export function listNeighbors({ object, objects }: ResolvedWorkload, kind: string): KubernetesObject[] {
  return objects.filter((other) => other.kind === kind && other.namespace === object.namespace);
}

export const isTcp = (port: YamlValue): boolean => (stringAt(port, 'protocol') ?? 'TCP') === 'TCP';

/** Returns the number of a port that is given by its number or by the name of a container port. */
export function resolvePort({ container }: ResolvedWorkload, port = ''): number {
  const named = listAt(container, 'ports').find((entry) => stringAt(entry, 'name') === port);
  return Number(stringAt(named, 'containerPort') ?? port);
}

export function listRoutes(workload: ResolvedWorkload, port: number): Route[] {
  const { title, pod, container } = workload;
  const podLabels = listPodLabels(workload);
  const selectsPod = ({ tree }: KubernetesObject) => {
    const selector = [...labelsAt(tree, 'spec', 'selector')];
    return (
      selector.length > 0 &&
      podLabels.some((labels) => selector.every(([key, value]) => labels.get(key) === value))
    );
  };
  const leadsToPort = (entry: YamlValue) =>
    isTcp(entry) && resolvePort(workload, stringAt(entry, 'targetPort') ?? stringAt(entry, 'port')) === port;
  const routes = listNeighbors(workload, 'Service')
    .filter(selectsPod)
    .flatMap((service) =>
      describeService(service, listAt(service.tree, 'spec', 'ports').filter(leadsToPort)),
    );
  if (valueAt(pod, 'hostNetwork') === true) return [...routes, { title, type: 'hostNetwork' }];
  const hasHostPort = listAt(container, 'ports').some(
    (entry) => Number(stringAt(entry, 'containerPort')) === port && Number(stringAt(entry, 'hostPort')) > 0,
  );
  return hasHostPort ? [...routes, { title, type: 'hostPort', keepsClientAddress: true }] : routes;
}

/** `entries` are the ports of the Service that lead to the pod's port. */
function describeService({ name, tree }: KubernetesObject, entries: readonly YamlValue[]): Route[] {
  const type = stringAt(tree, 'spec', 'type') ?? 'ClusterIP';
  if (type === 'ExternalName' || entries.length === 0) return [];
  const route = {
    title: `Service/${name}`,
    keepsClientAddress: stringAt(tree, 'spec', 'externalTrafficPolicy') === 'Local',
  };
  // Kubernetes keeps a node port that was allocated before the allocation was turned off.
  const hasNodePort =
    valueAt(tree, 'spec', 'allocateLoadBalancerNodePorts') !== false ||
    entries.some((entry) => Number(stringAt(entry, 'nodePort')) > 0);
  return [
    { ...route, type, restriction: findRestriction(tree) },
    ...(type === 'LoadBalancer' && hasNodePort ? [{ ...route, type: BALANCER_NODE_PORT }] : []),
    ...(listAt(tree, 'spec', 'externalIPs').length > 0 ? [{ ...route, type: 'externalIPs' }] : []),
  ];
}
