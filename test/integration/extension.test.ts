import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';

const root = join(import.meta.dirname, '../../..');
const hasMaven = spawnSync('mvn', ['--version']).status === 0;

async function runMaven(goal: string): Promise<string> {
  const flags = ['--batch-mode', '--no-transfer-progress', `-Dmaven.repo.local=${root}/.cache/maven`];
  const { all } = await execa('mvn', [...flags, goal], {
    cwd: `${root}/extension`,
    all: true,
    reject: false,
  });
  return all;
}

it.runIf(hasMaven)('the Java extension is formatted', async () => {
  expect(await runMaven('spotless:check')).toContain('BUILD SUCCESS');
});

it.runIf(hasMaven)('the unit tests of the Java extension pass', async () => {
  expect(await runMaven('test')).toMatch(
    /Tests run: [1-9]\d*, Failures: 0, Errors: 0, Skipped: 0\n[\s\S]*BUILD SUCCESS/,
  );
});
