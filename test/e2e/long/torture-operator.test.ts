import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';

const torture = join(import.meta.dirname, '../../../scripts/torture/start');

it("the results of an operator's commands are true in a seeded sequence with interruptions", {
  timeout: 1_900_000,
}, async () => {
  const { exitCode, all } = await execa(torture, ['--operator', '--commands', '20', '--seed', '3'], {
    all: true,
    reject: false,
    timeout: 1_800_000,
  });
  expect(exitCode, all).toBe(0);
  expect(all).toContain('connection lost');
});
