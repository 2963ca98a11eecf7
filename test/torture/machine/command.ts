import { spawnSync } from 'node:child_process';

/**
 * The output limit for a command. While a port is flooded with connections, /proc/net/tcp exceeds Node's
 * default maxBuffer of 1 MiB.
 */
const MAX_OUTPUT_BYTES = 67_108_864;

/**
 * Runs a system command and returns its stdout.
 * @throws with the command's stderr if it fails.
 */
export function runSystemCommand(file: string, ...args: string[]): string {
  const { error, status, stdout, stderr } = spawnSync(file, args, {
    encoding: 'utf8',
    timeout: 20_000,
    maxBuffer: MAX_OUTPUT_BYTES,
  });
  if (status === 0) return stdout;
  throw new Error(
    `${file} ${args.join(' ')}: ${error?.message ?? (stderr.trim() || `exit code ${status ?? 'none'}`)}`,
  );
}

/** Runs a system command that is allowed to fail, such as a cleanup step. Returns whether it succeeded. */
export function tryRunSystemCommand(file: string, ...args: string[]): boolean {
  return spawnSync(file, args, { stdio: 'ignore', timeout: 20_000 }).status === 0;
}
