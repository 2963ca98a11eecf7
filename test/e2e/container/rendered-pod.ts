import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { findKubernetesObject, type KubernetesObject } from '../../../src/manifest/objects/objects.ts';
import {
  countAt,
  listAt,
  stringAt,
  valueAt,
  type YamlValue,
} from '../../../src/manifest/objects/yaml-value.ts';
import { readDataEntries, resolveContainerEnvironment } from '../../../src/manifest/pods/environment.ts';
import { engine, type Network, runEngine } from '../../support/container-engine.ts';
import type { PodContainerSpec } from './pod.ts';

/** A pod that Kubernetes would create from rendered manifests. */
interface RenderedPod {
  readonly objects: readonly KubernetesObject[];
  /** The object that defines the pod: a StatefulSet, or a standalone Pod. */
  readonly workload: KubernetesObject;
  readonly podName: string;
  /** The DNS domain of the pod, without its hostname. */
  readonly domain: string;
}

/** Lists the pods of a StatefulSet, based on its `replicas` and `ordinals.start`. */
export function listStatefulSetPods(
  objects: readonly KubernetesObject[],
  workload: KubernetesObject,
): RenderedPod[] {
  const firstOrdinal = countAt(workload.tree, 0, 'spec', 'ordinals', 'start');
  const service = stringAt(workload.tree, 'spec', 'serviceName') ?? '';
  return Array.from({ length: countAt(workload.tree, 1, 'spec', 'replicas') }, (_, index) => ({
    objects,
    workload,
    podName: `${workload.name}-${firstOrdinal + index}`,
    domain: `${service}.${workload.namespace}.svc.cluster.local`,
  }));
}

const getPodSpec = ({ workload: { kind, tree } }: RenderedPod): YamlValue =>
  kind === 'Pod' ? valueAt(tree, 'spec') : valueAt(tree, 'spec', 'template', 'spec');

const getFirstContainer = (pod: RenderedPod): YamlValue => listAt(getPodSpec(pod), 'containers')[0];

/**
 * Translates a pod from the rendered manifests into container options. No value is hard-coded here, so that the tests
 * exercise the manifests.
 */
export async function buildPodContainerSpec(pod: RenderedPod, network: Network): Promise<PodContainerSpec> {
  const container = getFirstContainer(pod);
  const { variables, findings } = resolveContainerEnvironment({
    ...pod,
    object: pod.workload,
    container: container as object,
  });
  if (findings.length > 0) throw new Error(findings.map(({ problem }) => problem).join('\n'));
  const mounts = await Promise.all(
    listAt(container, 'volumeMounts').map((mount) => buildMountFlags(mount, { pod, network })),
  );
  return {
    host: pod.podName,
    domain: pod.domain,
    variables: Object.fromEntries([...variables].map(([name, { text }]) => [name, text])),
    flags: [...buildSecurityFlags(pod, container), ...buildLimitFlags(container), ...mounts.flat()],
    image: stringAt(container, 'image') ?? '',
    command: [...listAt(container, 'command'), ...listAt(container, 'args')].map(String),
  };
}

/**
 * The flags for a read-only root file system. By default Podman would mount a writable tmpfs on /tmp and other
 * directories, which Kubernetes does not do.
 */
const READ_ONLY_FLAGS = ['--read-only', ...(engine.endsWith('podman') ? ['--read-only-tmpfs=false'] : [])];

function buildSecurityFlags(pod: RenderedPod, container: YamlValue): string[] {
  const podContext = valueAt(getPodSpec(pod), 'securityContext');
  const containerContext = valueAt(container, 'securityContext');
  const getEffective = (key: string) => stringAt(containerContext, key) ?? stringAt(podContext, key);
  const [user, group, fsGroup] = ['runAsUser', 'runAsGroup', 'fsGroup'].map(getEffective);
  return [
    ...(user === undefined ? [] : ['--user', group === undefined ? user : `${user}:${group}`]),
    ...(fsGroup === undefined ? [] : ['--group-add', fsGroup]),
    ...(valueAt(containerContext, 'readOnlyRootFilesystem') === true ? READ_ONLY_FLAGS : []),
    ...(valueAt(containerContext, 'allowPrivilegeEscalation') === false
      ? ['--security-opt', 'no-new-privileges']
      : []),
    ...listAt(containerContext, 'capabilities', 'drop').flatMap((capability) => [
      '--cap-drop',
      String(capability),
    ]),
  ];
}

