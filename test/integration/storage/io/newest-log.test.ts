import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { findIgnoredTransactions } from '../../../../src/storage/ignored-transactions.ts';
import { observeVolumeLayout, readVolumeContents } from '../../../../src/storage/io/check-volume.ts';
import type { ConsentChecker } from '../../../../src/storage/overridable-errors.ts';
import { validateVolume } from '../../../../src/storage/validate-volume.ts';
import { MIB } from '../../../../src/util/units.ts';
import {
  buildTxns,
  encodeLog,
  encodeRecord,
  encodeSnapshot,
  makeTestZxid,
  writeDataFile,
} from '../../../support/data-files.ts';
import { retryAssertions } from '../../../support/poll.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

const VERSION = { major: 3, minor: 9, patch: 6 };
const LOG_NAME = 'log.100000001';
const LOG_FILE = { name: LOG_NAME, zxid: makeTestZxid(1, 1), compression: 'plain' } as const;

const createLog = (count = 100) => encodeLog(buildTxns(1, 1, count), 3 * MIB);
const offsetAfter = (count: number) => encodeLog(buildTxns(1, 1, count)).length;

/**
 * Creates a volume that contains the given transaction log and a snapshot of the first `snapshotCount` transactions.
 */
function createVolume(log: Buffer, snapshotCount = 0): string {
  const directory = createTempDirectory();
  const snapshotName = `snapshot.${makeTestZxid(1, snapshotCount).toString(16)}`;
  writeDataFile(join(directory, 'version-2', snapshotName), encodeSnapshot(buildTxns(1, 1, snapshotCount)));
  writeDataFile(join(directory, 'version-2', LOG_NAME), log);
  return directory;
}

/**
 * Validates the volume as at startup and returns the reported problems, except those about the test machine's own
 * mounts.
 */
function validate(directory: string, consents?: ConsentChecker) {
  const directories = { dataDir: directory, dataLogDir: directory };
  const volume = observeVolumeLayout(readVolumeContents(directories, VERSION), directories, undefined);
  const { findings } = validateVolume(volume, { version: VERSION, lastStart: undefined, consents });
  return findings.filter(({ code }) => !/ZK-VOLUME-01[78]/.test(code));
}

describe('startup with a corrupt newest transaction log', () => {
  const zeroedBlock = () => createLog().fill(0, 4_096, 4_608);

  it.each<[string, () => Buffer, number?]>([
    ['a zeroed block', zeroedBlock],
    ['a zeroed block after the snapshot', zeroedBlock, 20],
    ['a zeroed block before the snapshot', zeroedBlock, 80],
    ['a zeroed first record', () => createLog().fill(0, offsetAfter(0), offsetAfter(1))],
    ['a zeroed record before the last one', () => createLog().fill(0, offsetAfter(98), offsetAfter(99))],
    ['several zeroed megabytes', () => createLog(60_000).fill(0, 4_096, 4 * MIB)],
    ['a block of garbage', () => createLog().fill(0xa5, 4_096, 4_608)],
    [
      'a record length beyond the end of the file',
      () => createLog().fill(1, offsetAfter(9) + 8, offsetAfter(9) + 9),
    ],
  ])(
    'startup is refused if valid transactions follow the corrupt part of the log (corruption: %s)',
    (_, createCorruptLog, snapshotCount = 0) => {
      expect(validate(createVolume(createCorruptLog(), snapshotCount))).toMatchObject([
        { severity: 'error', code: 'ZK-VOLUME-051', subject: expect.stringContaining(LOG_NAME) },
      ]);
    },
  );

  it('startup is refused if the log becomes corrupt after an earlier check passed', async () => {
    const directory = createVolume(createLog());
    expect(validate(directory)).toEqual([]);
    const expectRefusal = () => {
      writeDataFile(join(directory, 'version-2', LOG_NAME), zeroedBlock());
      expect(validate(directory)).toHaveLength(1);
    };
    await retryAssertions(expectRefusal, { timeoutMs: 1_000 });
  });

  it('startup continues if the operator has accepted the data loss in the ZK_CONSENT variable', () => {
    const consents: ConsentChecker = { hasConsent: (kind) => kind === 'empty-volume', formatHint: String };
    expect(validate(createVolume(zeroedBlock()), consents)).toMatchObject([{ code: 'ZK-VOLUME-029' }]);
  });

  it('startup continues if the snapshot contains every transaction in the log', () => {
    expect(validate(createVolume(zeroedBlock(), 100))).toEqual([]);
  });
});

it('startup accepts a transaction log whose last record was only partly written, wherever the write stopped', () => {
  const directory = createVolume(createLog());
  for (let length = offsetAfter(2); length <= offsetAfter(3); length += 1)
    for (const paddingBytes of [0, 8_192]) {
      const log = Buffer.concat([
        encodeLog(buildTxns(1, 1, 3)).subarray(0, length),
        Buffer.alloc(paddingBytes),
      ]);
      writeDataFile(join(directory, 'version-2', LOG_NAME), log);
      expect(validate(directory), `${length} bytes and ${paddingBytes} bytes of padding`).toEqual([]);
    }
});

it('the scan for corruption skips the preallocated zeros at the end of a healthy transaction log', () => {
  const log = encodeLog(buildTxns(1, 1, 100));
  let paddingMib = 0;
  function* chunks() {
    yield log;
    for (; paddingMib < 64; paddingMib += 1) yield Buffer.alloc(MIB);
  }
  expect(findIgnoredTransactions({ file: LOG_FILE, chunks }, 0n, log.length + 8_192)).toBeUndefined();
  expect(paddingMib).toBeLessThan(3);
});

it('a transaction log is not reported as corrupt if a running server appends to it while it is being scanned', () => {
  const records = buildTxns(1, 1, 50).map(encodeRecord);
  let count = 0;
  // Simulate a server that appends during the scan. Each read returns the current records, then zero padding, and then
  // newer records.
  function* chunks() {
    count += 10;
    yield encodeLog(buildTxns(1, 1, count), 100);
    yield* records.slice(count + 2, count + 10);
  }
  expect(findIgnoredTransactions({ file: LOG_FILE, chunks }, 0n)).toBeUndefined();
});
