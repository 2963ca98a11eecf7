import { execa } from 'execa';
import { getBaseExecaOptions, inheritDescriptors } from '../process/subprocess.ts';

/**
 * The result of a lock attempt: `locked` if this process got the lock, `held` if another process has it, or
 * an error.
 */
export type FlockResult = 'locked' | 'held' | { readonly problem: string };

/**
 * With util-linux and BusyBox, `flock` exits with this code and prints nothing if another process holds the
 * lock.
 */
const EXIT_LOCK_BUSY = 1;
const MAX_ERROR_LENGTH = 200;

type WaitOptions = Readonly<{ signal: AbortSignal; timeoutMs: number }>;

/**
 * Tries to lock open files, without waiting. If another process holds one of the locks, the files before that
 * one stay locked.
 *
 * A flock(2) lock belongs to the open file description, so it outlives the `flock` child process that takes
 * it. It lasts until every process that shares the description has exited.
 */
export async function tryLockFiles(descriptors: readonly number[]): Promise<FlockResult> {
  for (const descriptor of descriptors) {
    const result = await runFlock(['-n'], descriptor);
    if (result !== 'locked') return result;
  }
  return 'locked';
}

/** Waits for the lock on an open file. Returns `held` on timeout or when the signal is aborted. */
export function waitForFileLock(descriptor: number, options: WaitOptions): Promise<FlockResult> {
  return runFlock([], descriptor, options);
}

/** Releases the locks, even if a process that inherited the descriptors is still running. */
export async function unlockFiles(descriptors: readonly number[]): Promise<void> {
  await Promise.all(descriptors.map((descriptor) => runFlock(['-u'], descriptor)));
}

async function runFlock(
  flags: readonly string[],
  descriptor: number,
  waitOptions?: WaitOptions,
): Promise<FlockResult> {
  const result = await execa('flock', [...flags, '3'], {
    ...getBaseExecaOptions(),
    stdio: ['ignore', 'ignore', 'pipe', ...inheritDescriptors([descriptor])],
    // Run flock in its own session, so that Ctrl-C in a terminal reaches only the supervisor.
    detached: true,
    // Pass only PATH, because the supervisor's environment may contain secrets.
    env: { PATH: process.env['PATH'] },
    extendEnv: false,
    ...(waitOptions && {
      cancelSignal: waitOptions.signal,
      timeout: Math.max(1, Math.round(waitOptions.timeoutMs)),
    }),
  });
  const { exitCode, signal } = result;
  const stderr = (result.stderr ?? '').slice(0, MAX_ERROR_LENGTH).trim();
  if (exitCode === 0) return 'locked';
  if (result.code === 'ENOENT') return { problem: 'flock is not on PATH' };
  // On timeout or cancellation, execa kills flock with SIGTERM.
  if (signal === 'SIGTERM' || (exitCode === EXIT_LOCK_BUSY && stderr === '')) return 'held';
  if (stderr !== '') return { problem: JSON.stringify(stderr) };
  if (exitCode !== undefined) return { problem: `flock exited with code ${exitCode}` };
  return { problem: `flock failed with ${signal ?? result.code}` };
}
