import type { Readable } from 'node:stream';
import { DescriptorWriter } from './stream-writer.ts';

/**
 * Converts a chunk of the JVM's output before it is forwarded. At the end of the stream, the function is
 * called once more with `undefined`.
 */
export type ChunkTransform = (chunk: Buffer | undefined) => string | Buffer;

/** Forwards the JVM's output streams to the supervisor's stdout and stderr without dropping data. */
export class OutputForwarder {
  readonly #pendingCopies: Promise<unknown>[] = [];
  readonly #writer = new DescriptorWriter();

  /**
   * Copies a JVM output stream to a file descriptor until the stream ends. If the process that reads the
   * descriptor is slow, the JVM's writes block, as they would without the supervisor.
   */
  add(stream: Readable, descriptor: number, transform: ChunkTransform): void {
    const copyStream = async () => {
      for await (const chunk of stream) await this.#writer.write(descriptor, transform(chunk as Buffer));
      await this.#writer.write(descriptor, transform(undefined));
    };
    // If the process that reads the output closes its pipe, discard the remaining output instead of crashing.
    this.#pendingCopies.push(copyStream().catch(() => stream.resume()));
  }

  /**
   * Waits until all of the JVM's output has been forwarded. Gives up after `idleTimeoutMs` without progress,
   * or after ten times that long, so that a stalled log reader cannot block the exit.
   */
  waitForDrain(idleTimeoutMs: number): Promise<void> {
    return this.#writer.waitForDrain(Promise.all(this.#pendingCopies), idleTimeoutMs, 10);
  }
}
