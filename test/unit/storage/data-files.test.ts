import { describe, expect, it } from 'vitest';
import {
  classifyVolumeData,
  type DataDirListing,
  isZooKeeperFileName,
  parseDataDirListing,
  type VolumeDataState,
} from '../../../src/storage/data-files.ts';
import { parseZooKeeperVersion } from '../../../src/zookeeper/version.ts';

const listingOf = (...names: string[]) => parseDataDirListing('/data/version-2', names);
const emptyListing = listingOf();
const isEmpty = (listing: Parameters<typeof classifyVolumeData>[0]) =>
  classifyVolumeData(listing, 0) === 'empty';

describe('parsing the file names in ZooKeeper’s version-2 directory', () => {
  it('snapshots and transaction logs are sorted by zxid, not alphabetically', () => {
    const { snapshots, logs } = listingOf(
      'snapshot.9',
      'snapshot.100000002',
      'snapshot.a',
      'log.1',
      'log.10',
    );
    expect(snapshots.map(({ name }) => name)).toEqual(['snapshot.100000002', 'snapshot.a', 'snapshot.9']);
    expect(logs.map(({ zxid }) => zxid)).toEqual([16n, 1n]);
  });

  it('the compression of a snapshot is detected from its file extension', () => {
    expect(
      listingOf('snapshot.1.gz', 'snapshot.2.snappy', 'snapshot.3').snapshots.map(
        ({ compression }) => compression,
      ),
    ).toEqual(['plain', 'snappy', 'gz']);
  });

  const IGNORED_NAMES = [
    'snapshot',
    'snapshot.',
    'snapshot.x',
    'snapshot..1',
    'snapshot.-1',
    'log.8000000000000000',
  ];
  it.each([
    ...IGNORED_NAMES,
    'acceptedEpoch',
    'old-log.1',
    'zk-entrypoint.unusable.snapshot.5',
    'Snapshot.5',
  ])(
    'a file that ZooKeeper would not read as a snapshot or transaction log does not count as data (file: %s)',
    (name) => expect(isEmpty({ data: listingOf(name), log: emptyListing })).toBe(true),
  );

  const DATA_FILE_NAMES = [
    'snapshot.0',
    'log.1',
    'snapshot.100000000.gz',
    'snapshot.A',
    'log.0001',
    'snapshot.+5',
    'log.1.',
  ];
  it.each([...DATA_FILE_NAMES, 'snapshot.5.tmp', 'log.1.bak', 'log.1.gz.gz', 'snapshot.5.gz.old'])(
    'a snapshot or transaction log counts as data, whether it is in the data directory or the log directory (file: %s)',
    (name) => {
      expect(isEmpty({ data: listingOf(name), log: emptyListing })).toBe(false);
      expect(isEmpty({ data: emptyListing, log: listingOf(name) })).toBe(false);
    },
  );

  it.each<[string, DataDirListing, DataDirListing, VolumeDataState, number?]>([
    ['no files', emptyListing, emptyListing, 'empty'],
    ['only an epoch', emptyListing, emptyListing, 'empty', 1],
    ['only snapshot.0', listingOf('snapshot.0'), emptyListing, 'created'],
    ['only a compressed snapshot.0', listingOf('snapshot.0.gz'), emptyListing, 'created'],
    ['snapshot.0 and epoch 0', listingOf('snapshot.0'), emptyListing, 'created', 0],
    ['snapshot.0 and the epoch -1 of a non-voter', listingOf('snapshot.0'), emptyListing, 'created', -1],
    ['snapshot.0 and the epoch of a quorum', listingOf('snapshot.0'), emptyListing, 'served', 1],
    ['snapshot.0 and a transaction log', listingOf('snapshot.0'), listingOf('log.100000001'), 'served'],
    ['a snapshot with transactions', listingOf('snapshot.0', 'snapshot.100000002'), emptyListing, 'served'],
    ['only a transaction log', emptyListing, listingOf('log.1'), 'served'],
    ['only unrelated files', listingOf('log.x.tmp', 'acceptedEpoch'), emptyListing, 'empty'],
  ])(
    'a volume is classified as empty, newly initialized or already used, based on its files and its epoch (case: %s)',
    (_, data, log, expected, epoch = 0) => {
      expect(classifyVolumeData({ data, log }, epoch)).toBe(expected);
    },
  );

  it('for ZooKeeper versions before 3.6, a file whose name has a suffix after the zxid is ignored', () => {
    const names = ['snapshot.5', 'snapshot.6.tmp', 'snapshot.7.gz', 'log.5', 'log.6.bak', 'log.7.'];
    const { snapshots, logs } = parseDataDirListing(
      '/data/version-2',
      names,
      parseZooKeeperVersion('3.4.13'),
    );
    expect(snapshots.map(({ name }) => name)).toEqual(['snapshot.5']);
    expect(logs.map(({ name }) => name)).toEqual(['log.7.', 'log.5']);
  });
});

describe('inspecting a data directory', () => {
  it('a data directory whose files cannot be listed is assumed to contain data, never to be empty', () => {
    const unlisted = { ...emptyListing, problem: 'is not a directory' };
    expect(classifyVolumeData({ data: unlisted, log: unlisted }, 0)).toBe('served');
  });

  it.each([
    'snapshot.100000000',
    'log.1',
    'snapshot.1.gz',
    'currentEpoch',
    'currentEpoch.tmp',
    'updatingEpoch',
    'acceptedEpoch',
    'log.1.bak',
  ])('a file named %s is recognized as a ZooKeeper file', (name) => {
    expect(isZooKeeperFileName(name)).toBe(true);
  });

  it.each(['log.bak', 'lost+found'])('a file named %s is not recognized as a ZooKeeper file', (name) => {
    expect(isZooKeeperFileName(name)).toBe(false);
  });
});
