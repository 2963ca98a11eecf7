/** Stores and reads the timestamps that the ZooKeeperBackupOld alert is based on. */
import { closeSync, openSync, promises, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { tryOrUndefined } from '../../platform/errors.ts';

export interface BackupSettings {
  readonly confDir: string;
  readonly dataDir: string;
  readonly isBackupScheduled: boolean;
}

/**
 * Returns the path of an empty file whose modification time is the time of the newest verified backup.
 *
 * With scheduled backups, the file is on the data volume, so that it outlives the pod. Without them, it is in
 * ZK_CONF_DIR and disappears with the pod. Otherwise a single manual backup would eventually keep the
 * ZooKeeperBackupOld alert firing forever.
 */
function getTimestampFilePath({ confDir, dataDir, isBackupScheduled }: BackupSettings): string {
  return join(isBackupScheduled ? dataDir : confDir, 'zk-entrypoint.backup');
}

function readLastBackupTime(settings: BackupSettings): number | undefined {
  return tryOrUndefined(() => statSync(getTimestampFilePath(settings)))?.mtimeMs;
}

/** Records the time of a verified backup, unless a newer one is already recorded. */
export function recordBackupTime(settings: BackupSettings, takenAt: Date): void {
  if ((readLastBackupTime(settings) ?? 0) > takenAt.getTime()) return;
  tryOrUndefined(() => {
    closeSync(openSync(getTimestampFilePath(settings), 'a', 0o644));
    utimesSync(getTimestampFilePath(settings), takenAt, takenAt);
  });
}

/** Reads the time of the newest verified backup on a libuv thread, for use while the server runs. */
export async function readLastBackupTimeAsync(settings: BackupSettings): Promise<number | undefined> {
  return (await promises.stat(getTimestampFilePath(settings)).catch(() => undefined))?.mtimeMs;
}
