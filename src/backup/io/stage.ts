import { existsSync, fsyncSync, ftruncateSync, mkdirSync, openSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { withDescriptor } from '../../platform/fs/read.ts';
import { fsyncDirectory, replaceFileSync, wrapWriteErrors } from '../../platform/fs/write.ts';
import type { DataDirs } from '../../storage/data-files.ts';
import { RESTORE_COMMIT_FILE } from '../../storage/io/marker-files.ts';
import type { ArchiveBytes, FileSink, Manifest } from '../archive.ts';
import { buildRestoreLog, type RestoreLogInput } from '../restore-log.ts';
import { deleteStagingDirectories, getStagingPath, listDistinctDataDirs } from './replace-data.ts';
import { type VerifiedArchive, verifyArchive } from './verify.ts';

export interface StageOptions {
  /** Called before anything is written. It can reject the archive by throwing. */
  checkManifest?(manifest: Manifest): void;
  /** The time to restore to (`restore --at`), or undefined to restore all transactions in the archive. */
  readonly atMs: number | undefined;
}

/**
 * Unpacks an archive into the staging directory, without changing the member's current data. With `atMs`, the
 * transaction logs are truncated before the first transaction that is later than that time.
 * @throws InvalidArchiveError, WriteFailure
 */
export async function stageArchive(
  source: ArchiveBytes,
  directories: DataDirs,
  { checkManifest, atMs }: StageOptions,
): Promise<VerifiedArchive> {
  const archive = await verifyArchive(source, {
    atMs,
    onManifest(manifest) {
      checkManifest?.(manifest);
      stageEmptyData(directories);
    },
    onFile: ({ name }) => createFile(getStagedFilePath(directories, name)),
  });
  for (const { name } of archive.manifest.files.filter((file) => file.name.startsWith('log.'))) {
    const segment = archive.chain.segments.find(({ file }) => file.name === name);
    const path = getStagedFilePath(directories, name);
    wrapWriteErrors(path, () => (segment === undefined ? rmSync(path) : truncateFile(path, segment.end)));
  }
  return archive;
}

/**
 * Adds a transaction log and epoch files to the restored data in the staging directory. They make the
 * restored server start in a new epoch, with all client sessions closed.
 * @throws WriteFailure
 */
export function stageNewEpoch(directories: DataDirs, input: RestoreLogInput): void {
  const log = buildRestoreLog(input);
  const file = createFile(getStagedFilePath(directories, log.name));
  file.write(log.bytes);
  file.end();
  for (const name of ['acceptedEpoch', 'currentEpoch'])
    replaceFileSync(getStagedFilePath(directories, name), `${input.epoch}\n`, 0o640);
  for (const path of listDistinctDataDirs(directories).map(getStagingPath))
    wrapWriteErrors(path, () => fsyncDirectory(path));
}

/**
 * Creates empty staging directories for restored data, and deletes any files from an earlier restore attempt.
 * @throws WriteFailure
 */
export function stageEmptyData(directories: DataDirs): void {
  discardStagedData(directories);
  for (const path of listDistinctDataDirs(directories).map(getStagingPath))
    wrapWriteErrors(path, () => mkdirSync(path, { recursive: true, mode: 0o750 }));
}

/**
 * Deletes the staging directories of a restore. Does nothing if the restore is committed, because their data
 * is then about to replace the member's data.
 * @throws WriteFailure
 */
export function discardStagedData(directories: DataDirs): void {
  if (existsSync(join(directories.dataDir, RESTORE_COMMIT_FILE))) return;
  deleteStagingDirectories(directories);
}

/**
 * While a large file is written, it is flushed to disk each time this many bytes have been added. A running
 * ZooKeeper server shares the disk, and a large backlog of unwritten pages would stall its fsync calls.
 */
const BYTES_BETWEEN_FSYNCS = 16_777_216;

/**
 * Creates a new file and returns a sink for its content. The sink's `end` method flushes the file to disk. With
 * `isSparse`, chunks of zeros take no disk space.
 * @throws WriteFailure
 */
export function createFile(path: string, { isSparse = false } = {}): FileSink {
  const descriptor = wrapWriteErrors(path, () => openSync(path, 'wx', 0o640));
  let unsyncedBytes = 0;
  let fileBytes = 0;
  return {
    write: (chunk) =>
      wrapWriteErrors(path, () => {
        const position = fileBytes;
        fileBytes += chunk.length;
        if (isSparse && isAllZeros(chunk)) return ftruncateSync(descriptor, fileBytes);
        for (let writtenBytes = 0; writtenBytes < chunk.length;)
          writtenBytes += writeSync(
            descriptor,
            chunk,
            writtenBytes,
            chunk.length - writtenBytes,
            position + writtenBytes,
          );
        unsyncedBytes += chunk.length;
        if (unsyncedBytes < BYTES_BETWEEN_FSYNCS) return;
        fsyncSync(descriptor);
        unsyncedBytes = 0;
      }),
    end: () => wrapWriteErrors(path, () => withDescriptor(descriptor, fsyncSync)),
  };
}

function isAllZeros(chunk: Uint8Array): boolean {
  return chunk[0] === 0 && Buffer.compare(chunk.subarray(1), chunk.subarray(0, -1)) === 0;
}

function getStagedFilePath({ dataDir, dataLogDir }: DataDirs, name: string): string {
  return join(getStagingPath(name.startsWith('log.') ? dataLogDir : dataDir), name);
}

function truncateFile(path: string, lengthBytes: number): void {
  withDescriptor(openSync(path, 'r+'), (descriptor) => {
    ftruncateSync(descriptor, lengthBytes);
    fsyncSync(descriptor);
  });
}
