/** Greedy clients from the table in docs/clients.md. Each gets servers of its own, because it may end the plain one. */
import { createGreedyData, GREEDY_REQUESTS } from '../support/greedy-requests.ts';
import { countFailures, PipeliningClient } from '../support/pipelining-client.ts';
import { poll } from '../support/poll.ts';
import { readCounter } from '../support/tls-server.ts';
import type { Workload } from './scene.ts';

const OUT_OF_HEAP = 'the heap runs out';
const { largeWrite, listing } = GREEDY_REQUESTS;

interface Server {
  open(): Promise<PipeliningClient>;
  /** Returns when the heap has run out, or a client has been held back for 5 s. */
  waitForPressure(): Promise<unknown>;
}

function defineDifference(
  title: string,
  { ours }: { ours: unknown },
  act: (server: Server) => Promise<unknown>,
): Workload {
  return {
    title,
    // The library is not used, because these clients must control their sockets.
    libraries: ['Go'],
    servers: { size: 1, heapMib: 128 },
    expected: OUT_OF_HEAP,
    difference: { ours, reason: 'Flow control protects the heap.' },
    async run({ servers, member }) {
      const endpoint = { host: member.host, port: member.port };
      const clients: PipeliningClient[] = [];
      const open = async () => {
        const client = await PipeliningClient.open(endpoint, { timeoutMs: 40_000 });
        clients.push(client);
        return client;
      };
      const isOutOfHeap = () => member.readLog().includes('java.lang.OutOfMemoryError');
      const isSlowing = async () => (await readCounter(member, 'clients_slowed_ms')) > 5_000;
      const waitForPressure = () =>
        poll(servers.side === 'ours' ? isSlowing : isOutOfHeap, {
          timeoutMs: 120_000,
          otherwise: () => false,
        });
      await createGreedyData(endpoint);
      const result = await act({ open, waitForPressure }).catch(String);
      for (const client of clients) client.close();
      return isOutOfHeap() ? OUT_OF_HEAP : result;
    },
  };
}

export const DIFFERENCES: readonly Workload[] = [
  defineDifference(
    'a client asks for 240 MB, and reads late',
    { ours: { failures: 0 } },
    async ({ open, waitForPressure }) => {
      const client = await open();
      client.connection.socket.pause();
      const replies = client.sendMany(300, listing);
      await waitForPressure();
      client.connection.socket.resume();
      return { failures: countFailures(await replies) };
    },
  ),
  defineDifference(
    'a client asks for 240 MB, and reads only after it has sent 40 MB',
    { ours: 'stuck' },
    async ({ open, waitForPressure }) => {
      const client = await open();
      const { socket } = client.connection;
      socket.pause();
      void client.sendMany(300, listing);
      void client.sendMany(100, largeWrite);
      await waitForPressure();
      return socket.writableLength > 0 ? 'stuck' : 'sent';
    },
  ),
];
