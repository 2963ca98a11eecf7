/** Runs `zk-entrypoint status` in the first pod that responds, and adds what only Kubernetes knows about the pods. */

import { escapeAndJoinLines } from '../../util/escape.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { formatScreen } from '../../util/fit-screen.ts';
import { type Ensemble, listRunningPods, loadEnsemble } from '../ensemble.ts';
import {
  diagnosePod,
  findEvictions,
  findFailedNodes,
  formatPodReport,
  type PodDiagnosis,
} from '../pod-report.ts';
import { getName } from '../resources.ts';
import { type ExecResult, formatCommand, InterruptedError, ignoreFailure, type Session } from '../session.ts';

export interface StatusFlags {
  readonly output: string;
  readonly watch?: true;
  readonly timeout?: number | undefined;
}

const NO_STATUS = {
  quorum: { exists: false, sentence: 'quorum unknown: no member could be queried' },
  members: [],
};
const DEFAULT_MEMBER_TIMEOUT_MS = 3_000;
const WATCH_INTERVAL_MS = 2_000;

export async function status(
  session: Session,
  name: string | undefined,
  args: readonly string[],
  flags: StatusFlags,
): Promise<number> {
  try {
    const isRedrawn = flags.watch && session.screen && flags.output !== 'json';
    if (isRedrawn) return await redrawStatus(session, name, args, flags);
    return await printStatus(session, name, flags.watch ? [...args, '--watch'] : args, flags);
  } catch (error) {
    if (flags.watch && error instanceof InterruptedError) return 0;
    throw error;
  }
}

/** Each refresh selects a pod anew, so the watch outlasts a rollout or a dead node. */
async function redrawStatus(
  session: Session,
  name: string | undefined,
  args: readonly string[],
  { watch: _, ...flags }: StatusFlags,
): Promise<number> {
  for (let isFirst = true; ; isFirst = false) {
    const lines = [new Date(session.now()).toISOString()];
    const print = (text: string) => void lines.push(text);
    const log = (text: string) => print(escapeAndJoinLines(text.split('\n')));
    const exitCode = await printStatus({ ...session, print, log }, name, args, flags).catch((error) => {
      if (isFirst && error.exitCode !== ExitCode.noAnswer) throw error;
      ignoreFailure(error);
      log(error.message);
    });
    const text = lines.join('\n');
    session.print(session.screen ? formatScreen(text, session.screen) : text);
    if (exitCode === ExitCode.wrongFlags) return exitCode;
    await session.sleep(WATCH_INTERVAL_MS);
  }
}

async function printStatus(
  session: Session,
  name: string | undefined,
  args: readonly string[],
  flags: StatusFlags,
): Promise<number> {
  const isJson = flags.output === 'json';
  const printReport = isJson ? session.log : session.print;
  const ensemble = await loadEnsemble(session, name, { isChange: false, allowsMissingPod: true }).catch(
    (error) => {
      if (isJson && error.exitCode === ExitCode.noAnswer) session.print(JSON.stringify(NO_STATUS));
      throw error;
    },
  );
  const failedNodes = await findFailedNodes(session, ensemble.pods);
  const diagnose = (evictions?: Parameters<typeof diagnosePod>[3]) =>
    ensemble.pods.map((pod) => diagnosePod(session, pod, failedNodes.get(getName(pod)), evictions));
  const describePods = async () => formatPodReport(diagnose(await findEvictions(session, ensemble.pods)));
  const diagnoses = diagnose();
  // kubectl exec is slow to fail if the node is down.
  const pods = listRunningPods(session, ensemble)
    .map(getName)
    .toSorted((a, b) => +failedNodes.has(a) - +failedNodes.has(b));
  const command = [
    'env',
    ...formatVariables(session, ensemble, diagnoses),
    'zk-entrypoint',
    'status',
    ...args,
  ];

  // A watch runs until it is interrupted, so the pods are described before it begins.
  const earlyReport = flags.watch && pods.length > 0 ? await describePods() : '';
  if (earlyReport !== '') printReport(`${earlyReport}\n`);
  const [result, report] = await Promise.all([
    queryFirstMember(session, pods, command, flags),
    earlyReport === '' ? describePods() : earlyReport,
  ]);
  if (result?.stderr) session.log(result.stderr);
  if (result !== undefined && hasAnswered(result)) {
    const hasReport = report !== '' && result.exitCode !== ExitCode.wrongFlags;
    const text = result.stdout.trimEnd();
    if (text !== '') session.print(hasReport && !isJson ? insertBeforeNextStep(text, report) : text);
    if (hasReport && isJson && !flags.watch) printReport(report);
    return result.exitCode;
  }

  if (isJson) session.print(JSON.stringify(NO_STATUS));
  // Without a failed pod, the error of kubectl or of the settings is the cause.
  if (result !== undefined && diagnoses.every(({ lines }) => lines.length === 0)) return result.exitCode;
  const cause = diagnoses.find((diagnosis) => diagnosis.cause)?.cause;
  if (!isJson)
    session.print(`Quorum unknown: no member could be queried\n${cause ? `${cause.cause}\n` : ''}`);
  if (report !== '') printReport(report);
  if (cause === undefined) throw new CliError(ExitCode.noAnswer, 'no member can be reached');
  printReport(`\nNext step\n  ${formatCommand(session, cause.next)}`);
  return ExitCode.noAnswer;
}

/** Earlier images would reject a flag, but they ignore a variable (src/health/ensemble/pod-states.ts). */
function formatVariables(
  { targetFlags, screen }: Session,
  { statefulSet, others, isComplete }: Ensemble & { readonly isComplete: boolean },
  diagnoses: readonly PodDiagnosis[],
): string[] {
  const context = {
    flags: targetFlags,
    ...(others.length > 0 && { name: statefulSet }),
    causes: diagnoses.flatMap(({ cause }) => cause ?? []),
  };
  return [
    // The member concludes that a pod which is not in this list does not exist.
    `KUBECTL_ZK_PODS=${isComplete ? diagnoses.map(({ name, state }) => `${name}=${state}`).join(' ') : ''}`,
    `KUBECTL_ZK_CONTEXT=${JSON.stringify(context)}`,
    ...(screen ? [`COLUMNS=${screen.columns}`] : []),
    ...(screen?.hasColors ? ['FORCE_COLOR=1'] : []),
  ];
}

/** A container that keeps crashing may have exited since it was listed. */
function hasAnswered({ exitCode, isLost }: ExecResult): boolean {
  return !isLost && exitCode !== ExitCode.refused && exitCode !== ExitCode.killed;
}

async function queryFirstMember(
  { cluster }: Session,
  pods: readonly string[],
  command: readonly string[],
  { watch, timeout = DEFAULT_MEMBER_TIMEOUT_MS }: StatusFlags,
): Promise<ExecResult | undefined> {
  // The command queries the members in several rounds.
  const timeoutMs = 20_000 + 4 * timeout;
  let result: ExecResult | undefined;
  for (const pod of pods) {
    result = await cluster.exec(
      pod,
      command,
      watch ? { output: 'terminal', timeoutMs: Number.POSITIVE_INFINITY } : { timeoutMs },
    );
    if (hasAnswered(result)) break;
  }
  return result;
}

function insertBeforeNextStep(text: string, report: string): string {
  const index = text.search(/^Next step/m);
  if (index < 0) return `${text}\n\n${report}`;
  return `${text.slice(0, index).trimEnd()}\n\n${report}\n\n${text.slice(index)}`;
}
