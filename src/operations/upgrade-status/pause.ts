/** The annotation with which an operator stops managed upgrades from changing the ensemble. */
import type { StatefulSet } from '../cluster/resources.ts';
import { formatCommand, type Session } from '../session.ts';

export const PAUSE_ANNOTATION = 'zk-entrypoint/rollout-paused';

/** Any value but `false` counts, so that a typo during an incident does not let the rollout go on. */
export function isPaused({ metadata }: StatefulSet): boolean {
  return (metadata.annotations[PAUSE_ANNOTATION] ?? 'false').toLowerCase() !== 'false';
}

export function formatResumeCommand(target: Pick<Session, 'targetFlags'>, statefulSet: string): string {
  return formatCommand(target, `kubectl annotate statefulset ${statefulSet} ${PAUSE_ANNOTATION}-`);
}
