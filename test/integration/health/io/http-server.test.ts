import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import { startHealthServer } from '../../../../src/health/io/http-server.ts';
import type { HealthResponse } from '../../../../src/health/routes.ts';
import {
  CONNECTION_CLOSE,
  formatRequest,
  get,
  OK_RESPONSE,
  openConnection,
  PENDING_RESPONSE,
  startTestServer,
} from './health-servers.ts';

describe('the health server', () => {
  it('the server sends the response of its request handler and adds a Server header', async () => {
    const { port } = await startTestServer();
    const response = await fetch(`http://127.0.0.1:${port}/`);
    expect(Object.fromEntries(response.headers)).toMatchObject({
      server: 'zk-entrypoint',
      'content-type': 'text/plain',
      'content-length': '5',
      'cache-control': 'no-store',
    });
    expect(await response.text()).toBe('fine\n');
  });

  it('the server responds to HEAD without a body', async () => {
    const { port } = await startTestServer();
    expect(await openConnection(port, formatRequest('HEAD /', CONNECTION_CLOSE)).received).toMatch(
      /Content-Length: 5\r\n[\s\S]*\r\n\r\n$/,
    );
  });

  it('the server handles one request per connection and then closes it', async () => {
    const { port } = await startTestServer();
    const response = await openConnection(port, formatRequest('GET /') + formatRequest('GET /')).received;
    expect(response.match(/fine\n/g)).toHaveLength(1);
    expect(response).toContain('\r\nConnection: close\r\n');
  });

  it('the server passes only the method and the URL to the handler', async () => {
    const requests: unknown[] = [];
    const { port } = await startTestServer({
      handleRequest: async (incoming) => {
        requests.push(incoming);
        return OK_RESPONSE;
      },
    });
    await openConnection(port, formatRequest('OPTIONS /x?y', 'Cookie: z', CONNECTION_CLOSE)).received;
    expect(requests).toEqual([{ method: 'OPTIONS', url: '/x?y', remoteAddress: '127.0.0.1' }]);
  });

  it.each([
    [
      'throws',
      () => {
        throw new Error('secret');
      },
      500,
    ],
    ['rejects', () => Promise.reject(new Error('secret')), 500],
  ])(
    'the server responds with HTTP 500 and hides the error message if its request handler fails (case: the handler %s)',
    async (_case, handleRequest, status) => {
      const { port } = await startTestServer({ handleRequest });
      const response = await get(port);
      expect(response.status).toBe(status);
      expect(response.body).not.toContain('secret');
    },
  );

  it('the server closes the connection if its request handler never responds', async () => {
    const { port } = await startTestServer({ handleRequest: () => PENDING_RESPONSE, responseTimeoutMs: 50 });
    expect(await openConnection(port, formatRequest('GET /livez')).received).toBe('');
  });
});

describe('starting the health server', () => {
  it('starting the server fails with EADDRINUSE if the port is in use', async () => {
    const { port } = await startTestServer();
    const second = startHealthServer({ address: '127.0.0.1', port, handleRequest: async () => OK_RESPONSE });
    await expect(second).rejects.toMatchObject({ code: 'EADDRINUSE' });
  });

  it('starting the server fails with EADDRNOTAVAIL if the address is not local', async () => {
    const elsewhere = startHealthServer({
      address: '192.0.2.1',
      port: 0,
      handleRequest: async () => OK_RESPONSE,
    });
    await expect(elsewhere).rejects.toMatchObject({ code: 'EADDRNOTAVAIL' });
  });
});

describe('the health server at its connection limit', () => {
  it('the server closes the oldest idle connections, but keeps those with a request in progress', async () => {
    let requestCount = 0;
    const pendingResponse = Promise.withResolvers<HealthResponse>();
    const handleRequest = () => {
      requestCount += 1;
      return pendingResponse.promise;
    };
    const { port } = await startTestServer({ maxConnections: 3, handleRequest });
    const inProgress = openConnection(port, formatRequest('GET /'));
    await expect.poll(() => requestCount).toBe(1);
    const idle = [];
    for (let count = 0; count < 4; count += 1) {
      const connection = openConnection(port);
      await once(connection.socket, 'connect');
      idle.push(connection);
    }
    expect(await Promise.all([idle[0]?.received, idle[1]?.received])).toEqual(['', '']);
    expect(idle.slice(2).map(({ socket }) => socket.destroyed)).toEqual([false, false]);
    pendingResponse.resolve(OK_RESPONSE);
    expect(await inProgress.received).toContain('fine');
  });
});
