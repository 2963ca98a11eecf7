import { promises } from 'node:fs';
import { join } from 'node:path';
import { finished } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { uncompress } from 'snappyjs';
import { readChunksAsync } from '../../platform/fs/read-async.ts';
import { ByteWindow, toDataView } from '../../util/byte-window.ts';
import type { DataDirListing, DataFile } from '../data-files.ts';
import { SnapshotScanner, type SnapshotSummary, type ZnodeVisitor } from '../snapshot-scanner.ts';
import { looksCompleteAsync } from './read-data-files.ts';

/**
 * Receives a snapshot file in chunks. The caller may overwrite a chunk's buffer once `write` has finished.
 */
export interface SnapshotSink<Result = SnapshotSummary> {
  write(chunk: Uint8Array): void | Promise<void>;
  /** Returns undefined if the snapshot is incomplete or corrupt. */
  end(): Promise<Result | undefined>;
}

interface UncompressedSink<Result> {
  write(chunk: Uint8Array): void;
  end(): Result | undefined;
}

/**
 * The largest plausible difference between the clocks of two members. A znode's modification time is ignored
 * if it is further in the future than this.
 */
const MAX_CLOCK_SKEW_MS = 24 * 60 * 60 * 1_000;

/**
 * Returns a sink that decompresses, verifies and summarizes a snapshot. `existedAtMs` is a time at which the
 * snapshot is known to have existed. It is used to detect znode times from a wrong clock.
 */
export function openSnapshotSink(file: DataFile, existedAtMs: number, visitor?: ZnodeVisitor): SnapshotSink {
  return openDecompressor(file, new SnapshotScanner(existedAtMs + MAX_CLOCK_SKEW_MS, visitor));
}

export function openDecompressor<Result>(
  { compression }: DataFile,
  scanner: UncompressedSink<Result>,
): SnapshotSink<Result> {
  if (compression === 'gz') return openGzipSink(scanner);
  if (compression === 'snappy') return openSnappySink(scanner);
  return { write: (chunk) => scanner.write(chunk), end: async () => scanner.end() };
}

/** Verifies and summarizes a snapshot. Returns undefined if it is incomplete or corrupt. */
export async function scanSnapshot(
  file: DataFile,
  chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
  visitor?: ZnodeVisitor,
): Promise<SnapshotSummary | undefined> {
  const sink = openSnapshotSink(file, Date.now(), visitor);
  for await (const chunk of chunks) await sink.write(chunk);
  return sink.end();
}

/** A start needs the same summary twice: for its checks, and just before it launches the JVM. */
let lastIntactFile: { readonly key: string; readonly summary: SnapshotSummary } | undefined;
/** A volume that is low on space is purged again and again, which must not read a corrupt snapshot each time. */
const corruptFileKeys = new Set<string>();

/**
 * Verifies and summarizes a snapshot file without blocking the supervisor. Returns undefined if it is incomplete,
 * corrupt or unreadable.
 */
export async function summarizeSnapshotFile(
  directory: string,
  file: DataFile,
): Promise<SnapshotSummary | undefined> {
  const result = await verifySnapshotFile(directory, file);
  return typeof result === 'string' ? undefined : result;
}

async function verifySnapshotFile(
  directory: string,
  file: DataFile,
): Promise<SnapshotSummary | 'corrupt' | 'unreadable'> {
  const path = join(directory, file.name);
  try {
    const { ino, size, ctimeMs } = await promises.stat(path);
    const key = [path, ino, size, ctimeMs].join(' ');
    if (corruptFileKeys.has(key)) return 'corrupt';
    if (lastIntactFile?.key === key) {
      const { summary } = lastIntactFile;
      lastIntactFile = undefined;
      return summary;
    }
    const summary = await scanSnapshot(file, readChunksAsync(path));
    if (summary === undefined) corruptFileKeys.add(key);
    else lastIntactFile = { key, summary };
    return summary ?? 'corrupt';
  } catch {
    return 'unreadable';
  }
}

export interface IntactSnapshot {
  readonly file: DataFile;
  readonly summary: SnapshotSummary;
}

