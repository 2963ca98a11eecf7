import { promises } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { readTextAsync } from '../../platform/fs/read-async.ts';
import { replaceFileAsync } from '../../platform/fs/write.ts';
import { parseJson } from '../../util/json.ts';
import { DATA_MARK_FILE, type DataMark, DataMarkSchema } from '../data-mark.ts';
import { enqueueVolumeTask } from './volume-queue.ts';

/** Returns undefined if the data is not marked, or if the file is invalid. The next comparison then writes it again. */
export async function readDataMark(dataDir: string): Promise<DataMark | undefined> {
  const text = await enqueueVolumeTask('read', () => readTextAsync(join(dataDir, DATA_MARK_FILE)));
  const result = v.safeParse(DataMarkSchema, parseJson(text));
  return result.success ? result.output : undefined;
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
