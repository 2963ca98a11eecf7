/**
 * A restore does not delete a member's old data, but moves it to the quarantine directory on the same volume.
 * This module lists, opens and deletes that old data.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { listDirectory } from '../../platform/fs/read.ts';
import { wrapWriteErrors } from '../../platform/fs/write.ts';
import type { DataDirs } from '../../storage/data-files.ts';
import { parseCurrentEpoch } from '../../storage/epochs.ts';
import { isRestoreQuarantine, QUARANTINE_DIR } from '../../storage/io/marker-files.ts';
import { readEpochs } from '../../storage/io/read-data-files.ts';
import type { QuarantineReport } from '../restore-plan.ts';
import { BackupRefusedError, type BackupSource } from './backup-source.ts';
import { openDirectorySource } from './foreign-data.ts';
import { listDistinctDataDirs } from './replace-data.ts';

/** Lists the subdirectories that hold data replaced by a restore, one per restore, oldest first. */
function listQuarantinedDataDirs(directory: string): string[] {
  return listDirectory(join(directory, QUARANTINE_DIR), isRestoreQuarantine)
    .map(({ name }) => name)
    .toSorted();
}

/**
 * Opens the old data that a restore moved to the quarantine directory, so that `restore --undo` can bring it
 * back.
 * @throws BackupRefusedError
 */
export function openQuarantine(
  { dataDir, dataLogDir }: DataDirs,
  name: string,
  isSoleMember: boolean,
): Promise<BackupSource> {
  return openDirectorySource(
    join(dataDir, QUARANTINE_DIR, name),
    join(dataLogDir, QUARANTINE_DIR, name),
    isSoleMember,
  );
}

export async function reportNewestQuarantine(
  directories: DataDirs,
  isSoleMember: boolean,
): Promise<QuarantineReport | undefined> {
  const name = listQuarantinedDataDirs(directories.dataDir).at(-1);
  if (name === undefined) return undefined;
  const epoch = parseCurrentEpoch(readEpochs(join(directories.dataDir, QUARANTINE_DIR, name)));
  try {
    const source = await openQuarantine(directories, name, isSoleMember);
    source.close();
    return { name, epoch, zxid: source.contents.last.zxid };
  } catch (error) {
    if (!(error instanceof BackupRefusedError)) throw error;
    return { name, epoch, problem: error.problem };
  }
}

/**
 * Deletes all old data that restores have moved to the quarantine directory, and returns the deleted paths.
 * @throws WriteFailure
 */
export function deleteQuarantine(directories: DataDirs): string[] {
  // Delete the snapshots before the transaction logs. Otherwise an interruption could leave a snapshot
  // without its logs, which would look like complete data.
  const paths = listDistinctDataDirs(directories)
    .toReversed()
    .flatMap((directory) =>
      listQuarantinedDataDirs(directory).map((name) => join(directory, QUARANTINE_DIR, name)),
    );
  for (const path of paths) wrapWriteErrors(path, () => rmSync(path, { recursive: true, force: true }));
  return paths;
}
