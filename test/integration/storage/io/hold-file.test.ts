import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { RESERVE_FILE } from '../../../../src/storage/io/free-space.ts';
import { readHoldFile, writeHoldFile } from '../../../../src/storage/io/marker-files.ts';

const MIB = 1_048_576;
/** Mounting a small tmpfs requires root. */
const canMount = process.getuid?.() === 0;

let volume: string;
beforeEach(() => {
  volume = mkdtempSync(join(tmpdir(), 'zk-hold-'));
  if (canMount) execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=2m', 'tmpfs', volume]);
});
afterEach(() => {
  if (canMount) execFileSync('umount', ['-l', volume]);
  rmSync(volume, { recursive: true });
});

it.runIf(canMount)(
  'the marker file that pauses a member can be written on a full volume, because reserved disk space is released first',
  () => {
    writeFileSync(join(volume, RESERVE_FILE), Buffer.alloc(MIB));
    expect(() => writeFileSync(join(volume, 'other'), Buffer.alloc(3 * MIB))).toThrow('ENOSPC');
    writeHoldFile(volume, 'the disk is full');
    expect(readHoldFile(volume)?.reason).toBe('the disk is full');
    expect(existsSync(join(volume, RESERVE_FILE))).toBe(false);
  },
);

it.runIf(canMount)(
  'on a full volume with no reserved disk space, writing the marker file that pauses a member fails with a clear message',
  () => {
    expect(() => writeFileSync(join(volume, 'other'), Buffer.alloc(3 * MIB))).toThrow('ENOSPC');
    expect(() => writeHoldFile(volume, '')).toThrow(/zk-entrypoint\.hold is on a full file system/);
  },
);
