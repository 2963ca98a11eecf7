import type { Socket } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { formatRequest, get, openConnection, startTestServer } from './health-servers.ts';

const waitUntilClosed = (socket: Socket) => expect.poll(() => socket.closed).toBe(true);

describe('the health server with an unsupported or incomplete request', () => {
  it.each([
    ['with a body', `${formatRequest('POST /', 'Content-Length: 5')}hello`, /^HTTP\/1.1 200 /],
    ['with a chunked body', formatRequest('POST /', 'Transfer-Encoding: chunked'), /^HTTP\/1.1 200 /],
    [
      'with Expect: 100-continue',
      formatRequest('POST /', 'Content-Length: 5', 'Expect: 100-continue'),
      /^HTTP\/1.1 200 /,
    ],
    ['with oversized headers', formatRequest('GET /', `X: ${'x'.repeat(20_000)}`), /^HTTP\/1.1 431 |^$/],
    ['that is a TLS handshake', '\x16\x03\x01\x00\x04\x01\x00\x00\x00', /^HTTP\/1.1 400 |^$/],
    ['that is never completed', 'GET / HTTP/1.1\r\nHost: x\r\nX: ', /^HTTP\/1.1 408 |^$/],
    ['that is never sent', '', /^HTTP\/1.1 408 |^$/],
  ])(
    'the server closes the connection after at most one response, and keeps serving other clients (case: a request %s)',
    async (_case, data, expected) => {
      const { port } = await startTestServer({ requestTimeoutMs: 500 });
      const { socket, received } = openConnection(port, data);
      await waitUntilClosed(socket);
      const response = await received;
      expect(response).toMatch(expected);
      expect(response.match(/HTTP/g)?.length ?? 0).toBeLessThan(2);
      expect(await get(port)).toMatchObject({ status: 200 });
    },
  );

  it('the server disconnects a client that sends its request one byte at a time', async () => {
    const { port } = await startTestServer({ requestTimeoutMs: 100 });
    const { socket, received } = openConnection(port, 'GET / HTTP/1.1\r\nX: ');
    const timer = setInterval(() => socket.write('x'), 10);
    onTestFinished(() => clearInterval(timer));
    await waitUntilClosed(socket);
    expect(await received).not.toContain('fine');
  });
});
