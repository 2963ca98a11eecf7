import { describe, expect, it, onTestFinished } from 'vitest';
import { listDataDir } from '../../../../src/storage/io/list-data-files.ts';
import { readContents } from '../../../../src/storage/io/read-contents.ts';
import { NO_REACH } from '../../../../src/storage/reach.ts';
import { hasFeature } from '../../../../src/zookeeper/features.ts';
import { fetchToolOrSkip } from '../../../support/helm.ts';
import type { LocalMember } from '../../../support/local-ensemble/member.ts';
import { runMemberCommand } from '../../../support/member-commands.ts';
import { connectRawClient, type RawClient, readServedTree, request } from '../../../support/raw-client.ts';
import {
  createEntrypointLaunch,
  getTestZooKeeperVersion,
  startMembers,
} from '../../../support/real-members.ts';
import { seed } from '../../../support/seed.ts';
import type { Operation } from '../../../support/transactions.ts';

const isModern = hasFeature(getTestZooKeeperVersion(), 'readsPackedSnapshots');

async function startServer(
  flags: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<LocalMember> {
  const launch = createEntrypointLaunch({
    SERVER_JVMFLAGS: flags.join(' '),
    // A session must not expire on a busy machine.
    ZK_MIN_SESSION_TIMEOUT: '120000',
    ZK_MAX_SESSION_TIMEOUT: '120000',
    ...env,
  });
  const ensemble = await startMembers({ size: 1, launch });
  onTestFinished(() => ensemble.close());
  return ensemble.members[0];
}

/** Sends random requests of every type to a few dozen paths, so that they collide. Most sessions are closed again. */
async function runRandomWorkload(member: LocalMember, workerSeed: number): Promise<void> {
  let state = workerSeed % 2_147_483_647;
  const random = (limit: number) => {
    state = (state * 48_271) % 2_147_483_647;
    return state % limit;
  };
  const pick = <T>(items: readonly T[]) => items[random(items.length)] as T;
  const path = () =>
    `/w/${Array.from({ length: 1 + random(3) }, () => pick(['a', 'ab', 'b', 'ü'])).join('/')}`;
  const data = () => 'x'.repeat(random(200));
  const simple: readonly (() => Operation)[] = [
    () => request.create(path(), data()),
    () => request.create(path(), data(), random(8) === 0 ? 3 : 1),
    () => request.delete(path()),
    () => request.setData(path(), data()),
  ];
  const all = [
    ...simple,
    ...simple,
    () => request.setAcl(path()),
    () => request.multi([request.check(pick(['/w', path()])), pick(simple)(), pick(simple)()]),
    ...(isModern
      ? [
          () => request.create(path(), data(), random(2), 15),
          () => request.createContainer(path(), data()),
          () => request.createTtl(path(), data(), pick([1, 3_600_000])),
        ]
      : []),
  ];
  for (let sessions = 1; sessions <= 5; sessions += 1) {
    const client = await connectRawClient(member);
    for (let batch = 0; batch < 10; batch += 1)
      await Promise.all(Array.from({ length: 20 }, () => client.send(pick(all)())));
    if (sessions < 5) await client.close();
  }
}

async function createChildren(client: RawClient, parent: string, count: number, data = ''): Promise<void> {
  for (let done = 0; done < count; done += 500)
    await client.send(
      request.multi(
        Array.from({ length: 500 }, (_, index) => request.create(`${parent}/n${done + index}`, data)),
      ),
    );
}

const VARIANTS = [
  { name: 'plain', flags: [] },
  ...(isModern
    ? [
        { name: 'gz', flags: ['snapshot.compression.method=gz', 'closeSessionTxn.enabled=false'] },
        { name: 'snappy', flags: ['snapshot.compression.method=snappy'] },
      ]
    : []),
];

describe.each(VARIANTS)('snapshots that are written during a random workload ($name)', ({ name, flags }) => {
  const libraries = name === 'snappy' ? fetchToolOrSkip('snappy') : undefined;

  it.runIf(libraries !== '')(
    'each of them, with its logs, gives the counts and sizes of the server',
    async () => {
      const properties = [
        ...flags,
        ...(isModern ? ['extendedTypesEnabled=true'] : []),
        'snapCount=300',
        'forceSync=no',
      ];
      const member = await startServer(
        [...properties.map((property) => `-Dzookeeper.${property}`), '-Dznode.container.checkIntervalMs=50'],
        { ZK_PURGE_INTERVAL: '0', ...(libraries && { LD_LIBRARY_PATH: `${libraries}:${libraries}/jni` }) },
      );
      const client = await connectRawClient(member);
      // These znodes make a snapshot take long enough to overlap with many transactions.
      for (const path of ['/w', '/w/a0', '/w/z']) await client.send(request.create(path));
      for (const path of ['/w/a0', '/w/z']) await createChildren(client, path, 2_000);
      await Promise.all([1, 2, 3, 4].map((worker) => runRandomWorkload(member, seed * 1_000 + worker)));

      // The server deletes containers and TTL znodes for a little longer.
      await expect
        .poll(
          async () => {
            const served = await readServedTree(client, '/w');
            const sum = (measure: (znode: (typeof served)[number]) => number) =>
              served.reduce((total, znode) => total + measure(znode), 0);
            const [data, log] = [
              listDataDir(`${member.directory}/data`),
              listDataDir(`${member.directory}/datalog`),
            ];
            expect(data.snapshots.length).toBeGreaterThan(1);
            for (const snapshot of [...data.snapshots, undefined]) {
              const listing = { data: { ...data, snapshots: snapshot === undefined ? [] : [snapshot] }, log };
              const source = { listing, reach: NO_REACH, problems: [], onChunk() {} };
              const { report } = await readContents(source, {
                path: '/w',
                limit: 1_000,
                maxBufferBytes: 1e6,
              });
              expect(report, snapshot?.name).toMatchObject({
                problems: [],
                znodes: served.length,
                dataBytes: sum(({ dataBytes }) => dataBytes),
                pathBytes: sum(({ path }) => Buffer.byteLength(path)),
                ephemerals: sum(({ owner }) => Number(owner !== 0n)),
              });
              expect(new Map(report?.mostChildren.map(({ path, children }) => [path, children]))).toEqual(
                new Map(
                  served.filter(({ children }) => children > 0).map(({ path, children }) => [path, children]),
                ),
              );
              for (const { session, ephemerals } of report?.mostEphemerals ?? [])
                expect(ephemerals).toBe(sum(({ owner }) => Number(owner === BigInt(session))));
            }
            return true;
          },
          { interval: 1_000 },
        )
        .toBe(true);
    },
  );
});

const expectToFit = (output: string) =>
  expect(output.split('\n').filter((line) => line.length > 80)).toEqual([]);

it('inspect names the parent that has grown, and its history has a time before the deletion', async () => {
  const member = await startServer([]);
  const client = await connectRawClient(member);
  for (const path of ['/shop', '/shop/tables', '/shop/tables/t7', '/shop/tables/t7/log'])
    await client.send(request.create(path));
  await createChildren(client, '/shop/tables/t7/log', 10_000, 'x'.repeat(100));
  await client.send(request.create('/shop/large', 'x'.repeat(1_000_000)));
  const output = await runMemberCommand(member, 'inspect');
  expectToFit(output);
  expect(output).toMatch(/10,001 .* \/shop\/tables\/t7\/log\n/);
  expect(output).toMatch(/jute\.maxbuffer.*\n.*\n +95% .* value +\/shop\/large/);

  const { members } = JSON.parse(await runMemberCommand(member, 'status', '--output=json'));
  expect(members[0].details.contents).toMatchObject({ watches: 0, heapUsedBytes: expect.any(Number) });
  expect(members[0].details.contents.znodes).toBeGreaterThan(10_000);

  await client.send(request.delete('/shop/large'));
  const { changes, lastDeletion } = JSON.parse(
    await runMemberCommand(member, 'inspect', '/shop/large', '--history', '--output=json'),
  );
  expect(changes).toMatchObject([{ operation: 'create' }, { operation: 'delete' }]);
  expect(Date.parse(lastDeletion.restoreAt)).toBe(Date.parse(changes[1].time) - 1);
});

it.runIf(hasFeature(getTestZooKeeperVersion(), 'fitsExtension'))(
  'top names the sessions that read, write and watch, on a single server',
  async () => {
    const member = await startServer([]);
    const [reader, writer, watcher] = [
      await connectRawClient(member),
      await connectRawClient(member),
      await connectRawClient(member),
    ];
    await writer.send(request.create('/queue'));
    await Promise.all(
      Array.from({ length: 1_400 }, (_, index) => watcher.send(request.exists(`/absent-${index}`, true))),
    );
    let isBusy = true;
    const repeat = async (client: RawClient, operation: Operation) => {
      while (isBusy)
        await Promise.all([client.send(operation), new Promise((resolve) => setTimeout(resolve, 5))]);
    };
    const load = Promise.all([
      repeat(reader, request.getChildren('/zookeeper')),
      repeat(writer, request.create('/queue/item-', 'x', 2)),
    ]);
    try {
      await expect
        .poll(async () => {
          const { clients, members, writes } = JSON.parse(
            await runMemberCommand(member, 'top', '--interval=1s', '--output=json'),
          );
          const find = (lastOperation: string) =>
            members[0].sessions.find(
              (session: { lastOperation: string }) => session.lastOperation === lastOperation,
            );
          expect(clients).toMatchObject([{ connections: 3, watches: 1_400 }]);
          expect(find('getChildren').requestsPerSecond).toBeGreaterThan(0);
          expect(writes).toMatchObject({
            paths: [{ path: '/queue/*' }],
            sessions: [{ session: find('create').session }],
          });
          return true;
        })
        .toBe(true);
      const output = await runMemberCommand(member, 'top', '--interval=1s');
      expectToFit(output);
      expect(output).toMatch(/ 1,400 +127\./);
    } finally {
      isBusy = false;
      await load;
    }
  },
);

it.runIf(hasFeature(getTestZooKeeperVersion(), 'fitsExtension'))(
  'top names a client with short connections, also if the settings now imply another zoo.cfg',
  async () => {
    const member = await startServer([]);
    let isBusy = true;
    const load = (async () => {
      while (isBusy) await (await connectRawClient(member)).close();
    })();
    try {
      const launch = createEntrypointLaunch({ ZK_MEMBERSHIP: 'dynamic' });
      const { stdout, stderr } = await member.run(['top', '--interval=2s', '--output=json'], { launch });
      const { clients, writes } = JSON.parse(stdout);
      expect(clients, stdout + stderr).toMatchObject([{ address: expect.stringMatching(/^127\./) }]);
      expect(clients[0].newSessionsPerSecond).toBeGreaterThan(0);
      expect(writes.newSessionsPerSecond).toBeGreaterThan(0);
    } finally {
      isBusy = false;
      await load;
    }
  },
);
