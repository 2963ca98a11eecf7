import { IMAGE_VOLUME } from '../config/settings/data-directories.ts';
import { createFinding, type Finding } from '../findings/finding.ts';
import type { Mount, Platform } from '../util/mounts.ts';

/** A data directory and the mount that contains it. */
export interface MountedDirectory {
  readonly path: string;
  readonly mount: Mount | undefined;
}

/**
 * Matches the source path of an anonymous volume, which the container runtime creates for an image's VOLUME
 * instruction. Docker, Podman and nerdctl name it with 64 hex digits. containerd's CRI plugin and CRI-O keep
 * it in the container's directory.
 *
 * The pattern is anchored at the end, because kind and minikube keep persistent volumes in subdirectories of
 * an anonymous volume of the node.
 */
const ANONYMOUS_VOLUME_PATTERN = /\/[0-9a-f]{64}\/(_data|volumes\/[0-9a-f]{64}|userdata\/mounts\/[^/]+)$/;

/**
 * Checks whether a mount is an anonymous volume. Such a volume belongs to one container, so a new container
 * starts empty.
 */
export function isAnonymousVolume(mount: Mount | undefined): boolean {
  return mount !== undefined && ANONYMOUS_VOLUME_PATTERN.test(mount.root);
}

/**
 * Checks whether the user has configured a mount. That excludes the root file system, and the anonymous
 * volume that the runtime creates for the VOLUME instruction of the zk-entrypoint image.
 */
export function isUserMount(mount: Mount | undefined): boolean {
  if (mount === undefined || mount.mountPoint === '/') return false;
  return !(mount.mountPoint === IMAGE_VOLUME && isAnonymousVolume(mount));
}

/** Reports data directories that would be lost with the container or the pod. */
export function checkMountPersistence(
  directories: readonly MountedDirectory[],
  platform: Platform,
): Finding[] {
  return directories.flatMap(({ path, mount }) => {
    const isAnonymous = isAnonymousVolume(mount);
    // Report ephemeral storage only inside a container. An anonymous volume also proves that this is a
    // container, which helps on btrfs or ZFS, where a container is mistaken for a plain host.
    const ephemeralStorage =
      mount && (platform !== 'machine' || isAnonymous) ? describeEphemeralStorage(mount) : undefined;
    if (ephemeralStorage === undefined) return [];
    // In Kubernetes, data in the container's root file system or in an anonymous volume is an error, because
    // every container restart loses it. All other cases are warnings, because ephemeral storage is useful for
    // experiments.
    const isLostOnRestart = platform === 'kubernetes' && (mount?.mountPoint === '/' || isAnonymous);
    return [
      createFinding(isLostOnRestart ? 'ZK-VOLUME-017' : 'ZK-VOLUME-018', {
        subject: path,
        problem: `the directory is in ${ephemeralStorage}, not on a persistent volume, so the data would be lost with the container or pod`,
        remedy:
          platform === 'kubernetes'
            ? 'mount a persistent volume (for example from a volumeClaimTemplate) at this directory or a parent, and check that the mountPath matches ZK_DATA_DIR or ZK_DATA_LOG_DIR'
            : `mount a named volume or a host directory at ${isAnonymous ? mount?.mountPoint : path}, or check the mount path if you have already mounted a volume`,
      }),
    ];
  });
}

/**
 * Describes storage that is deleted with the container or the pod. Returns undefined for persistent storage.
 */
function describeEphemeralStorage(mount: Mount): string | undefined {
  const { type, root, mountPoint } = mount;
  if (mountPoint === '/') return 'the container itself';
  if (isAnonymousVolume(mount)) return 'an anonymous volume of this container';
  if (type === 'tmpfs' || type === 'ramfs') return `memory (${type})`;
  return root.includes('/kubernetes.io~empty-dir/') ? 'an emptyDir' : undefined;
}
