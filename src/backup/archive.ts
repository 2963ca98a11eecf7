import { createHash, type Hash } from 'node:crypto';
import * as v from 'valibot';
import { EnsembleNameSchema } from '../config/ensemble/ensemble-name.ts';
import { DataMarkSchema } from '../storage/data-mark.ts';
import { HistorySchema } from '../storage/history.ts';
import { TimelineSchema } from '../storage/timeline.ts';
import { parseJson } from '../util/json.ts';
import { CountSchema, listOf, TimestampSchema, textMatching } from '../util/schema.ts';
import { parseHeader } from '../util/tar-header.ts';
import { epochOfZxid, parseZxid } from '../zookeeper/zxid.ts';

const TransactionPointSchema = v.object({ zxid: textMatching(/^[0-9a-f]{1,16}$/), time: TimestampSchema });

const ArchivedFileSchema = v.object({
  /** The file name, such as `snapshot.100000000` or `log.100000001`. */
  name: textMatching(/^(snapshot|log)\.[0-9a-f]{1,16}(\.gz|\.snappy)?$/),
  bytes: CountSchema,
});

export type ArchivedFile = Readonly<v.InferOutput<typeof ArchivedFileSchema>>;

/**
 * The content of manifest.json, the first file of an archive. The key names are part of the archive format.
 * Times are ISO 8601, and zxids are hexadecimal.
 */
const ManifestSchema = v.object({
  format: v.literal(1),
  ensemble: EnsembleNameSchema,
  /** The history to which the data belongs. Absent if the member had none, as in earlier versions. */
  history: v.optional(HistorySchema),
  /** How the recent epochs of the data began, up to the end of the archive. Absent in earlier versions. */
  timeline: v.optional(TimelineSchema),
  /** Set if the member's data was known to differ from the majority's. */
  mark: v.optional(DataMarkSchema),
  /** The member on which the backup was taken. */
  member: v.string(),
  /** The ensemble's server list at the time of the backup. A restore does not apply this list. */
  members: listOf(v.string(), 255),
  /** The ZooKeeper version of the member on which the backup was taken. */
  zookeeper: v.string(),
  /** The highest epoch on the volume that was backed up. */
  epoch: CountSchema,
  /** The earliest transaction to which the archive can be restored. */
  first: TransactionPointSchema,
  /** The latest transaction to which the archive can be restored. */
  last: TransactionPointSchema,
  /** The last transaction of each earlier epoch, as far as the volume has recorded them. */
  epochEnds: v.optional(listOf(TransactionPointSchema.entries.zxid, 10_000)),
  takenAt: TimestampSchema,
  /**
   * True if the archive has only committed transactions. False if the member was not serving clients during
   * the backup, because its last logged transactions may then never have been committed.
   */
  isCommitted: v.boolean(),
  /** True if the archive ends before the member's data did (`backup --until`). `takenAt` is then the time of its end. */
  isPartial: v.optional(v.boolean()),
  files: listOf(ArchivedFileSchema, 10_000),
});

export type Manifest = Readonly<v.InferOutput<typeof ManifestSchema>>;

/** A restore plan is passed as a command-line argument, so it must stay short. */
const MAX_VERIFIED_EPOCHS = 100;

/** Lists the latest epochs whose last transaction the volume had recorded, and the last epoch, which has no end yet. */
export function listVerifiedEpochs({ epochEnds, last }: Manifest): number[] | undefined {
  const zxids = epochEnds && [...epochEnds, last.zxid].slice(-MAX_VERIFIED_EPOCHS);
  return zxids?.map((zxid) => Number(epochOfZxid(parseZxid(zxid))));
}

/**
 * Thrown when an archive cannot be restored. The message has no subject (for example "is truncated"), because
 * the caller puts the name of the archive in front of it.
 */
export class InvalidArchiveError extends Error {}

export type ArchiveBytes = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

export const TAR_BLOCK_BYTES = 512;
export const MANIFEST_FILE = 'manifest.json';
export const CHECKSUMS_FILE = 'SHA256SUMS';
const MAX_TRAILING_BYTES_CHECKED = 4_096;
const MAX_MANIFEST_BYTES = 4_194_304;
/** The size field of a ustar tar header has eleven octal digits, so it can only hold sizes below 8 GiB. */
const EIGHT_GIB = 8 ** 11;

/**
 * Builds the tar header of a regular file (POSIX ustar). The header depends only on the arguments, so
 * `unpackArchive` can rebuild it and compare it byte for byte with the header in an archive.
 */
