import { closeSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { tryLockFiles, unlockFiles, waitForFileLock } from '../../../../src/platform/fs/flock.ts';
import { openLockFile, readLockHolder, writeLockHolder } from '../../../../src/storage/io/lock-file.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

/**
 * Opens the file and returns a new descriptor. Locks on separate descriptors conflict, so each one can simulate a
 * different server.
 */
function openAgain(path: string): number {
  const descriptor = openSync(path, 'a+');
  onTestFinished(() => {
    try {
      closeSync(descriptor);
    } catch {
      // Ignore the error, which means that the test has already closed the descriptor.
    }
  });
  return descriptor;
}

describe('a file lock', () => {
  it('a file that is locked through one descriptor cannot be locked through another until the first one is closed', async () => {
    const path = join(createTempDirectory(), 'lock');
    const [ours, theirs] = [openAgain(path), openAgain(path)];
    expect(await tryLockFiles([ours])).toBe('locked');
    expect(await tryLockFiles([theirs])).toBe('held');
    expect(await tryLockFiles([ours])).toBe('locked');
    closeSync(ours);
    expect(await tryLockFiles([theirs])).toBe('locked');
  });

  it('several files can be locked together, and the attempt fails if any of them is already locked', async () => {
    const directory = createTempDirectory();
    const open = () => ['one', 'two'].map((name) => openAgain(join(directory, name)));
    const [ours, theirs] = [open(), open()];
    expect(await tryLockFiles(ours)).toBe('locked');
    expect(await tryLockFiles(theirs)).toBe('held');
    await unlockFiles(ours);
    expect(await tryLockFiles(theirs)).toBe('locked');
    await unlockFiles(theirs.slice(0, 1));
    expect(await tryLockFiles(ours)).toBe('held');
  });

  it('a caller that waits for a lock gets it when the holder unlocks the file, even though the file stays open', async () => {
    const path = join(createTempDirectory(), 'lock');
    const [ours, theirs] = [openAgain(path), openAgain(path)];
    await tryLockFiles([ours]);
    const waiting = waitForFileLock(theirs, { signal: new AbortController().signal, timeoutMs: 60_000 });
    await unlockFiles([ours]);
    expect(await waiting).toBe('locked');
  });

  it('a lock can be taken on a file descriptor with a high number', async () => {
    const path = join(createTempDirectory(), 'lock');
    const descriptors = Array.from({ length: 20 }, () => openAgain(path));
    expect(await tryLockFiles(descriptors.slice(-1))).toBe('locked');
    expect(await tryLockFiles(descriptors.slice(0, 1))).toBe('held');
  });

  it.each([1, 60_000])(
    'an attempt to lock a file that has timed out or was aborted does not acquire the lock later (timeout: %i ms)',
    async (timeoutMs) => {
      const path = join(createTempDirectory(), 'lock');
      const [ours, theirs] = [openAgain(path), openAgain(path)];
      await tryLockFiles([ours]);
      const controller = new AbortController();
      const waiting = waitForFileLock(theirs, { signal: controller.signal, timeoutMs });
      if (timeoutMs > 1) controller.abort();
      expect(await waiting).toBe('held');
      await unlockFiles([ours]);
      expect(await tryLockFiles([openAgain(path)])).toBe('locked');
    },
  );

  // Each shell script below replaces the flock program, and imitates the output and exit code of the util-linux or
  // BusyBox version.
  it.each([
    ['exit 0', 'locked'],
    ['exit 1', 'held'],
    ['echo "flock: Operation not supported" >&2; exit 1', { problem: '"flock: Operation not supported"' }],
    ['echo "flock: 3: Bad file descriptor" >&2; exit 65', { problem: '"flock: 3: Bad file descriptor"' }],
    ['exit 126', { problem: 'flock exited with code 126' }],
    ['printf "\\033[2J" >&2; exit 1', { problem: '"\\u001b[2J"' }],
  ])(
    'the exit code and stderr of the flock program are interpreted as "acquired", "held by another process" or an error (fake flock: %s)',
    async (script, expected) => {
      expect(await lockWithFakeFlock(script)).toEqual(expected);
    },
  );

  it('locking fails with a clear message if the flock program is not on PATH', async () => {
    vi.stubEnv('PATH', createTempDirectory());
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(await tryLockFiles([openAgain(join(createTempDirectory(), 'lock'))])).toEqual({
      problem: 'flock is not on PATH',
    });
  });
});

it('the process that holds a lock is reported as unknown if the lock file cannot be read, as happens on SMB shares', () => {
  const file = openLockFile(createTempDirectory());
  onTestFinished(() => closeSync(file.descriptor));
  writeLockHolder(file);
  expect(readLockHolder(file)).toContain(`process ${process.pid}`);
  const descriptor = openSync(file.path, 'a');
  onTestFinished(() => closeSync(descriptor));
  expect(readLockHolder({ ...file, descriptor })).toBe('the lock holder is unknown');
});

async function lockWithFakeFlock(script: string) {
  const directory = createTempDirectory();
  writeFileSync(join(directory, 'flock'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', directory);
  onTestFinished(() => void vi.unstubAllEnvs());
  return tryLockFiles([openAgain(join(directory, 'lock'))]);
}
