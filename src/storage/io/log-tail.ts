import { join } from 'node:path';
import { withChunkedFile } from '../../platform/fs/read.ts';
import type { DataFile } from '../data-files.ts';
import { FILE_HEADER_BYTES } from '../snapshot-header.ts';
import { hasValidChecksum, type LogRecord, parseLog } from '../txn-log.ts';
import { listDataDir } from './list-data-files.ts';

/** Reads the transactions that a running server appends to its logs, like `tail -f`. */
export class LogTail {
  readonly #dataLogDir: string;
  readonly #onChunk: () => void;
  #file: DataFile | undefined;
  #offset = FILE_HEADER_BYTES;

  /** Starts at the end of the newest log. `onChunk` can throw to stop reading. */
  constructor(dataLogDir: string, onChunk: () => void) {
    this.#dataLogDir = dataLogDir;
    this.#onChunk = onChunk;
    [this.#file] = listDataDir(dataLogDir).logs;
    this.#read(() => true);
  }

  /** Passes on the transactions since the previous call. */
  readNew(onTransaction: (bytes: Uint8Array) => void): void {
    this.#read((record) => {
      // A record that is still being written is read again in the next call.
      const isComplete = hasValidChecksum(record);
      if (isComplete) onTransaction(record.bytes);
      return isComplete;
    });
  }

  #read(accept: (record: LogRecord) => boolean): void {
    const { path, logs } = listDataDir(this.#dataLogDir);
    const onChunk = this.#onChunk;
    for (const file of logs.filter(({ zxid }) => zxid >= (this.#file?.zxid ?? 0n)).toReversed()) {
      const start = file.name === this.#file?.name ? this.#offset : FILE_HEADER_BYTES;
      this.#file = file;
      this.#offset = start;
      withChunkedFile(join(path, file.name), ({ chunks }) => {
        function* readHeaderAndRest() {
          yield* chunks(0, FILE_HEADER_BYTES);
          for (const chunk of chunks(start)) {
            onChunk();
            yield chunk;
          }
        }
        parseLog(readHeaderAndRest(), (record) => {
          if (!accept(record)) return false;
          this.#offset += record.end - record.start;
          return true;
        });
      });
    }
  }
}
