import type { VersionAssumption } from '../../config/sources.ts';
import { listAt, valueAt } from '../objects/yaml-value.ts';
import { getCommandLine } from './command.ts';
import { resolveContainerEnvironment } from './environment.ts';
import { type ResolvedPod, resolvePod } from './resolve-pod.ts';
import { appendMountedScripts, findVolume, readMountedFile } from './volumes.ts';
import { getMemoryLimit, type Workload } from './workload.ts';

export interface ResolvedWorkload extends Workload {
  readonly pods: readonly ResolvedPod[];
}

/**
 * The maximum number of pods to check. Server ids go up to 255, so further pods cannot be members. A larger StatefulSet
 * is still reported, because the last checked pod gets an error for its out-of-range id (ZK-IDENTITY-002).
 */
const MAX_PODS = 256;

/**
 * Returns the pod names of a workload. For a StatefulSet, these are the real names (Kubernetes docs, "Ordinal index").
 * Pods of other workloads have random names, so the result is only the name of the workload.
 */
export function listPodNames({ object, firstOrdinal, replicas }: Workload): string[] {
  if (object.kind !== 'StatefulSet') return [object.name];
  const podCount = Math.min(replicas, MAX_PODS);
  return Array.from({ length: podCount }, (_, index) => `${object.name}-${firstOrdinal + index}`);
}

/** Resolves the configuration that the `start` command would use in each pod of a workload. */
export async function resolvePods(
  workload: Workload,
  versionAssumption: VersionAssumption,
): Promise<ResolvedWorkload> {
  const pods: ResolvedPod[] = [];
  const { title, container, imageProfile, pod } = workload;
  // Init containers are included because they may write zoo.cfg.
  const commandLines = [container, ...listAt(pod, 'initContainers')].map((podContainer) =>
    appendMountedScripts({ ...workload, container: podContainer ?? null }, getCommandLine(podContainer)),
  );
  for (const name of listPodNames(workload)) {
    const podDescription = {
      ...resolveContainerEnvironment({ ...workload, podName: name }, commandLines[0]),
      title,
      name,
      line: commandLines.join('\n'),
      imageProfile,
      hostName: getHostName(workload, name),
      memoryLimit: getMemoryLimit(workload),
      isMounted: (directory: string) => findVolume(workload, directory) !== undefined,
      readMountedFile: (path: string) => readMountedFile(workload, path),
    };
    pods.push(await resolvePod(podDescription, versionAssumption));
  }
  return { ...workload, pods };
}

/**
 * Returns the host name that a pod would have. For a StatefulSet, the headless Service provides the domain (Kubernetes
 * docs, "Stable Network ID"). With hostNetwork, a pod has the host name of its node, for which `node` is a placeholder.
 */
function getHostName({ object, serviceName, pod }: Workload, name: string): string {
  if (valueAt(pod, 'hostNetwork') === true) return 'node';
  // The name of a Deployment's pod ends in a random suffix. `-pod` stands in for that suffix, so that the number in a
  // Deployment name such as zookeeper-1 is not mistaken for a pod ordinal.
  if (object.kind !== 'StatefulSet') return `${name}-pod`;
  return serviceName === '' ? name : `${name}.${serviceName}.${object.namespace}.svc.cluster.local`;
}
