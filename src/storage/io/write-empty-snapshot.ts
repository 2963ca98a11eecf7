import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { fsyncDirectory, makeDirectory, replaceFileAsync, wrapWriteErrors } from '../../platform/fs/write.ts';
import { buildEmptySnapshot } from '../empty-snapshot.ts';
import type { LockedVolume } from './volume-lock.ts';

/**
 * Gives a volume that has no snapshot an empty `snapshot.0`. The file is written under another name first, because
 * ZooKeeper takes every file whose name begins like that for a snapshot.
 * @throws WriteFailure
 */
export async function writeEmptySnapshot({ dataDir }: LockedVolume): Promise<void> {
  const directory = join(dataDir, 'version-2');
  const temporaryPath = join(dataDir, 'zk-entrypoint.empty-snapshot');
  await replaceFileAsync(temporaryPath, [buildEmptySnapshot()], 0o644);
  wrapWriteErrors(directory, () => {
    makeDirectory(directory);
    renameSync(temporaryPath, join(directory, 'snapshot.0'));
    fsyncDirectory(directory);
  });
}
