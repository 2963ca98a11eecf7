import { IMAGE_DATA_DIRS } from '../../config/compat/detect.ts';
import { IMAGE_VOLUME } from '../../config/settings/data-directories.ts';
import { createFinding, type Finding } from '../../findings/finding.ts';
import { listAt, stringAt } from '../objects/yaml-value.ts';
import type { ResolvedWorkload } from '../pods/pods.ts';
import type { ResolvedPod } from '../pods/resolve-pod.ts';
import { EPHEMERAL_VOLUME_TYPES } from '../pods/volume-types.ts';
import { findVolume, isWithin } from '../pods/volumes.ts';

/** Reports data directories that are not on persistent storage. */
export function* checkDataVolumes(workload: ResolvedWorkload): Iterable<Finding> {
  const { title, container, pods } = workload;
  const [firstPod] = pods;
  if (firstPod === undefined) return;
  const mountPaths = listAt(container, 'volumeMounts').map((mount) => stringAt(mount, 'mountPath') ?? '');
  yield* checkDataLeftInOldContainer(workload, firstPod, { mounts: mountPaths, platform: 'kubernetes' });
  if (!firstPod.hasKnownDataDirs) return;
  const { dataDir, dataLogDir } = firstPod.resolution.settings;
  const unmountedPaths = new Set<string>();
  for (const [variable, path] of Object.entries({ ZK_DATA_DIR: dataDir, ZK_DATA_LOG_DIR: dataLogDir })) {
    const mountedVolume = findVolume(workload, path);
    // The zk-entrypoint image declares /var/lib/zookeeper as a VOLUME, so the container runtime creates an anonymous
    // volume there. If the user mounts a volume at a parent directory such as /var/lib, the anonymous volume hides it
    // and receives the data instead.
    const isHiddenByImageVolume =
      mountedVolume !== undefined &&
      isWithin(path, IMAGE_VOLUME) &&
      !isWithin(mountedVolume.mountedAt, IMAGE_VOLUME);
    const volume = isHiddenByImageVolume ? undefined : mountedVolume;
    if (volume === undefined) unmountedPaths.add(path);
    if (volume === undefined || EPHEMERAL_VOLUME_TYPES.includes(volume.type))
      yield createFinding('ZK-MANIFEST-014', {
        subject: `${title} volumeMounts (${variable})`,
        problem: volume
          ? `${path} is on the ${volume.type} volume ${volume.name}, so its data is lost when the pod is deleted`
          : `${path} is not on a volume, so its data is lost when the container restarts`,
        remedy: isHiddenByImageVolume
          ? `mount the volume at exactly ${IMAGE_VOLUME}, because the image declares an anonymous volume there, which hides a volume mounted at a parent directory`
          : 'mount a PVC from volumeClaimTemplates at the data directory or at a parent directory',
      });
  }
  // The API server rejects a mount of an undefined volume, and the corrected mount may hold the data.
  const areVolumesDefined = mountPaths.every((path) => findVolume(workload, path) !== undefined);
  if (unmountedPaths.size > 0 && areVolumesDefined)
    yield createFinding('ZK-VOLUME-017', {
      subject: `${title} volumeMounts`,
      problem: `the server refuses to start without a volume for ${[...unmountedPaths].join(' and ')}`,
      remedy: 'mount a PVC, or an emptyDir if the data may be lost',
    });
}

/**
 * Warns about data that would stay behind in the old container when the user switches to the zk-entrypoint image.
 *
 * Docker and containerd create an anonymous volume for each VOLUME that the old image declares, unless something is
 * mounted at exactly that path. A volume mounted at a parent directory therefore does not receive the data. Bitnami's
 * image declares no VOLUME.
 *
 * A data directory without any mount is reported only for Compose, which keeps anonymous volumes. Kubernetes discards
 * them with each container, so there a change of image loses no more data than any restart does.
 */
export function* checkDataLeftInOldContainer(
  { title, imageProfile }: Pick<ResolvedWorkload, 'title' | 'imageProfile'>,
  { variables, hasKnownDataDirs }: ResolvedPod,
  { mounts, platform }: { readonly mounts: readonly string[]; readonly platform: 'kubernetes' | 'compose' },
): Iterable<Finding> {
  if (imageProfile === undefined || !hasKnownDataDirs) return;
  const readVariable = (name: string) => variables.get(name)?.text.trim();
  const { data: imageDataDir, log: imageLogDir } = IMAGE_DATA_DIRS[imageProfile];
  const dataDirectories = [
    (imageProfile === 'docker-library' && readVariable('ZOO_DATA_DIR')) || imageDataDir,
    readVariable('ZOO_DATA_LOG_DIR') || imageLogDir,
  ];
  const strandedDirectories = [...new Set(dataDirectories)].filter((directory) => {
    const containingMounts = mounts.filter((mount) => isWithin(directory, mount.replace(/\/+$/, '')));
    const imageVolume =
      imageProfile !== 'bitnami' && [imageDataDir, imageLogDir].find((volume) => isWithin(directory, volume));
    if (containingMounts.length === 0) return platform === 'compose';
    return (
      imageVolume &&
      containingMounts.every((mount) => isWithin(imageVolume, mount) && !isWithin(mount, imageVolume))
    );
  });
  if (strandedDirectories.length > 0)
    yield createFinding('ZK-MANIFEST-033', {
      subject: `${title} volumes`,
      problem: `the data in ${strandedDirectories.join(' and ')} is not on a volume that the file declares, so it would stay behind in the old container`,
      remedy:
        'copy the data into a volume mounted at that path before you change the image, or replace the members of an ensemble one at a time so that each syncs from the others',
    });
}
