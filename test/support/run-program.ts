import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa, type Options } from 'execa';
import { onTestFinished } from 'vitest';

/**
 * The path of bin/zk-entrypoint in this checkout. That script loads the bundles in dist/, which
 * `scripts/test` builds.
 */
export const LAUNCHER_PATH = join(import.meta.dirname, '../../bin/zk-entrypoint');

/** Creates a temporary directory that is removed when the test finishes. */
export function createTempDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'zk-entrypoint-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** Writes an executable shell script, creating its directory if needed, and returns its path. */
export function writeShellScript(path: string, script: string): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return path;
}

/**
 * Runs a command with only these variables, and returns its output as a terminal would show it. Both streams share one
 * pipe, because two pipes can be read in either order.
 */
export async function runWithMergedOutput(command: readonly string[], env: Options['env'], cwd = '.') {
  const options = {
    cwd,
    env: { ...env },
    extendEnv: false,
    reject: false,
    stdin: 'ignore',
    timeout: 300_000,
  } as const;
  const { exitCode, stdout } = await execa('sh', ['-c', 'exec "$@" 2>&1', 'sh', ...command], options);
  return { exitCode, output: stdout, lastLine: stdout.split('\n').at(-1) };
}

/**
 * Creates a fake ZooKeeper distribution of empty jar files. zk-entrypoint needs only their names to generate
 * the configuration.
 */
function createFakeDistribution(directory: string, release = '3.9.6'): string {
  mkdirSync(join(directory, 'home/lib'), { recursive: true });
  for (const jar of [
    `zookeeper-${release}`,
    'slf4j-api-2.0.13',
    'logback-classic-1.3.15',
    'logback-core-1.3.15',
  ]) {
    writeFileSync(join(directory, `home/lib/${jar}.jar`), '');
  }
  return join(directory, 'home');
}

/** Returns the environment of a standalone member that keeps all of its files under one directory. */
export function buildStandaloneEnv(
  directory: string,
  overrides: Record<string, string> = {},
): Record<string, string> {
  return {
    // The `check` command requires a java executable, which the test machine may not have. Add an empty stub
    // to the end of PATH.
    PATH: `${process.env['PATH']}:${dirname(writeShellScript(join(directory, 'bin/java'), ''))}`,
    ZK_REPLICAS: '1',
    POD_NAME: 'zk-0',
    ZK_HOME: createFakeDistribution(directory),
    // The fake distribution has no Java extension, and an ensemble member would report that.
    ZK_EXTENSION: 'false',
    ZK_DATA_DIR: join(directory, 'data'),
    ZK_DATA_LOG_DIR: join(directory, 'datalog'),
    ZK_CONF_DIR: join(directory, 'conf'),
    ZK_LOG_DIR: join(directory, 'log'),
    ZK_TERMINATION_LOG: join(directory, 'termination-log'),
    ZK_HEALTH_PORT: '0',
    ZK_HEAP_SIZE: '64m',
    ZK_USER: String(process.getuid?.() ?? 0),
    ...overrides,
  };
}

/**
 * Runs a zk-entrypoint command with only PATH and the given variables in its environment. Node.js is started
 * with `--`, because it would otherwise treat the command's `--env-file` flag as its own option.
 * @throws if the command times out. The message contains the command line and the output.
 */
export async function runEntrypoint(
  args: readonly string[],
  variables: Readonly<Record<string, string>> = {},
  options: Options = {},
): Promise<{ exitCode: number | undefined; stdout: string; stderr: string }> {
  const result = await execa(process.execPath, ['--', LAUNCHER_PATH, ...args], {
    env: { PATH: process.env['PATH'] ?? '', ...variables },
    extendEnv: false,
    reject: false,
    timeout: 300_000,
    ...options,
  });
  if (result.timedOut) throw new Error(result.message);
  return {
    exitCode: result.exitCode,
    stdout: String(result.stdout ?? ''),
    stderr: String(result.stderr ?? ''),
  };
}

const BIN_DIRECTORIES = ['../../image/bin', '../../bin'].map((path) => join(import.meta.dirname, path));

/**
 * Runs a script from image/bin, with image/bin and bin on PATH as in the image. The directory `pathPrefix` is
 * searched before them.
 */
export async function runImageScript(
  [name = '', ...args]: readonly string[],
  variables: Readonly<Record<string, string>> = {},
  pathPrefix = '/nowhere',
) {
  const PATH = [pathPrefix, ...BIN_DIRECTORIES, dirname(process.execPath), process.env['PATH']].join(':');
  const options = { env: { ...variables, PATH }, extendEnv: false, reject: false, timeout: 300_000 } as const;
  const { exitCode, stdout, stderr } = await execa(join(BIN_DIRECTORIES[0] as string, name), args, options);
  return { exitCode, stdout, stderr };
}
