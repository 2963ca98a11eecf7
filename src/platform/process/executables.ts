import { constants } from 'node:fs';
import { join } from 'node:path';
import { getAccessError, statRegularFile } from '../fs/paths.ts';

/** Returns the candidate paths of a program, in the order in which execvp(3) searches PATH. */
export function listPathCandidates(program: string, searchPath = process.env['PATH'] ?? ''): string[] {
  const directories = searchPath.split(':').filter((directory) => directory !== '');
  return directories.map((directory) => join(directory, program));
}

/**
 * Returns the error code that executing the file would fail with, such as ENOENT, or undefined if it is
 * executable.
 */
export function getExecError(path: string): string | undefined {
  return getAccessError(path, constants.X_OK) ?? (statRegularFile(path) === undefined ? 'EISDIR' : undefined);
}
