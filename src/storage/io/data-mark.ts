import { promises } from 'node:fs';
import { join } from 'node:path';
import { isNotFoundError } from '../../platform/errors.ts';
import { readTextAsync } from '../../platform/fs/read-async.ts';
import { replaceFileAsync } from '../../platform/fs/write.ts';
import { DATA_MARK_FILE, type DataMark, parseDataMark } from '../data-mark.ts';
import { enqueueVolumeTask } from './volume-queue.ts';

/** Returns undefined if the data is not marked. */
export async function readDataMark(dataDir: string): Promise<DataMark | undefined> {
  const text = await enqueueVolumeTask('read', () => readTextAsync(join(dataDir, DATA_MARK_FILE)));
  return parseDataMark(text);
}

/** Checks whether the file is gone. A file that merely cannot be read, as on a failing volume, is not. */
export function isDataMarkDeleted(dataDir: string): Promise<boolean> {
  return enqueueVolumeTask('read', () =>
    promises.access(join(dataDir, DATA_MARK_FILE)).then(() => false, isNotFoundError),
  );
}

/** Saves the mark, or removes it if it is undefined. Rejects if that fails. */
export function saveDataMark(dataDir: string, mark: DataMark | undefined): Promise<void> {
  const path = join(dataDir, DATA_MARK_FILE);
  return enqueueVolumeTask('write', () =>
    mark === undefined
      ? promises.rm(path, { force: true })
      : replaceFileAsync(path, `${JSON.stringify(mark)}\n`, 0o644),
  );
}
