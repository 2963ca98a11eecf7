import { truncateSync } from 'node:fs';
import { readText } from '../../platform/fs/read.ts';
import { writeRenderedFile } from '../../platform/fs/write.ts';

/** A server can log the same error many times a second, so the file is emptied at this length. */
const MAX_LENGTH = 131_072;
const KEPT_LENGTH = 32_768;

/** Follows severe.log, the file to which ZooKeeper logs its severe errors (see config/render/logging.ts). */
export class ErrorLog {
  readonly #path: string;
  #readLength = 0;
  /** The last entries that the file had when it was emptied. */
  #earlierText = '';

  /**
   * Empties the log of the previous server. The newline makes the file system allocate a block, so that ZooKeeper can
   * still log an error when the disk is full.
   * @throws WriteFailure
   */
  constructor(path: string) {
    this.#path = path;
    writeRenderedFile({ path, mode: 0o644, content: '\n', onlyIfAbsent: false, remade: true });
  }

  /**
   * Returns the recent entries, and those that are new since the last call.
   * @throws the error of the failed system call
   */
  read(): { readonly text: string; readonly added: string } {
    const content = readText(this.#path);
    const result = { text: this.#earlierText + content, added: content.slice(this.#readLength) };
    this.#readLength = content.length;
    if (content.length > MAX_LENGTH) {
      // ZooKeeper has opened the file with O_APPEND, so it continues at the new end.
      truncateSync(this.#path, 1);
      this.#readLength = 1;
      this.#earlierText = content.slice(-KEPT_LENGTH).replace(/^.*\n(?:\t.*\n)*/, '');
    }
    return result;
  }
}
