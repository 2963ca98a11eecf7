import { chmodSync, existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { onTestFinished } from 'vitest';
import { poll } from './poll.ts';
import {
  buildStandaloneEnv,
  createTempDirectory,
  LAUNCHER_PATH,
  runEntrypoint,
  writeShellScript,
} from './run-program.ts';
import { findClosedPort } from './tcp-servers.ts';

type Variables = Readonly<Record<string, string>>;

/** The behavior of fake-jvm.cjs, which documents each option. */
export interface FakeJvmOptions {
  readonly exitAfterMs?: number;
  readonly exitWith?: number;
  readonly ignore?: readonly string[];
  readonly serve?: boolean;
  readonly mode?: 'leader' | 'follower' | 'standalone';
  readonly grandchild?: boolean;
  readonly lines?: number;
  readonly quiet?: boolean;
}

/** Creates a JAVA_HOME whose java runs either the given shell script or fake-jvm.cjs. */
export function createFakeJavaHome(directory: string, jvm: FakeJvmOptions | string): string {
  const fake = join(import.meta.dirname, 'fake-jvm.cjs');
  const script =
    typeof jvm === 'string'
      ? jvm
      : `FAKE_JVM='${JSON.stringify(jvm)}' exec '${process.execPath}' '${fake}' "$@"`;
  writeShellScript(join(directory, 'java/bin/java'), script);
  return join(directory, 'java');
}

/** Matches the line that fake-jvm.cjs prints after it has started, and captures its pid. */
export const FAKE_JVM_STARTED = /^ready (\d+)$/m;

/**
 * How a simulated container exited. `reason` is the termination message, and `output` combines stdout and
 * stderr.
 */
interface ContainerExit {
  readonly exitCode: number | undefined;
  readonly signal: string | undefined;
  readonly reason: string;
  readonly output: string;
}

/** A running `zk-entrypoint start` process with a fake JVM. */
export interface Container {
  readonly pid: number;
  readonly directory: string;
  readonly variables: Variables;
  /** Returns the combined stdout and stderr so far. */
  output(): string;
  /** Waits until the output matches. */
  waitForOutput(pattern: RegExp): Promise<RegExpExecArray>;
  /** Waits for the fake JVM to start, and returns its pid. */
  waitForJvm(): Promise<number>;
  /** Waits until ZooKeeper is responding, also according to /status. */
  waitUntilResponding(): Promise<unknown>;
  /**
   * Waits until /status reports that the startup is waiting for something that matches `pattern`. Returns the
   * reported reason and the suggested fix.
   */
  waitUntilBlockedOn(pattern: RegExp): Promise<string>;
  waitForExit(): Promise<ContainerExit>;
  /** Sends a signal to the supervisor, and waits for it to exit. */
  stop(signal?: NodeJS.Signals): Promise<ContainerExit>;
  /** Runs a zk-entrypoint command with the container's environment. */
  run(...args: readonly string[]): ReturnType<typeof runEntrypoint>;
  /** Sends a GET request to the health endpoint. */
  get(path: string): Promise<{ readonly status: number; readonly body: string }>;
}

/** Options that control how the supervisor process is launched. */
export interface ContainerLaunchOptions {
  /** A command to put in front of zk-entrypoint's command line, such as `unshare --mount`. */
  readonly wrapper?: readonly string[];
  /** The command to run instead of bin/zk-entrypoint, such as the standalone executable. */
  readonly program?: readonly string[];
  readonly uid?: number;
  /** A file descriptor that receives stdout and stderr. If it is set, `output()` stays empty. */
  readonly stdio?: number;
  /** Populates the member's directory before the start. */
  prepare?(directory: string): void;
}

/**
 * The containers use the ports 10000 to 19999, which are divided among the vitest workers. The ports from
 * 20000 belong to the real servers of parallel tests (test/support/local-ensemble/ports.ts), and outgoing
 * connections use the ephemeral range from 32768.
 */
const PORTS_PER_WORKER = 2_500;
const FIRST_PORT = 10_000 + (Number(process.env['VITEST_POOL_ID'] ?? 0) % 4) * PORTS_PER_WORKER;

/** The offset starts at a value that depends on the pid, because several checkouts may be tested at once. */
let portOffset = process.pid * 64;

/** Every container gets new ports, because the `start` command refuses a port that is in use. */
function nextPort(): string {
  portOffset += 1;
  return String(FIRST_PORT + (portOffset % PORTS_PER_WORKER));
}

/** A frozen supervisor still accepts connections, and fetch would wait five minutes for each response. */
const REQUEST_TIMEOUT_MS = 60_000;

/** Runs `zk-entrypoint start` as a container would. Any remaining processes are killed when the test finishes. */
export function startContainer(
  jvm: FakeJvmOptions | string,
  overrides: Variables = {},
  {
    wrapper = [],
    program = [process.execPath, '--', LAUNCHER_PATH],
    uid,
    stdio,
    prepare,
  }: ContainerLaunchOptions = {},
): Container {
  const directory = createTempDirectory();
  prepare?.(directory);
  const terminationLog = join(directory, 'termination-log');
  writeFileSync(terminationLog, '', { flag: 'a' });
  chmodSync(terminationLog, 0o666);
  const ports = { ZK_CLIENT_PORT: nextPort(), ZK_HEALTH_PORT: nextPort(), ZK_HEALTH_ADDRESS: '127.0.0.1' };
  const variables: Record<string, string> = {
    ...buildStandaloneEnv(directory, ports),
    JAVA_HOME: createFakeJavaHome(directory, jvm),
    ...overrides,
  };
  chmodSync(directory, uid === undefined ? 0o755 : 0o777);
  const [file = '', ...args] = [...wrapper, ...program, 'start'];
  const child = execa(file, args, {
    env: variables,
    extendEnv: false,
    reject: false,
    all: true,
    buffer: false,
    stdin: 'ignore',
    encoding: 'buffer',
    ...(stdio === undefined ? {} : ({ stdout: stdio, stderr: stdio } as object)),
    ...(uid === undefined ? {} : { uid, gid: uid }),
  });
  const chunks: Buffer[] = [];
  child.all?.on('data', (chunk: Buffer) => chunks.push(chunk));
  onTestFinished(() => killAll(directory));
  const pid = child.nodeChildProcess.pid as number;
  const output = () => Buffer.concat(chunks).toString();
  let hasExited = false;
  void child.finally(() => {
    hasExited = true;
  });
  const waitForOutput = (pattern: RegExp) =>
    poll(() => pattern.exec(output()), {
      ...POLLING,
      describe: () => `${pattern} in:\n${output()}`,
      isHopeless: () => hasExited,
    });
  const get = async (path: string) => {
    const { ZK_HEALTH_ADDRESS: host, ZK_HEALTH_PORT: port } = variables;
    const response = await fetch(`http://${host}:${port}${path}`, {
      headers: { connection: 'close' },
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    });
    return { status: response.status, body: await response.text() };
  };
  const waitForExit = async () => {
    // The wait also continues while a process that has outlived the supervisor keeps the output pipes open.
    const listRemaining = () =>
      listTestProcesses(directory).map((id) => `${id} ${readProcessCommandLine(id)}`);
    await poll(() => hasExited, {
      ...POLLING,
      describe: () =>
        `the exit of ${pid}; still running:\n${listRemaining().join('\n')}\noutput:\n${output()}`,
    });
    const { exitCode, signal } = await child;
    return { exitCode, signal, reason: readFileSync(terminationLog, 'utf8'), output: output() };
  };
  return {
    pid,
    directory,
    variables,
    output,
    waitForOutput,
    waitForJvm: async () => Number((await waitForOutput(FAKE_JVM_STARTED))[1]),
    async waitUntilResponding() {
      await waitForOutput(/ZooKeeper is responding/);
      if (variables['ZK_HEALTH_PORT'] === '0') return;
      const hasMode = typeof jvm === 'object' && jvm.mode !== undefined;
      const isPublished = async () => {
        const { entrypoint, zookeeper } = JSON.parse((await get('/status')).body);
        return entrypoint.state === 'serving' && (!hasMode || zookeeper.mode !== null);
      };
      await poll(isPublished, {
        ...POLLING,
        describe: () => `/status to show the server of:\n${output()}`,
        isHopeless: () => hasExited,
      });
    },
    async waitUntilBlockedOn(pattern) {
      let lastWaitReason = '';
      const check = async () => {
        const { waiting } = JSON.parse((await get('/status')).body).entrypoint;
        lastWaitReason = waiting === null ? '' : `${waiting.for}; ${waiting.remedy}`;
        return pattern.test(lastWaitReason) && lastWaitReason;
      };
      return poll(check, {
        ...POLLING,
        describe: () => `${pattern} in "${lastWaitReason}" of:\n${output()}`,
        isHopeless: () => hasExited,
      });
    },
    waitForExit,
    stop(signal = 'SIGTERM') {
      process.kill(pid, signal);
      return waitForExit();
    },
    // Close stdin, because a command such as `plan-restart` would otherwise wait for input.
    run: (...args) => runEntrypoint(args, variables, { stdin: 'ignore' }),
    get,
  };
}

const POLLING = { timeoutMs: 300_000, intervalMs: 10, retriesErrors: true };

/** Checks whether a process exists and is not a zombie. */
export function isRunning(pid: number): boolean {
  return /^State:\s+[^ZX]/m.test(readProcessFile(pid, 'status'));
}

/** Reads a file in /proc/PID with NUL bytes replaced by newlines. Returns '' if the process has exited. */
export function readProcessFile(pid: number, name: 'status' | 'environ' | 'cmdline'): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'latin1').replaceAll('\0', '\n');
  } catch {
    return '';
  }
}

