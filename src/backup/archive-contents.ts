import { AclResolver } from '../storage/dangling-acls.ts';
import type { SnapshotSummary } from '../storage/snapshot-scanner.ts';
import { OpCode, readTxnHeader, TXN_HEADER_BYTES } from '../storage/transactions.ts';
import type { LogRecord } from '../storage/txn-log.ts';
import { toDataView } from '../util/byte-window.ts';

/**
 * Collects the facts about an archive's data that a restore needs: the sizes and features that the target
 * server must support, and the client sessions that the restore must close.
 */
export class ArchiveContents {
  /**
   * The ids of the client sessions that are open, or that own ephemeral znodes, at the end of the archive.
   */
  readonly sessions: Set<bigint>;
  /** The uncompressed size of the snapshot. */
  readonly snapshotBytes: number;
  /**
   * The size of the largest znode or transaction. A server can load it only if jute.maxbuffer is large
   * enough.
   */
  largestRecordBytes: number;
  hasTtlZnodes: boolean;
  readonly acls: AclResolver;
  readonly #snapshotZxid: bigint;

  constructor(snapshotZxid: bigint, snapshot: SnapshotSummary) {
    this.#snapshotZxid = snapshotZxid;
    this.sessions = new Set(snapshot.sessions);
    this.snapshotBytes = snapshot.bytes;
    this.largestRecordBytes = snapshot.largestZnodeBytes;
    this.hasTtlZnodes = snapshot.hasTtlZnodes;
    this.acls = new AclResolver(snapshotZxid, snapshot.danglingAcls);
  }

  addTransaction(record: LogRecord): void {
    // Count the size of every transaction, even if the snapshot already contains it, because ZooKeeper reads
    // all of them at startup. Sessions are affected only by the transactions after the snapshot, which it
    // replays.
    this.largestRecordBytes = Math.max(this.largestRecordBytes, record.bytes.length);
    if (record.zxid <= this.#snapshotZxid) return;
    this.acls.addTransaction(record);
    const { sessionId, type } = readTxnHeader(record.bytes);
    if (type === OpCode.closeSession) this.sessions.delete(sessionId);
    else if (sessionId !== 0n) this.sessions.add(sessionId);
    const operationTypes = type === OpCode.multi ? listMultiOperationTypes(record.bytes) : [type];
    if (operationTypes.includes(OpCode.createTtl)) this.hasTtlZnodes = true;
  }
}

/**
 * Lists the operation types in a multi transaction. A MultiTxn is a count, followed by the type and the
 * length-prefixed bytes of each operation.
 */
function listMultiOperationTypes(bytes: Uint8Array): number[] {
  const view = toDataView(bytes);
  const types: number[] = [];
  let position = TXN_HEADER_BYTES + 4;
  const operationCount = position <= bytes.length ? view.getInt32(TXN_HEADER_BYTES) : 0;
  while (types.length < operationCount && position + 8 <= bytes.length) {
    types.push(view.getInt32(position));
    position += 8 + Math.max(0, view.getInt32(position + 4));
  }
  return types;
}
