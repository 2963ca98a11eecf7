import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createTempDirectory, writeShellScript } from '../../support/run-program.ts';
import { startContainer } from '../../support/supervised-process.ts';
import { startTcpServer } from '../../support/tcp-servers.ts';

const MEMBER_DIRECTORY = '"$(dirname "$0")/../.."';

/** Returns the message of the last log line, without its prefix. */
const getLastMessage = (output: string) => output.trim().split('\n').at(-1)?.split('[zk-entrypoint] - ')[1];

/**
 * Individual exit codes and signals are covered in test/unit/supervisor/lifecycle/exit-reason.test.ts and
 * test/unit/supervisor/diagnosis/exit-codes.test.ts.
 */
describe('when the JVM fails', () => {
  it.each<[string, string, number, RegExp]>([
    ['a JVM that exits with 0 unexpectedly', 'exit 0', 70, /exit code 70/],
    ['a JVM that is killed by SIGKILL', 'kill -KILL $$', 137, /SIGKILL.*64 MiB/],
    [
      'an error on standard error',
      'echo "Error: Could not find or load main class a.B" >&2; exit 1',
      1,
      /main class a\.B.*ZK_HOME/,
    ],
    [
      'an error in ZooKeeper’s log',
      `echo "java.net.BindException: Address already in use" >>${MEMBER_DIRECTORY}/conf/severe.log; exit 1`,
      1,
      /BindException.*port/,
    ],
    [
      'an exception in the main thread, after which the JVM exits',
      'echo "Exception in thread \\"main\\" java.lang.NoClassDefFoundError: a/B" >&2; sleep 0.1; exit 1',
      1,
      /failed with "java\.lang\.NoClassDefFoundError: a\/B".*ZK_HOME/,
    ],
    [
      'an exception in the main thread, after which the JVM keeps running',
      'echo "Exception in thread \\"main\\" java.lang.OutOfMemoryError: unable to create native thread" >&2; sleep 600',
      137,
      /native thread.*process limit/,
    ],
  ])(
    'the supervisor exits with a nonzero code, and states the cause in its last log line and Kubernetes termination message (case: %s)',
    async (_case, jvm, expectedExitCode, expectedReason) => {
      const { exitCode, reason, output } = await startContainer(jvm).waitForExit();
      expect([exitCode, reason]).toEqual([expectedExitCode, expect.stringMatching(expectedReason)]);
      expect(getLastMessage(output)).toBe(reason);
    },
  );
});

/** A real executable that exits with 0 immediately. */
const TRUE_BINARY = readFileSync('/bin/true');

function buildWrongArchBinary(): Buffer {
  const copy = Buffer.from(TRUE_BINARY);
  copy.writeUInt16LE(process.arch === 'x64' ? 183 : 62, 18);
  return copy;
}

/** Returns an executable whose dynamic loader is missing, like a glibc build of java on Alpine. */
const buildMissingLoaderBinary = () =>
  Buffer.from(TRUE_BINARY.toString('latin1').replaceAll(/(?<=\/lib[\w./-]*\/)ld-/g, 'LD-'), 'latin1');

/** Creates a JAVA_HOME whose java executable has this content. */
function createJavaHomeWith(content: string | Buffer, mode = 0o755): string {
  const home = createTempDirectory();
  chmodSync(home, 0o755);
  const java = writeShellScript(join(home, 'bin/java'), '');
  writeFileSync(java, content);
  chmodSync(java, mode);
  return home;
}

/**
 * If the setpriv program is installed, the supervisor starts java through it, and setpriv reports the error.
 * Otherwise Node reports the error. Both variants are tested.
 */
describe.each([
  ['with setpriv', process.env['PATH'] ?? ''],
  ['without setpriv', '/nowhere'],
])('when java cannot be executed (%s)', (variant, PATH) => {
  it.each<[string, () => string, number, RegExp]>([
    ['the file is missing', () => '/nowhere', 127, /\/nowhere\/bin\/java: ENOENT/],
    ['the file is not executable', () => createJavaHomeWith(TRUE_BINARY, 0o644), 126, /EACCES/],
    [
      'the file is for another CPU architecture',
      () => createJavaHomeWith(buildWrongArchBinary()),
      126,
      /ENOEXEC.*another CPU architecture/,
    ],
    // The expected exit code depends on what reports the missing loader: the setpriv program if it is installed,
    // and otherwise the kernel.
    [
      'the dynamic loader is missing',
      () => createJavaHomeWith(buildMissingLoaderBinary()),
      variant === 'with setpriv' ? 127 : 126,
      /another CPU architecture or C library|library or program/,
    ],
  ])(
    'the exit code and termination message explain why java cannot be executed (case: %s)',
    async (_case, home, expectedExitCode, cause) => {
      const { exitCode, reason } = await startContainer('', { JAVA_HOME: home(), PATH }).waitForExit();
      expect([exitCode, reason]).toEqual([expectedExitCode, expect.stringMatching(cause)]);
    },
  );
});

it('the supervisor exits with 78 and error ZK-NETWORK-002 if the health port is in use', async () => {
  await using other = await startTcpServer(() => undefined);
  const { exitCode, reason } = await startContainer('', { ZK_HEALTH_PORT: String(other.port) }).waitForExit();
  expect([exitCode, reason]).toEqual([78, expect.stringContaining('ZK-NETWORK-002 ZK_HEALTH_PORT')]);
});

describe('a bug in the supervisor', () => {
  /**
   * Returns a script for `node --require` that injects a fault into the supervisor. The script runs `code` as soon
   * as the test creates a file named `due` in the directory.
   */
  const buildFaultScript = (directory: string, code: string) => `
    if (process.argv[1] && process.argv[1].endsWith('zk-entrypoint')) {
      const timer = setInterval(() => {
        if (!require('node:fs').existsSync('${directory}/due')) return;
        clearInterval(timer);
        ${code};
      }, 20);
    }`;

  it.each([
    ['an uncaught exception', `throw new Error('a bug')`],
    ['an unhandled rejection', `Promise.reject(new Error('a bug'))`],
  ])('the supervisor logs the error on one line and keeps ZooKeeper running (case: %s)', async (_, code) => {
    const directory = createTempDirectory();
    writeFileSync(join(directory, 'bug.cjs'), buildFaultScript(directory, code));
    const container = startContainer({}, { NODE_OPTIONS: `--require ${directory}/bug.cjs` });
    await container.waitForJvm();
    writeFileSync(join(directory, 'due'), '');
    await container.waitForOutput(/ERROR \[zk-entrypoint\] - .*: a bug\n/);
    expect(container.output()).not.toMatch(/got SIGTERM|^ +at /m);
    expect(await container.stop()).toMatchObject({ exitCode: 0 });
  });
});

it('the JVM is started directly if setpriv does not know --pdeathsig', async () => {
  const directory = createTempDirectory();
  writeShellScript(join(directory, 'setpriv'), `echo "setpriv: unrecognized option '$1'" >&2; exit 1`);
  const container = startContainer('exit 42', { PATH: `${directory}:${process.env['PATH']}` });
  expect((await container.waitForExit()).exitCode).toBe(42);
});
