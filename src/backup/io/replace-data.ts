/**
 * Replaces a member's data with the restored data in the staging directory. Only the process that holds the
 * volume lock, usually the supervisor, may do so. It first writes the commit file, which is possible while
 * ZooKeeper runs. Once that file exists, the replacement is completed even after a crash.
 */

import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { listDirectory, readText, tryReadText } from '../../platform/fs/read.ts';
import { fsyncDirectory, replaceFileSync, wrapWriteErrors } from '../../platform/fs/write.ts';
import { deleteDynamicConfigFiles } from '../../quorum/io/dynamic-config-files.ts';
import type { DataDirs } from '../../storage/data-files.ts';
import { parseCurrentEpoch } from '../../storage/epochs.ts';
import {
  RESTORE_COMMIT_FILE,
  RESTORE_STAGING_DIR,
  STAGED_PLAN_FILE,
  UNFINISHED_RESTORE_FILE,
} from '../../storage/io/marker-files.ts';
import { formatRestoreQuarantineName, QUARANTINE_DIR } from '../../storage/io/quarantine.ts';
import { readEpochs } from '../../storage/io/read-data-files.ts';
import { readStateData } from '../../storage/io/read-state-file.ts';
import type { LockedVolume } from '../../storage/io/volume-lock.ts';
import { getRestoreRecord, type RestoreRecord, updateRestoreRecord } from '../../storage/restore-record.ts';
import {
  formatStateFile,
  parseStateFile,
  STATE_FILE_NAME,
  type StateFileData,
} from '../../storage/state-file.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { parseJson } from '../../util/json.ts';
import { CountSchema } from '../../util/schema.ts';
import { QuarantineNameSchema } from '../restore-protocol.ts';

/** The JSON content of the commit file. The key names are stored on the volume and must not change. */
const ReplacementRequestSchema = v.object({
  /** The name of the subdirectory, in the quarantine directory, to which the member's old data is moved. */
  aside: QuarantineNameSchema,
  /** The content to write to the state file (zk-entrypoint.json) once the restored data is in place. */
  record: v.custom<StateFileData>((record) => parseStateFile(JSON.stringify(record) ?? '').kind === 'valid'),
  /**
   * True to keep the dynamic configuration files. A manual restore deletes them, so its members start with a
   * static server list. It also replaces the data only while ZooKeeper is stopped.
   */
  keepsMembership: v.optional(v.boolean()),
  /** Set to cancel the restore with this epoch. The member then returns to the data in the quarantine `previous`. */
  cancels: v.optional(v.object({ epoch: CountSchema, previous: QuarantineNameSchema })),
});

export type ReplacementRequest = Readonly<v.InferOutput<typeof ReplacementRequestSchema>>;

export function listDistinctDataDirs({ dataDir, dataLogDir }: DataDirs): string[] {
  return [...new Set([dataLogDir, dataDir])];
}

export function getStagingPath(directory: string): string {
  return join(directory, RESTORE_STAGING_DIR, 'version-2');
}

/**
 * Commits the replacement that a command has requested, unless it has become impossible.
 * @throws CliError, WriteFailure
 */
export function acceptReplacement(volume: LockedVolume, request: unknown, isServerRunning: boolean): void {
  if (!v.is(ReplacementRequestSchema, request))
    throw new CliError(
      ExitCode.noAnswer,
      'the request to replace the data is invalid, so nothing was changed',
    );
  if (isServerRunning && !request.keepsMembership)
    throw new CliError(
      ExitCode.noAnswer,
      'ZooKeeper is still running on this member, so nothing was changed',
    );
  assertNoReplacementPending(volume);
  // A supervisor that has restarted since the command staged the data has deleted that data.
  if (!listDistinctDataDirs(volume).map(getStagingPath).every(existsSync)) throw createStagedDataGoneError();
  writeCommitFile(volume, request);
}

/**
 * Commits a replacement for which the supervisor itself has staged the data. It must then restart.
 * @throws WriteFailure
 */
export function commitReplacement(directories: DataDirs, record: StateFileData): void {
  writeCommitFile(directories, { aside: chooseQuarantineName(directories), record, keepsMembership: true });
}

function writeCommitFile(directories: DataDirs, request: ReplacementRequest): void {
  const current = readRestoreRecord(directories);
  // If the current data has never served, the data that this member served last is in an earlier quarantine.
  const previous = current?.hasServed === false ? current.previous : request.aside;
  const { cancels, record } = request;
  const content = cancels
    ? request
    : { ...request, record: { ...record, ...updateRestoreRecord(record, { previous }) } };
  replaceFileSync(join(directories.dataDir, RESTORE_COMMIT_FILE), JSON.stringify(content), 0o600);
}

/**
 * Throws if an earlier restore is committed but the supervisor has not moved its data into place yet. A new
 * restore would overwrite that data in the staging directory.
 * @throws CliError
 */
export function assertNoReplacementPending({ dataDir }: DataDirs): void {
  if (existsSync(join(dataDir, RESTORE_COMMIT_FILE))) throw createRestoreInProgressError();
}

