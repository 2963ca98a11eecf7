import { promises } from 'node:fs';
import { join } from 'node:path';
import { withTimeout } from '../../platform/clock.ts';
import { readFileSystemSpace, toFileSystemSpace } from '../../platform/fs/paths.ts';
import type { ZooKeeperVersion } from '../../zookeeper/version.ts';
import { maxZxid } from '../../zookeeper/zxid.ts';
import type { DataDirListing, DataDirs, DataFile } from '../data-files.ts';
import { classifyDiskPressure } from '../disk-space.ts';
import { type Reach, wasNeverNeeded } from '../reach.ts';
import { listVolumeAsync, readAllocatedBytes } from './list-data-files.ts';
import { Purge } from './purge.ts';
import { classifySnapshot } from './read-data-files.ts';
import type { LockedVolume } from './volume-lock.ts';

/** A placeholder file that is deleted to free space when the volume is full. */
export const RESERVE_FILE = 'zk-entrypoint.reserve';

const STATFS_TIMEOUT_MS = 500;

/** Counts the snapshots and transaction logs, and measures the disk space that they occupy. */
export async function measureDataFiles(directories: DataDirs, version: ZooKeeperVersion) {
  const { data, log } = await listVolumeAsync(directories, version);
  const measureFiles = async ({ path }: DataDirListing, files: readonly DataFile[]) => {
    const sizes: number[] = [];
    for (const { name } of files) sizes.push(await readAllocatedBytes(join(path, name)));
    const totalBytes = sizes.reduce((total, size) => total + size, 0);
    return { count: files.length, bytes: totalBytes, newestBytes: sizes[0] ?? 0 };
  };
  return { snapshots: await measureFiles(data, data.snapshots), logs: await measureFiles(log, log.logs) };
}

/**
 * Frees space on a full volume before startup. It deletes the reserve file (a placeholder that occupies spare
 * space) and purges old snapshots and logs. Returns a log message for each action.
 */
export async function reclaimDiskSpace(
  volume: LockedVolume,
  retainCount: number,
  version: ZooKeeperVersion,
): Promise<string[]> {
  const messages: string[] = [];
  for (const directory of findFullDirectories(volume))
    if (await deleteReserveFile(directory))
      messages.push(`${directory} is full, so its reserve file was deleted to free space`);
  const purge = new Purge(volume, retainCount, version);
  await purge.verify('for now');
  const purged = await purge.deleteOldFiles();
  return purged === undefined ? messages : [...messages, describeEarlyPurge(purged)];
}

export function describeEarlyPurge(purgedFiles: string): string {
  return `disk space is low: purged ${purgedFiles} early`;
}

/**
 * Deletes the unfinished snapshots that follow the newest complete one, if the volume never depended on them. The server
 * must have exited, and `reach` must have been measured since.
 * @throws the error of the failed system call
 */
export async function deleteUnfinishedSnapshots(
  volume: LockedVolume,
  version: ZooKeeperVersion,
  reach: Reach,
): Promise<void> {
  const { data } = await listVolumeAsync(volume, version);
  const unneededFiles: DataFile[] = [];
  for (const file of data.snapshots) {
    const state = await classifySnapshot(data.path, file);
    if (state === 'unreadable') return;
    if (state === 'unfinished') {
      if (wasNeverNeeded(file.zxid, reach)) unneededFiles.push(file);
      continue;
    }
    // If the logs end too early, an unfinished snapshot may be the only sign of that.
    if (maxZxid(0n, ...reach.zxids) > maxZxid(file.zxid, reach.end ?? 0n)) return;
    for (const { name } of unneededFiles) await promises.rm(join(data.path, name), { force: true });
    return;
  }
}

export function readReserveBytes(directory: string): Promise<number> {
  return readAllocatedBytes(join(directory, RESERVE_FILE));
}

/**
 * Deletes the reserve file (a placeholder that occupies spare disk space). Returns false if there was none.
 */
export async function deleteReserveFile(directory: string): Promise<boolean> {
  const reserveBytes = await readReserveBytes(directory);
  await promises.rm(join(directory, RESERVE_FILE), { force: true });
  return reserveBytes > 0;
}

/**
 * Creates or replaces the reserve file, a placeholder that can later be deleted to free disk space. Its
 * content is random, so that the file system cannot compress it. It is written in chunks, so that other work
 * can run in between.
 * @throws the error of the failed system call, after deleting the partial file
 */
export async function createReserveFile(directory: string, sizeBytes: number): Promise<void> {
  const randomChunk = process.getBuiltinModule('node:crypto').randomBytes(65_536);
  const chunks = Array.from({ length: Math.ceil(sizeBytes / randomChunk.length) }, (_, index) =>
    randomChunk.subarray(0, sizeBytes - index * randomChunk.length),
  );
  await deleteReserveFile(directory);
  try {
    await promises.writeFile(join(directory, RESERVE_FILE), chunks, { flag: 'wx', mode: 0o600 });
  } catch (error) {
    await deleteReserveFile(directory);
    throw error;
  }
}

export function findFullDirectories({ dataDir, dataLogDir }: DataDirs): string[] {
  return [...new Set([dataDir, dataLogDir])].filter(
    (directory) => classifyDiskPressure({ ...readFileSystemSpace(directory), snapshotBytes: 0 }) === 'full',
  );
}

/** Returns a directory whose volume is full. A volume that hangs or cannot be read does not count. */
export async function findFullDirectory({ dataDir, dataLogDir }: DataDirs): Promise<string | undefined> {
  for (const directory of new Set([dataDir, dataLogDir])) {
    const query = promises.statfs(directory).then(toFileSystemSpace, () => undefined);
    const space = await withTimeout(STATFS_TIMEOUT_MS, query, undefined);
    if (space && classifyDiskPressure({ ...space, snapshotBytes: 0 }) === 'full') return directory;
  }
  return undefined;
}
