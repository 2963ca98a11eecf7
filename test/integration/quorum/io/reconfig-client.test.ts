import type { Socket } from 'node:net';
import { describe, expect, it } from 'vitest';
import { fetchCommittedConfig, sendReconfig } from '../../../../src/quorum/io/reconfig-client.ts';
import { findClosedPort, startTcpServer } from '../../../support/tcp-servers.ts';
import { connectResponseFrame, replyFrame } from '../../zookeeper/io/frames.ts';

/**
 * Starts a fake ZooKeeper server that answers each request with the next entry of `replies`, and records the requests.
 */
async function startFakeServer(
  replies: readonly Buffer[],
  send: (socket: Socket, bytes: Buffer) => unknown = (socket, bytes) => socket.write(bytes),
) {
  const requests: Buffer[] = [];
  const server = await startTcpServer((socket) => {
    const remaining = [...replies];
    socket.on('data', (request: Buffer) => {
      requests.push(request);
      const nextReply = remaining.shift();
      if (nextReply === undefined) socket.end();
      else send(socket, nextReply);
    });
  });
  const options = { host: '127.0.0.1', port: server.port, timeoutMs: 60_000 };
  return { server, requests, options, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}

const CONFIG_TEXT = 'server.1=zk-0:2888:3888:participant\nversion=5';
const CONFIGURATION = expect.objectContaining({ version: 5n, members: [expect.objectContaining({ id: 1 })] });
const change = { members: ['server.3=zk-2:2888:3888:participant'], expectedVersion: 5n };

describe('the ZooKeeper client for dynamic reconfiguration', () => {
  it('the client sends a sync request and then reads the ensemble configuration, even if the replies arrive in fragments', async () => {
    const replies = [connectResponseFrame(), replyFrame(1, 0, '/'), replyFrame(2, 0, CONFIG_TEXT)];
    await using member = await startFakeServer(replies, (socket, bytes) => {
      socket.write(bytes.subarray(0, 7));
      setTimeout(() => socket.write(bytes.subarray(7)), 20);
    });
    expect(await fetchCommittedConfig(member.options)).toEqual({
      kind: 'done',
      configuration: CONFIGURATION,
    });
    // After the connect request, the client sends the opcodes for sync (9), getData (4) and closeSession (-11).
    await expect.poll(() => member.requests.length).toBe(4);
    expect(member.requests.slice(1).map((request) => request.readInt32BE(8))).toEqual([9, 4, -11]);
  });

  it('the client authenticates as the superuser before it sends a reconfig', async () => {
    await using member = await startFakeServer([
      connectResponseFrame(),
      replyFrame(-4, 0),
      replyFrame(1, 0, CONFIG_TEXT),
    ]);
    expect(await sendReconfig({ ...member.options, change, password: 'secret' })).toEqual({
      kind: 'done',
      configuration: CONFIGURATION,
    });
    expect(member.requests[1]?.toString('latin1')).toContain('super:secret');
  });

  it.each<[string, readonly Buffer[], object]>([
    [
      'another reconfig in progress',
      [connectResponseFrame(), replyFrame(-4, 0), replyFrame(1, -14)],
      { isRetryable: true, message: 'rejected the reconfig: another reconfig is in progress' },
    ],
    [
      'an unknown error code',
      [connectResponseFrame(), replyFrame(-4, -99)],
      { isRetryable: false, message: 'responded with error -99' },
    ],
    [
      'a refused session',
      [connectResponseFrame(0)],
      { isRetryable: true, message: 'did not grant a session' },
    ],
    [
      'a closed connection',
      [connectResponseFrame()],
      { isRetryable: true, message: 'closed the connection before it responded' },
    ],
    [
      'a response in another protocol',
      [Buffer.from('HTTP/1.1 400 Bad Request\r\n\r\n')],
      { isRetryable: false, message: 'sent a response that is not valid in the ZooKeeper protocol' },
    ],
    [
      'a reply to a different request',
      [connectResponseFrame(), replyFrame(9, 0)],
      { isRetryable: false, message: 'sent a response that is not valid in the ZooKeeper protocol' },
    ],
  ])(
    'a failed reconfig request returns an error message and states whether it can be retried (cause: %s)',
    async (_, replies, expected) => {
      await using member = await startFakeServer(replies);
      const outcome = await sendReconfig({ ...member.options, change, password: '' });
      expect(outcome).toEqual({ kind: 'failed', ...expected });
    },
  );

  it('the client reports a refused connection or a timeout as a retryable failure', async () => {
    const address = { host: '127.0.0.1', port: await findClosedPort(), timeoutMs: 2_000 };
    expect(await fetchCommittedConfig(address)).toMatchObject({
      isRetryable: true,
      message: expect.stringMatching(/ECONNREFUSED/),
    });
    await using unresponsive = await startTcpServer(() => undefined);
    expect(await fetchCommittedConfig({ ...address, port: unresponsive.port, timeoutMs: 100 })).toMatchObject(
      {
        isRetryable: true,
        message: 'did not respond within 100 ms',
      },
    );
  });
});
