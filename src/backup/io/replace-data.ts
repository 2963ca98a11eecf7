/**
 * Replaces a member's data with the restored data in the staging directory. Only the process that holds the
 * volume lock, usually the supervisor, may do so. There are two ways to trigger the replacement:
 * - The manual `restore` command writes a request file. A waiting supervisor accepts the request by renaming
 *   that file to the commit file.
 * - A restore of the whole ensemble writes the commit file directly. The supervisor then stops its server and
 *   restarts.
 *
 * Once the commit file exists, the replacement is completed even after a crash.
 */

import { existsSync, mkdirSync, renameSync, rmSync, unlinkSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicMs } from '../../platform/clock.ts';
import { isNotFoundError, tryOrUndefined } from '../../platform/errors.ts';
import { listDirectory, readText } from '../../platform/fs/read.ts';
import { fsyncDirectory, replaceFileSync, WriteFailure, wrapWriteErrors } from '../../platform/fs/write.ts';
import { deleteDynamicConfigFiles } from '../../quorum/io/dynamic-config-files.ts';
import type { DataDirs } from '../../storage/data-files.ts';
import { parseCurrentEpoch } from '../../storage/epochs.ts';
import {
  formatRestoreQuarantineName,
  QUARANTINE_DIR,
  RESTORE_COMMIT_FILE,
  RESTORE_REQUEST_FILE,
  RESTORE_STAGING_DIR,
  readStateFile,
} from '../../storage/io/marker-files.ts';
import { readEpochs } from '../../storage/io/read-data-files.ts';
import { type LockedVolume, runIfUnlocked } from '../../storage/io/volume-lock.ts';
import { formatStateFile, STATE_FILE_NAME, type StateFileData } from '../../storage/state-file.ts';

/**
 * The JSON content of the files that request and commit a restore. The key names are stored on the volume and
 * must not change.
 */
interface ReplacementRequest {
  /** The name of the subdirectory, in the quarantine directory, to which the member's old data is moved. */
  readonly aside: string;
  /** The content to write to the state file (zk-entrypoint.json) once the restored data is in place. */
  readonly record: StateFileData;
  /**
   * True to keep the dynamic configuration files. A manual restore deletes them, so its members start with a
   * static server list.
   */
  readonly keepsMembership?: boolean;
}

const REQUEST_POLL_INTERVAL_MS = 100;

export function listDistinctDataDirs({ dataDir, dataLogDir }: DataDirs): string[] {
  return [...new Set([dataLogDir, dataDir])];
}

export function getStagingPath(directory: string): string {
  return join(directory, RESTORE_STAGING_DIR, 'version-2');
}

/**
 * Asks the process that holds the volume lock to replace the member's data with the staged data. If the lock
 * is free, this function replaces the data itself.
 *
 * Returns the directories to which the old data was moved. Returns undefined, with nothing changed, if the
 * lock holder did not accept the request in time.
 * @throws WriteFailure
 */
export async function requestReplacement(
  directories: DataDirs,
  stateData: StateFileData,
  timeoutMs: number,
): Promise<string[] | undefined> {
  const { dataDir } = directories;
  const requestFile = join(dataDir, RESTORE_REQUEST_FILE);
  const quarantineName = chooseQuarantineName(directories);
  replaceFileSync(
    requestFile,
    JSON.stringify({ aside: quarantineName, record: stateData } satisfies ReplacementRequest),
    0o600,
  );
  const deadlineMs = monotonicMs() + timeoutMs;
  for (;;) {
    await runIfUnlocked(directories, acceptReplacement);
    // After the timeout, withdraw the request by deleting the request file. This cannot race with the process
    // that holds the volume lock, which accepts the request by renaming that file: only one of the two
    // operations can succeed.
    if (monotonicMs() > deadlineMs) tryOrUndefined(() => unlinkSync(requestFile));
    if (!existsSync(requestFile) && !existsSync(join(dataDir, RESTORE_COMMIT_FILE))) break;
    await sleep(REQUEST_POLL_INTERVAL_MS);
  }
  const { stateFileResult } = readStateFile(dataDir);
  const isReplaced =
    stateFileResult.kind === 'valid' && stateFileResult.stateData.firstStart === stateData.firstStart;
  return isReplaced ? findQuarantinePaths(directories, quarantineName) : undefined;
}

/**
 * Commits a restore by writing its commit file. The supervisor then replaces the member's data with the
 * restored data in the staging directory. This function may be called while ZooKeeper is running.
 * @throws WriteFailure
 */
