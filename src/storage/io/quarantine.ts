import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { listDirectory } from '../../platform/fs/read.ts';
import { listNamesAsync } from '../../platform/fs/read-async.ts';
import { fsyncDirectory, wrapWriteErrors } from '../../platform/fs/write.ts';
import { MAX_QUARANTINED_COPIES, UNUSABLE_SNAPSHOT_PREFIX } from '../data-files.ts';
import type { LockedVolume } from './volume-lock.ts';

/**
 * The quarantine directory, next to `version-2`. Corrupt data and data that a restore has replaced are moved
 * here instead of being deleted.
 */
export const QUARANTINE_DIR = 'zk-entrypoint.set-aside';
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
 * that it has acknowledged. A volume that has no snapshot anyway counts as empty once its logs are gone, so
 * they are moved first.
 * @throws WriteFailure
 */
export function quarantineData(
  { dataDir, dataLogDir }: LockedVolume,
  now: Date,
  { hasSnapshots = true } = {},
): string[] {
  const quarantineName = formatTimestampName(now);
  const directories = [...new Set(hasSnapshots ? [dataDir, dataLogDir] : [dataLogDir, dataDir])];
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
 * Renames unusable snapshots to `snapshot.unusable.ZXID`, and returns the new paths. The next purge deletes them.
 * @throws WriteFailure
 */
export function quarantineSnapshots({ dataDir }: LockedVolume, names: readonly string[]): string[] {
  return names.map((name) => {
    const sourcePath = join(dataDir, 'version-2', name);
    const targetPath = sourcePath.replace(/snapshot\.([^/]*)$/, `${UNUSABLE_SNAPSHOT_PREFIX}$1`);
    wrapWriteErrors(targetPath, () => {
      renameSync(sourcePath, targetPath);
      fsyncDirectory(dirname(targetPath));
    });
    return targetPath;
  });
}
