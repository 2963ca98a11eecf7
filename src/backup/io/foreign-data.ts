/**
 * Converts other kinds of restore input (a data directory, a tar file of one, or a single snapshot) into the
 * archive format of the backup command.
 */

import { createHash } from 'node:crypto';
import { mkdirSync, realpathSync, statfsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { extract } from 'tar-stream';
import { getErrorMessage, tryOrUndefined } from '../../platform/errors.ts';
import { toFileSystemSpace } from '../../platform/fs/paths.ts';
import { listDirectory, openChunkedFile, readBytes, readChunks } from '../../platform/fs/read.ts';
import { WriteFailure, wrapWriteErrors } from '../../platform/fs/write.ts';
import {
  type DataDirs,
  type DataFile,
  isZooKeeperFileName,
  parseDataDirListing,
  type VolumeListing,
} from '../../storage/data-files.ts';
import { QUARANTINE_DIR } from '../../storage/io/quarantine.ts';
import { scanSnapshot } from '../../storage/io/scan-snapshot.ts';
import { NO_REACH } from '../../storage/reach.ts';
import { findConsistentZxid } from '../../storage/recovery-chain.ts';
import { SnapshotScanner } from '../../storage/snapshot-scanner.ts';
import { STATE_FILE_NAME } from '../../storage/state-file.ts';
import { CliError } from '../../util/exit-codes.ts';
import { MIB } from '../../util/units.ts';
import { epochOfZxid, maxZxid } from '../../zookeeper/zxid.ts';
import {
  type ArchiveBytes,
  CHECKSUMS_FILE,
  InvalidArchiveError,
  MANIFEST_FILE,
  type Manifest,
  packArchive,
  parseManifest,
} from '../archive.ts';
import { BackupRefusedError, type BackupSource, openBackupSource } from './backup-source.ts';
import { isQuarantine, QUARANTINE_WITHOUT_LOGS } from './quarantined-input.ts';
import { createFile } from './stage.ts';
import { formatTime } from './verify.ts';

export interface RestoreInput {
  /** The bytes of an archive. */
  readonly chunks: ArchiveBytes;
  /**
   * Warnings for the operator about data that this input may lack, or facts about it that cannot be verified.
   */
  readonly caveats: readonly string[];
  close?(): void;
}

const CORRUPT_SNAPSHOT = 'cannot be restored: the snapshot is incomplete or corrupt';
const UNKNOWN_ORIGIN_WARNING = 'the ensemble and the ZooKeeper version that wrote this data are unknown';
const DATA_DIRECTORY_WARNINGS = [
  UNKNOWN_ORIGIN_WARNING,
  'the copied data directory may lack the newest transactions, or end with transactions that were never committed',
];
const SINGLE_SNAPSHOT_WARNINGS = [
  UNKNOWN_ORIGIN_WARNING,
  'there are no transaction logs, so every change after the snapshot is missing',
  'the snapshot may contain only some of the changes that clients made while it was being written',
];
/**
 * How many levels of subdirectories are searched for data files. Three are enough for VOLUME/data/version-2.
 */
const MAX_SEARCH_DEPTH = 3;
/**
 * Unpacking is aborted when less space than this is free, so that it cannot fill the volume of a running
 * server.
 */
const MIN_FREE_BYTES = 96 * MIB;
const BYTES_BETWEEN_SPACE_CHECKS = 8 * MIB;

/**
 * Wraps chunks in a Node stream. Each chunk is copied, because the stream may still hold a chunk when the
 * source overwrites its buffer.
 */
export function toReadable(source: AsyncIterable<Uint8Array>): Readable {
  async function* copy() {
    for await (const chunk of source) yield Buffer.from(chunk);
  }
  return Readable.from(copy(), { objectMode: false });
}

/** Finds the snapshots and transaction logs of one server in a directory or below it. */
export function findDataFiles(rootDir: string): VolumeListing {
  const paths = listFiles(rootDir, MAX_SEARCH_DEPTH);
  const list = (kind: string) => listDataFiles(findOnlyDirectory(paths, kind) ?? rootDir);
  return { data: list('snapshot'), log: list('log') };
}

/** With `atMs`, the archive starts from a snapshot before that time and ends at it. */
export async function convertDirectory(
  rootDir: string,
  atMs: number | undefined,
  volume?: DataDirs,
): Promise<RestoreInput> {
  const paths = listFiles(rootDir, MAX_SEARCH_DEPTH);
  const snapshotDir = findOnlyDirectory(paths, 'snapshot');
  if (snapshotDir === undefined) throw new InvalidArchiveError('contains no ZooKeeper snapshot');
  const logDir = findOnlyDirectory(paths, 'log') ?? (volume && findQuarantinedLogs(snapshotDir, volume));
  if (logDir === undefined) {
    if (isQuarantine(realpathSync(snapshotDir), listNames(snapshotDir, paths)))
      throw new InvalidArchiveError(QUARANTINE_WITHOUT_LOGS);
    return convertNewestSnapshot(snapshotDir);
  }
  try {
    return toRestoreInput(
      await openDirectorySource(snapshotDir, logDir, false, atMs),
      DATA_DIRECTORY_WARNINGS,
    );
  } catch (error) {
    throw error instanceof BackupRefusedError
      ? new InvalidArchiveError(`cannot be restored: ${error.problem}`)
      : error;
  }
}

/** If the directory is one of this member's quarantines, returns its counterpart with the transaction logs. */
function findQuarantinedLogs(snapshotDir: string, { dataDir, dataLogDir }: DataDirs): string | undefined {
  const path = realpathSync(snapshotDir);
  if (dirname(path) !== tryOrUndefined(() => realpathSync(join(dataDir, QUARANTINE_DIR)))) return undefined;
  return findOnlyDirectory(listFiles(join(dataLogDir, QUARANTINE_DIR, basename(path)), 0), 'log');
}

/**
 * Opens the snapshots and transaction logs in directories that no running server uses, so that they can be
 * archived.
 * @throws BackupRefusedError
 */
export function openDirectorySource(
  snapshotDir: string,
  logDir: string,
  isSoleMember = false,
  until?: number,
  reach = NO_REACH,
): Promise<BackupSource> {
  return openBackupSource({
    readReach: () => reach,
    listFiles: () => ({ data: listDataFiles(snapshotDir), log: listDataFiles(logDir) }),
    isSoleMember,
    until,
    queryCommittedZxid: async () => undefined,
  });
}

export async function convertSnapshot(
  chunks: AsyncIterable<Uint8Array>,
  extension: string,
  scratchDir: string,
): Promise<RestoreInput> {
  await unpackSnapshot(chunks, extension, scratchDir);
  return convertNewestSnapshot(scratchDir);
}

/** Returns the name of the file. */
export async function unpackSnapshot(
  chunks: AsyncIterable<Uint8Array>,
  extension: string,
  scratchDir: string,
): Promise<string> {
  const name = `snapshot.0${extension}`;
  const checkedChunks = extension === '' ? rejectCorruptSnapshot(chunks) : chunks;
  await writeScratchFile(checkedChunks, join(scratchDir, name));
  return name;
}

/** Passes an uncompressed snapshot through, and throws as soon as it cannot be valid, before it fills the disk. */
async function* rejectCorruptSnapshot(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const scanner = new SnapshotScanner(0);
  for await (const chunk of chunks) {
    scanner.write(chunk);
    if (scanner.isCorrupt) throw new InvalidArchiveError(CORRUPT_SNAPSHOT);
    yield chunk;
  }
}

export async function convertTar(
  chunks: AsyncIterable<Uint8Array>,
  scratchDir: string,
  atMs: number | undefined,
): Promise<RestoreInput> {
  const paths = await unpackTar(chunks, scratchDir);
  const [snapshotDir, logDir] = ['snapshot', 'log'].map((kind) => findOnlyDirectory(paths, kind));
  if (
    snapshotDir !== undefined &&
    logDir === undefined &&
    isQuarantine(snapshotDir, listNames(snapshotDir, paths))
  )
    throw new InvalidArchiveError(QUARANTINE_WITHOUT_LOGS);
  if (paths.length === 0) throw new InvalidArchiveError('is a tar file without a ZooKeeper snapshot');
  const names = paths.map((path) => basename(path));
  return names.includes(MANIFEST_FILE) && names.includes(CHECKSUMS_FILE)
    ? repackArchive(scratchDir)
    : convertDirectory(scratchDir, atMs);
}

/**
 * Extracts ZooKeeper's data files, manifest.json and SHA256SUMS from a tar file directly into `scratchDir`,
 * without subdirectories. Returns the paths that these files and any state files had inside the tar file.
 */
export async function unpackTar(chunks: AsyncIterable<Uint8Array>, scratchDir: string): Promise<string[]> {
  const paths: string[] = [];
  const entries = extract();
  pipeline(toReadable(chunks), entries as unknown as NodeJS.WritableStream, () => undefined);
  try {
    for await (const entry of entries) {
      const { name: path, type } = entry.header;
      const name = basename(path);
      if (name === STATE_FILE_NAME) paths.push(path);
      if (
        !(isZooKeeperFileName(name) || name === MANIFEST_FILE || name === CHECKSUMS_FILE) ||
        isInQuarantineOrStaging(path)
      ) {
        entry.resume();
        continue;
      }
      if (type !== 'file' || path.includes('GNUSparseFile'))
        throw new InvalidArchiveError(
          `stores ${path} as a link or a sparse file; create the tar file again without --sparse (for bsdtar, add --no-read-sparse)`,
        );
      if (paths.some((other) => basename(other) === name))
        throw createAmbiguityError(`two files named ${name}`);
      paths.push(path);
      await writeScratchFile(entry as AsyncIterable<Uint8Array>, join(scratchDir, name));
    }
  } catch (error) {
    if (error instanceof InvalidArchiveError || error instanceof WriteFailure || error instanceof CliError)
      throw error;
    throw new InvalidArchiveError(`is not a complete and valid tar file (${getErrorMessage(error)})`);
  }
  return paths;
}

/**
 * Verifies the checksums of an extracted backup archive and packs it again. This handles an archive that an
 * operator has unpacked and then repacked with a tar program.
 */
function repackArchive(directory: string): RestoreInput {
  const manifest = parseManifest(readBytes(join(directory, MANIFEST_FILE)));
  const checksumLines = readBytes(join(directory, CHECKSUMS_FILE)).toString().split(/\r?\n/);
  const presentNames = listDirectory(directory).map(({ name }) => name);
  for (const name of [MANIFEST_FILE, ...manifest.files.map((file) => file.name)]) {
    if (!presentNames.includes(name))
      throw new InvalidArchiveError(`is incomplete: the file ${name} is missing`);
    const hash = createHash('sha256');
    for (const chunk of readChunks(join(directory, name))) hash.update(chunk);
    if (!checksumLines.includes(`${hash.digest('hex')}  ${name}`))
      throw new InvalidArchiveError(`is corrupt: the file ${name} has a wrong checksum`);
  }
  return { chunks: packArchive(manifest, ({ name }) => readChunks(join(directory, name))), caveats: [] };
}

/**
 * Converts the newest snapshot in a directory without transaction logs into an archive. A snapshot can
 * include changes that are newer than the zxid in its file name. The archived snapshot is therefore named
 * after the highest zxid in its content.
 */
async function convertNewestSnapshot(directory: string): Promise<RestoreInput> {
  const file = listDataFiles(directory).snapshots[0] as DataFile;
  const openedSnapshot = openChunkedFile(join(directory, file.name));
  const summary = await scanSnapshot(file, openedSnapshot.chunks());
  if (summary === undefined) {
    openedSnapshot.close();
    throw new InvalidArchiveError(CORRUPT_SNAPSHOT);
  }
  const zxid = maxZxid(findConsistentZxid(file.zxid, summary, 0n), ...summary.znodeZxids);
  const lastTransaction = { zxid: zxid.toString(16), time: formatTime(summary.latestZnodeTimeMs) };
  const name = `snapshot.${lastTransaction.zxid}${file.compression === 'plain' ? '' : `.${file.compression}`}`;
  const contents = {
    epoch: Number(epochOfZxid(zxid)),
    first: lastTransaction,
    last: lastTransaction,
    takenAt: formatTime(Date.now()),
    isCommitted: false,
    files: [{ name, bytes: openedSnapshot.bytes }],
  };
  return toRestoreInput(
    { contents, read: () => openedSnapshot.chunks(0, openedSnapshot.bytes), close: openedSnapshot.close },
    SINGLE_SNAPSHOT_WARNINGS,
  );
}

function toRestoreInput(source: BackupSource, caveats: readonly string[]): RestoreInput {
  const unknownOrigin = {
    ensemble: { name: null, domain: null },
    member: 'an unknown server',
    members: [],
    zookeeper: 'unknown',
  };
  const manifest: Manifest = { format: 1, ...unknownOrigin, ...source.contents };
  return { chunks: packArchive(manifest, ({ name }) => source.read(name)), caveats, close: source.close };
}

async function writeScratchFile(chunks: AsyncIterable<Uint8Array>, path: string): Promise<void> {
  wrapWriteErrors(dirname(path), () => mkdirSync(dirname(path), { recursive: true, mode: 0o700 }));
  // Zeros compress a thousandfold, and ZooKeeper pads every log with up to 64 MiB of them.
  const file = createFile(path, { isSparse: true });
  let bytesSinceSpaceCheck = 0;
  for await (const chunk of chunks) {
    bytesSinceSpaceCheck += chunk.length;
    if (bytesSinceSpaceCheck >= BYTES_BETWEEN_SPACE_CHECKS) {
      bytesSinceSpaceCheck = 0;
      if (toFileSystemSpace(statfsSync(path)).freeBytes < MIN_FREE_BYTES)
        throw new InvalidArchiveError(
          `cannot be unpacked because ${dirname(path)} has too little free space; expand the volume`,
        );
    }
    file.write(chunk);
  }
  file.end();
}

function listFiles(directory: string, depth: number): string[] {
  return listDirectory(directory, (name) => !isInQuarantineOrStaging(name) && name !== 'lost+found').flatMap(
    (entry) => {
      const path = join(directory, entry.name);
      if (!entry.isDirectory()) return [path];
      return depth > 0 ? listFiles(path, depth - 1) : [];
    },
  );
}

function listNames(directory: string, paths: readonly string[]): string[] {
  return paths.filter((path) => dirname(path) === directory).map((path) => basename(path));
}

function listDataFiles(directory: string) {
  return parseDataDirListing(
    directory,
    listDirectory(directory, isZooKeeperFileName).map(({ name }) => name),
  );
}

/**
 * Checks whether a path is in a directory where zk-entrypoint keeps replaced data (quarantine) or prepares a
 * restore (staging). A copy of a whole volume includes these directories, but their files must not be
 * restored.
 */
function isInQuarantineOrStaging(path: string): boolean {
  return /(^|\/)zk-entrypoint\.(set-aside|restore|import)(\/|$)/.test(path);
}

/**
 * Returns the directory that has the files of this kind (`snapshot` or `log`). Throws if several directories
 * do.
 */
function findOnlyDirectory(paths: readonly string[], kind: string): string | undefined {
  const matchingPaths = paths.filter(
    (path) => basename(path).startsWith(`${kind}.`) && isZooKeeperFileName(basename(path)),
  );
  const [directory, secondDirectory] = new Set(matchingPaths.map((path) => dirname(path)));
  if (secondDirectory !== undefined)
    throw createAmbiguityError(`${kind} files in both ${directory} and ${secondDirectory}`);
  return directory;
}

function createAmbiguityError(conflict: string): InvalidArchiveError {
  return new InvalidArchiveError(`has ${conflict}; pass the data of exactly one server`);
}
