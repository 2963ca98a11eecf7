import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { HealthConnection, type HealthConnectionOptions } from './http-connection.ts';

export interface HealthServerOptions extends HealthConnectionOptions {
  /** The listen address. If it is undefined, the server listens on all IPv4 and IPv6 addresses. */
  readonly address: string | undefined;
  readonly port: number;
  readonly maxConnections?: number;
}

/**
 * Starts the HTTP server on the health port. Rejects with the system error if the server cannot listen. Errors that
 * occur after the server has started listening are ignored.
 */
export async function startHealthServer(options: HealthServerOptions) {
  const { port, address, maxConnections = 1_024 } = options;
  const connections = new Set<HealthConnection>();
  // `allowHalfOpen` lets a client close its sending side and still receive the response.
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    // At the connection limit, close an existing connection instead of rejecting the new one, so that a flood of
    // connections cannot lock out the kubelet's probes. Choose the oldest connection whose request is not being
    // handled, or else the oldest of all.
    if (connections.size >= maxConnections) {
      const connectionsOldestFirst = [...connections];
      const connectionToClose =
        connectionsOldestFirst.find(({ isHandlingRequest }) => !isHandlingRequest) ??
        (connectionsOldestFirst[0] as HealthConnection);
      connections.delete(connectionToClose);
      connectionToClose.drop();
    }
    const connection = new HealthConnection(socket, options);
    connections.add(connection);
    socket.on('close', () => connections.delete(connection));
  });
  server.on('error', () => undefined);
  server.listen({ port, ...(address === undefined ? {} : { host: address }) });
  await once(server, 'listening');
  return { port: (server.address() as AddressInfo).port, close: () => void server.close() };
}
