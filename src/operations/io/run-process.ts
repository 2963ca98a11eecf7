import { Readable } from 'node:stream';
import { execa } from 'execa';
import { errorCode } from '../../platform/errors.ts';
import { escapeControlChars } from '../../util/escape.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { InterruptedError } from '../session.ts';

const PROMPT_DELAY_MS = 500;

export interface ProcessOptions {
  readonly signal: AbortSignal;
  /** For how long the process may neither read nor write anything. */
  readonly timeoutMs: number;
  /** Decides after each `timeoutMs` of silence whether to wait once more. */
  readonly keepsWaiting?: ((silentMs: number) => Promise<boolean>) | undefined;
  readonly stdin?: AsyncIterable<Uint8Array> | string | 'inherit' | undefined;
  readonly env?: Readonly<Record<string, string>> | undefined;
  readonly onOutput: (chunk: Buffer) => void;
  readonly onErrorLine: (line: string) => void;
}

/**
 * Runs a program, and returns its exit code, or undefined after a timeout. It does not wait for a program that it has
 * stopped, because a wrapper script's child can keep the pipes open.
 */
export async function runProcess(
  program: string,
  args: readonly string[],
  { signal, timeoutMs, keepsWaiting, stdin, env = {}, onOutput, onErrorLine }: ProcessOptions,
): Promise<number | undefined> {
  if (signal.aborted) throw new InterruptedError();
  const subprocess = execa(program, args, {
    stdin: stdin === undefined ? 'ignore' : stdin === 'inherit' ? 'inherit' : 'pipe',
    env,
    buffer: false,
    reject: false,
    forceKillAfterDelay: 1_000,
  });
  let timer: NodeJS.Timeout | undefined;
  let silentMs = 0;
  const noteActivity = () => {
    silentMs = 0;
    timer?.refresh();
  };
  let interrupt = () => {};
  let partialLine = '';
  // A prompt for a password ends without a line break.
  const promptTimer = setTimeout(() => {
    if (partialLine === '' || !process.stdin.isTTY) return;
    process.stderr.write(escapeControlChars(partialLine));
    partialLine = '';
  }, PROMPT_DELAY_MS);
  try {
    return await new Promise<number | undefined>((resolve, reject) => {
      interrupt = () => reject(new InterruptedError());
      signal.addEventListener('abort', interrupt);
      const onSilence = async () => {
        silentMs += timeoutMs;
        // There may be activity while `keepsWaiting` runs.
        if ((await keepsWaiting?.(silentMs)) || silentMs === 0) timer?.refresh();
        else resolve(undefined);
      };
      if (Number.isFinite(timeoutMs)) timer = setTimeout(() => onSilence().catch(reject), timeoutMs);
      subprocess.stdout?.on('data', (chunk: Buffer) => {
        noteActivity();
        try {
          onOutput(chunk);
        } catch (error) {
          reject(error);
        }
      });
      subprocess.stderr?.setEncoding('utf8').on('data', (text: string) => {
        noteActivity();
        const lines = (partialLine + text).split(/\r?\n/);
        partialLine = lines.pop() ?? '';
        for (const line of lines) onErrorLine(line);
        promptTimer.refresh();
      });
      if (subprocess.stdin && stdin !== undefined) {
        // A program that exits without reading everything reports its own error.
        subprocess.stdin.on('error', () => {});
        const source = Readable.from(stdin, { objectMode: false }).on('error', reject);
        source.on('data', noteActivity).pipe(subprocess.stdin);
      }
      subprocess.then((result) => {
        if (partialLine !== '') onErrorLine(partialLine);
        // Ctrl-C signals the whole process group, and the child's exit can be seen first.
        if (result.signal === 'SIGINT') reject(new InterruptedError());
        else if (errorCode(result) === 'ENOENT')
          reject(new CliError(ExitCode.notFound, `${program} is not on PATH`));
        else resolve(result.exitCode ?? 1);
      }, reject);
    });
  } finally {
    clearTimeout(promptTimer);
    clearTimeout(timer);
    timer = undefined;
    signal.removeEventListener('abort', interrupt);
    subprocess.stdout?.removeAllListeners('data');
    subprocess.stderr?.removeAllListeners('data');
    subprocess.kill();
  }
}
