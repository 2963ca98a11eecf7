/** ZooKeeper's commit log: the cache of recent transactions, which only the Java extension bounds in bytes (ZOOKEEPER-4801). */

/** The default and the minimum of commitLogCount (ZKDatabase). */
export const MIN_COMMIT_LOG_COUNT = 500;

/**
 * The heap that suffices for a commit log, as a multiple of its serialized size. Each transaction is kept twice, and G1
 * may round each copy up to twice its size. The rest is room for requests.
 */
export const HEAP_TO_COMMIT_LOG_RATIO = 5;

/** Above this share of the heap, the serialized size of the commit log helps to explain a full heap. */
export const NOTABLE_COMMIT_LOG_SHARE = 1 / 8;

/** A burst of large writes exhausts a heap long before it has filled the commit log. */
const BURST_COUNT = 100;

/** Tracks the size of the newest transactions while a log is read from oldest to newest. */
export class CommitLogMeter {
  readonly #sizes: Uint32Array;
  #count = 0;

  constructor(commitLogCount = MIN_COMMIT_LOG_COUNT) {
    this.#sizes = new Uint32Array(commitLogCount);
  }

  add(bytes: number): void {
    this.#sizes[this.#count++ % this.#sizes.length] = bytes;
  }

  /** The size of the transactions that ZooKeeper would cache now. */
  get bytes(): number {
    return this.#sumNewest(this.#sizes.length);
  }

  /** The size that the cache reaches if the writes go on as they ended. */
  get projectedBytes(): number {
    const count = Math.max(1, Math.min(this.#count, BURST_COUNT));
    return Math.max(this.bytes, (this.#sumNewest(count) / count) * this.#sizes.length);
  }

  #sumNewest(count: number): number {
    let total = 0;
    for (let index = Math.max(0, this.#count - count); index < this.#count; index += 1)
      total += this.#sizes[index % this.#sizes.length] ?? 0;
    return total;
  }
}
