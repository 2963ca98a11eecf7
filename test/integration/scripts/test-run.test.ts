import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createTempDirectory, runWithMergedOutput, writeShellScript } from '../../support/run-program.ts';

const root = join(import.meta.dirname, '../../..');

/**
 * Returns a shell script that replaces vitest. The script writes a JSON report that contains one test with the given
 * status.
 */
function stubVitest(status: string): string {
  const file = { name: 'a', status: 'passed', startTime: 0, endTime: 0 };
  const meta = { memberStarts: 3, commandCalls: 2 };
  const report = { testResults: [{ ...file, assertionResults: [{ fullName: 'a test', status, meta }] }] };
  return `for word; do case $word in --outputFile.json=*) echo '${JSON.stringify(report)}' >"\${word#*=}" ;; esac; done`;
}

/**
 * Shell scripts that replace the programs that scripts/test calls, by path. All of them succeed, and a test overrides
 * those that it needs to fail.
 */
const PASSING_STUBS = {
  'scripts/fetch-java': 'echo /java',
  'scripts/fetch-zookeeper': 'echo /zookeeper',
  'scripts/fetch-tool': 'echo "/tools/$1"',
  'scripts/trained-zookeeper': 'echo /zookeeper',
  'scripts/build-extension': '',
  'scripts/container-engine': 'echo podman',
  'scripts/build-image': 'echo zk-entrypoint:3.9',
  'scripts/earlier-image': 'echo /previous',
  'scripts/cluster': 'shift 2; [ "$1" != exec ] || { shift; exec "$@"; }',
  'node_modules/.bin/tsup': '',
  'node_modules/.bin/vitest': stubVitest('passed'),
  'test/e2e/cluster/dry-run.test.ts': '',
  'test/e2e/cluster/nightly/upgrade.test.ts': 'ZK_ENTRYPOINT_TEST_PREVIOUS',
  'test/e2e/zookeeper/nightly/web-page.test.ts': '',
  'test/e2e/zookeeper/restore.test.ts': '',
  'test/e2e/container/member.test.ts': '',
  'path/npm': '',
  'path/apt-get': '',
  'path/micromamba': '',
};

/**
 * Runs scripts/test or .ci/run in a temporary directory, where stubs replace the build and test programs that the
 * script calls.
 */
async function runInCheckout(command: string, programs: Record<string, string | null>, env = {}) {
  const cwd = createTempDirectory();
  const scripts = [
    'test',
    'lib/set-up.sh',
    'lib/common.sh',
    'lib/engine.sh',
    'lib/count-tests.ts',
    'lib/cluster/suite.sh',
    'lib/released-commits.txt',
  ];
  for (const path of ['.ci/run', '.ci/install-packages', ...scripts.map((name) => `scripts/${name}`)])
    cpSync(join(root, path), join(cwd, path));
  mkdirSync(join(cwd, 'src'));
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
  for (const [path, script] of Object.entries({ ...PASSING_STUBS, ...programs }))
    if (script !== null) writeShellScript(join(cwd, path), script);
  writeShellScript(join(cwd, 'path/node'), `exec ${process.execPath} "$@"`);
  const PATH = `${join(cwd, 'path')}:/usr/bin:/bin`;
  const { exitCode, ...run } = await runWithMergedOutput(
    ['bash', ...command.split(' ')],
    { PATH, ...env },
    cwd,
  );
  return { passed: exitCode === 0, ...run };
}

