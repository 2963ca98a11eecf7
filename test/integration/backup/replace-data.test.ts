import fs, { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { acceptReplacement, recoverReplacement } from '../../../src/backup/io/replace-data.ts';
import { requestReplacement } from '../../../src/backup/io/request-replacement.ts';
import { stageEmptyData } from '../../../src/backup/io/stage.ts';
import { RESTORE_STAGING_DIR, STAGED_PLAN_FILE } from '../../../src/storage/io/marker-files.ts';
import { QUARANTINE_DIR } from '../../../src/storage/io/quarantine.ts';
import type { StateFileData } from '../../../src/storage/state-file.ts';
import { lockVolume } from '../../support/locked-volume.ts';
import { createTempDirectory } from '../../support/run-program.ts';

/** The file system functions that modify the disk. */
const MODIFYING_CALLS = ['renameSync', 'mkdirSync', 'rmSync', 'openSync', 'unlinkSync'] as const;

/**
 * Runs `action` and simulates a kill in the middle of it. The first `changes` modifications of the disk succeed, and
 * all later ones throw. Returns whether `action` was interrupted.
 */
function runWithKillAfter(changes: number, action: () => void): boolean {
  const originals = MODIFYING_CALLS.map((name) => fs[name]);
  const install = (functions: readonly unknown[]) => {
    Object.assign(fs, Object.fromEntries(MODIFYING_CALLS.map((name, index) => [name, functions[index]])));
    syncBuiltinESMExports();
  };
  let remaining = changes;
  const killed = new Error('killed');
  onTestFinished(() => install(originals));
  install(
    originals.map((call) => (...args: unknown[]) => {
      if (remaining <= 0) throw killed;
      remaining -= 1;
      return (call as (...args: unknown[]) => unknown)(...args);
    }),
  );
  try {
    action();
    return false;
  } catch {
    return true;
  } finally {
    install(originals);
  }
}

/**
 * Creates a data directory and a transaction log directory. Each contains old data, and a staging directory with the
 * new data of a restore.
 */
function createVolumes(): string {
  const directory = createTempDirectory();
  for (const [subdirectory, text] of Object.entries({
    'version-2': 'old',
    'zk-entrypoint.restore/version-2': 'new',
  }))
    for (const name of ['data', 'log']) {
      mkdirSync(join(directory, name, subdirectory), { recursive: true });
      writeFileSync(join(directory, name, subdirectory, 'file'), text);
    }
  writeFileSync(join(directory, 'data/zk-entrypoint.json'), 'old');
  return directory;
}

const createRecord = (firstStart: string): StateFileData => ({
  format: 1,
  ensemble: { name: null, domain: null },
  id: 1,
  role: 'participant',
  members: [1],
  firstStart,
  lastCleanStop: null,
  zookeeper: '',
  dataLogDir: '',
  consents: [],
});

const getSettings = (directory: string) => ({
  dataDir: join(directory, 'data'),
  dataLogDir: join(directory, 'log'),
  confDir: join(directory, 'conf'),
});

it.each(['restore', 'cancellation'])(
  'a %s that is killed at any step leaves either the old or the new data',
  async (kind) => {
    const template = createVolumes();
    const cancels = { epoch: 1_000, previous: 'previous' };
    if (kind === 'cancellation') {
      for (const name of ['data', 'log'])
        cpSync(
          join(template, name, RESTORE_STAGING_DIR, 'version-2'),
          join(template, name, QUARANTINE_DIR, 'previous'),
          { recursive: true },
        );
      stageEmptyData(getSettings(template));
    }
    const request = {
      aside: 'old',
      record: createRecord('now'),
      ...(kind === 'cancellation' && { cancels }),
    };
    const outcomes: string[] = [];
    for (let changes = 0, isKilled = true; isKilled; changes += 1) {
      const directory = createTempDirectory();
      cpSync(template, directory, { recursive: true });
      const settings = getSettings(directory);
      const text = (path: string) => readFileSync(join(directory, path), 'utf8');
      const volume = await lockVolume(settings);
      isKilled = runWithKillAfter(changes, () => {
        acceptReplacement(volume, request, false);
        recoverReplacement(volume);
      });
      recoverReplacement(volume);
      expect(existsSync(join(settings.dataLogDir, RESTORE_STAGING_DIR))).toBe(false);
      const [dataContent, logContent] = [text('data/version-2/file'), text('log/version-2/file')];
      expect(logContent, `after ${changes} changes`).toBe(dataContent);
      outcomes.push(dataContent);
      if (dataContent === 'old') continue;
      expect(text('data/zk-entrypoint.json')).toContain('"format": 1');
      for (const path of ['data/%/file', 'log/%/file', 'data/%/zk-entrypoint.json'])
        expect(text(path.replace('%', `${QUARANTINE_DIR}/old`))).toBe('old');
    }
    expect(outcomes.join(' ')).toMatch(/^(old )+(new ?){5,}$/);
  },
);

it('staged data is never marked as complete after an interrupted cleanup has deleted a part of it', async () => {
  for (let changes = 0, isKilled = true; isKilled; changes += 1) {
    const settings = getSettings(createVolumes());
    const planFile = join(settings.dataDir, STAGED_PLAN_FILE);
    writeFileSync(planFile, '{}');
    const volume = await lockVolume(settings);
    isKilled = runWithKillAfter(changes, () => recoverReplacement(volume));
    if (existsSync(planFile))
      expect(existsSync(join(settings.dataLogDir, RESTORE_STAGING_DIR, 'version-2/file'))).toBe(true);
  }
});

it('a replacement is refused if the staged transaction logs are gone', async () => {
  const settings = getSettings(createVolumes());
  rmSync(join(settings.dataLogDir, RESTORE_STAGING_DIR), { recursive: true });
  await expect(requestReplacement(settings, { record: createRecord('now') }, 0)).rejects.toThrow(
    'staged data is gone',
  );
  expect(readFileSync(join(settings.dataDir, 'version-2/file'), 'utf8')).toBe('old');
});

it('a cancellation is dropped if the member has been in a quorum with the restored data since it was requested', async () => {
  const settings = getSettings(createVolumes());
  const volume = await lockVolume(settings);
  const cancels = { epoch: 1_000, previous: 'previous' };
  acceptReplacement(
    volume,
    { aside: 'a', record: createRecord('now'), keepsMembership: true, cancels },
    true,
  );
  writeFileSync(join(settings.dataDir, 'version-2/currentEpoch'), '1001');
  expect(recoverReplacement(volume)).toEqual([]);
  expect(readFileSync(join(settings.dataDir, 'version-2/file'), 'utf8')).toBe('old');
});

it('two restores within the same second move the data that they replace into two separate directories', async () => {
  const settings = getSettings(createVolumes());
  await requestReplacement(settings, { record: createRecord('first') }, 0);
  writeFileSync(join(settings.dataDir, 'version-2/file'), 'newer');
  stageEmptyData(settings);
  await requestReplacement(settings, { record: createRecord('second') }, 0);
  const texts = readdirSync(join(settings.dataDir, QUARANTINE_DIR)).map((name) =>
    readFileSync(join(settings.dataDir, QUARANTINE_DIR, name, 'file'), 'utf8'),
  );
  expect(texts.toSorted()).toEqual(['newer', 'old']);
});

it('a request that no supervisor answers does not take effect later', async () => {
  const settings = getSettings(createVolumes());
  const volume = await lockVolume(settings);
  await expect(requestReplacement(settings, { record: createRecord('now') }, 0)).rejects.toThrow(
    'holds the lock',
  );
  expect(recoverReplacement(volume)).toEqual([]);
  expect(readFileSync(join(settings.dataDir, 'version-2/file'), 'utf8')).toBe('old');
});

it.each([
  ['is truncated', '{"aside": "o'],
  ['has no state file', '{"aside": "old"}'],
  ['names a path outside the quarantine', JSON.stringify({ aside: '../x', record: createRecord('now') })],
])('a commit file that %s replaces nothing', async (_, text) => {
  const settings = getSettings(createVolumes());
  writeFileSync(join(settings.dataDir, RESTORE_STAGING_DIR, 'decided.json'), text);
  const volume = await lockVolume(settings);
  expect(() => recoverReplacement(volume)).toThrow('decided.json is corrupt');
  expect(readFileSync(join(settings.dataDir, 'version-2/file'), 'utf8')).toBe('old');
});
