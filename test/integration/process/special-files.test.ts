import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { encodeLog } from '../../support/data-files.ts';
import {
  buildStandaloneEnv,
  createTempDirectory,
  LAUNCHER_PATH,
  runEntrypoint,
} from '../../support/run-program.ts';
import { createSpecialFile, type SpecialFileKind } from '../../support/special-files.ts';
import { startContainer } from '../../support/supervised-process.ts';

const STACK_TRACE = /\n\s+at |\bbug\b|internal error|ERR_|E[A-Z]{4,}:/;

/**
 * Creates the directories of a member with a snapshot, and puts special files (such as named pipes) at the given
 * paths.
 */
function createSpecialFiles(directory: string, files: Readonly<Record<string, SpecialFileKind>>): void {
  for (const subdirectory of ['data/version-2', 'datalog/version-2', 'conf'])
    mkdirSync(join(directory, subdirectory), { recursive: true });
  const snapshot = `ZKSN\0\0\0\u0002${'\u00ff'.repeat(8)}some nodes\0\0\0\u0001/`;
  writeFileSync(join(directory, 'data/version-2/snapshot.100000000'), snapshot, 'latin1');
  writeFileSync(join(directory, 'datalog/version-2/log.100000001'), encodeLog([]));
  for (const [name, kind] of Object.entries(files)) createSpecialFile(kind, join(directory, name));
}

/** Returns settings that refer to a key store file. */
const buildKeyStoreSettings = (directory: string) => ({
  ZK_EXTRA_CONFIG: [
    'quorum.auth.enableSasl=true',
    'sslQuorum=true',
    `ssl.quorum.keyStore.location=${join(directory, 'keys.pem')}`,
  ].join('\n'),
});

/**
 * The error message for each kind of special file (pipe, device and so on) is tested in
 * test/integration/platform/fs/read.test.ts.
 */
describe('a named pipe, device, directory or huge file where a regular file is expected', () => {
  it('the `check` command reports all of the unusable files in one run, without a stack trace', async () => {
    const directory = createTempDirectory();
    const files: Record<string, SpecialFileKind> = {
      'data/myid': 'pipe',
      'data/zk-entrypoint.json': 'huge',
      'keys.pem': 'endless',
    };
    createSpecialFiles(directory, files);
    const { exitCode, stdout, stderr } = await runEntrypoint(
      ['check'],
      buildStandaloneEnv(directory, buildKeyStoreSettings(directory)),
    );
    expect(Object.keys(files).filter((name) => !stdout.includes(join(directory, name)))).toEqual([]);
    expect([exitCode, stdout + stderr]).toEqual([78, expect.not.stringMatching(STACK_TRACE)]);
  });

  it.each<[string, SpecialFileKind, number]>([
    ['data/myid', 'pipe', 78],
    ['conf/zoo.cfg', 'directory', 73],
    ['named', 'pipe', 78],
  ])(
    'the start command fails with a message that names the file (path: %s, file type: %s)',
    async (name, kind, expectedExitCode) => {
      const prepare = (directory: string) => createSpecialFiles(directory, { [name]: kind });
      const overrides = name === 'named' ? { ZK_TICK_TIME_FILE: '../named' } : {};
      const container = startContainer('exit 6', overrides, { prepare });
      const { exitCode, output } = await container.waitForExit();
      expect([exitCode, output]).toEqual([expectedExitCode, expect.stringContaining(name)]);
      expect(output).not.toMatch(STACK_TRACE);
    },
  );
});

describe('a file passed to --env-file or --manifest', () => {
  const writeInputFile = (content: Buffer) => {
    const path = join(createTempDirectory(), 'given');
    writeFileSync(path, content);
    return path;
  };

  it.each<[string, () => string]>([
    ['truncated UTF-16', () => writeInputFile(Buffer.from([0xff, 0xfe, 0x41]))],
    ['UTF-16 without a BOM', () => writeInputFile(Buffer.from('A=1', 'utf16le'))],
    ['ISO-8859-1', () => writeInputFile(Buffer.from([0x41, 0x3d, 0xfc]))],
  ])(
    'a file in an unsupported encoding causes a one-line error and exit code 64 (case: %s)',
    async (_, path) => {
      for (const flag of ['--env-file', '--manifest']) {
        const { exitCode, stderr } = await runEntrypoint(['check', flag, path()]);
        expect([exitCode, stderr.trimEnd().split('\n')]).toEqual([64, [expect.stringContaining(flag)]]);
      }
    },
  );

  const utf16WithBom = Buffer.from('\ufeffZK_REPLICAS=5\nZK_TICK_TIME=1000\n', 'utf16le');

  it('UTF-8 with a byte order mark is read, and UTF-16 is refused with the fix', async () => {
    const render = (content: Buffer) =>
      runEntrypoint(['render', '--explain', '--env-file', writeInputFile(content)]);
    expect((await render(Buffer.from(utf16WithBom.toString('utf16le')))).stdout).toMatch(/^ZK_REPLICAS +5/m);
    expect(await render(utf16WithBom)).toMatchObject({
      exitCode: 64,
      stderr: expect.stringContaining('save it as UTF-8'),
    });
  });

  const runShell = (line: string) => {
    const env = { PATH: process.env['PATH'] ?? '', NODE: process.execPath, ZK_HOME: '/nowhere' };
    const args = ['--norc', '-c', line, LAUNCHER_PATH];
    return execa('bash', args, { env, extendEnv: false, reject: false, stdin: 'ignore' });
  };

  it.each<[string, string]>([
    [
      'a process substitution',
      '"$NODE" -- "$0" render --explain --env-file <(sleep 0.2; echo ZK_REPLICAS=3)',
    ],
    ['standard input', 'echo ZK_REPLICAS=3 | "$NODE" -- "$0" render --explain --env-file /dev/stdin'],
  ])('--env-file can read from a pipe (case: %s)', async (_, line) => {
    expect((await runShell(line)).stdout).toMatch(/^ZK_REPLICAS +3 /m);
  });
});
