import {
  accessSync,
  existsSync,
  realpathSync,
  type Stats,
  type StatsFs,
  statfsSync,
  statSync,
} from 'node:fs';
import { dirname, relative } from 'node:path';
import { findMountForPath, type Mount, parseMountInfo } from '../../util/mounts.ts';
import { errorCode, tryOrUndefined } from '../errors.ts';
import { tryReadText } from './read.ts';

/**
 * Checks whether this process may access a path in the given mode, such as `constants.W_OK`. Returns
 * undefined if it may, and otherwise an error code such as EACCES.
 */
export function getAccessError(path: string, mode: number): string | undefined {
  try {
    accessSync(path, mode);
    return undefined;
  } catch (error) {
    return errorCode(error) ?? 'EACCES';
  }
}

/** Returns the stats of a regular file, or undefined if the path is missing or is not a regular file. */
export function statRegularFile(path: string): Stats | undefined {
  const stats = tryOrUndefined(() => statSync(path));
  return stats?.isFile() ? stats : undefined;
}

/** Returns the path itself if it exists, otherwise its closest existing ancestor. */
export function nearestExistingPath(path: string): string {
  return existsSync(path) || path === '/' ? path : nearestExistingPath(dirname(path));
}

/**
 * Resolves the symlinks in a path, so that the result can be compared with mount points. If the path does not
 * exist, its closest existing ancestor is resolved instead.
 */
export function resolveRealPath(directory: string): string {
  return realpathSync(nearestExistingPath(directory));
}

/** Checks whether two paths lead to one directory through links or mounts, or will once it has been created. */
export function isSameDirectory(one: string, other: string): boolean {
  const identify = (path: string) => {
    const existingPath = nearestExistingPath(path);
    // The time is compared too, because a network file system may use one inode number for several directories.
    const { dev, ino, ctimeNs } = statSync(existingPath, { bigint: true });
    return [dev, ino, ctimeNs, relative(existingPath, path)].join(':');
  };
  // A running server can change that time between two calls, so one of them is repeated.
  return (
    tryOrUndefined(() => {
      const [before, between, after] = [one, other, one].map(identify);
      return between === before || between === after;
    }) === true
  );
}

/** Returns the size and free space of the file system that contains the directory. */
export function readFileSystemSpace(directory: string) {
  return toFileSystemSpace(statfsSync(nearestExistingPath(directory)));
}

/**
 * Converts the result of statfs(2) to free bytes, total bytes and free inodes (`freeEntries`). The inode
 * count is omitted for file systems that do not report one, such as btrfs.
 */
export function toFileSystemSpace({ bavail, blocks, bsize, files, ffree }: StatsFs) {
  return {
    freeBytes: bavail * bsize,
    sizeBytes: blocks * bsize,
    ...(files === 0 ? {} : { freeEntries: ffree }),
  };
}

export function readMountTable(): Mount[] {
  return parseMountInfo(tryReadText('/proc/self/mountinfo') ?? '');
}

/** Checks whether a directory is on a mounted volume instead of the root file system. */
export function isOnMountedVolume(directory: string, resolvedPath = resolveRealPath(directory)): boolean {
  return (findMountForPath(readMountTable(), resolvedPath)?.mountPoint ?? '/') !== '/';
}

/**
 * Returns a string that changes when the file is modified or replaced, or undefined if the file is missing.
 */
export function getFileFingerprint(path: string): string | undefined {
  return tryOrUndefined(() => {
    const { dev, ino, size, mtimeMs, ctimeMs } = statSync(path);
    return [dev, ino, size, mtimeMs, ctimeMs].join(':');
  });
}
