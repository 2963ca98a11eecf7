/** Builds snapshots and transaction logs in ZooKeeper's formats, independently of the parsers under test. */
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { deflateSync, gzipSync } from 'node:zlib';
import { compress } from 'snappyjs';

/** A transaction that creates one znode, or a session. */
export interface Txn {
  readonly zxid: bigint;
  readonly timeMs: number;
  readonly createsSession?: boolean;
  readonly digest?: bigint;
}

export const START_MS = Date.parse('2026-01-31T03:00:00Z');

export const makeTestZxid = (epoch: number, counter: number) => (BigInt(epoch) << 32n) + BigInt(counter);

/**
 * Returns the transactions of an epoch whose zxid counters run from `from` to `to`. The timestamp of each is
 * START_MS plus one minute per epoch and one second per counter value.
 */
export function buildTxns(epoch: number, from: number, to: number): Txn[] {
  return Array.from({ length: to - from + 1 }, (_, index) => ({
    zxid: makeTestZxid(epoch, from + index),
    timeMs: START_MS + 60_000 * epoch + 1_000 * (from + index),
  }));
}

function encodeInt(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

function encodeLong(value: bigint | number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(BigInt(value));
  return bytes;
}

const encodeString = (value: string) =>
  Buffer.concat([encodeInt(Buffer.byteLength(value)), Buffer.from(value)]);

/** Computes the Adler-32 checksum with zlib, whose output ends with that checksum (RFC 1950). */
export function adler32(bytes: Uint8Array): bigint {
  const deflated = deflateSync(bytes, { level: 0 });
  return BigInt(deflated.readUInt32BE(deflated.length - 4));
}

const getZnodePath = (zxid: bigint) => `/txn-${zxid.toString(16)}`;

export const LOG_HEADER = Buffer.concat([Buffer.from('ZKLG'), encodeInt(2), encodeLong(0)]);

export function encodeRecord({ zxid, timeMs, createsSession, digest }: Txn): Buffer {
  const header = [
    encodeLong(7),
    encodeInt(1),
    encodeLong(zxid),
    encodeLong(timeMs),
    encodeInt(createsSession ? -10 : 1),
  ];
  const change = createsSession
    ? [encodeInt(30_000)]
    : [encodeString(getZnodePath(zxid)), encodeString(''), encodeInt(0), Buffer.alloc(1), encodeInt(1)];
  const body = Buffer.concat([
    ...header,
    ...change,
    ...(digest === undefined ? [] : [encodeInt(2), encodeLong(digest)]),
  ]);
  return Buffer.concat([encodeLong(adler32(body)), encodeInt(body.length), body, Buffer.from('B')]);
}

export function encodeLog(transactions: readonly Txn[], paddingBytes = 0): Buffer {
  return Buffer.concat([LOG_HEADER, ...transactions.map(encodeRecord), Buffer.alloc(paddingBytes)]);
}

export interface SnapshotOptions {
  /**
   * The zxid to write in the snapshot's digest section. If it is undefined, the section is omitted, as in
   * ZooKeeper 3.4.
   */
  readonly lastApplied?: bigint;
  /** The last processed zxid, which ZooKeeper 3.9 appends to a snapshot in a section of its own. */
  readonly lastProcessed?: bigint;
  readonly dataBytes?: number;
  /** The ephemeralOwner of every znode. */
  readonly owner?: bigint;
}

/** Encodes a snapshot with one znode for each transaction. */
export function encodeSnapshot(transactions: readonly Txn[], options: SnapshotOptions = {}): Buffer {
  const { lastApplied, lastProcessed, dataBytes = 3, owner = 0n } = options;
  const encodeZnode = (path: string, { zxid, timeMs }: Txn) =>
    Buffer.concat([
      ...[encodeString(path), encodeString('x'.repeat(dataBytes)), encodeLong(1)],
      ...[
        encodeLong(zxid),
        encodeLong(zxid),
        encodeLong(timeMs),
        encodeLong(timeMs),
        Buffer.alloc(12),
        encodeLong(owner),
        encodeLong(zxid),
      ],
    ]);
  const appendChecksum = (...parts: Buffer[]) => {
    const bytes = Buffer.concat(parts);
    return Buffer.concat([bytes, encodeLong(adler32(bytes)), encodeString('/')]);
  };
  const sessions = [encodeInt(1), encodeLong(7), encodeInt(30_000)];
  const acls = [
    encodeInt(1),
    encodeLong(1),
    encodeInt(1),
    encodeInt(31),
    encodeString('world'),
    encodeString('anyone'),
  ];
  let bytes = appendChecksum(
    ...[Buffer.from('ZKSN'), encodeInt(2), encodeLong(-1), ...sessions, ...acls],
    encodeZnode('', { zxid: 0n, timeMs: 0 }),
    encodeZnode('/zookeeper/config', { zxid: makeTestZxid(1, 999), timeMs: Date.now() }),
    ...transactions
      .filter((txn) => !txn.createsSession)
      .map((txn) => encodeZnode(getZnodePath(txn.zxid), txn)),
    encodeString('/'),
  );
  if (lastApplied !== undefined)
    bytes = appendChecksum(bytes, encodeLong(lastApplied), encodeInt(2), encodeLong(99));
  return lastProcessed === undefined ? bytes : appendChecksum(bytes, encodeLong(lastProcessed));
}

export type Compression = '' | '.gz' | '.snappy';

export function compressSnapshot(bytes: Buffer, compression: Compression): Buffer {
  if (compression !== '.snappy') return compression === '.gz' ? gzipSync(bytes) : bytes;
  const parts: Uint8Array[] = [Buffer.from('\u0082SNAPPY\0', 'latin1'), encodeInt(1), encodeInt(1)];
  for (let offset = 0; offset < bytes.length; offset += 32_768) {
    const block = compress(bytes.subarray(offset, offset + 32_768));
    parts.push(encodeInt(block.length), block);
  }
  return Buffer.concat(parts);
}

/**
 * Returns the zxids of the test transactions in a transaction log or an uncompressed snapshot. It finds them
 * by their znode paths, `/txn-<zxid>`.
 */
export function findTxnZxids(bytes: Buffer): bigint[] {
  const view = bytes.toString('latin1');
  return [...view.matchAll(/(.)\/txn-/gs)].map(({ 1: length = '', index }) =>
    BigInt(`0x${view.slice(index + 6, index + 1 + length.charCodeAt(0))}`),
  );
}

export function writeDataFile(path: string, bytes: Buffer | string, writtenMs?: number): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, bytes);
  if (writtenMs !== undefined) utimesSync(path, new Date(writtenMs), new Date(writtenMs));
}

/** Writes files such as `snapshot.5` and `log.6` to the version-2 directories of a member. */
export function writeVolume(
  { dataDir, dataLogDir }: { readonly dataDir: string; readonly dataLogDir: string },
  files: Readonly<Record<string, Buffer | string>>,
): void {
  mkdirSync(`${dataLogDir}/version-2`, { recursive: true });
  for (const [name, bytes] of Object.entries(files))
    writeDataFile(`${name.startsWith('log.') ? dataLogDir : dataDir}/version-2/${name}`, bytes);
}
