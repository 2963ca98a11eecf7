import { promises } from 'node:fs';
import { join } from 'node:path';
import { readChunks } from '../../platform/fs/read.ts';
import { listNamesAsync } from '../../platform/fs/read-async.ts';
import { replaceFileAsync } from '../../platform/fs/write.ts';
import type { DataDirListing } from '../data-files.ts';
import { selectLogsAfterSnapshot } from '../recovery-chain.ts';
import { FILE_HEADER_BYTES } from '../snapshot-header.ts';
import { QUARANTINE_DIR } from './quarantine.ts';
import { readTxnLog } from './read-data-files.ts';

const NAME_PREFIX = 'truncated-';
const MAX_COPIES = 10;

/**
 * Copies the transactions after `zxid` to the quarantine directory, as transaction logs that ZooKeeper's tools can read.
 * Returns the new directory, or undefined if there are no such transactions.
 * @throws the error of the failed system call
 */
export async function saveLogTail(
  { path, logs }: DataDirListing,
  zxid: bigint,
  now: Date,
): Promise<string | undefined> {
  const quarantineDir = join(path, '..', QUARANTINE_DIR);
  const directory = join(quarantineDir, NAME_PREFIX + now.toISOString().replaceAll(/[:.]/g, '-'));
  let isSaved = false;
  for (const { name } of selectLogsAfterSnapshot(logs, zxid)) {
    let tail: { firstZxid: bigint; start: number; end: number } | undefined;
    readTxnLog(join(path, name), (record) => {
      if (record.zxid > zxid)
        tail = { firstZxid: record.zxid, start: record.start, ...tail, end: record.end };
    });
    if (tail === undefined) continue;
    await promises.mkdir(directory, { recursive: true, mode: 0o700 });
    const content = readHeaderAndRange(join(path, name), tail);
    await replaceFileAsync(join(directory, `log.${tail.firstZxid.toString(16)}`), content, 0o600);
    isSaved = true;
  }
  if (!isSaved) return undefined;
  const copies = (await listNamesAsync(quarantineDir)).filter((name) => name.startsWith(NAME_PREFIX));
  for (const name of copies.toSorted().slice(0, -MAX_COPIES))
    await promises.rm(join(quarantineDir, name), { recursive: true, force: true });
  return directory;
}

function* readHeaderAndRange(path: string, { start, end }: { start: number; end: number }) {
  let offset = 0;
  for (const chunk of readChunks(path)) {
    if (offset === 0) yield chunk.subarray(0, FILE_HEADER_BYTES);
    yield chunk.subarray(Math.max(0, start - offset), end - offset);
    offset += chunk.length;
    if (offset >= end) return;
  }
}
