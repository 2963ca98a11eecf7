import type { ClientAddress } from '../../../src/zookeeper/client-types.ts';
import type { RequestReply } from '../../../src/zookeeper/io/protocol.ts';
import { pickRandom, type RandomGenerator } from '../plan/random.ts';
import type { Write, WriteHistory, WriteKind, WriteOutcome } from './history.ts';
import { WorkloadSession } from './session.ts';

/** The znode that all clients increment by compare-and-set. */
export const COUNTER_PATH = '/torture/counter';

const REQUEST_TIMEOUT_MS = 2_500;
const WRITE_PAUSE_MS = 40;
const WRITE_KINDS: readonly WriteKind[] = ['plain', 'plain', 'sequential', 'multi', 'increment'];

interface ClientOptions {
  /** The index of the client, which is part of the id of each of its writes. */
  readonly clientIndex: number;
  readonly addresses: readonly ClientAddress[];
  readonly history: WriteHistory;
  readonly random: RandomGenerator;
}

/** A client that sends one write at a time, with a short pause after each, until it is stopped. */
export class WritingClient {
  readonly #options: ClientOptions;
  #session: WorkloadSession | undefined;
  #isStopped = false;
  #writeCount = 0;
  #parentPath = '';

  constructor(options: ClientOptions) {
    this.#options = options;
  }

  stop(): void {
    this.#isStopped = true;
  }

  /**
   * Sends writes below `parentPath`, which must exist, until `stop` is called. Resolves when the outcome of
   * the last write has been recorded.
   */
  async write(parentPath: string): Promise<void> {
    this.#isStopped = false;
    this.#parentPath = parentPath;
    while (!this.#isStopped) {
      const session = await this.#getSession();
      if (session !== undefined) await this.#writeOne(session);
      await new Promise((resolve) => setTimeout(resolve, WRITE_PAUSE_MS));
    }
    await this.#session?.close();
    this.#session = undefined;
  }

  /** Returns the current session or opens a new one. A session is reused until a request gets no response. */
  async #getSession(): Promise<WorkloadSession | undefined> {
    const { addresses, random } = this.#options;
    this.#session ??= await WorkloadSession.open(pickRandom(random, addresses), REQUEST_TIMEOUT_MS);
    return this.#session;
  }

  async #writeOne(session: WorkloadSession): Promise<void> {
    const kind = pickRandom(this.#options.random, WRITE_KINDS);
    const writeId = `c${this.#options.clientIndex}-${this.#writeCount++}`;
    const reply = await this.#send(session, kind, writeId);
    if (reply === undefined || classifyReply(reply) !== 'unknown') return;
    await session.close();
    this.#session = undefined;
  }

  async #send(
    session: WorkloadSession,
    kind: WriteKind,
    writeId: string,
  ): Promise<RequestReply<unknown> | undefined> {
    const path = `${this.#parentPath}/${writeId}`;
    if (kind === 'increment') return this.#increment(session, writeId);
    const paths = kind === 'multi' ? [`${path}-a`, `${path}-b`] : [path];
    const recordedWrite = this.#options.history.recordSent({ id: writeId, kind, paths });
    if (kind === 'multi')
      return this.#recordReply(recordedWrite, await session.createAll(toZnodes(paths, writeId)));
    const reply = await session.create({ path, value: writeId }, kind === 'sequential');
    return this.#recordReply(recordedWrite, reply, reply.kind === 'done' ? reply.value : undefined);
  }

  async #increment(session: WorkloadSession, writeId: string): Promise<RequestReply<unknown>> {
    const counterReply = await session.get(COUNTER_PATH);
    if (counterReply.kind !== 'done') return counterReply;
    const recordedWrite = this.#options.history.recordSent({
      id: writeId,
      kind: 'increment',
      paths: [COUNTER_PATH],
    });
    const nextCounterValue = String(Number(counterReply.value.value) + 1);
    return this.#recordReply(
      recordedWrite,
      await session.set({ path: COUNTER_PATH, value: nextCounterValue }, counterReply.value.stat.version),
    );
  }

  #recordReply(write: Write, reply: RequestReply<unknown>, createdPath?: string): RequestReply<unknown> {
    this.#options.history.recordOutcome(write, classifyReply(reply), createdPath);
    return reply;
  }
}

/**
 * Decides from the reply whether a write was applied. An error code from the server means that nothing was
 * written. After a lost connection or no response, the outcome is unknown.
 */
function classifyReply(reply: RequestReply<unknown>): Exclude<WriteOutcome, 'pending'> {
  if (reply.kind === 'done') return 'acknowledged';
  return reply.code === undefined || reply.reason === 'lost' ? 'unknown' : 'refused';
}

function toZnodes(paths: readonly string[], value: string): { path: string; value: string }[] {
  return paths.map((path) => ({ path, value }));
}

interface ParentZnodeOptions {
  readonly addresses: readonly ClientAddress[];
  readonly history: WriteHistory;
  readonly paths: readonly string[];
  readonly timeoutMs: number;
}

/**
 * Creates the znodes below which the clients write, and records them in the history of writes. Retries until
 * the ensemble has quorum.
 * @throws after the timeout.
 */
export async function createParentZnodes({
  addresses,
  history,
  paths,
  timeoutMs,
}: ParentZnodeOptions): Promise<void> {
  const deadlineMs = Date.now() + timeoutMs;
  const writes = paths
    .filter((path) => path !== COUNTER_PATH)
    .map((path) => history.recordSent({ id: path, kind: 'plain', paths: [path] }));
  for (let attempt = 0; Date.now() < deadlineMs; attempt += 1) {
    const session = await WorkloadSession.open(
      addresses[attempt % addresses.length] as ClientAddress,
      REQUEST_TIMEOUT_MS,
    );
    const wereAllCreated = session !== undefined && (await createAllIfMissing(session, paths));
    await session?.close();
    if (wereAllCreated) {
      for (const recordedWrite of writes) history.recordOutcome(recordedWrite, 'acknowledged');
      return;
    }
    await new Promise((resolve) => setTimeout(resolve, WRITE_PAUSE_MS));
  }
  throw new Error(`could not create ${paths[0]} within ${timeoutMs / 1_000} s`);
}

async function createAllIfMissing(session: WorkloadSession, paths: readonly string[]): Promise<boolean> {
  for (const path of paths) {
    const reply = await session.create({ path, value: path === COUNTER_PATH ? '0' : path });
    if (reply.kind === 'failed' && reply.reason !== 'node-exists') return false;
  }
  return true;
}
