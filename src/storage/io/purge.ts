/** A snapshot or transaction log is deleted only when a newer snapshot has been verified and flushed to disk. */
import { promises } from 'node:fs';
import { join } from 'node:path';
import { readTextAsync } from '../../platform/fs/read-async.ts';
import { runOptimized } from '../../platform/process/limit-memory.ts';
import { formatSize, pluralize } from '../../util/units.ts';
import type { ZooKeeperVersion } from '../../zookeeper/version.ts';
import { epochOfZxid } from '../../zookeeper/zxid.ts';
import type { DataDirListing, DataFile } from '../data-files.ts';
import { MIN_RETAINED_SNAPSHOTS, selectPurgeableFiles } from '../disk-space.ts';
import { parseEpoch } from '../epochs.ts';
import { flushSnapshot } from './durable-zxids.ts';
import { listVolumeAsync, readAllocatedBytes } from './list-data-files.ts';
import { looksCompleteAsync } from './read-data-files.ts';
import type { LockedVolume } from './volume-lock.ts';

/**
 * Deletes what ZooKeeper's own purge would, but keeps more snapshots than `retainCount` if it takes that to keep an intact
 * one. Returns a description of the deleted files, if there are any.
 * @throws the error of the first failed system call, after deleting the files that it can
 */
export async function purgeOldDataFiles(
  volume: LockedVolume,
  retainCount: number,
  version: ZooKeeperVersion,
  signal?: AbortSignal,
): Promise<string | undefined> {
  const listing = await listVolumeAsync(volume, version);
  const completeSnapshots: DataFile[] = [];
  for (const file of listing.data.snapshots)
    if (await looksCompleteAsync(listing.data.path, file)) completeSnapshots.push(file);
  for (const [index, file] of completeSnapshots.entries()) {
    // The newest snapshot does not count, because a server that starts or leads without new transactions overwrites it in
    // place (FileTxnSnapLog.save).
    if (index === 0) continue;
    const keptCount = Math.max(retainCount, index + 1);
    const { snapshots, logs } = selectPurgeableFiles(listing, completeSnapshots, keptCount);
    if (snapshots.length + logs.length === 0) break;
    if ((await isFromUnfinishedSync(listing.data, file)) || !(await verifyAndFlush(listing.data, file)))
      continue;
    let freedBytes = 0;
    const errors: unknown[] = [];
    for (const path of [...logs, ...snapshots]) {
      freedBytes += await readAllocatedBytes(path);
      // An exiting supervisor may have released the volume lock.
      if (signal?.aborted) return undefined;
      await promises.rm(path, { force: true }).catch((error) => errors.push(error));
    }
    if (errors.length > 0) throw errors[0];
    return `${pluralize(snapshots.length, 'snapshot')} and ${pluralize(logs.length, 'transaction log')} (${formatSize(freedBytes)})`;
  }
  return undefined;
}

/** A member records the leader's epoch at the end of a sync. Until then, a start would discard the snapshot of that sync. */
async function isFromUnfinishedSync({ path }: DataDirListing, { zxid }: DataFile): Promise<boolean> {
  const readEpoch = async (name: string) => parseEpoch(await readTextAsync(join(path, name)));
  const [current, accepted] = [await readEpoch('currentEpoch'), await readEpoch('acceptedEpoch')];
  return (
    current !== undefined &&
    accepted !== undefined &&
    current < epochOfZxid(zxid) &&
    epochOfZxid(zxid) <= accepted
  );
}

export async function verifyAndFlush(data: DataDirListing, file: DataFile): Promise<boolean> {
  const { summarizeSnapshotFile } = await import('./scan-snapshot.ts');
  const isIntact = (await runOptimized(() => summarizeSnapshotFile(data.path, file))) !== undefined;
  return isIntact && flushSnapshot(data, file).catch(() => false);
}

/**
 * Flushes the snapshots that ZooKeeper's own purge always keeps, and returns those that are complete and on disk. That
 * purge neither verifies nor flushes them (PurgeTxnLog.purge).
 */
export async function flushRetainedSnapshots(data: DataDirListing): Promise<DataFile[]> {
  const flushedFiles: DataFile[] = [];
  for (const file of data.snapshots.slice(0, MIN_RETAINED_SNAPSHOTS))
    if (await flushSnapshot(data, file).catch(() => false)) flushedFiles.push(file);
  return flushedFiles;
}
