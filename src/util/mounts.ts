const OVERLAY_FILE_SYSTEM_PATTERN = /^(overlay|aufs|fuse\.fuse-overlayfs|fuse-overlayfs)$/;

/** One line of /proc/self/mountinfo (proc_pid_mountinfo(5)). */
export interface Mount {
  /**
   * The directory of the source file system that is mounted (the "root" field of mountinfo). In a pod, this
   * path reveals the type of the volume, such as emptyDir.
   */
  readonly root: string;
  /** The mount point. */
  readonly mountPoint: string;
  /** The file system type. */
  readonly type: string;
}

/** Where this process runs: in Kubernetes, in another container, or directly on a machine. */
export type Platform = 'kubernetes' | 'container' | 'machine';

/** Parses the content of /proc/self/mountinfo, skipping malformed lines. */
export function parseMountInfo(mountinfo: string): Mount[] {
  return mountinfo.split('\n').flatMap((line) => {
    const [mountFields = '', fileSystemFields] = line.split(' - ');
    const [, , , root, point] = mountFields.split(' ');
    const [type] = fileSystemFields?.split(' ') ?? [];
    return root && point && type ? [{ root: unescapePath(root), mountPoint: unescapePath(point), type }] : [];
  });
}

/**
 * Detects the platform. Kubernetes sets KUBERNETES_SERVICE_HOST in every pod, and other containers have an
 * overlay root file system.
 */
export function classifyPlatform(mounts: readonly Mount[], kubernetesHost: string | undefined): Platform {
  if (kubernetesHost !== undefined && kubernetesHost !== '') return 'kubernetes';
  const rootMount = mounts.findLast(({ mountPoint }) => mountPoint === '/');
  return rootMount !== undefined && OVERLAY_FILE_SYSTEM_PATTERN.test(rootMount.type)
    ? 'container'
    : 'machine';
}

/**
 * Finds the mount that contains `path`, which must have no symbolic links. That is the mount with the longest
 * matching mount point. If several mounts share that mount point, the last one hides the others and is
 * returned.
 */
export function findMountForPath(mounts: readonly Mount[], path: string): Mount | undefined {
  const containingMounts = mounts.filter(
    ({ mountPoint }) => mountPoint === '/' || `${path}/`.startsWith(`${mountPoint}/`),
  );
  return containingMounts.toSorted((a, b) => a.mountPoint.length - b.mountPoint.length).at(-1);
}

/** Decodes the octal escapes that mountinfo uses for spaces and other special characters. */
function unescapePath(path: string): string {
  return path.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));
}
