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

const lint = await createLinter();
const findLintErrors = (text: string, name: string) =>
  lint(text, `.github/workflows/${name}`)
    .map(({ line, message }) => `${line}: ${message}`)
    .filter((error) => !FALSE_POSITIVES.test(error.replace(/^\d+: /, '')));

it.each(workflows)('the GitHub workflow %s passes actionlint', (name) => {
  expect(findLintErrors(readFileSync(join(DIRECTORY, name), 'utf8'), name)).toEqual([]);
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
