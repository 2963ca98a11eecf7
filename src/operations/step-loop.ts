/**
 * Carries out the steps that a member chooses for `restart` and `replace-volume`. Each step follows from the state of the
 * cluster, so these commands can be interrupted at any time.
 */

import { CliError, ExitCode } from '../util/exit-codes.ts';
import { sortByPreference } from '../util/sort.ts';
import { createWaitReporter } from './announce.ts';
import { formatPodRecord, formatRecord, formatSetRecord } from './cluster/pod-listing.ts';
import { describeFailedNode, findFailedNodes } from './cluster/pod-report.ts';
import { runsZooKeeper } from './cluster/recognize.ts';
import {
  getName,
  getOwner,
  isReady,
  isTerminating,
  type Pod,
  type Resources,
  type ResourceType,
} from './cluster/resources.ts';
import { type Ensemble, getService, listRunningPods } from './cluster/select-ensemble.ts';
import { ForbiddenError, InterruptedError, NoAnswerError, RejectedError, type Session } from './session.ts';

const POLL_INTERVAL_MS = 1_000;
/** A leader election can block a step for a moment. */
const BLOCKED_TIMEOUT_MS = 10_000;
/** For how long the command tries to get its first answer. */
const FIRST_ANSWER_TIMEOUT_MS = 15_000;
const MIN_CALL_TIMEOUT_MS = 3_000;
const MAX_CALL_TIMEOUT_MS = 30_000;

interface Step {
  /** A step of the planner, `unanswered`, or `unsupported` if no image has the planner. */
  readonly kind: string;
  /** The pod or the PVCs to delete. */
  readonly names: readonly string[];
  /** How many pods are left to restart after this one. */
  readonly remaining: number;
  readonly message: string;
}

export interface Procedure {
  readonly ensemble: Ensemble;
  readonly types: readonly ResourceType[];
  /** The state before the first change. It is also used for the first step. */
  readonly initial: Resources;
  /** How long the command may wait after its last change. */
  readonly timeoutMs: number;
  /** Replaces the short waits for a first answer and for a blocked step, where nobody is there to try again. */
  readonly patienceMs?: number | undefined;
  /** Ends the procedure before its next step. `runSteps` then throws the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Adds to the pause between two queries. */
  readonly backOff?: (() => Promise<void>) | undefined;
  /** The pods that have been deleted, or whose deletion may have been sent. */
  readonly deleted: readonly string[];
  readonly blockedReason: string;
  readonly timeoutAdvice: string;
  /** The planner's command line, and further records for it. */
  describe(resources: Resources): { readonly args: readonly string[]; readonly records: readonly string[] };
  /** Chooses the step if no container is running, so that no member can. */
  planWithoutMembers?(input: string): Step | undefined;
  /** `again` asks for the next step at once. `changed` also restarts the timeout. */
  perform(
    step: Step,
    resources: Resources,
    timeoutMs: number,
  ): Promise<'done' | 'changed' | 'again' | 'wait'>;
}

export async function runSteps(session: Session, procedure: Procedure): Promise<void> {
  const reportWait = createWaitReporter(session);
  const warnOfFailedNodes = createNodeWatcher(session, procedure);
  const planner = { pod: '' };
  let resources = procedure.initial;
  let isCurrent = true;
  let sinceMs = session.now();
  let blockedSinceMs: number | undefined;
  let lastReason: string | undefined;
  await warnOfFailedNodes(resources);
  const getCallTimeoutMs = () =>
    Math.min(
      MAX_CALL_TIMEOUT_MS,
      Math.max(MIN_CALL_TIMEOUT_MS, sinceMs + procedure.timeoutMs - session.now()),
    );
  for (;;) {
    let step: Step;
    try {
      if (!isCurrent)
        resources = await session.cluster.get(procedure.types, { timeoutMs: getCallTimeoutMs() });
      step = await askPlanners(session, procedure, resources, planner, {
        getCallTimeoutMs,
        deadlineMs: sinceMs + procedure.timeoutMs,
      });
    } catch (error) {
      if (error instanceof RejectedError) throw new RejectedError(ExitCode.noAnswer, error.message);
      if (error instanceof ForbiddenError) throw new ForbiddenError(ExitCode.noAnswer, error.message);
      if (!(error instanceof CliError) || error instanceof InterruptedError) throw error;
      if (error.exitCode === ExitCode.wrongFlags) throw error;
      step = createStep('unanswered', error.message);
    }
    isCurrent = false;
    procedure.signal?.throwIfAborted();
    if (step.kind === 'refuse') throw new CliError(ExitCode.noAnswer, step.message);
    blockedSinceMs = step.kind === 'blocked' ? (blockedSinceMs ?? session.now()) : undefined;
    const result = await procedure.perform(step, resources, getCallTimeoutMs());
    if (result === 'done') return;
    if (result !== 'wait') {
      if (result === 'changed') sinceMs = session.now();
      lastReason = '';
      continue;
    }

    const nodeAdvice = await warnOfFailedNodes(resources);
    const waitedMs = session.now() - sinceMs;
    if (blockedSinceMs !== undefined) {
      if (
        session.now() - blockedSinceMs >=
        Math.min(procedure.patienceMs ?? BLOCKED_TIMEOUT_MS, procedure.timeoutMs)
      )
        throw new CliError(ExitCode.noAnswer, step.message + nodeAdvice);
    } else if (step.kind === 'unanswered' && lastReason === undefined) {
      if (waitedMs >= Math.min(procedure.patienceMs ?? FIRST_ANSWER_TIMEOUT_MS, procedure.timeoutMs))
        throw new NoAnswerError(
          ExitCode.noAnswer,
          `no member can confirm that this is safe: ${step.message}${nodeAdvice}`,
        );
    } else if (waitedMs >= procedure.timeoutMs) {
      // The last call may have been cut short by the deadline.
      const reason = (step.kind === 'unanswered' && lastReason) || step.message;
      throw new (step.kind === 'unanswered' ? NoAnswerError : CliError)(
        ExitCode.noAnswer,
        `gave up after ${Math.ceil(procedure.timeoutMs / 1_000)} s: ${reason}${nodeAdvice || `. ${procedure.timeoutAdvice}`}`,
      );
    }
    if (step.kind !== 'unanswered') lastReason = step.message;
    reportWait(step.kind === 'blocked' ? procedure.blockedReason : step.message);
    await session.sleep(POLL_INTERVAL_MS, procedure.signal);
    await procedure.backOff?.();
  }
}

