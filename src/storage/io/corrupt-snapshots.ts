/**
 * ZooKeeper verifies a snapshot only after it has read the znodes. If it then falls back to an older one, it still
 * remembers which of them were ephemeral or containers (DataTree.deserialize), so one flipped bit can make it delete a
 * persistent znode. A server without the Java extension must therefore not read a corrupt snapshot at all.
 */
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { readChunksAsync } from '../../platform/fs/read-async.ts';
import { wrapWriteErrors } from '../../platform/fs/write.ts';
import { hasFeature } from '../../zookeeper/features.ts';
import type { ZooKeeperVersion } from '../../zookeeper/version.ts';
import type { DataDirListing, DataFile } from '../data-files.ts';
import { SnapshotScanner } from '../snapshot-scanner.ts';
import { looksCompleteAsync } from './read-data-files.ts';
import { openDecompressor } from './scan-snapshot.ts';
import type { LockedVolume } from './volume-lock.ts';

/** The length of the checksum and the size with which a gzip file ends (RFC 1952). */
const GZIP_TRAILER_BYTES = 8;

/** Lists the snapshots with corrupt znodes that ZooKeeper might read before the snapshot `intact`. */
export async function findCorruptSnapshots(
  { path, snapshots }: DataDirListing,
  intact: DataFile,
): Promise<DataFile[]> {
  const corruptFiles: DataFile[] = [];
  for (const file of snapshots) {
    if (file === intact || file.zxid < intact.zxid) continue;
    if ((await looksCompleteAsync(path, file)) && (await hasCorruptTree(path, file))) corruptFiles.push(file);
  }
  return corruptFiles;
}

/** ZooKeeper may be able to load a snapshot that is damaged only after its tree, or that had a transient read error. */
async function hasCorruptTree(directory: string, file: DataFile): Promise<boolean> {
  const scanner = new SnapshotScanner(0);
  const sink = openDecompressor(file, { write: (chunk) => scanner.write(chunk), end: () => undefined });
  try {
    for await (const chunk of readChunksAsync(join(directory, file.name))) {
      // zlib discards the output of the write in which it finds a wrong trailer.
      await sink.write(chunk.subarray(0, -GZIP_TRAILER_BYTES));
      await sink.write(chunk.subarray(-GZIP_TRAILER_BYTES));
    }
  } catch {
    return false;
  }
  await sink.end();
  return !scanner.hasSealedTree();
}

/**
 * Renames a snapshot so that ZooKeeper skips it, and returns the new path. It gets the extension of another format,
 * which makes it look unfinished (SnapStream.isValidSnapshot). Since it keeps its zxid, the startup checks and the
 * purge treat it like any other unfinished snapshot.
 * @throws WriteFailure
 */
export function hideCorruptSnapshot(
  { dataDir }: LockedVolume,
  { name, compression }: DataFile,
  version: ZooKeeperVersion,
): string {
  const suffix = compression === 'gz' ? '.corrupt' : '.corrupt.gz';
  // Earlier versions would purge a snapshot with a suffix at once, although it may be the only copy of some data.
  // A suffix would also make a temporary file count as acknowledged (see `mayComeFromLeader`).
  const keepsZxid = hasFeature(version, 'allowsFileNameSuffix') && !name.endsWith('.tmp');
  const newName = keepsZxid ? `${name}${suffix}` : `corrupt.${name}`;
  const newPath = join(dataDir, 'version-2', newName);
  wrapWriteErrors(newPath, () => renameSync(join(dataDir, 'version-2', name), newPath));
  return newPath;
}
