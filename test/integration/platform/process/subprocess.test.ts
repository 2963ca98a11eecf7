import { execaSync } from 'execa';
import { expect, it } from 'vitest';
import { startJvm } from '../../../../src/supervisor/jvm/spawn.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

const sourceUrl = (path: string) => new URL(`../../../../src/${path}`, import.meta.url).href;

/**
 * Runs `setup` in a new Node process, which then launches a shell script in the way that the supervisor launches the
 * JVM. Returns the script's stdout.
 */
function runAsJvm(shellScript: string, setup = ''): string {
  const script = `
    import { rmdirSync } from 'node:fs';
    const { ${startJvm.name}: run } = await import('${sourceUrl('supervisor/jvm/spawn.ts')}');
    ${setup};
    const command = { file: '/bin/sh', args: ['-c', ${JSON.stringify(shellScript)}] };
    run({ command, env: process.env, inheritedDescriptors: [], outputForwarder: { add() {} }, onStderr() {} });`;
  return execaSync(process.execPath, ['--input-type=module', '-e', script], { cwd: createTempDirectory() })
    .stdout;
}

it('the JVM gets a blocking stdout, even though the execa library makes the supervisor’s own stdout non-blocking', () => {
  const flags = Number.parseInt(runAsJvm("awk '/^flags/ { print $2 }' /proc/$$/fdinfo/1"), 8);
  expect(flags).not.toBeNaN();
  expect(flags & 0o4000).toBe(0);
});

it('the JVM starts even if the working directory has been deleted', () => {
  expect(runAsJvm('echo started', 'rmdirSync(process.cwd())')).toBe('started');
});

it.skipIf(process.getuid?.() !== 0)(
  'the JVM starts even if its user has no access to the working directory',
  () => {
    expect(runAsJvm('echo started', 'process.setuid(4242)')).toBe('started');
  },
);
