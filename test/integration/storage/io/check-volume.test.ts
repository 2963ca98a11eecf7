import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import type { ConsentKind } from '../../../../src/config/settings/types/consent-list.ts';
import { observeVolumeLayout, readVolumeContents } from '../../../../src/storage/io/check-volume.ts';
import { findSeparateLogDirs, listDataDir } from '../../../../src/storage/io/list-data-files.ts';
import {
  formatRestoreQuarantineName,
  listQuarantineTimes,
  QUARANTINE_DIR,
  quarantineData,
} from '../../../../src/storage/io/quarantine.ts';
import { deleteHeaderlessLog } from '../../../../src/storage/io/read-data-files.ts';
import { type VolumeValidationOptions, validateVolume } from '../../../../src/storage/validate-volume.ts';
import { parseZooKeeperVersion, type ZooKeeperVersion } from '../../../../src/zookeeper/version.ts';
import { buildTxns, encodeLog } from '../../../support/data-files.ts';
import { lockVolume } from '../../../support/locked-volume.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

const SNAPSHOT = `ZKSN\0\0\0\u0002${'\u00ff'.repeat(8)}some nodes\0\0\0\u0001/`;
const HEADER = `ZKLG\0\0\0\u0002${'\0'.repeat(8)}`;
const LOG = `${HEADER}${'\0'.repeat(200)}`;
/**
 * A transaction log with one complete record, followed by a record that was cut off by a full disk. The format is that
 * of ZooKeeper's FileTxnLog.append.
 */
const TRUNCATED_LOG = `${HEADER}${'\0'.repeat(11)}\u0020${'\0'.repeat(15)}\u0001\0\0\0\u0001${'\0'.repeat(12)}B${'\0'.repeat(11)}\u0020half`;
const COMPRESSED = gzipSync(SNAPSHOT).toString('latin1');

/**
 * Short names that the tests use for files on the test volume. A file name that is not listed here is treated as a path
 * relative to the volume.
 */
const PATHS: Readonly<Record<string, string>> = {
  zero: 'data/version-2/snapshot.0',
  snapshot: 'data/version-2/snapshot.100000000',
  newer: 'data/version-2/snapshot.100000009',
  synced: 'data/version-2/snapshot.200000005',
  accepted: 'data/version-2/acceptedEpoch',
  current: 'data/version-2/currentEpoch',
  first: 'log/version-2/log.100000001',
  log: 'log/version-2/log.100000005',
  second: 'log/version-2/log.200000001',
  later: 'log/version-2/log.200000006',
};
type Files = Readonly<Record<string, string | undefined>>;
const HEALTHY_FILES: Files = { snapshot: SNAPSHOT, accepted: '1', current: '1', first: LOG };
const TRUNCATED_SYNC: Files = { synced: SNAPSHOT.slice(0, -1) };
const NO_FILES: Files = { snapshot: undefined, accepted: undefined, current: undefined, first: undefined };

/**
 * Creates a volume with HEALTHY_FILES and returns its path. Entries in `files` add or replace files, and an undefined
 * entry removes one.
 */
function createVolume(files: Files): string {
  const directory = createTempDirectory();
  for (const subdirectory of ['data', 'log', 'old'])
    mkdirSync(join(directory, subdirectory, 'version-2'), { recursive: true });
  for (const [name, content] of Object.entries({ ...HEALTHY_FILES, ...files }))
    if (content !== undefined) writeFileSync(join(directory, PATHS[name] ?? name), content, 'latin1');
  return directory;
}

interface ValidateOptions extends Partial<Pick<VolumeValidationOptions, 'lastStart' | 'consents'>> {
  readonly release?: string;
  readonly isSoleMember?: boolean;
  /** The name of the volume's subdirectory to use as the transaction log directory (default: `log`). */
  readonly logDirName?: string;
}

/**
 * Validates a volume and returns the severity and number of each reported problem, such as `error 010` for
 * ZK-VOLUME-010. Problems with the test machine's own mounts are omitted.
 */
function validate(volume: string | Files, options: ValidateOptions = {}): string {
  const directory = typeof volume === 'string' ? volume : createVolume(volume);
  const { lastStart, consents, logDirName = 'log' } = options;
  const version = parseZooKeeperVersion(options.release ?? '3.9.6') as ZooKeeperVersion;
  const settings = { dataDir: `${directory}/data`, dataLogDir: `${directory}/${logDirName}` };
  const observation = observeVolumeLayout(
    readVolumeContents(settings, version, options.isSoleMember),
    settings,
    lastStart?.dataLogDir,
  );
  return validateVolume(observation, { version, lastStart, consents })
    .findings.filter(({ code }) => !/ZK-VOLUME-01[78]/.test(code))
    .map(({ severity, code }) => `${severity} ${code.replace('ZK-VOLUME-', '')}`)
    .join(', ');
}

