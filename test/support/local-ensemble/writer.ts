import { setTimeout as sleep } from 'node:timers/promises';
import type { ClientConnection } from '../../../src/zookeeper/client-types.ts';
import { connectToMember } from '../../../src/zookeeper/io/client.ts';
import { readTree } from '../../torture/checker/read-tree.ts';
import type { LocalMember } from './member.ts';

const CONNECT_TIMEOUT_MS = 3_000;

/**
 * A client that creates numbered znodes through any serving member and records which writes were acknowledged. It does
 * not retry a write that got no response.
 */
export class Writer {
  readonly #members: readonly LocalMember[];
  readonly #parentPath: string;
  readonly #pauseMs: number;
  readonly #acknowledgedNumbers: number[] = [];
  readonly #writeLoop: Promise<void>;
  #isStopped = false;
  #longestGapMs = 0;
  #lastAckMs: number | undefined;

  /**
   * Starts creating znodes below `parentPath`, which must exist. `pauseMs` is a pause after each write, which
   * limits the number of znodes in a long test.
   */
  constructor(members: readonly LocalMember[], parentPath: string, { pauseMs = 0 } = {}) {
    this.#members = members;
    this.#parentPath = parentPath;
    this.#pauseMs = pauseMs;
    this.#writeLoop = this.#runWriteLoop();
  }

  /** The number of acknowledged writes so far. */
  get acknowledgedCount(): number {
    return this.#acknowledgedNumbers.length;
  }

  /**
   * Returns the longest time without an acknowledged write since the previous call, and resets that maximum.
   * The time since the most recent acknowledgement also counts.
   */
  takeLongestGapMs(): number {
    const longestGapMs = Math.max(this.#longestGapMs, this.#msSinceLastAck());
    this.#longestGapMs = 0;
    return longestGapMs;
  }

  /** Stops writing and returns the numbers of the acknowledged writes. */
  async end(): Promise<{ readonly acknowledged: readonly number[] }> {
    this.#isStopped = true;
    await this.#writeLoop;
    return { acknowledged: this.#acknowledgedNumbers };
  }

  #msSinceLastAck(): number {
    return this.#lastAckMs === undefined ? 0 : performance.now() - this.#lastAckMs;
  }

  async #runWriteLoop(): Promise<void> {
    let session: ClientConnection | undefined;
    let nextWriteNumber = 0;
    let connectAttempts = 0;
    while (!this.#isStopped) {
      if (session === undefined) {
        const { host, port } = this.#members[connectAttempts++ % this.#members.length] as LocalMember;
        const newSession = await connectToMember({ host, port, timeoutMs: CONNECT_TIMEOUT_MS });
        if (newSession.kind === 'failed') {
          await sleep(20);
          continue;
        }
        session = newSession;
      }
      const writeNumber = nextWriteNumber++;
      const path = formatZnodePath(this.#parentPath, writeNumber);
      const result = await session.create({ path, value: String(writeNumber), ephemeral: false });
      if (result.kind !== 'failed') this.#acknowledge(writeNumber);
      else {
        await session.close();
        session = undefined;
      }
      if (this.#pauseMs > 0) await sleep(this.#pauseMs);
    }
    await session?.close();
  }

  #acknowledge(writeNumber: number): void {
    this.#acknowledgedNumbers.push(writeNumber);
    this.#longestGapMs = Math.max(this.#longestGapMs, this.#msSinceLastAck());
    this.#lastAckMs = performance.now();
  }
}

/**
 * Syncs a member with the leader, and returns the numbers of the acknowledged writes whose znodes the member
 * does not have.
 */
export async function findMissingWrites(
  member: LocalMember,
  parentPath: string,
  acknowledgedNumbers: readonly number[],
): Promise<number[]> {
  const tree = await readTree(member, [parentPath]);
  return acknowledgedNumbers.filter((writeNumber) => !tree.has(formatZnodePath(parentPath, writeNumber)));
}

const formatZnodePath = (parentPath: string, writeNumber: number) =>
  `${parentPath}/${String(writeNumber).padStart(10, '0')}`;
