/** Runs the steps of `zk-entrypoint restore-step`, whose output lines have the form `KEY VALUE`. */
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { formatFlags, formatTimeout } from '../member-command.ts';
import type { ExecOptions, ExecResult, ExecSession } from '../session.ts';

/** The flags that every step gets. */
export interface StepFlags {
  readonly at?: string;
  readonly of?: string;
  readonly without?: readonly string[];
  readonly undo?: true;
  readonly source?: string;
  readonly dryRun?: true;
  readonly timeout?: number;
}

const DEFAULT_TIMEOUT_MS = 1_800_000;
const MIN_SILENCE_MS = 30_000;
/** The limit for steps whose duration does not depend on the size of the data. */
const SHORT_SILENCE_MS = 180_000;
const SHORT_STEPS = ['report', 'choose-undo', 'choose-survivor', 'verify', 'finish'];
/** Prints the CPU time of the running steps, which stands still while a volume hangs (utime and stime in proc_pid_stat(5)). */
const STEP_PROGRESS_PROBE = [
  'sh',
  '-c',
  'for p in /proc/[0-9]*; do grep -qs "restore-ste[p]" $p/cmdline && cut -d" " -f1,14,15 $p/stat; done',
];

export function readValues({ stdout }: Pick<ExecResult, 'stdout'>, key: string): string[] {
  return stdout.split('\n').flatMap((line) => (line.startsWith(`${key} `) ? line.slice(key.length + 1) : []));
}

/** A command that reads data can be silent for long, so a short --timeout ends it only if it has stopped working. */
export function getSilenceLimits(timeoutMs = DEFAULT_TIMEOUT_MS) {
  return {
    timeoutMs: Math.max(MIN_SILENCE_MS, timeoutMs),
    busyTimeoutMs: Math.max(DEFAULT_TIMEOUT_MS, timeoutMs),
  };
}

export function runStep(
  { cluster }: Pick<ExecSession, 'cluster'>,
  pod: string,
  [step = '', ...args]: readonly string[],
  { at, of, without, undo, source, dryRun, timeout }: StepFlags,
  options: ExecOptions = {},
): Promise<ExecResult> {
  const flags = formatFlags({ at, of, without, undo, source, dryRun, timeout: formatTimeout(timeout) });
  const readsData = step === 'report' && (undo || args.includes('--recover'));
  const limits = getSilenceLimits(timeout);
  const isShort = SHORT_STEPS.includes(step) && !readsData;
  // `verify` prints its progress, but can be silent until its own timeout.
  const shortMs = Math.min(limits.timeoutMs + (step === 'verify' ? MIN_SILENCE_MS : 0), SHORT_SILENCE_MS);
  return cluster.exec(pod, ['zk-entrypoint', 'restore-step', step, ...args, ...flags], {
    ...(isShort ? { timeoutMs: shortMs } : { ...limits, progressProbe: STEP_PROGRESS_PROBE }),
    ...options,
  });
}

/** @throws CliError with the step's exit code. The step has already printed why it failed. */
export function requireSuccess(result: ExecResult): ExecResult {
  if (result.exitCode === 0) return result;
  const advice =
    'if a rollout is replacing the pods, wait for it (kubectl zk restart --outdated) and try again';
  throw new CliError(result.exitCode, result.exitCode < ExitCode.wrongFlags ? advice : '');
}
