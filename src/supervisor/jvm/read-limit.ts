import { join } from 'node:path';
import { getExtensionJar } from '../../config/extension.ts';
import { getMaxRecordBytes } from '../../config/max-record-size.ts';
import type { ResolvedConfig } from '../../config/resolve.ts';
import { listVolume } from '../../storage/io/list-data-files.ts';
import { findNewestCompleteSnapshot, readTxnLog } from '../../storage/io/read-data-files.ts';
import { selectLogsAfterSnapshot } from '../../storage/recovery-chain.ts';
import { hasValidChecksum, isCloseSessionRecord } from '../../storage/txn-log.ts';

/**
 * Returns the JVM flags that let a server replay the end of a session that is too large to read, if its log has one. A
 * server without the extension can have logged it. The extension still writes only what fits the usual limit
 * (TransactionLimit.java).
 */
export function buildReadLimitFlags({ input, settings, distribution }: ResolvedConfig): string[] {
  if (getExtensionJar(input) === undefined) return [];
  const { data, log } = listVolume(settings, distribution.version);
  const usualBytes = getMaxRecordBytes(input);
  let neededBytes = usualBytes;
  for (const { name } of selectLogsAfterSnapshot(
    log.logs,
    (findNewestCompleteSnapshot(data)?.file.zxid ?? 0n) - 1n,
  ))
    readTxnLog(join(log.path, name), (record) => {
      if (record.bytes.length > neededBytes && isCloseSessionRecord(record) && hasValidChecksum(record))
        neededBytes = record.bytes.length;
    });
  if (neededBytes === usualBytes) return [];
  return [
    `-Dzookeeper.jute.maxbuffer.extrasize=${neededBytes}`,
    `-Dzkentrypoint.maxTransactionBytes=${usualBytes}`,
  ];
}
