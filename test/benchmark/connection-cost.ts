/** Measures the CPU time that a server spends on a TLS connection, and on a read and a write over an open one. */
import { readFileSync } from 'node:fs';
import { isListening } from '../../src/platform/network/is-listening.ts';
import { startEnsemble } from '../support/local-ensemble/ensemble.ts';
import { poll } from '../support/poll.ts';
import { createClientContext, getClientAddress, PacketConnection } from '../support/session-swarm.ts';
import type { Contender } from './reconnect-servers.ts';

export const BATCH_SIZE = 500;
const CONCURRENCY = 10;
const READS = 60_000;
const WRITES = 15_000;
/** The unit of /proc/PID/stat, which unlike the figures of each thread includes the threads that have ended. */
const CLOCK_TICK_MS = 10;

export type ConnectionCost = Record<'firstBatchMs' | 'thirdBatchMs' | 'readMs' | 'writeMs', number>;

/** Starts a single server. The figures include the supervisor, which passes on the log. */
export async function measureConnectionCost({ launch, client }: Contender): Promise<ConnectionCost> {
  const ensemble = await startEnsemble({ size: 1, launch });
  const [member] = ensemble.members;
  const server = { host: member.host, port: client?.port ?? member.port };
  const context = createClientContext(client?.credentials.tls);
  const connections: PacketConnection[] = [];
  const connect = async () => {
    const connection = new PacketConnection(server, context, getClientAddress(connections.length));
    connections.push(connection);
    return connection.openSession(40_000);
  };
  const readCpuMs = () => member.processes().reduce((sum, { pid }) => sum + readProcessCpuMs(pid), 0);
  const measureEach = async (count: number, operate: (worker: number) => Promise<Buffer | undefined>) => {
    const beforeMs = readCpuMs();
    const work = async (_: unknown, worker: number) => {
      for (let done = 0; done < count / CONCURRENCY; done += 1)
        if ((await operate(worker)) === undefined) throw new Error('the server has closed a connection');
    };
    await Promise.all(Array.from({ length: CONCURRENCY }, work));
    return (readCpuMs() - beforeMs) / count;
  };
  const getConnection = (worker: number) => connections.at(-1 - worker) as PacketConnection;
  const measureWarm = async (...args: Parameters<typeof measureEach>) => {
    await measureEach(...args);
    return measureEach(...args);
  };
  try {
    await ensemble.waitUntilServing({ timeoutMs: 60_000 });
    await poll(() => isListening(server.host, server.port), { timeoutMs: 60_000 });
    const firstBatchMs = await measureEach(BATCH_SIZE, connect);
    const thirdBatchMs = await measureWarm(BATCH_SIZE, connect);
    const readMs = await measureWarm(READS, (worker) => getConnection(worker).read('/'));
    const writeMs = await measureWarm(WRITES, (worker) => getConnection(worker).write('/', 'value'));
    return { firstBatchMs, thirdBatchMs, readMs, writeMs };
  } finally {
    for (const { socket } of connections) socket.destroy();
    await ensemble.close();
  }
}

function readProcessCpuMs(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ');
  return (Number(fields[11]) + Number(fields[12])) * CLOCK_TICK_MS;
}
