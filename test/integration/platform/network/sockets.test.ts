import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { createSocketLister } from '../../../../src/platform/network/sockets.ts';

async function listen() {
  const server = createServer().listen(0, '127.0.0.2');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return { server, socket: { address: '127.0.0.2', port: (server.address() as AddressInfo).port } };
}

it('lists the sockets of one process, also beyond the first page of the table, and follows changes', async () => {
  const list = createSocketLister();
  const listeners = await Promise.all(Array.from({ length: 60 }, listen));
  expect(list(process.pid)).toEqual(expect.arrayContaining(listeners.map(({ socket }) => socket)));

  const { server, socket } = await listen();
  expect(list(process.pid)).toContainEqual(socket);
  expect(list(process.ppid)).not.toContainEqual(socket);
  await once(server.close(), 'close');
  expect(list(process.pid)).not.toContainEqual(socket);
});

it('lists nothing for a process that has exited', () => {
  expect(createSocketLister()(2 ** 30)).toEqual([]);
});