export function commitReplacement(directories: DataDirs, stateData: StateFileData): void {
  const { dataDir } = directories;
  const replacement: ReplacementRequest = {
    aside: chooseQuarantineName(directories),
    record: stateData,
    keepsMembership: true,
  };
  replaceFileSync(join(dataDir, RESTORE_COMMIT_FILE), JSON.stringify(replacement), 0o600);
  // Notify the supervisor by updating the timestamp of the staging directory. The supervisor watches only the
  // direct entries of the data directory, so it does not notice the new file. Ignore errors, because the
  // supervisor may already have replaced the data and deleted the staging directory.
  tryOrUndefined(() => utimesSync(join(dataDir, RESTORE_STAGING_DIR), new Date(), new Date()));
}

/**
 * Replaces the member's data with the restored data in the staging directory, if the `restore` command has
 * requested that. Returns the directories to which the old data was moved. ZooKeeper must not be running.
 * @throws WriteFailure
 */
export function acceptReplacement(volume: LockedVolume): string[] {
  const commitFile = join(volume.dataDir, RESTORE_COMMIT_FILE);
  try {
    renameSync(join(volume.dataDir, RESTORE_REQUEST_FILE), commitFile);
    fsyncDirectory(join(volume.dataDir, RESTORE_STAGING_DIR));
  } catch (error) {
    if (!isNotFoundError(error)) throw new WriteFailure(commitFile, error);
  }
  return existsSync(commitFile) ? recoverReplacement(volume) : [];
}

/**
 * Completes a committed restore by moving the restored data from the staging directory into place. This also
 * works after a crash during an earlier attempt. If no restore was committed, the staging directory is only
 * deleted. Returns the directories to which the old data was moved.
 * @throws WriteFailure
 */
export function recoverReplacement(volume: LockedVolume): string[] {
  const commitFile = join(volume.dataDir, RESTORE_COMMIT_FILE);
  const replacement: ReplacementRequest | undefined = existsSync(commitFile)
    ? JSON.parse(readText(commitFile))
    : undefined;
  if (replacement !== undefined && !hasSyncedRestoredData(volume, replacement))
    swapInStagedData(volume, replacement);
  for (const path of listDistinctDataDirs(volume).map((directory) => join(directory, RESTORE_STAGING_DIR)))
    wrapWriteErrors(path, () => rmSync(path, { recursive: true, force: true }));
  return replacement === undefined ? [] : findQuarantinePaths(volume, replacement.aside);
}

/**
 * Checks whether this member has already received the restored data from a leader. If so, its own copy in the
 * staging directory is outdated, and using that copy would roll back acknowledged writes.
 */
function hasSyncedRestoredData(
  { dataDir }: LockedVolume,
  { record, keepsMembership }: ReplacementRequest,
): boolean {
  const { restored: restoredEpoch = 0 } = record;
  return (
    keepsMembership === true &&
    restoredEpoch > 0 &&
    parseCurrentEpoch(readEpochs(join(dataDir, 'version-2'))) > restoredEpoch
  );
}

function swapInStagedData(
  volume: LockedVolume,
  { aside, record, keepsMembership }: ReplacementRequest,
): void {
  for (const directory of listDistinctDataDirs(volume)) {
    const liveDataDir = join(directory, 'version-2');
    wrapWriteErrors(liveDataDir, () => {
      if (!existsSync(getStagingPath(directory))) return;
      // Keep the member's old data, if it has any, in the quarantine directory. An empty `version-2` can
      // stay, because rename(2) replaces an empty directory.
      if (listDirectory(liveDataDir).length > 0) {
        mkdirSync(join(directory, QUARANTINE_DIR), { recursive: true, mode: 0o700 });
        renameSync(liveDataDir, join(directory, QUARANTINE_DIR, aside));
      }
      renameSync(getStagingPath(directory), liveDataDir);
      fsyncDirectory(directory);
    });
  }
  replaceFileSync(join(volume.dataDir, STATE_FILE_NAME), formatStateFile(record), 0o644);
  if (!keepsMembership) deleteDynamicConfigFiles(volume);
}

function chooseQuarantineName(directories: DataDirs): string {
  const time = new Date();
  while (findQuarantinePaths(directories, formatRestoreQuarantineName(time)).length > 0)
    time.setSeconds(time.getSeconds() + 1);
  return formatRestoreQuarantineName(time);
}

function findQuarantinePaths(directories: DataDirs, name: string): string[] {
  return listDistinctDataDirs(directories)
    .map((directory) => join(directory, QUARANTINE_DIR, name))
    .filter((path) => existsSync(path));
}
