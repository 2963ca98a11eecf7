import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { createTempDirectory, writeShellScript } from '../../support/run-program.ts';

const SCRIPT = join(import.meta.dirname, '../../../scripts/fetch-java');

it('`fetch-java --compiler` passes over a Java that cannot compile the extension', async () => {
  const directory = createTempDirectory();
  const [runtime, jdk] = ['runtime', 'jdk'].map((name) => {
    const home = join(directory, name);
    const script = `[ "$1" != --describe-module ] || exit ${name === 'jdk' ? 0 : 1}
echo 'java.specification.version = 17'; echo 'java.home = ${home}'`;
    writeShellScript(join(home, 'bin/java'), script);
    return home;
  });
  const env = { JAVA_HOME: runtime, PATH: `${jdk}/bin:/usr/bin:/bin`, ZK_ENTRYPOINT_CACHE: directory };
  expect((await execa(SCRIPT, ['--print'], { env })).stdout).toBe(runtime);
  expect((await execa(SCRIPT, ['--print', '--compiler'], { env })).stdout).toBe(jdk);
});
