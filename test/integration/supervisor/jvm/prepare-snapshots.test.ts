import { promises, readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { listDataDir } from '../../../../src/storage/io/list-data-files.ts';
import { findNewestCompleteSnapshot } from '../../../../src/storage/io/read-data-files.ts';
import { estimateSnapshotBytes } from '../../../../src/storage/io/snapshot-sizes.ts';
import { prepareSnapshots } from '../../../../src/supervisor/jvm/prepare-snapshots.ts';
import { MemberState } from '../../../../src/supervisor/member-state.ts';
import { readVolumeState } from '../../../../src/supervisor/observation.ts';
import { verifyMemberSnapshots } from '../../../../src/supervisor/startup/snapshot-fallback.ts';
import { parseZooKeeperVersion } from '../../../../src/zookeeper/version.ts';
import {
  buildTxns,
  compressSnapshot,
  encodeLog,
  encodeSnapshot,
  writeVolume,
} from '../../../support/data-files.ts';
import { createTempDirectory } from '../../../support/run-program.ts';
import { getDataDirectories } from '../../../support/stopped-member.ts';
import { createMember, createObservation } from '../../../unit/supervisor/startup/member.ts';

const TXNS = buildTxns(1, 1, 9);
const INTACT = encodeSnapshot(TXNS, { lastApplied: 0x100000009n, lastProcessed: 0x100000009n });
const NEWEST = 'snapshot.100000009';
const OLDER = { 'snapshot.0': encodeSnapshot([]), 'log.100000001': encodeLog(TXNS) };

const flipBit = (bytes: Buffer, offset: number) =>
  Buffer.from(
    bytes.map((byte, index) => (index === (bytes.length + offset) % bytes.length ? byte ^ 1 : byte)),
  );
const CORRUPT = flipBit(INTACT, INTACT.indexOf('xxx'));

async function createVolume(files: Record<string, Buffer>, version = '3.9.7') {
  const directories = getDataDirectories(createTempDirectory());
  writeVolume(directories, files);
  const member = await createMember({
    ZK_DATA_DIR: directories.dataDir,
    ZK_DATA_LOG_DIR: directories.dataLogDir,
  });
  const config = { ...member.config, distribution: { version: parseZooKeeperVersion(version) } };
  const path = `${directories.dataDir}/version-2`;
  return {
    directories,
    path,
    read: () => readVolumeState(member),
    /** Returns the file names afterwards. */
    async prepare() {
      const state = new MemberState(
        createObservation({ ...member, config } as never, readVolumeState(member)),
      );
      const context = { lockedVolume: directories, log: { write() {} }, state };
      await prepareSnapshots(context as never, await verifyMemberSnapshots(state.observation));
      return readdirSync(path).toSorted();
    },
  };
}

describe.each([
  ['', '.corrupt.gz'],
  ['.gz', '.gz.corrupt'],
  ['.snappy', '.snappy.corrupt.gz'],
] as const)('snapshot%s', (format, newSuffix) => {
  it.each([
    ['a corrupt znode', compressSnapshot(CORRUPT, format)],
    ['a corrupt path length', compressSnapshot(flipBit(INTACT, INTACT.indexOf('/txn') - 1), format)],
    ['a corrupt trailer', compressSnapshot(flipBit(INTACT, -20), format)],
  ])('with %s is renamed once, and then looks unfinished', async (_damage, bytes) => {
    const volume = await createVolume({ ...OLDER, [NEWEST + format]: bytes });
    expect(await volume.prepare()).toEqual(['snapshot.0', NEWEST + newSuffix]);
    expect(await volume.prepare()).toEqual(['snapshot.0', NEWEST + newSuffix]);
    expect(readFileSync(`${volume.path}/${NEWEST}${newSuffix}`)).toEqual(bytes);
    expect(findNewestCompleteSnapshot(listDataDir(volume.directories.dataDir))?.file.name).toBe('snapshot.0');
  });

  it('keeps its name if it is intact', async () => {
    const volume = await createVolume({ ...OLDER, [NEWEST + format]: compressSnapshot(INTACT, format) });
    expect(await volume.prepare()).toEqual(['snapshot.0', NEWEST + format]);
  });
});

it.each<[string, Record<string, Buffer>]>([
  ['no snapshot is intact', { 'snapshot.0': CORRUPT, [NEWEST]: CORRUPT }],
  ['only an older snapshot is corrupt', { 'snapshot.0': CORRUPT, [NEWEST]: INTACT }],
  ['ZooKeeper skips the snapshot anyway', { 'snapshot.0': INTACT, [NEWEST]: CORRUPT.subarray(0, -9) }],
])('nothing is renamed if %s', async (_case, files) => {
  expect(await (await createVolume(files)).prepare()).toEqual(Object.keys(files));
});

it('every corrupt snapshot that ZooKeeper could try first is renamed', async () => {
  const volume = await createVolume({
    'snapshot.5': INTACT,
    'snapshot.5.gz': compressSnapshot(CORRUPT, '.gz'),
    'snapshot.6': CORRUPT,
  });
  expect(await volume.prepare()).toEqual(['snapshot.5', 'snapshot.5.gz.corrupt', 'snapshot.6.corrupt.gz']);
});

it('the logs must still reach a renamed snapshot', async () => {
  const volume = await createVolume({
    ...OLDER,
    [NEWEST]: CORRUPT,
    'log.200000001': encodeLog(buildTxns(2, 1, 3)),
  });
  await volume.prepare();
  expect(volume.read().contents.gap).toBeUndefined();
  writeVolume(volume.directories, { 'log.100000001': encodeLog(TXNS.slice(0, 3)) });
  expect(volume.read().contents.gap?.kind).toBe('unreached-snapshot');
});

it('ZooKeeper 3.4 gets a name that its purge does not delete', async () => {
  const volume = await createVolume({ ...OLDER, [NEWEST]: CORRUPT }, '3.4.10');
  expect(await volume.prepare()).toEqual([`corrupt.${NEWEST}`, 'snapshot.0']);
});

it('the snapshot of an unacknowledged sync does not become one that the logs must reach', async () => {
  const volume = await createVolume({
    ...OLDER,
    'snapshot.200000005.tmp': CORRUPT,
    currentEpoch: Buffer.from('2'),
  });
  expect(await volume.prepare()).toContain('corrupt.snapshot.200000005.tmp');
  expect(volume.read().contents.gap).toBeUndefined();
});

it('a renamed snapshot is not taken for a compressed one, which would lengthen initLimit', async () => {
  const volume = await createVolume({ 'snapshot.5': INTACT, [NEWEST]: CORRUPT });
  await volume.prepare();
  expect(estimateSnapshotBytes(volume.directories.dataDir)).toBe(INTACT.length);
});

it.each([
  ['once', 1],
  ['always', Number.POSITIVE_INFINITY],
])('an intact snapshot that %s has a read error keeps its name', async (_how, failures) => {
  const volume = await createVolume({ ...OLDER, [NEWEST]: INTACT });
  const { stat } = promises;
  let count = 0;
  const spy = vi.spyOn(promises, 'stat').mockImplementation(async (path) => {
    if (String(path).endsWith(NEWEST) && ++count <= failures)
      throw Object.assign(new Error('EIO'), { code: 'EIO' });
    return stat(path);
  });
  onTestFinished(() => spy.mockRestore());
  expect(await volume.prepare()).toEqual(['snapshot.0', NEWEST]);
  expect(count).toBeGreaterThan(0);
});
