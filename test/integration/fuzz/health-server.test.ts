import { connect } from 'node:net';
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { startHealthServer } from '../../../src/health/io/http-server.ts';
import { createHealthHandler } from '../../../src/health/request-handler.ts';
import { RequestCounters } from '../../../src/health/supervisor-state.ts';
import { seed } from '../../support/seed.ts';
import { createCommandResult, SERVING_SUPERVISOR } from '../../unit/health/route-input.ts';
import { measureHeapBytes, RUNS } from './harness.ts';
import { bytesLike } from './inputs.ts';

const CONCURRENCY = 50;
/**
 * If a connection stays idle for this long, the server is considered to hang. The timeout is generous because the
 * test machine may be busy.
 */
const HANG_TIMEOUT_MS = 60_000;

const requests = [
  'GET /livez HTTP/1.1\r\nHost: x\r\n\r\n',
  'GET /metrics HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\nGET /readyz HTTP/1.0\r\n\r\n',
  'POST /status HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\n\r\n',
  'HEAD /startupz?verbose HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 9\r\n\r\nabc',
];
const tokens = [
  'GET ',
  'HEAD ',
  'POST ',
  '/livez',
  '/status',
  ' HTTP/1.1',
  '\r\n',
  'Host: x',
  ': ',
  'Content-Length: 5',
  '\r\n\r\n',
  'Upgrade: h2c',
  'Connection: upgrade',
  'Transfer-Encoding: chunked',
  '?',
  '%00',
  '\n',
];

/** Starts a real health server with a fake ZooKeeper that responds immediately. */
async function startTestServer() {
  const queryZooKeeper = async () => createCommandResult('imok');
  const sources = {
    getSupervisorState: () => SERVING_SUPERVISOR,
    queryZooKeeper,
    counters: new RequestCounters(),
    clock: () => performance.now(),
  };
  const server = await startHealthServer({
    address: '127.0.0.1',
    port: 0,
    handleRequest: createHealthHandler(sources),
    requestTimeoutMs: 500,
    responseTimeoutMs: 500,
  });
  onTestFinished(() => server.close());
  return server;
}

/**
 * Sends the bytes to the server in pieces, one piece per turn of the event loop. Returns everything that the server
 * sent before it closed the connection.
 */
function send(port: number, bytes: Buffer, splitPoints: readonly number[]): Promise<string> {
  const offsets = [0, ...splitPoints.map((point) => point % (bytes.length + 1)), bytes.length].toSorted(
    (a, b) => a - b,
  );
  return new Promise((resolve, reject) => {
    const socket = connect(port, '127.0.0.1');
    socket.setTimeout(HANG_TIMEOUT_MS, () => {
      reject(
        new Error(
          `the connection stayed open after ${JSON.stringify(bytes.toString('latin1'))}, split at ${splitPoints}`,
        ),
      );
      socket.destroy();
    });
    let received = '';
    socket.on('data', (chunk) => {
      received += chunk.toString('latin1');
    });
    socket.on('error', () => undefined);
    socket.on('close', () => resolve(received));
    const sendPiece = (index: number) => {
      if (index + 1 === offsets.length) return void socket.end();
      socket.write(bytes.subarray(offsets[index], offsets[index + 1]));
      setImmediate(() => sendPiece(index + 1));
    };
    socket.on('connect', () => sendPiece(0));
  });
}

const countSockets = () => process.getActiveResourcesInfo().filter((name) => /TCP/.test(name)).length;

it('when it receives random bytes, the health server sends an HTTP response or closes the connection, and leaks no memory or sockets', async () => {
  const { port } = await startTestServer();
  const inputs = fc.tuple(bytesLike(requests, tokens), fc.array(fc.nat(), { maxLength: 4 }));
  const fuzzServer = async (numRuns: number, from: number) => {
    const queue = await fc.sample(inputs, { numRuns, seed: seed + from });
    const worker = async () => {
      for (let input = queue.pop(); input !== undefined; input = queue.pop()) {
        const received = await send(port, ...input);
        if (received !== '') expect(received.slice(0, 9)).toBe('HTTP/1.1 ');
        expect(received).not.toContain('internal error');
      }
    };
    await Promise.all(Array.from({ length: CONCURRENCY }, worker));
  };
  await fuzzServer(200, 0);
  const before = { heap: measureHeapBytes(), socketCount: countSockets() };
  for (let sent = 0; sent < RUNS / 5; sent += 1_000) await fuzzServer(1_000, sent);
  await expect.poll(countSockets).toBeLessThanOrEqual(before.socketCount);
  expect(measureHeapBytes() - before.heap).toBeLessThan(4_000_000);
  const answer = await fetch(`http://127.0.0.1:${port}/livez`, { headers: { connection: 'close' } });
  expect(await answer.text()).toBe('ok\n');
});