it.each(['3.4.13', '3.5.4', '3.8.0', '3.9.3', '3.9.6'])(
  'a healthy volume causes no error or warning (ZooKeeper version: %s)',
  (release) => {
    expect(validate({}, { release })).toBe('');
  },
);

describe('validating the data volume before startup', () => {
  it.each<[string, Files, string, string?]>([
    ['no snapshot', { snapshot: undefined }, 'error 004'],
    ['no snapshot, on ZooKeeper 3.4', { snapshot: undefined }, '', '3.4.13'],
    ['only an empty snapshot', { snapshot: '' }, 'error 005'],
    ['only an empty snapshot, on ZooKeeper 3.4', { snapshot: '' }, 'error 005', '3.4.13'],
    ['a snapshot with unrelated content', { snapshot: 'x'.repeat(50) }, 'error 005'],
    ['a truncated newest snapshot', { newer: SNAPSHOT.slice(0, -1) }, ''],
    // In the next cases, the member was offline and then received a full snapshot from the leader (SNAP sync).
    [
      'a truncated SNAP sync snapshot, and logs before and after it',
      { zero: SNAPSHOT, ...TRUNCATED_SYNC, later: LOG },
      'error 005',
    ],
    [
      'a truncated SNAP sync snapshot, and only a log after it',
      { ...NO_FILES, zero: SNAPSHOT, ...TRUNCATED_SYNC, later: LOG },
      'error 005',
    ],
    [
      'a truncated SNAP sync snapshot, and no logs',
      { ...NO_FILES, zero: SNAPSHOT, ...TRUNCATED_SYNC },
      'error 005',
    ],
    [
      'the .tmp file of an unfinished SNAP sync',
      { 'data/version-2/snapshot.200000005.tmp': 'ZKSN', later: LOG },
      '',
    ],
    ['a compressed snapshot', { [`${PATHS['newer']}.gz`]: COMPRESSED }, ''],
    ['a truncated compressed snapshot', { [`${PATHS['newer']}.gz`]: COMPRESSED.slice(0, 20) }, ''],
    // Validation reports nothing in the next two cases, because ZooKeeper itself refuses to start.
    ['a transaction log that contains only zeros', { log: '\0'.repeat(64) }, ''],
    ['a non-numeric epoch', { accepted: 'one' }, ''],
    ['transaction logs in the snapshot directory', { 'data/version-2/log.100000001': LOG }, 'error 013'],
    ['snapshots in the transaction log directory', { 'log/version-2/snapshot.1': SNAPSHOT }, 'error 013'],
    // Validation must fail here, because ZooKeeper would continue with the second log and silently skip the lost
    // transactions.
    ['a truncated transaction log before a later epoch', { first: TRUNCATED_LOG, second: LOG }, 'error 054'],
    [
      'a truncated transaction log that a later snapshot covers',
      { first: TRUNCATED_LOG, second: LOG, synced: SNAPSHOT },
      '',
    ],
    [
      'a truncated transaction log that the next one continues',
      { first: TRUNCATED_LOG, 'log/version-2/log.100000002': LOG },
      '',
    ],
    ['a snapshot outside version-2', { ...NO_FILES, 'data/snapshot.100000000': SNAPSHOT }, 'error 013'],
  ])(
    'validation reports an error for damaged or misplaced files only if starting ZooKeeper with them would be unsafe (case: %s)',
    (_, files, expected, release = '3.9.6') => {
      expect(validate(files, { release })).toBe(expected);
    },
  );
});

describe('checking the transaction logs for gaps before startup', () => {
  const logOf = (epoch: number, from: number, to: number) =>
    encodeLog(buildTxns(epoch, from, to), 99).toString('latin1');
  const first = logOf(1, 1, 3);

  function expectFindings(files: Files, expected: string) {
    expect(validate(files)).toBe(expected);
  }

  it('a jump in zxids is not reported as a gap if the next log begins with the first transaction of a new epoch', () =>
    expectFindings({ first, second: logOf(2, 1, 2) }, ''));

  it('a gap causes no error if a snapshot received from the leader (SNAP sync) contains the missing transactions', () =>
    expectFindings({ first, synced: SNAPSHOT, later: logOf(2, 6, 7) }, ''));

  it('a gap prevents startup if the snapshot that contained the missing transactions was deleted', () =>
    expectFindings({ first, later: logOf(2, 6, 7) }, 'error 054'));

  it('a gap within one epoch prevents startup', () =>
    expectFindings({ first, log: logOf(1, 5, 6) }, 'error 051'));

  it('a gap that is caused by a corrupt log header prevents startup', () =>
    expectFindings({ first: `ZxLG${first.slice(4)}` }, 'error 007'));

  it('a truncated snapshot from the start of an epoch prevents startup, except in a single-member ensemble', () => {
    const files = {
      first,
      second: logOf(2, 1, 2),
      'data/version-2/snapshot.200000000': SNAPSHOT.slice(0, 20),
    };
    expect([validate(files, { isSoleMember: true }), validate(files)]).toEqual(['', 'error 005']);
  });
});

