import { join } from 'node:path';
import type { VolumeListing } from '../data-files.ts';
import { selectLogsAfterSnapshot } from '../recovery-chain.ts';
import { hasCreate2InMulti } from '../transactions.ts';
import { findNewestCompleteSnapshot, readTxnLog } from './read-data-files.ts';

/** Returns the zxid of a multi that the server will replay, and that it applies only in part before ZooKeeper 3.8.2. */
export function findNewerMulti({ data, log }: VolumeListing): bigint | undefined {
  const snapshotZxid = findNewestCompleteSnapshot(data)?.file.zxid ?? 0n;
  let found: bigint | undefined;
  for (const { name } of selectLogsAfterSnapshot(log.logs, snapshotZxid))
    readTxnLog(join(log.path, name), ({ zxid, bytes }) => {
      if (zxid > snapshotZxid && hasCreate2InMulti(bytes)) found ??= zxid;
    });
  return found;
}
