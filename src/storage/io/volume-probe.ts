import { constants, promises } from 'node:fs';
import { join } from 'node:path';
import { listNamesAsync } from '../../platform/fs/read-async.ts';
import { parseDataDirListing } from '../data-files.ts';
import { LOCK_FILE } from './lock-file.ts';

/**
 * Finds out whether a volume completes writes, by rewriting the first byte of its lock file. That needs no free space,
 * and changes no content. At most one call is pending, so a hung volume blocks only one thread.
 */
export class VolumeProbe {
  readonly directory: string;
  #isPending = false;
  #pendingChecks = 0;
  #target: { readonly file: promises.FileHandle; readonly content: Buffer } | undefined;

  constructor(directory: string) {
    this.directory = directory;
  }

  /** Starts a write unless one is pending. Returns how many calls have found the same system call pending. */
  check(): number {
    if (this.#isPending) return ++this.#pendingChecks;
    this.#isPending = true;
    this.#pendingChecks = 0;
    // An error is a response too. ZooKeeper reports it as soon as it writes.
    void this.#write()
      .catch(() => undefined)
      .then(() => {
        this.#isPending = false;
      });
    return 0;
  }

  /** Closes the file once its pending call has returned. */
  async close(): Promise<void> {
    await this.#target?.file.close().catch(() => undefined);
  }

  async #write(): Promise<void> {
    this.#target ??= await this.#open();
    const { file, content } = this.#target;
    this.#pendingChecks = 0;
    await file.write(content, 0, content.length, 0);
    this.#pendingChecks = 0;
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
