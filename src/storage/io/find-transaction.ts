import { join } from 'node:path';
import { tryOrUndefined } from '../../platform/errors.ts';
import { type OpenFile, withChunkedFile } from '../../platform/fs/read.ts';
import type { DataDirListing } from '../data-files.ts';
import { FILE_HEADER_BYTES } from '../snapshot-header.ts';
import { findIntactRecord, parseLog } from '../txn-log.ts';

/** The search ends at a range of this size, which is then parsed. */
const MIN_RANGE_BYTES = 16_384;

/** Checks whether the logs have the transaction `zxid`. It is a binary search, so the size of a log hardly matters. */
export function isLogged({ path, logs }: DataDirListing, zxid: bigint): boolean {
  const log = logs.find((file) => file.zxid <= zxid);
  if (log === undefined) return false;
  return (
    tryOrUndefined(() => withChunkedFile(join(path, log.name), (file) => hasRecord(file, zxid))) === true
  );
}

function hasRecord(file: OpenFile, zxid: bigint): boolean {
  let lastZxid: bigint | undefined;
  function* readChunks(): Generator<Uint8Array> {
    yield* file.chunks(0, FILE_HEADER_BYTES);
    yield* file.chunks(findOffsetBefore(file, zxid));
  }
  parseLog(readChunks(), (record) => {
    lastZxid = record.zxid;
    return lastZxid < zxid;
  });
  return lastZxid === zxid;
}

/** Returns the offset of a record that is not after `zxid`. A very large record can only make it an earlier one. */
function findOffsetBefore(file: OpenFile, zxid: bigint): number {
  let [low, high] = [FILE_HEADER_BYTES, file.bytes];
  while (high - low > MIN_RANGE_BYTES) {
    const middle = Math.floor((low + high) / 2);
    const [chunk] = file.chunks(middle);
    const record = chunk && findIntactRecord(chunk, middle);
    if (record !== undefined && record.zxid <= zxid) low = record.start;
    else high = middle;
  }
  return low;
}
