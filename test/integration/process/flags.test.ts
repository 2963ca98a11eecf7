import { cpSync, existsSync, lstatSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { execa, execaSync } from 'execa';
import { describe, expect, it } from 'vitest';
import { encodeSnapshot } from '../../support/data-files.ts';
import {
  buildStandaloneEnv,
  createTempDirectory,
  LAUNCHER_PATH,
  runEntrypoint,
  writeShellScript,
} from '../../support/run-program.ts';
import { findFreePortString } from '../../support/supervised-process.ts';
import { startRespondingServer, UNIQUE_LOOPBACK_ADDRESS } from '../../support/tcp-servers.ts';

const POD = { ZK_REPLICAS: '1', POD_NAME: 'zk-0' };

describe('invalid arguments', () => {
  it.each<[string[], string?]>([
    [['--nonsense']],
    [['nonsense']],
    [['render', '--output', 'yaml']],
    [['status', '--connect', 'zk-0:0'], 'expected host:port'],
    [['settings', 'ZK_HEAP_SIZ'], 'ZK_HEAP_SIZE'],
    [['render', '--hostname', 'http://zk-1.zk'], 'a pod name'],
    // An empty value usually comes from an unset shell variable.
    [['render', '--hostname', ''], '--hostname'],
  ])(
    'zk-entrypoint exits with 64 and prints an error without a stack trace (arguments: %j)',
    async (args, expectedText = '') => {
      const { exitCode, stderr, stdout } = await runEntrypoint(args, POD);
      expect([exitCode, stdout, stderr]).toEqual([64, '', expect.stringMatching(/^error: /)]);
      expect(stderr).toContain(expectedText);
      expect(stderr).not.toContain('    at ');
    },
  );

  it('the error for an unknown flag omits its value, which may be a secret', async () => {
    const { exitCode, stderr } = await runEntrypoint(['render', '--my-password=hunter2=x']);
    expect([exitCode, stderr]).toEqual([64, expect.stringContaining('--my-password=…')]);
    expect(stderr).not.toContain('hunter2');
  });
});

it.each(['start --help', 'help start', 'render --help', 'check --help', 'live --help', 'sanity --help'])(
  'the help of a command shows an example and exits with 0 (case: %s)',
  async (args) => {
    const { exitCode, stdout } = await runEntrypoint(args.split(' '));
    expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/Example:\n {2}.*zk-entrypoint /)]);
  },
);

it.each([
  ['heap-size', 'ZK_HEAP_SIZE'],
  ['ZK_PEER_KEY_FILE', 'ZK_PEER_KEY'],
  ['tickTime', 'ZK_TICK_TIME'],
  ['reconfigEnabled', 'ZK_MEMBERSHIP'],
])(
  'the `settings` command also finds a setting by another spelling or by its zoo.cfg key (case: %s finds %s)',
  async (name, variable) => {
    const { stdout } = await runEntrypoint(['settings', name, '--output', 'json']);
    expect(JSON.parse(stdout)).toEqual([expect.objectContaining({ variable })]);
  },
);

