/** Healthy clients that resemble the greedy ones which the flow control holds back, or that have such neighbors. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, MODE } from './client.ts';
import { FAST } from './link.ts';
import { listPaths, type Scene, type Workload } from './scene.ts';
import { countLogFlushes } from './servers.ts';

const SMALL_HEAP = { size: 1, heapMib: 128 };

const repeat = (path: string, count: number) => Array<string>(count).fill(path);

function connectEveryLibrary(scene: Scene, options: Parameters<Scene['connect']>[1]): Promise<Client[]> {
  const libraries = scene.listLibraries();
  return Promise.all(libraries.map((library) => scene.connect(library, { ...options, library })));
}

/** Starts a write that takes 20 s, unless it is told to finish. */
async function startSlowUpload(scene: Scene, name: string, bytes: number) {
  const uploader = await scene.connectThroughLink(name, { library: 'Go' });
  const { link } = uploader;
  link.set({ upload: bytes / 20 });
  const carriedBefore = link.carriedBytes.upload;
  const reply = uploader.send('create', `/${name}`, { bytes });
  await uploader.waitUntil(() => link.carriedBytes.upload > carriedBefore + bytes / 100);
  return {
    isUnderway: () => link.carriedBytes.upload < bytes,
    async finish(): Promise<void> {
      link.set(FAST);
      await reply;
      await uploader.send('delete', `/${name}`);
    },
  };
}

/** Returns the order in which three sessions end. The other two are idle, and their timeouts lie on either side. */
async function freezeWhileReading(scene: Scene, reads: number): Promise<string[]> {
  const connect = (name: string, sessionMs: number, library = scene.library) =>
    scene.connectThroughLink(name, { sessionMs, library, isCompared: false });
  const watcher = await scene.connect('watcher', { library: 'Go' });
  await watcher.send('create', '/data', { bytes: 100_000 });
  const frozen = await connect('frozen', 18_000);
  const [shorter, longer] = await Promise.all([
    connect('shorter', 14_000, 'Go'),
    connect('longer', 24_000, 'Go'),
  ]);
  for (const [name, client] of Object.entries({ shorter, frozen, longer })) {
    await client.ask('create', `/${name}`, { mode: MODE.ephemeral });
    await watcher.send('watch', `/${name}`);
  }
  shorter.signal('SIGSTOP');
  frozen.link.set({ download: 1e6 });
  // By then, it has sent all requests.
  await Promise.race(repeat('/data', reads).map((path) => frozen.ask('get', path)));
  await sleep(1_000);
  frozen.signal('SIGSTOP');
  frozen.link.set({ download: 0 });
  await longer.ask('sync', '');
  longer.signal('SIGSTOP');
  await watcher.waitUntil(() => watcher.events.length === 3);
  for (const client of [shorter, frozen, longer]) client.signal('SIGKILL');
  return watcher.events.map((event) => event.replace('2 /', ''));
}

