import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { addAbortSignal } from 'node:stream';
import { promisify } from 'node:util';
import { isQuarantine, QUARANTINE_WITHOUT_LOGS } from '../../backup/io/quarantined-input.ts';
import { errorCode, tryOrUndefined } from '../../platform/errors.ts';
import { listDirectory } from '../../platform/fs/read.ts';
import { hideFromOtherUsers } from '../../platform/fs/write.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { MIB } from '../../util/units.ts';
import { type DataFile, InterruptedError } from '../session.ts';
import { runProcess } from './run-process.ts';

function wrapDescriptor(fd: number): DataFile {
  return {
    get size() {
      return fs.fstatSync(fd).size;
    },
    async *read() {
      for (let position = 0; ;) {
        const { bytesRead, buffer } = await promisify(fs.read)(fd, Buffer.allocUnsafe(MIB), 0, MIB, position);
        if (bytesRead === 0) return;
        position += bytesRead;
        yield buffer.subarray(0, bytesRead);
      }
    },
    append(chunk) {
      try {
        fs.appendFileSync(fd, chunk);
      } catch (error) {
        throw createTemporaryFileError(error);
      }
    },
    close: () => fs.closeSync(fd),
  };
}

function createTemporaryFileError(error: unknown): CliError {
  return new CliError(
    ExitCode.cannotWrite,
    `cannot write a temporary file in ${tmpdir()} (${errorCode(error)}); set TMPDIR to a writable directory with room for the data`,
  );
}

/** The file has no name, so the data is gone when the process exits, even after SIGKILL. */
export function createTemporaryFile(): DataFile {
  const path = join(tmpdir(), `kubectl-zk.${randomBytes(8).toString('hex')}`);
  try {
    const fd = fs.openSync(path, 'ax+', 0o600);
    fs.unlinkSync(path);
    return wrapDescriptor(fd);
  } catch (error) {
    throw createTemporaryFileError(error);
  }
}

export function isReadable(path: string): boolean {
  return path === '-' || tryOrUndefined(() => fs.accessSync(path, fs.constants.R_OK) ?? true) === true;
}

export async function openInput(path: string, signal: AbortSignal): Promise<DataFile> {
  try {
    const stats = path === '-' ? undefined : fs.statSync(path);
    if (stats?.isFile()) return wrapDescriptor(fs.openSync(path, 'r'));
    const copy = createTemporaryFile();
    if (stats?.isDirectory()) await packDirectory(path, copy, signal);
    else {
      const stream = path === '-' || path === '/dev/stdin' ? process.stdin : fs.createReadStream(path);
      for await (const chunk of addAbortSignal(signal, stream)) copy.append(chunk);
    }
    return copy;
  } catch (error) {
    if (signal.aborted) throw new InterruptedError();
    if (error instanceof CliError) throw error;
    throw new CliError(ExitCode.cannotWrite, `cannot read ${path} (${errorCode(error)})`);
  }
}

async function packDirectory(path: string, copy: DataFile, signal: AbortSignal): Promise<void> {
  // The members do not learn the directory's name, so they could miss this.
  const names = listDirectory(path).map(({ name }) => name);
  const has = (prefix: string) => names.some((name) => name.startsWith(prefix));
  if (has('snapshot.') && !has('log') && isQuarantine(fs.realpathSync(path), names))
    throw new CliError(ExitCode.noAnswer, `${path} ${QUARANTINE_WITHOUT_LOGS}`);
  const messages: string[] = [];
  const exitCode = await runProcess('tar', ['-cf', '-', '-C', path, '.'], {
    signal,
    timeoutMs: Number.POSITIVE_INFINITY,
    onOutput: (chunk) => copy.append(chunk),
    onErrorLine: (line) => messages.push(line),
  }).catch((error) => {
    if (error.exitCode !== ExitCode.notFound) throw error;
    throw new CliError(ExitCode.noAnswer, 'restoring a directory needs tar; pass a tar file of it instead');
  });
  if (exitCode !== 0)
    throw new CliError(ExitCode.cannotWrite, `cannot archive ${path}: ${messages.join('\n')}`);
}

export async function writeOutput(file: DataFile, signal: AbortSignal): Promise<void> {
  hideFromOtherUsers(1);
  for await (const chunk of file.read()) {
    if (signal.aborted) throw new InterruptedError();
    try {
      await writeFully(chunk, signal);
    } catch (error) {
      if (error instanceof InterruptedError) throw error;
      throw new CliError(
        ExitCode.cannotWrite,
        `cannot write the archive to standard output (${errorCode(error)}); discard what was written`,
      );
    }
  }
}

async function writeFully(chunk: Uint8Array, signal: AbortSignal): Promise<void> {
  // For a file, process.stdout ignores a partial write, which is how a full disk first shows.
  if (fs.fstatSync(1).isFile()) return fs.writeFileSync(1, chunk);
  await new Promise<void>((resolve, reject) => {
    const interrupt = () => reject(new InterruptedError());
    signal.addEventListener('abort', interrupt);
    process.stdout.write(chunk, (error) => {
      signal.removeEventListener('abort', interrupt);
      if (error) reject(error);
      else resolve();
    });
  });
}