describe('a failure to write the output', () => {
  const runRedirected = async (redirection: string, args: string, variables = {}) => {
    const script = `set -o pipefail; "$0" -- "$@" ${redirection}`;
    const shell = ['--norc', '-c', script, process.execPath, LAUNCHER_PATH, ...args.split(' ')];
    const env = { PATH: process.env['PATH'] ?? '', ...variables };
    const { exitCode, stderr } = await execa('bash', shell, { env, extendEnv: false, reject: false });
    return [exitCode, stderr];
  };

  /** Returns the variables of a member that has a compressed, empty snapshot. */
  const createMemberWithSnapshot = () => {
    const variables = buildStandaloneEnv(createTempDirectory());
    const directory = `${variables['ZK_DATA_DIR']}/version-2`;
    mkdirSync(directory, { recursive: true });
    writeFileSync(`${directory}/snapshot.0.gz`, gzipSync(encodeSnapshot([])));
    return variables;
  };

  it.each([
    ['settings', '>/dev/full', 73, /standard output is on a full file system; free space/],
    ['settings', '| head -n 0', 0, /^$/],
    ['settings ZK_NONE', '2>/dev/full', 64, /^$/],
    ['backup --to -', '>/dev/full', 73, /standard output is on a full file system; free space/],
    // For the `backup` command, a reader that closes the pipe is an error, because the archive is lost.
    ['backup --to -', '| true', 73, /standard output was closed by its reader; make sure/],
  ])(
    'a command exits with 73 if its result is lost, but keeps its usual exit code if the write error is harmless (case: %s %s exits with %i)',
    async (args, redirection, expectedExitCode, message) => {
      expect(await runRedirected(redirection, args, createMemberWithSnapshot())).toEqual([
        expectedExitCode,
        expect.stringMatching(message),
      ]);
    },
  );

  it('the live and ready commands still succeed for a healthy server when they cannot write their output', async () => {
    await using server = await startRespondingServer(() => 'imok', UNIQUE_LOOPBACK_ADDRESS);
    const variables = {
      ZK_HEALTH_PORT: '0',
      ZK_CLIENT_ADDRESS: UNIQUE_LOOPBACK_ADDRESS.host,
      ZK_CLIENT_PORT: String(server.port),
    };
    expect(await runRedirected('>/dev/full', 'live', variables)).toEqual([0, '']);
    expect(await runRedirected('| true', 'ready', variables)).toEqual([0, '']);
  });

  it('a backup to a named pipe succeeds and does not replace the pipe with a regular file', async () => {
    const pipe = join(createTempDirectory(), 'pipe');
    execaSync('mkfifo', [pipe]);
    const reader = execa('cat', [pipe], { encoding: 'buffer' });
    const variables = createMemberWithSnapshot();
    const { exitCode } = await runEntrypoint(['backup', '--to', pipe], variables);
    expect([exitCode, lstatSync(pipe).isFIFO()]).toEqual([0, true]);
    const { stdout } = await runEntrypoint(['backup', '--verify', '-'], variables, {
      input: (await reader).stdout,
    });
    expect(stdout).toContain('can be restored');
  });
});

/**
 * Each case shows that the command has read the env file: the required settings are defined only in that file, so
 * without it the command would report invalid settings.
 */
it.each<
  [
    command: string,
    args: string[],
    expectedExitCode: number,
    expectedOutput: (directory: string, port: string) => string,
  ]
>([
  ['status', ['--timeout', '1s', '--output', 'json'], 69, (_, port) => `"port": ${port},`],
  ['scale', ['1'], 69, (directory) => `${directory}/conf/`],
  ['hold', [], 0, () => 'held: this member is on hold'],
])(
  'the %s command reads its settings from --env-file',
  async (command, args, expectedExitCode, expectedOutput) => {
    const directory = createTempDirectory();
    const port = await findFreePortString();
    const membership = command === 'scale' ? 'dynamic' : 'static';
    const { PATH = '', ...variables } = buildStandaloneEnv(directory, {
      ZK_CLIENT_PORT: port,
      ZK_MEMBERSHIP: membership,
    });
    const path = join(directory, 'zk.env');
    writeFileSync(
      path,
      Object.entries(variables)
        .map(([name, value]) => `${name}=${value}\n`)
        .join(''),
    );
    mkdirSync(join(directory, 'data'));
    const { exitCode, stdout, stderr } = await runEntrypoint([command, ...args, '--env-file', path], {
      PATH,
    });
    expect([exitCode, stdout + stderr]).toEqual([
      expectedExitCode,
      expect.stringContaining(expectedOutput(directory, port)),
    ]);
    // The output of `hold` names no setting, but its marker must be in the data directory that the file sets.
    expect(existsSync(join(directory, 'data/zk-entrypoint.hold'))).toBe(command === 'hold');
  },
);

it('--env-file can be repeated, and the last file takes precedence', async () => {
  const directory = createTempDirectory();
  writeFileSync(join(directory, 'a'), 'ZK_REPLICAS=3\nZK_TICK_TIME=1000');
  writeFileSync(join(directory, 'b'), 'ZK_REPLICAS=5\n');
  const files = ['a', 'b'].flatMap((name) => ['--env-file', join(directory, name)]);
  const { stdout } = await runEntrypoint(['render', '--explain', ...files]);
  expect(stdout).toMatch(/^ZK_REPLICAS +5 [\s\S]*^ZK_TICK_TIME +1000 /m);
});

