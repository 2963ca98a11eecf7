import { once } from 'node:events';
import { createServer, type Server } from 'node:net';

/** A block of ports that is reserved for the caller. */
export interface ReservedPortBlock {
  /** The requested number of free ports. */
  readonly ports: readonly number[];
  release(): void;
}

/**
 * All reserved ports are below the ephemeral port range (ip_local_port_range, from 32768). In that range, an
 * outgoing connection could take a member's port while the member restarts. The ports are also below the
 * Kubernetes NodePort range, which starts at 30000.
 */
const FIRST_PORT = 20_000;
const PORTS_PER_BLOCK = 32;
export const MAX_PORTS_PER_BLOCK = PORTS_PER_BLOCK - 1;
const PORT_BLOCK_COUNT = 300;
const MAX_RESERVATION_ATTEMPTS = 50;

/**
 * Reserves a random block of free ports on 127.0.0.1. This process listens on the first port of the block
 * until `release` is called, so concurrent tests never choose the same block.
 * @throws if no attempt finds a free block.
 */
export async function reservePortBlock(portCount: number): Promise<ReservedPortBlock> {
  if (portCount > MAX_PORTS_PER_BLOCK)
    throw new RangeError(`cannot reserve ${portCount} ports: the maximum is ${MAX_PORTS_PER_BLOCK}`);
  for (let attempt = 0; attempt < MAX_RESERVATION_ATTEMPTS; attempt++) {
    const firstPortOfBlock = FIRST_PORT + PORTS_PER_BLOCK * Math.floor(Math.random() * PORT_BLOCK_COUNT);
    const reservationServer = await tryListen(firstPortOfBlock);
    if (reservationServer === undefined) continue;
    const ports = Array.from({ length: portCount }, (_, index) => firstPortOfBlock + 1 + index);
    if (await areAllPortsFree(ports)) return { ports, release: () => void reservationServer.close() };
    reservationServer.close();
  }
  throw new Error(`could not find ${portCount} consecutive free ports above ${FIRST_PORT}`);
}

async function areAllPortsFree(ports: readonly number[]): Promise<boolean> {
  const servers = await Promise.all(ports.map(tryListen));
  await Promise.all(servers.map((server) => server && once(server.close(), 'close')));
  return servers.every((server) => server !== undefined);
}

/** Listens on a port without keeping the process alive. Returns undefined if the port is in use. */
async function tryListen(port: number): Promise<Server | undefined> {
  const server = createServer().unref();
  try {
    await once(server.listen({ port, host: '127.0.0.1' }), 'listening');
    return server;
  } catch {
    return undefined;
  }
}
