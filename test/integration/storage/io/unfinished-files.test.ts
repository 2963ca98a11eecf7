import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { openBackupSource } from '../../../../src/backup/io/backup-source.ts';
import { readVolumeContents } from '../../../../src/storage/io/check-volume.ts';
import { deleteUnfinishedSnapshots } from '../../../../src/storage/io/free-space.ts';
import { listVolume } from '../../../../src/storage/io/list-data-files.ts';
import type { Reach } from '../../../../src/storage/reach.ts';
import { parseZooKeeperVersion, type ZooKeeperVersion } from '../../../../src/zookeeper/version.ts';
import {
  buildTxns,
  compressSnapshot,
  encodeLog,
  encodeSnapshot,
  LOG_HEADER,
  writeVolume,
  makeTestZxid as zxid,
} from '../../../support/data-files.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

type Files = Readonly<Record<string, Buffer>>;

const VERSION = parseZooKeeperVersion('3.9.6') as ZooKeeperVersion;
const SNAPSHOT = encodeSnapshot(buildTxns(1, 1, 5));
const UNFINISHED = SNAPSHOT.subarray(0, 100);
const NOTHING = Buffer.alloc(0);
const encodeEpoch = (epoch: number, to = 5) => encodeLog(buildTxns(epoch, 1, to), 8_192);
const TORN_LOG = encodeLog(buildTxns(1, 1, 6)).subarray(0, -10);
const RECORDED = [zxid(1, 5), zxid(2, 0)];
const beginsAfter = (...parents: bigint[]) =>
  new Map(parents.map((parent, index) => [zxid(index + 2, 0), parent]));

/** Returns whether the startup and a backup accept a volume that has five transactions, and `files`. */
async function judge(files: Files, changes: Partial<Reach>): Promise<boolean[]> {
  const dataDir = createTempDirectory();
  const volume = { dataDir, dataLogDir: dataDir };
  writeVolume(volume, { 'snapshot.0': encodeSnapshot([]), 'log.100000001': encodeEpoch(1), ...files });
  const reach = { zxids: [zxid(1, 3)], ...changes };
  const { gap, ignoredTransactions } = readVolumeContents(volume, VERSION, false, reach);
  const source = await openBackupSource({
    listFiles: () => listVolume(volume, VERSION),
    isSoleMember: false,
    readReach: () => reach,
    queryCommittedZxid: async () => undefined,
  }).catch(() => undefined);
  source?.close();
  return [gap === undefined && ignoredTransactions === undefined, source !== undefined];
}

