/** Replaces the outdated pods after the StatefulSets have changed. It keeps no state, so it can be run again at any time. */

import { queryMembership } from '../operations/cluster/membership.ts';
import { getName } from '../operations/cluster/resources.ts';
import { listRunningPods } from '../operations/cluster/select-ensemble.ts';
import { restart } from '../operations/restart.ts';
import { isStaticMembership, removeMembers } from '../operations/scale.ts';
import { addOutcome, InterruptedError, NoAnswerError, type Session } from '../operations/session.ts';
import { loadRelease, QUERY_TIMEOUT_MS, type Release } from '../operations/upgrade-status/release.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';
import { retryPassingErrors } from './passing-errors.ts';
import {
  describeRevisions,
  type Observation,
  planRollOut,
  type ReplaceStep,
  type RollOutStep,
} from './plan-roll-out.ts';
import { assertTemplateMayWork, createStuckPodDetector } from './stuck-pods.ts';
import { runWatched } from './watch.ts';

const RETRY_DELAY_MS = 3_000;

interface RollOutOptions {
  /** How long each pod may take to rejoin. */
  readonly timeoutMs: number;
  /** See `RollOutInput`. */
  readonly keepsRemovedMembers?: boolean;
  readonly acceptedCaSteps?: string | undefined;
  /** Ends the rollout before its next change. The rollout then throws the signal's reason. */
  readonly signal?: AbortSignal;
  /** Called after each outdated pod has been deleted. */
  readonly onDeleted?: () => Promise<void>;
  /** Delays the next query while the rollout waits for a pod. */
  readonly backOff?: (signal: AbortSignal) => Promise<void>;
}

/** Returns once every member has the current pod template, and has rejoined unless it is on hold. */
export async function rollOut(session: Session, name: string, options: RollOutOptions): Promise<void> {
  try {
    await retryPassingErrors(session, name, () => runLoop(session, name, options), {
      signal: options.signal,
    });
  } catch (error) {
    if (error instanceof InterruptedError) throw error;
    throw addOutcome(
      error,
      'The upgrade is not complete. Correct the cause and repeat it with all of its values, or roll it back.',
    );
  }
}

async function runLoop(session: Session, name: string, options: RollOutOptions): Promise<void> {
  const { timeoutMs, keepsRemovedMembers = false, acceptedCaSteps, signal } = options;
  const startMs = session.now();
  const findStuckPod = createStuckPodDetector(session, name);
  const history: RollOutStep[] = [];
  for (;;) {
    const observation = await observe(session, name);
    const step = planRollOut({
      ...observation,
      history,
      mayWaitForPods: session.now() - startMs < timeoutMs,
      keepsRemovedMembers,
      acceptedCaSteps,
      targetFlags: session.targetFlags,
    });
    signal?.throwIfAborted();
    switch (step.kind) {
      case 'done':
        return session.print(step.message);
      case 'fail':
      case 'paused':
        throw new CliError(ExitCode.noAnswer, step.message);
      case 'unanswered':
        throw new NoAnswerError(ExitCode.noAnswer, step.message);
      case 'wait-for-pods': {
        const cause = await findStuckPod();
        if (cause !== undefined) throw cause;
        await session.sleep(RETRY_DELAY_MS, signal);
        break;
      }
      case 'wait-for-members':
        await session.sleep(RETRY_DELAY_MS, signal);
        break;
      case 'remove-members':
        await removeMembers(
          session,
          { ...observation.release.ensemble, pods: step.through },
          step.group,
          step.replicas,
          // Members with a static list first restart one at a time.
          { wait: true, ...(step.hasStaticList && { timeout: timeoutMs }) },
          `${step.group} still has members without a pod`,
        );
        break;
      case 'rejoin':
        session.print(`restarting ${step.pods.map(getName).join(', ')}, so that they join again`);
        for (const { metadata } of step.pods)
          await session.cluster.delete('pods', [metadata.name], { uid: metadata.uid });
        break;
      case 'replace': {
        const isComplete = await runWatched(session, findStuckPod, (stuck) =>
          replacePods(
            session,
            step,
            observation,
            options,
            AbortSignal.any(signal ? [stuck, signal] : [stuck]),
          ),
        );
        if (!isComplete) continue;
      }
    }
    history.push(step);
  }
}

async function requireRelease(session: Session, name: string): Promise<Release> {
  const release = await loadRelease(session, name);
  if (release === undefined) throw new CliError(ExitCode.noAnswer, `there is no StatefulSet ${name}`);
  return release;
}

async function observe(session: Session, name: string): Promise<Observation> {
  const { ensemble } = await requireRelease(session, name);
  const answer = await queryMembership(session, ensemble, QUERY_TIMEOUT_MS);
  return {
    hasRunningPods: listRunningPods(session, ensemble).length > 0,
    membership: answer && { ...answer, isStatic: await isStaticMembership(session, answer) },
    // Read after the members, so that one that has just joined is not taken for a member without a pod.
    release: await requireRelease(session, name),
  };
}

/** Runs `kubectl zk restart --outdated`. Returns false if a pause or a new template has ended it early. */
async function replacePods(
  session: Session,
  { revisions, held, withoutQuorum }: ReplaceStep,
  { release, membership, hasRunningPods }: Observation,
  { timeoutMs, onDeleted, backOff }: RollOutOptions,
  signal: AbortSignal,
): Promise<boolean> {
  const name = getName(release.voters);
  let isComplete = true;
  try {
    await restart(session, name, {
      outdated: true,
      without: held,
      timeout: timeoutMs,
      isUnattended: true,
      ...(withoutQuorum && { withoutQuorum }),
      signal,
      onDeleted,
      backOff: async () => backOff?.(signal),
      async shouldEnd(pod, resources) {
        // `resources` are older than the member's approval, so they could miss a pause.
        const current = await requireRelease(session, name);
        // `restart` replaces each pod only once. With a new template it has to start over, or the leader would go before
        // followers that are outdated again, and cause an extra election.
        isComplete = current.pausedSets.length === 0 && describeRevisions(current) === revisions;
        if (!isComplete) return true;
        assertTemplateMayWork(session, name, pod, resources);
        return false;
      },
    });
  } catch (error) {
    // The step was planned without the members, so their refusal may only follow from a wrong `withoutQuorum`.
    const isGuess = membership === undefined && hasRunningPods && !signal.aborted;
    if (isGuess && error instanceof CliError && !(error instanceof InterruptedError))
      throw new NoAnswerError(error.exitCode, error.message);
    throw error;
  }
  return isComplete;
}
