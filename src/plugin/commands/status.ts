/** Runs `zk-entrypoint status` in the first pod that responds, and adds what only Kubernetes knows about the pods. */
import * as v from 'valibot';
import { findMountFailures } from '../../operations/cluster/events.ts';
import { describeOutdatedPods } from '../../operations/cluster/outdated-pods.ts';
import {
  diagnosePod,
  findEvictions,
  findFailedNodes,
  formatPodReport,
  type PodDiagnosis,
} from '../../operations/cluster/pod-report.ts';
import { describeRejectedBackup } from '../../operations/cluster/rejected-pods.ts';
import { getName } from '../../operations/cluster/resources.ts';
import {
  describeMissingMember,
  type Ensemble,
  listRunningPods,
  loadEnsemble,
  MissingEnsembleError,
} from '../../operations/cluster/select-ensemble.ts';
import { describeGrowingVolumes } from '../../operations/cluster/volume-sizes.ts';
import {
  addOutcome,
  type ExecResult,
  formatCommand,
  InterruptedError,
  ignoreFailure,
  type Session,
} from '../../operations/session.ts';
import { describeAuthorities, describeController } from '../../operations/upgrade-status/controller-state.ts';
import { describeUpgrade } from '../../operations/upgrade-status/step-state.ts';
import { escapeAndJoinLines, stringifyEscapedJson } from '../../util/escape.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { formatScreen } from '../../util/fit-screen.ts';
import { parseJson } from '../../util/json.ts';
import { mentionsFullVolume } from '../../util/system-errors.ts';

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
const REPRINT_INTERVAL_MS = 60_000;
const PartsSchema = v.object({ text: v.string(), nextStep: v.string() });

export async function status(
  session: Session,
  name: string | undefined,
  args: readonly string[],
  flags: StatusFlags,
): Promise<number> {
  try {
    return await (flags.watch ? watchStatus : printStatus)(session, name, args, flags);
  } catch (error) {
    if (flags.watch && error instanceof InterruptedError) return 0;
    throw error;
  }
}

/**
 * Polls from here, because a watch in the pod would outlive kubectl. Each refresh selects a pod anew, so the watch also
 * outlasts a rollout or a dead node.
 */
async function watchStatus(
  session: Session,
  name: string | undefined,
  args: readonly string[],
  flags: StatusFlags,
): Promise<number> {
  const isJson = flags.output === 'json';
  const show = isJson ? createJsonPrinter(session) : createTextPrinter(session);
  for (let isFirst = true; ; isFirst = false) {
    const output: string[] = [];
    const messages: string[] = [];
    const print = (text: string) => void output.push(text);
    const log = (text: string) => void messages.push(escapeAndJoinLines(text.split('\n')));
    const exitCode = await printStatus({ ...session, print, log }, name, args, flags).catch((error) => {
      if (isFirst && error.exitCode !== ExitCode.noAnswer) throw error;
      ignoreFailure(error);
      log(error.message);
    });
    if (exitCode === ExitCode.wrongFlags) throw new CliError(exitCode, messages.join('\n'));
    show(output.join('\n'), messages.join('\n'));
    await session.sleep(WATCH_INTERVAL_MS);
  }
}

/** Prints one line for each refresh, and the messages when they change. */
function createJsonPrinter(session: Session) {
  let lastMessages = '';
  return (output: string, messages: string) => {
    if (messages !== lastMessages && messages !== '') session.log(messages);
    lastMessages = messages;
    session.print(stringifyEscapedJson(parseJson(output) ?? NO_STATUS, 0));
  };
}

