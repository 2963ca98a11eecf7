import { constants, fstatSync, ftruncateSync, openSync, readSync, writeSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { errorCode, tryOrUndefined } from '../../platform/errors.ts';
import { escapeControlChars } from '../../util/escape.ts';

/**
 * The file that a server locks while it uses the directory. The file is never deleted, so its existence means
 * nothing.
 */
export const LOCK_FILE = 'zk-entrypoint.lock';
const MAX_DESCRIPTION_BYTES = 512;

/** An open lock file. Child processes inherit the descriptor only if it is passed to them explicitly. */
export type LockFile = Readonly<ReturnType<typeof openLockFile>>;

export function openLockFile(directory: string) {
  const path = join(directory, LOCK_FILE);
  const descriptor = openForLocking(path);
  // Two paths can resolve to the same file, so the device and inode identify it.
  const { dev, ino } = fstatSync(descriptor);
  return { directory, path, descriptor, identity: `${dev}:${ino}` };
}

/**
 * Opens the lock file for writing, because NFS can lock only files that are open for writing (flock(2)). If
 * that is denied because another user owns the file, it is opened read-only, which is enough on a local file
 * system.
 */
function openForLocking(path: string): number {
  const flags = constants.O_RDWR | constants.O_CREAT | constants.O_NOFOLLOW;
  try {
    return openSync(path, flags, 0o644);
  } catch (error) {
    if (errorCode(error) !== 'EACCES') throw error;
    return openSync(path, constants.O_RDONLY);
  }
}

/**
 * Writes this process's host name, pid and the current time into the lock file. Another server that waits for
 * the lock shows this text in its messages. Failures are ignored, because the text is only informational.
 */
export function writeLockHolder({ descriptor }: LockFile): void {
  tryOrUndefined(() => {
    ftruncateSync(descriptor, 0);
    const lockedAt = new Date().toISOString();
    writeSync(descriptor, `started on ${hostname()} at ${lockedAt}, process ${process.pid}\n`, 0);
  });
}

/**
 * Reads the text in the lock file that describes the process holding the lock. On file systems where a lock
 * also blocks reads, such as SMB, a placeholder text is returned.
 */
export function readLockHolder({ descriptor }: LockFile): string {
  const buffer = Buffer.alloc(MAX_DESCRIPTION_BYTES);
  const bytesRead = tryOrUndefined(() => readSync(descriptor, buffer, 0, MAX_DESCRIPTION_BYTES, 0)) ?? 0;
  return escapeControlChars(buffer.toString('utf8', 0, bytesRead).trim()) || 'the lock holder is unknown';
}
