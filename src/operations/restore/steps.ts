/** Runs the steps of `zk-entrypoint restore-step`, whose output lines have the form `KEY VALUE`. */
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { logPodReport } from '../cluster/pod-report.ts';
import { getName, getOwner } from '../cluster/resources.ts';
import { type Ensemble, listRunningPods } from '../cluster/select-ensemble.ts';
import { formatFlags, formatTimeout } from '../member-command.ts';
import { awaitAll, type ExecOptions, type ExecResult, ForbiddenError, type Session } from '../session.ts';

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
const NEW_VOLUMES_ADVICE =
  'If every member is in CrashLoopBackOff, restore into new volumes with ZK_RESTORE_FROM.';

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
  { cluster }: Pick<Session, 'cluster'>,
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

export interface Reports {
  /** The pods that have responded. The first one makes the decisions. */
  readonly pods: readonly [string, ...string[]];
  /** Their reports, as flags for the next step. */
  readonly flags: readonly string[];
  /** One line for each pod that has not responded. */
  readonly failures: readonly string[];
  /** The pods whose restored data has never served. */
  readonly unserved: readonly string[];
  /** The pods that are not serving now. */
  readonly notServing: readonly string[];
}

/** Asks the pods of the ensemble for their reports, and then any other member that they name. */
export async function collectReports(
  session: Session,
  ensemble: Ensemble,
  flags: StepFlags,
  args: readonly string[] = [],
): Promise<Reports> {
  if (listRunningPods(session, ensemble).length === 0) {
    logPodReport(session, ensemble.pods);
    throw new CliError(ExitCode.noAnswer, `no member can be reached. ${NEW_VOLUMES_ADVICE}`);
  }
  const reported = new Map<string, ExecResult>();
  const failures: string[] = [];
  const query = async (pod: string) => {
    const result = await runStep(session, pod, ['report', `--pod=${pod}`, ...args], flags).catch((error) => {
      throw error instanceof ForbiddenError ? new ForbiddenError(ExitCode.noAnswer, error.message) : error;
    });
    return { pod, ...result };
  };
  // An excluded pod is not contacted, because kubectl exec is slow to fail if the node is down.
  const seen = new Set(flags.without);
  let queue = ensemble.pods.filter((pod) => getOwner(pod) === ensemble.statefulSet).map(getName);
  for (;;) {
    const round = [...new Set(queue)].filter((pod) => !seen.has(pod));
    if (round.length === 0) break;
    for (const pod of round) seen.add(pod);
    for (const result of await awaitAll(round.map(query))) {
      const { pod, exitCode, stderr } = result;
      const [problem = ''] = stderr.split('\n');
      if (exitCode === 0 && readValues(result, 'id').length > 0) reported.set(pod, result);
      else if (exitCode !== ExitCode.wrongFlags) failures.push(`  ${pod}: ${problem || 'incomplete answer'}`);
      else if (/unknown command|unknown option '--recover'/.test(stderr))
        failures.push(`  ${pod} runs an earlier version; upgrade it, or use the kubectl-zk of that version`);
      else throw new CliError(exitCode, problem);
    }
    // A member is listed as ID:POD. Its pod may have reported under another name.
    const results = [...reported.values()];
    const ids = results.flatMap((result) => readValues(result, 'id'));
    queue = results
      .flatMap((result) => readValues(result, 'member'))
      .flatMap((member) => {
        const [, id = '', pod = ''] = /^([^:]*):(.*)$/.exec(member) ?? [];
        return ids.includes(id) ? [] : pod;
      });
  }
  const [first, ...rest] = reported.keys();
  if (first === undefined)
    throw new CliError(
      ExitCode.noAnswer,
      ['no member can be reached:', ...failures, NEW_VOLUMES_ADVICE].join('\n'),
    );
  const readAll = (key: string) => [...reported.values()].flatMap((result) => readValues(result, key));
  return {
    pods: [first, ...rest],
    flags: readAll('report').map((report) => `--report=${report}`),
    failures,
    unserved: readAll('unserved'),
    notServing: readAll('not-serving'),
  };
}

/** Only a pod that has reported as a member may get the data, or provide it. */
export function assertReported({ pods }: Reports, names: readonly string[]): void {
  const stranger = names.find((name) => !pods.includes(name));
  if (stranger !== undefined)
    throw new CliError(
      ExitCode.noAnswer,
      `${pods[0]} named the pod ${stranger}, which has not reported as a member`,
    );
}

export function logFailures({ log }: Session, { failures }: Reports): void {
  if (failures.length > 0) log(['These pods could not be reached:', ...failures].join('\n'));
}
