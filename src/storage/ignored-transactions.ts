import type { DataFile } from './data-files.ts';
import type { ReadableTxnLog } from './recovery-chain.ts';
import { FILE_HEADER_BYTES } from './snapshot-header.ts';
import { type LogRecord, parseLog } from './txn-log.ts';

/**
 * An intact transaction log can occupy this much more disk space than its records need. The allowance covers
 * the rest of the last block, the block at the end of the zero padding, and file system metadata.
 */
const ALLOCATION_SLACK_BYTES = 16_384;

/** A transaction log in which valid transactions follow an unreadable record. */
export interface IgnoredTransactions {
  readonly file: DataFile;
  /** The file offset at which ZooKeeper stops reading. */
  readonly offset: number;
}

/**
 * Scans the newest transaction log for valid transactions that follow an unreadable record. ZooKeeper would
 * ignore them, because it treats that record as the end of the log (FileTxnLog.FileTxnIterator.next). No
 * later log exists to reveal the loss. Transactions up to `snapshotZxid` do not count.
 */
export function findIgnoredTransactions(
  log: ReadableTxnLog,
  snapshotZxid: bigint,
  allocatedBytes = Number.POSITIVE_INFINITY,
): IgnoredTransactions | undefined {
  const findCorruptOffset = () => {
    let offset = FILE_HEADER_BYTES;
    const onRecord = ({ end }: LogRecord) => {
      offset = end;
    };
    // ZooKeeper pads a log with zeros, which normally occupy no disk blocks (a sparse file). Search all of
    // the padding only if the file occupies more disk space than the records read so far, because more
    // records may then follow.
    const hasUnexplainedDiskBlocks = () => allocatedBytes > offset + ALLOCATION_SLACK_BYTES;
    const logEnding = parseLog(log.chunks(), onRecord, {
      afterZxid: snapshotZxid,
      searchesToEnd: hasUnexplainedDiskBlocks,
    });
    return logEnding === 'damaged' ? offset : undefined;
  };
  const corruptOffset = findCorruptOffset();
  // Scan the file a second time, and report corruption only if both scans stop at the same offset. If a
  // running server appends records during a scan, that scan sees zeros followed by valid records, which looks
  // like corruption.
  return corruptOffset !== undefined && findCorruptOffset() === corruptOffset
    ? { file: log.file, offset: corruptOffset }
    : undefined;
}
