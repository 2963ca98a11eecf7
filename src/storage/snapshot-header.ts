import type { DataFile } from './data-files.ts';

/** The size of a data file, and its first and last bytes. */
export interface DataFileHeadAndTail {
  readonly file: DataFile;
  readonly path: string;
  readonly bytes: number;
  readonly head: Uint8Array;
  readonly tail: Uint8Array;
}

/** The length of the header of a transaction log or snapshot (magic number, version and dbid). */
export const FILE_HEADER_BYTES = 16;

/**
 * The length of the marker that ends a complete snapshot: the serialized string "/" (SnapStream.sealStream).
 */
export const SNAPSHOT_END_MARKER_BYTES = 5;

const MIN_SNAPSHOT_BYTES = 10;
const SNAPSHOT_END_MARKER = '\u0000\u0000\u0000\u0001/';
const GZIP_MAGIC = '\u001f\u008b';
const SNAPPY_MAGIC = '\u0082SNAPPY\u0000';

/**
 * Checks whether ZooKeeper would skip a snapshot as incomplete, without trying to load it
 * (SnapStream.isValidSnapshot). ZooKeeper looks only at the end of an uncompressed file, or at the magic
 * number of a compressed one. A snapshot that is not skipped can still fail to load, and ZooKeeper exits if
 * it has no other.
 */
export function isSkippedByZooKeeper({
  file,
  bytes,
  head,
  tail,
}: Omit<DataFileHeadAndTail, 'path'>): boolean {
  if (file.compression !== 'plain')
    return !decodeLatin1(head).startsWith(file.compression === 'gz' ? GZIP_MAGIC : SNAPPY_MAGIC);
  return bytes < MIN_SNAPSHOT_BYTES || decodeLatin1(tail) !== SNAPSHOT_END_MARKER;
}

function decodeLatin1(bytes: Uint8Array): string {
  return String.fromCharCode(...bytes);
}

/** The largest prime below 2^16 (RFC 1950). */
const ADLER_MODULUS = 65_521;
/**
 * How many bytes can be added to the Adler-32 sums before the modulus must be applied to avoid overflow (RFC
 * 1950).
 */
const MAX_BYTES_PER_REDUCTION = 5_552;

/**
 * Incrementally computes the checksum that ZooKeeper uses in transaction logs and snapshots
 * (java.util.zip.Adler32).
 */
export class Adler32 {
  #lowSum = 1;
  #highSum = 0;

  add(bytes: Uint8Array, start = 0, end = bytes.length): this {
    let [lowSum, highSum] = [this.#lowSum, this.#highSum];
    for (let position = start; position < end; ) {
      const blockEnd = Math.min(end, position + MAX_BYTES_PER_REDUCTION);
      for (; position < blockEnd; position += 1) {
        lowSum += bytes[position] as number;
        highSum += lowSum;
      }
      lowSum %= ADLER_MODULUS;
      highSum %= ADLER_MODULUS;
    }
    [this.#lowSum, this.#highSum] = [lowSum, highSum];
    return this;
  }

  get value(): bigint {
    return BigInt(this.#highSum * 65_536 + this.#lowSum);
  }
}
