import { setTimeout as sleep } from 'node:timers/promises';
import type { ClientConnection, ClientResult } from '../../src/zookeeper/client-types.ts';
import { connectToMember } from '../../src/zookeeper/io/client.ts';

const CONCURRENT_REQUESTS_PER_SESSION = 50;
/** Connecting is retried, because ZooKeeper opens its TLS port shortly after its plaintext port. */
const MAX_CONNECT_ATTEMPTS = 20;

type ConnectOptions = Parameters<typeof connectToMember>[0];

interface LoadOptions {
  readonly sessionCount: number;
  /** The total size of all znodes to create. */
  readonly dataBytes: number;
  readonly znodeBytes: number;
  readonly durationMs: number;
  /** The pause before each read or overwrite. */
  readonly pauseMs: number;
}

/** Fills a server with znodes, and then reads and overwrites them at random. Throws if a request fails. */
export async function runLoad(server: ConnectOptions, options: LoadOptions): Promise<void> {
  const { sessionCount, dataBytes, znodeBytes, durationMs, pauseMs } = options;
  const znodeValue = 'x'.repeat(znodeBytes);
  const znodeCount = Math.ceil(dataBytes / znodeBytes);
  const sessions: ClientConnection[] = [];

  /** Sends requests concurrently on all sessions for as long as the condition is true. */
  const sendWhile = async (
    condition: () => boolean,
    send: (session: ClientConnection) => Promise<ClientResult<unknown>>,
  ) => {
    const runWorker = async (session: ClientConnection) => {
      while (condition()) {
        const result = await send(session);
        if (result.kind === 'failed') throw new Error(`the server ${result.message}`);
      }
    };
    await Promise.all(
      sessions.flatMap((session) =>
        Array.from({ length: CONCURRENT_REQUESTS_PER_SESSION }, () => runWorker(session)),
      ),
    );
  };

  try {
    while (sessions.length < sessionCount) sessions.push(await connectWithRetries(server));
    let createdCount = 0;
    await sendWhile(
      () => createdCount < znodeCount,
      (session) => session.create({ path: `/load-${createdCount++}`, value: znodeValue, ephemeral: false }),
    );
    const deadlineMs = performance.now() + durationMs;
    await sendWhile(
      () => performance.now() < deadlineMs,
      async (session) => {
        if (pauseMs > 0) await sleep(pauseMs);
        const path = `/load-${Math.floor(Math.random() * znodeCount)}`;
        return Math.random() < 0.5 ? session.set(path, znodeValue) : session.get(path);
      },
    );
  } finally {
    await Promise.all(sessions.map((session) => session.close()));
  }
}

async function connectWithRetries(server: ConnectOptions): Promise<ClientConnection> {
  for (let attempt = 1; ; attempt += 1) {
    const session = await connectToMember(server);
    if (session.kind === 'connected') return session;
    if (attempt === MAX_CONNECT_ATTEMPTS) throw new Error(`the server ${session.message}`);
    await sleep(500);
  }
}
