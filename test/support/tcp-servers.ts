import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import { MAX_PORTS_PER_BLOCK, reservePortBlock } from './local-ensemble/ports.ts';

/** A TCP server for a test. `await using` closes the server and all of its connections. */
export interface TestServer extends AsyncDisposable {
  readonly port: number;
  /** The number of connections accepted so far. */
  readonly acceptedConnections: number;
  /** The number of connections that are currently open. */
  readonly openConnections: number;
}

/** The address that a test server listens on. The default is a free loopback port. */
interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

const ANY_LOOPBACK_PORT: ListenAddress = { host: '127.0.0.1', port: 0 };

/**
 * A loopback address that only this test process uses. The `status` and `restore` commands also query port
 * 8090 on each member's address. With a shared address, they could reach a server of another test.
 */
export const UNIQUE_LOOPBACK_ADDRESS: ListenAddress = {
  host: `127.${200 + (process.pid % 50)}.${(process.pid >> 8) % 256}.9`,
  port: 0,
};

/** Starts listening with an existing server, and tracks its connections. */
export async function listenForTest(
  server: Server,
  { host, port }: ListenAddress = ANY_LOOPBACK_PORT,
): Promise<TestServer> {
  const openSockets = new Set<Socket>();
  let acceptedCount = 0;
  server.on('connection', (socket: Socket) => {
    acceptedCount += 1;
    openSockets.add(socket);
    socket.on('error', () => undefined);
    socket.on('close', () => openSockets.delete(socket));
  });
  await once(server.listen(port, host), 'listening');
  const address = server.address();
  if (typeof address !== 'object' || address === null) throw new Error('the server has no port');
  return {
    port: address.port,
    get acceptedConnections() {
      return acceptedCount;
    },
    get openConnections() {
      return openSockets.size;
    },
    [Symbol.asyncDispose]: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        for (const socket of openSockets) socket.destroy();
      }),
  };
}

/** Starts a server with a connection handler. Connections stay half-open after the client closes its side. */
export function startTcpServer(
  handleConnection: (socket: Socket) => void,
  listenAddress?: ListenAddress,
): Promise<TestServer> {
  return listenForTest(createServer({ allowHalfOpen: true }, handleConnection), listenAddress);
}

/** Starts a server that responds to the first packet and then closes the connection, as ZooKeeper does. */
export function startRespondingServer(
  respond: (command: string) => string | undefined,
  listenAddress?: ListenAddress,
): Promise<TestServer> {
  return startTcpServer((socket) => {
    socket.once('data', (command) => socket.end(respond(command.toString()) ?? ''));
  }, listenAddress);
}

const reservedPorts: number[] = [];

/**
 * Returns a loopback port on which nothing listens. It stays reserved until this process exits, so that neither another
 * test nor an outgoing connection can take it.
 */
export async function findClosedPort(): Promise<number> {
  if (reservedPorts.length === 0) reservedPorts.push(...(await reservePortBlock(MAX_PORTS_PER_BLOCK)).ports);
  return reservedPorts.pop() as number;
}
