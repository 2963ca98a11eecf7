/** Detects the format of the data that an operator wants to restore, and converts it to an archive. */

import { rmSync, statSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { pipeline, type Transform } from 'node:stream';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { describeErrno, errorCode, getErrorMessage } from '../../platform/errors.ts';
import type { DataDirs } from '../../storage/data-files.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { InvalidArchiveError, isArchiveHeader, TAR_BLOCK_BYTES } from '../archive.ts';
import {
  convertDirectory,
  convertSnapshot,
  convertTar,
  type RestoreInput,
  toReadable,
  unpackSnapshot,
  unpackTar,
} from './foreign-data.ts';

export interface RestoreInputOptions {
  /**
   * Reads a file or standard input in chunks. Reading a chunk may overwrite the buffer of the previous chunk.
   */
  read(path: string): AsyncGenerator<Uint8Array>;
  /** A directory into which a tar file or a snapshot is unpacked. It is created if needed, and deleted afterwards. */
  readonly scratchDir: string;
  /** The time to restore to, which selects the snapshot in a data directory. */
  readonly atMs?: number | undefined;
  /** The directories of the member that restores, whose quarantines may be the input. */
  readonly volume?: DataDirs | undefined;
}

const DECOMPRESSORS = [
  { name: 'gzip', magic: Buffer.of(0x1f, 0x8b), create: createGunzip },
  { name: 'zstd', magic: Buffer.of(0x28, 0xb5, 0x2f, 0xfd), create: createZstdDecompress },
];
const TAR_MAGIC_OFFSET = 257;

/**
 * Opens the data to restore, converts it to the archive format if needed, and passes it to `use`. The path
 * may name a backup archive, a data directory, a tar file of a data directory, or a single snapshot. Files
 * may be compressed with gzip or zstd.
 * @throws InvalidArchiveError
 */
export async function withRestoreInput<T>(
  path: string,
  options: RestoreInputOptions,
  use: (input: RestoreInput) => Promise<T>,
): Promise<T> {
  const { read, scratchDir, atMs, volume } = options;
  const deleteScratchDir = () => rmSync(scratchDir, { recursive: true, force: true });
  const isDirectory = path !== '-' && statSync(path, { throwIfNoEntry: false })?.isDirectory();
  const fileChunks = isDirectory ? undefined : read(path);
  let input: RestoreInput | undefined;
  try {
    deleteScratchDir();
    input = await (fileChunks === undefined
      ? convertDirectory(path, atMs, volume)
      : openInput(fileChunks, options));
    return await use(input);
  } finally {
    input?.close?.();
    // Close the input file without waiting, because a pending read from a pipe could block indefinitely.
    void fileChunks?.return(undefined);
    deleteScratchDir();
  }
}

const CHUNK_BYTES = 262_144;

/** Reads a file or a named pipe in chunks. Reading a chunk overwrites the buffer of the previous chunk. */
export async function* readFileChunks(path: string): AsyncGenerator<Uint8Array> {
  let file: FileHandle | undefined;
  try {
    file = await open(path);
    const buffer = new Uint8Array(CHUNK_BYTES);
    for (;;) {
      const { bytesRead } = await file.read(buffer);
      if (bytesRead === 0) return;
      yield buffer.subarray(0, bytesRead);
    }
  } catch (error) {
    throw new CliError(ExitCode.wrongFlags, `${path} ${describeErrno(error)}`);
  } finally {
    await file?.close();
  }
}

async function openInput(
  source: AsyncIterable<Uint8Array>,
  { scratchDir, atMs }: RestoreInputOptions,
): Promise<RestoreInput> {
  const { format, chunks, extension } = await detectFormat(source);
  if (format === 'snapshot') return convertSnapshot(chunks, extension, scratchDir);
  if (format === 'log')
    throw new InvalidArchiveError(
      'is a transaction log, which cannot be restored without its snapshot; pass the whole version-2 directory',
    );
  return format === 'tar' ? convertTar(chunks, scratchDir, atMs) : { chunks, caveats: [] };
}

/**
 * Writes the data files of an archive, a tar file or a snapshot to a directory, without checking that they can be
 * restored. For a single snapshot, it returns the name of the file.
 * @throws InvalidArchiveError
 */
export async function unpackDataFiles(
  source: AsyncIterable<Uint8Array>,
  directory: string,
): Promise<string | undefined> {
  const { format, chunks, extension } = await detectFormat(source);
  if (format === 'snapshot') return unpackSnapshot(chunks, extension, directory);
  if (format === 'log')
    throw new InvalidArchiveError('is a transaction log; pass the directory that it is in');
  if (format === 'unknown')
    throw new InvalidArchiveError('is neither a backup archive, nor a tar file, nor a ZooKeeper snapshot');
  await unpackTar(chunks, directory);
  return undefined;
}

/** Detects the format of a file, and returns its decompressed chunks. A snappy snapshot stays compressed. */
async function detectFormat(source: AsyncIterable<Uint8Array>) {
  let { head, chunks } = await peekFirstBlock(source);
  const decompressor = DECOMPRESSORS.find(({ magic }) => head.subarray(0, magic.length).equals(magic));
  if (decompressor !== undefined) ({ head, chunks } = await peekFirstBlock(decompress(chunks, decompressor)));
  const hasMagic = (text: string, offset = 0) =>
    head.toString('latin1', offset, offset + text.length) === text;
  const extension = hasMagic('\u0082SNAPPY') ? '.snappy' : '';
  const classify = () => {
    if (hasMagic('ZKSN') || extension !== '') return 'snapshot';
    if (hasMagic('ZKLG')) return 'log';
    if (isArchiveHeader(head)) return 'archive';
    return hasMagic('ustar', TAR_MAGIC_OFFSET) ? 'tar' : 'unknown';
  };
  return { format: classify(), chunks, extension } as const;
}

/**
 * Reads the first 512 bytes of a stream (`head`). `chunks` still yields the whole stream, including those
 * bytes.
 */
async function peekFirstBlock(
  source: AsyncIterable<Uint8Array>,
): Promise<{ head: Buffer; chunks: AsyncIterable<Uint8Array> }> {
  const iterator = source[Symbol.asyncIterator]();
  let firstBytes = Buffer.alloc(0);
  while (firstBytes.length < TAR_BLOCK_BYTES) {
    const { value, done } = await iterator.next();
    if (done) break;
    firstBytes = Buffer.concat([firstBytes, value]);
  }
  async function* yieldAllChunks() {
    yield firstBytes;
    for (let next = await iterator.next(); !next.done; next = await iterator.next()) yield next.value;
  }
  return { head: firstBytes.subarray(0, TAR_BLOCK_BYTES), chunks: yieldAllChunks() };
}

async function* decompress(
  source: AsyncIterable<Uint8Array>,
  { name, create }: { name: string; create(): Transform },
): AsyncGenerator<Uint8Array> {
  try {
    yield* pipeline(toReadable(source), create(), () => undefined);
  } catch (error) {
    if (!/^Z(STD)?_/.test(errorCode(error) ?? '')) throw error;
    throw new InvalidArchiveError(`is not a complete and valid ${name} file (${getErrorMessage(error)})`);
  }
}