it('the start command passes the variables from --env-file to the JVM, except for secrets', async () => {
  const directory = createTempDirectory();
  const java = dirname(
    dirname(writeShellScript(join(directory, 'java/bin/java'), 'echo "mine $MINE$ZK_PEER_KEY"')),
  );
  writeFileSync(join(directory, 'env'), 'MINE=kept\nZK_PEER_KEY=0123456789abcdef0123456789abcdef\n');
  const variables = buildStandaloneEnv(directory, {
    JAVA_HOME: java,
    ZK_CLIENT_PORT: await findFreePortString(),
  });
  const { stdout } = await runEntrypoint(['start', '--env-file', join(directory, 'env')], variables);
  expect(stdout).toMatch(/^mine kept$/m);
});

it('the `status` command accepts one --connect flag per ensemble member', async () => {
  await using one = await startRespondingServer(() => '', UNIQUE_LOOPBACK_ADDRESS);
  await using other = await startRespondingServer(() => '', UNIQUE_LOOPBACK_ADDRESS);
  const members = [one, other].flatMap(({ port }) => [
    '--connect',
    `${UNIQUE_LOOPBACK_ADDRESS.host}:${port}`,
  ]);
  const { stdout } = await runEntrypoint(['status', ...members, '--output', 'json']);
  expect(JSON.parse(stdout).members).toHaveLength(2);
});

it.each([
  ['25.9.0', 69],
  ['26.0.0', 0],
  ['100.0.0', 0],
])(
  'the bin/zk-entrypoint launcher runs only on supported Node versions (case: on Node %s it exits with %i)',
  async (version, exitCode) => {
    const fakeVersionModule = `data:text/javascript,Object.defineProperty(process.versions,"node",{value:"${version}"})`;
    const result = await execa(
      process.execPath,
      ['--import', fakeVersionModule, '--', LAUNCHER_PATH, '--version'],
      {
        reject: false,
      },
    );
    expect(result.exitCode, result.stderr).toBe(exitCode);
    expect(result.stderr).toMatch(
      exitCode === 0 ? /^$/ : /^zk-entrypoint needs Node 26 .*; install Node.js 26$/,
    );
  },
);

it.each(['check', 'live'])(
  'the bin/zk-entrypoint launcher explains that the package must be built if dist/ is missing (command: %s)',
  async (command) => {
    const directory = createTempDirectory();
    cpSync(LAUNCHER_PATH, join(directory, 'bin/zk-entrypoint'));
    const { exitCode, stderr } = await execa(
      process.execPath,
      [join(directory, 'bin/zk-entrypoint'), command],
      {
        reject: false,
      },
    );
    expect([exitCode, stderr]).toEqual([69, expect.stringMatching(/^zk-entrypoint is not built; .*$/)]);
  },
);

describe('the launcher, executed through its shebang line', () => {
  const options = {
    env: { PATH: `${dirname(process.execPath)}:${process.env['PATH']}` },
    extendEnv: false,
    reject: false,
  } as const;

  // Node has its own --env-file option, which it recognizes anywhere on its command line. If Node handled the flag,
  // it would read a device such as /dev/zero forever.
  it.each(['/does/not/exist', '/dev/zero'])(
    'an unusable --env-file path is reported by zk-entrypoint, and is not intercepted by Node’s option of the same name (path: %s)',
    async (path) => {
      const { exitCode, stderr } = await execa(LAUNCHER_PATH, ['check', '--env-file', path], options);
      expect([exitCode, stderr]).toEqual([64, expect.stringContaining(`error: --env-file ${path} `)]);
    },
  );

  it('the launcher works through a symbolic link, which is how npm installs it', async () => {
    const link = join(createTempDirectory(), 'zk');
    symlinkSync(LAUNCHER_PATH, link);
    expect((await execa(link, ['--version'], options)).stdout).toMatch(/^\d+\.\d+\.\d+$/);
  });
});

it('--help lists every command in a group', async () => {
  const { stdout } = await runEntrypoint(['--help']);
  expect(stdout.match(/^\S.*:$/gm)).toEqual([
    'Options:',
    'Run and configure:',
    'Diagnose:',
    'Maintain:',
    'Back up and recover:',
    'Help:',
  ]);
  // A command without a group would appear under the last heading.
  expect(stdout).toMatch(/\nHelp:\n {2}help .*\s*$/);
});

it('--help does not list the internal commands, which still have their own help', async () => {
  const { stdout } = await runEntrypoint(['--help']);
  expect(stdout).toMatch(/^ {2}restore /m);
  expect(stdout).not.toMatch(/plan-restart|restore-step/);
  expect((await runEntrypoint(['restore-step', '--help'])).stdout).toContain('kubectl zk restore');
});
