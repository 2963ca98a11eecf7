/** A snapshot or transaction log is deleted only when a newer snapshot has been verified and flushed to disk. */
import { promises } from 'node:fs';
import { join } from 'node:path';
import { readTextAsync } from '../../platform/fs/read-async.ts';
import { runOptimized } from '../../platform/process/limit-memory.ts';
import { formatSize, pluralize } from '../../util/units.ts';
import type { ZooKeeperVersion } from '../../zookeeper/version.ts';
import { epochOfZxid } from '../../zookeeper/zxid.ts';
import type { DataDirListing, DataFile } from '../data-files.ts';
import { selectPurgeableFiles } from '../disk-space.ts';
import { parseEpoch } from '../epochs.ts';
import { flushSnapshot } from './durable-zxids.ts';
import { listVolumeAsync, readAllocatedBytes } from './list-data-files.ts';
import { looksCompleteAsync } from './read-data-files.ts';
import type { LockedVolume } from './volume-lock.ts';

/**
 * Deletes what ZooKeeper's own purge would, but keeps more snapshots than `retainCount` if it takes that to keep an intact
 * one. Verifying a snapshot is slow, so it is a separate step that can run before the space is needed.
 */
export class Purge {
  readonly #volume: LockedVolume;
  readonly #retainCount: number;
  readonly #version: ZooKeeperVersion;
  /** The fingerprint of the snapshot that was last verified and flushed. */
  #verified: string | undefined;

  constructor(volume: LockedVolume, retainCount: number, version: ZooKeeperVersion) {
    this.#volume = volume;
    this.#retainCount = retainCount;
    this.#version = version;
  }

  /** Verifies and flushes the newest snapshot that can replace older files, now or once there are more snapshots. */
  async verify(when: 'for now' | 'for later'): Promise<void> {
    for await (const { data, file, fingerprint, snapshots, logs } of this.#listCandidates()) {
      if (fingerprint === this.#verified || (when === 'for now' && snapshots.length + logs.length === 0))
        return;
      if ((await isFromUnfinishedSync(data, file)) || !(await verifyAndFlush(data, file))) continue;
      this.#verified = fingerprint;
      return;
    }
  }

  /**
   * Deletes the files that the verified snapshot replaces. Returns a description of them, if there are any.
   * @throws the error of the first failed system call, after deleting the files that it can
   */
  async deleteOldFiles(signal?: AbortSignal): Promise<string | undefined> {
    for await (const { fingerprint, snapshots, logs } of this.#listCandidates()) {
      if (fingerprint !== this.#verified || snapshots.length + logs.length === 0) continue;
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

  /** Lists the complete snapshots, newest first, each with the files that can be deleted if it is intact. */
  async *#listCandidates() {
    const listing = await listVolumeAsync(this.#volume, this.#version);
    const { data } = listing;
    const completeSnapshots: DataFile[] = [];
    for (const file of data.snapshots)
      if (await looksCompleteAsync(data.path, file)) completeSnapshots.push(file);
    for (const [index, file] of completeSnapshots.entries()) {
      // The newest snapshot does not count, because a server that starts or leads without new transactions overwrites it
      // in place (FileTxnSnapLog.save).
      if (index === 0) continue;
      const stats = await promises.stat(join(data.path, file.name)).catch(() => undefined);
      if (stats === undefined) continue;
      const fingerprint = [file.name, stats.ino, stats.size, stats.ctimeMs].join(' ');
      const keptCount = Math.max(this.#retainCount, index + 1);
      yield { data, file, fingerprint, ...selectPurgeableFiles(listing, completeSnapshots, keptCount) };
    }
  }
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

async function verifyAndFlush(data: DataDirListing, file: DataFile): Promise<boolean> {
  const { summarizeSnapshotFile } = await import('./scan-snapshot.ts');
  const isIntact = (await runOptimized(() => summarizeSnapshotFile(data.path, file))) !== undefined;
  return isIntact && flushSnapshot(data, file).catch(() => false);
}
