import { constants, existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { createFinding, type Finding } from '../../findings/finding.ts';
import { detectPlatform } from '../../platform/detect-platform.ts';
import { describeErrno, tryOrUndefined } from '../../platform/errors.ts';
import {
  getAccessError,
  isOnMountedVolume,
  nearestExistingPath,
  readMountTable,
  resolveRealPath,
} from '../../platform/fs/paths.ts';
import { classifyPlatform, findMountForPath } from '../../util/mounts.ts';
import type { ZooKeeperVersion } from '../../zookeeper/version.ts';
import type { DataDirListing, DataDirs, DataFile, VolumeListing } from '../data-files.ts';
import { parseCurrentEpoch } from '../epochs.ts';
import { isAnonymousVolume } from '../mounts.ts';
import { NO_REACH } from '../reach.ts';
import { isLostEnd, lacksNeededSnapshot, type VolumeContents } from '../snapshot-findings.ts';
import type { VolumeObservation } from '../validate-volume.ts';
import { suggestWriteRemedy } from '../write-errors.ts';
import {
  findSeparateLogDirs,
  listDataDir,
  listFilesOutsideVersionDir,
  listVolume,
} from './list-data-files.ts';
import { findNewestCompleteSnapshot, inspectLastSync } from './read-data-files.ts';
import { findStartupGap, scanLogsOnly, scanNewestLog } from './startup-chain.ts';

/**
 * Lists and inspects the snapshots and transaction logs. It also identifies the snapshot of a SNAP sync that
 * was interrupted before the member acknowledged it. ZooKeeper must not load that, so startup renames it.
 */
export function readVolumeContents(
  settings: DataDirs,
  version: ZooKeeperVersion,
  isSoleMember = false,
  reach = NO_REACH,
): VolumeContents {
  const { data, log } = listVolume(settings, version);
  const { unfinished: interruptedSyncSnapshots, ...syncState } = inspectLastSync({ data, log });
  const finishedSnapshots = data.snapshots.filter((file) => !interruptedSyncSnapshots.includes(file));
  const usableDataListing = { ...data, snapshots: finishedSnapshots };
  const listing = { data: usableDataListing, log: log === data ? usableDataListing : log };
  const newestSnapshot = findNewestCompleteSnapshot(usableDataListing);
  // Other checks handle a volume that has nothing to load, or only corrupt snapshots.
  const isLoadable = newestSnapshot !== undefined || (finishedSnapshots.length === 0 && log.logs.length > 0);
  const gap = findStartupGap(listing, newestSnapshot?.file, isSoleMember, isLoadable ? reach : undefined);
  return {
    listing,
    accessError: checkAccess({ data, log }),
    ...syncState,
    hasSnapshot: newestSnapshot !== undefined,
    gap,
    logsOnly: lacksNeededSnapshot(listing, version)
      ? scanLogsOnly(log, parseCurrentEpoch(syncState.epochs))
      : undefined,
    ignoredTransactions:
      gap === undefined || isLostEnd(gap) ? scanNewestLog(log, newestSnapshot?.file) : undefined,
    unusableSnapshots: interruptedSyncSnapshots.map(({ name }) => name),
  };
}

/**
 * Inspects where the data is stored, for validation at startup. It finds misplaced data files, a missing
 * transaction log directory, and the mount of each directory. `lastDataLogDir` is the dataLogDir of the last
 * startup.
 */
export function observeVolumeLayout(
  contents: VolumeContents,
  settings: DataDirs,
  lastDataLogDir: string | undefined,
): VolumeObservation {
  const allMounts = readMountTable();
  return {
    contents,
    misplaced: findMisplacedFiles(contents.listing, settings, lastDataLogDir),
    lostLogDir: findLostLogDir(contents.listing, settings, lastDataLogDir),
    mounted: [...new Set([settings.dataDir, settings.dataLogDir])].map((path) => {
      return { path, mount: findMountForPath(allMounts, resolveRealPath(path)) };
    }),
    platform: classifyPlatform(allMounts, process.env['KUBERNETES_SERVICE_HOST']),
  };
}

/** In Kubernetes, returns the mount points of the data directories, with `/` for what belongs to the container. */
export function readDataMounts({ dataDir, dataLogDir }: DataDirs): string[] | undefined {
  const mounts = readMountTable();
  if (classifyPlatform(mounts, process.env['KUBERNETES_SERVICE_HOST']) !== 'kubernetes') return undefined;
  const dataMounts = [dataDir, dataLogDir].map((path) => findMountForPath(mounts, resolveRealPath(path)));
  if (dataMounts.includes(undefined)) return undefined;
  return dataMounts.map((mount) =>
    mount === undefined || isAnonymousVolume(mount) ? '/' : mount.mountPoint,
  );
}

/**
 * Checks whether the directory that held the transaction logs at the last startup has disappeared. If so,
 * returns its path.
 */
function findLostLogDir(
  { data, log }: VolumeListing,
  settings: DataDirs,
  lastDataLogDir: string | undefined,
): string | undefined {
  // A changed dataLogDir setting does not count as lost logs, with one exception. When configured through the
  // variables of a third-party ZooKeeper image, dataLogDir defaults to dataDir if the log volume is not
  // mounted. The logs are then really missing.
  const hasFallenBackToDataDir = log === data && log.logs.length === 0;
  if (lastDataLogDir === undefined || (lastDataLogDir !== settings.dataLogDir && !hasFallenBackToDataDir))
    return undefined;
  const { path } = listDataDir(lastDataLogDir);
  return existsSync(path) ? undefined : path;
}

/** Finds snapshots and transaction logs in directories where ZooKeeper would not read them. */
function findMisplacedFiles(
  { data, log }: VolumeListing,
  settings: DataDirs,
  lastDataLogDir: string | undefined,
): readonly DataDirListing[] {
  // Look for logs in dataDir and for snapshots in dataLogDir. Before 3.4.13 and 3.5.5, ZooKeeper silently
  // ignores such files (ZOOKEEPER-2967).
  const candidates: DataDirListing[] = [
    { ...data, snapshots: [] },
    { ...log, logs: [] },
  ].filter(() => data !== log);
  if (data.snapshots.length === 0) candidates.push(...listFilesOutsideVersionDir(settings));
  else if (lastDataLogDir === undefined && data.logs.length + log.logs.length === 0)
    // zk-entrypoint is starting for the first time on a volume that has snapshots but no transaction logs.
    // Search other directories for the logs, because the previous ZooKeeper image may have used a separate
    // dataLogDir.
    candidates.push(...findSeparateLogDirs(settings.dataDir));
  if (lastDataLogDir !== undefined && ![settings.dataDir, settings.dataLogDir].includes(lastDataLogDir)) {
    const previousLogDir = listDataDir(lastDataLogDir);
    if ((previousLogDir.logs[0]?.zxid ?? -1n) > (log.logs[0]?.zxid ?? -1n))
      candidates.push({ ...previousLogDir, snapshots: [] });
  }
  return candidates.filter(({ snapshots, logs }) => snapshots.length + logs.length > 0);
}

/**
 * Reports the first file or directory that ZooKeeper needs at startup but cannot access. ZooKeeper treats an
 * unreadable snapshot or epoch file as missing and starts anyway (FileSnap, QuorumPeer).
 */
function checkAccess({ data, log }: VolumeListing): Finding | undefined {
  const { R_OK, W_OK, X_OK } = constants;
  const getNewestFileName = ([newest]: readonly DataFile[]) => newest?.name ?? '';
  const requiredAccess = [
    ...[data.path, log.path].map((path) => [path, R_OK | W_OK | X_OK] as const),
    ...[getNewestFileName(data.snapshots), 'acceptedEpoch', 'currentEpoch'].map(
      (name) => [join(data.path, name), R_OK] as const,
    ),
    [join(log.path, getNewestFileName(log.logs)), R_OK | W_OK] as const,
  ];
  const [path] = requiredAccess.find(([path, access]) => getAccessError(path, access) === 'EACCES') ?? [];
  return path === undefined ? undefined : createAccessFinding(nearestExistingPath(path), 'EACCES');
}

/**
 * Creates the error for a path (`subject`) that the current user cannot access. `errorCode` is a code such as
 * EACCES.
 */
export function createAccessFinding(subject: string, errorCode: string): Finding {
  const user = { uid: process.getuid?.() ?? -1, gid: process.getgid?.() ?? -1 };
  const problem = `the path ${describeErrno(Object.assign(new Error(errorCode), { code: errorCode }))}`;
  const ownerUid = tryOrUndefined(() => statSync(subject).uid);
  const platform = detectPlatform();
  const isInImage = platform !== 'machine' && tryOrUndefined(() => isOnMountedVolume(subject)) === false;
  return createFinding('ZK-VOLUME-003', {
    subject,
    problem,
    remedy: suggestWriteRemedy({ errorCode, ...user, owner: ownerUid, isInImage }, platform),
  });
}
