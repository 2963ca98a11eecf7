import { connect, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';
import { type HealthServerOptions, startHealthServer } from '../../../../src/health/io/http-server.ts';
import type { HealthResponse } from '../../../../src/health/routes.ts';

/** The default response of a test server. */
export const OK_RESPONSE: HealthResponse = { status: 200, contentType: 'text/plain', body: 'fine\n' };
/** A promise that never resolves, which simulates a request handler that hangs. */
export const PENDING_RESPONSE = new Promise<HealthResponse>(() => undefined);

/** Starts a health server on loopback, and closes it when the test finishes. */
export async function startTestServer(options: Partial<HealthServerOptions> = {}) {
  const server = await startHealthServer({
    address: '127.0.0.1',
    port: 0,
    handleRequest: async () => OK_RESPONSE,
    ...options,
  });
  onTestFinished(() => server.close());
  return server;
}

/**
 * Opens a connection and sends `data`. `received` resolves to everything that the server sent before the connection
 * closed.
 */
export function openConnection(port: number, data = ''): { socket: Socket; received: Promise<string> } {
  const socket = connect(port, '127.0.0.1');
  onTestFinished(() => void socket.destroy());
  let text = '';
  const received = new Promise<string>((resolve) => {
    socket.on('data', (chunk) => {
      text += chunk;
    });
    socket.on('error', () => undefined);
    socket.on('close', () => resolve(text));
  });
  socket.write(data);
  return { socket, received };
}

/** Formats the request line and the headers of an HTTP request. */
export function formatRequest(head: string, ...headers: string[]): string {
  return [`${head} HTTP/1.1`, 'Host: x', ...headers, '', ''].join('\r\n');
}

export const CONNECTION_CLOSE = 'Connection: close';

/** Sends a GET request with `Connection: close`, as a kubelet probe does, and returns the status and the body. */
export async function get(port: number, path = '/livez'): Promise<{ status: number; body: string }> {
  const response = await fetch(`http://127.0.0.1:${port}${path}`, { headers: { connection: 'close' } });
  return { status: response.status, body: await response.text() };
}
