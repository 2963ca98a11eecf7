import type { Platform } from '../util/mounts.ts';
import { selectPlatformAdvice } from '../util/platform-advice.ts';
import { systemErrors } from '../util/system-errors.ts';
import type { UserIds } from '../util/user-ids.ts';

/**
 * Searches another program's output for a known operating system error, such as "No space left on device",
 * and returns advice for fixing it.
 */
export function findSystemErrorRemedy(output: string): string | undefined {
  return Object.values(systemErrors).find(
    ([, , strerror]) => strerror !== undefined && output.includes(strerror),
  )?.[1];
}

export interface WriteErrorContext extends UserIds {
  /** The errno code, such as ENOSPC, if there is one. */
  readonly errorCode: string | undefined;
  /** The uid that owns the path, if it is known. */
  readonly owner?: number | undefined;
  /** True if the path is part of the image, and not on a volume. */
  readonly isInImage?: boolean;
}

/** Returns advice for fixing a failed write to a path, based on the error code and on who owns the path. */
export function suggestWriteRemedy(
  { errorCode, uid, gid, owner, isInImage }: WriteErrorContext,
  platform: Platform,
): string {
  const [, remedy] = systemErrors[errorCode ?? ''] ?? [];
  if (remedy !== undefined) return remedy;
  if (errorCode !== 'EACCES' && errorCode !== 'EPERM')
    return 'remove the file or directory at that path, or choose another path';
  if (platform === 'machine') return `make it writable for uid ${uid}, gid ${gid}, or choose another path`;
  // If even root cannot write, the container lacks a Linux capability, so advice about groups would not help.
  if (uid === 0)
    return selectPlatformAdvice(platform, {
      kubernetes: "run as the ZooKeeper user (set runAsUser and fsGroup in the pod's securityContext)",
      docker:
        'run the container as the owner of the path (set user: in the Compose file), or do not drop the CHOWN capability',
    });
  // Do not suggest fsGroup for a path inside the image, because fsGroup affects only volumes. The directories
  // that the zk-entrypoint image prepares are writable by group 0.
  if (isInImage && owner !== 0)
    return selectPlatformAdvice(platform, {
      kubernetes: 'mount an emptyDir there, or set runAsGroup: 0 in the securityContext',
      docker: `run with group 0 (user: "${uid}:0" in Compose), or mount a writable directory at that path`,
    });
  return selectPlatformAdvice(platform, {
    kubernetes: isInImage
      ? 'mount a volume at that path, or choose a path on a volume'
      : `make it writable for uid ${uid}, gid ${gid}, for example with fsGroup: ${gid} in the securityContext`,
    docker: suggestDockerOwnershipRemedy(uid, owner, isInImage),
  });
}

/**
 * Returns advice on how a Docker container that runs as `uid` can get write access to a volume that
 * `ownerUid` owns.
 */
export function suggestDockerOwnershipRemedy(
  uid: number,
  ownerUid: number | undefined,
  isInImage = false,
): string {
  const runAsRootAdvice =
    'add user: root to the Compose service, or use the image tag that ends in -root, so that zk-entrypoint chowns the directory and drops privileges';
  if (isInImage) return runAsRootAdvice;
  return ownerUid === undefined || ownerUid === 0 || ownerUid === uid
    ? `${runAsRootAdvice}; alternatively, run chown -R ${uid} on the host directory`
    : `add user: "${ownerUid}" to the Compose service to run as the directory's owner; alternatively, ${runAsRootAdvice}`;
}
