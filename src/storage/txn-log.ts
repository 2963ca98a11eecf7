import { ByteWindow, toDataView } from '../util/byte-window.ts';
import { MIB } from '../util/units.ts';
import { Adler32, FILE_HEADER_BYTES } from './snapshot-header.ts';
import {
  mayHaveLength,
  OpCode,
  readTxnHeader,
  TIME_OFFSET,
  TXN_HEADER_BYTES,
  ZXID_OFFSET,
} from './transactions.ts';

/** One transaction in a transaction log (FileTxnLog.append). */
export interface LogRecord {
  readonly zxid: bigint;
  /** The time of the transaction, by the leader's wall clock. It can go backwards when the leader changes. */
  readonly timeMs: number;
  /**
   * The serialized transaction. jute.maxbuffer limits its length. The buffer may be overwritten once the
   * parser's callback returns.
   */
  readonly bytes: Uint8Array;
  readonly checksum: bigint;
  /** The file offset at which the record starts. */
  readonly start: number;
  /** The file offset just after the record. */
  readonly end: number;
}

/**
 * How a transaction log ends:
 * - `clean`: at the end of a record, or in the zero padding (which includes a last record that a crash left unfinished);
 * - `truncated`: the file ends inside a record;
 * - `damaged`: intact records follow an unreadable one, and ZooKeeper would silently ignore them;
 * - `bad-header`: the file does not start with the magic number of a transaction log;
 * - `stopped`: the caller needed no more records.
 */
export type LogEnding = 'clean' | 'truncated' | 'damaged' | 'bad-header' | 'stopped';

/** The magic number at the start of a transaction log: "ZKLG" (FileTxnLog.TXNLOG_MAGIC). */
export const LOG_MAGIC = 0x5a4b4c47;
const CHECKSUM_BYTES = 8;
/** The size of the checksum and the length field that precede each transaction in a log. */
const RECORD_PREFIX_BYTES = 12;
export const END_OF_RECORD_BYTE = 0x42;
/**
 * After an unreadable record, the parser searches this many bytes for intact records, unless it is told to
 * search the whole file.
 */
const DEFAULT_SEARCH_BYTES = MIB;
/**
 * The search for intact records ignores records above this size, so that a corrupt length field cannot
 * exhaust the memory.
 */
const MAX_SEARCHED_RECORD_BYTES = 16 * MIB;
/**
 * A longer record is buffered only while its fields agree with its length, which may be corrupt. A fixed limit would
 * refuse the records of a server with a raised jute.maxbuffer.
 */
const MAX_UNCHECKED_RECORD_BYTES = 2 * MIB;

/**
 * Controls how the parser searches for intact records after an unreadable record, where ZooKeeper would stop
 * reading.
 */
export interface RecordSearchOptions {
  /**
   * Returns true if the search should continue to the end of the file. Otherwise it stops after
   * `DEFAULT_SEARCH_BYTES`.
   */
  readonly searchesToEnd?: () => boolean;
  /** The search ignores records up to this zxid, because a snapshot already contains them. */
  readonly afterZxid?: bigint;
}

/**
 * Parses a transaction log that arrives in chunks. Like ZooKeeper, it stops at the first record that is incomplete
 * (FileTxnLog.FileTxnIterator.next).
 */
export class LogParser {
  readonly #onRecord: (record: LogRecord) => unknown;
  readonly #inputBuffer = new ByteWindow();
  /** The file offset of the first buffered byte. */
  #bufferFileOffset = 0;
  #state: 'header' | 'records' | 'search' | 'damaged' | 'bad-header' | 'stopped' = 'header';
  readonly #shouldSearchToEnd: () => boolean;
  #searchedBytes = 0;
  #receivedBytes = 0;
  /** The file offset at which the unreadable record claims to end. */
  #claimedEnd = 0;
  #highestZxid: bigint;

  /** `onRecord` is called for each record, and can return `false` to stop parsing. */
  constructor(
    onRecord: (record: LogRecord) => unknown,
    { searchesToEnd = () => false, afterZxid = -1n }: RecordSearchOptions = {},
  ) {
    this.#onRecord = onRecord;
    this.#shouldSearchToEnd = searchesToEnd;
    this.#highestZxid = afterZxid;
  }

