/** Explains why a step of a managed upgrade has failed or cannot start, which the step may be unable to say itself. */
import { escapeControlChars } from '../../util/escape.ts';
import { listEvents } from '../cluster/events.ts';
import { isControllerPod, isOutdated, UPGRADE_LABEL } from '../cluster/outdated-pods.ts';
import { adviseOnLimitRange, LIMIT_RANGE } from '../cluster/rejected-pods.ts';
import {
  type Deployment,
  findCondition,
  getName,
  getOwner,
  isReady,
  type Job,
  type Pod,
  type StatefulSet,
} from '../cluster/resources.ts';
import type { Ensemble } from '../cluster/select-ensemble.ts';
import { formatCommand, ignoreFailure, type Session } from '../session.ts';

/** Lets the kubelet try again, and a node reconnect. */
export const PATIENCE_MS = 30_000;
export const CANNOT_START = /^(ImagePullBackOff|ErrImage\w+|InvalidImageName|CreateContainer\w*Error)$/;
const OPTIONAL_CALL_TIMEOUT_MS = 10_000;
const INTERRUPTED_EXIT_CODE = 130;

export const OUT_OF_MEMORY = [
  'It exceeded its memory limit.',
  'Raise managedUpgrades.resources.limits.memory, and upgrade again.',
];

type Step = Job | Pod;

export interface StepProblem {
  /** A step that is `stuck` starts only if someone acts. One that is `delayed` may start by itself, as on a new node. */
  readonly kind: 'failed' | 'stuck' | 'delayed';
  /** The cause, and then the next step. */
  readonly lines: readonly string[];
  /** True if the step has run, and the lines are its own. */
  readonly isResult?: true;
}

/** Says how to upgrade while the Jobs before an upgrade cannot run. */
export function describeSkippingCheck(valuePrefix = ''): string {
  return `If this upgrade is the repair, skip the checks with helm upgrade --no-hooks, or in Argo CD with ${valuePrefix}safetyCheck.enabled=false and ${valuePrefix}managedUpgrades.check=false. Pass all your values then, and keep the number of members.`;
}

function hasSucceeded(step: Step): boolean {
  return step.kind === 'Pod'
    ? step.status.phase === 'Succeeded'
    : findCondition(step, 'Complete')?.status === 'True';
}

function hasFailed(step: Step): boolean {
  return step.kind === 'Pod'
    ? step.status.phase === 'Failed'
    : findCondition(step, 'Failed')?.status === 'True';
}

function isRollOut({ metadata }: Step): boolean {
  return !['check', 'upgrade'].includes(metadata.labels['app.kubernetes.io/component'] ?? '');
}

function findNewest<T extends Step>(steps: readonly T[]): T | undefined {
  return steps
    .toSorted((a, b) => a.metadata.creationTimestamp.localeCompare(b.metadata.creationTimestamp))
    .at(-1);
}

function isOwnedBy(job: Job, { metadata }: Pod): boolean {
  return metadata.ownerReferences.some(({ kind, name }) => kind === 'Job' && name === getName(job));
}

/** A Job deletes its pod at the deadline, and then only the events of that pod have the cause. */
async function findCauseInEvents(
  session: Session,
  step: Step,
  pod: Pod | undefined,
): Promise<string | undefined> {
  // A hook has the same name in every upgrade.
  const list = async (name: string) =>
    (await listEvents(session, name)).filter(
      ({ lastTimestamp }) => lastTimestamp === '' || lastTimestamp >= step.metadata.creationTimestamp,
    );
  const jobEvents = pod === undefined ? await list(getName(step)) : [];
  const last = jobEvents.findLast(({ reason }) => reason === 'SuccessfulCreate' || reason === 'FailedCreate');
  if (last?.reason === 'FailedCreate') return last.message.replace(/^.*Error creating: /, '');
  const podName = pod === undefined ? last?.message.split(' ').at(-1) : getName(pod);
  const warnings = podName ? (await list(podName)).filter(({ type }) => type === 'Warning') : [];
  // After the cause, the kubelet repeats only its reason, as in "Error: ImagePullBackOff".
  return warnings.findLast(
    ({ message, reason }) => reason !== 'DeadlineExceeded' && !/^Error: \w+$/.test(message),
  )?.message;
}

export function adviseOn(session: Session, step: Step | Deployment, cause: string): string {
  const isChart = 'app.kubernetes.io/component' in step.metadata.labels;
  if (/\bpull|\bimage name/i.test(cause))
    return `Correct ${isChart ? 'image.tag, image.repository or image.pullSecrets' : 'the image or the imagePullSecrets in your overlay'}, and upgrade again.`;
  if (LIMIT_RANGE.test(cause)) return adviseOnLimitRange('managedUpgrades.resources');
  if (/\bquota\b/.test(cause)) return 'Make room for this pod in the ResourceQuota, and upgrade again.';
  if (isChart && /(secret|configmap) "[^"]+" not found/.test(cause))
    return 'Create it first. If this upgrade creates it, set managedUpgrades.check and upgradeCheck.enabled to false.';
  return `For details, run: ${formatCommand(session, `kubectl describe ${step.kind.toLowerCase()} ${getName(step)}`)}`;
}

