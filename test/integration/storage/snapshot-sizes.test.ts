import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { estimateSnapshotBytes } from '../../../src/storage/io/snapshot-sizes.ts';

describe('estimating how many bytes a member receives in a full sync from the leader', () => {
  it.each([
    ['is 0 without snapshots', { 'log.1': 900 }, 0],
    ['is not lowered by an incomplete newest snapshot', { 'snapshot.1': 500, 'snapshot.2': 7 }, 500],
    [
      'ignores old snapshots',
      { 'snapshot.1': 900, 'snapshot.2': 50, 'snapshot.3': 50, 'snapshot.a': 60 },
      60,
    ],
    ['allows for compression', { 'snapshot.1.gz': 100 }, 400],
  ])(
    'the estimate is based on the sizes of the most recent snapshots (case: the estimate %s)',
    (_, files, expected) => {
      const dataDir = mkdtempSync(join(tmpdir(), 'zk-sizes-'));
      onTestFinished(() => rmSync(dataDir, { recursive: true }));
      mkdirSync(join(dataDir, 'version-2'));
      for (const [name, bytes] of Object.entries(files))
        writeFileSync(join(dataDir, 'version-2', name), Buffer.alloc(bytes));
      expect(estimateSnapshotBytes(dataDir)).toBe(expected);
    },
  );
});
