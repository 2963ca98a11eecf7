import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';

/**
 * The expected error message for each kind of unusable file, such as a FIFO where a regular file is expected.
 */
export const SPECIAL_FILE_ERRORS = {
  pipe: /is not a regular file/,
  endless: /is not a regular file/,
  huge: /is 3 GiB in size, which exceeds/,
  directory: /is a directory/,
  nowhere: /does not exist/,
} as const;

export type SpecialFileKind = keyof typeof SPECIAL_FILE_ERRORS;

/** Replaces whatever is at the path with a special file of the given kind. */
export function createSpecialFile(kind: SpecialFileKind, path: string): void {
  rmSync(path, { recursive: true, force: true });
  if (kind === 'pipe') execFileSync('mkfifo', [path]);
  if (kind === 'endless') symlinkSync('/dev/zero', path);
  if (kind === 'huge') {
    writeFileSync(path, '');
    truncateSync(path, 3 * 2 ** 30);
  }
  if (kind === 'directory') mkdirSync(path);
  if (kind === 'nowhere') symlinkSync('/nowhere/at/all', path);
}