describe('validating a volume whose only snapshot is damaged', () => {
  it.each<[string, Files, string, string?]>([
    ['an empty snapshot.0', { zero: '' }, ''],
    ['a truncated snapshot.0', { zero: SNAPSHOT.slice(0, 20) }, ''],
    ['a snapshot.0 that a power failure has left zeroed', { zero: '\0'.repeat(478) }, ''],
    ['an empty snapshot.0.gz', { [`${PATHS['zero']}.gz`]: '' }, ''],
    // Validation reports nothing for the next two snapshots, because ZooKeeper itself refuses to start with them.
    ['a truncated snapshot.0.gz', { [`${PATHS['zero']}.gz`]: COMPRESSED.slice(0, 20) }, ''],
    ['a snapshot.0 with unrelated content', { zero: `${'x'.repeat(60)}\0\0\0\u0001/` }, ''],
    ['empty, with logs that ZooKeeper 3.4 reads without it', { zero: '', first: LOG }, '', '3.4.13'],
    ['empty, with logs that ZooKeeper 3.9 does not read without it', { zero: '', first: LOG }, 'error 005'],
    ['empty although its name shows transactions', { synced: '' }, 'error 005'],
    ['an empty snapshot.0 that a leader was rewriting', { zero: '', accepted: '2', current: '2' }, ''],
    ['truncated during the first SNAP sync', { synced: 'ZKSN', accepted: '2', current: '-1' }, ''],
    ['truncated on a member that has served', { synced: 'ZKSN', accepted: '2', current: '2' }, 'error 005'],
  ])(
    'validation reports an error only if ZooKeeper might start with missing data (snapshot: %s)',
    (_, files, expected, release = '3.9.6') => {
      expect(validate({ ...NO_FILES, ...files }, { release })).toBe(expected);
    },
  );
});

