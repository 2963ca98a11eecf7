import { readdirSync, readlinkSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { formatRequest, get, OK_RESPONSE, openConnection, startTestServer } from './health-servers.ts';

/** Opens a connection to the server and sends `data`, but never reads the response. */
function connectWithoutReading(port: number, data: string): Socket {
  const socket = connect(port, '127.0.0.1').on('error', () => undefined);
  onTestFinished(() => void socket.destroy());
  socket.pause();
  socket.write(data);
  return socket;
}

/**
 * A response body that is larger than the kernel's socket buffers, so that the server cannot finish sending it unless
 * the client reads.
 */
const LARGE_BODY = 'x'.repeat(12_000_000);

/** Counts the open sockets of this process, including any that Node has leaked. */
const countOpenSockets = () =>
  readdirSync('/proc/self/fd').filter((name) => tryReadLink(`/proc/self/fd/${name}`).startsWith('socket:'))
    .length;

/**
 * Starts a health server that delays each response by 100 ms, so that all data from the client arrives before the
 * response is sent.
 */
async function startSlowServer(body: string) {
  let requestCount = 0;
  const handleRequest = async () => {
    requestCount += 1;
    await new Promise((resolve) => setTimeout(resolve, 100));
    return { ...OK_RESPONSE, body };
  };
  return {
    ...(await startTestServer({ handleRequest, responseTimeoutMs: 500 })),
    countRequests: () => requestCount,
  };
}

function tryReadLink(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return '';
  }
}

describe('the health server with an abusive client', () => {
  it('if a client sends many requests on one connection and never reads the responses, the server handles only the first request', async () => {
    let requestCount = 0;
    const { port } = await startTestServer({
      handleRequest: async () => {
        requestCount += 1;
        return OK_RESPONSE;
      },
    });
    for (let count = 0; count < 10; count += 1)
      connectWithoutReading(port, formatRequest('GET /livez').repeat(12_000));
    await expect.poll(() => requestCount).toBe(10);
    expect(await get(port)).toMatchObject({ status: 200 });
    expect(requestCount).toBe(11);
  });

  it('the server disconnects a client that never reads a large response', async () => {
    const { port, countRequests } = await startSlowServer(LARGE_BODY);
    const before = countOpenSockets();
    const clients = Array.from({ length: 10 }, () =>
      connectWithoutReading(port, formatRequest('GET /metrics')),
    );
    await expect.poll(countRequests).toBe(clients.length);
    // The clients and the server both run in this process. Once the server has closed its side of each connection, only
    // the sockets of the clients remain open.
    await expect.poll(countOpenSockets).toBeLessThanOrEqual(before + clients.length);
  });
});

describe('the health server with an unusual but valid client', () => {
  it('the server responds to a client that closes its sending side of the connection after the request', async () => {
    const { port } = await startTestServer();
    const { socket, received } = openConnection(port);
    socket.end(formatRequest('GET /'));
    expect(await received).toContain('fine');
  });

  it('the server sends its complete response even if the request has a body of 100 kB', async () => {
    const { port } = await startTestServer();
    const { received } = openConnection(
      port,
      formatRequest('POST /', 'Content-Length: 100000') + 'x'.repeat(100_000),
    );
    expect(await received).toMatch(/^HTTP\/1.1 200 [\s\S]*fine\n$/);
  });
});
