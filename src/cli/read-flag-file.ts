import { describeErrno, tryOrUndefined } from '../platform/errors.ts';
import { readFileOrPipe } from '../platform/fs/read.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';
import { decodeFile } from '../util/input.ts';

/**
 * Reads the text file that a flag refers to. If the file is unreadable or not text, the command exits with
 * code 64.
 *
 * @param label The start of the error message, for example `--env-file zk.env`.
 * @param expectedFile What the flag expects, for the error message, for example `a YAML file`.
 */
export async function readFlagFile(label: string, path: string, expectedFile: string): Promise<string> {
  const createUsageError = (problem: string) => new CliError(ExitCode.wrongFlags, `${label} ${problem}`);
  const bytes = await readFileOrPipe(path).catch((error) => {
    throw createUsageError(`${describeErrno(error)}; specify the path of ${expectedFile}`);
  });
  const text = tryOrUndefined(() => decodeFile(bytes, { fatal: true }).text);
  if (text === undefined || text.includes('\0'))
    throw createUsageError('is not UTF-8 text; save it as UTF-8');
  return text;
}