describe('validating a volume for changes since the previous startup', () => {
  const lastStart = (zookeeper: string, dataLogDir = '') => ({ lastStart: { zookeeper, dataLogDir } });
  const logsInOldDirectory = { first: undefined, 'old/version-2/log.100000001': LOG };

  it.each([
    ['3.9.6', '3.9.6', ''],
    ['3.8.0', '3.9.6', ''],
    ['3.9.6', '3.8.0', ''],
    ['3.9.6', '3.4.13', 'error 014'],
    ['3.5.9', '3.4.13', ''],
  ])(
    'a change of ZooKeeper version is rejected only if the new version cannot read the data (from %s to %s, expected error: "%s")',
    (previous, release, expected) => {
      expect(validate({}, { release, ...lastStart(previous) })).toBe(expected);
    },
  );

  it('after the log directory setting changes, transaction logs left in the old directory cause an error unless the new directory has them too', () => {
    for (const [files, expected] of [
      [logsInOldDirectory, 'error 013'],
      [{ ...logsInOldDirectory, first: LOG }, ''],
    ] as const) {
      const directory = createVolume(files);
      expect(validate(directory, lastStart('3.9.6', join(directory, 'old')))).toBe(expected);
    }
  });

  // ZooKeeper creates the version-2 subdirectory of the log directory at every startup. If version-2 is missing later,
  // the log volume was replaced, and the acknowledged writes that existed only in the logs are lost.
  it('a transaction log volume that was replaced with an empty one causes an error, except at the first startup', () => {
    const directory = createVolume({});
    const last = lastStart('3.9.6', join(directory, 'log'));
    rmSync(join(directory, 'log/version-2'), { recursive: true });
    expect([validate(directory, last), validate(directory)]).toEqual(['error 054', '']);
    mkdirSync(join(directory, 'log/version-2'));
    expect(validate(directory, last)).toBe('');
  });

  it('using the data directory as the new transaction log directory causes an error unless the existing logs were moved there', () => {
    for (const [files, expected] of [
      [{}, 'error 054'],
      [{ 'data/version-2/log.100000001': LOG }, ''],
    ] as const) {
      const directory = createVolume(files);
      rmSync(join(directory, 'log'), { recursive: true });
      const options = { ...lastStart('3.9.6', join(directory, 'log')), logDirName: 'data' };
      expect(validate(directory, options)).toBe(expected);
    }
  });

  // A volume that another ZooKeeper image wrote has no record of its transaction log directory, so validation searches
  // the directories next to the data directory.
  it('at the first startup, a directory next to the data directory causes an error if it contains transaction logs but no snapshots', () => {
    expect(validate(logsInOldDirectory)).toBe('error 013');
    expect(validate({ ...logsInOldDirectory, 'old/version-2/snapshot.0': SNAPSHOT })).toBe('');
  });

  it('the search for misplaced transaction logs covers other volumes, but skips a volume with snapshots because it belongs to another server', () => {
    const dataDir = join(createVolume(NO_FILES), 'data');
    const findLogsOn = (files: Files, point = '') => {
      const volume = createVolume({ ...NO_FILES, ...files });
      return findSeparateLogDirs(dataDir, [join(volume, point)]).map(({ path }) => relative(volume, path));
    };
    expect(findLogsOn({ first: LOG })).toEqual(['log/version-2']);
    expect(findLogsOn({ first: LOG }, 'log')).toEqual(['log/version-2']);
    expect(findLogsOn({ first: LOG, snapshot: SNAPSHOT })).toEqual([]);
  });

  it('a validation error becomes an informational note only if the operator has accepted that specific risk in the ZK_CONSENT variable', () => {
    const withConsent = (kind: ConsentKind) => ({
      consents: { hasConsent: (required: ConsentKind) => required === kind, formatHint: String },
    });
    expect(validate({ snapshot: undefined }, withConsent('trust-empty-snapshots'))).toBe('note 029');
    expect(validate({ snapshot: undefined }, withConsent('downgrade'))).toBe('error 004');
    expect(validate({}, { release: '3.4.13', ...lastStart('3.9.6'), ...withConsent('downgrade') })).toBe(
      'note 029',
    );
  });
});

it('a truncated log does not matter if a newer snapshot covers it, and the older snapshot stays available for backups', () => {
  const directory = createVolume({ first: TRUNCATED_LOG, second: LOG, synced: SNAPSHOT });
  const settings = { dataDir: `${directory}/data`, dataLogDir: `${directory}/log` };
  expect(readVolumeContents(settings, parseZooKeeperVersion('3.9.6') as ZooKeeperVersion)).toMatchObject({
    gap: undefined,
    unusableSnapshots: [],
  });
});

it('the list of past repairs includes data directories that a repair moved aside, but not those that a restore moved aside', async () => {
  const [directory, now] = [createVolume({}), new Date('2026-01-02T03:04:05Z')];
  const settings = { dataDir: `${directory}/data`, dataLogDir: `${directory}/log` };
  mkdirSync(join(settings.dataDir, QUARANTINE_DIR, formatRestoreQuarantineName(now)), { recursive: true });
  expect(listQuarantineTimes(settings.dataDir)).toEqual([]);
  quarantineData(await lockVolume(settings), now);
  expect(listQuarantineTimes(settings.dataDir)).toEqual([now.getTime()]);
});

it.each<[string, string]>([
  ['is shorter than a header', HEADER.slice(0, -1)],
  ['has only zeros', '\0'.repeat(2_000_000)],
])(
  'the newest transaction log is deleted if it has neither a header nor data (case: it %s)',
  async (_, log) => {
    const dataLogDir = join(createVolume({ log }), 'log');
    const directory = listDataDir(dataLogDir);
    expect(deleteHeaderlessLog(await lockVolume({ dataDir: dataLogDir, dataLogDir }), directory)).toBe(
      `${directory.path}/log.100000005`,
    );
    expect(existsSync(`${directory.path}/log.100000005`)).toBe(false);
  },
);

it.each<[string, string]>([
  ['has a zeroed header followed by data', `${'\0'.repeat(1_500_000)}x`],
  ['has no transaction yet', LOG],
])('the newest transaction log is kept if it has a header or any data (case: it %s)', async (_, log) => {
  const dataLogDir = join(createVolume({ log }), 'log');
  const directory = listDataDir(dataLogDir);
  expect(deleteHeaderlessLog(await lockVolume({ dataDir: dataLogDir, dataLogDir }), directory)).toBe(
    undefined,
  );
  expect(existsSync(`${directory.path}/log.100000005`)).toBe(true);
});