/** Returns the command line of a process, with its arguments separated by spaces. */
export const readProcessCommandLine = (pid: number) =>
  readProcessFile(pid, 'cmdline').replaceAll('\n', ' ').trim();

/**
 * Lists the processes of one test. They are recognized by the test's directory in their environment, so that
 * the cleanup never kills an unrelated process.
 */
export function listTestProcesses(directory: string): number[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .filter(
      (pid) =>
        pid !== process.pid && isRunning(pid) && readProcessFile(pid, 'environ').includes(`${directory}/`),
    );
}

/** Waits for the exit of one process (given a pid) or of all processes of a test (given its directory). */
export const waitUntilExited = (target: number | string) =>
  poll(() => (typeof target === 'number' ? !isRunning(target) : listTestProcesses(target).length === 0), {
    ...POLLING,
    describe: () => `the exit of ${target}`,
  });

function killAll(directory: string): void {
  for (const pid of listTestProcesses(directory)) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // The process has already exited.
    }
  }
}

/** Returns a free loopback port, which no other test gets. */
export const findFreePortString = async () => String(await findClosedPort());

/** Returns a PATH that has every program of the current PATH except the given one. */
export function createPathWithout(excludedProgram: string): string {
  const directory = createTempDirectory();
  for (const pathEntry of (process.env['PATH'] ?? '').split(':').filter((entry) => existsSync(entry))) {
    for (const name of readdirSync(pathEntry)) {
      const link = join(directory, name);
      if (name !== excludedProgram && !existsSync(link)) symlinkSync(join(pathEntry, name), link);
    }
  }
  return directory;
}
