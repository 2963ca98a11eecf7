import { createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { isListening } from '../../../../src/platform/network/is-listening.ts';

async function listenOn(host: string): Promise<number> {
  const server = createServer().listen(0, host);
  onTestFinished(() => void server.close());
  await new Promise((resolve) => server.once('listening', resolve));
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : 0;
}

it.each(['127.0.0.1', '::1'])(
  'a port is reported as in use if another server listens on it (address: %s)',
  async (host) => {
    expect(await isListening(host, await listenOn(host))).toBe(true);
  },
);

it('a port is reported as free if another server uses the same port number only on a different IP address', async () => {
  expect(await isListening('127.0.0.1', await listenOn('127.0.0.2'))).toBe(false);
});
