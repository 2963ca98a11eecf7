import { type KubernetesObject, labelsAt } from '../objects/objects.ts';
import { countAt, listAt, stringAt, valueAt, type YamlValue } from '../objects/yaml-value.ts';
import { detectOtherImage, resolveImage, startsZooKeeperServer } from './command.ts';

export type Workload = NonNullable<ReturnType<typeof toWorkload>>;

/**
 * Matches the Kubernetes kinds that can run a ZooKeeper server. Jobs are left out because they run tools and not
 * servers. Custom resources are left out because their schema is unknown.
 */
export const WORKLOAD_KINDS =
  /^(StatefulSet|Deployment(Config)?|ReplicaSet|ReplicationController|DaemonSet|Pod)$/;

/**
 * Describes the ZooKeeper workload that a Kubernetes object defines. The result is undefined if none of the object's
 * containers starts ZooKeeper. `objects` holds all objects in the checked files.
 */
export function toWorkload(object: KubernetesObject, objects: readonly KubernetesObject[]) {
  const podSpec = valueAt(object.tree, 'spec', ...(object.kind === 'Pod' ? [] : ['template', 'spec']));
  const container = listAt(podSpec, 'containers').find(startsZooKeeperServer);
  if (container === undefined || !WORKLOAD_KINDS.test(object.kind)) return undefined;
  return {
    object,
    objects,
    title: `${object.kind}/${object.name}`,
    replicas: countAt(object.tree, 1, 'spec', 'replicas'),
    firstOrdinal: countAt(object.tree, 0, 'spec', 'ordinals', 'start'),
    serviceName: stringAt(object.tree, 'spec', 'serviceName') ?? '',
    /** True if each pod is created only after the previous one is ready, which is the default for a StatefulSet. */
    isOrderedReady:
      object.kind === 'StatefulSet' && stringAt(object.tree, 'spec', 'podManagementPolicy') !== 'Parallel',
    labels: labelsAt(object.tree, 'spec', 'template', 'metadata', 'labels'),
    pod: podSpec,
    container,
    /**
     * Which other ZooKeeper image the container uses, if any, such as Bitnami's. The container is then checked as if it
     * used the zk-entrypoint image.
     */
    imageProfile: detectOtherImage(container),
  };
}

/** Checks whether the pod has other long-running containers. They share its IP address, so they may listen on any port. */
export function hasSidecars({ pod: podSpec }: Workload): boolean {
  const hasNativeSidecar = listAt(podSpec, 'initContainers').some(
    (container) => stringAt(container, 'restartPolicy') === 'Always',
  );
  return listAt(podSpec, 'containers').length > 1 || hasNativeSidecar;
}

export function getMemoryLimit({ pod: podSpec, container }: Workload): string | undefined {
  const readLimit = (tree: YamlValue) => stringAt(tree, 'resources', 'limits', 'memory');
  return readLimit(container) ?? readLimit(podSpec);
}

/** Applies --image: returns a copy of the object in which the listed images are replaced with the zk-entrypoint image. */
export function applyImageOverrides(object: KubernetesObject, images: readonly string[]): KubernetesObject {
  const tree = structuredClone(object.tree);
  const podSpec = valueAt(tree, 'spec', ...(object.kind === 'Pod' ? [] : ['template', 'spec']));
  for (const container of listAt(podSpec, 'containers')) {
    const image = stringAt(container, 'image');
    if (image !== undefined) Object.assign(container as object, { image: resolveImage(image, images) });
  }
  return { ...object, tree };
}
