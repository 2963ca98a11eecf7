import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createLinter } from 'actionlint';
import { expect, it } from 'vitest';
import { parse } from 'yaml';

const DIRECTORY = join(import.meta.dirname, '../../../.github/workflows');
const workflows = readdirSync(DIRECTORY);

/** Matches the false errors that actionlint reports for GitHub Actions features that it does not know yet. */
const FALSE_POSITIVES =
  /^label "ubuntu-24\.04(-arm)?" is unknown|^undefined variable "vars"|scope "attestations"/;

/** Each file gets a new linter, because one that is used again can run out of memory. */
const findLintErrors = async (text: string, name: string) =>
  (await createLinter())(text, `.github/workflows/${name}`)
    .map(({ line, message }) => `${line}: ${message}`)
    .filter((error) => !FALSE_POSITIVES.test(error.replace(/^\d+: /, '')));

it.each(workflows)('the GitHub workflow %s passes actionlint', async (name) => {
  expect(await findLintErrors(readFileSync(join(DIRECTORY, name), 'utf8'), name)).toEqual([]);
});

it.each(workflows)(
  'the GitHub workflow %s pins every action to a commit and sets a timeout for every job',
  (name) => {
    const { jobs } = parse(readFileSync(join(DIRECTORY, name), 'utf8')) as {
      jobs: Record<string, { 'timeout-minutes'?: number; uses?: string; steps: { uses?: string }[] }>;
    };
    for (const job of Object.values(jobs)) {
      // A job that calls a reusable workflow has no steps or timeout. The called workflow file is tested separately.
      if (job.uses !== undefined) {
        expect(workflows.map((file) => `./.github/workflows/${file}`)).toContain(job.uses);
        continue;
      }
      expect(job['timeout-minutes']).toBeGreaterThan(0);
      for (const { uses } of job.steps)
        if (uses !== undefined) expect(uses).toMatch(/^[\w./-]+@[0-9a-f]{40}$/);
    }
  },
);

it('every job that runs in a container installs the packages of .ci/install-packages', () => {
  const jobs = workflows
    .flatMap((name) =>
      Object.values<{ container?: object }>(parse(readFileSync(join(DIRECTORY, name), 'utf8')).jobs),
    )
    .filter(({ container }) => container !== undefined);
  expect(jobs).not.toEqual([]);
  for (const job of jobs) expect(JSON.stringify(job)).toMatch(/"run":"\.ci\/(run|install-packages)/);
});

it.each(['test', 'cluster'])('a release and a manual run include the long tests of %s.yml', (name) => {
  const read = (workflow: string) => readFileSync(join(DIRECTORY, `${workflow}.yml`), 'utf8');
  expect(parse(read('release')).jobs[name].with).toEqual({ long: true });
  expect(parse(read(name)).on.workflow_dispatch.inputs.long.default).toBe(true);
  expect(read(name)).toContain("if: github.event_name == 'schedule' || inputs.long");
});

it('each supported ZooKeeper version has a job of its own', () => {
  const script = readFileSync(join(DIRECTORY, '../../scripts/lib/common.sh'), 'utf8');
  const read = (name: string) => new RegExp(`^${name}="?([^"\n]+)`, 'm').exec(script)?.[1] ?? '';
  const jobs = readFileSync(join(DIRECTORY, 'test.yml'), 'utf8').match(/(?<=test:versions -- ).+/g);
  expect(jobs?.join(' ')).toBe(read('releases').replace('$default_release', read('default_release')));
});

it('no harness reads the switch for long tests, because `scripts/test --long` looks for it in test files', () => {
  const tests = join(import.meta.dirname, '../..');
  const readers = readdirSync(tests, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts') && !path.endsWith('.test.ts'))
    .filter((path) => readFileSync(join(tests, path), 'utf8').includes('isLongTestRun'));
  expect(readers).toEqual(['support/long.ts']);
});