/** Redraws a terminal. A pipe or a file gets the status when its first line changes, and once a minute. */
function createTextPrinter(session: Session) {
  let last = { headline: '', printedMs: Number.NEGATIVE_INFINITY, isSeparated: true };
  return (output: string, messages: string) => {
    const nowMs = session.now();
    const text = [new Date(nowMs).toISOString(), messages, output].filter(Boolean).join('\n');
    if (session.screen) return session.print(formatScreen(text, session.screen));
    // The empty line comes one refresh later, because only a write reveals that a reader such as grep -m1 has left.
    if (!last.isSeparated) session.print('');
    last.isSeparated = true;
    const [headline = ''] = output.split('\n', 1);
    if (headline === last.headline && nowMs - last.printedMs < REPRINT_INTERVAL_MS) return;
    session.print(text);
    last = { headline, printedMs: nowMs, isSeparated: false };
  };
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
    async (error) => {
      if (error.exitCode !== ExitCode.noAnswer) throw error;
      if (isJson) session.print(JSON.stringify(NO_STATUS));
      throw error instanceof MissingEnsembleError
        ? addOutcome(error, (await describeUpgrade(session, undefined, error.workloads)).join('\n'))
        : error;
    },
  );
  const failedNodes = await findFailedNodes(session, ensemble.pods);
  const mountFailures = await findMountFailures(session, ensemble.pods);
  const diagnose = (evictions: typeof mountFailures = []) =>
    ensemble.pods.map((pod) =>
      diagnosePod(session, pod, failedNodes.get(getName(pod)), [...mountFailures, ...evictions]),
    );
  const describePods = async () =>
    formatPodReport(diagnose(await findEvictions(session, ensemble.pods)), [
      ...(await describeMissingMember(session, ensemble, ensemble.workloads.statefulSets)),
      ...describeOutdatedPods(session, ensemble, ensemble.workloads),
      ...(await describeGrowingVolumes(session, ensemble.pods, ensemble.workloads.statefulSets)),
      ...(await describeAuthorities(session, ensemble, ensemble.workloads.statefulSets)),
      ...(await describeUpgrade(session, ensemble, ensemble.workloads)),
      ...(await describeController(session, ensemble.statefulSet, ensemble.workloads)),
      ...(await describeRejectedBackup(session, ensemble.statefulSet, ensemble.workloads.pods)),
    ]);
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

  const [result, report] = await Promise.all([
    queryFirstMember(session, pods, command, flags),
    describePods(),
  ]);
  if (result?.stderr) session.log(result.stderr);
  if (result !== undefined && hasAnswered(result)) {
    const section = result.exitCode === ExitCode.wrongFlags ? '' : report;
    const text = isJson ? result.stdout.trimEnd() : insertBeforeNextStep(result.stdout, section);
    if (text !== '') session.print(text);
    if (isJson && section !== '') printReport(section);
    return result.exitCode;
  }

  if (isJson) session.print(JSON.stringify(NO_STATUS));
  // Without a failed pod, the error of kubectl or of the settings is the cause.
  if (result !== undefined && diagnoses.every(({ lines }) => lines.length === 0)) return result.exitCode;
  const cause = diagnoses.find((diagnosis) => diagnosis.cause)?.cause;
  const fullPods = diagnoses.filter((it) => mentionsFullVolume(it.cause?.cause ?? '')).map((it) => it.name);
  const fullText = fullPods.length === 0 ? '' : `; no space is left on ${fullPods.join(', ')}`;
  if (!isJson)
    session.print(
      `Quorum unknown: no member could be queried${fullText}\n${cause ? `${cause.cause}\n` : ''}`,
    );
  if (report !== '') printReport(report);
  if (cause === undefined) throw new CliError(ExitCode.noAnswer, 'no member can be reached');
  printReport(`\nNext step\n  ${formatCommand(session, cause.next)}`);
  return ExitCode.noAnswer;
}

/** Tells the member what only Kubernetes knows (src/health/ensemble/pod-states.ts). */
function formatVariables(
  { targetFlags, screen }: Session,
  { statefulSet, others, isComplete }: Ensemble & { readonly isComplete: boolean },
  diagnoses: readonly PodDiagnosis[],
): string[] {
  const context = {
    flags: targetFlags,
    wantsParts: true,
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
  { timeout = DEFAULT_MEMBER_TIMEOUT_MS }: StatusFlags,
): Promise<ExecResult | undefined> {
  // The command queries the members in several rounds.
  const timeoutMs = 20_000 + 4 * timeout;
  let result: ExecResult | undefined;
  for (const pod of pods) {
    result = await cluster.exec(pod, command, { timeoutMs });
    if (hasAnswered(result)) break;
  }
  return result;
}

function insertBeforeNextStep(output: string, section: string): string {
  const parts = parseJson(output);
  const { text, nextStep } = v.is(PartsSchema, parts) ? parts : { text: output, nextStep: '' };
  return [text.trimEnd(), section, nextStep.trimEnd()].filter(Boolean).join('\n\n');
}