function createStep(kind: string, message: string): Step {
  return { kind, names: [], remaining: Number.NaN, message };
}

/** Asks one pod after another until one answers, starting with the one that answered last. */
async function askPlanners(
  session: Session,
  procedure: Procedure,
  resources: Resources,
  planner: { pod: string },
  { getCallTimeoutMs, deadlineMs }: { getCallTimeoutMs: () => number; deadlineMs: number },
): Promise<Step> {
  const { ensemble, initial, deleted } = procedure;
  // Observers can have a headless Service of their own.
  const mayBeMember = (pod: Pod) =>
    getOwner(pod) !== '' && (getService(pod) === ensemble.service || runsZooKeeper(pod));
  const pods = resources.pods.filter(mayBeMember);
  const { args, records } = procedure.describe(resources);
  const initialUids = [...initial.pods.filter(mayBeMember), ...initial.persistentvolumeclaims].map(
    ({ metadata }) => metadata.uid,
  );
  const input = [
    ...pods.map(formatPodRecord),
    ...resources.statefulsets.map(formatSetRecord),
    ...records,
    formatRecord('initial', initialUids),
    formatRecord('deleted', deleted),
    'end\n',
  ].join('\n');
  const members = pods.filter((pod) => getService(pod) === ensemble.service && !isTerminating(pod));
  const running = listRunningPods(session, { ...ensemble, namedPod: undefined, pods: members });
  const candidates = sortByPreference(running, isReady, (pod) => getName(pod) === planner.pod);
  const ownStep = candidates.length === 0 ? procedure.planWithoutMembers?.(input) : undefined;
  if (ownStep !== undefined) return ownStep;
  let message = 'no pod is running';
  let unsupportedCount = 0;
  for (const pod of candidates.map(getName)) {
    const { exitCode, stdout, stderr, isLost } = await session.cluster.exec(pod, ['zk-entrypoint', ...args], {
      input,
      timeoutMs: getCallTimeoutMs(),
    });
    const [, kind, names = '', remaining, text = ''] =
      /^step\|([\w-]+)\|([^|]*)\|([^|]*)\|[^|]*\|(.*)\n/m.exec(stdout) ?? [];
    if (exitCode === 0 && kind !== undefined) {
      planner.pod = pod;
      return { kind, names: names.split(' '), remaining: Number(remaining || Number.NaN), message: text };
    }
    if (exitCode !== ExitCode.wrongFlags) message = `${pod}: ${stderr || 'no answer'}`;
    else if (stderr.includes('unknown command')) unsupportedCount += 1;
    else throw new CliError(exitCode, stderr.replace(/\n\(run .*/s, ''));
    if (isLost && session.now() >= deadlineMs) break;
  }
  if (unsupportedCount === 0 || unsupportedCount < candidates.length)
    return createStep('unanswered', message);
  return createStep('unsupported', 'no running pod has an image that can check the quorum for this command');
}

const NODE_CHECK_INTERVAL_MS = 15_000;

/**
 * Returns a function that explains, once for each pod, why it does not come back. Its result is a short reminder for an
 * error message. It reads the nodes only every few seconds.
 */
function createNodeWatcher(session: Session, { ensemble }: Procedure) {
  const explained = new Set<string>();
  let reminder = '';
  let checkedMs = Number.NEGATIVE_INFINITY;
  return async ({ pods }: Resources): Promise<string> => {
    if (session.now() - checkedMs < NODE_CHECK_INTERVAL_MS) return reminder;
    checkedMs = session.now();
    const members = pods.filter((pod) => getOwner(pod) !== '' && getService(pod) === ensemble.service);
    reminder = '';
    for (const [pod, node] of await findFailedNodes(session, members)) {
      if (!explained.has(pod))
        session.log([`warning: ${pod} is down.`, ...describeFailedNode(node, session)].join('\n  '));
      explained.add(pod);
      reminder += `\n  ${pod} is on the node ${node}, which is NotReady; see the warning above.`;
    }
    return reminder;
  };
}
