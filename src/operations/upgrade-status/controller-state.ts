/** Explains why the controller has not completed a roll-out. */
import { escapeControlChars } from '../../util/escape.ts';
import { isControllerPod } from '../cluster/outdated-pods.ts';
import { findCondition, getName, isTerminating, type Pod, type StatefulSet } from '../cluster/resources.ts';
import { ignoreFailure, type Session } from '../session.ts';
import { describeSkippedStage, describeStages } from './ca-steps.ts';
import { formatResumeCommand, PAUSE_ANNOTATION } from './pause.ts';
import { describeDeclaration, getControllerName, QUERY_TIMEOUT_MS } from './release.ts';
import { readRecord } from './roll-out-record.ts';
import { adviseOn, findProblem, OUT_OF_MEMORY, type StepProblem } from './step-state.ts';

/** Returns undefined if the controller is starting or running. `pods` may include others. */
export async function findControllerProblem(
  session: Session,
  name: string,
  pods: readonly Pod[],
): Promise<StepProblem | undefined> {
  const pod = pods.find((candidate) => isControllerPod(candidate, name) && !isTerminating(candidate));
  if (pod === undefined) {
    const query = { names: [getControllerName(name)], timeoutMs: QUERY_TIMEOUT_MS };
    const result = await session.cluster.get(['deployments'], query).catch(ignoreFailure);
    const [deployment] = result?.deployments ?? [];
    if (deployment === undefined) return undefined;
    const cause =
      deployment.spec.replicas === 0
        ? 'It is scaled to 0.'
        : findCondition(deployment, 'ReplicaFailure')?.message;
    if (cause === undefined) return undefined;
    return { kind: 'stuck', lines: [escapeControlChars(cause), adviseOn(session, deployment, cause)] };
  }
  const [container] = pod.status.containerStatuses;
  const exit = container?.state.terminated ?? container?.lastState.terminated;
  // A node that reboots restarts the container once.
  if (exit === undefined || container?.state.running || (container?.restartCount ?? 0) < 2)
    return findProblem(session, pod, []);
  const cause = `It keeps exiting with code ${exit.exitCode}.`;
  return {
    kind: 'failed',
    lines: exit.reason === 'OOMKilled' ? OUT_OF_MEMORY : [cause, adviseOn(session, pod, cause)],
  };
}

export function splitCause(cause: string): string[] {
  return cause.split('\n').map((line) => escapeControlChars(line));
}

/** Says that the rollout is paused, unless whatever replaces the pods ignores the annotation. */
function describePause(session: Session, name: string, statefulSets: readonly StatefulSet[]): string[] {
  const { pausedSets } = describeDeclaration(name, statefulSets);
  const voters = statefulSets.find((set) => getName(set) === name);
  if (voters?.spec.updateStrategy.type !== 'OnDelete')
    return [`The annotation ${PAUSE_ANNOTATION} has no effect, because ${name} has no managed upgrades.`];
  return [
    'The rollout is paused, so no outdated pod is replaced. To resume it, run:',
    ...pausedSets.map((set) => `  ${formatResumeCommand(session, set)}`),
  ];
}

/** Returns the lines for `status` about the private CAs. After a rollback, there may be no controller that reports a skipped stage. */
export async function describeAuthorities(
  session: Session,
  ensemble: { readonly statefulSet: string; readonly pods: readonly Pod[] },
  statefulSets: readonly StatefulSet[],
): Promise<string[]> {
  const name = ensemble.statefulSet.replace(/-observer$/, '');
  const voters = statefulSets.find((set) => getName(set) === name);
  if (voters === undefined || describeDeclaration(name, statefulSets).caSteps === '') return [];
  const record = await readRecord(session, name).catch(ignoreFailure);
  const skipped = describeSkippedStage({ voters, ensemble }, record?.caSteps);
  if (skipped === undefined) return describeStages(voters);
  return record?.state === 'failed' && record.cause.includes(skipped) ? [] : [skipped];
}

/** Returns the lines for `status`, which are none unless the controller is paused or has a problem. `pods` are those of the whole namespace. */
export async function describeController(
  session: Session,
  statefulSet: string,
  { pods, statefulSets }: { readonly pods: readonly Pod[]; readonly statefulSets: readonly StatefulSet[] },
): Promise<string[]> {
  const name = statefulSet.replace(/-observer$/, '');
  const { version, checksums, pausedSets } = describeDeclaration(name, statefulSets);
  // The rollout does not continue whatever else is wrong, and its last failure is the pause itself.
  if (pausedSets.length > 0) return describePause(session, name, statefulSets);
  if (!checksums.voters) return [];
  const controller = `The Deployment ${getControllerName(name)}`;
  const indent = (lines: readonly string[]) => lines.map((line) => `  ${line}`);
  const problem = await findControllerProblem(session, name, pods);
  if (problem !== undefined) return [`${controller} cannot start:`, ...indent(problem.lines)];
  const record = await readRecord(session, name).catch(ignoreFailure);
  if (record?.version !== version || record.state !== 'failed') return [];
  return [
    `${controller} keeps trying to complete the upgrade. Its last attempt failed:`,
    ...indent(splitCause(record.cause)),
  ];
}
