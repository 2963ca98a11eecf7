import { IMAGE_VOLUME } from '../../config/settings/data-directories.ts';
import { createFinding, type Finding, type ProblemAndRemedy } from '../../findings/finding.ts';
import { listRequiredDirectories, WRITABLE_IMAGE_DIRECTORIES } from '../image-directories.ts';
import { hasValueAt, listAt, stringAt, stringsAt, valueAt } from '../objects/yaml-value.ts';
import type { ResolvedWorkload } from '../pods/pods.ts';
import { findVolume, isWithin } from '../pods/volumes.ts';

/** The volume types that Kubernetes always mounts read-only. */
const READ_ONLY_VOLUME_TYPES = ['configMap', 'secret', 'downwardAPI', 'projected', 'image'];

/** Reports the directories that the `start` command could not write to, as far as the manifest shows that. */
export function* checkPermissions(workload: ResolvedWorkload): Iterable<Finding> {
  const { title, pod: podSpec, pods } = workload;
  const [firstPod] = pods;
  if (!firstPod?.hasKnownDataDirs) return;
  const isMounted = (directory: string) => findVolume(workload, directory) !== undefined;
  for (const directory of listRequiredDirectories(firstPod.resolution, isMounted)) {
    const problemAndRemedy = explainUnwritable(workload, directory);
    if (problemAndRemedy !== undefined)
      yield createFinding('ZK-VOLUME-003', { subject: `${title} ${directory}`, ...problemAndRemedy });
  }
  const dataVolume = findVolume(workload, firstPod.resolution.settings.dataDir);
  // An init container may chown the volume, and so does zk-entrypoint if it starts as root.
  const mayGetAccess =
    hasValueAt(podSpec, 'securityContext', 'fsGroup') ||
    listAt(podSpec, 'initContainers').length > 0 ||
    readUserId(workload, 'runAsUser') === '0' ||
    /-root(@|$)/.test(stringAt(workload.container, 'image') ?? '');
  if (['claim', 'persistentVolumeClaim'].includes(dataVolume?.type ?? '') && !mayGetAccess)
    yield createFinding('ZK-MANIFEST-047', {
      subject: `${title} securityContext`,
      problem: `fsGroup is not set, so the server cannot start if root owns the volume ${dataVolume?.name}`,
      remedy: 'set fsGroup: 1000, unless the cluster assigns one, as OpenShift does',
    });
}

function explainUnwritable(workload: ResolvedWorkload, directory: string): ProblemAndRemedy | undefined {
  const volume = findVolume(workload, directory);
  if (volume !== undefined)
    return volume.isReadOnly || READ_ONLY_VOLUME_TYPES.includes(volume.type)
      ? {
          problem: `the directory is on the read-only volume ${volume.name}`,
          remedy: 'mount a writable volume there, or choose another directory',
        }
      : undefined;
  if (isWithin(directory, '/dev/shm')) return undefined;
  const isRootReadOnly = valueAt(workload.container, 'securityContext', 'readOnlyRootFilesystem') === true;
  if (isRootReadOnly && !isWithin(directory, IMAGE_VOLUME))
    return {
      problem: 'the directory is not on a volume, and readOnlyRootFilesystem is true',
      remedy: 'mount a volume there',
    };
  // Without runAsGroup, a uid that is not in the image's /etc/passwd gets group 0.
  const uid = readUserId(workload, 'runAsUser') ?? '1000';
  const groups = [
    readUserId(workload, 'runAsGroup') ?? '0',
    stringAt(workload.pod, 'securityContext', 'fsGroup'),
    ...stringsAt(workload.pod, 'securityContext', 'supplementalGroups'),
  ];
  const hasAccess = ['0', '1000'].includes(uid) || groups.includes('0');
  if (hasAccess || !WRITABLE_IMAGE_DIRECTORIES.some((path) => isWithin(directory, path))) return undefined;
  return {
    problem: `the directory belongs to uid 1000 and group 0, so uid ${uid} cannot write to it`,
    remedy: 'mount a volume there, or set runAsGroup: 0 in the securityContext',
  };
}

function readUserId(
  { container, pod }: ResolvedWorkload,
  key: 'runAsUser' | 'runAsGroup',
): string | undefined {
  return stringAt(container, 'securityContext', key) ?? stringAt(pod, 'securityContext', key);
}
