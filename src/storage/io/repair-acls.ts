import { appendFileSync, promises } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { compress } from 'snappyjs';
import { readChunksAsync } from '../../platform/fs/read-async.ts';
import { fsyncDirectory } from '../../platform/fs/write.ts';
import { pluralize } from '../../util/units.ts';
import { AclPatcher, AclResolver } from '../dangling-acls.ts';
import type { DataFile, VolumeListing } from '../data-files.ts';
import { selectLogsAfterSnapshot } from '../recovery-chain.ts';
import type { DanglingAcls } from '../snapshot-scanner.ts';
import { hasValidChecksum } from '../txn-log.ts';
import { readTxnLog } from './read-data-files.ts';
import { type IntactSnapshot, openDecompressor, SNAPPY_HEADER, scanSnapshot } from './scan-snapshot.ts';

/** ZooKeeper would load a file whose name begins like that of a snapshot. */
const TEMPORARY_NAME = 'zk-entrypoint.repaired-snapshot';
const SNAPPY_BLOCK_BYTES = 32_768;

/**
 * Adds the missing ACLs to the snapshot that ZooKeeper will load. No server may be using the volume. Returns a log
 * message if it has changed the snapshot.
 * @throws the error of a system call, after which the snapshot is as it was
 */
export async function repairDanglingAcls(
  { data, log }: VolumeListing,
  snapshot: IntactSnapshot | undefined,
): Promise<string | undefined> {
  await promises.rm(join(data.path, TEMPORARY_NAME), { force: true });
  const dangling = snapshot?.summary.danglingAcls;
  if (snapshot === undefined || dangling === undefined) return undefined;
  const { file } = snapshot;
  const resolver = new AclResolver(file.zxid, dangling);
  for (const { name } of selectLogsAfterSnapshot(log.logs, file.zxid).toReversed())
    readTxnLog(join(log.path, name), (record) => {
      if (hasValidChecksum(record)) resolver.addTransaction(record);
    });
  await replaceSnapshot(data.path, file, dangling, resolver);
  const loss = resolver.describeLoss();
  return `${file.name} lacked the ACL of ${pluralize(dangling.znodes.length, 'znode')} (ZOOKEEPER-4689), and was completed from the transaction log${loss ? `; however, ${loss}` : ''}`;
}

async function replaceSnapshot(
  directory: string,
  file: DataFile,
  dangling: DanglingAcls,
  resolver: AclResolver,
): Promise<void> {
  const [path, temporaryPath] = [join(directory, file.name), join(directory, TEMPORARY_NAME)];
  const { atime, mtime, mode } = await promises.stat(path);
  const output = await promises.open(temporaryPath, 'wx', mode);
  try {
    const patcher = new AclPatcher(dangling, resolver);
    let failure: unknown;
    if (file.compression === 'snappy') await output.write(SNAPPY_HEADER);
    const sink = openDecompressor(file, {
      write(chunk) {
        try {
          if (failure === undefined) appendFileSync(output.fd, encode(file, patcher.patch(chunk)));
        } catch (error) {
          failure = error;
        }
      },
      end: () => undefined,
    });
    for await (const chunk of readChunksAsync(path)) await sink.write(chunk);
    await sink.end();
    if (failure !== undefined) throw failure;
    // The time of a snapshot shows whether its sync was completed, and from when it can be restored.
    await output.utimes(atime, mtime);
    await output.sync();
    if ((await scanSnapshot(file, readChunksAsync(temporaryPath))) === undefined)
      throw new Error('the new snapshot is invalid');
    await promises.rename(temporaryPath, path);
    fsyncDirectory(directory);
  } finally {
    await output.close();
    await promises.rm(temporaryPath, { force: true });
  }
}

/** Both compressed formats are sequences of independent parts (RFC 1952, SnappyOutputStream). */
function encode({ compression }: DataFile, bytes: Uint8Array): Uint8Array {
  if (compression !== 'snappy') return compression === 'gz' ? gzipSync(bytes) : bytes;
  const parts: Uint8Array[] = [];
  for (let offset = 0; offset < bytes.length; offset += SNAPPY_BLOCK_BYTES) {
    const block = compress(bytes.subarray(offset, offset + SNAPPY_BLOCK_BYTES));
    const length = Buffer.alloc(4);
    length.writeUInt32BE(block.length);
    parts.push(length, block);
  }
  return Buffer.concat(parts);
}
