import { closeSync, constants } from 'node:fs';
import { join } from 'node:path';
import { createFinding, type Finding, formatProblem } from '../../findings/finding.ts';
import { monotonicMs } from '../../platform/clock.ts';
import { describeErrno, tryOrUndefined } from '../../platform/errors.ts';
import { tryLockFiles, unlockFiles, waitForFileLock } from '../../platform/fs/flock.ts';
import { getAccessError } from '../../platform/fs/paths.ts';
import { makeDirectory } from '../../platform/fs/write.ts';
import type { DataDirs } from '../data-files.ts';
import { LOCK_FILE, type LockFile, openLockFile, readLockHolder, writeLockHolder } from './lock-file.ts';

export const ONE_SERVER_PER_VOLUME_REMEDY =
  'stop the other server, or give each server its own volume, because two servers on one volume lose acknowledged writes';

/**
 * The data directories, as a type that proves that this process holds the volume lock. Only this module can
 * create an instance. Every function that moves or deletes ZooKeeper's files requires one, so it cannot be
 * called without the lock.
 */
class LockedVolume implements DataDirs {
  readonly #directories: DataDirs;

  constructor(directories: DataDirs) {
    this.#directories = directories;
  }

  get dataDir(): string {
    return this.#directories.dataDir;
  }

  get dataLogDir(): string {
    return this.#directories.dataLogDir;
  }
}

export type { LockedVolume };

export interface LockOptions {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  /** Called with a log message when another process holds the lock, before the wait for that lock begins. */
  onBusy(message: string): Promise<unknown>;
}

/**
 * Locks the data directory and the transaction log directory until this process and the JVM have exited. The JVM inherits the lock, so
 * the volume stays locked even if the supervisor is killed.
 */
export class VolumeLock {
  descriptors: readonly number[] = [];
  /**
   * The locked directories, once `acquire` has succeeded. On a file system without lock support, `acquire`
   * also succeeds, but returns the warning ZK-VOLUME-032.
   */
  volume: LockedVolume | undefined;

  /**
   * Creates the data directories and locks them. Returns an error if another process still holds a lock after
   * the timeout.
   */
  async acquire(directories: DataDirs, { timeoutMs, signal, onBusy }: LockOptions): Promise<Finding[]> {
    const { files, findings } = openLockFiles(directories);
    const deadlineMs = monotonicMs() + timeoutMs;
    // First try to take the locks of both directories without waiting. Two processes that start together may
    // each get one lock. To avoid a deadlock, a process that fails releases its locks, and then waits for
    // them one at a time in a fixed order.
    const lockAllResult = await tryLockFiles(files.map(({ descriptor }) => descriptor));
    if (lockAllResult !== 'locked') await unlockFiles(files.map(({ descriptor }) => descriptor));
    for (const file of files) {
      const { descriptor, directory: subject } = file;
      let lockResult = lockAllResult === 'locked' ? lockAllResult : await tryLockFiles([descriptor]);
      if (lockResult === 'held') {
        const inUseMessage = `the directory is used by another server (${readLockHolder(file)})`;
        const timeoutSeconds = timeoutMs / 1_000;
        await onBusy(
          `${formatProblem({ subject, problem: inUseMessage })}; waiting up to ${timeoutSeconds} s for that server to exit`,
        );
        lockResult = await waitForFileLock(descriptor, { signal, timeoutMs: deadlineMs - monotonicMs() });
        if (signal.aborted) return [];
        const problem = `${inUseMessage}, which did not exit within ${timeoutSeconds} s`;
        if (lockResult === 'held')
          return [createFinding('ZK-VOLUME-031', { subject, problem, remedy: ONE_SERVER_PER_VOLUME_REMEDY })];
      }
      if (lockResult === 'locked') writeLockHolder(file);
      else findings.push(createLockFailureWarning(file.path, lockResult.problem));
      this.descriptors = [...this.descriptors, descriptor];
    }
    this.volume = new LockedVolume(directories);
    return findings;
  }

  /**
   * Releases the locks. Exiting is not enough, because a leftover child process of the JVM may have inherited
   * the descriptors.
   */
  async release(): Promise<void> {
    this.volume = undefined;
    await unlockFiles(this.descriptors);
  }
}

/**
 * Locks the volume, runs `action` and unlocks the volume again. Does nothing if another process holds the
 * lock, or if the file system does not support locks.
 */
export async function runIfUnlocked(
  directories: DataDirs,
  action: (volume: LockedVolume) => unknown,
): Promise<void> {
  const { files, findings } = openLockFiles(directories);
  const descriptors = files.map(({ descriptor }) => descriptor);
  try {
    const isLocked =
      findings.length === 0 && files.length > 0 && (await tryLockFiles(descriptors)) === 'locked';
    if (isLocked) action(new LockedVolume(directories));
  } finally {
    for (const descriptor of descriptors) closeSync(descriptor);
  }
}

/**
 * Opens the lock files of dataDir and dataLogDir. Every process gets them in the same order, which prevents a
 * deadlock. If both paths lead to the same lock file, it is returned only once.
 */
function openLockFiles({ dataDir, dataLogDir }: DataDirs): { files: LockFile[]; findings: Finding[] } {
  const files = new Map<string, LockFile>();
  const findings: Finding[] = [];
  for (const directory of new Set([dataDir, dataLogDir]))
    try {
      // Ignore a failure here, because a separate startup check reports a directory that cannot be created or
      // written.
      tryOrUndefined(() => makeDirectory(directory));
      const file = openLockFile(directory);
      files.set(file.identity, files.get(file.identity) ?? file);
    } catch (error) {
      if (getAccessError(directory, constants.W_OK | constants.X_OK) === undefined)
        findings.push(createLockFailureWarning(join(directory, LOCK_FILE), describeErrno(error)));
    }
  return {
    files: [...files.values()].toSorted((a, b) => (a.identity < b.identity ? -1 : 1)),
    findings,
  };
}

function createLockFailureWarning(subject: string, problem: string): Finding {
  return createFinding('ZK-VOLUME-032', {
    subject,
    problem: `the file cannot be locked (${problem}), so a second server on this volume would not be detected`,
    remedy:
      'add flock (util-linux or busybox) to the image and use a file system that supports locks; until then, make sure that no two servers use one volume',
  });
}
