import { expect, it } from 'vitest';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { Ensemble } from '../../../support/cluster-ensemble/ensemble.ts';

/** Creates 100 znodes of 900 kB. The last request closes the session, after which the server closes the connection. */
const FILL_PROGRAM = `
const int = (value) => { const bytes = Buffer.alloc(4); bytes.writeInt32BE(value); return bytes; };
const sized = (...parts) => { const bytes = Buffer.concat(parts.map((part) => Buffer.from(part))); return Buffer.concat([int(bytes.length), bytes]); };
const create = (path, data) => sized(int(1), int(1), sized(path), sized(data), int(1), int(31), sized('world'), sized('anyone'), int(0));
const requests = [create('/shop', ''), create('/shop/blobs', ''), ...Array.from({ length: 100 }, (_, n) => () => create('/shop/blobs/' + n, 'x'.repeat(9e5))), sized(int(2), int(-11))];
const socket = net.connect(2181, '127.0.0.1').on('data', () => { const next = requests.shift(); if (next) socket.write(typeof next === 'function' ? next() : next); });
socket.write(sized(Buffer.alloc(12), int(40000), Buffer.alloc(8), sized(Buffer.alloc(16))));`;

it('top names the pod of a client, and inspect names the subtree while every member crashes with an OutOfMemoryError', async () => {
  const namespace = await useNamespace('inspect');
  const ensemble = await Ensemble.install(namespace, { components: ['fewer-nodes'] });
  const writer = await useWriter(ensemble);
  const { members, clients, writes } = JSON.parse(await namespace.kubectl('zk', 'top', '--output=json'));
  expect(members).toMatchObject([{ problem: null }, { problem: null }, { problem: null }]);
  expect(clients[0].pod).toMatch(/writer/);
  expect(writes.writesPerSecond).toBeGreaterThan(0);
  writer.close();

  await namespace.exec('zk-0', 'node', '--eval', FILL_PROGRAM);
  await namespace.kubectl('set', 'env', 'statefulset/zk', '--containers=zookeeper', 'ZK_HEAP_SIZE=64m');
  await namespace.kubectl('delete', 'pod', 'zk-0', 'zk-1', 'zk-2', '--now');
  const readPods = async () =>
    (
      await namespace.tryRun(
        'kubectl',
        'get',
        'pod',
        'zk-0',
        'zk-1',
        'zk-2',
        '--output=jsonpath={..containerStatuses}',
      )
    ).stdout;
  await expect
    .poll(readPods, { timeout: 300_000, interval: 2_000 })
    .toMatch(/(OutOfMemoryError.*?"state":\{"waiting".*){3}/s);

  expect(await namespace.kubectl('zk', 'inspect')).toMatch(/ 101 +86 MiB +\S \/shop\/blobs\n/);
  expect(await namespace.kubectl('get', 'jobs', '--output=name')).toBe('');
});
