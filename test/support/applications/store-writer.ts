import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { poll } from '../poll.ts';
import { APPLICATION_TIMEOUT_MS, type Store } from './application.ts';

/** Keeps adding new names to a store, one at a time, and records which of them were acknowledged. */
export class StoreWriter {
  readonly acknowledged: string[] = [];
  readonly #store: Store;
  readonly #done: Promise<void>;
  #isStopping = false;
  #lastError: unknown;
  #lastSuccessMs = performance.now();
  #longestGapMs = 0;

  constructor(store: Store, pauseMs: number) {
    this.#store = store;
    this.#done = this.#write(pauseMs);
  }

  /** Waits until a request that begins after this call has succeeded. */
  async waitForProgress(): Promise<void> {
    const target = this.acknowledged.length + 2;
    await poll(() => this.acknowledged.length >= target, {
      timeoutMs: APPLICATION_TIMEOUT_MS,
      describe: () => `an acknowledged write (last error: ${this.#lastError})`,
    });
  }

  /** Returns the longest time between two acknowledgments since the previous call. */
  takeLongestGapMs(): number {
    const gapMs = this.#longestGapMs;
    this.#longestGapMs = 0;
    return gapMs;
  }

  /** Stops writing, and resolves when the last request has ended. */
  stop(): Promise<void> {
    this.#isStopping = true;
    return this.#done;
  }

  /** Returns the acknowledged names that the store lacks. */
  async findMissing(): Promise<string[]> {
    const expected = [...this.acknowledged];
    const stored = new Set(await this.#store.list());
    return expected.filter((name) => !stored.has(name));
  }

  async #write(pauseMs: number): Promise<void> {
    while (!this.#isStopping) {
      const name = randomUUID();
      try {
        await this.#store.add(name);
        this.acknowledged.push(name);
        this.#longestGapMs = Math.max(this.#longestGapMs, performance.now() - this.#lastSuccessMs);
        this.#lastSuccessMs = performance.now();
      } catch (error) {
        this.#lastError = error;
      }
      await sleep(pauseMs);
    }
  }
}
