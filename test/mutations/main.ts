import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { listMutationNames, type Mutation, readMutation } from './mutation.ts';

/** The fields of vitest's JSON report that this script reads. */
interface VitestReport {
  readonly testResults: readonly {
    readonly name: string;
    readonly message: string;
    readonly assertionResults: readonly {
      readonly status: string;
      readonly failureMessages: readonly string[];
    }[];
  }[];
}

const repositoryDir = join(import.meta.dirname, '../..');
const repositoryCopyDir = mkdtempSync(join(tmpdir(), 'mutations-'));
// The copy must be world-readable, because some tests run the program as another user.
chmodSync(repositoryCopyDir, 0o755);
process.on('exit', () => rmSync(repositoryCopyDir, { recursive: true, force: true }));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

const SYMLINKED_DIRS = ['node_modules', '.cache'];
const UNCOPIED_DIRS = [...SYMLINKED_DIRS, '.git', 'coverage', 'target'];
cpSync(repositoryDir, repositoryCopyDir, {
  recursive: true,
  filter: (path) => !UNCOPIED_DIRS.includes(basename(path)),
});
for (const name of SYMLINKED_DIRS) symlinkSync(join(repositoryDir, name), join(repositoryCopyDir, name));
// A mutated extension must not end up in the installation that other tests use.
const sharedHome = process.env['ZK_HOME'] ?? '';
const zkHome = join(repositoryCopyDir, basename(sharedHome));
cpSync(sharedHome, zkHome, { recursive: true, dereference: true });
process.env['ZK_HOME'] = zkHome;
delete process.env['ZK_ENTRYPOINT_TEST_HOME'];

/**
 * Matches the paths of tests that run the built zk-entrypoint. Before such a test runs, the mutated source
 * must be rebuilt.
 */
const NEEDS_BUILD_PATTERN = /^test\/(integration\/(process|chart)|e2e)\//;

/** Applies a mutation and runs the tests until one fails. Returns the failure messages, or none if all tests pass. */
function collectFailures(
  { tests, title }: Pick<Mutation, 'tests' | 'title'>,
  applyMutation = () => undefined as unknown,
): string[] {
  try {
    applyMutation();
  } catch (error) {
    return [`the patch does not apply: ${error}`];
  }
  const javaTests = tests.filter((test) => test.endsWith('.java'));
  const otherTests = tests.filter((test) => !javaTests.includes(test));
  return [
    ...(javaTests.length > 0 ? runJUnit(javaTests) : []),
    ...(otherTests.length > 0 ? runVitest(otherTests, title) : []),
  ];
}

/** The analysis is off, because it would reject some of the bugs before a test sees them. */
function runJUnit(tests: readonly string[]): string[] {
  const classes = tests.map((test) => basename(test, '.java')).join();
  const flags = ['--batch-mode', '--quiet', `-Dmaven.repo.local=${repositoryDir}/.cache/maven`];
  const { status, stdout, error } = spawnSync(
    'mvn',
    [...flags, '-DskipAnalysis', `-Dtest=${classes}`, 'test'],
    {
      cwd: join(repositoryCopyDir, 'extension'),
      encoding: 'utf8',
    },
  );
  if (status === 0) return [];
  return [
    /Tests run: \d+, Failures: [1-9]/.test(stdout) ? `AssertionError: ${stdout}` : (error?.message ?? stdout),
  ];
}

function runVitest(tests: readonly string[], title: string | undefined): string[] {
  const build = () => tryRunInCopy('tsup', '--silent') && tryRunInCopy('scripts/build-extension', zkHome);
  if (tests.some((test) => NEEDS_BUILD_PATTERN.test(test)) && !build()) return ['the build failed'];
  process.env['ZK_ENTRYPOINT_TEST_LONG'] = tests.some((test) => test.includes('/long/')) ? '1' : '';
  const reportPath = join(repositoryCopyDir, 'report.json');
  rmSync(reportPath, { force: true });
  const selection = [...tests, ...(title === undefined ? [] : ['--testNamePattern', title])];
  tryRunInCopy('vitest', 'run', '--bail=1', '--reporter=json', `--outputFile=${reportPath}`, ...selection);
  const { testResults }: VitestReport = JSON.parse(readFileSync(reportPath, 'utf8'));
  return testResults.flatMap(({ message, assertionResults }) => [
    ...(message === '' ? [] : [message]),
    ...assertionResults.flatMap(({ failureMessages }) => failureMessages),
  ]);
}

function tryRunInCopy(command: string, ...args: string[]): boolean {
  return spawnSync(command, args, { cwd: repositoryCopyDir, stdio: 'ignore' }).status === 0;
}

const selectedMutationNames = process.argv.length > 2 ? process.argv.slice(2) : listMutationNames();
const mutations = selectedMutationNames.map((name) => readMutation(name));

const wholeFiles = new Set(mutations.flatMap(({ tests, title }) => (title === undefined ? tests : [])));
const titled = new Map(mutations.flatMap((it) => (it.title === undefined ? [] : [[it.title, it] as const])));
for (const selection of [{ tests: [...wholeFiles], title: undefined }, ...titled.values()]) {
  const [baselineFailure] = selection.tests.length > 0 ? collectFailures(selection) : [];
  if (baselineFailure === undefined) continue;
  console.error(`A test fails without any mutation: ${baselineFailure}`);
  process.exit(1);
}
let caughtCount = 0;
for (const mutation of mutations) {
  const { name, harm, tests, path, applyPatch: change } = mutation;
  const mutatedFile = join(repositoryCopyDir, path);
  const originalText = readFileSync(mutatedFile, 'utf8');
  const failures = collectFailures(mutation, () => writeFileSync(mutatedFile, change(originalText)));
  writeFileSync(mutatedFile, originalText);
  // A mutation counts as caught only if an assertion failed. A test run also fails if the mutated code does
  // not compile or load, but that says nothing about the tests.
  const isCaught = failures.some((failure) =>
    /^AssertionError|^Error: (expected|not seen:|promise resolved|Property failed|Snapshot) /.test(failure),
  );
  if (isCaught) caughtCount += 1;
  const [firstFailure = 'all tests pass'] = failures;
  console.log(isCaught ? `caught ${name}` : `MISSED ${name}: ${harm} ${tests.join(' ')}: ${firstFailure}`);
}
console.log(`${caughtCount} caught, ${mutations.length - caughtCount} missed`);
process.exitCode = caughtCount === mutations.length ? 0 : 1;
