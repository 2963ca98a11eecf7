import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, type TestContext } from 'vitest';

const root = join(import.meta.dirname, '../..');
/** Matches the errors of a Maven that has no registry, is too old, or lacks Java 25. */
const UNUSABLE_PATTERN =
  /^\[ERROR\].*(Could not transfer|could not be resolved|requires Maven version|No compiler is provided|release version 25 not supported|more recent version of the Java)|JAVA_HOME environment variable/m;

async function runMaven(goal: string, { skip }: TestContext): Promise<string> {
  const flags = ['--batch-mode', '--no-transfer-progress', `-Dmaven.repo.local=${root}/.cache/maven`];
  const { all, code, failed } = await execa('mvn', [...flags, goal], {
    cwd: `${root}/extension`,
    all: true,
    reject: false,
  });
  skip(
    code === 'ENOENT' || (failed && UNUSABLE_PATTERN.test(all)),
    'this needs Maven, its registry and JDK 25',
  );
  return all;
}

it('the Java extension is formatted', async (context) => {
  expect(await runMaven('spotless:check', context)).toContain('BUILD SUCCESS');
});

it('the unit tests of the Java extension pass', async (context) => {
  expect(await runMaven('test', context)).toMatch(
    /Tests run: [1-9]\d*, Failures: 0, Errors: 0, Skipped: 0\n[\s\S]*BUILD SUCCESS/,
  );
});
