import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { servesStatusOnClientPort } from '../config/health-port.ts';
import type { Settings } from '../config/settings/table.ts';
import { getPlaintextAddress } from '../config/settings/tls.ts';
import { HealthConnection, type HealthConnectionOptions } from '../health/io/http-connection.ts';
import { createTextResponse, matchRoute } from '../health/routes.ts';
import { PLACEHOLDER_RESPONSE } from '../zookeeper/io/four-letter-client.ts';

const MAX_CONNECTIONS = 256;
const REQUEST_TIMEOUT_MS = 3_000;

type RequestHandler = HealthConnectionOptions['handleRequest'];

/** A temporary listener that takes the place of ZooKeeper on the client port. */
export interface ClientPortStandIn {
  /** Frees the port for the JVM. */
  close(): Promise<void>;
}

/**
 * Opens a temporary listener on the client port while a member without data waits for its peers. The listener answers
 * `ruok`, so that Docker health checks pass. It also serves /status, because a peer that cannot reach the health port
 * needs that status to decide whether to bootstrap. Returns undefined if the port cannot be opened; ZooKeeper reports
 * the cause later.
 */
export async function startClientPortStandIn(
  settings: Settings,
  handleAnyRequest: RequestHandler,
): Promise<ClientPortStandIn | undefined> {
  const handleRequest: RequestHandler = async (request) =>
    matchRoute(request.url) === '/status'
      ? handleAnyRequest(request)
      : createTextResponse(404, 'this port serves only /status\n');
  const sockets = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.add(socket);
    const requestTimer = setTimeout(() => socket.destroy(), REQUEST_TIMEOUT_MS);
    socket.on('error', () => undefined);
    socket.on('close', () => {
      sockets.delete(socket);
      clearTimeout(requestTimer);
    });
    const closeWithoutResponse = () => socket.end();
    socket.on('end', closeWithoutResponse);
    socket.once('data', (chunk: Buffer) => {
      const command = chunk.toString('latin1', 0, 4);
      if (command === 'GET ' && servesStatusOnClientPort(settings)) {
        socket.off('end', closeWithoutResponse);
        new HealthConnection(socket, { handleRequest });
        socket.emit('data', chunk);
      } else if (/^[a-z]{4}$/.test(command)) {
        socket.end(command === 'ruok' ? 'imok' : PLACEHOLDER_RESPONSE);
      } else {
        socket.destroy();
      }
    });
  });
  server.maxConnections = MAX_CONNECTIONS;
  server.on('error', () => undefined);
  const address = getPlaintextAddress(settings);
  server.listen({ port: settings.clientPort, ...(address === undefined ? {} : { host: address }) });
  if (!(await once(server, 'listening').catch(() => false))) return undefined;
  return {
    async close() {
      server.close();
      for (const socket of sockets) socket.destroy();
      await once(server, 'close');
    },
  };
}
