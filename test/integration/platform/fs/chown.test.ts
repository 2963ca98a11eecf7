import { execFileSync, spawn } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  existsSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { chownTree } from '../../../../src/platform/fs/chown.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

const account = { uid: 4_242, gid: 4_343 };

interface Fixture {
  /** The path of a world-writable directory that simulates a Kubernetes emptyDir volume. */
  readonly volume: string;
  /** The path of a directory that simulates /etc. The tests check that its files never change owner. */
  readonly decoy: string;
}

function createFixture(): Fixture {
  const home = createTempDirectory();
  chmodSync(home, 0o755);
  const [volume, decoy] = [join(home, 'volume'), join(home, 'etc')];
  for (const path of [join(volume, 'data/version-2'), join(decoy, 'ssl')])
    mkdirSync(path, { recursive: true });
  for (const path of [join(volume, 'data/version-2/log.1'), join(decoy, 'passwd'), join(decoy, 'ssl/key')])
    writeFileSync(path, 'root:secret');
  chmodSync(volume, 0o777);
  return { volume, decoy };
}

function listOwners(directory: string): Record<string, number> {
  const names = ['.', ...readdirSync(directory, { recursive: true, encoding: 'utf8' })];
  return Object.fromEntries(names.map((name) => [name, lstatSync(join(directory, name)).uid]));
}

// Only root can change the owner of a file.
describe.skipIf(process.getuid?.() !== 0)('changing the owner of a data directory as root', () => {
  it('the directory and all its contents get the new owner', () => {
    const { volume } = createFixture();
    chownTree(join(volume, 'data'), account);
    expect(listOwners(join(volume, 'data'))).toEqual({
      '.': 4_242,
      'version-2': 4_242,
      'version-2/log.1': 4_242,
    });
    expect(lstatSync(volume).uid).toBe(0);
  });

  it('a missing data directory is created for the new owner if that user could not create it, and its parents belong to root', () => {
    const { volume } = createFixture();
    chmodSync(volume, 0o755);
    chownTree(join(volume, 'a/b/data'), account);
    expect(listOwners(join(volume, 'a'))).toEqual({ '.': 0, b: 0, 'b/data': 4_242 });
  });

  it('a missing data directory is not created if the new owner has permission to create it later', () => {
    const { volume } = createFixture();
    chownTree(join(volume, 'new/data'), account);
    expect(existsSync(join(volume, 'new'))).toBe(false);
  });

  it('the files in a directory keep their owner if the directory itself already belongs to the new owner', () => {
    const { volume } = createFixture();
    chownSync(join(volume, 'data'), account.uid, 0);
    chownTree(join(volume, 'data'), account);
    expect(listOwners(join(volume, 'data'))['version-2']).toBe(0);
  });

  it('a data directory path that is a symlink is followed if only root can modify the symlink', () => {
    const { volume } = createFixture();
    symlinkSync(join(volume, 'data'), join(volume, '../mounted'));
    chownTree(join(volume, '../mounted'), account);
    expect(listOwners(join(volume, 'data'))['version-2/log.1']).toBe(4_242);
  });

  const attacks: [string, (createFixture: Fixture) => void, RegExp | undefined][] = [
    [
      'a symlink in place of the directory',
      ({ volume, decoy }) => {
        renameSync(join(volume, 'data'), join(volume, 'old'));
        symlinkSync(decoy, join(volume, 'data'));
      },
      /is a symbolic link/,
    ],
    [
      'a symlink inside the directory',
      ({ volume, decoy }) => symlinkSync(decoy, join(volume, 'data/inner')),
      undefined,
    ],
    [
      'a symlink in place of version-2',
      ({ volume, decoy }) => {
        rmSync(join(volume, 'data/version-2'), { recursive: true });
        symlinkSync(decoy, join(volume, 'data/version-2'));
      },
      undefined,
    ],
    [
      'a hard link to a system file',
      ({ volume, decoy }) => linkSync(join(decoy, 'passwd'), join(volume, 'data/version-2/log.2')),
      /belongs to uid 0 and has 2 hard links/,
    ],
  ];

  it.each(attacks)(
    'a link that an attacker has planted never causes system files to change owner (case: %s)',
    (_, attack, expectedError) => {
      const fixture = createFixture();
      attack(fixture);
      const attempt = () => chownTree(join(fixture.volume, 'data'), account);
      if (expectedError === undefined) attempt();
      else expect(attempt).toThrow(expectedError);
      expect([...new Set(Object.values(listOwners(fixture.decoy)))]).toEqual([0]);
    },
  );

  // This negative control proves that the symlink and hard link tests above would notice if the system files changed
  // owner.
  it('negative control: a plain "chown -R -H", which has no symlink protection, changes the owner of system files through a symlink', () => {
    const { volume, decoy } = createFixture();
    symlinkSync(decoy, join(volume, 'link'));
    execFileSync('chown', ['-R', '-H', '4242', join(volume, 'link')]);
    expect([...new Set(Object.values(listOwners(decoy)))]).toEqual([4_242]);
  });

  it('a file with several hard links causes no error if it already belongs to the new owner', () => {
    const { volume } = createFixture();
    chownSync(join(volume, 'data/version-2/log.1'), account.uid, account.gid);
    linkSync(join(volume, 'data/version-2/log.1'), join(volume, 'data/backup'));
    chownTree(join(volume, 'data'), account);
    expect(listOwners(join(volume, 'data'))['.']).toBe(4_242);
  });

  it('system files keep their owner even if another process repeatedly replaces the data directory with a symlink to them', async () => {
    const { volume, decoy } = createFixture();
    const data = join(volume, 'data');
    symlinkSync(decoy, join(volume, 'trap'));
    // The child process swaps the data directory and the symlink in a loop. It uses four renames, because Node cannot
    // swap two paths atomically (renameat2 with RENAME_EXCHANGE).
    const swap = `const { renameSync } = require('node:fs'); for (;;) { try { renameSync(${JSON.stringify(data)}, ${JSON.stringify(`${data}.away`)}); renameSync(${JSON.stringify(join(volume, 'trap'))}, ${JSON.stringify(data)}); renameSync(${JSON.stringify(data)}, ${JSON.stringify(join(volume, 'trap'))}); renameSync(${JSON.stringify(`${data}.away`)}, ${JSON.stringify(data)}); } catch { process.exit(1); } }`;
    const racer = spawn(process.execPath, ['-e', swap], { stdio: 'ignore' });
    onTestFinished(() => void racer.kill('SIGKILL'));
    const seen = { given: 0, refused: 0 };
    const sawBothOutcomes = () => seen.given > 0 && seen.refused > 0;
    // Run for 2 seconds. On a busy machine, continue for up to 20 seconds until the chown has both succeeded and failed
    // at least once.
    for (const start = Date.now(); Date.now() < start + (sawBothOutcomes() ? 2_000 : 20_000);) {
      try {
        chownTree(data, account);
        seen.given += 1;
      } catch {
        seen.refused += 1;
      }
      if (seen.refused % 50 === 0) await new Promise((turn) => setImmediate(turn));
    }
    expect([...new Set(Object.values(listOwners(decoy)))]).toEqual([0]);
    // The chown must have both succeeded and failed at least once, which proves that it raced with the swapping
    // process.
    expect(seen.given).toBeGreaterThan(0);
    expect(seen.refused).toBeGreaterThan(0);
  });
});
