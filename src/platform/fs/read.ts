import {
  closeSync,
  constants,
  createReadStream,
  type Dirent,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  type Stats,
  statSync,
} from 'node:fs';
import { decodeFile, type FileText } from '../../util/input.ts';
import { formatSize } from '../../util/units.ts';
import { describeErrno, errorCode, isNotFoundError, tryOrUndefined } from '../errors.ts';

/** The size limit for reading a whole file. It is far above any ConfigMap, key store or mount table. */
const MAX_FILE_BYTES = 16_777_216;

/**
 * Reads a whole file.
 * @throws if a system call fails, or if the file is too large or is not a regular file. For the last two, the
 * message has no subject ("is not a regular file"), so the caller must put the path in front of it.
 */
export function readBytes(path: string): Buffer {
  return withFile(path, (descriptor, { size }) => {
    if (size > MAX_FILE_BYTES)
      throw new Error(
        `is ${formatSize(size)} in size, which exceeds the limit of ${formatSize(MAX_FILE_BYTES)}`,
      );
    return readFileSync(descriptor);
  });
}

export function readText(path: string, encoding: 'utf8' | 'latin1' = 'utf8'): string {
  return readBytes(path).toString(encoding);
}

export function tryReadText(...readArguments: Parameters<typeof readText>): string | undefined {
  return tryOrUndefined(() => readText(...readArguments));
}

/**
 * Reads a text file, or returns why it cannot be read. A dangling symlink or a path in an inaccessible
 * directory is reported with `exists: true`. Such a file is not treated as missing, because the user probably
 * expects it to be read.
 */
export function readTextWithReason(path: string): FileText {
  try {
    if (lstatSync(path, { throwIfNoEntry: false }) === undefined)
      return { ok: false, problem: 'does not exist' };
    return decodeFile(readBytes(path));
  } catch (error) {
    const problem = errorCode(error) === 'ENOENT' ? 'is a dangling symbolic link' : describeErrno(error);
    return { ok: false, problem, exists: true };
  }
}

/** Parses a `name value` line, as used in /proc and cgroup files. `name` is a regular expression fragment. */
export function parseNamedNumber(name: string, text = ''): number | undefined {
  const [, digits] = new RegExp(`^${name}\\s*(\\d+)(?!\\S)`, 'm').exec(text) ?? [];
  return digits === undefined ? undefined : Number(digits);
}

/**
 * Returns the size of a file, its first `head` bytes and its last `tail` bytes. Throws if the path is not a
 * regular file.
 */
export function readHeadAndTail(
  path: string,
  { head: headBytes, tail: tailBytes = 0 }: { head: number; tail?: number },
) {
  return withFile(path, (descriptor, { size: fileSizeBytes }) => {
    const readRange = (length: number, position: number) => {
      const buffer = new Uint8Array(length);
      return buffer.subarray(0, readSync(descriptor, buffer, 0, length, position));
    };
    return {
      bytes: fileSizeBytes,
      head: readRange(Math.min(fileSizeBytes, headBytes), 0),
      tail: readRange(tailBytes, Math.max(0, fileSizeBytes - tailBytes)),
    };
  });
}

/** An open file that is read in chunks. It stays readable even if another process replaces or deletes it. */
export type OpenFile = Readonly<ReturnType<typeof openChunkedFile>>;

const CHUNK_BYTES = 262_144;

/** Opens a file for reading in chunks. The caller must close it. */
export function openChunkedFile(path: string) {
  const descriptor = openFile(path);
  const { size, mtimeMs: writtenMs } = fstatSync(descriptor);
  /**
   * Reads a byte range in chunks, by default the whole file. Reading a chunk overwrites the buffer of the
   * previous chunk.
   */
  function* chunks(start = 0, end = Number.POSITIVE_INFINITY): Generator<Uint8Array> {
    const buffer = new Uint8Array(CHUNK_BYTES);
    for (let position = start; position < end;) {
      const bytesRead = readSync(descriptor, buffer, 0, Math.min(CHUNK_BYTES, end - position), position);
      if (bytesRead === 0) return;
      position += bytesRead;
      yield buffer.subarray(0, bytesRead);
    }
  }
  return { bytes: size, writtenMs, chunks, close: () => closeSync(descriptor) };
}

/** Reads a file of any size in chunks. Reading a chunk overwrites the buffer of the previous chunk. */
export function* readChunks(path: string): Generator<Uint8Array> {
  const file = openChunkedFile(path);
  try {
    yield* file.chunks();
  } finally {
    file.close();
  }
}

/** Opens a file for reading in chunks, passes it to `use`, and closes it. */
export function withChunkedFile<T>(path: string, use: (file: OpenFile) => T): T {
  const file = openChunkedFile(path);
  try {
    return use(file);
  } finally {
    file.close();
  }
}

function withFile<T>(path: string, use: (descriptor: number, stats: Stats) => T): T {
  return withDescriptor(openFile(path), (descriptor) => {
    const stats = fstatSync(descriptor);
    // Do not reject a directory here, because reading it will fail with a more precise error (EISDIR).
    if (!stats.isFile() && !stats.isDirectory()) throw new Error('is not a regular file');
    return use(descriptor, stats);
  });
}

/** Calls `use` with a file descriptor and closes the descriptor afterwards. */
export function withDescriptor<T>(descriptor: number, use: (descriptor: number) => T): T {
  try {
    return use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** Opens a file with O_NONBLOCK, because opening a FIFO would otherwise wait for a writer. */
function openFile(path: string): number {
  return openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
}

export function isReadableByAll(path: string): boolean {
  return ((tryOrUndefined(() => statSync(path).mode) ?? 0) & 0o004) !== 0;
}

/** Reads a file that was named on the command line. It may be a pipe, such as stdin or the shell's `<(…)`. */
export async function readFileOrPipe(path: string): Promise<Buffer> {
  // Read standard input through the existing stream, because opening /dev/stdin can fail if it is a terminal
  // or a socket.
  const stream =
    path === '/dev/stdin' ? process.stdin.iterator({ destroyOnReturn: false }) : createReadStream(path);
  const chunks: Buffer[] = [];
  let totalBytes = 0;
  for await (const chunk of stream) {
    totalBytes += chunk.length;
    // Enforce the size limit while reading, because a device such as /dev/zero never reaches end of file.
    if (totalBytes > MAX_FILE_BYTES) throw new Error(`is larger than ${formatSize(MAX_FILE_BYTES)}`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/**
 * Lists the entries whose names pass the filter. A missing directory counts as empty, and other errors are
 * thrown.
 */
export function listDirectory(path: string, filter: (name: string) => boolean = () => true): Dirent[] {
  try {
    return readdirSync(path, { withFileTypes: true }).filter(({ name }) => filter(name));
  } catch (error) {
    if (isNotFoundError(error)) return [];
    throw error;
  }
}
