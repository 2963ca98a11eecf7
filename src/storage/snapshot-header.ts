import { toDataView } from '../util/byte-window.ts';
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
/** A block has 16 words. With many more, the 16-bit sums of `Adler32.add` would overflow. */
const BLOCK_BYTES = 64;
const EVEN_BYTES = 0x00ff_00ff;

/**
 * Incrementally computes the checksum that ZooKeeper uses in transaction logs and snapshots
 * (java.util.zip.Adler32).
 */
export class Adler32 {
  #lowSum = 1;
  #highSum = 0;

  /**
   * Reads four bytes at a time, and keeps a 16-bit sum for each of them in the halves of two integers. That is about
   * three times as fast as the loop of RFC 1950.
   */
  add(bytes: Uint8Array, start = 0, end = bytes.length): this {
    const view = toDataView(bytes);
    let lowSum = this.#lowSum;
    let highSum = this.#highSum;
    let position = start;
    for (; position + BLOCK_BYTES <= end; position += BLOCK_BYTES) {
      let even = 0;
      let odd = 0;
      let evenTotal = 0;
      let oddTotal = 0;
      for (let offset = 0; offset < BLOCK_BYTES; offset += 4) {
        const word = view.getInt32(position + offset, true);
        even = (even + (word & EVEN_BYTES)) | 0;
        odd = (odd + ((word >>> 8) & EVEN_BYTES)) | 0;
        evenTotal = (evenTotal + even) | 0;
        oddTotal = (oddTotal + odd) | 0;
      }
      // Byte n of a word enters the high sum n times less often than the first.
      const surplus = (odd & 0xffff) + 2 * (even >>> 16) + 3 * (odd >>> 16);
      highSum =
        (highSum + BLOCK_BYTES * lowSum + 4 * (addHalves(evenTotal) + addHalves(oddTotal)) - surplus) %
        ADLER_MODULUS;
      lowSum = (lowSum + addHalves(even) + addHalves(odd)) % ADLER_MODULUS;
    }
    for (; position < end; position += 1) {
      lowSum += bytes[position] as number;
      highSum += lowSum;
    }
    this.#lowSum = lowSum % ADLER_MODULUS;
    this.#highSum = highSum % ADLER_MODULUS;
    return this;
  }

  get value(): bigint {
    return BigInt(this.#highSum * 65_536 + this.#lowSum);
  }
}

function addHalves(value: number): number {
  return (value & 0xffff) + (value >>> 16);
}
