/** Members whose data takes as much of the heap as the manual allows, or more, and whose volumes can hang. */
import { setTimeout as sleep } from 'node:timers/promises';
import { cutPower, wipeMemberVolume } from '../support/local-ensemble/member-actions.ts';
import { CLOSE_SESSION, countFailures, PipeliningClient } from '../support/pipelining-client.ts';
import { request } from '../support/raw-client.ts';
import { hangVolume } from '../support/stalled-members.ts';
import { readCounter } from '../support/tls-server.ts';
import type { Client } from './client.ts';
import type { Scene, Workload } from './scene.ts';
import type { ServerOptions, Servers } from './servers.ts';

/** A snapshot of 1 MiB holds this many of the znodes of the sizing table in docs/performance.md. */
const ZNODES_PER_SNAPSHOT_MIB = 300_000 / 64;

/** Creates such znodes, a third of them below /queue, until the heap is only `ratio` times as large as the snapshot. */
export async function fillHeap(servers: Servers, heapMib: number, ratio: number): Promise<void> {
  const { host, port } = await servers.findMember('leader');
  const client = await PipeliningClient.open({ host, port });
  for (const parent of ['/filler', '/queue']) await client.send(request.create(parent));
  const create = (index: number) =>
    request.create(`${index % 3 === 0 ? '/queue' : '/filler'}/${index}`.padEnd(50, 'x'), 'x'.repeat(100));
  // Plain ZooKeeper keeps its last 500 transactions, which must fit beside the data.
  const batchSize = Math.floor(heapMib / 12);
  for (let first = 0; first < (ZNODES_PER_SNAPSHOT_MIB * heapMib) / ratio; first += 50 * batchSize) {
    const batches = Array.from({ length: 50 }, (_, batch) =>
      request.multi(
        Array.from({ length: batchSize }, (_, index) => create(first + batch * batchSize + index)),
      ),
    );
    if (countFailures(await Promise.all(batches.map((batch) => client.send(batch)))) > 0)
      throw new Error(`cannot fill the heap on the side "${servers.side}"`);
  }
  // This empties plain ZooKeeper's cache of 500 transactions.
  await client.sendMany(500, request.setData('/filler', ''));
  await client.send(CLOSE_SESSION);
  client.close();
}

/** Starts a member again with an empty volume. It cannot store the leader's snapshot until `recover` is called. */
export async function beginSlowSync(servers: Servers) {
  const [leader, member] = [await servers.findMember('leader'), await servers.findMember('follower')];
  const countSyncs = async () =>
    (await readCounter(leader, 'snap_count')) + (await readCounter(leader, 'diff_count'));
  await cutPower(member);
  wipeMemberVolume(member);
  const syncsBefore = await countSyncs();
  member.start();
  while ((await countSyncs()) === syncsBefore) await sleep(100);
  const recover = hangVolume(member);
  /** Returns how many syncs the member has needed. */
  return async (): Promise<number> => {
    recover();
    await servers.findMember('leader');
    return (await countSyncs()) - syncsBefore;
  };
}

/** Writes small values at a steady rate. */
async function writeSteadily(writer: Client, kilobytesPerSecond: number, seconds: number): Promise<void> {
  const writes = [writer.send('create', '/written')];
  for (let step = 0; step < 10 * seconds; step += 1, await sleep(100))
    writes.push(
      ...Array.from({ length: kilobytesPerSecond / 50 }, () =>
        writer.send('set', '/written', { bytes: 5_000 }),
      ),
    );
  await Promise.all(writes);
}

async function connectToLeader(scene: Scene, name: string): Promise<Client> {
  scene.member = await scene.servers.findMember('leader');
  return scene.connect(name);
}

/** A heap of three times the snapshot leaves flow control only its minimum. */
export const OVERFULL = {
  ratio: 3,
  servers: { heapMib: 128, jvmFlags: '-XX:+UseG1GC', initLimit: 40, hangs: 'data/version-2/snapshot' },
  workloads: [
    {
      title: 'a queue that has run away can be listed and cleaned up',
      libraries: ['Java'],
      async run(scene) {
        const { host, port } = scene.member;
        const client = await PipeliningClient.open({ host, port });
        const listing = await client.send(request.getChildren('/queue'));
        const deletion = await client.send(request.delete('/queue/0'.padEnd(50, 'x')));
        client.close();
        return { errors: [listing.error, deletion.error], megabytes: Math.floor(listing.bytes / 1e6) };
      },
      expected: { errors: [0, 0], megabytes: 3 },
    },
    {
      title:
        'an empty member joins at its first attempt, although its sync takes 30 s beside 300 kB/s of writes',
      libraries: ['Java'],
      async run(scene) {
        const writer = await connectToLeader(scene, 'writer');
        const endSync = await beginSlowSync(scene.servers);
        const [syncs] = await Promise.all([sleep(30_000).then(endSync), writeSteadily(writer, 300, 30)]);
        return { syncs };
      },
      expected: { syncs: 1 },
    },
  ],
} as const satisfies { ratio: number; servers: ServerOptions; workloads: readonly Workload[] };

export const STALLED_LEADER: Workload = {
  title: "reads and 30 MB of writes go on while the leader's volume hangs",
  libraries: ['Java'],
  async run(scene) {
    const [reader, writer] = [await connectToLeader(scene, 'reader'), await scene.connect('writer')];
    await writer.send('create', '/written');
    const recover = hangVolume(scene.member);
    try {
      await writer.sendAll('set', Array(75).fill('/written'), { bytes: 400_000 });
      await reader.send('get', '/written');
    } finally {
      recover();
    }
  },
};
