import { planRestart } from '../quorum/restart/plan.ts';
import { parsePodListing } from '../quorum/restart/pod-listing.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';
import { announceTarget, type ChangeFlags } from './announce.ts';
import { queryMembership } from './cluster/membership.ts';
import { looksLikeObservers, runsZooKeeper } from './cluster/recognize.ts';
import { getName, getOwner, isReady, isTerminating, type Pod, type Resources } from './cluster/resources.ts';
import { type Ensemble, getService, selectEnsemble } from './cluster/select-ensemble.ts';
import { formatFlags } from './member-command.ts';
import { addOutcome, NoAnswerError, type Session } from './session.ts';
import { type Procedure, runSteps } from './step-loop.ts';

export interface RestartOptions extends ChangeFlags, Pick<Procedure, 'signal' | 'backOff'> {
  readonly outdated?: true;
  readonly without?: readonly string[];
  readonly withoutQuorum?: true;
  readonly envFile?: readonly string[];
  readonly timeout: number;
  /** Set by a managed upgrade, which has no user who could try again or add a flag. */
  readonly isUnattended?: true;
  /** Called before each pod is deleted. If it returns true, the restart ends there, without an error. */
  readonly shouldEnd?: (pod: string, resources: Resources) => Promise<boolean>;
  /** Called after each pod has been deleted. */
  readonly onDeleted?: (() => Promise<void>) | undefined;
}

const TYPES = ['pods', 'statefulsets'] as const;
const QUERY_TIMEOUT_MS = 30_000;
/** Members may be starting or leaving as an upgrade begins, and their nodes may be busy. */
const UNATTENDED_PATIENCE_MS = 120_000;
/** A managed upgrade retries its calls, but must delete a pod well before the member's approval lapses after 30 s. */
const APPROVAL_WINDOW_MS = 20_000;
const MIN_DELETION_MS = 5_000;
const UPGRADE_ADVICE = `To upgrade with updateStrategy OnDelete, replace the first pod yourself:
  1. Run kubectl zk status. Continue only if every voter is a leader or a follower, and the ensemble survives a failure.
  2. Delete the pod of one follower, and wait until it is Ready again.
  3. Run kubectl zk restart --outdated.`;

