/** Explains what only Kubernetes knows: why pods are down, or have restarted. */
import { escapeControlChars } from '../../util/escape.ts';
import { pluralize } from '../../util/units.ts';
import { formatCommand, ignoreFailure, type Session } from '../session.ts';
import {
  findCondition,
  getName,
  isReady,
  isTerminating,
  needsOwnNode,
  type Pod,
  type Resources,
} from './resources.ts';

const UNREADY = 'Running but not Ready';
const DAY_MS = 86_400_000;
/** The API server keeps events for an hour by default, and an evicted pod is replaced at once. */
const EVICTION_WINDOW_MS = 3 * 3_600_000;
const SUMMARY_LENGTH = 160;
const OPTIONAL_CALL_TIMEOUT_MS = 10_000;

export interface PodDiagnosis {
  readonly name: string;
  /** As `zk-entrypoint status` reads it (src/health/ensemble/pod-states.ts). */
  readonly state: 'ready' | 'unready' | 'failing' | 'terminating';
  /** Empty if there is nothing to say about the pod. */
  readonly lines: readonly string[];
  /** Set if the pod is down and Kubernetes knows why. `next` is a command that shows more, without the target flags. */
  readonly cause: { readonly pod: string; readonly cause: string; readonly next: string } | undefined;
}

/** Returns the nodes that are not Ready, by the name of their pod. */
export async function findFailedNodes(
  { cluster }: Session,
  pods: readonly Pod[],
): Promise<ReadonlyMap<string, string>> {
  const suspects = pods.filter((pod) => pod.spec.nodeName !== '' && (!isReady(pod) || isTerminating(pod)));
  if (suspects.length === 0) return new Map();
  const names = [...new Set(suspects.map(({ spec }) => spec.nodeName))];
  const result = await cluster
    .get(['nodes'], { names, timeoutMs: OPTIONAL_CALL_TIMEOUT_MS })
    .catch(ignoreFailure);
  const hasFailed = (pod: Pod) => {
    // Few users may read nodes. The node controller clears the Ready condition of a pod, but not ContainersReady.
    if (result === undefined)
      return (
        !isReady(pod) &&
        findCondition(pod, 'ContainersReady')?.status === 'True' &&
        pod.spec.readinessGates.length === 0
      );
    const node = result.nodes.find((candidate) => getName(candidate) === pod.spec.nodeName);
    return node !== undefined && findCondition(node, 'Ready')?.status !== 'True';
  };
  return new Map(suspects.filter(hasFailed).map((pod) => [getName(pod), pod.spec.nodeName]));
}

/** The step that lets Kubernetes replace a pod on a failed node. */
export function describeFailedNode(node: string, session: Session): string[] {
  return [
    `Its node ${node} is NotReady, and Kubernetes replaces the pod only when that node returns or is deleted.`,
    'Only if you have made sure that the node is powered off, run:',
    `  ${formatCommand(session, `kubectl delete node ${node}`)}`,
  ];
}

/** An evicted pod is replaced by one without restarts, so only its event tells what has happened. */
export async function findEvictions(session: Session, pods: readonly Pod[]): Promise<Resources['events']> {
  const isNew = ({ metadata }: Pod) =>
    session.now() - Date.parse(metadata.creationTimestamp) < EVICTION_WINDOW_MS;
  if (!pods.some(isNew)) return [];
  const result = await session.cluster
    .get(['events'], { fieldSelector: 'reason=Evicted', timeoutMs: OPTIONAL_CALL_TIMEOUT_MS })
    .catch(ignoreFailure);
  return (result?.events ?? [])
    .filter(({ reason }) => reason === 'Evicted')
    .toSorted((a, b) => a.lastTimestamp.localeCompare(b.lastTimestamp));
}

/** Anyone who can write to the termination log chooses its message. */
const quote = (message: string) => escapeControlChars(message.trimEnd());

/** Returns the first sentences of a termination message, which have the cause. The section "Pods" shows all of it. */
function summarize(message: string): string {
  const text = quote(message.trim());
  if (text.length <= SUMMARY_LENGTH) return text;
  const end = text.lastIndexOf('. ', SUMMARY_LENGTH);
  // A very short first sentence says only that the program has failed.
  return end > SUMMARY_LENGTH / 2 ? text.slice(0, end + 1) : escapeControlChars(text, SUMMARY_LENGTH);
}

