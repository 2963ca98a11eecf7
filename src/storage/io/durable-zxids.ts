/**
 * Finds out which transactions and snapshots are durable while ZooKeeper runs. Every system call is asynchronous and is
 * queued on its own, so that neither a hung volume nor a long log holds up the supervisor.
 */
import { constants, promises } from 'node:fs';
import { join } from 'node:path';
import { isNotFoundError } from '../../platform/errors.ts';
import { toDataView } from '../../util/byte-window.ts';
import { epochOfZxid, isEpochStart } from '../../zookeeper/zxid.ts';
import type { DataDirListing, DataFile } from '../data-files.ts';
import { compactZxids } from '../reach.ts';
import { selectLogsAfterSnapshot } from '../recovery-chain.ts';
import { FILE_HEADER_BYTES } from '../snapshot-header.ts';
import { findRecordEnd, readRecordZxid } from '../txn-log.ts';
import { looksCompleteAsync } from './read-data-files.ts';
import { enqueueVolumeTask } from './volume-queue.ts';

const CHUNK_BYTES = 262_144;

/** How far a transaction log has been read, and the last transaction of each epoch up to there. */
interface LogCursor {
  readonly offset: number;
  readonly zxids: readonly bigint[];
}

/** Follows the transaction logs as they grow, and reads each record at most once. */
export class LogFollower {
  #cursors = new Map<string, LogCursor>();

  /**
   * Returns the last logged transaction of each epoch from `from` up to `limit`, after making the logs durable. While
   * the server runs, `limit` must be committed, because the leader may truncate what follows it.
   * @throws the error of the failed system call
   */
  async readEpochEnds({ path, logs }: DataDirListing, from: bigint, limit?: bigint): Promise<bigint[]> {
    const cursors = new Map<string, LogCursor>();
    let coveredEpoch: bigint | undefined;
    for (const { name, zxid } of selectLogsAfterSnapshot(logs, from)) {
      // No epoch ends in a log if a later log starts in the same epoch.
      if (zxid > (limit ?? zxid) || epochOfZxid(zxid) === coveredEpoch) continue;
      const start = this.#cursors.get(name) ?? { offset: FILE_HEADER_BYTES, zxids: [] };
      const cursor = await readAndFlush(join(path, name), (file) => advanceCursor(file, start, limit));
      if (cursor === undefined || cursor.zxids.length === 0) continue;
      cursors.set(name, cursor);
      coveredEpoch = epochOfZxid(zxid);
    }
    await flush(path);
    this.#cursors = cursors;
    return compactZxids([...cursors.values()].flatMap(({ zxids }) => zxids));
  }
}

async function advanceCursor(
  file: promises.FileHandle,
  start: LogCursor,
  limit: bigint | undefined,
): Promise<LogCursor> {
  let { offset } = start;
  const zxids = [...start.zxids];
  for (let buffer = Buffer.allocUnsafe(CHUNK_BYTES); ;) {
    const { bytesRead } = await enqueueVolumeTask('read', () => file.read(buffer, 0, buffer.length, offset));
    const view = toDataView(buffer.subarray(0, bytesRead));
    let position = 0;
    // This loop runs for every write, so it reads nothing but the zxid.
    let end = findRecordEnd(view, position);
    while (typeof end === 'number') {
      const zxid = readRecordZxid(view, position);
      if (zxid > (limit ?? zxid)) break;
      if (zxids.at(-1) === zxid - 1n) zxids.pop();
      // A record that is read while it is being written can have a zxid that ends in zeros.
      if (!isEpochStart(zxid)) zxids.push(zxid);
      position = end;
      end = findRecordEnd(view, position);
    }
    offset += position;
    if (end !== 'incomplete' || bytesRead < buffer.length) return { offset, zxids: compactZxids(zxids) };
    if (position === 0) buffer = Buffer.allocUnsafe(2 * buffer.length);
  }
}

/**
 * Makes a snapshot durable, which ZooKeeper does only in a SNAP sync. Returns false if the file is unfinished or gone.
 * @throws the error of the failed system call
 */
export async function flushSnapshot({ path }: DataDirListing, file: DataFile): Promise<boolean> {
  const isComplete = await readAndFlush(join(path, file.name), () =>
    enqueueVolumeTask('read', () => looksCompleteAsync(path, file)),
  );
  await flush(path);
  return isComplete === true;
}

function flush(path: string): Promise<unknown> {
  // Ignore errors, because some network file systems do not support fsync on a directory.
  return readAndFlush(path, async () => undefined).catch(() => undefined);
}

/** Reads a file and then calls fsync, so that what was read survives a power failure. Returns undefined if it is gone. */
async function readAndFlush<Result>(
  path: string,
  read: (file: promises.FileHandle) => Promise<Result>,
): Promise<Result | undefined> {
  const file = await enqueueVolumeTask('read', () =>
    promises.open(path, constants.O_RDONLY | constants.O_NONBLOCK),
  ).catch((error) => (isNotFoundError(error) ? undefined : Promise.reject(error)));
  if (file === undefined) return undefined;
  try {
    const result = await read(file);
    await enqueueVolumeTask('read', () => file.sync());
    return result;
  } finally {
    await enqueueVolumeTask('read', () => file.close());
  }
}
