import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { ResolvedConfig } from '../../../../src/config/resolve.ts';
import { readSettings } from '../../../../src/config/settings/read.ts';
import { FindingStore } from '../../../../src/findings/store.ts';
import { RESERVE_FILE } from '../../../../src/storage/io/free-space.ts';
import { DiskMonitor } from '../../../../src/supervisor/tasks/disk-space.ts';
import { parseZooKeeperVersion } from '../../../../src/zookeeper/version.ts';
import { encodeSnapshot } from '../../../support/data-files.ts';
import { lockVolume } from '../../../support/locked-volume.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

const MIB = 1_048_576;

/**
 * Creates a disk space monitor for a simulated volume. The returned `reportedCodes` array collects the
 * code of every problem that the monitor reports.
 */
async function createMonitor(sizeMib = 1_000, purgeInterval = '0') {
  const directory = createTempDirectory();
  const variables = { ZK_DATA_DIR: directory, ZK_DATA_LOG_DIR: directory, ZK_PURGE_INTERVAL: purgeInterval };
  const { settings } = readSettings({ variables, files: new Map() });
  const findingStore = new FindingStore(settings);
  const reportedCodes: string[] = [];
  findingStore.subscribe(({ code }) => reportedCodes.push(code));
  const config = {
    settings,
    ensemble: { myid: 1, members: [{ id: 1 }] },
    distribution: { version: parseZooKeeperVersion('3.9.6') },
  } as unknown as ResolvedConfig;
  let freeBytes = 0;
  const monitor = await DiskMonitor.create(config, {
    findingStore,
    lockedVolume: await lockVolume(config.settings),
    log: { write: () => undefined },
    readFreeSpace: async () => ({ freeBytes, sizeBytes: sizeMib * MIB }),
  });
  const measure = (freeMib: number, atMs = 0) => {
    freeBytes = freeMib * MIB;
    return monitor.check(atMs);
  };
  const checkWithFreeSpace = async (freeMib: number, atMs = 0) => {
    await measure(freeMib, atMs);
    await monitor.verifyAndPurge(atMs);
  };
  return {
    measure,
    checkWithFreeSpace,
    reportedCodes,
    findingStore,
    monitor,
    snapshotDir: join(directory, 'version-2'),
    reserve: join(directory, RESERVE_FILE),
  };
}

it('low disk space causes a single warning, which is withdrawn when space is freed', async () => {
  const { checkWithFreeSpace, reportedCodes, findingStore } = await createMonitor();
  await checkWithFreeSpace(900);
  expect(reportedCodes).toEqual([]);
  for (const free of [90, 60, 5, 4]) await checkWithFreeSpace(free);
  expect(reportedCodes).toEqual(['ZK-SPACE-005']);
  await checkWithFreeSpace(900);
  expect(findingStore.findings).toEqual([]);
});

it('the file that reserves disk space for emergencies is deleted when the volume is nearly full, but not when space is merely low', async () => {
  const { checkWithFreeSpace, reserve } = await createMonitor();
  writeFileSync(reserve, 'x');
  await checkWithFreeSpace(90);
  expect(existsSync(reserve)).toBe(true);
  await checkWithFreeSpace(5);
  expect(existsSync(reserve)).toBe(false);
});

const INTACT = encodeSnapshot([]);
const SNAPSHOTS: Record<string, Buffer> = {
  I: INTACT,
  U: INTACT.subarray(0, 50),
  C: Buffer.from(INTACT.toString('latin1').replace('xxx', 'xyx'), 'latin1'),
};

/** Writes snapshot.1 and so on. Each letter stands for one that is intact, unfinished or corrupt. */
function writeSnapshots(directory: string, states: string): void {
  mkdirSync(directory, { recursive: true });
  for (const [index, state] of [...states].entries())
    writeFileSync(join(directory, `snapshot.${index + 1}`), SNAPSHOTS[state] as Buffer);
}

it.each([
  ['three complete snapshots', 'IIIUI', 2],
  ['three snapshots if only the oldest of them is intact', 'IIICC', 3],
  ['the last intact snapshot, but none before it', 'IICCC', 2],
  ['an intact snapshot besides the newest, which ZooKeeper may overwrite', 'IICCI', 2],
  ['everything if no snapshot is intact', 'CCCCC', 1],
])('when disk space is low, the purge keeps %s', async (_kept, states, oldestKept) => {
  const { checkWithFreeSpace, snapshotDir } = await createMonitor();
  writeSnapshots(snapshotDir, states);
  for (const _round of ['verifies', 'deletes']) await checkWithFreeSpace(90);
  const kept = [1, 2, 3, 4, 5].filter((zxid) => zxid >= oldestKept);
  expect(readdirSync(snapshotDir).toSorted()).toEqual(kept.map((zxid) => `snapshot.${zxid}`));
});