describe('scripts/test', () => {
  it('without a flag, the script needs no container engine, and ends by naming the suites that it did not run', async () => {
    const run = await runInCheckout('scripts/test', {
      'scripts/container-engine': 'echo ENGINE >&2; exit 69',
    });
    expect(run.passed).toBe(true);
    expect(run.output).toMatch(/^Not run: .*--all.*\n1 passed, 0 failed, 0 skipped$/m);
    expect(run.output).not.toContain('ENGINE');
  });

  it('the script turns colors off when its output is not a terminal', async () => {
    const vitest = `${stubVitest('passed')}; echo "NO_COLOR=$NO_COLOR"`;
    const run = await runInCheckout('scripts/test', { 'node_modules/.bin/vitest': vitest });
    expect(run.output).toContain('NO_COLOR=1');
  });

  it('the quick run and --remaining together run the suites of --all, each once', async () => {
    const vitest = `${stubVitest('passed')}; echo "$*" | grep -o -e '--project [a-z]*' -e 'test/e2e/[a-z]*'`;
    const listSuites = async (command: string) => {
      const { output } = await runInCheckout(command, { 'node_modules/.bin/vitest': vitest });
      return output.match(/(--project |test\/e2e\/)\w+/g) ?? [];
    };
    const parts = [...(await listSuites('scripts/test')), ...(await listSuites('scripts/test --remaining'))];
    expect(parts).toHaveLength(7);
    expect(parts.toSorted()).toEqual((await listSuites('scripts/test --all')).toSorted());
  });

  it('--remaining leaves out the nightly files with real servers and containers', async () => {
    const vitest = `${stubVitest('passed')}; echo "$*"`;
    const { output } = await runInCheckout('scripts/test --remaining', {
      'node_modules/.bin/vitest': vitest,
    });
    expect(output.match(/(?<=test\/e2e\/(zookeeper|container)\/)\S*/g)).toEqual([
      'restore.test.ts',
      'member.test.ts',
    ]);
  });

  it.each([
    ['scripts/test --cluster', ['dry-run', 'upgrade']],
    ['scripts/test --cluster upgrade', ['upgrade']],
    ['.ci/run', ['dry-run']],
  ])('%s runs the cluster tests %j', async (command, names) => {
    const vitest = `${stubVitest('passed')}; echo "$*"`;
    const run = await runInCheckout(command, { 'node_modules/.bin/vitest': vitest }, { CI: 'true' });
    expect([run.passed, run.output.match(/(?<=cluster\/(nightly\/)?)[\w-]+(?=\.test)/g)?.toSorted()]).toEqual(
      [true, names],
    );
  });

  it('--cluster builds no image of the previous release for tests that do not use it', async () => {
    const run = await runInCheckout('scripts/test --cluster dry-run', {
      'scripts/earlier-image': 'exit 65',
    });
    expect(run.passed).toBe(true);
  });

  it('the script succeeds when every step and every test passes', async () => {
    const run = await runInCheckout('scripts/test --all', {});
    expect(run).toMatchObject({ passed: true, lastLine: '4 passed, 0 failed, 0 skipped' });
    expect(run.output).toContain('a (3 member starts, 2 command calls)');
  });

  it.each([
    ['the image does not build', { 'scripts/build-image': 'exit 65' }, '3 passed, 1 failed, 0 skipped'],
    ['the type check fails', { 'path/npm': '[ "$3" != types ]' }, '0 passed, 1 failed, 0 skipped'],
    ['npm cannot install the packages', { 'path/npm': 'exit 1' }, '0 passed, 1 failed, 0 skipped'],
    ['vitest crashes', { 'node_modules/.bin/vitest': 'exit 134' }, '0 passed, 4 failed, 0 skipped'],
  ])(
    'the script fails and still prints the test totals if a step fails (case: %s)',
    async (_when, programs, lastLine) => {
      expect(await runInCheckout('scripts/test --all', programs)).toMatchObject({ passed: false, lastLine });
    },
  );

  it('outside CI, the script succeeds even if a test is skipped', async () => {
    const programs = { 'node_modules/.bin/vitest': stubVitest('skipped') };
    expect(await runInCheckout('scripts/test --all', programs, {})).toMatchObject({ passed: true });
  });

  it('in CI, the script fails if a test is skipped', async () => {
    const programs = { 'node_modules/.bin/vitest': stubVitest('skipped') };
    expect(await runInCheckout('scripts/test --all', programs, { CI: 'true' })).toMatchObject({
      passed: false,
    });
  });

  it.each([['every step succeeds', {}, '1 passed, 0 failed, 0 skipped']])(
    'with --cluster, the script succeeds if the cluster tests pass (case: %s)',
    async (_case, programs, lastLine) => {
      expect(await runInCheckout('scripts/test --cluster', programs)).toMatchObject({
        passed: true,
        lastLine,
      });
    },
  );

  it.each([
    ['the cluster cannot be started', { 'scripts/cluster': 'exit 69' }, '0 passed, 1 failed, 0 skipped'],
    ['the image does not build', { 'scripts/build-image': 'exit 65' }, '0 passed, 1 failed, 0 skipped'],
    [
      'the image of the earlier version does not build',
      { 'scripts/earlier-image': 'exit 65' },
      '0 passed, 1 failed, 0 skipped',
    ],
    [
      'there is no container engine',
      { 'scripts/container-engine': 'exit 69' },
      '0 passed, 1 failed, 0 skipped',
    ],
  ])(
    'with --cluster, the script fails if a setup step fails (case: %s)',
    async (_case, programs, lastLine) => {
      expect(await runInCheckout('scripts/test --cluster', programs)).toMatchObject({
        passed: false,
        lastLine,
      });
    },
  );

  it('the script skips the container tests if there is no container engine', async () => {
    const run = await runInCheckout('scripts/test --all', { 'scripts/container-engine': 'exit 69' });
    expect(run).toMatchObject({ passed: true, output: expect.stringContaining('no container engine') });
  });
});

