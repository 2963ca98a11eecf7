/** Runs a command in a member through a local program, such as kubectl, docker or ssh. */
import { ExitCode } from '../../util/exit-codes.ts';
import { formatTimeSpan } from '../../util/units.ts';
import { markEnd } from '../end-marker.ts';
import type { ExecOptions, ExecResult } from '../session.ts';
import type { ProcessOptions } from './run-process.ts';

const CALL_TIMEOUT_MS = 60_000;
const PROBE_TIMEOUT_MS = 30_000;
export const CLEANUP_TIMEOUT_MS = 10_000;
/** The code with which kubectl and docker exit after an error of their own. */
const CLIENT_ERROR_CODE = 1;

export interface Connection {
  readonly member: string;
  readonly maxTimeoutMs?: number | undefined;
  /** Returns the exit code of the local program, or undefined after a timeout. */
  run(command: readonly string[], options: Omit<ProcessOptions, 'signal'>): Promise<number | undefined>;
  /** Returns the error for a message of the local program after which a retry is pointless. */
  findRefusal?(message: string): Error | undefined;
}

export function limitTimeout(
  { maxTimeoutMs }: Pick<Connection, 'maxTimeoutMs'>,
  timeoutMs = CALL_TIMEOUT_MS,
): number {
  return Math.min(timeoutMs, maxTimeoutMs ?? timeoutMs);
}

export async function execMarked(
  connection: Connection,
  command: readonly string[],
  { input, output, onMessage, timeoutMs, busyTimeoutMs = 0, progressProbe }: ExecOptions = {},
): Promise<ExecResult> {
  const { member, run, findRefusal } = connection;
  const chunks: Buffer[] = [];
  const lines: string[] = [];
  const marked = markEnd(command, (chunk) => {
    if (output === 'terminal') process.stdout.write(chunk);
    else if (output) output.append(chunk);
    else chunks.push(chunk);
  });
  const limitMs = limitTimeout(connection, timeoutMs);
  let waitedMs = limitMs;
  let progress: string | undefined;
  let isHung = false;
  const clientCode = await run(marked.command, {
    timeoutMs: limitMs,
    async keepsWaiting(silentMs) {
      waitedMs = silentMs;
      if (silentMs >= limitTimeout(connection, busyTimeoutMs)) return false;
      const probe = { timeoutMs: Math.min(limitMs, PROBE_TIMEOUT_MS) };
      const { isLost, stdout, stderr } = await execMarked(connection, progressProbe ?? ['true'], probe);
      // A probe that fails shows only that the member responds.
      isHung = progressProbe !== undefined && stderr === '' && stdout === progress;
      progress = stdout;
      return !isLost && !isHung;
    },
    stdin: typeof input === 'object' ? input.read() : input,
    onOutput: marked.write,
    onErrorLine(line) {
      const message = marked.hideId(line);
      lines.push(message);
      if (findRefusal?.(message) === undefined) onMessage?.(message);
    },
  });
  const exitCode = marked.end();
  if (exitCode !== undefined)
    return {
      exitCode,
      stdout: Buffer.concat(chunks).toString(),
      stderr: lines.join('\n'),
      isLost: false,
    };
  const refusal = findRefusal?.(lines.join('\n'));
  if (refusal !== undefined) throw refusal;
  if (clientCode !== CLIENT_ERROR_CODE || lines.length === 0) {
    const message =
      clientCode === undefined
        ? `${isHung ? 'no progress in' : 'no response from'} ${member} for ${formatTimeSpan(waitedMs)}`
        : `the connection to ${member} ended before the command did`;
    lines.push(message);
    onMessage?.(message);
  }
  // Without the marker, the local program's exit code says at most that it has failed, or that the container was killed.
  const isTelling = clientCode === CLIENT_ERROR_CODE || clientCode === ExitCode.killed;
  return {
    exitCode: isTelling ? clientCode : ExitCode.noAnswer,
    stdout: '',
    stderr: lines.join('\n'),
    isLost: true,
  };
}