function buildTarHeader(name: string, fileSizeBytes: number, mtimeSeconds: number): Buffer {
  const formatOctal = (value: number, digits: number) => `${value.toString(8).padStart(digits, '0')}\0`;
  const header = Buffer.alloc(TAR_BLOCK_BYTES);
  header.write(name);
  header.write(
    `${formatOctal(0o600, 7)}${formatOctal(0, 7)}${formatOctal(0, 7)}${formatOctal(fileSizeBytes % EIGHT_GIB, 11)}${formatOctal(mtimeSeconds, 11)}        0`,
    100,
  );
  // A size of 8 GiB or more is stored in GNU tar's base-256 encoding, which other tar programs read too.
  if (fileSizeBytes >= EIGHT_GIB) {
    header.writeUInt32BE(2 ** 31, 124);
    header.writeBigUInt64BE(BigInt(fileSizeBytes), 128);
  }
  header.write('ustar\0' + '00', 257);
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  header.write(`${formatOctal(checksum, 6)} `, 148);
  return header;
}

const buildPadding = (fileSizeBytes: number) =>
  Buffer.alloc((TAR_BLOCK_BYTES - (fileSizeBytes % TAR_BLOCK_BYTES)) % TAR_BLOCK_BYTES);
const formatChecksumLine = (name: string, hash: Hash) => `${hash.digest('hex')}  ${name}\n`;

/**
 * Generates the bytes of a backup archive in chunks. The archive is an ordinary tar file, so that it can be
 * unpacked without zk-entrypoint.
 */
export function* packArchive(
  manifest: Manifest,
  readChunks: (file: ArchivedFile) => Iterable<Uint8Array>,
): Generator<Uint8Array> {
  const mtimeSeconds = Math.floor(Date.parse(manifest.takenAt) / 1_000);
  const manifestBytes = Buffer.from(`${JSON.stringify(manifest, null, 2)}\n`);
  yield buildTarHeader(MANIFEST_FILE, manifestBytes.length, mtimeSeconds);
  yield manifestBytes;
  yield buildPadding(manifestBytes.length);
  let checksumText = formatChecksumLine(MANIFEST_FILE, createHash('sha256').update(manifestBytes));
  for (const file of manifest.files) {
    yield buildTarHeader(file.name, file.bytes, mtimeSeconds);
    const hash = createHash('sha256');
    let remainingBytes = file.bytes;
    for (const chunk of readChunks(file)) {
      hash.update(chunk);
      remainingBytes -= chunk.length;
      yield chunk;
    }
    if (remainingBytes !== 0)
      throw new InvalidArchiveError(`is missing ${remainingBytes} bytes of ${file.name}`);
    yield buildPadding(file.bytes);
    checksumText += formatChecksumLine(file.name, hash);
  }
  yield buildTarHeader(CHECKSUMS_FILE, checksumText.length, mtimeSeconds);
  yield Buffer.from(checksumText);
  yield buildPadding(checksumText.length);
  yield Buffer.alloc(2 * TAR_BLOCK_BYTES);
}

/**
 * Receives the content of one file in an archive. The caller may overwrite a chunk's buffer once `write` has
 * finished.
 */
export interface FileSink {
  write(chunk: Uint8Array): unknown;
  end(): unknown;
}

export interface ArchiveVisitor {
  /**
   * Called before any file is read, so that the caller can reject an unsuitable archive without reading the
   * rest.
   */
  onManifest?(manifest: Manifest): unknown;
  onFile?(file: ArchivedFile): FileSink;
}

/**
 * Reads a whole archive. The file contents are verified by their checksums and all other bytes are compared
 * with their expected values, so any truncation or change is detected.
 * @throws InvalidArchiveError
 */
export async function unpackArchive(
  source: ArchiveBytes,
  visitor: ArchiveVisitor = {},
): Promise<{ readonly manifest: Manifest; readonly checksums: readonly string[] }> {
  const reader = new ByteReader(source);
  const firstBlock = await reader.take(TAR_BLOCK_BYTES);
  if (!isArchiveHeader(firstBlock))
    throw new InvalidArchiveError(
      'is neither an archive created by the backup command, nor a tar file, nor a ZooKeeper snapshot',
    );
  const { size, seconds } = parseHeader(firstBlock);
  const manifestBytes = await reader.take(size);
  const manifest = parseManifest(manifestBytes);
  await reader.expect(buildPadding(size), MANIFEST_FILE);
  await visitor.onManifest?.(manifest);
  let checksumText = formatChecksumLine(MANIFEST_FILE, createHash('sha256').update(manifestBytes));
  for (const file of manifest.files) {
    await reader.expect(buildTarHeader(file.name, file.bytes, seconds), file.name);
    const hash = createHash('sha256');
    const fileSink = visitor.onFile?.(file);
    for (let remainingBytes = file.bytes; remainingBytes > 0;) {
      const chunk = await reader.takeUpTo(remainingBytes);
      hash.update(chunk);
      await fileSink?.write(chunk);
      remainingBytes -= chunk.length;
    }
    await fileSink?.end();
    await reader.expect(buildPadding(file.bytes), file.name);
    checksumText += formatChecksumLine(file.name, hash);
  }
  await reader.expect(buildTarHeader(CHECKSUMS_FILE, checksumText.length, seconds), CHECKSUMS_FILE);
  await reader.expect(Buffer.from(checksumText), 'checksums');
  await reader.expect(buildPadding(checksumText.length), CHECKSUMS_FILE);
  await reader.expect(Buffer.alloc(2 * TAR_BLOCK_BYTES), 'end-of-archive');
  // Reject a second archive that was appended after the first. Ignore other trailing bytes, such as a
  // newline.
  if ((await reader.takeRest(MAX_TRAILING_BYTES_CHECKED)).includes(`${MANIFEST_FILE}\0`))
    throw new InvalidArchiveError(
      'contains more than one archive, probably because a backup was appended with >>',
    );
  return { manifest, checksums: checksumText.split('\n').slice(1) };
}

