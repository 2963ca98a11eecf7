import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { KUBECTL_ZK_PATH } from '../../support/local-ensemble/kubectl.ts';
import { createTempDirectory, LAUNCHER_PATH } from '../../support/run-program.ts';
import { startContainer } from '../../support/supervised-process.ts';

function writeNoisyAgent(): string {
  const path = join(createTempDirectory(), 'agent.cjs');
  writeFileSync(path, 'console.log("agent started")');
  return path;
}

describe.each<[string, () => Record<string, string>]>([
  ['an agent that prints', () => ({ NODE_OPTIONS: `--require ${writeNoisyAgent()}` })],
  ['a missing agent', () => ({ NODE_OPTIONS: '--import /missing/agent.mjs' })],
  ['a proxy that Node.js rejects', () => ({ NODE_USE_ENV_PROXY: '1', HTTPS_PROXY: 'proxy:no port' })],
])('variables for Node.js applications (case: %s)', (_case, buildVariables) => {
  it.each([
    ['zk-entrypoint', LAUNCHER_PATH],
    ['the kubectl plugin', KUBECTL_ZK_PATH],
  ])('do not change the output of %s', async (_name, program) => {
    const run = async (env = {}) => (await execa(program, ['--help'], { env, all: true })).all;
    expect(await run(buildVariables())).toBe(await run());
  });

  it('do not affect the supervisor', async () => {
    const container = startContainer({ mode: 'standalone' }, buildVariables(), { program: [LAUNCHER_PATH] });
    await container.waitUntilResponding();
    expect(await container.stop()).toMatchObject({
      exitCode: 0,
      output: expect.not.stringContaining('agent started'),
    });
  });
});

describe('a missing Java agent', () => {
  const JVMFLAGS = '-javaagent:/present.jar';

  it.each(['JAVA_TOOL_OPTIONS', 'JDK_JAVA_OPTIONS', '_JAVA_OPTIONS', 'SERVER_JVMFLAGS'])(
    'is attributed to the variable that names it (variable: %s)',
    async (name) => {
      const java = 'echo "Error opening zip file or JAR manifest missing : /missing.jar" >&2; exit 1';
      const container = startContainer(java, { JVMFLAGS, [name]: '-javaagent:/missing.jar=a' });
      expect((await container.waitForExit()).reason).toContain(`of the agent in ${name}, or remove it`);
    },
  );

  it('is also explained if Java reports it on stdout, as for a native agent', async () => {
    const java = `[ -z "$JAVA_TOOL_OPTIONS" ] || { echo 'Could not find agent library /missing.so'; exit 1; }`;
    const container = startContainer(java, { JVMFLAGS, JAVA_TOOL_OPTIONS: '-agentpath:/missing.so' });
    expect((await container.waitForExit()).reason).toMatch(/missing\.so.*agent in JAVA_TOOL_OPTIONS,/);
  });
});
