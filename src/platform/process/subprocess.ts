import { constants } from 'node:fs';
import { tryOrUndefined } from '../errors.ts';
import { getAccessError } from '../fs/paths.ts';

// Shared options for running child processes with execa.
//
// Importing execa initializes process.stdin, process.stdout and process.stderr, which makes pipes non-blocking.
// Code that uses the descriptors 0 to 2 directly must therefore handle EAGAIN, as logging/stream-writer.ts does.

/** Returns the execa options that every child process needs. */
export function getBaseExecaOptions() {
  return {
    cwd: findUsableWorkingDirectory(),
    // Do not throw on a non-zero exit code, because the callers inspect the exit code themselves.
    reject: false,
    // Turn off execa's cleanup, because it installs handlers for signals such as SIGTERM, which only the
    // supervisor may handle.
    cleanup: false,
  } as const;
}

/**
 * Returns a working directory that a child process can enter, preferably the current one. execa always
 * changes directory by path. That fails if the directory was deleted, or became inaccessible when the
 * supervisor dropped its privileges.
 */
function findUsableWorkingDirectory(): string {
  const candidates = [tryOrUndefined(() => process.cwd()), '/proc/self/cwd'];
  const isUsable = (path?: string) =>
    path !== undefined && getAccessError(path, constants.X_OK) === undefined;
  return candidates.find(isUsable) ?? '/';
}

/**
 * Returns execa `stdio` entries that pass open file descriptors to a child process. The cast is needed
 * because execa's types allow only descriptors up to 9, although it accepts any descriptor at run time.
 */
export function inheritDescriptors(descriptors: readonly number[]): readonly 3[] {
  return descriptors as readonly 3[];
}
