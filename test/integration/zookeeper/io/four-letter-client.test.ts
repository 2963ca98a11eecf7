import { createServer as createHttpServer } from 'node:http';
import { connect } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { evaluateRuok } from '../../../../src/zookeeper/four-letter/responses.ts';
import { fetchMntr, sendFourLetterCommand } from '../../../../src/zookeeper/io/four-letter-client.ts';
import {
  findClosedPort,
  listenForTest,
  startRespondingServer,
  startTcpServer,
  type TestServer,
} from '../../../support/tcp-servers.ts';
import { readRecordedResponse } from '../../../unit/health/recorded-responses.ts';

/**
 * A short timeout for the tests that expect a command to time out. All other tests use LONG_TIMEOUT_MS, so that they
 * also pass on a busy machine.
 */
const TIMEOUT_MS = 150;
const LONG_TIMEOUT_MS = 60_000;

function sendCommand(
  port: number,
  { word: command = 'ruok', timeoutMs = LONG_TIMEOUT_MS, maxBytes = 1_024, host = '127.0.0.1' } = {},
) {
  return sendFourLetterCommand({ host, port, command, timeoutMs, maxBytes });
}

/** Returns the active TCP sockets and listeners of this process. */
function activeSockets(): string[] {
  return process
    .getActiveResourcesInfo()
    .filter((name) => name.startsWith('TCPSocket') || name.startsWith('TCPServer'));
}

/** Counts the client's sockets, leaving out the test server's listener and the server's side of each connection. */
function countClientSockets(server: TestServer): number {
  return activeSockets().length - socketsBefore - 1 - server.openConnections;
}

/** Waits until the client has closed all its sockets. */
function expectNoClientSockets(server: TestServer): Promise<void> {
  return expect.poll(() => countClientSockets(server), { interval: 5 }).toBeLessThanOrEqual(0);
}

let socketsBefore: number;
beforeEach(() => {
  socketsBefore = activeSockets().length;
});
afterEach(async () => {
  await expect.poll(() => activeSockets().length, { interval: 5 }).toBeLessThanOrEqual(socketsBefore);
});

const loopback = { host: '127.0.0.1', timeoutMs: LONG_TIMEOUT_MS };

it('the per-namespace metrics in ZooKeeper’s mntr response are dropped only if the response exceeds the size limit', async () => {
  const namespaces = Array.from({ length: 5_000 }, (_, index) => `zk_sum_é${index}_write_per_namespace\t1\n`);
  const text = `zk_version\té\n${namespaces.join('')}zk_znode_count\t7\n`;
  await using server = await startRespondingServer(() => text);
  const shortened = await fetchMntr({ ...loopback, port: server.port, maxBytes: 1_024 });
  expect(shortened).toMatchObject({
    kind: 'answer',
    text: 'zk_version\té\nzk_znode_count\t7\n',
    shortened: true,
  });
  const complete = await fetchMntr({ ...loopback, port: server.port, maxBytes: 1_048_576 });
  expect(complete).toMatchObject({ kind: 'answer', text });
  expect(complete).not.toHaveProperty('shortened');
});

type FailureCase = [what: string, server: () => Promise<TestServer>, kind: string, message: string];

const failureCases: FailureCase[] = [
  [
    'closes without sending anything',
    () => startTcpServer((socket) => socket.end()),
    'empty',
    'closed without a complete response',
  ],
  [
    'accepts the connection and never responds',
    () => startTcpServer(() => undefined),
    'timeout',
    'paused or frozen',
  ],
  ['sends one byte at a time', () => startTcpServer(drip), 'timeout', 'paused or frozen'],
  ['sends a megabyte', () => startRespondingServer(() => 'x'.repeat(1_048_576)), 'too-long', 'longer than'],
  [
    'resets the connection',
    () => startTcpServer((socket) => socket.once('data', () => socket.resetAndDestroy())),
    'reset',
    'closed without a complete response',
  ],
  [
    'resets the connection mid-response',
    () => startTcpServer(resetMidResponse),
    'reset',
    'closed without a complete response',
  ],
  [
    'sends half a response',
    () => startRespondingServer(() => 'im'),
    'answer',
    'closed without a complete response',
  ],
  [
    'sends imok with trailing bytes',
    () => startRespondingServer(() => 'imok\n'),
    'answer',
    'instead of imok',
  ],
  [
    'has not whitelisted ruok',
    () => startRespondingServer(() => readRecordedResponse('3.9.6-refused-ruok')),
    'answer',
    'ZK_4LW_WHITELIST',
  ],
  ['speaks only TLS', () => listenForTest(createTlsServer()), 'empty', 'requires TLS'],
  ['speaks HTTP', () => listenForTest(createHttpServer()), 'answer', 'an HTTP server'],
];

