/** Explains pods that the API server has rejected. They never exist, so only an event of their owner has the cause. */
import { escapeControlChars } from '../../util/escape.ts';
import { ADMISSION_DENIAL, ignoreFailure, type Session } from '../session.ts';
import { findWarning } from './events.ts';
import { getName, listPodNames, type Pod, type StatefulSet } from './resources.ts';

const TIMEOUT_MS = 10_000;

/** The messages of the admission plugin LimitRanger, which do not name the LimitRange. */
export const LIMIT_RANGE = /(imum \S+ usage|limit to request ratio) per (Container|Pod)/;

const violatesPolicy = (cause: string) =>
  ADMISSION_DENIAL.test(cause) || cause.includes('violates PodSecurity');

/** A quota can get room again, and a webhook can come back. */
export function isPermanentRejection(cause: string): boolean {
  return LIMIT_RANGE.test(cause) || violatesPolicy(cause);
}

/** `value` is the chart value that sets the pod's resources, if there is one. */
export function adviseOnLimitRange(value: string | undefined): string {
  return value === undefined
    ? "Ask for an exception from the namespace's LimitRange."
    : `Make the requests and limits meet the namespace's LimitRange. In the chart, set ${value}; see docs/install.md#quotas-and-admission-policies`;
}

/** Returns the cause, and then the way out. */
export function explainRejection(message: string, value: string | undefined): string[] {
  const cause = escapeControlChars(message.replace(/^.*Error creating: /, ''));
  if (LIMIT_RANGE.test(cause)) return [cause, adviseOnLimitRange(value)];
  if (violatesPolicy(cause))
    return [
      cause,
      'Meet that policy, or ask for an exception; see docs/install.md#quotas-and-admission-policies',
    ];
  return cause.includes('exceeded quota') ? [cause, 'Make room for this pod in the ResourceQuota.'] : [cause];
}

/** Returns why one of the StatefulSets cannot create a pod, or no lines. */
export async function explainMissingPod(
  session: Session,
  sets: readonly StatefulSet[],
  pods: readonly Pod[],
): Promise<string[]> {
  for (const set of sets) {
    const missing = listPodNames(set).find((name) => !pods.some((pod) => getName(pod) === name));
    const warning = missing && (await findWarning(session, getName(set)));
    if (warning?.includes(`${missing} `))
      return explainRejection(
        warning,
        getName(set).endsWith('-observer') ? 'observers.resources' : 'resources',
      );
  }
  return [];
}

/** Returns the lines for `status` about a backup or restore Job that cannot create its pod. `pods` are those of the whole namespace. */
export async function describeRejectedBackup(
  { cluster }: Session,
  statefulSet: string,
  pods: readonly Pod[],
): Promise<string[]> {
  const result = await cluster
    .get(['events'], { fieldSelector: 'reason=FailedCreate', timeoutMs: TIMEOUT_MS })
    .catch(ignoreFailure);
  const events = (result?.events ?? []).filter(
    ({ reason, involvedObject: { name } }) =>
      reason === 'FailedCreate' &&
      ['backup', 'bind', 'restore'].some((action) => name.startsWith(`${statefulSet}-${action}`)) &&
      !pods.some(({ metadata }) => metadata.ownerReferences.some((owner) => owner.name === name)),
  );
  if (events.length === 0) return [];
  // The events outlive their Job.
  const listed = await cluster.get(['jobs'], { timeoutMs: TIMEOUT_MS }).catch(ignoreFailure);
  const unfinished = listed?.jobs.filter(({ status }) => status.conditions.length === 0).map(getName);
  const event = events.findLast(({ involvedObject }) => unfinished?.includes(involvedObject.name));
  if (event === undefined) return [];
  return [
    `The Job ${event.involvedObject.name} cannot create its pod:`,
    ...explainRejection(event.message, 'backup.resources').map((line) => `  ${line}`),
    '  A Job keeps its pod template, so delete it if it remains after you have changed the template.',
  ];
}
