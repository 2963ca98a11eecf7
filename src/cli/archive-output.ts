/** Writes an archive to a file, a pipe or standard output. */
import { open, realpath, rename, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isatty } from 'node:tty';
import { fsyncDirectory, hideFromOtherUsers, WriteFailure } from '../platform/fs/write.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';

export interface ArchiveOutput {
  /** Writes a chunk, and resolves once the operating system has accepted it. @throws WriteFailure */
  write(chunk: Uint8Array): Promise<void>;
  /** Syncs the temporary file to disk and renames it to its final name. @throws WriteFailure */
  commit(): Promise<void>;
  /** Closes the output and deletes the incomplete temporary file. */
  discard(): Promise<void>;
}

/** Opens the destination of a backup; "-" is standard output. @throws WriteFailure */
export async function openArchiveOutput(path: string): Promise<ArchiveOutput> {
  if (path === '-') return openStandardOutput();
  const throwWriteFailure = (error: unknown): never => {
    throw new WriteFailure(path, error);
  };
  // An archive file is written under a temporary name and then renamed. A pipe or a device is written directly, because
  // the rename would replace it with a regular file.
  const isRegularFile = (await stat(path).catch(() => undefined))?.isFile() ?? true;
  const targetPath = isRegularFile ? await realpath(path).catch(() => path) : path;
  // The temporary name includes the pid, so that two concurrent backups to the same path do not write to the
  // same file.
  const writePath = isRegularFile ? `${targetPath}.${process.pid}.partial` : targetPath;
  const file = await open(writePath, 'w', 0o600).catch(throwWriteFailure);
  try {
    assertNotTerminal(file.fd, path);
  } catch (error) {
    // Node.js exits with an error of its own if it collects an open FileHandle.
    await file.close();
    throw error;
  }
  const commit = async () => {
    if (isRegularFile) await file.sync();
    await file.close();
    if (!isRegularFile) return;
    await rename(writePath, targetPath);
    fsyncDirectory(dirname(targetPath));
  };
  return {
    write: (chunk) => file.writeFile(chunk).catch(throwWriteFailure),
    commit: () => commit().catch(throwWriteFailure),
    async discard() {
      await file.close().catch(() => undefined);
      if (isRegularFile) await rm(writePath, { force: true });
    },
  };
}

function openStandardOutput(): ArchiveOutput {
  assertNotTerminal(1, 'standard output');
  hideFromOtherUsers(1);
  return {
    write: (chunk) =>
      new Promise((resolve, reject) => {
        process.stdout.write(chunk, (error) =>
          error ? reject(new WriteFailure('standard output', error)) : resolve(),
        );
      }),
    commit: async () => {},
    discard: async () => {},
  };
}

/**
 * Rejects a terminal as the destination. A terminal would corrupt the archive, because it converts LF to CRLF and mixes
 * in standard error.
 */
function assertNotTerminal(fileDescriptor: number, name: string): void {
  if (isatty(fileDescriptor))
    throw new CliError(
      ExitCode.wrongFlags,
      `${name} is a terminal, which would corrupt the archive; redirect it to a file, and run kubectl exec or docker exec without -t`,
    );
}
