import { chownSync, closeSync, constants, fstatSync, mkdirSync, openSync, readlinkSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import type { UserIds } from '../../util/user-ids.ts';
import { errorCode } from '../errors.ts';
import { listDirectory, withDescriptor } from './read.ts';

/**
 * Thrown for a path that is not safe to chown. The message has no subject (for example "is a symbolic link"),
 * because the caller puts the path in front of it.
 */
export class UnsafeChownError extends Error {
  readonly path: string;
  constructor(path: string, problem: string) {
    super(problem);
    this.path = path;
  }
}

/**
 * Recursively chowns a directory to the given user, unless that user already owns it. A missing directory is
 * created only if the user lacks permission to create it later. All access goes through file descriptors, so
 * that replacing an entry with a symlink during the walk cannot redirect the chown.
 *
 * If the user owns the directory, only the entries `recheckedNames` are chowned, except for files with hard links.
 * @throws UnsafeChownError for an untrusted symlink or a hard-linked file, or the error of a system call.
 */
export function chownTree(path: string, account: UserIds, recheckedNames: readonly string[] = []): void {
  const directoryDescriptor = openPath(path, account);
  if (directoryDescriptor === undefined) return;
  withDescriptor(directoryDescriptor, () => {
    const stats = fstatSync(directoryDescriptor);
    if (!stats.isDirectory()) return;
    const walk = { account, deviceId: stats.dev, isRecheck: stats.uid === account.uid };
    if (walk.isRecheck) chownChildren(directoryDescriptor, path, recheckedNames, walk);
    else chownEntry(directoryDescriptor, path, walk);
  });
}

interface Walk {
  readonly account: UserIds;
  readonly deviceId: number;
  readonly isRecheck: boolean;
}

/**
 * Flags that open a descriptor for a path without reading it or following a symlink (open(2)). The octal
 * number is O_PATH, for which Node has no constant.
 */
const O_PATH_NOFOLLOW = 0o10_000_000 | constants.O_NOFOLLOW;

/**
 * Returns the /proc path of a descriptor. It refers to the same file even after a rename or replacement
 * (proc_pid_fd(5)).
 */
function getDescriptorPath(descriptor: number): string {
  return `/proc/self/fd/${descriptor}`;
}

/**
 * Opens an absolute path one component at a time, starting at `/`. Returns undefined if the path does not
 * exist and the given user has permission to create it later.
 */
function openPath(path: string, account: UserIds): number | undefined {
  if (path === '/') return openSync(path, O_PATH_NOFOLLOW);
  const parentDescriptor = openPath(dirname(path), account);
  if (parentDescriptor === undefined) return undefined;
  return withDescriptor(parentDescriptor, () => {
    const entryPath = `${getDescriptorPath(parentDescriptor)}/${basename(path)}`;
    const { uid, gid, mode } = fstatSync(parentDescriptor);
    const entryDescriptor = openEntry(entryPath);
    if (entryDescriptor === undefined) {
      // Select the owner, group or other permission bits, whichever apply to the user. Creating an entry
      // needs write and execute permission (3) on the parent directory.
      const permissions = mode >> (account.uid === uid ? 6 : account.gid === gid ? 3 : 0);
      if ((permissions & 3) === 3) return undefined;
      mkdirSync(entryPath);
      return openEntry(entryPath);
    }
    if (!fstatSync(entryDescriptor).isSymbolicLink()) return entryDescriptor;
    closeSync(entryDescriptor);
    // Follow a symlink only if no user except root can write to its directory. Checking the mode is enough,
    // because write access that an ACL grants also sets the group write bit (acl(5)).
    if (uid !== 0 || (mode & 0o022) !== 0)
      throw new UnsafeChownError(path, 'is a symbolic link that a user other than root may have created');
    return openPath(
      resolve(readlinkSync(getDescriptorPath(parentDescriptor)), readlinkSync(entryPath)),
      account,
    );
  });
}

function openEntry(entryPath: string): number | undefined {
  try {
    return openSync(entryPath, O_PATH_NOFOLLOW);
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return undefined;
    throw error;
  }
}

/**
 * Chowns a file, or a directory with all its contents. A directory is chowned last. If the walk is
 * interrupted, the top directory therefore still has its old owner, and the next startup repeats the walk.
 */
function chownEntry(entryDescriptor: number, path: string, walk: Walk): void {
  const { account, deviceId, isRecheck } = walk;
  const stats = fstatSync(entryDescriptor);
  // Do not descend into other file systems that are mounted below the directory.
  if (stats.dev !== deviceId) return;
  if (stats.isDirectory()) {
    const names = listDirectory(getDescriptorPath(entryDescriptor)).map(({ name }) => name);
    chownChildren(entryDescriptor, path, names, walk);
    // A needless chown would change the ctime, by which a recorded load failure is recognized.
    if (isRecheck && stats.uid === account.uid) return;
  } else if (!stats.isFile() || stats.uid === account.uid || (isRecheck && stats.nlink > 1)) return;
  else if (stats.nlink > 1)
    // Refuse to chown a file with several hard links. Its other links can be anywhere on the file system, so
    // it could be a system file.
    throw new UnsafeChownError(path, `belongs to uid ${stats.uid} and has ${stats.nlink} hard links`);
  chownSync(getDescriptorPath(entryDescriptor), account.uid, account.gid);
}

function chownChildren(
  directoryDescriptor: number,
  path: string,
  names: readonly string[],
  walk: Walk,
): void {
  for (const name of names) {
    const childDescriptor = openEntry(`${getDescriptorPath(directoryDescriptor)}/${name}`);
    if (childDescriptor !== undefined)
      withDescriptor(childDescriptor, () => chownEntry(childDescriptor, `${path}/${name}`, walk));
  }
}
