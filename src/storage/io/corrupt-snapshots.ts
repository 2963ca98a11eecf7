/**
 * ZooKeeper verifies a snapshot only after it has read the znodes. If it then falls back to an older one, it still
 * remembers which of them were ephemeral or containers (DataTree.deserialize), so one flipped bit can make it delete a
 * persistent znode. It must therefore not read a corrupt snapshot at all.
 */
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { wrapWriteErrors } from '../../platform/fs/write.ts';
import { hasFeature } from '../../zookeeper/features.ts';
import type { ZooKeeperVersion } from '../../zookeeper/version.ts';
import type { DataFile } from '../data-files.ts';
import type { LockedVolume } from './volume-lock.ts';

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
