import { symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa, execaSync } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { buildStandaloneEnv, createTempDirectory, runEntrypoint } from '../../support/run-program.ts';
import { findFreePortString, startContainer, waitUntilExited } from '../../support/supervised-process.ts';

const root = join(import.meta.dirname, '../../..');
const binary = join(root, 'build/zk-entrypoint');
const tini = process.env['ZK_ENTRYPOINT_TEST_TINI'] ?? '';
const canUnshare = execaSync('unshare', ['--pid', '--fork', 'true'], { reject: false }).exitCode === 0;

/** Runs the executable without Node.js on PATH. */
const runBinary = (args: readonly string[], variables: Readonly<Record<string, string>> = {}) =>
  execa(binary, args, { env: { ...variables, PATH: '/none' }, extendEnv: false, reject: false });

describe('zk-entrypoint built as a single executable file', () => {
  beforeAll(async () => {
    await execa(join(root, 'scripts/build-binary'));
  }, 240_000);

  it.each([
    ['--version', []],
    ['render', ['--hostname', 'zk-1.zk-headless.default.svc.cluster.local']],
    ['live', []],
    ['start', ['--wrong']],
  ] as const)(
    'the executable has the same output and exit code as bin/zk-entrypoint (command: %s)',
    async (command, args) => {
      const variables = {
        ...buildStandaloneEnv(createTempDirectory()),
        ZK_CLIENT_PORT: await findFreePortString(),
      };
      const { exitCode, stdout, stderr } = await runBinary([command, ...args], variables);
      const launched = await runEntrypoint([command, ...args], { ...variables, PATH: '/none' });
      expect({ exitCode, stdout, stderr }).toEqual(launched);
    },
  );

  it.each([
    ['kubectl-zk', ['version', '--client'], /^kubectl-zk \d/],
    ['kubectl_complete-zk', ['rec'], /^recover\t/],
  ])('under the name %s, the executable is the kubectl plugin', async (name, args, output) => {
    const link = join(createTempDirectory(), name);
    symlinkSync(binary, link);
    expect((await execa(link, args, { env: { PATH: '/none' } })).stdout).toMatch(output);
  });

  it('the executable reads the file given with --env-file, and names the file in the error if it is missing', async () => {
    const workDir = createTempDirectory();
    writeFileSync(join(workDir, 'zk.env'), 'ZK_TICK_TIME=1234\n');
    const variables = buildStandaloneEnv(workDir);
    const rendered = await runBinary(['render', '--env-file', join(workDir, 'zk.env')], variables);
    expect(rendered.stdout).toContain('tickTime=1234');
    const absent = await runBinary(['render', '--env-file', '/none'], variables);
    expect(absent).toMatchObject({
      exitCode: 64,
      stderr: expect.stringContaining('--env-file /none does not exist'),
    });
  });

  it.each<Record<string, string>>([
    { NODE_OPTIONS: '--require /none' },
    { NODE_USE_ENV_PROXY: '1', HTTPS_PROXY: 'proxy:no port' },
  ])('the executable ignores invalid variables for Node.js (variables: %j)', async (invalidOptions) => {
    expect((await runBinary(['--version'], invalidOptions)).exitCode).toBe(0);
    // Negative control: the same variables make a plain Node.js fail.
    expect((await runEntrypoint(['--version'], invalidOptions)).exitCode).not.toBe(0);
  });

  it('the executable answers probes, exits with code 0 on SIGTERM, and exits with the code of the JVM if the JVM fails', async () => {
    const container = startContainer({ serve: true }, {}, { program: [binary] });
    await container.waitUntilResponding();
    expect((await runBinary(['live'], container.variables)).exitCode).toBe(0);
    const { exitCode, output } = await container.stop();
    expect([exitCode, output]).toEqual([0, expect.stringContaining('got SIGTERM')]);
    await waitUntilExited(container.directory);
    expect((await startContainer('exit 9', {}, { program: [binary] }).waitForExit()).exitCode).toBe(9);
  });

  it.skipIf(!canUnshare || tini === '')(
    'when the executable is started as PID 1, it makes tini the init process and runs as a child of tini',
    async () => {
      const wrapper = ['unshare', '--pid', '--fork', '--mount-proc', '--kill-child'];
      const PATH = `${dirname(tini)}:${process.env['PATH']}`;
      const printInitCommand = `tr '\\0' ' ' </proc/1/cmdline; exit 9`;
      const { exitCode, output } = await startContainer(
        printInitCommand,
        { PATH },
        { program: [binary], wrapper },
      ).waitForExit();
      expect([exitCode, output]).toEqual([9, expect.stringContaining(`tini -- ${binary} start`)]);
    },
  );
});
