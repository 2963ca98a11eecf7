/** Measures the CPU time that a server spends on a TLS connection. */
import { readFileSync } from 'node:fs';
import { isListening } from '../../src/platform/network/is-listening.ts';
import { startEnsemble } from '../support/local-ensemble/ensemble.ts';
import { poll } from '../support/poll.ts';
import { createClientContext, getClientAddress, PacketConnection } from '../support/session-swarm.ts';
import type { Contender } from './reconnect-servers.ts';

export const BATCH_SIZE = 500;
const CONCURRENCY = 10;
/** The unit of /proc/PID/stat, which unlike the figures of each thread includes the threads that have ended. */
const CLOCK_TICK_MS = 10;

export type ConnectionCost = Record<'firstBatchMs' | 'secondBatchMs' | 'thirdBatchMs', number>;

type Server = Awaited<ReturnType<typeof startServer>>;

export async function measureConnectionCost(contender: Contender): Promise<ConnectionCost> {
  const server = await startServer(contender);
  try {
    const firstBatchMs = await measureBatch(server);
    const secondBatchMs = await measureBatch(server);
    return { firstBatchMs, secondBatchMs, thirdBatchMs: await measureBatch(server) };
  } finally {
    await server.close();
  }
}

/** Returns the CPU time for one connection. */
async function measureBatch(server: Server): Promise<number> {
  const work = async () => {
    for (let done = 0; done < BATCH_SIZE / CONCURRENCY; done += 1)
      if ((await server.connect()) === undefined) throw new Error('the server has closed a connection');
  };
  const beforeMs = server.readCpuMs();
  await Promise.all(Array.from({ length: CONCURRENCY }, work));
  return (server.readCpuMs() - beforeMs) / BATCH_SIZE;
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