/** Returns undefined if the step is starting, running or complete. `pods` may include those of other steps. */
export async function findProblem(
  session: Session,
  step: Step,
  pods: readonly Pod[],
): Promise<StepProblem | undefined> {
  if (hasSucceeded(step)) return undefined;
  const pod = step.kind === 'Pod' ? step : findNewest(pods.filter((candidate) => isOwnedBy(step, candidate)));
  const report = (kind: StepProblem['kind'], cause: string): StepProblem => ({
    kind: hasFailed(step) ? 'failed' : kind,
    lines: [escapeControlChars(cause), adviseOn(session, step, cause)],
  });
  const containers = pod ? [...pod.status.initContainerStatuses, ...pod.status.containerStatuses] : [];
  const exits = containers.flatMap(({ state: { terminated } }) => (terminated?.exitCode ? terminated : []));
  const exit = exits.find(
    ({ exitCode, reason }) => exitCode !== INTERRUPTED_EXIT_CODE && reason !== 'ContainerStatusUnknown',
  );
  if (exit !== undefined && hasFailed(step)) {
    if (exit.reason === 'OOMKilled') return { kind: 'failed', lines: OUT_OF_MEMORY };
    if (exit.message === '') return report('failed', `It exited with code ${exit.exitCode}.`);
    return {
      kind: 'failed',
      isResult: true,
      lines: exit.message
        .trimEnd()
        .split('\n')
        .map((line) => escapeControlChars(line)),
    };
  }
  for (const { name, state } of containers) {
    const { reason = '', message = '' } = state.waiting ?? {};
    if (!CANNOT_START.test(reason)) continue;
    const image = pod?.spec.containers.find((container) => container.name === name)?.image ?? `of ${name}`;
    return report(
      'stuck',
      reason.includes('Image') ? `Cannot pull the image ${image} (${reason}): ${message}` : message,
    );
  }
  const scheduled = pod && findCondition(pod, 'PodScheduled');
  if (scheduled?.status === 'False') return report('delayed', scheduled.message);
  if (pod !== undefined && pod.status.phase !== 'Pending' && !hasFailed(step)) return undefined;
  const cause = await findCauseInEvents(session, step, pod);
  if (cause !== undefined) return report(pod === undefined ? 'stuck' : 'delayed', cause);
  if (!hasFailed(step)) return undefined;
  return report(
    'failed',
    step.kind === 'Pod' ? step.status.message : (findCondition(step, 'Failed')?.message ?? ''),
  );
}

/**
 * Returns the lines for `status`, which are none unless the last upgrade has a problem. `pods` are those of the whole namespace.
 * Without `ensemble`, it describes an installation that has not created one.
 */
export async function describeUpgrade(
  session: Session,
  ensemble: Pick<Ensemble, 'statefulSet' | 'pods'> = { statefulSet: '', pods: [] },
  { pods, statefulSets }: { readonly pods: readonly Pod[]; readonly statefulSets: readonly StatefulSet[] },
): Promise<string[]> {
  const names = [...new Set([ensemble.statefulSet, ...ensemble.pods.map(getOwner)])].filter(Boolean);
  const existing = [...statefulSets.map(getName), ...pods.map(getOwner)];
  // A step names no existing StatefulSet if it has refused a rename or an installation, or after `--cascade=orphan`.
  const isStep = ({ metadata: { labels } }: Step) => {
    const target = labels[UPGRADE_LABEL];
    return target !== undefined && (names.includes(target) || !existing.includes(target));
  };
  const stepPods = pods.filter(isStep);
  const own = statefulSets.filter((set) => names.includes(getName(set)));
  const mayHaveSteps = ({ metadata, spec }: StatefulSet) =>
    spec.updateStrategy.type === 'OnDelete' || 'helm.sh/chart' in metadata.labels;
  if (own.length > 0 && !own.some(mayHaveSteps) && stepPods.length === 0) return [];
  // Without the permission to list Jobs, their pods stand in for them.
  const result = await session.cluster
    .get(['jobs'], { selector: UPGRADE_LABEL, timeoutMs: OPTIONAL_CALL_TIMEOUT_MS })
    .catch(ignoreFailure);
  const jobs = result?.jobs.filter(isStep) ?? [];
  const newest = findNewest<Step>([
    ...jobs,
    ...stepPods.filter((pod) => !jobs.some((job) => isOwnedBy(job, pod))),
  ]);
  // A controller that is newer than a failed step belongs to a later upgrade, and describeController reports on it. But
  // the Job that waits for the controller can be older than the controller's pod.
  const isController = newest?.kind === 'Pod' && names.some((name) => isControllerPod(newest, name));
  const step = isController ? jobs.find((job) => isRollOut(job) && !hasFailed(job)) : newest;
  const problem = step && (await findProblem(session, step, pods));
  if (step === undefined || problem === undefined) return [];
  // Since the roll-out has failed, someone may have completed it by hand.
  const isSettled =
    ensemble.pods.every((pod) => isReady(pod) && !isOutdated(pod, statefulSets)) &&
    statefulSets.every((set) => !names.includes(getName(set)) || set.status.replicas >= set.spec.replicas);
  if (isRollOut(step) && problem.kind === 'failed' && isSettled) return [];
  const target = step.metadata.labels[UPGRADE_LABEL] ?? '';
  const isRollback = getName(step).startsWith(`${target}-rollback`);
  const subject = isRollback
    ? 'The last rollback'
    : names.includes(target)
      ? 'The last upgrade'
      : `An installation or upgrade of ${target}`;
  const isChart = 'app.kubernetes.io/component' in step.metadata.labels;
  const couldNotCheck = isChart && !isRollOut(step) && !isRollback && !problem.isResult && names.length > 0;
  return [
    `${subject} ${problem.kind === 'failed' ? 'has failed in' : 'cannot start'} the ${step.kind === 'Job' ? 'Job' : 'pod'} ${getName(step)}:`,
    ...problem.lines.map((line) => `  ${line}`),
    ...(couldNotCheck ? [`  ${describeSkippingCheck()}`] : []),
    ...(isRollback ? ['  Before you run Helm again, see docs/operations.md#if-a-rollback-is-refused'] : []),
  ];
}
