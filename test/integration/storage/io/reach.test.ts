import { appendFileSync, readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { readVolumeContents } from '../../../../src/storage/io/check-volume.ts';
import { flushSnapshot, LogFollower } from '../../../../src/storage/io/durable-zxids.ts';
import { listDataDir } from '../../../../src/storage/io/list-data-files.ts';
import { Purge } from '../../../../src/storage/io/purge.ts';
import { compactZxids, formatReach, type Reach, readReach } from '../../../../src/storage/reach.ts';
import { isLostEnd } from '../../../../src/storage/snapshot-findings.ts';
import { parseZooKeeperVersion, type ZooKeeperVersion } from '../../../../src/zookeeper/version.ts';
import {
  buildTxns,
  compressSnapshot,
  encodeLog,
  encodeRecord,
  encodeSnapshot,
  writeVolume,
  makeTestZxid as zxid,
} from '../../../support/data-files.ts';
import { lockVolume } from '../../../support/locked-volume.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

type Files = Readonly<Record<string, Buffer | undefined>>;

const VERSION = parseZooKeeperVersion('3.9.6') as ZooKeeperVersion;
const SNAPSHOT = encodeSnapshot([]);
const encodeEpoch = (epoch: number, from: number, to: number) => encodeLog(buildTxns(epoch, from, to), 8_192);
const THREE_EPOCHS: Files = {
  'snapshot.0': SNAPSHOT,
  'log.100000001': encodeEpoch(1, 1, 5),
  'log.200000001': encodeEpoch(2, 1, 5),
  'log.300000001': encodeEpoch(3, 1, 5),
};
const EPOCH_ENDS = [zxid(1, 5), zxid(2, 5), zxid(3, 5)];

function createVolume(files: Files) {
  const dataDir = createTempDirectory();
  const directories = { dataDir, dataLogDir: dataDir };
  for (const [name, bytes] of Object.entries(files)) if (bytes) writeVolume(directories, { [name]: bytes });
  return directories;
}

describe('a volume with a recorded reach', () => {
  it.each<[string, Files, Partial<Reach>, string | undefined]>([
    ['is intact', {}, {}, undefined],
    ['has gone further', { 'log.400000001': encodeEpoch(4, 1, 2) }, {}, undefined],
    ['lacks a whole epoch', { 'log.200000001': undefined }, {}, 'gap'],
    ['lacks its first log', { 'log.100000001': undefined }, {}, 'gap'],
    ['lacks the end of an epoch', { 'log.200000001': encodeEpoch(2, 1, 4) }, {}, 'gap'],
    ['lacks its newest log', { 'log.300000001': undefined }, {}, 'end'],
    ['has a truncated newest log', { 'log.300000001': encodeEpoch(3, 1, 5).subarray(0, 200) }, {}, 'end'],
    ['ends before the last zxid of its stopped server', {}, { end: zxid(3, 6) }, 'end'],
    [
      'has lost uncommitted transactions',
      { 'log.400000001': encodeEpoch(4, 1, 2) },
      { end: zxid(3, 6) },
      undefined,
    ],
    [
      'was purged',
      { 'snapshot.0': undefined, 'log.100000001': undefined, 'snapshot.200000003': SNAPSHOT },
      {},
      undefined,
    ],
    [
      'lacks a log that a snapshot replaces',
      { 'log.200000001': undefined, 'snapshot.200000005': SNAPSHOT },
      {},
      undefined,
    ],
    ['lacks its newest snapshot from the leader', {}, { zxids: [zxid(3, 900)] }, 'end'],
    [
      'lacks a snapshot from the leader at the start of an epoch',
      {},
      { zxids: [zxid(3, 0), zxid(3, 5)] },
      'gap',
    ],
    ['has only logs, as with ZooKeeper 3.4', { 'snapshot.0': undefined }, {}, undefined],
    [
      'has only logs, and lacks the first',
      { 'snapshot.0': undefined, 'log.100000001': undefined },
      {},
      'gap',
    ],
  ])('%s', (_, files, reach, expected) => {
    const volume = createVolume({ ...THREE_EPOCHS, ...files });
    const { gap } = readVolumeContents(volume, VERSION, false, { zxids: EPOCH_ENDS, ...reach });
    expect(gap && (isLostEnd(gap) ? 'end' : 'gap')).toBe(expected);
  });
});

describe('the record in the state file', () => {
  const started = { begun: { voters: [1], epoch: 1 }, consents: [{ kind: 'empty-volume' }] };
  const reach = { zxids: EPOCH_ENDS, end: zxid(3, 6) };
  const stopped = { ...started, ...formatReach(reach, started) };

  it('is read as it was written', () => {
    expect(readReach(stopped)).toEqual({ ...reach, parents: new Map() });
  });

  it('loses the possibly uncommitted end when any version starts the server', () => {
    expect(readReach({ ...stopped, begun: started.begun })).toEqual({
      zxids: EPOCH_ENDS,
      parents: new Map(),
    });
  });

  it.each([
    ['empty-volume', []],
    ['downgrade', EPOCH_ENDS],
  ])('after a later consent of the kind %s', (kind, zxids) => {
    expect(readReach({ ...stopped, consents: [...started.consents, { kind }] }).zxids).toEqual(zxids);
  });

  it('keeps one transaction per epoch, and the start of an epoch, from the oldest snapshot on', () => {
    const zxids = [zxid(3, 7), zxid(1, 5), zxid(2, 5), zxid(3, 0), zxid(2, 9), zxid(3, 7)];
    expect(compactZxids(zxids, zxid(2, 1))).toEqual([zxid(2, 9), zxid(3, 0), zxid(3, 7)]);
  });
});

describe('finding what is durable', () => {
  it('stops at the committed zxid, and continues from there as the log grows', async () => {
    const { dataDir } = createVolume({ ...THREE_EPOCHS, 'log.300000001': encodeLog(buildTxns(3, 1, 9_000)) });
    const follower = new LogFollower();
    const readUpTo = (limit?: bigint) => follower.readEpochEnds(listDataDir(dataDir), 0n, limit);
    expect(await readUpTo(zxid(3, 5))).toEqual(EPOCH_ENDS);
    const records = Buffer.concat(buildTxns(4, 1, 2).map(encodeRecord));
    appendFileSync(`${dataDir}/version-2/log.300000001`, records.subarray(0, -1));
    expect(await readUpTo()).toEqual([zxid(1, 5), zxid(2, 5), zxid(3, 9_000), zxid(4, 1)]);
  });

  it('finds the end in the previous log if the newest has no transaction yet', async () => {
    const { dataDir } = createVolume({ ...THREE_EPOCHS, 'log.300000006': encodeLog([], 8_192) });
    expect(await new LogFollower().readEpochEnds(listDataDir(dataDir), 0n)).toEqual(EPOCH_ENDS);
  });

  it('does not count a snapshot that is still being written', async () => {
    const { dataDir } = createVolume({ 'snapshot.1': SNAPSHOT, 'snapshot.2': SNAPSHOT.subarray(0, 50) });
    const data = listDataDir(dataDir);
    expect(await Promise.all(data.snapshots.map((file) => flushSnapshot(data, file)))).toEqual([false, true]);
  });
});

describe.each(['.gz', '.snappy'] as const)('an early purge of %s snapshots', (compression) => {
  const complete = compressSnapshot(SNAPSHOT, compression);
  const halfWritten = complete.subarray(0, 40);

  it.each([
    ['keeps the last good snapshot if the retained ones are half-written', halfWritten, true],
    ['deletes it if a retained one is complete', complete, false],
  ])('%s', async (_, retained, isKept) => {
    const snapshots = [complete, retained, halfWritten, halfWritten];
    const directories = createVolume(
      Object.fromEntries(snapshots.map((bytes, index) => [`snapshot.${index + 1}${compression}`, bytes])),
    );
    const purge = new Purge(await lockVolume(directories), 3, VERSION);
    await purge.verify('for now');
    await purge.deleteOldFiles();
    expect(readdirSync(`${directories.dataDir}/version-2`).includes(`snapshot.1${compression}`)).toBe(isKept);
  });
});
