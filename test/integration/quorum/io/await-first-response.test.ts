import type { Socket } from 'node:net';
import { describe, expect, it } from 'vitest';
import { waitForLocalServer } from '../../../../src/quorum/io/local-server.ts';
import { startTcpServer } from '../../../support/tcp-servers.ts';

/**
 * Starts a fake ZooKeeper server that passes each connection to `handleConnection`. Returns whether waitForLocalServer
 * considers that server running within 500 ms.
 */
async function countsAsResponding(handleConnection: (socket: Socket) => void): Promise<boolean> {
  await using server = await startTcpServer(handleConnection);
  const address = { clientPort: server.port, clientAddress: '127.0.0.1' };
  return await waitForLocalServer(address, AbortSignal.timeout(500));
}

describe('waiting for the first response of ZooKeeper', () => {
  it.each<[string, (socket: Socket) => void]>([
    ['the response imok', (socket) => socket.end('imok')],
    ['a connection that is closed because of the connection limit', (socket) => socket.end()],
    [
      'a rejection by the command whitelist',
      (socket) => socket.end('ruok is not executed because it is not in the whitelist.\n'),
    ],
  ])(
    'the wait ends as soon as the server’s behavior shows that ZooKeeper is running (case: %s)',
    async (_what, handleConnection) => {
      expect(await countsAsResponding(handleConnection)).toBe(true);
    },
  );

  it.each<[string, (socket: Socket) => void]>([
    ['a connection without a response', () => undefined],
    ['a connection reset, which can come from a JVM that is exiting', (socket) => socket.resetAndDestroy()],
    ['the response of another program', (socket) => socket.end('HTTP/1.1 200 OK\r\n\r\n')],
  ])(
    'the wait continues if the server’s behavior does not prove that ZooKeeper is running (case: %s)',
    async (_what, handleConnection) => {
      expect(await countsAsResponding(handleConnection)).toBe(false);
    },
  );
});
