import { write } from 'node:fs';
import { withTimeout } from '../clock.ts';

const RETRY_DELAY_MS = 20;

/** Writes to file descriptors on libuv threads, so that a slow reader never blocks the event loop. */
export class DescriptorWriter {
  #bytesWritten = 0;

  async write(descriptor: number, data: string | Buffer): Promise<void> {
    let remainingData = Buffer.from(data);
    while (remainingData.length > 0) {
      const { promise, resolve, reject } = Promise.withResolvers<number>();
      write(descriptor, remainingData, (error, bytes) => {
        // EAGAIN means that the descriptor is non-blocking and its pipe is full, so retry after a delay.
        if (error?.code === 'EAGAIN') setTimeout(resolve, RETRY_DELAY_MS, 0);
        else if (error === null) resolve(bytes);
        else reject(error);
      });
      const writtenByteCount = await promise;
      this.#bytesWritten += writtenByteCount;
      remainingData = remainingData.subarray(writtenByteCount);
    }
  }

  /**
   * Waits for `pendingWrite` to finish. Gives up after `idleTimeoutMs` without progress, or after
   * `maxTimeoutPeriods` times `idleTimeoutMs` in total.
   */
  async waitForDrain(
    pendingWrite: Promise<unknown>,
    idleTimeoutMs: number,
    maxTimeoutPeriods: number,
  ): Promise<void> {
    const finished = pendingWrite.then(() => true);
    for (let period = 0; period < maxTimeoutPeriods; period += 1) {
      const bytesBefore = this.#bytesWritten;
      if (await withTimeout(idleTimeoutMs, finished, false)) return;
      if (this.#bytesWritten === bytesBefore) return;
    }
  }
}
