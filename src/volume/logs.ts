import { Adler32, HEAD_BYTES } from './file-head.ts';
import type { DataFile } from './volume-facts.ts';

/** A log that ends within a record, although a later log exists that does not continue there. */
export interface TornLog {
  readonly file: DataFile;
  readonly next: DataFile;
}

/** Whether ZooKeeper would go on behind such a log on its way from a snapshot to the present. */
export function leadsThrough(snapshot: bigint, { next }: TornLog): boolean {
  return snapshot < next.zxid - 1n;
}

/** A whole record of a log: one transaction (FileTxnLog.append). */
export interface LogRecord {
  readonly zxid: bigint;
  /** By the clock of the leader. */
  readonly timeMs: number;
  /** The transaction, whose length jute.maxbuffer limits. */
  readonly bytes: Uint8Array;
  /** The checksum that was written before it. */
  readonly sum: bigint;
  /** Where the record ends in the file. */
  readonly end: number;
}

/** Gives bytes of a file: fewer at its end, and valid until the next call. */
export type ReadAt = (from: number, length: number) => Uint8Array;

/** Before each transaction: its checksum and its length. */
const PREFIX_BYTES = 12;
/** In a transaction: client and its counter, then the zxid, the time and the type (TxnHeader). */
const [ZXID_AT, TIME_AT, LEAST_BYTES] = [12, 20, 32];
const END_OF_RECORD = 0x42;

/**
 * Passes the records of a log one after the other, as ZooKeeper reads them (FileTxnLog.FileTxnIterator.next), up to the zeros that a
 * log is filled up with, or a record that was never finished, or until `each` says `false`. `endsWithin` where the file ends before
 * its last record does.
 */
export function readRecords(read: ReadAt, each: (record: LogRecord) => unknown): { endsWithin: boolean } {
  for (let at = HEAD_BYTES; ; ) {
    const prefix = read(at, PREFIX_BYTES);
    if (prefix.length < PREFIX_BYTES) return { endsWithin: prefix.length > 0 };
    const view = new DataView(prefix.buffer, prefix.byteOffset);
    const [sum, length] = [view.getBigInt64(0), view.getInt32(8)];
    if (length === 0) return { endsWithin: false };
    if (length < LEAST_BYTES) return { endsWithin: true };
    const record = read(at + PREFIX_BYTES, length + 1);
    if (record.length <= length) return { endsWithin: true };
    if (record[length] !== END_OF_RECORD) return { endsWithin: false };
    const header = new DataView(record.buffer, record.byteOffset);
    at += PREFIX_BYTES + length + 1;
    const found = {
      zxid: header.getBigInt64(ZXID_AT),
      timeMs: Number(header.getBigInt64(TIME_AT)),
      bytes: record.subarray(0, length),
      sum,
      end: at,
    };
    if (each(found) === false) return { endsWithin: false };
  }
}

export function isIntact({ bytes, sum }: LogRecord): boolean {
  return new Adler32().add(bytes).value === sum;
}

/**
 * Whether the last bytes of a log are not as ZooKeeper leaves them: zeros, since a log is filled up with at least 4 KiB of them in
 * advance (FilePadding), or else the sign that ends a record.
 */
export function mayEndWithin(tail: Uint8Array): boolean {
  const last = tail.findLastIndex((byte) => byte !== 0);
  return last >= 0 && tail[last] !== END_OF_RECORD;
}

export const LOG_TAIL_BYTES = 4_096;
