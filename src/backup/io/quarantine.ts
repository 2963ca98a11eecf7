/**
 * A restore does not delete a member's old data, but moves it to the quarantine directory on the same volume.
 * This module lists, opens and deletes that old data.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { tryOrUndefined } from '../../platform/errors.ts';
import { listDirectory, readHeadAndTail } from '../../platform/fs/read.ts';
import { wrapWriteErrors } from '../../platform/fs/write.ts';
import type { DataDirs } from '../../storage/data-files.ts';
import { parseCurrentEpoch } from '../../storage/epochs.ts';
import { isRestoreQuarantine, QUARANTINE_DIR } from '../../storage/io/quarantine.ts';
import { readCopyRecord } from '../../storage/io/read-copy.ts';
import { readEpochs } from '../../storage/io/read-data-files.ts';
import { readStateData } from '../../storage/io/read-state-file.ts';
import { readReach } from '../../storage/reach.ts';
import { getRestoreRecord } from '../../storage/restore-record.ts';
import { makeZxid } from '../../zookeeper/zxid.ts';
import { isRestoreLogTail, RESTORE_LOG_TAIL_BYTES } from '../restore-log.ts';
import type { QuarantineReport } from '../restore-protocol.ts';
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
export async function openQuarantine(
  { dataDir, dataLogDir }: DataDirs,
  name: string,
  isSoleMember: boolean,
): Promise<BackupSource> {
  const path = join(dataDir, QUARANTINE_DIR, name);
  const source = await openDirectorySource(
    path,
    join(dataLogDir, QUARANTINE_DIR, name),
    isSoleMember,
    undefined,
    readReach(readStateData(path)),
  );
  return { ...source, record: readCopyRecord(path, path) };
}

/** Describes each quarantine from its state file and its epoch, oldest first. */
export function listQuarantines(
  { dataDir, dataLogDir }: DataDirs,
  isSoleMember: boolean,
): QuarantineReport[] {
  return listQuarantinedDataDirs(dataDir).map((name) => {
    const path = join(dataDir, QUARANTINE_DIR, name);
    const epoch = parseCurrentEpoch(readEpochs(path));
    const stateData = readStateData(path);
    const hasServed =
      stateData === undefined
        ? isSoleMember || !isRestoreEpoch(join(dataLogDir, QUARANTINE_DIR, name), epoch)
        : getRestoreRecord(stateData, epoch)?.hasServed !== false;
    const history = stateData?.isHistoryConfirmed ? stateData.history : undefined;
    const voters = stateData?.members.length ? stateData.members : undefined;
    const { mark } = readCopyRecord(path, path);
    return { name, epoch, hasServed, hasStateFile: stateData !== undefined, history, voters, mark };
  });
}

/** Checks whether a restore began this epoch, and not an election. Quarantines of earlier versions have no record of it. */
function isRestoreEpoch(logDir: string, epoch: number): boolean {
  const path = join(logDir, `log.${makeZxid(epoch, 1).toString(16)}`);
  const log = tryOrUndefined(() => readHeadAndTail(path, { head: 0, tail: RESTORE_LOG_TAIL_BYTES }));
  return log !== undefined && isRestoreLogTail(log.tail);
}

/**
 * Adds the last zxid, or the reason why the data is unusable, to the quarantines that `restore --undo` can choose.
 * This reads all their data, so it is limited to the last two that have served. The newer one may be from a `restore
 * --join` after the restore.
 */
export async function inspectQuarantines(
  directories: DataDirs,
  quarantines: readonly QuarantineReport[],
  isSoleMember: boolean,
): Promise<QuarantineReport[]> {
  const candidates = quarantines.filter(({ hasServed }) => hasServed).slice(-2);
  const inspect = async (quarantine: QuarantineReport): Promise<QuarantineReport> => {
    if (!candidates.includes(quarantine)) return quarantine;
    try {
      const source = await openQuarantine(directories, quarantine.name, isSoleMember);
      source.close();
      return { ...quarantine, ...source.record, zxid: source.contents.last.zxid };
    } catch (error) {
      if (!(error instanceof BackupRefusedError)) throw error;
      return { ...quarantine, problem: error.problem };
    }
  };
  return Promise.all(quarantines.map(inspect));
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
