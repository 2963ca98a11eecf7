import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { isLongTestRun } from '../../support/long.ts';

const torture = join(import.meta.dirname, '../../../scripts/torture/start');

/** The kinds of fault that CI injects. The long run injects all of them. */
const SAMPLE = [
  'leader KILL under load',
  'all members lose power',
  'rolling restart under load',
  'network cut',
  'leader cut off from its peers',
  'volume full',
  'volume lost',
  'data damaged',
  'log removed',
];

it('an ensemble keeps every acknowledged write while faults are injected', {
  timeout: 3_700_000,
}, async () => {
  const kinds = isLongTestRun ? [] : ['--only', SAMPLE.join()];
  const { exitCode, all } = await execa(torture, ['--each-kind', '--seed', '1', ...kinds], {
    all: true,
    reject: false,
    timeout: 3_600_000,
  });
  expect(exitCode, all).toBe(0);
});
