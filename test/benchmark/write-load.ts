/** Clients that write to an ensemble. They overwrite existing znodes, so the size of the data stays the same. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { ClientConnection } from '../../src/zookeeper/client-types.ts';
import { connectToMember } from '../../src/zookeeper/io/client.ts';
import type { LocalMember } from '../support/local-ensemble/member.ts';
import { poll } from '../support/poll.ts';
import type { TlsSetup } from './tls.ts';

const VALUE = 'x'.repeat(200);
/** A znode that every generated data set has (LargeData.java). */
const PATH = '/clickhouse/tables/events_0';
const REQUEST_TIMEOUT_MS = 10_000;
const RECONNECT_PAUSE_MS = 50;
/** The shortest interval without an acknowledged write that counts as a gap. */
const MIN_GAP_MS = 200;
const OUTSTANDING_WRITES_PER_MEMBER = 32;

async function connect({ host, port }: LocalMember, tls?: TlsSetup): Promise<ClientConnection | undefined> {
  const session = await connectToMember({ host, port, ...tls?.client, timeoutMs: REQUEST_TIMEOUT_MS });
  return session.kind === 'failed' ? undefined : session;
}

/**
 * Writes at a fixed rate, whether or not earlier writes have been answered, so that a pause of the server shows in the latencies.
 * It keeps a session with every member and spreads the writes over those that are connected. A gap is therefore a time in which no
 * member accepted writes.
 */
export class SteadyWriter {
  readonly #sessions = new Map<LocalMember, ClientConnection>();
  readonly #loops: Promise<void>[];
  #isStopped = false;
  #lastAckMs = performance.now();
  #gapMs = 0;
  #latenciesMs: number[] = [];

  /** With `full`, it writes as fast as the members answer instead. */
  constructor(members: readonly LocalMember[], writesPerSecond: number | 'full', tls?: TlsSetup) {
    const writeLoops =
      writesPerSecond === 'full'
        ? members.flatMap((each) =>
            Array.from({ length: OUTSTANDING_WRITES_PER_MEMBER }, () => this.#writeRepeatedly(each)),
          )
        : [this.#writeSteadily(writesPerSecond)];
    this.#loops = [...writeLoops, ...members.map((each) => this.#stayConnected(each, tls))];
  }

  /** Runs `action`, waits for the next acknowledged write, and returns the total gap and the latencies of that time. */
  async observe(action: () => Promise<unknown>): Promise<{ gapMs: number; latenciesMs: readonly number[] }> {
    await this.#waitForAck();
    this.#gapMs = 0;
    this.#latenciesMs = [];
    await action();
    await this.#waitForAck();
    return { gapMs: this.#gapMs, latenciesMs: [...this.#latenciesMs] };
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#loops);
    await Promise.all([...this.#sessions.values()].map((session) => session.close()));
  }

  async #waitForAck(): Promise<void> {
    const startMs = performance.now();
    await poll(() => this.#lastAckMs > startMs, {
      timeoutMs: 30 * REQUEST_TIMEOUT_MS,
      intervalMs: 10,
      describe: () => 'an acknowledged write',
    });
  }

  async #stayConnected(member: LocalMember, tls: TlsSetup | undefined): Promise<void> {
    while (!this.#isStopped) {
      if (!this.#sessions.has(member) && (await member.querySrvr()).serving) {
        const session = await connect(member, tls);
        if (session !== undefined) this.#sessions.set(member, session);
      }
      await sleep(RECONNECT_PAUSE_MS);
    }
  }

  async #writeSteadily(writesPerSecond: number): Promise<void> {
    const startMs = performance.now();
    for (let count = 0; !this.#isStopped; count += 1) {
      const waitMs = startMs + (count * 1_000) / writesPerSecond - performance.now();
      if (waitMs > 0) await sleep(waitMs);
      const entry = [...this.#sessions][count % this.#sessions.size];
      if (entry !== undefined) void this.#write(...entry);
    }
  }

  async #writeRepeatedly(member: LocalMember): Promise<void> {
    while (!this.#isStopped) {
      const session = this.#sessions.get(member);
      await (session === undefined ? sleep(RECONNECT_PAUSE_MS) : this.#write(member, session));
    }
  }

  async #write(member: LocalMember, session: ClientConnection): Promise<void> {
    const startMs = performance.now();
    const { kind } = await session.set(PATH, VALUE);
    if (kind === 'failed') {
      if (this.#sessions.get(member) !== session) return;
      this.#sessions.delete(member);
      return session.close();
    }
    const nowMs = performance.now();
    this.#latenciesMs.push(nowMs - startMs);
    if (nowMs - this.#lastAckMs >= MIN_GAP_MS) this.#gapMs += nowMs - this.#lastAckMs;
    this.#lastAckMs = nowMs;
  }
}

/** Writes to all members as fast as they answer, and returns the acknowledged writes per second. */
export async function measureThroughput(
  members: readonly LocalMember[],
  durationMs: number,
): Promise<number> {
  const sessions = (await Promise.all(members.map((member) => connect(member)))).filter(
    (session) => session !== undefined,
  );
  try {
    if (sessions.length < members.length) throw new Error('a member refused the connection');
    const startMs = performance.now();
    let count = 0;
    const writeRepeatedly = async (session: ClientConnection) => {
      while (performance.now() - startMs < durationMs && (await session.set(PATH, VALUE)).kind === 'done')
        count += 1;
    };
    await Promise.all(
      sessions.flatMap((session) =>
        Array.from({ length: OUTSTANDING_WRITES_PER_MEMBER }, () => writeRepeatedly(session)),
      ),
    );
    return (count * 1_000) / Math.max(durationMs, performance.now() - startMs);
  } finally {
    await Promise.all(sessions.map((session) => session.close()));
  }
}