/** Restarts the pods in the order that `zk-entrypoint plan-restart` chooses. */
export async function restart(
  session: Session,
  name: string | undefined,
  flags: RestartOptions,
): Promise<number> {
  const { cluster, print } = session;
  const { outdated, without = [], withoutQuorum, envFile, dryRun, isUnattended } = flags;
  const initial = await cluster.get(TYPES);
  const ensemble = selectEnsemble(session, {
    name,
    pods: initial.pods,
    statefulSets: initial.statefulsets,
    isChange: true,
  });
  const { namedPod, statefulSet } = ensemble;
  if (statefulSet === '')
    throw new CliError(ExitCode.noAnswer, `${namedPod} does not belong to a StatefulSet`);
  const sets =
    name === undefined
      ? [...new Set([statefulSet, ...ensemble.pods.filter(runsZooKeeper).map(getOwner)])]
      : [statefulSet];
  const args = [
    'plan-restart',
    ...formatFlags({ pod: namedPod, statefulset: sets, outdated, without, withoutQuorum, envFile }),
  ];
  announceTarget(session, ensemble);
  const selected = ensemble.pods.filter((pod) => sets.includes(getOwner(pod))).map(getName);
  const targets = namedPod === undefined ? selected.filter((pod) => !without.includes(pod)) : [namedPod];
  if (targets.length > 0) await cluster.delete('pods', targets, { isDryRun: true });

  const deleted: string[] = [];
  let remaining = Number.NaN;
  const finish = (message: string) => {
    print(message);
    return 'done' as const;
  };
  await runSteps(session, {
    ensemble,
    initial,
    deleted,
    types: TYPES,
    timeoutMs: flags.timeout,
    patienceMs: isUnattended && UNATTENDED_PATIENCE_MS,
    signal: flags.signal,
    backOff: flags.backOff,
    blockedReason: 'the next pod is not safe to restart yet',
    timeoutAdvice: `See kubectl describe pod and kubectl logs${isUnattended ? '' : '; --without POD skips a pod'}.`,
    describe: () => ({
      args,
      records: [...(dryRun ? ['dry-run'] : []), ...(isUnattended ? ['unattended'] : [])],
    }),
    // If every member crashes, the new template may be the fix. The planner needs no member for pods that run no server.
    planWithoutMembers(input) {
      const listing = parsePodListing(input);
      if (!outdated || listing === undefined) return undefined;
      const step = planRestart({
        listing,
        statefulSets: sets,
        onlyPod: namedPod,
        skippedPods: without,
        outdatedOnly: true,
        withoutQuorum: false,
        voters: [],
        peers: [],
        foreignPods: [],
        nowMs: session.now(),
      });
      return { names: 'pod' in step ? [step.pod] : [], remaining: Number.NaN, ...step };
    },
    async perform(step, resources, timeoutMs) {
      const { pods } = resources;
      const [pod = ''] = step.names;
      if (step.kind === 'done') return finish(step.message);
      if (step.kind === 'restart') {
        const approvedMs = session.now();
        if (await flags.shouldEnd?.(pod, resources)) return 'done';
        const target = pods.find((candidate) => getName(candidate) === pod);
        const isSelected = (namedPod ?? pod) === pod && !without.includes(pod);
        if (target === undefined || !isSelected || !(await isMember(session, ensemble, target)))
          throw new CliError(
            ExitCode.noAnswer,
            `a member asked to delete the pod ${pod}, which is not among those to restart`,
          );
        if (dryRun)
          return finish(
            `Dry run: ${pod} (${step.message}) would be restarted${step.remaining > 0 ? `, and then ${step.remaining} more` : ''}. Nothing was changed.`,
          );
        if (deleted.includes(pod))
          throw new CliError(ExitCode.noAnswer, `kubectl delete succeeded, but the pod ${pod} is unchanged`);
        flags.signal?.throwIfAborted();
        const windowMs = isUnattended
          ? approvedMs + APPROVAL_WINDOW_MS - session.now()
          : Number.POSITIVE_INFINITY;
        if (windowMs < MIN_DELETION_MS)
          throw new NoAnswerError(
            ExitCode.noAnswer,
            `the API server was too slow to delete ${pod} while that was known to be safe`,
          );
        print(`restarting ${pod} (${step.message})`);
        deleted.push(pod);
        remaining = step.remaining;
        await cluster.delete('pods', [pod], {
          timeoutMs: Math.min(timeoutMs, windowMs),
          uid: target.metadata.uid,
        });
        await flags.onDeleted?.();
        return 'changed';
      }
      if (step.kind === 'wait' && dryRun)
        return finish(`Dry run: the restart would first wait, because ${step.message}. Nothing was changed.`);
      if (step.kind !== 'unsupported') return 'wait';
      if (deleted.length === 0) throw new CliError(ExitCode.noAnswer, `${step.message}.\n${UPGRADE_ADVICE}`);
      // After a downgrade to an image without plan-restart, no pod can confirm that the last one has rejoined.
      const last = pods.find((candidate) => getName(candidate) === deleted.at(-1));
      if (remaining !== 0 || last === undefined || !isReady(last) || isTerminating(last)) return 'wait';
      return finish(
        `restarted: ${deleted.join(' ')}. The pods are Ready, but their image cannot confirm that they rejoined; run kubectl zk status.`,
      );
    },
  }).catch((error) => {
    throw addOutcome(
      error,
      deleted.length === 0
        ? 'nothing was changed'
        : `pods deleted so far: ${deleted.join(' ')}. It is safe to run this command again.`,
    );
  });
  return 0;
}

/** Observers can have a headless Service of their own. The word of the member that has named the pod does not count. */
async function isMember(session: Session, ensemble: Ensemble, pod: Pod): Promise<boolean> {
  if (getService(pod) === ensemble.service) return getOwner(pod) !== '';
  if (!runsZooKeeper(pod)) return false;
  const membership = await queryMembership(session, { ...ensemble, pods: [pod] }, QUERY_TIMEOUT_MS);
  return (
    membership?.members.some((member) => ensemble.pods.some((other) => getName(other) === member.pod)) ??
    looksLikeObservers(pod.spec, getOwner(pod))
  );
}
