import { once } from 'node:events';
import { closeSync, constants, openSync, readSync, writeSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execaSync } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createTempDirectory, LAUNCHER_PATH } from '../../support/run-program.ts';
import { type Container, startContainer } from '../../support/supervised-process.ts';

/** Creates a full pipe that is drained only when `readAll` is called. */
function createFullPipe(): { readonly stdio: number; readAll(): string } {
  const path = join(createTempDirectory(), 'pipe');
  execaSync('mkfifo', [path]);
  const nonBlockingFd = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
  onTestFinished(() => closeSync(nonBlockingFd));
  for (const size of [4_096, 1]) repeatUntilThrows(() => writeSync(nonBlockingFd, '.'.repeat(size)));
  // The child process gets its own file descriptor in blocking mode, because stdout is also blocking in a real
  // container.
  const stdio = openSync(path, constants.O_RDWR);
  onTestFinished(() => closeSync(stdio));
  const readAll = () => {
    const buffer = Buffer.alloc(65_536);
    let text = '';
    repeatUntilThrows(() => {
      text += buffer.toString('latin1', 0, readSync(nonBlockingFd, buffer));
    });
    return text;
  };
  return { stdio, readAll };
}

/** Repeats a read or write until it throws EAGAIN, which means that the pipe is empty or full. */
function repeatUntilThrows(step: () => unknown): void {
  try {
    for (;;) step();
  } catch {
    // The loop is expected to end with an EAGAIN error, so the error is ignored.
  }
}

/** Creates a socket whose send buffer is full because the other end never reads. */
async function createFullSocket(): Promise<number> {
  const path = join(createTempDirectory(), 'socket');
  const server = createServer({ pauseOnConnect: true }).listen(path);
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  const full = connect(path);
  await once(full, 'connect');
  onTestFinished(() => void full.destroy());
  while (full.writableLength === 0) full.write('.'.repeat(65_536));
  return (full as unknown as { readonly _handle: { readonly fd: number } })._handle.fd;
}

/** Options for a fake JVM that prints nothing, like a ZooKeeper server that logs only to a file. */
const QUIET_JVM = { mode: 'standalone', quiet: true } as const;

const expectHealthy = (container: Container, path: string) =>
  expect.poll(() => container.get(path)).toMatchObject({ status: 200 });

it.each(['>&- 2>&-', '>/dev/full 2>/dev/full'])(
  'the exit code of the supervisor is unaffected if stdout and stderr are closed or full (redirection: %s)',
  async (redirection) => {
    const program = ['sh', '-c', `exec "$0" "$@" ${redirection}`, process.execPath, '--', LAUNCHER_PATH];
    const getExitCode = async (variables = {}) =>
      (await startContainer('exit 5', variables, { program }).waitForExit()).exitCode;
    expect([await getExitCode(), await getExitCode({ ZK_TICK_TIME: 'x' })]).toEqual([5, 78]);
  },
);

/**
 * How log output is buffered for a slow reader is tested in test/integration/platform/logging/output-queue.test.ts.
 */
describe('when writes to stdout and stderr block', () => {
  it.each([
    ['a pipe', async () => createFullPipe().stdio],
    ['a socket', createFullSocket],
  ])(
    'the supervisor still answers probes and shuts down when nothing reads its output (the output is %s)',
    async (_case, stdio) => {
      const container = startContainer(QUIET_JVM, {}, { stdio: await stdio() });
      await expectHealthy(container, '/readyz');
      for (let count = 0; count < 50; count += 1) process.kill(container.pid, 'SIGUSR1');
      await expectHealthy(container, '/livez');
      const { exitCode, reason } = await container.stop();
      expect([exitCode, reason]).toEqual([0, expect.stringContaining('SIGTERM')]);
    },
  );

  it.each([
    ['invalid settings', { ZK_TICK_TIME: 'x' }, '', 78],
    ['an unknown flag', {}, '--bogus', 64],
  ])(
    'zk-entrypoint still exits with the correct exit code when it cannot print its error message (error: %s)',
    async (_case, variables, flag, expectedExitCode) => {
      const program = ['sh', '-c', `exec "$0" "$@" ${flag}`, process.execPath, '--', LAUNCHER_PATH];
      const container = startContainer('', variables, { ...createFullPipe(), program });
      expect((await container.waitForExit()).exitCode).toBe(expectedExitCode);
    },
  );

  it('a slow reader receives every JSON log line, including the last lines that the JVM printed', async () => {
    const pipe = createFullPipe();
    const jvm = { lines: 9, exitAfterMs: 0, exitWith: 3 };
    const ended = startContainer(jvm, { ZK_LOG_FORMAT: 'json' }, pipe).waitForExit();
    let received = '';
    // The reader drains the pipe and then pauses, like a slow log collector.
    do received += pipe.readAll();
    while (!(await Promise.race([ended, sleep(50, false)])));
    received += pipe.readAll();
    const lines = received.replace(/^\.+/, '').trimEnd().split('\n');
    const messages = lines.map((line) => (JSON.parse(line) as { message: string }).message);
    const longMessages = messages.filter((message) => message.length === 65_536);
    expect(longMessages.map(([first]) => first)).toEqual([...'012345678']);
    expect(messages.at(-1)).toContain('exit code 3');
  });
});