export const LIMITS: readonly Workload[] = [
  {
    title: 'the session of a client that freezes in the middle of 30 MB of reads ends on time',
    waits: true,
    sample: ['Java NIO'],
    run: (scene) => freezeWhileReading(scene, 300),
    expected: ['shorter', 'frozen', 'longer'],
  },
  {
    title: 'the session of a client that freezes in the middle of half a heap of reads ends on time',
    libraries: ['Java'],
    servers: SMALL_HEAP,
    run: (scene) => freezeWhileReading(scene, 600),
    expected: ['shorter', 'frozen', 'longer'],
  },
  {
    title: 'a client that reads 10 kB/s for longer than its session timeout stays connected',
    // The Node.js and Rust clients fail this with plain ZooKeeper too.
    libraries: ['Java', 'kazoo', 'Go', 'C'],
    waits: true,
    sample: ['Go TLS', 'C NIO'],
    async run(scene) {
      const client = await scene.connectThroughLink('client', { sessionMs: 18_000 });
      await client.send('create', '/data', { bytes: 10_000, mode: MODE.ephemeral });
      client.link.set({ download: 10_000 });
      // This is more than the socket buffers hold.
      const replies = repeat('/data', 2_500).map((path) => client.send('get', path));
      // While replies are due, the C client sends no ping, and kazoo gives up on one. Their applications must keep busy.
      const isBusy = scene.library === 'C' || scene.library === 'kazoo';
      for (let second = 0; second < 25; second += 1, await sleep(1_000))
        if (isBusy) replies.push(client.send('get', '/data'));
      client.link.set(FAST);
      await Promise.all(replies);
    },
  },
  {
    title: 'a client queues 50 MB of reads and then 50 MB of writes',
    benchmark: 'kazoo',
    libraries: ['kazoo'],
    async run(scene) {
      const client = await scene.connect('client');
      const paths = await scene.createChildren(client, '/items', 10, 500_000);
      const many = paths.flatMap((path) => repeat(path, 10));
      await scene.main(() =>
        Promise.all([client.sendAll('get', many), client.sendAll('set', many, { bytes: 500_000 })]),
      );
    },
  },
  {
    title: 'a client pipelines 100 MB of reads, then 15 MB of writes, and reads nothing meanwhile',
    sample: ['kazoo NIO', 'Java TLS'],
    async run(scene) {
      const client = await scene.connectThroughLink('client');
      const { link } = client;
      await client.send('create', '/data', { bytes: 500_000 });
      link.set({ download: 0 });
      const reads = client.sendAll('get', repeat('/data', 200));
      const writes = client.sendAll('create', listPaths('/written-', 30), { bytes: 500_000 });
      await client.waitUntil(() => link.carriedBytes.upload > 15_500_000 || client.states.length > 1);
      link.set(FAST);
      await Promise.all([reads, writes]);
    },
  },
  {
    title: 'each read and each watch event follows the write before it in a pipeline',
    libraries: ['Java', 'kazoo', 'C', 'Node.js'],
    sample: ['Java NIO'],
    async run(scene) {
      const client = await scene.connect('client');
      const paths = await scene.createChildren(client, '/items', 500);
      const send = (path: string, seed: number) => [
        client.send('watch', path),
        client.send('set', path, { bytes: seed % 50 === 0 ? 500_000 : 100, seed }),
        client.send('get', path),
        client.send('delete', path),
      ];
      await Promise.all(paths.flatMap(send));
      await client.waitUntil(() => client.events.length >= paths.length);
    },
  },
  {
    title: 'a polite client does not wait for a slow upload of 10 MB',
    benchmark: 'Java',
    libraries: ['Java'],
    servers: { size: 1, jvmFlags: '-Djute.maxbuffer=50000000' },
    sample: ['Java NIO'],
    async run(scene) {
      const polite = await scene.connect('polite');
      await polite.send('create', '/data', { bytes: 50_000 });
      const upload = await startSlowUpload(scene, 'upload', 10_000_000);
      await scene.main(async () => {
        for (const path of listPaths('/written-', 10)) {
          await polite.send('get', '/data');
          await polite.send('create', path, { bytes: 4_000 });
        }
      });
      const isFirst = upload.isUnderway();
      await upload.finish();
      return { isFirst };
    },
    expected: { isFirst: true },
  },
  {
    title: 'a burst of writes shares log flushes beside three slow readers',
    benchmark: 'Java',
    libraries: ['Java'],
    // The delay stands for a slow volume.
    servers: { size: 1, config: ['flushDelay=50'] },
    sample: ['Java TLS'],
    async run(scene) {
      const writer = await scene.connect('writer');
      await writer.send('create', '/data', { bytes: 30_000 });
      const readers = await Promise.all(
        listPaths('reader-', 3).map((name) =>
          scene.connectThroughLink(name, { library: 'Go', download: 700_000 }),
        ),
      );
      const reads = readers.map((reader) => reader.sendAll('get', repeat('/data', 2_000)));
      await writer.waitUntil(() => readers.every(({ link }) => link.carriedBytes.download > 1e6));
      const before = await countLogFlushes(scene.member);
      await scene.main(() => writer.sendAll('create', listPaths('/written-', 400), { bytes: 4_000 }));
      const flushes = (await countLogFlushes(scene.member)) - before;
      for (const { link } of readers) link.set(FAST);
      await Promise.all(reads);
      return { flushes: flushes > 0 && flushes < 150 ? 'few' : flushes };
    },
    expected: { flushes: 'few' },
  },
  {
    title: 'a write of 1 MB does not wait for a slow upload on a small heap',
    benchmark: 'kazoo',
    libraries: ['kazoo'],
    servers: SMALL_HEAP,
    sample: ['kazoo NIO'],
    async run(scene) {
      const writer = await scene.connect('writer', { sessionMs: 10_000 });
      const upload = await startSlowUpload(scene, 'upload', 1_000_000);
      await scene.main(() => writer.send('create', '/written', { bytes: 1_000_000 }));
      const isFirst = upload.isUnderway();
      await upload.finish();
      return { isFirst };
    },
    expected: { isFirst: true },
  },
  {
    title: 'every library keeps its connection beside slow uploads that fill a sixth of the heap',
    libraries: ['Go'],
    servers: SMALL_HEAP,
    async run(scene) {
      const writers = await connectEveryLibrary(scene, { sessionMs: 10_000 });
      const uploads = await Promise.all(
        listPaths('upload-', 20).map((name) => startSlowUpload(scene, name, 1_000_000)),
      );
      const writes = Promise.all(
        writers.map((writer) => writer.send('create', `/${writer.library}`, { bytes: 1_000_000 })),
      );
      // A writer may have to wait here, for longer than its session timeout.
      await Promise.race([writes, sleep(12_000)]);
      await Promise.all([writes, ...uploads.map((upload, index) => sleep(100 * index).then(upload.finish))]);
    },
  },
  {
    title: 'every library can decode the refusal of a multi whose ACLs expand beyond the limit',
    libraries: ['Go'],
    servers: { size: 1 },
    sample: ['Go NIO'],
    async run(scene) {
      const results = new Set<string>();
      for (const client of await connectEveryLibrary(scene, {})) {
        const path = `/${client.library}`;
        await client.send('auth', `${'u'.repeat(1_000)}:password`);
        await client.send('create', path);
        results.add(await client.ask('multi', path, { count: 3_000 }));
        await client.send('get', path);
      }
      await scene.finish();
      return { results: [...results], startsAgain: await scene.servers.restart(scene.member) };
    },
    expected: { results: ['ok'], startsAgain: false },
    difference: {
      ours: { results: ['BadArguments'], startsAgain: true },
      reason: 'Plain ZooKeeper writes a transaction that no member can read.',
    },
  },
];