/** Checks whether a block is the first tar header of an archive that the `backup` command wrote. */
export function isArchiveHeader(block: Buffer): boolean {
  const { size, seconds } = parseHeader(block);
  return (
    size > 0 &&
    size <= MAX_MANIFEST_BYTES &&
    seconds >= 0 &&
    block.equals(buildTarHeader(MANIFEST_FILE, size, seconds))
  );
}

/**
 * Parses and validates the content of manifest.json.
 * @throws InvalidArchiveError
 */
export function parseManifest(manifestBytes: Buffer): Manifest {
  const manifest = parseJson(manifestBytes.toString('utf8'));
  if (!v.is(ManifestSchema, manifest))
    throw new InvalidArchiveError(explainInvalidManifest(manifest, manifestBytes));
  return manifest as Manifest;
}

function explainInvalidManifest(manifest: unknown, manifestBytes: Buffer): string {
  if (manifestBytes.includes('\r\n'))
    return 'is corrupt because its line endings were converted; copy it again in binary mode, without a terminal (kubectl exec -t)';
  const { format } = (manifest ?? {}) as { format?: unknown };
  return typeof format === 'number' && format > 1
    ? `has archive format ${format}, which needs a later version of zk-entrypoint`
    : 'is corrupt: its manifest.json is not valid';
}

/** Reads exact numbers of bytes from a stream. */
class ByteReader {
  readonly #source: AsyncIterator<Uint8Array> | Iterator<Uint8Array>;
  #unreadBytes: Buffer = Buffer.alloc(0);

  constructor(source: ArchiveBytes) {
    this.#source =
      Symbol.asyncIterator in source ? source[Symbol.asyncIterator]() : source[Symbol.iterator]();
  }

  /** Reads between one and `maxLength` bytes. The next read may overwrite the returned buffer. */
  async takeUpTo(maxLength: number): Promise<Buffer> {
    if (!(await this.#fillBuffer()))
      throw new InvalidArchiveError('is truncated: the end-of-archive marker is missing');
    const chunk = this.#unreadBytes.subarray(0, maxLength);
    this.#unreadBytes = this.#unreadBytes.subarray(chunk.length);
    return chunk;
  }

  async take(length: number): Promise<Buffer> {
    const result = Buffer.alloc(length);
    for (let copiedBytes = 0; copiedBytes < length;)
      copiedBytes += (await this.takeUpTo(length - copiedBytes)).copy(result, copiedBytes);
    return result;
  }

  /** Reads the rest of the stream, but at most `maxLength` bytes. */
  async takeRest(maxLength: number): Promise<Buffer> {
    const result = Buffer.alloc(maxLength);
    let copiedBytes = 0;
    while (copiedBytes < maxLength && (await this.#fillBuffer()))
      copiedBytes += (await this.takeUpTo(maxLength - copiedBytes)).copy(result, copiedBytes);
    return result.subarray(0, copiedBytes);
  }

  /** Reads the next chunk if no unread bytes are buffered. Returns false at the end of the stream. */
  async #fillBuffer(): Promise<boolean> {
    while (this.#unreadBytes.length === 0) {
      const { value, done } = await this.#source.next();
      if (done) return false;
      this.#unreadBytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
    }
    return true;
  }

  /** Reads the next bytes, and reports `section` of the archive as corrupt if they differ from `expected`. */
  async expect(expected: Buffer, section: string): Promise<void> {
    if (!(await this.take(expected.length)).equals(expected))
      throw new InvalidArchiveError(`is corrupt: the ${section} section does not have the expected content`);
  }
}