export interface VerifiedSnapshots {
  /** The snapshot that ZooKeeper will load. */
  readonly intact: IntactSnapshot | undefined;
  /** The corrupt snapshots that it might try first. */
  readonly corrupt: readonly DataFile[];
}

/**
 * Verifies the snapshots, newest first, until one has a correct checksum and no znode above `maxRecordBytes`
 * (jute.maxbuffer). It skips those that ZooKeeper skips.
 */
export async function verifySnapshots(
  { path, snapshots }: DataDirListing,
  maxRecordBytes = Number.POSITIVE_INFINITY,
): Promise<VerifiedSnapshots> {
  let intact: IntactSnapshot | undefined;
  const corrupt: DataFile[] = [];
  for (const file of snapshots) {
    // Snapshots of the same zxid have no defined order.
    if (intact !== undefined && file.zxid < intact.file.zxid) break;
    if (!(await looksCompleteAsync(path, file))) continue;
    // A read error may pass, and says nothing about the contents.
    let summary = await verifySnapshotFile(path, file);
    if (summary === 'unreadable') summary = await verifySnapshotFile(path, file);
    if (summary === 'corrupt') corrupt.push(file);
    else if (summary !== 'unreadable' && summary.largestZnodeBytes <= maxRecordBytes)
      intact ??= { file, summary };
  }
  return { intact, corrupt };
}

function openGzipSink<Result>(scanner: UncompressedSink<Result>): SnapshotSink<Result> {
  const gunzip = createGunzip({ chunkSize: 65_536 }).on('data', (chunk: Buffer) => scanner.write(chunk));
  const isValid = finished(gunzip).then(
    () => true,
    () => false,
  );
  return {
    // Resolve when the write completes or when the stream closes. After a decompression error, zlib only
    // closes the stream and never calls the write callback.
    write: (chunk) =>
      new Promise((resolve) => {
        const finishWrite = () => {
          gunzip.off('close', finishWrite);
          resolve();
        };
        if (gunzip.destroyed) resolve();
        else gunzip.once('close', finishWrite).write(chunk, finishWrite);
      }),
    async end() {
      if (!gunzip.destroyed) gunzip.end();
      return (await isValid) ? scanner.end() : undefined;
    },
  };
}

/**
 * The first bytes of a snappy-compressed snapshot. snappy-java's SnappyOutputStream follows them with two
 * version numbers, and then with length-prefixed blocks that each hold 32 KiB of data.
 */
const SNAPPY_MAGIC = Buffer.from('\u0082SNAPPY\0', 'latin1');
export const SNAPPY_HEADER = Buffer.concat([SNAPPY_MAGIC, Buffer.of(0, 0, 0, 1, 0, 0, 0, 1)]);
const MAX_SNAPPY_BLOCK_BYTES = 16_777_216;

function openSnappySink<Result>(scanner: UncompressedSink<Result>): SnapshotSink<Result> {
  const inputBuffer = new ByteWindow();
  let state: 'header' | 'blocks' | 'corrupt' = 'header';
  const decodeBlocks = () => {
    while (inputBuffer.bytes.length >= 4) {
      const { bytes } = inputBuffer;
      const blockBytes = toDataView(bytes).getUint32(0);
      if (blockBytes > MAX_SNAPPY_BLOCK_BYTES) throw new RangeError('invalid block length');
      if (bytes.length < 4 + blockBytes) return;
      scanner.write(uncompress(bytes.subarray(4, 4 + blockBytes), MAX_SNAPPY_BLOCK_BYTES));
      inputBuffer.consume(4 + blockBytes);
    }
  };
  return {
    write(chunk) {
      if (state === 'corrupt') return;
      inputBuffer.append(chunk);
      if (state === 'header' && inputBuffer.bytes.length >= SNAPPY_HEADER.length) {
        state = SNAPPY_MAGIC.equals(inputBuffer.bytes.subarray(0, SNAPPY_MAGIC.length))
          ? 'blocks'
          : 'corrupt';
        inputBuffer.consume(SNAPPY_HEADER.length);
      }
      try {
        if (state === 'blocks') decodeBlocks();
      } catch {
        state = 'corrupt';
      }
    },
    end: async () => (state === 'blocks' && inputBuffer.bytes.length === 0 ? scanner.end() : undefined),
  };
}
