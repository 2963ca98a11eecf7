/** Measures how long a polite client waits beside each kind of greedy one, on members with a heap of 128 MiB. */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { createGreedyData, GREEDY_REQUESTS } from '../support/greedy-requests.ts';
import { countFailures, type Endpoint, PipeliningClient, type Reply } from '../support/pipelining-client.ts';
import { request } from '../support/raw-client.ts';
import { getClientAddress } from '../support/session-swarm.ts';
import { startClientEnsemble } from './client-ensemble.ts';
import type { BenchFlags } from './flags.ts';
import type { Setup } from './measure.ts';
import { listContenders } from './reconnect-servers.ts';
import { compareSamples, type Row, valueAtMost } from './report.ts';

const QUIET_MS = 1_000;
const STALL_MS = 5_000;

interface Load {
  readonly clients: number;
  run(client: PipeliningClient): Promise<readonly Reply[]>;
}

const LOADS: Readonly<Record<string, Load>> = {
  '500 clients that read 1 MB': {
    clients: 500,
    run: (client) => client.sendMany(1, GREEDY_REQUESTS.largeRead),
  },
  '100 MB of pipelined reads': {
    clients: 1,
    run: (client) => client.sendMany(10_000, GREEDY_REQUESTS.itemRead),
  },
  '1,000 unread listings': {
    clients: 1,
    run(client) {
      client.connection.socket.pause();
      void client.sendMany(1_000, GREEDY_REQUESTS.listing);
      return sleep(STALL_MS, []);
    },
  },
  '3,000 writes of 400 kB': {
    clients: 1,
    // Node.js would encrypt all queued writes in one step, which stalls the polite client in the same process.
    async run(client) {
      const { socket } = client.connection;
      const replies: Promise<Reply>[] = [];
      while (replies.length < 3_000) {
        replies.push(client.send(GREEDY_REQUESTS.largeWrite));
        if (socket.writableNeedDrain) await Promise.race([once(socket, 'drain'), client.connection.closed]);
      }
      return Promise.all(replies);
    },
  },
};

export async function measureGreedyClients(setup: Setup, flags: BenchFlags): Promise<Row[]> {
  const rows: Row[] = [];
  const variables = { ZK_HEAP_SIZE: '128m', ...flags.variables };
  for (const name of ['plaintext', 'ours'] as const) {
    const { endpoints, close } = await startClientEnsemble(
      (tls) => listContenders(setup, tls, variables)[name],
    );
    try {
      const follower = endpoints[0] as Endpoint;
      await createGreedyData(follower);
      for (const [title, load] of Object.entries(LOADS)) {
        const [beside, alone]: [number[], number[]] = [[], []];
        while (beside.length < (flags.rounds ?? setup.scaleRounds(3))) {
          alone.push(await measureLongestRequest(follower, () => sleep(QUIET_MS)));
          beside.push(await measureBeside(follower, load));
        }
        rows.push({
          what: `longest request beside ${title}, ${follower.tls ? 'TLS' : 'plaintext'}`,
          unit: 'ms',
          ...compareSamples(beside, alone, 'alone'),
          target: valueAtMost(2_000),
        });
      }
    } finally {
      await close();
    }
  }
  return rows;
}

async function measureBeside(endpoint: Endpoint, load: Load): Promise<number> {
  const clients: PipeliningClient[] = [];
  try {
    while (clients.length < load.clients)
      clients.push(await PipeliningClient.open(endpoint, { localAddress: getClientAddress(clients.length) }));
    return await measureLongestRequest(endpoint, async () => {
      const failures = countFailures((await Promise.all(clients.map(load.run))).flat());
      if (failures > 0) throw new Error(`${failures} requests of the greedy clients have failed`);
    });
  } finally {
    for (const client of clients) client.close();
  }
}

/** The polite client reads 50 kB and writes one byte, in turn. */
async function measureLongestRequest(endpoint: Endpoint, action: () => Promise<unknown>): Promise<number> {
  const polite = await PipeliningClient.open(endpoint);
  let isOver = false;
  let longestMs = 0;
  const usePolitely = async () => {
    for (; !isOver; await sleep(10))
      for (const operation of [request.getData('/medium'), request.setData('/small', 'x')]) {
        const startMs = performance.now();
        if ((await polite.send(operation)).error !== 0)
          throw new Error('a request of the polite client has failed');
        longestMs = Math.max(longestMs, performance.now() - startMs);
      }
  };
  await Promise.all([usePolitely(), action().finally(() => (isOver = true))]).finally(() => polite.close());
  return longestMs;
}
