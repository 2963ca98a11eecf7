/** The greedy clients of the table in docs/clients.md. Each gets servers of its own, because it may end the plain one. */
import { setTimeout as sleep } from 'node:timers/promises';
import { createGreedyData, GREEDY_REQUESTS } from '../support/greedy-requests.ts';
import { countFailures, PipeliningClient } from '../support/pipelining-client.ts';
import { poll } from '../support/poll.ts';
import { request } from '../support/raw-client.ts';
import { readCounter } from '../support/tls-server.ts';
import { int, text } from '../support/transactions.ts';
import type { Workload } from './scene.ts';

const OUT_OF_HEAP = 'the heap runs out';
const { largeRead, largeWrite, listing } = GREEDY_REQUESTS;
const readMany = (count: number) => ({ ...request.multi(Array(count).fill(largeRead)), type: 22 });

interface Server {
  open(timeoutMs?: number): Promise<PipeliningClient>;
  hasDisconnected(): Promise<boolean>;
  /** Returns when the heap has run out, or a client has been held back for 5 s. */
  waitForPressure(): Promise<unknown>;
}

function defineDifference(
  title: string,
  { ours, plain = OUT_OF_HEAP }: { ours: unknown; plain?: unknown },
  act: (server: Server) => Promise<unknown>,
): Workload {
  return {
    title,
    // The library is not used, because these clients must control their sockets.
    libraries: ['Go'],
    servers: { size: 1, heapMib: 128 },
    expected: plain,
    difference: { ours, reason: 'Flow control protects the heap.' },
    async run({ servers, member }) {
      const endpoint = { host: member.host, port: member.port };
      const clients: PipeliningClient[] = [];
      const open = async (timeoutMs = 40_000) => {
        const client = await PipeliningClient.open(endpoint, { timeoutMs });
        clients.push(client);
        return client;
      };
      const hasDisconnected = async () =>
        servers.side === 'ours' && (await readCounter(member, 'slow_clients_disconnected')) > 0;
      const isOutOfHeap = () => member.readLog().includes('java.lang.OutOfMemoryError');
      const isSlowing = async () => (await readCounter(member, 'clients_slowed_ms')) > 5_000;
      const waitForPressure = () =>
        poll(servers.side === 'ours' ? isSlowing : isOutOfHeap, {
          timeoutMs: 120_000,
          otherwise: () => false,
        });
      await createGreedyData(endpoint);
      const result = await act({ open, hasDisconnected, waitForPressure }).catch(String);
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
  defineDifference(
    'clients stop reading while another needs memory',
    { ours: 'disconnected' },
    async ({ open, hasDisconnected }) => {
      const other = await open();
      for (let count = 0; count < 4; count += 1, await sleep(500)) {
        const stalled = await open(9_000);
        stalled.connection.socket.pause();
        void stalled.sendMany(200, listing);
      }
      while (!(await hasDisconnected())) if ((await other.send(readMany(10))).error !== 0) return 'failed';
      return 'disconnected';
    },
  ),
  defineDifference(
    'watchers leave 180 MB of events unread',
    { ours: { failures: 0, hasDisconnected: true } },
    async ({ open, hasDisconnected }) => {
      const writer = await open();
      const path = `/${'w'.repeat(50_000)}`;
      await writer.send(request.create(path));
      for (let count = 0; count < 4; count += 1) {
        const watcher = await open();
        await watcher.send({ type: 106, body: Buffer.concat([text(path), int(0)]) });
        watcher.connection.socket.pause();
      }
      const failures = countFailures(await writer.sendMany(900, request.setData(path, '')));
      return { failures, hasDisconnected: await hasDisconnected() };
    },
  ),
  defineDifference(
    'a multi-read asks for 30 MB',
    { ours: -8, plain: 0 },
    async ({ open }) => (await (await open()).send(readMany(30))).error,
  ),
  defineDifference(
    'a multi-read asks for 60 MB',
    { ours: -8 },
    async ({ open }) => (await (await open()).send(readMany(60))).error,
  ),
];
