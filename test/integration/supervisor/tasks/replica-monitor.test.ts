import { expect, it, vi } from 'vitest';
import type { DataVerdict } from '../../../../src/health/replicas/compare.ts';
import type { DataMark } from '../../../../src/storage/data-mark.ts';
import { ReplicaMonitor } from '../../../../src/supervisor/tasks/replica-monitor.ts';

const world = vi.hoisted(() => ({
  file: undefined as unknown,
  data: undefined as unknown,
  leaderMark: undefined as unknown,
}));

vi.mock('../../../../src/storage/io/data-mark.ts', () => ({
  isDataMarkDeleted: async () => world.file === undefined,
  readDataMark: async () => world.file,
  saveDataMark: async (_dataDir: string, mark: unknown) => {
    world.file = mark;
  },
}));
vi.mock('../../../../src/supervisor/tasks/compare-replicas.ts', () => ({
  compareWithPeers: async () => [
    { id: 1, zxid: '0x90', data: world.data },
    { id: 2, mode: 'leader', dataMark: world.leaderMark },
  ],
}));
vi.mock('../../../../src/quorum/io/local-server.ts', () => ({
  queryLocalServer: async () => ({
    kind: 'answer',
    text: 'Zookeeper version: 3.9.6-abc, built on 2026-01-01\nZxid: 0x90\nMode: follower\nNode count: 9\n',
  }),
}));

const mark: DataMark = { zxid: '0x90', basis: 'digest', detail: 'another digest' };
const odd = { result: 'different', basis: mark.basis, detail: mark.detail, isOdd: true } as const;
const context = {
  state: { member: { peers: [], config: { settings: {}, ensemble: { myid: 1 } } }, volume: {} },
  log: { write: () => {} },
  signal: new AbortController().signal,
} as never;

/** Returns the monitor of a follower that has written this many snapshots. */
async function startMonitor(snapshots: number): Promise<ReplicaMonitor> {
  const monitor = new ReplicaMonitor();
  await monitor.loadMark(context);
  const text = `zk_version\t3.9.6\nzk_cnt_snapshottime\t${snapshots}\n`;
  expect(
    await monitor.sample({} as never, Promise.resolve({ kind: 'answer', text, tookMs: 1 } as never)),
  ).toBeDefined();
  return monitor;
}

it.each<[string, DataMark | undefined, number, DataVerdict | undefined, DataMark | undefined]>([
  ['stays after a restart', mark, 0, undefined, mark],
  ['goes after a snapshot sync', mark, 1, undefined, undefined],
  ['is saved if the majority has other data', undefined, 0, odd, mark],
  ['is not saved for a copy of a marked member', undefined, 0, { ...odd, isCopy: true }, undefined],
])('the mark %s', async (_name, file, snapshots, data, expected) => {
  Object.assign(world, { file, data, leaderMark: undefined });
  const monitor = await startMonitor(snapshots);
  await monitor.compare(context);
  expect([monitor.mark, world.file]).toEqual([expected, expected]);
});

const copy: DataVerdict = { ...odd, isCopy: true };
const same: DataVerdict = { result: 'same', basis: 'digest' };

/** Each comparison has the leader's mark and this member's verdict. */
it.each<[string, number, [DataMark | undefined, DataVerdict][], DataMark | undefined]>([
  ['inherits the mark of the leader whose snapshot it got', 1, [[mark, copy]], mark],
  ['inherits no mark without a snapshot', 0, [[mark, copy]], undefined],
  [
    'inherits no mark from a later leader',
    1,
    [
      [undefined, copy],
      [mark, copy],
    ],
    undefined,
  ],
  [
    'inherits no mark once it was found right',
    1,
    [
      [mark, same],
      [mark, copy],
    ],
    undefined,
  ],
])('a member with the data of a marked member %s', async (_name, snapshots, comparisons, expected) => {
  world.file = undefined;
  const monitor = await startMonitor(snapshots);
  for (const [leaderMark, data] of comparisons) {
    Object.assign(world, { leaderMark, data });
    await monitor.compare(context);
  }
  expect([monitor.mark, world.file]).toEqual([expected, expected]);
});
