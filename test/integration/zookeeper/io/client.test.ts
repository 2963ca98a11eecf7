import { createServer, type Socket } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { describe, expect, it } from 'vitest';
import { connectToMember } from '../../../../src/zookeeper/io/client.ts';
import { CA_EXTENSION, createOpensslWorkspace } from '../../../support/openssl.ts';
import { findClosedPort, listenForTest } from '../../../support/tcp-servers.ts';
import { connectResponseFrame as connectResponse, replyFrame } from './frames.ts';

const { issue, text } = createOpensslWorkspace();

type Behavior = (socket: Socket) => unknown;

/** Starts a server that applies `behavior` to each connection. */
const startServer = (behavior: Behavior, host = '127.0.0.1') =>
  listenForTest(
    createServer((socket) => {
      socket.resume();
      behavior(socket);
    }),
    { host, port: 0 },
  );

const replyWith = (xid: number, code: number) => (socket: Socket) => socket.write(replyFrame(xid, code));

/**
 * Starts a fake ZooKeeper server that accepts the client's session request and then calls `behavior` for each later
 * request.
 */
const startSessionServer = (behavior: Behavior, host?: string) =>
  startServer(
    (socket) =>
      socket.once('data', () => {
        socket.write(connectResponse());
        socket.on('data', () => behavior(socket));
      }),
    host,
  );

const staySilent = () => undefined;
const speakHttp: Behavior = (socket) => socket.write('HTTP/1.1 400 Bad Request\r\n\r\n');

describe('connecting to a server that does not establish a ZooKeeper session', () => {
  it.each<[string, Behavior, string]>([
    ['sends nothing', staySilent, 'within 300 ms'],
    ['closes the connection', (socket) => socket.end(), 'closed the connection'],
    ['speaks HTTP', speakHttp, 'not valid in the ZooKeeper protocol'],
    [
      'sends a negative length',
      (socket) => socket.write(Buffer.alloc(9, 255)),
      'not valid in the ZooKeeper protocol',
    ],
    [
      'sends an empty frame',
      (socket) => socket.write(Buffer.alloc(4)),
      'not valid in the ZooKeeper protocol',
    ],
    [
      'sends a frame that is too short',
      (socket) => socket.write(Buffer.from([0, 0, 0, 3, 0, 0, 0])),
      'not valid in the ZooKeeper protocol',
    ],
    [
      'stops in the middle of a frame',
      (socket) => socket.write(connectResponse().subarray(0, 9)),
      'within 300 ms',
    ],
  ])(
    'the connection attempt fails, closes its socket and is not retried (case: the server %s)',
    async (_, behavior, message) => {
      await using server = await startServer(behavior);
      const timeoutMs = message.startsWith('within') ? 300 : 60_000;
      const outcome = await connectToMember({ host: '127.0.0.1', port: server.port, timeoutMs });
      expect(outcome).toMatchObject({ kind: 'failed', message: expect.stringContaining(message) });
      await expect.poll(() => server.openConnections).toBe(0);
      expect(server.acceptedConnections).toBe(1);
    },
  );

  it('the connection attempt fails immediately if nothing listens on the port', async () => {
    const outcome = await connectToMember({
      host: '127.0.0.1',
      port: await findClosedPort(),
      timeoutMs: 20_000,
    });
    expect(outcome).toMatchObject({
      kind: 'failed',
      reason: 'lost',
      message: expect.stringContaining('ECONNREFUSED'),
    });
  });
});

describe('a ZooKeeper client session', () => {
  it('a TLS connection succeeds if the client trusts only the intermediate CA and not the root CA, as in Java', async () => {
    issue('root', { extensions: [CA_EXTENSION] });
    issue('middle', { issuer: 'root', extensions: [CA_EXTENSION] });
    issue('member', { issuer: 'middle', extensions: ['subjectAltName=IP:127.0.0.1'] });
    const tls = { key: text('member.key'), cert: text('member.crt'), ca: text('middle.crt') };
    const server = createTlsServer(tls, (socket) =>
      socket.once('data', () => socket.write(connectResponse())),
    );
    await using member = await listenForTest(server, { host: '127.0.0.1', port: 0 });
    const options = { host: '127.0.0.1', port: member.port, timeoutMs: 60_000, credentials: { tls } };
    const session = await connectToMember(options);
    expect(session).toMatchObject({ kind: 'connected' });
    if (session.kind === 'connected') await session.close();
  });

  it.each(['127.0.0.1', '::1'])(
    'a session connects over IPv4 or IPv6, and leaves no socket open after it is closed (address: %s)',
    async (host) => {
      await using server = await startSessionServer((socket) => socket.end(), host);
      const session = await connectToMember({ host, port: server.port, timeoutMs: 60_000 });
      expect(session.kind).toBe('connected');
      if (session.kind === 'connected') await session.close();
      await expect.poll(() => server.openConnections).toBe(0);
    },
  );

  it.each<[string, Behavior, string]>([
    ['stops responding', staySilent, 'timeout'],
    ['closes the connection', (socket) => socket.destroy(), 'lost'],
    ['denies access', replyWith(1, -102), 'not-allowed'],
    ['has no such znode', replyWith(1, -101), 'no-node'],
    ['requires authentication', replyWith(1, -124), 'not-allowed'],
    ['sends an unknown error code', replyWith(1, -999), 'other'],
    ['responds to another request', replyWith(7, 0), 'other'],
    ['sends a truncated response', replyWith(1, 0), 'other'],
  ])(
    'a failed request returns the reason for the failure and leaks no socket (case: the server %s)',
    async (_, behavior, reason) => {
      await using server = await startSessionServer(behavior);
      const timeoutMs = reason === 'timeout' ? 1_000 : 60_000;
      const session = await connectToMember({ host: '127.0.0.1', port: server.port, timeoutMs });
      if (session.kind === 'failed') throw new Error(session.message);
      expect(await session.get('/hello')).toMatchObject({ kind: 'failed', reason });
      expect(await session.get('hello')).toMatchObject({ kind: 'failed' });
      await session.close();
      await expect.poll(() => server.openConnections).toBe(0);
    },
  );
});

describe('an idle ZooKeeper client session', () => {
  it('an idle session is kept alive with pings', async () => {
    const requests: number[] = [];
    await using server = await startServer((socket) =>
      socket.once('data', () => {
        socket.write(connectResponse(30));
        // Record the operation code of each request, which is at byte 8, after the length and the xid. The code of a
        // ping is 11.
        socket.on('data', (request: Buffer) => requests.push(request.readInt32BE(8)));
      }),
    );
    const session = await connectToMember({ host: '127.0.0.1', port: server.port, timeoutMs: 2_000 });
    await expect.poll(() => requests.slice(0, 2)).toEqual([11, 11]);
    if (session.kind === 'connected') await session.close();
  });
});
