import { findMountFailures } from '../operations/cluster/events.ts';
import { isOutdated } from '../operations/cluster/outdated-pods.ts';
import { diagnosePod, findFailedNodes } from '../operations/cluster/pod-report.ts';
import { explainMissingPod } from '../operations/cluster/rejected-pods.ts';
import {
  findCondition,
  getName,
  isReady,
  isTerminating,
  type Pod,
  type Resources,
  wasNeverReady,
} from '../operations/cluster/resources.ts';
import { findEnsemble } from '../operations/cluster/select-ensemble.ts';
import { formatCommand, ignoreFailure, type Session } from '../operations/session.ts';
import { loadRelease } from '../operations/upgrade-status/release.ts';
import { CANNOT_START, PATIENCE_MS } from '../operations/upgrade-status/step-state.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';

const MIN_RESTARTS = 3;
/** The other pods of a small ensemble become unready within this time if one is replaced. */
const SETTLING_MS = 120_000;
/** An issuer may be slow, and the kubelet retries a mount after about one and two minutes. Helm waits for five. */
const MOUNT_PATIENCE_MS = 150_000;
const MISSING_OBJECT = /(secret|configmap) "[^"]+" not found|references non-existent/;

/** A pod that is Pending or syncing may only need time. */
function cannotStart({ status }: Pod): boolean {
  return [...status.initContainerStatuses, ...status.containerStatuses].some(
    ({ state: { waiting, terminated }, restartCount }) =>
      CANNOT_START.test(waiting?.reason ?? '') ||
      (restartCount >= MIN_RESTARTS && (waiting !== undefined || Boolean(terminated?.exitCode))),
  );
}

/**
 * Spares a member that has kept working long after the start of a new pod that fails. It may recover with its own template,
 * whereas the new one could keep it down too. The planner would replace it as soon as it stops.
 * @throws CliError
 */
export function assertTemplateMayWork(
  session: Session,
  name: string,
  target: string,
  { pods, statefulsets }: Resources,
): void {
  const members = findEnsemble(name, pods, statefulsets)?.pods ?? [];
  const pod = members.find((member) => getName(member) === target);
  if (pod === undefined || isReady(pod) || wasNeverReady(pod)) return;
  const downSinceMs = Date.parse(findCondition(pod, 'Ready')?.lastTransitionTime ?? '');
  const failed = members.find(
    (member) =>
      !isOutdated(member, statefulsets) &&
      (wasNeverReady(member) || cannotStart(member)) &&
      downSinceMs - Date.parse(member.metadata.creationTimestamp) > SETTLING_MS,
  );
  if (failed !== undefined)
    throw new CliError(
      ExitCode.noAnswer,
      `${target} keeps its pod template, because ${getName(failed)} does not work with the new one. To replace it anyway, run: ${formatCommand(session, `kubectl zk restart ${name} --outdated`)}`,
    );
}

/**
 * Returns a check to call every few seconds. It returns an error once waiting is pointless, because a new pod cannot start or
 * a node is down. Otherwise Helm would time out before the rollout could report the cause.
 */
export function createStuckPodDetector(session: Session, name: string): () => Promise<CliError | undefined> {
  const stuckSinceMs = new Map<string, number>();
  let missingSinceMs: number | undefined;
  return async () => {
    const checkedMs = session.now();
    const release = await loadRelease(session, name).catch(ignoreFailure);
    if (release === undefined) return undefined;
    const missingPodCause = (await explainMissingPod(session, release.sets, release.ensemble.pods)).join(
      '\n',
    );
    missingSinceMs = missingPodCause === '' ? undefined : (missingSinceMs ?? checkedMs);
    if (missingPodCause !== '' && checkedMs - (missingSinceMs ?? checkedMs) >= PATIENCE_MS)
      return new CliError(ExitCode.noAnswer, missingPodCause);
    const { pods } = release.ensemble;
    const failedNodes = await findFailedNodes(session, pods);
    for (const pod of pods) {
      const { uid } = pod.metadata;
      const node = failedNodes.get(getName(pod));
      if (isReady(pod)) stuckSinceMs.delete(uid);
      const isNew = !isTerminating(pod) && !isOutdated(pod, release.sets);
      const isOverdue =
        isNew && checkedMs - Date.parse(pod.metadata.creationTimestamp) > MOUNT_PATIENCE_MS - PATIENCE_MS;
      // Other mounts, such as that of a PVC which moves to another node, can take longer and still succeed.
      const missingObjects = (isOverdue ? await findMountFailures(session, [pod]) : []).filter(
        ({ message }) => MISSING_OBJECT.test(message),
      );
      if (node === undefined && missingObjects.length === 0 && !(isNew && cannotStart(pod))) continue;
      const sinceMs = stuckSinceMs.get(uid) ?? checkedMs;
      stuckSinceMs.set(uid, sinceMs);
      const { cause, lines } = diagnosePod(session, pod, node, missingObjects);
      if (checkedMs - sinceMs < PATIENCE_MS || cause === undefined) continue;
      const next = node === undefined ? `For details, run: ${formatCommand(session, cause.next)}` : [];
      return new CliError(ExitCode.noAnswer, lines.concat(next).join('\n'));
    }
    return undefined;
  };
}