  /** Returns false once the rest of the file is not needed. */
  write(chunk: Uint8Array): boolean {
    if (!this.#needsMoreInput()) return false;
    this.#receivedBytes += chunk.length;
    if (this.#state === 'search') {
      if (this.#receivedBytes > this.#claimedEnd) this.#searchedBytes += chunk.length;
      if (this.#isPadding(chunk)) return this.#needsMoreInput();
    }
    this.#inputBuffer.append(chunk);
    if (this.#state === 'header') this.#parseHeader();
    if (this.#state === 'records') this.#parseRecords();
    if (this.#state === 'search') this.#searchForIntactRecord({ isAtEnd: false });
    return this.#needsMoreInput();
  }

  end(): LogEnding {
    const isInsideRecord = this.#state === 'records' && !isAllZeros(this.#inputBuffer.bytes);
    if (isInsideRecord || this.#state === 'search') this.#searchForIntactRecord({ isAtEnd: true });
    if (this.#state === 'damaged' || this.#state === 'bad-header' || this.#state === 'stopped')
      return this.#state;
    return isInsideRecord || this.#receivedBytes < this.#claimedEnd ? 'truncated' : 'clean';
  }

  #needsMoreInput(): boolean {
    if (this.#state === 'search')
      return this.#searchedBytes < DEFAULT_SEARCH_BYTES || this.#shouldSearchToEnd();
    return this.#state === 'header' || this.#state === 'records';
  }

  /**
   * Checks whether a chunk is only zero padding and can be skipped. A record also starts with zeros (the
   * upper half of its checksum field), which may be at the end of this chunk. Skipping is therefore safe only
   * if the buffer already holds enough zeros to stand in for them.
   */
  #isPadding(chunk: Uint8Array): boolean {
    const { bytes } = this.#inputBuffer;
    return bytes.length >= CHECKSUM_BYTES && isAllZeros(bytes) && isAllZeros(chunk);
  }

  /** Searches the buffered bytes for an intact record that is newer than all records so far. */
  #searchForIntactRecord({ isAtEnd }: { isAtEnd: boolean }): void {
    const { bytes } = this.#inputBuffer;
    const view = toDataView(bytes);
    let position = 0;
    for (; position + RECORD_PREFIX_BYTES <= bytes.length; position += 1) {
      // A record starts with four zero bytes, because the 32-bit Adler checksum is stored in a 64-bit field.
      // Testing for these zeros rules out most positions cheaply.
      if (view.getUint32(position) !== 0) continue;
      const length = view.getUint32(position + CHECKSUM_BYTES);
      if (length === 0 || length > MAX_SEARCHED_RECORD_BYTES) continue;
      const record = parseRecord(bytes, view, position, 0);
      if (record === 'incomplete' && !isAtEnd) break;
      if (typeof record === 'object' && record.zxid > this.#highestZxid && hasValidChecksum(record)) {
        this.#state = 'damaged';
        return;
      }
    }
    this.#inputBuffer.consume(position);
  }

  #parseHeader(): void {
    const { bytes } = this.#inputBuffer;
    if (bytes.length < FILE_HEADER_BYTES) return;
    const magic = toDataView(bytes).getUint32(0);
    if (magic === LOG_MAGIC) this.#state = 'records';
    // A magic number of 0 is not a corrupt header, because a power failure can leave a new log that contains
    // only zeros.
    else this.#state = magic === 0 ? 'search' : 'bad-header';
    this.#inputBuffer.consume(FILE_HEADER_BYTES);
    this.#bufferFileOffset = FILE_HEADER_BYTES;
  }

  #parseRecords(): void {
    const { bytes } = this.#inputBuffer;
    const view = toDataView(bytes);
    let position = 0;
    while (this.#state === 'records') {
      const record = parseRecord(bytes, view, position, this.#bufferFileOffset);
      if (record === 'incomplete') break;
      if (record === 'invalid') {
        this.#state = 'search';
        const length = view.getInt32(position + CHECKSUM_BYTES);
        if (length >= TXN_HEADER_BYTES)
          this.#claimedEnd = this.#bufferFileOffset + position + RECORD_PREFIX_BYTES + length + 1;
      } else {
        position = record.end - this.#bufferFileOffset;
        if (record.zxid > this.#highestZxid) this.#highestZxid = record.zxid;
        if (this.#onRecord(record) === false) this.#state = 'stopped';
      }
    }
    this.#inputBuffer.consume(position);
    this.#bufferFileOffset += position;
  }
}

/** Returns the position after the record that starts at `position` of a buffer. */
export function findRecordEnd(view: DataView, position: number): number | 'incomplete' | 'invalid' {
  const bodyOffset = position + RECORD_PREFIX_BYTES;
  if (bodyOffset > view.byteLength) return 'incomplete';
  const length = view.getInt32(position + CHECKSUM_BYTES);
  if (length < TXN_HEADER_BYTES) return 'invalid';
  if (bodyOffset + length >= view.byteLength) {
    if (length <= MAX_UNCHECKED_RECORD_BYTES) return 'incomplete';
    const body = new Uint8Array(view.buffer, view.byteOffset + bodyOffset, view.byteLength - bodyOffset);
    return mayHaveLength(body, length) ? 'incomplete' : 'invalid';
  }
  return view.getUint8(bodyOffset + length) === END_OF_RECORD_BYTE ? bodyOffset + length + 1 : 'invalid';
}

export function readRecordZxid(view: DataView, position: number): bigint {
  return view.getBigInt64(position + RECORD_PREFIX_BYTES + ZXID_OFFSET);
}

/** Parses the record at `position` of a buffer that starts at `fileOffset` of a transaction log. */
function parseRecord(
  bytes: Uint8Array,
  view: DataView,
  position: number,
  fileOffset: number,
): LogRecord | 'incomplete' | 'invalid' {
  const end = findRecordEnd(view, position);
  if (typeof end === 'string') return end;
  const bodyOffset = position + RECORD_PREFIX_BYTES;
  return {
    zxid: readRecordZxid(view, position),
    timeMs: Number(view.getBigInt64(bodyOffset + TIME_OFFSET)),
    bytes: bytes.subarray(bodyOffset, end - 1),
    checksum: view.getBigInt64(position),
    start: fileOffset + position,
    end: fileOffset + end,
  };
}

/**
 * Checks whether all bytes are zero. If the first byte is zero and each byte equals the next, all are zero.
 * Buffer.compare tests that much faster than a loop over the 64 MiB of padding in a transaction log.
 */
export function isAllZeros(bytes: Uint8Array): boolean {
  return (
    bytes.length === 0 || (bytes[0] === 0 && Buffer.compare(bytes.subarray(1), bytes.subarray(0, -1)) === 0)
  );
}

/**
 * Parses a transaction log from its chunks, calls `onRecord` for each transaction, and returns how the log
 * ends.
 */
export function parseLog(
  chunks: Iterable<Uint8Array>,
  onRecord: (record: LogRecord) => unknown,
  searchOptions?: RecordSearchOptions,
): LogEnding {
  const parser = new LogParser(onRecord, searchOptions);
  for (const chunk of chunks) if (!parser.write(chunk)) break;
  return parser.end();
}

/** Checks whether a transaction log record has a correct checksum. */
export function hasValidChecksum({ bytes, checksum }: LogRecord): boolean {
  return new Adler32().add(bytes).value === checksum;
}

/**
 * The size of ZooKeeper's TxnDigest, which holds a version number and the digest. Only version 2 has been
 * released (DigestCalculator).
 */
const DIGEST_BYTES = 12;
const DIGEST_VERSION = 2;

/**
 * Returns the digest of the data tree after this transaction, if the record has one. ZooKeeper 3.6 and later
 * append it to each record.
 */
export function readTreeDigest({ bytes }: LogRecord): bigint | undefined {
  const position = bytes.length - DIGEST_BYTES;
  if (position < TXN_HEADER_BYTES) return undefined;
  const view = toDataView(bytes);
  return view.getInt32(position) === DIGEST_VERSION ? view.getBigInt64(position + 4) : undefined;
}

export function isCreateSessionRecord({ bytes }: LogRecord): boolean {
  return readTxnHeader(bytes).type === OpCode.createSession;
}

export function isCloseSessionRecord({ bytes }: LogRecord): boolean {
  return readTxnHeader(bytes).type === OpCode.closeSession;
}

/** Checks for one of the no-op transactions with which a restore ends its log. ZooKeeper never assigns session 0. */
export function isRestoreRecord({ bytes }: LogRecord): boolean {
  const { type, sessionId } = readTxnHeader(bytes);
  return type === OpCode.closeSession && sessionId === 0n;
}
