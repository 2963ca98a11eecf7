import { existsSync, mkdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describeErrno, errorCode, isNotFoundError, tryOrUndefined } from '../../platform/errors.ts';
import { listDirectory, readText } from '../../platform/fs/read.ts';
import { listNamesAsync } from '../../platform/fs/read-async.ts';
import {
  fsyncDirectory,
  makeDirectory,
  replaceFileSync,
  WriteFailure,
  wrapWriteErrors,
} from '../../platform/fs/write.ts';
import { sleepUnlessAborted } from '../../platform/poll.ts';
import {
  parseStateFile,
  STATE_FILE_NAME,
  type StateFileData,
  type StateFileReadResult,
} from '../state-file.ts';
import { RESERVE_FILE } from './free-space.ts';
import { createAccessFinding } from './inspect-volume.ts';
import type { LockedVolume } from './volume-lock.ts';
import { enqueueVolumeTask } from './volume-queue.ts';

/** Reads the state file, and returns both the parsed result and the raw text. */
export function readStateFile(dataDir: string): {
  readonly stateFileResult: StateFileReadResult;
  readonly text: string;
} {
  const path = join(dataDir, STATE_FILE_NAME);
  try {
    const text = readText(path);
    return { stateFileResult: parseStateFile(text), text };
  } catch (error) {
    const code = errorCode(error);
    if (isNotFoundError(error)) return { stateFileResult: { kind: 'absent' }, text: '' };
    const reason =
      code === 'EACCES'
        ? createAccessFinding(path, code)
        : { problem: `the state file ${describeErrno(error)}` };
    return { stateFileResult: { ...reason, kind: 'unreadable' }, text: '' };
  }
}

/** Returns the content of the state file in a directory, or undefined if it is absent or invalid. */
export function readStateData(directory: string): StateFileData | undefined {
  const { stateFileResult } = readStateFile(directory);
  return stateFileResult.kind === 'valid' ? stateFileResult.stateData : undefined;
}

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
    await sleepUnlessAborted(HOLD_FILE_POLL_INTERVAL_MS, signal);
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

/**
 * The quarantine directory, next to `version-2`. Corrupt data and data that a restore has replaced are moved
 * here instead of being deleted.
 */
export const QUARANTINE_DIR = 'zk-entrypoint.set-aside';
/** How many quarantined copies of corrupt data are kept. Older ones are deleted. */
const MAX_QUARANTINED_COPIES = 2;
const RESTORE_QUARANTINE_PREFIX = 'before-restore-';
const TIMESTAMP_NAME_PATTERN = /^(\d{4}-\d\d-\d\d)T(\d\d)-(\d\d)-(\d\d)Z$/;

function listQuarantinedCopies(directory: string): string[] {
  return listDirectory(join(directory, QUARANTINE_DIR), (name) => TIMESTAMP_NAME_PATTERN.test(name))
    .map(({ name }) => name)
    .toSorted();
}

/**
 * Returns the times at which corrupt data was quarantined, oldest first, in milliseconds since the Unix
 * epoch.
 */
export function listQuarantineTimes(dataDir: string): readonly number[] {
  return listQuarantinedCopies(dataDir).map((name) =>
    Date.parse(name.replace(TIMESTAMP_NAME_PATTERN, '$1T$2:$3:$4Z')),
  );
}

export async function countQuarantinedCopies(dataDir: string): Promise<number> {
  return (await listNamesAsync(join(dataDir, QUARANTINE_DIR))).filter((name) =>
    TIMESTAMP_NAME_PATTERN.test(name),
  ).length;
}

function formatTimestampName(now: Date): string {
  return `${now.toISOString().slice(0, 19).replaceAll(':', '-')}Z`;
}

/**
 * Returns the name of the quarantine subdirectory for data that a restore replaces. Such data is never
 * deleted automatically.
 */
export function formatRestoreQuarantineName(now: Date): string {
  return `${RESTORE_QUARANTINE_PREFIX}${formatTimestampName(now)}`;
}

export function isRestoreQuarantine(name: string): boolean {
  return name.startsWith(RESTORE_QUARANTINE_PREFIX);
}

/**
 * Moves the `version-2` directories of dataDir and dataLogDir into the quarantine directory, and returns
 * their new paths. Each move is an atomic rename within one volume.
 *
 * The snapshots are moved first, because that order is safe if the process is interrupted. A member that is
 * left with only logs refuses to start. A member that is left with only snapshots would vote without writes
 * that it has acknowledged.
 * @throws WriteFailure
 */
export function quarantineData({ dataDir, dataLogDir }: LockedVolume, now: Date): string[] {
  const quarantineName = formatTimestampName(now);
  const directories = [...new Set([dataDir, dataLogDir])];
  return directories.flatMap((directory) => {
    const sourcePath = join(directory, 'version-2');
    const quarantineDir = join(directory, QUARANTINE_DIR);
    const targetPath = join(quarantineDir, quarantineName);
    if (!existsSync(sourcePath)) return [];
    wrapWriteErrors(targetPath, () => {
      mkdirSync(quarantineDir, { recursive: true, mode: 0o700 });
      renameSync(sourcePath, targetPath);
      for (const oldCopyName of listQuarantinedCopies(directory).slice(0, -MAX_QUARANTINED_COPIES))
        rmSync(join(quarantineDir, oldCopyName), { recursive: true, force: true });
      fsyncDirectory(quarantineDir);
      fsyncDirectory(directory);
    });
    return [targetPath];
  });
}

/**
 * Renames unusable snapshots to `snapshot.unusable.ZXID`, and returns the new paths. ZooKeeper does not load
 * a file with such a name (Util.getZxidFromName), but its purge still deletes it
 * (PurgeTxnLog.purgeOlderSnapshots).
 * @throws WriteFailure
 */
export function quarantineSnapshots({ dataDir }: LockedVolume, names: readonly string[]): string[] {
  return names.map((name) => {
    const sourcePath = join(dataDir, 'version-2', name);
    const targetPath = sourcePath.replace(/snapshot\.([^/]*)$/, 'snapshot.unusable.$1');
    wrapWriteErrors(targetPath, () => {
      renameSync(sourcePath, targetPath);
      fsyncDirectory(dirname(targetPath));
    });
    return targetPath;
  });
}
