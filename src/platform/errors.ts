import { systemErrors } from '../util/system-errors.ts';

/**
 * Names for the Linux error numbers (errno(3)) that Node does not know. Node reports such an error as, for
 * example, "Unknown system error -122".
 */
const UNNAMED_ERRNOS: Readonly<Record<string, string>> = {
  '-116': 'ESTALE',
  '-117': 'EUCLEAN',
  '-122': 'EDQUOT',
};

/** Returns the code of a system error, such as ENOENT, or undefined for any other error. */
export function errorCode(error: unknown): string | undefined {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  if (typeof code !== 'string') return undefined;
  const [, errno = ''] = /^Unknown system error (-\d+)$/.exec(code) ?? [];
  return UNNAMED_ERRNOS[errno] ?? code;
}

/**
 * Checks whether an error means that a path does not exist. ENOTDIR (a parent is not a directory) also
 * counts, because a separate check of the parent path reports that problem.
 */
export function isNotFoundError(error: unknown): boolean {
  return ['ENOENT', 'ENOTDIR'].includes(errorCode(error) ?? '');
}

/** Runs an action and returns its result, or undefined if it throws. */
export function tryOrUndefined<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}

/** Matches the file system calls whose errors may lack a path, such as calls that take a file descriptor. */
const DESCRIPTOR_SYSCALLS = /^(read|readv|fstat|fsync|fdatasync|ftruncate|write|scandir)$/;

/**
 * Returns a message and the error code for a file system error. Returns undefined for any other error, such
 * as a network error or a bug.
 */
export function describeFileError(
  error: unknown,
): { readonly problem: string; readonly code: string } | undefined {
  const code = errorCode(error);
  if (code === undefined || !(error instanceof Error) || !('syscall' in error)) return undefined;
  if ('path' in error) return { problem: `${error.path} ${describeErrno(error)}`, code };
  const isDescriptorCall = DESCRIPTOR_SYSCALLS.test(String(error.syscall));
  return isDescriptorCall
    ? { problem: `a file that was being read or written ${describeErrno(error)}`, code }
    : undefined;
}

/**
 * Describes a failed system call in words that can follow a path in a message. For example, ENOENT becomes
 * "does not exist".
 */
export function describeErrno(error: unknown): string {
  const code = errorCode(error);
  if (code === undefined) return getErrorMessage(error);
  // Node's messages look like `EMFILE: too many open files, open '/path'`. Drop the part with the path.
  return systemErrors[code]?.[0] ?? `failed with ${getErrorMessage(error).split(',')[0]}`;
}

export function getErrorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
