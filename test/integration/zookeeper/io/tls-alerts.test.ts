/** An alert can arrive while the first request is still being written, and Node then reports a failed write. */
import { expect, it } from 'vitest';
import { Session } from '../../../../src/zookeeper/io/session.ts';
import { startTcpServer } from '../../../support/tcp-servers.ts';

/** The header of an alert record, and the level "fatal" (RFC 8446, section 6). */
const FATAL_ALERT = [21, 3, 3, 0, 2, 2];

async function openWithAlert(description: number) {
  await using server = await startTcpServer((socket) => {
    socket.once('data', () => socket.write(Buffer.from([...FATAL_ALERT, description])));
  });
  const tls = { key: '', cert: '', ca: '' };
  return await Session.open({
    host: '127.0.0.1',
    port: server.port,
    timeoutMs: 30_000,
    credentials: { tls },
  });
}

it.each([
  [42, 'bad certificate'],
  [43, 'unsupported certificate'],
  [46, 'certificate unknown'],
  [48, 'unknown ca'],
])('the alert %i is a certificate error: %s', async (description, name) => {
  expect(await openWithAlert(description)).toMatchObject({ certificateError: `TLS alert: ${name}` });
});

it('another alert is no certificate error', async () => {
  const failure = await openWithAlert(80);
  expect(failure).toMatchObject({ kind: 'failed', message: expect.stringContaining('internal error') });
  expect(failure).not.toHaveProperty('certificateError');
});
