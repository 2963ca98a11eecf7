import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isRestoreUnderWay } from '../../../src/backup/io/restore-activity.ts';
import { RESTORE_STAGING_DIR } from '../../../src/storage/io/marker-files.ts';
import { STATE_FILE_NAME } from '../../../src/storage/state-file.ts';
import { createTempDirectory } from '../../support/run-program.ts';

const HOUR_MS = 3_600_000;

const recordRestore = (isConfirmed: boolean) => (dataDir: string) =>
  writeFileSync(
    join(dataDir, STATE_FILE_NAME),
    JSON.stringify({
      format: 1,
      ensemble: { name: 'zk', domain: null },
      id: 1,
      role: 'participant',
      members: [1],
      restore: { epoch: 2, hasServed: true, isConfirmed },
      firstStart: new Date().toISOString(),
      lastCleanStop: null,
      zookeeper: '3.9.6',
      dataLogDir: dataDir,
      consents: [],
    }),
  );

it.each<[string, (dataDir: string) => void, boolean]>([
  ['has staged data', (dataDir) => mkdirSync(join(dataDir, RESTORE_STAGING_DIR)), true],
  ['has switched', recordRestore(false), true],
  ['is confirmed', recordRestore(true), false],
  ['has never run', () => {}, false],
])('whether a restore that %s is under way, now and after an hour', (_, prepare, isUnderWay) => {
  const dataDir = createTempDirectory();
  prepare(dataDir);
  expect(isRestoreUnderWay(dataDir, Date.now())).toBe(isUnderWay);
  expect(isRestoreUnderWay(dataDir, Date.now() + HOUR_MS)).toBe(false);
});
