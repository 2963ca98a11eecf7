/** Keeps each saved CA in a directory of its own, with one file for each key of its Secret. */
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { getErrorMessage } from '../../platform/errors.ts';
import { listDirectory, tryReadText } from '../../platform/fs/read.ts';
import { fsyncDirectory } from '../../platform/fs/write.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { FILE_NAMES, type TlsFiles } from '../ca/authority.ts';

export function readCopies(directory: string): Map<string, TlsFiles> {
  const read = (name: string) =>
    Object.fromEntries(
      FILE_NAMES.map((file) => [file, tryReadText(join(directory, name, file)) ?? '']),
    ) as TlsFiles;
  try {
    const entries = existsSync(directory) ? listDirectory(directory, (name) => !name.startsWith('.')) : [];
    return new Map(entries.map(({ name }) => [name, read(name)]));
  } catch (error) {
    throw new CliError(ExitCode.wrongFlags, `cannot read ${directory}: ${getErrorMessage(error)}`);
  }
}

export function writeCopy(directory: string, name: string, files: TlsFiles): void {
  let staging: string | undefined;
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    staging = mkdtempSync(join(directory, '.saving-'));
    for (const file of FILE_NAMES)
      writeFileSync(join(staging, file), files[file], { mode: 0o600, flush: true });
    fsyncDirectory(staging);
    // rename(2) replaces no directory that has files.
    renameSync(staging, join(directory, name));
    fsyncDirectory(directory);
  } catch (error) {
    if (staging !== undefined) rmSync(staging, { recursive: true, force: true });
    throw new CliError(
      ExitCode.cannotWrite,
      `cannot save ${name} in ${directory}: ${getErrorMessage(error)}`,
    );
  }
}
