/** What applications do. These workloads also run through an election, so each needs a main part. */
import { setTimeout as sleep } from 'node:timers/promises';
import { MODE } from './client.ts';
import { FAST } from './link.ts';
import { listPaths, type Workload } from './scene.ts';

export const APPLICATIONS: readonly Workload[] = [
  {
    title: 'a CuratorCache loads 20 MB',
    benchmark: 'Java',
    libraries: ['Java'],
    sample: ['Java TLS'],
    async run(scene) {
      const client = await scene.connect('cache');
      await scene.createChildren(client, '/tree', 2_000, 10_000);
      await scene.main(async () => {
        // A cache reports that it is initialized even if it has lost requests. Only its size tells.
        await client.waitUntil(
          async () => /^ok 2001 /.test(await client.ask('cache', '/tree')) || !client.retries,
        );
      });
      await client.send('cache', '/tree');
    },
  },
  {
    title: 'a cache lists and watches a tree of 10 MB',
    benchmark: 'Go',
    libraries: ['kazoo', 'Go', 'C', 'Node.js', 'Rust'],
    sample: ['Go NIO', 'Node.js NIO'],
    async run(scene) {
      const client = await scene.connect('cache');
      const paths = await scene.createChildren(client, '/tree', 1_000, 10_000);
      await scene.main(() =>
        Promise.all([client.sendAll('watch', paths), client.sendAll('children', paths)]),
      );
    },
  },
  {
    title: 'a tool copies 20 znodes of 900 kB, each as it arrives, with a round trip of 2 ms',
    benchmark: 'kazoo',
    sample: ['kazoo TLS'],
    async run(scene) {
      const client = await scene.connectThroughLink('tool', { roundTripMs: 2 });
      const paths = await scene.createChildren(client, '/source', 20, 900_000);
      const copy = async (path: string, seed: number) => {
        await client.ask('get', path);
        return client.ask('create', `${path}-copy`, { bytes: 900_000, seed });
      };
      const results = await scene.main(() => Promise.all(paths.map(copy)));
      await client.send('children', '/source');
      return [...new Set(results)];
    },
    expected: ['ok'],
  },
  {
    title: 'a client pipelines 10,000 small requests',
    benchmark: 'Java',
    sample: ['C NIO'],
    async run(scene) {
      const client = await scene.connect('client');
      const [read = '', ...paths] = await scene.createChildren(client, '/items', 2_501, 100);
      const send = (path: string, seed: number) => [
        client.send('set', path, { bytes: 200, seed }),
        client.send('get', read),
        client.send('create', `${path}/child`),
        seed % 100 === 0 ? client.send('sync', read) : client.send('acl', read),
      ];
      await scene.main(() => Promise.all(paths.flatMap(send)));
    },
  },
  {
    title: 'a client uploads 20 znodes of 1 MB at once',
    benchmark: 'Go',
    sample: ['Go TLS'],
    async run(scene) {
      const client = await scene.connect('client');
      const paths = listPaths('/file-', 20);
      await scene.main(() => client.sendAll('create', paths, { bytes: 1_000_000 }));
      await client.sendAll('get', paths);
    },
  },
  {
    title: 'a client restores 3,000 watches after it has missed half of the changes',
    // kazoo does not restore watches.
    libraries: ['Java', 'Go', 'C'],
    sample: ['Java NIO'],
    expected: true,
    async run(scene) {
      const writer = await scene.connect('writer', { library: 'Go' });
      const watcher = await scene.connectThroughLink('watcher');
      const paths = await scene.createChildren(writer, `/${'long-name-'.repeat(10)}`, 3_000);
      await watcher.sendAll('watch', paths);
      watcher.link.set({ isDown: true });
      watcher.link.cut();
      await watcher.waitForState('disconnected');
      await writer.sendAll('set', paths.slice(0, 1_500));
      watcher.link.set(FAST);
      await watcher.waitUntil(() => watcher.events.length >= 1_500);
      return scene.main(async () => {
        await writer.sendAll('delete', paths.slice(1_500));
        return watcher.waitUntil(() => watcher.events.length >= 3_000);
      });
    },
  },
  {
    title: 'a client writes and reads ACLs of 3,000 entries, and a multi of 2,000 creates',
    benchmark: 'Java',
    sample: ['kazoo NIO'],
    async run(scene) {
      const client = await scene.connect('client');
      const paths = listPaths('/protected-', 5);
      await client.send('auth', 'user:password');
      await client.send('create', '/multi');
      await scene.main(async () => {
        await Promise.all([
          // ZooKeeper looks for duplicates in quadratic time, and serves no write meanwhile.
          client.sendAll('create', paths, { count: 3_000 }),
          client.send('multi', '/multi', { count: 2_000 }),
        ]);
        await Promise.all([client.sendAll('acl', paths), client.send('children', '/multi')]);
      });
    },
  },
  {
    title: 'container and TTL znodes disappear when they are due',
    // kazoo has neither.
    libraries: ['Java', 'Go', 'C'],
    sample: ['Go NIO'],
    expected: true,
    async run(scene) {
      const client = await scene.connect('client');
      const containers = listPaths('/container-', 50);
      const children = containers.map((path) => `${path}/child`);
      await client.sendAll('create', containers, { mode: MODE.container });
      await client.sendAll('create', children);
      await client.sendAll('create', listPaths('/lasting-', 10), { mode: MODE.ttl, ttlMs: 3_600_000 });
      return scene.main(async () => {
        await client.sendAll('create', listPaths('/brief-', 50), { mode: MODE.ttl, ttlMs: 500 });
        await client.sendAll('delete', children.slice(10));
        return client.waitUntil(async () => (await client.ask('children', '')) === 'ok 20');
      });
    },
  },
  {
    title: 'a client uploads and downloads 2 MB over a link of 16 Mbit/s with a round trip of 80 ms',
    benchmark: 'Go',
    sample: ['C NIO'],
    async run(scene) {
      const client = await scene.connectThroughLink('client', {
        upload: 2e6,
        download: 2e6,
        roundTripMs: 80,
      });
      await scene.main(async () =>
        client.sendAll('get', await scene.createChildren(client, '/items', 40, 50_000)),
      );
    },
  },
  {
    title: 'a client pauses for 5 s in the middle of 20 MB of reads, and keeps its ephemeral znode',
    waits: true,
    sample: ['kazoo NIO'],
    async run(scene) {
      const client = await scene.connectThroughLink('client');
      await client.send('create', '/lock', { bytes: 100_000, mode: MODE.ephemeral });
      await scene.main(async () => {
        client.link.set({ download: 1e6 });
        const replies = Array.from({ length: 200 }, () => client.send('get', '/lock'));
        await replies[0];
        client.signal('SIGSTOP');
        client.link.set(FAST);
        await sleep(5_000);
        client.signal('SIGCONT');
        await Promise.all(replies);
      });
    },
  },
];