function explainMountFailure(session: Session, message: string): string {
  const [, volume = '', secret] = /volume "([^"]+)".* secret "([^"]+)" not found/.exec(message) ?? [];
  if (secret === undefined) return message;
  const advice = /tls|cert/.test(`${volume} ${secret}`)
    ? `If cert-manager should issue it, check that cert-manager is running, and run: ${formatCommand(session, 'kubectl describe certificate')}`
    : 'Create it, or correct its name.';
  return `The Secret ${secret} does not exist. ${advice}`;
}

/** `events` are those of `findEvictions` and `findMountFailures`. */
export function diagnosePod(
  session: Session,
  pod: Pod,
  failedNode?: string,
  events: Resources['events'] = [],
): PodDiagnosis {
  const name = getName(pod);
  const { status } = pod;
  const describe = `kubectl describe pod ${name}`;
  const details: string[] = [];
  const causes: NonNullable<PodDiagnosis['cause']>[] = [];
  const addMessage = (reason: string, message: string) => {
    details.push(quote(message));
    causes.push({
      pod: name,
      cause: `${name} is not running (${reason}): ${quote(message)}`,
      next: describe,
    });
  };
  if (failedNode !== undefined) {
    details.push(...describeFailedNode(failedNode, session));
    causes.push({
      pod: name,
      cause: `${name} is on the node ${failedNode}, which is NotReady`,
      next: `kubectl describe node ${failedNode}`,
    });
  }
  const scheduled = findCondition(pod, 'PodScheduled');
  const podMessage = scheduled?.status === 'False' ? scheduled.message : status.message;
  // The scheduler goes on to explain why preemption does not help.
  const shortMessage = podMessage.replace(/ *(no new claims to deallocate, )?preemption:.*/s, '');
  if (needsOwnNode(pod) && shortMessage.includes('anti-affinity')) {
    details.push(quote(shortMessage));
    causes.push({
      pod: name,
      cause: `${name} is Pending: each member needs its own node, and none is free`,
      next: describe,
    });
  } else if (shortMessage !== '') addMessage(status.phase, shortMessage);

  let phase = isTerminating(pod) ? 'Terminating' : status.phase;
  let hasFailed = false;
  const containers = [...status.initContainerStatuses, ...status.containerStatuses];
  for (const { name: container, state, lastState } of containers) {
    const { waiting, terminated } = state;
    const reason = waiting
      ? waiting.reason || 'Waiting'
      : terminated?.exitCode && (terminated.reason || 'Error');
    if (reason && reason !== 'PodInitializing' && ['Running', 'Pending'].includes(phase)) phase = reason;
    if (waiting?.message && waiting.reason !== 'CrashLoopBackOff')
      addMessage(waiting.reason, waiting.message);
    const exit = terminated ?? lastState.terminated;
    const isOutOfMemory = exit?.reason === 'OOMKilled';
    if (exit === undefined || (exit.exitCode === 0 && !isOutOfMemory)) continue;
    // An old failure matters only if it may be why the pod is not Ready.
    if (isReady(pod) && session.now() - Date.parse(exit.finishedAt) >= DAY_MS) continue;
    hasFailed = true;
    // The container runtime reports a missing program as the termination message.
    if (/zk-entrypoint\S* (executable file )?not found in \$PATH/.test(exit.message)) {
      const cause = `the image of ${name} is not a zk-entrypoint image`;
      details.push(
        `The container ${container} cannot start, because its image is not a zk-entrypoint image.`,
      );
      details.push('Correct the image. In a parent chart, look for `image` among the values of this chart.');
      causes.push({ pod: name, cause, next: describe });
      continue;
    }
    const outcome = isOutOfMemory
      ? 'exceeded its memory limit (OOMKilled)'
      : `exited with code ${exit.exitCode}`;
    const next = `kubectl logs ${name} -c ${container}${terminated ? '' : ' --previous'}`;
    details.push(`The container ${container} ${outcome}${exit.finishedAt && ` at ${exit.finishedAt}`}.`);
    if (isOutOfMemory) details.push('Raise resources.limits.memory, or lower ZK_HEAP_SIZE if it is set.');
    else if (exit.message !== '') details.push(`Termination message: ${quote(exit.message)}`);
    else details.push('It left no termination message. See its log:', `  ${formatCommand(session, next)}`);
    const summary = isOutOfMemory || exit.message === '' ? '' : `: ${summarize(exit.message)}`;
    if (waiting || terminated) causes.push({ pod: name, cause: `${name} ${outcome}${summary}`, next });
  }
  const ownEvents = events.filter(({ involvedObject }) => involvedObject.name === name);
  const mountFailure = ownEvents.find(({ reason }) => reason === 'FailedMount');
  if (mountFailure !== undefined)
    addMessage(mountFailure.reason, explainMountFailure(session, mountFailure.message));
  const eviction = ownEvents.findLast(({ reason }) => reason === 'Evicted');
  if (eviction !== undefined)
    details.push(`The pod was evicted at ${eviction.lastTimestamp}: ${quote(eviction.message)}`);

  const isUp = isReady(pod) && !isTerminating(pod);
  if (details.length === 0 && ['Pending', 'ContainerCreating'].includes(phase))
    details.push('See its events:', `  ${formatCommand(session, describe)}`);
  const headline = isUp ? 'Ready' : phase === 'Running' ? UNREADY : phase;
  const restarts = containers.reduce((sum, { restartCount }) => sum + restartCount, 0);
  const lines = [
    `${name}: ${headline}, ${pluralize(restarts, 'restart')}`,
    ...details.map((detail) => `  ${detail}`),
  ];
  return {
    name,
    state: isUp ? 'ready' : isTerminating(pod) ? 'terminating' : hasFailed ? 'failing' : 'unready',
    lines: isUp && details.length === 0 ? [] : lines,
    cause: isUp ? undefined : causes[0],
  };
}

/** Returns the section "Pods", or an empty string if all pods are fine. */
export function formatPodReport(diagnoses: readonly PodDiagnosis[], notes: readonly string[] = []): string {
  // After the loss of a quorum, most pods are merely not Ready. They share a line.
  const isPlain = ({ name, lines }: PodDiagnosis) => lines.join() === `${name}: ${UNREADY}, 0 restarts`;
  const plain = diagnoses.filter(isPlain).map(({ name }) => name);
  const lines = diagnoses.flatMap((diagnosis) => (isPlain(diagnosis) ? [] : diagnosis.lines));
  if (plain.length > 0) lines.push(`${plain.join(', ')}: ${UNREADY}, 0 restarts`);
  lines.push(...notes);
  return lines.length === 0 ? '' : ['Pods', ...lines].join('\n');
}

export function logPodReport(session: Session, pods: readonly Pod[]): void {
  const report = formatPodReport(pods.map((pod) => diagnosePod(session, pod)));
  if (report !== '') session.log(report);
}
