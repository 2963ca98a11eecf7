/**
 * Builds the extra transaction log that a restore adds after the archive's data. That log starts a new epoch.
 */
import { Adler32, FILE_HEADER_BYTES } from '../storage/snapshot-header.ts';
import { OpCode, TIME_OFFSET, TXN_HEADER_BYTES, TYPE_OFFSET, ZXID_OFFSET } from '../storage/transactions.ts';
import { END_OF_RECORD_BYTE, LOG_MAGIC } from '../storage/txn-log.ts';
import { makeZxid } from '../zookeeper/zxid.ts';

export interface RestoreLogInput {
  readonly epoch: number;
  readonly timeMs: number;
  /** The ids of the client sessions to close. */
  readonly sessions: ReadonlySet<bigint>;
  /** The current server list, in the format of the znode /zookeeper/config. */
  readonly serverList: string;
  /** How many transactions a leader keeps in memory for a DIFF sync. */
  readonly commitLogCount: number;
}

interface Transaction {
  readonly sessionId: bigint;
  readonly type: number;
  readonly body?: Buffer;
}

/** A session id that ZooKeeper never assigns, so a transaction that closes this session changes nothing. */
const NO_SESSION = 0n;
const LOG_VERSION = 2;

/**
 * Builds the transaction log that starts the new epoch after a restore. Its transactions do three things:
 * - They close every session, which also deletes its ephemeral znodes. Otherwise a client could resume its
 *   session and own a lock that it had released after the backup.
 * - They rewrite /zookeeper/config. A leader with a static server list would keep the value from the backup.
 * - They fill the leader's in-memory commit log with no-ops. A member that still has older data then always
 *   gets a full snapshot (SNAP sync). A TRUNC or DIFF sync would mix old and restored data
 *   (LearnerHandler.syncFollower).
 */
export function buildRestoreLog(input: RestoreLogInput): { readonly name: string; readonly bytes: Buffer } {
  const buildCloseSessionTxn = (sessionId: bigint): Transaction => ({ sessionId, type: OpCode.closeSession });
  const transactions = [
    // Sort the sessions, so that every restored member builds an identical log.
    ...[...input.sessions].sort((a, b) => (a < b ? -1 : 1)).map(buildCloseSessionTxn),
    buildSetDataTxn('/zookeeper/config', input.serverList),
    ...Array.from({ length: input.commitLogCount + 1 }, () => buildCloseSessionTxn(NO_SESSION)),
  ];
  const header = Buffer.alloc(FILE_HEADER_BYTES);
  header.writeUInt32BE(LOG_MAGIC);
  header.writeInt32BE(LOG_VERSION, 4);
  const records = transactions.map((txn, index) =>
    encodeRecord(txn, makeZxid(input.epoch, index + 1), input.timeMs),
  );
  return { name: `log.${makeZxid(input.epoch, 1).toString(16)}`, bytes: Buffer.concat([header, ...records]) };
}

/** The size of the last record of such a log: a checksum, a length, a transaction header and the end marker. */
export const RESTORE_LOG_TAIL_BYTES = 8 + 4 + TXN_HEADER_BYTES + 1;

/** Checks whether a transaction log that ends with these bytes was built by `buildRestoreLog`. */
export function isRestoreLogTail(tail: Uint8Array): boolean {
  if (tail.length !== RESTORE_LOG_TAIL_BYTES) return false;
  const header = Buffer.from(tail.subarray(-TXN_HEADER_BYTES - 1));
  return header.readBigInt64BE() === NO_SESSION && header.readInt32BE(TYPE_OFFSET) === OpCode.closeSession;
}

function buildSetDataTxn(path: string, data: string): Transaction {
  const encodeString = (text: string) => [encodeInt(Buffer.byteLength(text)), Buffer.from(text)];
  // The last field is the znode's version. ZooKeeper also uses -1 when it writes /zookeeper/config
  // (ZKDatabase.initConfigInZKDatabase).
  const body = Buffer.concat([...encodeString(path), ...encodeString(data), encodeInt(-1)]);
  return { sessionId: NO_SESSION, type: OpCode.setData, body };
}

/**
 * Serializes one transaction log record. It uses the format of ZooKeeper 3.4 (no digest, and no body for
 * closeSession), because every later version can read that too.
 */
function encodeRecord({ sessionId, type, body }: Transaction, zxid: bigint, timeMs: number): Buffer {
  const header = Buffer.alloc(TXN_HEADER_BYTES);
  header.writeBigInt64BE(sessionId);
  header.writeBigInt64BE(zxid, ZXID_OFFSET);
  header.writeBigInt64BE(BigInt(timeMs), TIME_OFFSET);
  header.writeInt32BE(type, TYPE_OFFSET);
  const txn = body === undefined ? header : Buffer.concat([header, body]);
  const checksum = Buffer.alloc(8);
  checksum.writeBigInt64BE(new Adler32().add(txn).value);
  return Buffer.concat([checksum, encodeInt(txn.length), txn, Buffer.of(END_OF_RECORD_BYTE)]);
}

function encodeInt(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}