/**
 * Returns the container flags for the memory limit. The CPU limit is left out, because it would slow the tests down and
 * no assertion needs it.
 */
function buildLimitFlags(container: YamlValue): string[] {
  const [, number, unit] =
    /^(\d+)([MG])i$/.exec(stringAt(container, 'resources', 'limits', 'memory') ?? '') ?? [];
  return number === undefined ? [] : ['--memory', `${number}${unit?.toLowerCase()}`];
}

async function buildMountFlags(
  mount: YamlValue,
  { pod, network }: { pod: RenderedPod; network: Network },
): Promise<string[]> {
  const name = stringAt(mount, 'name') ?? '';
  const path = stringAt(mount, 'mountPath') ?? '';
  const volume = listAt(getPodSpec(pod), 'volumes').find((entry) => stringAt(entry, 'name') === name);
  if (volume === undefined) return ['-v', `${await createClaimVolume(name, { pod, network })}:${path}`];
  if (valueAt(volume, 'emptyDir') !== undefined)
    return ['-v', `${createEmptyDir(name, { pod, network })}:${path}`];
  return ['-v', `${writeProjectedVolume(volume, { pod, network })}:${path}:ro`];
}

/**
 * Creates the directory for an emptyDir volume. Like the kubelet, this makes it world-writable:
 * https://kubernetes.io/docs/concepts/storage/volumes/#emptydir
 */
function createEmptyDir(name: string, { pod, network }: { pod: RenderedPod; network: Network }): string {
  const volumeDir = join(network.directory, `${pod.podName}-${name}`);
  mkdirSync(volumeDir, { recursive: true });
  chmodSync(volumeDir, 0o777);
  return volumeDir;
}

/**
 * Creates the volume for a PVC and applies fsGroup as the kubelet does (see "Configure volume permission and
 * ownership change" in the Kubernetes documentation).
 */
async function createClaimVolume(
  name: string,
  { pod, network }: { pod: RenderedPod; network: Network },
): Promise<string> {
  const templates = listAt(pod.workload.tree, 'spec', 'volumeClaimTemplates');
  if (!templates.some((entry) => stringAt(entry, 'metadata', 'name') === name))
    throw new Error(`the volume ${name} is not defined`);
  const volume = `${network.name}-${name}-${pod.podName}`;
  const fsGroup = stringAt(getPodSpec(pod), 'securityContext', 'fsGroup');
  const image = stringAt(getFirstContainer(pod), 'image') ?? '';
  await runEngine(
    ...['run', '--rm', '--user', '0', '-v', `${volume}:/volume`, '--entrypoint', 'sh', image],
    ...[
      '-c',
      `chown 0:${fsGroup} /volume && chmod 2770 /volume && chgrp -R ${fsGroup} /volume && chmod -R g+rwX /volume`,
    ],
  );
  return volume;
}

/** Writes the Secrets of a projected volume to a directory, and returns its path. */
function writeProjectedVolume(
  volume: YamlValue,
  { pod, network }: { pod: RenderedPod; network: Network },
): string {
  const volumeDir = join(network.directory, `${pod.podName}-${stringAt(volume, 'name')}`);
  for (const source of listAt(volume, 'projected', 'sources')) {
    const name = stringAt(source, 'secret', 'name') ?? '';
    const secret = findKubernetesObject(pod.objects, {
      kind: 'Secret',
      name,
      namespace: pod.workload.namespace,
    });
    if (secret === undefined) throw new Error(`the Secret ${name} was not rendered`);
    for (const [key, text] of readDataEntries(secret.tree)) {
      const file = join(volumeDir, key);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, text, { mode: 0o644 });
    }
  }
  return volumeDir;
}
