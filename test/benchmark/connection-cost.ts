/** Measures the CPU time that a server spends on a TLS connection, and on a read and a write over an open one. */
import { readFileSync } from 'node:fs';
import { isListening } from '../../src/platform/network/is-listening.ts';
import { startEnsemble } from '../support/local-ensemble/ensemble.ts';
import { poll } from '../support/poll.ts';
import { createClientContext, getClientAddress, PacketConnection } from '../support/session-swarm.ts';
import type { Contender } from './reconnect-servers.ts';

export const BATCH_SIZE = 500;
/**
 * The figures include compilation. The JVM recompiles the code for writes after the first snapshot, which ZooKeeper takes
 * at random after 50,000 to 100,000 of them, so a shorter batch would include that work only by chance.
 */
export const REQUEST_BATCH_SIZE = 200_000;
/** Servers take turns after this many requests, so that a change in the machine's speed affects all of them. */
const TURN_SIZE = 1_000;
const CONCURRENCY = 10;
/** The unit of /proc/PID/stat, which unlike the figures of each thread includes the threads that have ended. */
const CLOCK_TICK_MS = 10;

export type ConnectionCost = Record<'firstBatchMs' | 'thirdBatchMs', number>;
export type RequestCost = Record<'readMs' | 'writeMs', number>;

type Server = Awaited<ReturnType<typeof startServer>>;
type Operation = (server: Server, worker: number) => Promise<Buffer | undefined>;

const connect: Operation = (server) => server.connect();
const read: Operation = (server, worker) => server.getConnection(worker).read('/');
const write: Operation = (server, worker) => server.getConnection(worker).write('/', 'value');

export async function measureConnectionCost(contender: Contender): Promise<ConnectionCost> {
  const server = await startServer(contender);
  const measureBatch = async () => (await measureEach([server], BATCH_SIZE, connect))[0] as number;
  try {
    const firstBatchMs = await measureBatch();
    await measureBatch();
    return { firstBatchMs, thirdBatchMs: await measureBatch() };
  } finally {
    await server.close();
  }
}

/** Runs the servers side by side, so each needs a TLS port of its own. */
export async function measureRequestCosts(contenders: readonly Contender[]): Promise<RequestCost[]> {
  const servers: Server[] = [];
  try {
    for (const contender of contenders) servers.push(await startServer(contender));
    // The requests use the last of these connections, which have arrived in a burst, as after an election.
    await measureEach(servers, 10 * CONCURRENCY, connect);
    const reads = await measureEach(servers, REQUEST_BATCH_SIZE, read);
    const writes = await measureEach(servers, REQUEST_BATCH_SIZE, write);
    return reads.map((readMs, index) => ({ readMs, writeMs: writes[index] as number }));
  } finally {
    for (const server of servers) await server.close();
  }
}

/** Returns the CPU time that each server needs for one operation. */
async function measureEach(servers: readonly Server[], count: number, operate: Operation): Promise<number[]> {
  const turnSize = Math.min(count, TURN_SIZE);
  const work = async (server: Server, worker: number) => {
    for (let done = 0; done < turnSize / CONCURRENCY; done += 1)
      if ((await operate(server, worker)) === undefined)
        throw new Error('the server has closed a connection');
  };
  const beforeMs = servers.map((server) => server.readCpuMs());
  for (let done = 0; done < count; done += turnSize)
    for (const server of servers)
      await Promise.all(Array.from({ length: CONCURRENCY }, (_, worker) => work(server, worker)));
  return servers.map((server, index) => (server.readCpuMs() - (beforeMs[index] as number)) / count);
}

async function startServer({ launch, client }: Contender) {
  const ensemble = await startEnsemble({ size: 1, launch });
  const [member] = ensemble.members;
  const address = { host: member.host, port: client?.port ?? member.port };
  const context = createClientContext(client?.credentials.tls);
  const connections: PacketConnection[] = [];
  try {
    await ensemble.waitUntilServing({ timeoutMs: 60_000 });
    await poll(() => isListening(address.host, address.port), { timeoutMs: 60_000 });
  } catch (error) {
    await ensemble.close();
    throw error;
  }
  return {
    connect() {
      const connection = new PacketConnection(address, context, getClientAddress(connections.length));
      connections.push(connection);
      return connection.openSession(40_000);
    },
    getConnection: (worker: number) => connections.at(-1 - worker) as PacketConnection,
    /** Includes the supervisor, which passes on the log. */
    readCpuMs: () => member.processes().reduce((sum, { pid }) => sum + readProcessCpuMs(pid), 0),
    async close() {
      for (const { socket } of connections) socket.destroy();
      await ensemble.close();
    },
  };
}

function readProcessCpuMs(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ');
  return (Number(fields[11]) + Number(fields[12])) * CLOCK_TICK_MS;
}
