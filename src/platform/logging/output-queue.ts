import { DescriptorWriter } from './stream-writer.ts';

interface OutputQueueOptions {
  readonly descriptor: number;
  /** Formats the log line that reports how many lines were dropped. */
  dropped(lines: number): string;
}

/** The capacity of the queue. It is large enough for all lines that are logged during startup. */
const MAX_QUEUED_LINES = 1_000;

/**
 * A bounded queue of log lines that never blocks its caller. Lines are written on a libuv worker thread, one
 * write at a time. If nothing reads the output, only that thread blocks.
 *
 * Setting O_NONBLOCK on the descriptor would not work: the JVM shares the flag (fcntl(2)) and would lose
 * lines.
 */
export class OutputQueue {
  readonly #options: OutputQueueOptions;
  #queue: string[] = [];
  #droppedLines = 0;
  readonly #writer = new DescriptorWriter();
  /** Resolves when the queue is empty. It is undefined while no write is in progress. */
  #pendingWrite: Promise<void> | undefined;

  constructor(options: OutputQueueOptions) {
    this.#options = options;
  }

  /** Queues a line without blocking or throwing. When the queue is full, the oldest line is dropped. */
  enqueue(line: string): void {
    this.#queue.push(line);
    if (this.#queue.length > MAX_QUEUED_LINES) {
      this.#queue.shift();
      this.#droppedLines += 1;
    }
    this.#pendingWrite ??= this.#writeQueuedLines();
  }

  /**
   * Waits until the queue is empty. Gives up after `idleTimeoutMs` without progress, or after five times
   * `idleTimeoutMs` in total.
   */
  async flush(idleTimeoutMs: number): Promise<void> {
    if (this.#pendingWrite !== undefined)
      await this.#writer.waitForDrain(this.#pendingWrite, idleTimeoutMs, 5);
  }

  async #writeQueuedLines(): Promise<void> {
    while (this.#queue.length > 0) {
      const [lines, droppedLines] = [this.#queue, this.#droppedLines];
      [this.#queue, this.#droppedLines] = [[], 0];
      const text = (droppedLines > 0 ? this.#options.dropped(droppedLines) : '') + lines.join('');
      try {
        await this.#writer.write(this.#options.descriptor, text);
      } catch {
        // The write failed because the disk is full or the pipe was closed. Count the lost lines, so that the
        // next write can report them.
        this.#droppedLines += droppedLines + lines.length;
        break;
      }
    }
    this.#pendingWrite = undefined;
    // Wait for one more turn of the event loop, because Node lists the last write as active until its
    // callback has returned. Without this wait, `exitImmediately` would mistake that write for a hung one.
    await new Promise<void>((resolve) => setImmediate(resolve));
  }
}