function drip(socket: Parameters<Parameters<typeof startTcpServer>[0]>[0]): void {
  const timer = setInterval(() => socket.write('i'), TIMEOUT_MS / 3);
  socket.on('close', () => clearInterval(timer));
}

function resetMidResponse(socket: Parameters<Parameters<typeof startTcpServer>[0]>[0]): void {
  socket.once('data', () => socket.write('im', () => setTimeout(() => socket.resetAndDestroy(), 20)));
}

describe('checking ZooKeeper with the ruok command', () => {
  it.each(failureCases)(
    'a failed ruok check names the cause and leaks no socket (case: the server %s)',
    async (_what, start, kind, message) => {
      await using server = await start();
      const result = await sendCommand(server.port, {
        timeoutMs: kind === 'timeout' ? TIMEOUT_MS : LONG_TIMEOUT_MS,
      });
      expect(result).toMatchObject({ kind });
      expect(evaluateRuok(result)).toMatchObject({ ok: false, message: expect.stringContaining(message) });
      await expectNoClientSockets(server);
    },
  );

  it('the ruok check reports that nothing listens if the port is closed', async () => {
    expect(evaluateRuok(await sendCommand(await findClosedPort()))).toHaveProperty(
      'message',
      expect.stringContaining('nothing listens'),
    );
  });

  it('the ruok check succeeds if the server sends imok and closes the connection', async () => {
    await using server = await startRespondingServer((word) => (word === 'ruok' ? 'imok' : undefined));
    expect(evaluateRuok(await sendCommand(server.port))).toEqual({ ok: true });
    expect(server.acceptedConnections).toBe(1);
  });

  it('the ruok check succeeds if the server sends imok and keeps the connection open', async () => {
    await using server = await startTcpServer((socket) => socket.once('data', () => socket.write('imok')));
    expect(evaluateRuok(await sendCommand(server.port))).toEqual({ ok: true });
    await expectNoClientSockets(server);
  });

  it('the ruok check succeeds if the server responds only after the client has closed its sending side of the connection', async () => {
    await using server = await startTcpServer((socket) =>
      socket.resume().on('end', () => socket.end('imok')),
    );
    // The client closes its sending side after half of the timeout, so this test takes one second.
    expect(evaluateRuok(await sendCommand(server.port, { timeoutMs: 2_000 }))).toEqual({ ok: true });
  });
});

describe('reading the response to a four-letter command', () => {
  const mntr = readRecordedResponse('3.8.0-leader-mntr');

  it('a long response is read completely if it arrives in pieces and the connection stays open', async () => {
    await using server = await startTcpServer((socket) => {
      socket.write(mntr.slice(0, 9_000), () => setTimeout(() => socket.write(mntr.slice(9_000)), 20));
    });
    const result = await sendCommand(server.port, { word: 'mntr', maxBytes: 1_048_576 });
    expect(result).toMatchObject({ kind: 'answer', text: mntr });
  });
});

it('negative control: the socket leak detection of these tests notices a socket that is still open', async () => {
  await using server = await startTcpServer(() => undefined);
  expect(countClientSockets(server)).toBe(0);
  const socket = connect(server.port, '127.0.0.1');
  try {
    await expect.poll(() => server.openConnections, { interval: 5 }).toBe(1);
    expect(countClientSockets(server)).toBe(1);
  } finally {
    socket.destroy();
  }
  await expectNoClientSockets(server);
});