describe('the startup and a backup', () => {
  it.each<[string, Files, Partial<Reach>?]>([
    ['the snapshot of a leader', { 'snapshot.200000000': UNFINISHED }],
    ['an empty snapshot', { 'snapshot.200000000': NOTHING }],
    ['a compressed snapshot', { 'snapshot.200000000.gz': compressSnapshot(SNAPSHOT, '.gz').subarray(0, 40) }],
    ['two snapshots', { 'snapshot.200000000': UNFINISHED, 'snapshot.300000000': UNFINISHED }],
    ['a snapshot before later writes', { 'snapshot.200000000': UNFINISHED, 'log.300000001': encodeEpoch(3) }],
    ['a snapshot that is ahead of the log', { 'snapshot.100000007': UNFINISHED }],
    ['a snapshot whose log was never written', { 'snapshot.200000002': UNFINISHED }],
    [
      'a snapshot before an interrupted sync',
      { 'snapshot.200000000': UNFINISHED },
      { syncedAfter: zxid(2, 0) },
    ],
    [
      'a recorded snapshot that was being written again',
      { 'snapshot.200000000': UNFINISHED },
      { zxids: RECORDED, parents: beginsAfter(zxid(1, 5)) },
    ],
    [
      'such a snapshot after an epoch without writes',
      { 'snapshot.300000000': UNFINISHED, 'log.400000001': encodeEpoch(4) },
      { zxids: [...RECORDED, zxid(3, 0), zxid(4, 5)], parents: beginsAfter(zxid(1, 5), zxid(2, 0)) },
    ],
    ['the last record of a log', { 'log.100000001': TORN_LOG }],
    ['that record before a new epoch', { 'log.100000001': TORN_LOG, 'log.200000001': encodeEpoch(2) }],
    ['an empty log', { 'log.200000001': NOTHING }],
    ['half the header of a log', { 'log.200000001': LOG_HEADER.subarray(0, 7) }],
    ['a log with only zeros', { 'log.200000001': Buffer.alloc(8_192) }],
    ['a log with only a header', { 'log.200000001': LOG_HEADER }],
    ['a snapshot and a log', { 'snapshot.200000000': UNFINISHED, 'log.200000001': NOTHING }],
    ['the epoch files', { 'currentEpoch.tmp': NOTHING, 'acceptedEpoch.tmp': NOTHING }],
  ])('accept data in which the member left this unfinished: %s', async (_, files, reach = {}) => {
    expect(await judge(files, reach)).toEqual([true, true]);
  });

  it.each<[string, Files, Partial<Reach>]>([
    ['that the state file records', { 'snapshot.200000000': UNFINISHED }, { zxids: RECORDED }],
    ['within an epoch', { 'snapshot.100000009': UNFINISHED }, { zxids: [zxid(1, 9)] }],
    ['that arrived just before a crash', { 'snapshot.200000000': UNFINISHED }, { syncedAfter: 0n }],
    ['on a volume without a record', { 'snapshot.200000000': UNFINISHED }, { zxids: [] }],
    [
      'whose epoch began after the end of the log',
      { 'snapshot.200000000': UNFINISHED },
      { zxids: RECORDED, parents: beginsAfter(zxid(1, 9)) },
    ],
    [
      'that replaced uncommitted transactions',
      { 'snapshot.200000000': UNFINISHED, 'log.200000001': encodeEpoch(2) },
      { zxids: [zxid(1, 3), zxid(2, 0)], parents: beginsAfter(zxid(1, 4)) },
    ],
  ])('refuse data without a snapshot from the leader %s', async (_, files, reach) => {
    expect(await judge(files, reach)).toEqual([false, false]);
  });

  it('refuse a log that was cut off before a recorded transaction', async () => {
    const files = { 'log.100000001': TORN_LOG, 'log.200000001': encodeEpoch(2) };
    expect(await judge(files, { zxids: [zxid(1, 6)] })).toEqual([false, false]);
  });
});

describe('after an exit on a full volume, the newest snapshot', () => {
  const NEWEST = 'snapshot.200000000';
  const LOGGED = { zxids: [zxid(1, 5)], end: zxid(2, 3) };

  it.each<[string, Buffer | 'unreadable', Reach, Buffer?]>([
    ['is deleted if it is unfinished', UNFINISHED, LOGGED],
    ['is deleted if it is empty', NOTHING, LOGGED],
    ['is kept if it is complete', SNAPSHOT, LOGGED],
    ['is kept if it cannot be read', 'unreadable', LOGGED],
    ['is kept if it came from the leader', UNFINISHED, { ...LOGGED, zxids: RECORDED }],
    ['is kept if the volume could not be measured', UNFINISHED, { zxids: [] }],
    ['is kept if the logs end too early', UNFINISHED, { ...LOGGED, end: zxid(1, 2) }],
    ['is kept if no other is complete', UNFINISHED, LOGGED, UNFINISHED],
  ])('%s', async (title, content, reach, oldest = SNAPSHOT) => {
    const dataDir = createTempDirectory();
    const volume = { dataDir, dataLogDir: dataDir };
    const path = join(dataDir, 'version-2', NEWEST);
    writeVolume(volume, { 'snapshot.0': oldest, ...(content !== 'unreadable' && { [NEWEST]: content }) });
    // Reading a directory fails even for root.
    if (content === 'unreadable') mkdirSync(path);
    await deleteUnfinishedSnapshots(volume as never, VERSION, reach);
    expect(existsSync(path)).toBe(title.startsWith('is kept'));
    expect(existsSync(join(dataDir, 'version-2/snapshot.0'))).toBe(true);
  });
});
