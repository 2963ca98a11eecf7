import { expect, it, vi } from 'vitest';
import type { DataVerdict } from '../../../../src/health/replicas/compare.ts';
import type { DataMark } from '../../../../src/storage/data-mark.ts';
import { ReplicaMonitor } from '../../../../src/supervisor/tasks/replica-monitor.ts';

const world = vi.hoisted(() => ({ file: undefined as unknown, data: undefined as unknown }));

vi.mock('../../../../src/storage/io/data-mark.ts', () => ({
  readDataMark: async () => world.file,
  saveDataMark: async (_dataDir: string, mark: unknown) => {
    world.file = mark;
  },
}));
vi.mock('../../../../src/supervisor/tasks/compare-replicas.ts', () => ({
  compareWithPeers: async () => [{ id: 1, zxid: '0x90', data: world.data }],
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
  state: { member: { config: { settings: {}, ensemble: { myid: 1 } } }, volume: {} },
  log: { write: () => {} },
  signal: new AbortController().signal,
} as never;

it.each<[string, DataMark | undefined, number, DataVerdict | undefined, DataMark | undefined]>([
  ['stays after a restart', mark, 0, undefined, mark],
  ['goes after a snapshot sync', mark, 1, undefined, undefined],
  ['is saved if the majority has other data', undefined, 0, odd, mark],
  ['is not saved for a copy of a marked member', undefined, 0, { ...odd, isCopy: true }, undefined],
])('the mark %s', async (_name, file, snapshots, data, expected) => {
  Object.assign(world, { file, data });
  const monitor = new ReplicaMonitor();
  await monitor.loadMark(context);
  const text = `zk_version\t3.9.6\nzk_cnt_snapshottime\t${snapshots}\n`;
  expect(
    await monitor.sample({} as never, Promise.resolve({ kind: 'answer', text, tookMs: 1 } as never)),
  ).toBeDefined();
  await monitor.compare(context);
  expect([monitor.mark, world.file]).toEqual([expected, expected]);
});