describe('.ci/run', () => {
  it('the CI script sets CI=true, and fails if any of its test runs fails', async () => {
    const run = await runInCheckout('.ci/run', {
      'scripts/test': `[ "$CI$1" != true--remaining ] || { echo "6 passed, 1 failed, 0 skipped"; exit 1; }
        echo "2 passed, 0 failed, 0 skipped"`,
    });
    expect(run).toMatchObject({ passed: false, lastLine: '10 passed, 1 failed, 0 skipped' });
  });

  it('the duration of each phase comes just before the total', async () => {
    const { output } = await runInCheckout('.ci/run', {});
    const summary = output.slice(output.indexOf('s: packages and ZooKeeper'));
    for (const phase of ['quick', 'torture', 'others', 'servers', 'containers', 'cluster'])
      expect(summary).toMatch(new RegExp(`^  DURATION \\d+ s: ${phase} tests`, 'm'));
    expect(summary).toMatch(/^DURATION \d+ s: in total\n\d+ passed.*$/m);
  });

  it('one image is built, and the cluster tests get it', async () => {
    const run = await runInCheckout('.ci/run', {
      'scripts/build-image': 'echo "BUILD $1 $2" >&2; echo zk-entrypoint:3.9',
      'scripts/cluster': `echo "$*"; ${PASSING_STUBS['scripts/cluster']}`,
    });
    expect(run).toMatchObject({ passed: true, output: expect.stringContaining('load zk-entrypoint:3.9 ') });
    expect(run.output.match(/BUILD.*/g)).toEqual(['BUILD --engine podman']);
  });

  it.for([
    ['apt-get fails', { 'path/dpkg-query': 'exit 1', 'path/apt-get': 'exit 100' }, 'Debian packages'],
    ['micromamba is missing', { 'path/micromamba': null }, 'micromamba is not on PATH'],
    ['the tests are killed', { 'scripts/test': 'kill -9 $$' }, 'scripts/test failed'],
  ] as const)(
    'the CI script fails and still prints the test totals if a step fails (case: %s)',
    async ([, programs, message]) => {
      const run = await runInCheckout('.ci/run', programs);
      expect(run).toMatchObject({ passed: false, output: expect.stringContaining(message) });
      expect(run.lastLine).toMatch(/^\d+ passed, [1-9]\d* failed, 0 skipped$/);
    },
  );
});
