import { expect, it } from 'vitest';
import { read } from '../../../support/local-ensemble/member-actions.ts';
import { startTcpServer } from '../../../support/tcp-servers.ts';

it("the tests' read retries a lost connection, but reports a timeout", async () => {
  let connections = 0;
  await using server = await startTcpServer((socket) => {
    connections += 1;
    if (connections === 1) socket.destroy();
  });
  expect(await read({ host: '127.0.0.1', port: server.port }, '/stalled')).toBe('(timeout)');
  expect(connections).toBe(2);
});
