import { join } from 'node:path';
import { execa } from 'execa';
import { expect, type TestContext } from 'vitest';

const root = join(import.meta.dirname, '../..');
/** Matches the errors of a Maven that has no registry, is too old, or lacks Java 25. */
const UNUSABLE_PATTERN =
  /^\[ERROR\].*(Could not transfer|could not be resolved|requires Maven version|No compiler is provided|release version 25 not supported|more recent version of the Java)|JAVA_HOME environment variable/m;

/** Runs Maven on the extension. */
export async function expectMavenToPass({ skip }: TestContext, ...args: string[]): Promise<void> {
  const flags = ['--batch-mode', '--no-transfer-progress', `-Dmaven.repo.local=${root}/.cache/maven`];
  const { all, code, failed } = await execa('mvn', [...flags, ...args], {
    cwd: `${root}/extension`,
    all: true,
    reject: false,
  });
  skip(
    code === 'ENOENT' || (failed && UNUSABLE_PATTERN.test(all)),
    'this needs Maven, its registry and JDK 25',
  );
  expect(failed, all).toBe(false);
  if (args.includes('test')) expect(all).toMatch(/Tests run: [1-9]\d*, Failures: 0, Errors: 0, Skipped: 0\n/);
}
