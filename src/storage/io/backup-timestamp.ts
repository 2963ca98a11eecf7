/** Stores and reads the timestamps that the ZooKeeperBackupOld alert is based on. */
import { promises, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { tryOrUndefined } from '../../platform/errors.ts';
import { tryReadText } from '../../platform/fs/read.ts';
import { readTextAsync } from '../../platform/fs/read-async.ts';
import { replaceFileSync } from '../../platform/fs/write.ts';

export interface BackupSettings {
  readonly confDir: string;
  readonly dataDir: string;
  readonly isBackupScheduled: boolean;
}

/**
 * Returns the path of an empty file whose modification time is the time of the newest verified backup. On a volume
 * that lets only its fixed owner set that time, such as an SMB share, the file contains the time instead.
 *
 * With scheduled backups, the file is on the data volume, so that it outlives the pod. Without them, it is in
 * ZK_CONF_DIR and disappears with the pod. Otherwise a single manual backup would eventually keep the
 * ZooKeeperBackupOld alert firing forever.
 */
function getTimestampFilePath({ confDir, dataDir, isBackupScheduled }: BackupSettings): string {
  return join(isBackupScheduled ? dataDir : confDir, 'zk-entrypoint.backup');
}

function readLastBackupTime(settings: BackupSettings): number | undefined {
  const path = getTimestampFilePath(settings);
  return Date.parse(tryReadText(path) ?? '') || tryOrUndefined(() => statSync(path))?.mtimeMs;
}

/** Records the time of a verified backup, unless a newer one is already recorded. */
export function recordBackupTime(settings: BackupSettings, takenAt: Date): void {
  if ((readLastBackupTime(settings) ?? 0) > takenAt.getTime()) return;
  const path = getTimestampFilePath(settings);
  try {
    replaceFileSync(path, '', 0o644);
    utimesSync(path, takenAt, takenAt);
  } catch {
    tryOrUndefined(() => replaceFileSync(path, takenAt.toISOString(), 0o644));
  }
}

/** Reads the time of the newest verified backup on a libuv thread, for use while the server runs. */
export async function readLastBackupTimeAsync(settings: BackupSettings): Promise<number | undefined> {
  const path = getTimestampFilePath(settings);
  const stats = await promises.stat(path).catch(() => undefined);
  return (stats?.size && Date.parse(await readTextAsync(path))) || stats?.mtimeMs;
}
