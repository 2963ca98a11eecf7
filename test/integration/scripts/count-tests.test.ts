import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execaNode } from 'execa';
import { afterAll, expect, it } from 'vitest';

const directory = mkdtempSync(join(tmpdir(), 'zk-count-tests-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Writes a vitest report for one test file, with its duration and the status of each test. Returns the path. */
function writeReport(name: string, seconds: number, status: string, tests: Readonly<Record<string, string>>) {
  const assertionResults = Object.entries(tests).map(([fullName, status]) => ({
    fullName,
    status,
    failureMessages: status === 'failed' ? ['Error: timed out\n    at stop'] : [],
  }));
  const path = join(directory, name);
  const times = { startTime: 0, endTime: seconds * 1000 };
  const file = { name: join(process.cwd(), name), status, ...times, assertionResults };
  writeFileSync(path, JSON.stringify({ testResults: [file] }));
  return path;
}

it('the count-tests script prints the duration of each test file, the skipped and failed tests, and the totals from vitest reports', async () => {
  const reports = [
    writeReport('quick', 1, 'passed', { serves: 'passed', 'needs root': 'skipped' }),
    writeReport('slow', 70, 'failed', { stops: 'failed', starts: 'passed' }),
    writeReport('without-set-up', 0, 'failed', { reads: 'skipped' }),
  ];
  const script = join(import.meta.dirname, '../../../scripts/lib/count-tests.ts');
  const { exitCode, stdout } = await execaNode(script, reports, { reject: false });
  expect(exitCode).toBe(1);
  expect(stdout.split('\n')).toEqual([
    '  70 s  slow',
    '   1 s  quick',
    '   0 s  without-set-up',
    'SKIPPED needs root',
    'SKIPPED reads',
    'FAILED slow: stops (Error: timed out)',
    'FAILED without-set-up: outside a test',
    '2 passed, 2 failed, 2 skipped',
  ]);
});