export function createRestoreInProgressError(): CliError {
  return new CliError(
    ExitCode.noAnswer,
    'another restore is in progress on this volume; try again when it has finished',
  );
}

export function createStagedDataGoneError(): CliError {
  return new CliError(
    ExitCode.noAnswer,
    'the staged data is gone, probably because this member restarted after it unpacked the archive; try again',
  );
}

/**
 * Completes a committed restore by moving the restored data from the staging directory into place. This also
 * works after a crash during an earlier attempt. If no restore was committed, the staging directory is only
 * deleted. Returns the directories to which the old data was moved.
 * @throws WriteFailure
 */
export function recoverReplacement(volume: LockedVolume): string[] {
  const replacement = readCommitFile(volume);
  if (replacement !== undefined && !isOutdated(volume, replacement)) {
    if (replacement.cancels !== undefined) stageQuarantine(volume, replacement.cancels.previous);
    swapInStagedData(volume, replacement);
  }
  deleteStagingDirectories(volume);
  return replacement === undefined ? [] : findQuarantinePaths(volume, replacement.aside);
}

function readCommitFile({ dataDir }: DataDirs): ReplacementRequest | undefined {
  const path = join(dataDir, RESTORE_COMMIT_FILE);
  if (!existsSync(path)) return undefined;
  const request = parseJson(readText(path));
  if (v.is(ReplacementRequestSchema, request)) return request;
  throw new CliError(
    ExitCode.refused,
    `${path} is corrupt, so an interrupted restore cannot be completed; replace the volume of this member (docs/recovery.md)`,
  );
}

/**
 * Deletes the staging directories. The file that marks the staged data as complete goes first, and so does the commit
 * file, so that an interruption cannot leave partial data that looks complete.
 * @throws WriteFailure
 */
export function deleteStagingDirectories(directories: DataDirs): void {
  const paths = [
    ...[STAGED_PLAN_FILE, RESTORE_COMMIT_FILE].map((name) => join(directories.dataDir, name)),
    ...listDistinctDataDirs(directories).map((directory) => join(directory, RESTORE_STAGING_DIR)),
  ];
  for (const path of paths) wrapWriteErrors(path, () => rmSync(path, { recursive: true, force: true }));
}

/**
 * Checks whether this member has been in a quorum with the restored data since the replacement was requested. Neither
 * its staged copy nor its previous data may then be used, because that would roll back acknowledged writes.
 */
function isOutdated(volume: LockedVolume, { record, keepsMembership, cancels }: ReplacementRequest): boolean {
  const restoreEpoch = cancels?.epoch ?? record.restored ?? 0;
  return keepsMembership === true && restoreEpoch > 0 && readCurrentEpoch(volume) > restoreEpoch;
}

function readCurrentEpoch({ dataDir }: DataDirs): number {
  return parseCurrentEpoch(readEpochs(join(dataDir, 'version-2')));
}

function readRestoreRecord(directories: DataDirs): RestoreRecord | undefined {
  return getRestoreRecord(readStateData(directories.dataDir), readCurrentEpoch(directories));
}

/** Moves the data in a quarantine into the empty staging directories. Its state file is already in the commit file. */
function stageQuarantine(volume: LockedVolume, name: string): void {
  for (const directory of listDistinctDataDirs(volume)) {
    const path = join(directory, QUARANTINE_DIR, name);
    if (!existsSync(path)) continue;
    wrapWriteErrors(path, () => {
      rmSync(join(path, STATE_FILE_NAME), { force: true });
      renameSync(path, getStagingPath(directory));
      fsyncDirectory(join(directory, QUARANTINE_DIR));
    });
  }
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
  saveStateFileInQuarantine(volume, aside, record);
  replaceFileSync(join(volume.dataDir, STATE_FILE_NAME), formatStateFile(record), 0o644);
  rmSync(join(volume.dataDir, UNFINISHED_RESTORE_FILE), { force: true });
  if (!keepsMembership) deleteDynamicConfigFiles(volume);
}

/** Keeps the state file with the data that it describes, unless an interrupted attempt has already replaced it. */
function saveStateFileInQuarantine({ dataDir }: LockedVolume, aside: string, record: StateFileData): void {
  const text = tryReadText(join(dataDir, STATE_FILE_NAME));
  const quarantinePath = join(dataDir, QUARANTINE_DIR, aside);
  if (text !== undefined && text !== formatStateFile(record) && existsSync(quarantinePath))
    replaceFileSync(join(quarantinePath, STATE_FILE_NAME), text, 0o644);
}

export function chooseQuarantineName(directories: DataDirs): string {
  const time = new Date();
  while (findQuarantinePaths(directories, formatRestoreQuarantineName(time)).length > 0)
    time.setSeconds(time.getSeconds() + 1);
  return formatRestoreQuarantineName(time);
}

export function findQuarantinePaths(directories: DataDirs, name: string): string[] {
  return listDistinctDataDirs(directories)
    .map((directory) => join(directory, QUARANTINE_DIR, name))
    .filter((path) => existsSync(path));
}
