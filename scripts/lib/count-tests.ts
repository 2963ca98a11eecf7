import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { parseArgs } from 'node:util';

/**
 * Sums up vitest JSON reports. Prints the ten slowest files and all that start members, every skipped or failed test,
 * and the total on the last line. `--brief` omits the files, and the note comes just before the total.
 *
 * Usage: count-tests.ts [--brief] [--note TEXT] [--forbid-skips] [--failed-step DESCRIPTION]... REPORT...
 */
interface TestFileResult {
  readonly name: string;
  readonly status: string;
  readonly startTime: number;
  readonly endTime: number;
  readonly assertionResults: readonly TestResult[];
}

interface TestResult {
  readonly status: string;
  readonly fullName: string;
  readonly failureMessages?: readonly string[];
  /** The totals of the file up to this test, from test/support/report-counts.ts. */
  readonly meta?: { readonly memberStarts?: number; readonly commandCalls?: number };
}

const { values: flags, positionals: reportPaths } = parseArgs({
  allowPositionals: true,
  options: {
    brief: { type: 'boolean', default: false },
    note: { type: 'string' },
    'forbid-skips': { type: 'boolean', default: false },
    'failed-step': { type: 'string', multiple: true, default: [] },
  },
});

const testFiles = reportPaths.flatMap(
  (path): readonly TestFileResult[] => JSON.parse(readFileSync(path, 'utf8')).testResults,
);
const tests = testFiles.flatMap((file) => file.assertionResults);
const passedTests = tests.filter(({ status }) => status === 'passed');
const failedTests = tests.filter(({ status }) => status === 'failed');
// A file that fails to load or to set up contains no failed test, so it is counted separately.
const filesThatFailedSetup = testFiles.filter(
  (file) => file.status === 'failed' && !file.assertionResults.some((test) => failedTests.includes(test)),
);
const skippedTests = tests.filter((test) => !passedTests.includes(test) && !failedTests.includes(test));

const failedSteps = [...flags['failed-step']];
if (flags['forbid-skips'] && skippedTests.length > 0) failedSteps.push('no test may be skipped in CI');

const getDurationSeconds = ({ startTime, endTime }: TestFileResult) =>
  Math.round((endTime - startTime) / 1000);
const slowestFiles = testFiles.toSorted((a, b) => getDurationSeconds(b) - getDurationSeconds(a));
const getTotal = (file: TestFileResult, key: 'memberStarts' | 'commandCalls'): number =>
  Math.max(0, ...file.assertionResults.map(({ meta }) => meta?.[key] ?? 0));
for (const [rank, file] of flags.brief ? [] : slowestFiles.entries()) {
  const starts = getTotal(file, 'memberStarts');
  if (rank >= 10 && starts === 0) continue;
  const counts =
    starts === 0 ? '' : ` (${starts} member starts, ${getTotal(file, 'commandCalls')} command calls)`;
  console.log(
    `${String(getDurationSeconds(file)).padStart(4)} s  ${relative(process.cwd(), file.name)}${counts}`,
  );
}
for (const { fullName } of skippedTests) console.log(`SKIPPED ${fullName}`);
for (const { name, assertionResults } of testFiles) {
  for (const { fullName, failureMessages } of assertionResults.filter(({ status }) => status === 'failed')) {
    const reason = failureMessages?.[0]?.split('\n')[0] ?? 'no error message';
    console.log(`FAILED ${relative(process.cwd(), name)}: ${fullName} (${reason})`);
  }
}
for (const { name } of filesThatFailedSetup)
  console.log(`FAILED ${relative(process.cwd(), name)}: outside a test`);
for (const step of failedSteps) console.log(`FAILED ${step}`);
if (flags.note !== undefined) console.log(flags.note);
const failureCount = failedTests.length + filesThatFailedSetup.length + failedSteps.length;
console.log(`${passedTests.length} passed, ${failureCount} failed, ${skippedTests.length} skipped`);
process.exitCode = failureCount === 0 ? 0 : 1;