it.each([
  ['at once, and then once in each interval', '1000', [3, 5, 3]],
  ['never if the interval is 0', '0', [6, 6, 6]],
])('with ample space, old files are purged %s', async (_when, interval, expectedCounts) => {
  const { checkWithFreeSpace, monitor, snapshotDir } = await createMonitor(1_000, interval);
  writeSnapshots(snapshotDir, '');
  writeFileSync(join(snapshotDir, 'snapshot.unusable.9'), INTACT);
  const counts: number[] = [];
  for (const hours of [0, 999, 1_000]) {
    writeSnapshots(snapshotDir, 'IIIII');
    await checkWithFreeSpace(900, hours * 3_600_000);
    counts.push(readdirSync(snapshotDir).length);
  }
  expect(counts).toEqual(expectedCounts);
  expect(monitor.getResourceUsage().lastPurgeMs).toBeUndefined();
});

it.each([
  ['deletes at once what a snapshot replaces that was verified in advance', false, 2],
  ['does not rely on that snapshot if it has changed since', true, 1],
])('when space gets low, the check %s', async (_result, isChanged, oldestKept) => {
  const { checkWithFreeSpace, measure, snapshotDir } = await createMonitor(100);
  writeSnapshots(snapshotDir, 'III');
  writeFileSync(join(snapshotDir, 'log.9'), Buffer.alloc(20 * MIB, 1));
  await checkWithFreeSpace(70);
  for (const zxid of [4, 5]) writeFileSync(join(snapshotDir, `snapshot.${zxid}`), INTACT);
  if (isChanged) writeFileSync(join(snapshotDir, 'snapshot.2'), SNAPSHOTS['C'] as Buffer);
  await measure(9);
  expect(readdirSync(snapshotDir).toSorted()[1]).toBe(`snapshot.${oldestKept}`);
});

it('an entry that cannot be deleted keeps neither the other files nor the reserve file from being deleted', async () => {
  const { checkWithFreeSpace, snapshotDir, reserve } = await createMonitor();
  writeSnapshots(snapshotDir, 'IIIII');
  mkdirSync(join(snapshotDir, 'snapshot.2.saved'));
  rmSync(join(snapshotDir, 'snapshot.2'));
  await checkWithFreeSpace(90);
  writeFileSync(reserve, 'x');
  await expect(checkWithFreeSpace(5)).rejects.toThrow('snapshot.2.saved');
  expect([existsSync(join(snapshotDir, 'snapshot.1')), existsSync(reserve)]).toEqual([false, false]);
});

it.each([
  ['unfinished', '1', 'snapshot.1'],
  ['finished', '2', 'snapshot.200000001'],
])(
  'the purge relies on snapshots from the leader only if the sync has finished: %s',
  async (_sync, currentEpoch, oldest) => {
    const { checkWithFreeSpace, snapshotDir } = await createMonitor();
    writeSnapshots(snapshotDir, 'I');
    for (const counter of [1, 2, 3]) writeFileSync(join(snapshotDir, `snapshot.20000000${counter}`), INTACT);
    writeFileSync(join(snapshotDir, 'acceptedEpoch'), '2');
    writeFileSync(join(snapshotDir, 'currentEpoch'), currentEpoch);
    for (const _round of ['verifies', 'deletes']) await checkWithFreeSpace(90);
    expect(
      readdirSync(snapshotDir)
        .filter((name) => name.startsWith('snapshot'))
        .toSorted()[0],
    ).toBe(oldest);
  },
);

it('the time until the volume is full is extrapolated from successive measurements of free space', async () => {
  const { checkWithFreeSpace, monitor } = await createMonitor();
  for (const [free, atMs] of [
    [1_000, 0],
    [900, 50_000],
    [800, 100_000],
  ] as const)
    await checkWithFreeSpace(free, atMs);
  expect(monitor.getResourceUsage().volumes).toEqual([
    { name: 'data', freeBytes: 800 * MIB, sizeBytes: 1_000 * MIB, fullInMs: 800_000 },
  ]);
});

it.each([
  ['30 MiB/s', 30],
  ['300 MiB/s', 300],
])('writes of %s do not fill the volume before a check has found it low', async (_, mibPerSecond) => {
  for (let startMib = 3_100; startMib < 3_400; startMib += 37) {
    const { checkWithFreeSpace, monitor } = await createMonitor(4_000);
    let [freeMib, nowMs] = [startMib, 0];
    while (freeMib >= 400) {
      await checkWithFreeSpace(freeMib, nowMs);
      nowMs += monitor.getCheckIntervalMs();
      freeMib = startMib - (mibPerSecond * nowMs) / 1_000;
    }
    expect(freeMib).toBeGreaterThan(100);
  }
});

it.each([
  [250, 1_000],
  [100, 500],
  [5_000, 10_000],
])(
  'an idle volume with %d MiB free is checked within %d ms, because a burst may begin',
  async (freeMib, limitMs) => {
    const { checkWithFreeSpace, monitor } = await createMonitor();
    for (const atMs of [0, 10_000]) await checkWithFreeSpace(freeMib, atMs);
    expect(monitor.getCheckIntervalMs()).toBeLessThanOrEqual(limitMs);
    expect(monitor.getCheckIntervalMs()).toBeGreaterThan(limitMs / 2);
  },
);
