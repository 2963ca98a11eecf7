import { constants, promises } from 'node:fs';
import { join } from 'node:path';
import { errorCode } from '../../platform/errors.ts';
import { listNamesAsync } from '../../platform/fs/read-async.ts';
import { parseDataDirListing } from '../data-files.ts';
import { LOCK_FILE } from './lock-file.ts';

/** How a hang ends when the storage has not come back. Other errors, such as ENOSPC, come from a volume that responds. */
const STORAGE_ERRORS = ['EIO', 'EROFS'];

/**
 * Finds out whether a volume completes writes, by rewriting the first byte of its lock file. That needs no free space,
 * and changes no content. At most one call is pending, so a hung volume blocks only one thread.
 */
export class VolumeProbe {
  readonly directory: string;
  #isPending = false;
  #pendingChecks = 0;
  #hasFailed = false;
  #target: { readonly file: promises.FileHandle; readonly content: Buffer } | undefined;

  constructor(directory: string) {
    this.directory = directory;
  }

  /** Starts a write unless one is pending. Returns how many calls have found that the volume makes no progress. */
  check(): number {
    if (this.#isPending) return ++this.#pendingChecks;
    this.#isPending = true;
    this.#pendingChecks = this.#hasFailed ? this.#pendingChecks + 1 : 0;
    void this.#write()
      .then(
        () => false,
        (error) => STORAGE_ERRORS.includes(errorCode(error) ?? ''),
      )
      .then((hasFailed) => {
        this.#hasFailed = hasFailed;
        this.#isPending = false;
      });
    return this.#pendingChecks;
  }

  /** Closes the file once its pending call has returned. */
  async close(): Promise<void> {
    await this.#target?.file.close().catch(() => undefined);
  }

  async #write(): Promise<void> {
    this.#target ??= await this.#open();
    const { file, content } = this.#target;
    await file.write(content, 0, content.length, 0);
    // The write can succeed in the page cache while every fsync fails.
    if (!this.#hasFailed) this.#pendingChecks = 0;
    await file.datasync();
  }

  async #open() {
    const file = await promises.open(
      join(this.directory, LOCK_FILE),
      constants.O_RDWR | constants.O_NOFOLLOW,
    );
    const content = Buffer.from('\n');
    await file.read(content, 0, 1, 0).catch(() => undefined);
    return { file, content };
  }
}

/** Returns a value that changes whenever ZooKeeper writes to its transaction log, or undefined if there is no log. */
export async function readLogVersion(dataLogDir: string): Promise<string | undefined> {
  const directory = join(dataLogDir, 'version-2');
  const [newestLog] = parseDataDirListing(directory, await listNamesAsync(directory)).logs;
  return newestLog && `${newestLog.name} ${(await promises.stat(join(directory, newestLog.name))).mtimeMs}`;
}
