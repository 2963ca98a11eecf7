/** Tells which pods do not have the current pod template. */

import { formatCommand, type Session } from '../session.ts';
import { isPaused } from '../upgrade-status/pause.ts';
import { getControllerName } from '../upgrade-status/release.ts';
import { getName, getOwner, isTerminating, type Pod, type StatefulSet } from './resources.ts';
import type { Ensemble } from './select-ensemble.ts';

/** On the controller, the Jobs of an upgrade, and their pods. Its value is the StatefulSet of the voters. */
export const UPGRADE_LABEL = 'zk-upgrade-of';

export function isControllerPod({ metadata }: Pod, statefulSet: string): boolean {
  return (
    metadata.labels[UPGRADE_LABEL] === statefulSet &&
    metadata.ownerReferences.some(({ kind }) => kind === 'ReplicaSet')
  );
}

function findSet(pod: Pod, sets: readonly StatefulSet[]): StatefulSet | undefined {
  return sets.find((set) => getName(set) === getOwner(pod));
}

export function isOutdated(pod: Pod, sets: readonly StatefulSet[]): boolean {
  const revision = findSet(pod, sets)?.status.updateRevision;
  return Boolean(revision) && pod.metadata.labels['controller-revision-hash'] !== revision;
}

/** Returns the lines for `status`, which are none if every pod is current. `pods` are those of the whole namespace. */
export function describeOutdatedPods(
  session: Session,
  ensemble: Ensemble,
  { pods, statefulSets }: { readonly pods: readonly Pod[]; readonly statefulSets: readonly StatefulSet[] },
): string[] {
  const outdated = ensemble.pods.filter((pod) => isOutdated(pod, statefulSets));
  if (outdated.length === 0) return [];
  const [verb, pronoun] = outdated.length === 1 ? ['has', 'it'] : ['have', 'them'];
  const fact = `${outdated.map(getName).join(', ')} ${verb} an outdated pod template`;
  // `describePause` says how to go on.
  const sets = ensemble.pods.flatMap((pod) => findSet(pod, statefulSets) ?? []);
  if (sets.some(isPaused)) return [`${fact}.`];
  const managedSet = ensemble.pods.map(getOwner).find((set) => pods.some((pod) => isControllerPod(pod, set)));
  if (managedSet !== undefined) {
    const name = getControllerName(managedSet);
    return [
      `${fact}, and the Deployment ${name} will replace ${pronoun}. To follow it, run:`,
      `  ${formatCommand(session, `kubectl logs -f deployment/${name}`)}`,
    ];
  }
  const job = pods.find(
    (pod) =>
      ensemble.pods.some((member) => getOwner(member) === pod.metadata.labels[UPGRADE_LABEL]) &&
      pod.status.phase === 'Running' &&
      pod.spec.containers.some(({ command, args }) => [...command, ...args].includes('roll-out')) &&
      !isTerminating(pod),
  );
  if (job !== undefined) {
    const name = job.metadata.ownerReferences[0]?.name ?? getName(job);
    return [
      `${fact}, and the Job ${name} is replacing ${pronoun}. To follow it, run:`,
      `  ${formatCommand(session, `kubectl logs -f ${getName(job)}`)}`,
    ];
  }
  const isAutomatic = outdated.every((pod) => {
    const strategy = findSet(pod, statefulSets)?.spec.updateStrategy;
    return strategy?.type !== 'OnDelete' && strategy?.rollingUpdate.partition === 0;
  });
  if (isAutomatic) return [`${fact}, and a rolling update is replacing ${pronoun}.`];
  return [
    `${fact}, and nothing is replacing ${pronoun}. To replace ${pronoun} safely, run:`,
    `  ${formatCommand(session, `kubectl zk restart ${ensemble.statefulSet} --outdated`)}`,
  ];
}
