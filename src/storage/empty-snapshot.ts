import { Adler32 } from './snapshot-header.ts';

/** The id of the open ACL, which is not stored in the ACL cache (ReferenceCountedACLCache). */
const OPEN_ACL_ID = -1;
/** StatPersisted has four zxids and times, three versions, the ephemeral owner and the pzxid. All are 0 here. */
const STAT_BYTES = 60;

/**
 * Builds the snapshot of an empty database, in the format of ZooKeeper 3.4 (FileSnap.serialize), which every version
 * reads. As `snapshot.0`, it is the base from which ZooKeeper replays logs that begin with the first transaction.
 */
export function buildEmptySnapshot(): Uint8Array {
  const header = [Buffer.from('ZKSN'), encodeInt(2), encodeLong(-1n)];
  const [noSessions, noAcls, noData] = [encodeInt(0), encodeInt(0), encodeInt(0)];
  const znodes = ['', '/zookeeper', '/zookeeper/quota'].flatMap((path) => [
    encodeString(path),
    noData,
    encodeLong(BigInt(OPEN_ACL_ID)),
    Buffer.alloc(STAT_BYTES),
  ]);
  const content = Buffer.concat([...header, noSessions, noAcls, ...znodes, encodeString('/')]);
  return Buffer.concat([content, encodeLong(new Adler32().add(content).value), encodeString('/')]);
}

function encodeInt(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

function encodeLong(value: bigint): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(value);
  return bytes;
}

function encodeString(text: string): Buffer {
  return Buffer.concat([encodeInt(text.length), Buffer.from(text)]);
}
