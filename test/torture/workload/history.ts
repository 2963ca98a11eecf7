import { appendFileSync } from 'node:fs';

/** The outcome of a write. It is `unknown` without a response, and `refused` if the server rejected the write. */
export type WriteOutcome = 'pending' | 'acknowledged' | 'refused' | 'unknown';

export type WriteKind = 'plain' | 'sequential' | 'multi' | 'increment';

/**
 * One write that a client sent. Its `id` is also stored as the znode's value, so that each znode can be
 * traced to its write.
 */
export interface Write {
  readonly id: string;
  readonly kind: WriteKind;
  /**
   * The znode paths in the request. For a sequential znode, the path is the prefix. For an increment, it is
   * the path of the counter.
   */
  readonly paths: readonly string[];
  outcome: WriteOutcome;
  /** The path that the server assigned to a sequential znode. */
  createdPath?: string;
  /** The time at which the outcome became known. */
  atMs?: number;
}

/**
 * Records all writes of a torture run, in memory and in a JSON Lines file. The file is not on a member's
 * volume, so injected faults do not affect it.
 */
export class WriteHistory {
  readonly #filePath: string;
  readonly #writes: Write[] = [];
  acknowledgedCount = 0;

  constructor(filePath: string) {
    this.#filePath = filePath;
  }

  get writes(): readonly Write[] {
    return this.#writes;
  }

  /**
   * Records a write as pending. Call this method before sending the write, so that ZooKeeper never has a
   * znode that the history does not explain.
   */
  recordSent(write: Pick<Write, 'id' | 'kind' | 'paths'>): Write {
    const recordedWrite: Write = { ...write, outcome: 'pending' };
    this.#writes.push(recordedWrite);
    this.#append({ sent: write });
    return recordedWrite;
  }

  /** Records the outcome of a write. Call this before the client's next write. */
  recordOutcome(write: Write, outcome: Exclude<WriteOutcome, 'pending'>, createdPath?: string): void {
    write.outcome = outcome;
    write.atMs = Date.now();
    if (createdPath !== undefined) write.createdPath = createdPath;
    if (outcome === 'acknowledged') this.acknowledgedCount += 1;
    this.#append({ id: write.id, outcome, createdPath, atMs: write.atMs });
  }

  #append(entry: object): void {
    appendFileSync(this.#filePath, `${JSON.stringify(entry)}\n`);
  }
}
