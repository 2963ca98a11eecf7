import { constants } from 'node:os';
import { tryReadText } from '../fs/read.ts';
import { getExecError, listPathCandidates } from './executables.ts';

const INIT_PROGRAMS = ['tini', 'catatonit', 'dumb-init'];

const NO_INIT_WARNING =
  'running as PID 1 without an init, so orphaned child processes of probes and the JVM would remain as zombies; install tini in the image';
const SHELL_AS_PID_1_WARNING =
  'PID 1 is a shell that does not forward signals, so shutdown takes the whole grace period and no exit reason is recorded; start zk-entrypoint with exec in the container command';

/**
 * If this process is PID 1, replaces it with an init such as tini, which then runs zk-entrypoint as its
 * child. Node reaps only the processes that it started, so as PID 1 it would leave orphans as zombies. The
 * launcher script bin/zk-entrypoint normally starts the init, but the single-executable build has no
 * launcher.
 *
 * Returns a warning if no init is installed, or if PID 1 is a shell that ignores SIGTERM.
 */
export function execInitIfPid1(): string | undefined {
  if (process.pid !== 1)
    return process.ppid === 1 && isPid1ShellIgnoringSigterm() ? SHELL_AS_PID_1_WARNING : undefined;
  const candidatePaths = INIT_PROGRAMS.flatMap((name) => listPathCandidates(name));
  const initPath = candidatePaths.find((path) => getExecError(path) === undefined);
  if (initPath !== undefined)
    process.execve?.(
      initPath,
      [initPath, '--', ...buildOwnCommandLine()],
      process.env as Record<string, string>,
    );
  return NO_INIT_WARNING;
}

/**
 * Restarts zk-entrypoint in the same process (execve(2)) with its original environment, as a container
 * restart would. This function returns only if execve is not available.
 */
export function restartInPlace(): void {
  process.execve?.(process.execPath, buildOwnCommandLine(), process.env as Record<string, string>);
}

const SHELL_NAME_PATTERN = /^(ba|da|a|k|z)?sh$/;

/**
 * Checks whether PID 1 is a shell without a SIGTERM handler. The kernel discards signals that PID 1 does not
 * handle (pid_namespaces(7)).
 */
function isPid1ShellIgnoringSigterm(): boolean {
  const readPid1File = (file: string) => tryReadText(`/proc/1/${file}`) ?? '';
  if (!SHELL_NAME_PATTERN.test(readPid1File('comm').trim())) return false;
  const [, handledSignalsMask] = /^SigCgt:\s*([0-9a-f]+)$/m.exec(readPid1File('status')) ?? [];
  const sigtermBit = BigInt(constants.signals.SIGTERM - 1);
  return handledSignalsMask !== undefined && ((BigInt(`0x${handledSignalsMask}`) >> sigtermBit) & 1n) === 0n;
}

/**
 * Returns the command line that starts zk-entrypoint again. When built as a Node single executable
 * application (SEA), it needs no script path.
 */
function buildOwnCommandLine(): string[] {
  if (process.getBuiltinModule('node:sea').isSea()) return [process.execPath, ...process.argv.slice(2)];
  // --disable-sigusr1 keeps SIGUSR1 from opening Node's debugger. `--` keeps Node from interpreting
  // zk-entrypoint's --env-file flag as its own.
  const nodeFlags = process.execArgv.filter((flag) => flag !== '--disable-sigusr1');
  return [process.execPath, ...nodeFlags, '--disable-sigusr1', '--', ...process.argv.slice(1)];
}
