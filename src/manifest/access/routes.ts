import { type KubernetesObject, type Labels, labelsAt } from '../objects/objects.ts';
import { listAt, stringAt, stringsAt, valueAt, type YamlValue } from '../objects/yaml-value.ts';
import type { ResolvedWorkload } from '../pods/pods.ts';

/** A way to a port, other than the pod's own address. */
export interface Route {
  /** The object that opens the route, such as `Service/zk`. */
  readonly title: string;
  /** The type of the Service, or else `externalIPs`, `hostPort` or `hostNetwork`. */
  readonly type: string;
  /** What the Service declares to limit its clients. It has an effect only on a load balancer. */
  readonly restriction?: string | undefined;
  /** True if a NetworkPolicy sees the address of the client, and not that of a node. */
  readonly keepsClientAddress?: boolean;
}

/** Matches `key=value` for the annotations with which the common clouds keep a load balancer off the internet. */
const INTERNAL_ANNOTATION_PATTERN =
  /(load-balancer-internal|internal-load-balancer|load-balancer\/internal|load-balancer-private|disable-public-network)=(?!false$).|(load-?balancer-(type|scheme|address-type|network)|cloud-provider-ip-type)=(internal|intranet|private)$|internal-subnetid=./i;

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

/** Checks whether CIDR ranges cover all of IPv4 or IPv6. */
export function coversEveryAddress(ranges: readonly string[]): boolean {
  return (
    ranges.some((range) => range.endsWith('/0')) ||
    ['0.0.0.0/1', '128.0.0.0/1'].every((half) => ranges.includes(half))
  );
}

export function listRoutes(workload: ResolvedWorkload, port: number): Route[] {
  const { title, pod, container } = workload;
  const podLabels = listPodLabels(workload);
  const leadsToPort = ({ tree }: KubernetesObject) => {
    const selector = [...labelsAt(tree, 'spec', 'selector')];
    return (
      selector.length > 0 &&
      podLabels.some((labels) => selector.every(([key, value]) => labels.get(key) === value)) &&
      listAt(tree, 'spec', 'ports')
        .filter(isTcp)
        .some(
          (entry) => resolvePort(workload, stringAt(entry, 'targetPort') ?? stringAt(entry, 'port')) === port,
        )
    );
  };
  const routes = listNeighbors(workload, 'Service').filter(leadsToPort).flatMap(describeService);
  if (valueAt(pod, 'hostNetwork') === true) return [...routes, { title, type: 'hostNetwork' }];
  const hasHostPort = listAt(container, 'ports').some(
    (entry) => Number(stringAt(entry, 'containerPort')) === port && Number(stringAt(entry, 'hostPort')) > 0,
  );
  return hasHostPort ? [...routes, { title, type: 'hostPort', keepsClientAddress: true }] : routes;
}

function describeService({ name, tree }: KubernetesObject): Route[] {
  const type = stringAt(tree, 'spec', 'type') ?? 'ClusterIP';
  if (type === 'ExternalName') return [];
  const route = {
    title: `Service/${name}`,
    keepsClientAddress: stringAt(tree, 'spec', 'externalTrafficPolicy') === 'Local',
  };
  return [
    { ...route, type, restriction: describeRestriction(tree) },
    ...(listAt(tree, 'spec', 'externalIPs').length > 0 ? [{ ...route, type: 'externalIPs' }] : []),
  ];
}

function describeRestriction(service: YamlValue): string | undefined {
  const annotations = [...labelsAt(service, 'metadata', 'annotations')];
  const [, annotatedRanges = ''] =
    annotations.find(([key]) => /\/(load-balancer-source-ranges|azure-allowed-ip-ranges)$/.test(key)) ?? [];
  const ranges: string[] =
    (stringsAt(service, 'spec', 'loadBalancerSourceRanges').join() || annotatedRanges).match(/[^\s,]+/g) ??
    [];
  if (ranges.length > 0 && !coversEveryAddress(ranges)) return `only ${ranges.join(', ')}`;
  return annotations.some((entry) => INTERNAL_ANNOTATION_PATTERN.test(entry.join('=')))
    ? 'internal'
    : undefined;
}
