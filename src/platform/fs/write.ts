import {
  chmodSync,
  constants,
  existsSync,
  fchmodSync,
  fstatSync,
  fsyncSync,
  mkdirSync,
  openSync,
  promises,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import type { RenderedFile } from '../../util/rendered-file.ts';
import { describeErrno, errorCode, tryOrUndefined } from '../errors.ts';
import { tryReadText, withDescriptor } from './read.ts';

/** Thrown when a path cannot be written. The message contains the path and the reason. */
export class WriteFailure extends Error {
  override readonly name = 'WriteFailure';
  /** The error code, such as ENOSPC. */
  readonly errorCode: string | undefined;
  readonly uid = process.getuid?.() ?? -1;
  readonly gid = process.getgid?.() ?? -1;
  constructor(path: string, cause: unknown) {
    super(`${path} ${describeErrno(cause)}`, { cause });
    this.errorCode = errorCode(cause);
  }
}

/** Runs an action that writes to `path`, and wraps any error in a WriteFailure. */
export function wrapWriteErrors<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (cause) {
    throw new WriteFailure(path, cause);
  }
}

/**
 * Creates a directory and its parents. Node's `recursive` option is not used, because it loops forever if a
 * parent does not allow new directories, as in /proc.
 */
export function makeDirectory(path: string): void {
  if (existsSync(path)) return;
  makeDirectory(dirname(path));
  mkdirSync(path);
}

/**
 * Returns a temporary path that includes this process's pid. A file left by a killed process does not stay
 * for long: a restarted container usually gets the same pid and overwrites the file.
 */
function getTemporaryPath(path: string): string {
  return `${path}.${process.pid}.tmp`;
}

/** Replaces a file atomically. @throws WriteFailure */
export function replaceFileSync(path: string, content: string, mode: number): void {
  wrapWriteErrors(path, () => writeRenderedFile({ path, content, mode, onlyIfAbsent: false }));
}

/**
 * Replaces a file atomically on a libuv thread, so that a hung volume does not block the supervisor. Rejects
 * with WriteFailure.
 */
export async function replaceFileAsync(
  path: string,
  content: string | Iterable<Uint8Array>,
  mode: number,
): Promise<void> {
  const { chmod, open, rename, rm, writeFile } = promises;
  const temporaryPath = getTemporaryPath(path);
  try {
    await rm(temporaryPath, { force: true });
    await writeFile(temporaryPath, content, { flag: 'wx', mode: 0o600, flush: true });
    await chmod(temporaryPath, mode).catch(() => undefined);
    await rename(temporaryPath, path);
    // Ignore errors, as in `fsyncDirectory`.
    const directory = await open(dirname(path)).catch(() => undefined);
    await directory?.sync().catch(() => undefined);
    await directory?.close();
  } catch (cause) {
    await rm(temporaryPath, { force: true }).catch(() => undefined);
    throw new WriteFailure(path, cause);
  }
}

/** Makes the renames in a directory durable, if the file system supports that. */
export function fsyncDirectory(path: string): void {
  // Ignore errors, because some network file systems do not support fsync on a directory.
  tryOrUndefined(() => withDescriptor(openSync(path, constants.O_RDONLY), fsyncSync));
}

/**
 * Writes a file under a temporary name and renames it, so that readers never see a partial file. The file and
 * its directory are synced, unless the file is regenerated at every startup. A file that already has the
 * right content and mode is left unchanged.
 * @throws the error of a system call, after removing the temporary file.
 */
export function writeRenderedFile(file: RenderedFile): 'written' | 'unchanged' | 'kept' {
  const { path, content, mode, encoding, remade: isRegeneratedAtStartup = false } = file;
  if (file.onlyIfAbsent && existsSync(path)) return 'kept';
  const currentMode = tryOrUndefined(() => statSync(path).mode & 0o777);
  if (currentMode === mode && tryReadText(path, encoding) === content) return 'unchanged';
  const temporaryPath = getTemporaryPath(path);
  try {
    rmSync(temporaryPath, { force: true });
    writeFileSync(temporaryPath, content, {
      flag: 'wx',
      mode: 0o600,
      encoding,
      flush: !isRegeneratedAtStartup,
    });
    // Set the mode explicitly, so that the umask does not decide who can read the configuration. A volume with a fixed
    // owner and mode refuses that. `checkSecretFiles` keeps secrets off such a volume.
    tryOrUndefined(() => chmodSync(temporaryPath, mode));
    renameSync(temporaryPath, path);
  } catch (error) {
    tryOrUndefined(() => rmSync(temporaryPath, { force: true }));
    throw error;
  }
  if (!isRegeneratedAtStartup) fsyncDirectory(dirname(path));
  return 'written';
}

/** The permission bits for users other than a file's owner and group. The group keeps its access, as fsGroup needs. */
const OTHER_USERS = 0o007;

/** Keeps other users from reading a regular file that the shell has opened for this process, if it may change its mode. */
export function hideFromOtherUsers(descriptor: number): void {
  tryOrUndefined(() => {
    const stats = fstatSync(descriptor);
    if (stats.isFile()) fchmodSync(descriptor, stats.mode & 0o777 & ~OTHER_USERS);
  });
}

/** Calls `spawn` with a umask, which its child inherits, that keeps other users from reading new files. */
export function withPrivateUmask<T>(spawn: () => T): T {
  // Node.js can read the umask only by setting it.
  const previous = process.umask(0o077);
  process.umask(previous | OTHER_USERS);
  try {
    return spawn();
  } finally {
    process.umask(previous);
  }
}
