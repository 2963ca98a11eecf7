import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';

const torture = join(import.meta.dirname, '../../../scripts/torture/start');

it('an ensemble keeps every acknowledged write when the fault injection script applies each kind of fault once', async () => {
  const { exitCode, all } = await execa(torture, ['--each-kind', '--seed', '1'], {
    all: true,
    reject: false,
    timeout: 3_600_000,
  });
  expect(exitCode, all).toBe(0);
});
