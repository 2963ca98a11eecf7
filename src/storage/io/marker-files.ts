import { rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describeErrno, tryOrUndefined } from '../../platform/errors.ts';
import { readText } from '../../platform/fs/read.ts';
import { listNamesAsync } from '../../platform/fs/read-async.ts';
import { makeDirectory, replaceFileSync, WriteFailure, wrapWriteErrors } from '../../platform/fs/write.ts';
import { alignDelay, sleepUnlessAborted } from '../../platform/poll.ts';
import { RESERVE_FILE } from './free-space.ts';
import { enqueueVolumeTask } from './volume-queue.ts';

/**
 * Returns an id for the volume that contains a directory, made of the directory's inode number and creation
 * time. The id changes if a different volume is mounted at the same path.
 */
export function readVolumeId(directory: string): string {
  const { ino, birthtimeMs } = statSync(directory);
  return `${ino}:${Math.floor(birthtimeMs)}`;
}

/**
 * The file that the `hold` command creates to stop a member for maintenance. ZooKeeper is not started while
 * it exists.
 */
export const HOLD_FILE = 'zk-entrypoint.hold';

/**
 * Returns when and why the member was put on hold (stopped for maintenance), or undefined if it is not on
 * hold. A hold file that exists but cannot be read still counts.
 */
export function readHoldFile(
  dataDir: string,
): { readonly sinceMs: number; readonly reason: string } | undefined {
  const path = join(dataDir, HOLD_FILE);
  // An inaccessible data directory is ignored here, because startup validation reports it.
  const sinceMs = tryOrUndefined(() => statSync(path))?.mtimeMs;
  if (sinceMs === undefined) return undefined;
  try {
    return { sinceMs, reason: readText(path).trim() };
  } catch (error) {
    return { sinceMs, reason: `${HOLD_FILE} ${describeErrno(error)}` };
  }
}

/**
 * Puts the member on hold (stops it for maintenance) by creating the hold file. Operators often do so because
 * the volume is full. If there is no space for the file, the space reserve (RESERVE_FILE) is deleted and the
 * write is retried.
 * @throws WriteFailure
 */
export function writeHoldFile(dataDir: string, reason: string): void {
  const replaceHoldFile = () => replaceFileSync(join(dataDir, HOLD_FILE), `${reason}\n`, 0o644);
  wrapWriteErrors(dataDir, () => makeDirectory(dataDir));
  try {
    replaceHoldFile();
  } catch (error) {
    const isVolumeFull = error instanceof WriteFailure && /^(ENOSPC|EDQUOT)$/.test(error.errorCode ?? '');
    if (!isVolumeFull) throw error;
    rmSync(join(dataDir, RESERVE_FILE), { force: true });
    replaceHoldFile();
  }
}

export function deleteHoldFile(dataDir: string): void {
  rmSync(join(dataDir, HOLD_FILE), { force: true });
}

const HOLD_FILE_POLL_INTERVAL_MS = 3_000;

/**
 * Waits until the hold file exists, and returns false if the signal is aborted first. The `hold` command tells the
 * supervisor at once, but the file can also be created by hand or from another container.
 */
export async function waitForHoldFile(dataDir: string, signal: AbortSignal): Promise<boolean> {
  while (!signal.aborted) {
    const names = await enqueueVolumeTask('read', () => listNamesAsync(dataDir)).catch((): string[] => []);
    if (names.includes(HOLD_FILE)) return !signal.aborted;
    await sleepUnlessAborted(alignDelay(HOLD_FILE_POLL_INTERVAL_MS), signal);
  }
  return false;
}

/**
 * The directory in which a restore prepares the new data. Both dataDir and dataLogDir have one, next to
 * `version-2`.
 */
export const RESTORE_STAGING_DIR = 'zk-entrypoint.restore';
/**
 * The file that commits a restore. Once it exists, the next process that locks the volume finishes replacing
 * the member's data, even after a crash.
 */
export const RESTORE_COMMIT_FILE = `${RESTORE_STAGING_DIR}/decided.json`;

/**
 * The file that `kubectl zk restore` writes once all restored data is in the staging directory. It identifies
 * the restore plan to which that data belongs.
 */
export const STAGED_PLAN_FILE = `${RESTORE_STAGING_DIR}/plan.json`;
/** The file in which earlier versions kept the plan of `kubectl zk restore` until the restore was confirmed. */
export const UNFINISHED_RESTORE_FILE = 'zk-entrypoint.unfinished-restore.json';
/**
 * The temporary directory in which a restore unpacks a tar file or a single snapshot before converting it.
 */
export const IMPORT_DIR = 'zk-entrypoint.import';
