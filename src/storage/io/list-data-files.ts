import { promises } from 'node:fs';
import { dirname, join } from 'node:path';
import { describeErrno, tryOrUndefined } from '../../platform/errors.ts';
import { readMountTable } from '../../platform/fs/paths.ts';
import { listDirectory } from '../../platform/fs/read.ts';
import { listNamesAsync } from '../../platform/fs/read-async.ts';
import { classifyPlatform } from '../../util/mounts.ts';
import type { ZooKeeperVersion } from '../../zookeeper/version.ts';
import {
  type DataDirListing,
  type DataDirs,
  isZooKeeperFileName,
  parseDataDirListing,
  type VolumeListing,
} from '../data-files.ts';

/** The subdirectory of dataDir and dataLogDir in which ZooKeeper keeps its data (FileTxnSnapLog.VERSION). */
const VERSION_DIR = 'version-2';

/**
 * Lists the data files that this ZooKeeper version would read. If a directory cannot be listed, its listing
 * has a `problem` field with the reason.
 */
export function listVolume({ dataDir, dataLogDir }: DataDirs, version: ZooKeeperVersion): VolumeListing {
  const data = listDataDir(dataDir, version);
  return { data, log: dataLogDir === dataDir ? data : listDataDir(dataLogDir, version) };
}

/**
 * Lists the data files asynchronously, for use while the server runs.
 * @throws the error of the failed system call
 */
export async function listVolumeAsync({ dataDir, dataLogDir }: DataDirs, version: ZooKeeperVersion) {
  const listVersionDir = async (path: string) =>
    parseDataDirListing(path, await listNamesAsync(path), version);
  return {
    data: await listVersionDir(join(dataDir, VERSION_DIR)),
    log: await listVersionDir(join(dataLogDir, VERSION_DIR)),
  };
}

/**
 * Lists the data files in the `version-2` subdirectory of a directory. If no ZooKeeper version is given, file
 * names are interpreted as the newest version does.
 */
export function listDataDir(directory: string, version?: ZooKeeperVersion): DataDirListing {
  const path = join(directory, VERSION_DIR);
  try {
    return parseDataDirListing(path, listDataFileNames(path), version);
  } catch (error) {
    return { ...parseDataDirListing(path, []), problem: describeErrno(error) };
  }
}

/** Returns the disk space that is allocated to a file, or 0 if the file does not exist. */
export async function readAllocatedBytes(path: string): Promise<number> {
  return ((await promises.stat(path).catch(() => undefined))?.blocks ?? 0) * 512;
}

function listDataFileNames(path: string): string[] {
  return listDirectory(path, isZooKeeperFileName).map(({ name }) => name);
}

/**
 * Lists data files that are directly in dataDir or dataLogDir instead of in `version-2`, so that ZooKeeper
 * would not read them. Files end up there if the configured directory ends in `version-2`, or if a backup was
 * copied one level too high.
 */
export function listFilesOutsideVersionDir({ dataDir, dataLogDir }: DataDirs): DataDirListing[] {
  return [...new Set([dataDir, dataLogDir])].map((path) =>
    parseDataDirListing(path, tryOrUndefined(() => listDataFileNames(path)) ?? []),
  );
}

/** Matches system mount points, which are never ZooKeeper volumes. */
const SYSTEM_MOUNT_POINT = /^\/(proc|sys|dev|etc|run|boot)(\/|$)/;

/**
 * How many entries of a directory are searched for transaction logs. A ZooKeeper volume has only a few
 * top-level directories.
 */
const MAX_SEARCHED_ENTRIES = 1_000;

/**
 * Finds directories that look like a separate dataLogDir, because they have transaction logs but no
 * snapshots. It searches the siblings of the data directory and the top level of each mounted volume. A
 * volume that also has snapshots is skipped, because its logs belong to another server.
 */
export function findSeparateLogDirs(dataDir: string, volumes = listContainerVolumes()): DataDirListing[] {
  const listingsOnVolumes = volumes.flatMap((volume) => {
    const listings = listOtherDirectories([volume, ...listSubdirectories(volume)], dataDir);
    return listings.some(({ snapshots }) => snapshots.length > 0) ? [] : listings;
  });
  const logDirs = [
    ...listOtherDirectories(listSubdirectories(dirname(dataDir)), dataDir),
    ...listingsOnVolumes,
  ].filter(({ logs, snapshots }) => logs.length > 0 && snapshots.length === 0);
  return [...new Map(logDirs.map((listing) => [listing.path, listing])).values()];
}

/**
 * Lists the mount points of this container's volumes. Outside a container the list is empty, because the
 * mounts may belong to other programs.
 */
function listContainerVolumes(): string[] {
  const allMounts = readMountTable();
  if (classifyPlatform(allMounts, process.env['KUBERNETES_SERVICE_HOST']) === 'machine') return [];
  return allMounts
    .map(({ mountPoint }) => mountPoint)
    .filter((point) => point !== '/' && !SYSTEM_MOUNT_POINT.test(point));
}

/** Lists the data files of each directory except the data directory itself. */
function listOtherDirectories(directories: readonly string[], dataDir: string): DataDirListing[] {
  return directories.filter((directory) => directory !== dataDir).map((directory) => listDataDir(directory));
}

function listSubdirectories(path: string): string[] {
  const entries = (tryOrUndefined(() => listDirectory(path)) ?? []).slice(0, MAX_SEARCHED_ENTRIES);
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => join(path, name));
}
