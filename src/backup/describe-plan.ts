/** The text with which `kubectl zk restore` announces what it will do, and reports what it has done. */

import { formatSize, pluralize } from '../util/units.ts';
import { getMemberPodName, type RestorePlanInput, type RestorePlanResult } from './restore-plan.ts';
import type { MemberReport, RestorePlan } from './restore-protocol.ts';
import { explainStaleCopy } from './undo-plan.ts';

export interface PlanDescription {
  readonly lines: readonly string[];
  /** The writes that the restore discards, if any. */
  readonly loss?: string | undefined;
  /** Printed before the members switch. */
  readonly switching: string;
  /** Printed after a success. */
  readonly outcome: string;
  /** The flags of `kubectl zk restore` that the plugin then offers for the old data. */
  readonly offers: readonly ('undo' | 'delete-quarantine')[];
}

/** `restorePoint` is the time and the zxid of the restored state. */
export function describeRestore(
  { plan, pending, isResumed, hasServed }: RestorePlanResult,
  { manifest, contents }: RestorePlanInput['archive'],
  restorePoint: string,
  reports: readonly MemberReport[],
): PlanDescription {
  const size = formatSize(manifest.files.reduce((sum, { bytes }) => sum + bytes, 0));
  const pods = plan.pods.map(({ pod }) => pod);
  const participants = reports.filter(({ pod }) => pods.includes(pod));
  const hasOldData = participants.some(
    ({ pod, hasData, quarantines }) => (hasData && pending.includes(pod)) || quarantines.length > 0,
  );
  const isRecovery = plan.recoveredZxid !== undefined;
  const staleReason = plan.source === undefined ? undefined : explainStaleCopy(participants, plan.source);
  const staleWarning =
    staleReason && `acknowledged writes after ${manifest.last.time}, because ${staleReason}`;
  const loss = hasServed ? undefined : describeLoss(plan, manifest, staleWarning);
  const source =
    plan.source === undefined
      ? `${isRecovery ? 'data' : 'backup'} of ${manifest.member}`
      : `quarantined data ${plan.source}`;
  const lines = [
    isResumed ? 'Plan: complete an interrupted restore' : 'Plan: replace all data of the ensemble',
    `  Source:    ${source}, ${size}${manifest.isPartial ? ', which ends before the data of that member did' : ''}`,
    ...(manifest.mark ? [`  Warning:   this data is known to be wrong (${manifest.mark.detail})`] : []),
    `  State:     ${restorePoint}${hasServed ? ', and the writes since the interrupted restore' : ''}`,
    // The plan of a recovery has already said what may be lost.
    ...(loss === undefined || isRecovery ? [] : [`  Lost:      ${loss}`]),
    `  Members:   ${pods.join(', ')}`,
    ...formatPods(
      'Switched:  ',
      pods.filter((pod) => !pending.includes(pod)),
    ),
    ...describeOtherMembers(plan, reports, ' (will sync from the others when it returns)'),
    hasServed
      ? '  Sessions:  stay open, because the restored data has already served'
      : `  Sessions:  all expire (${pluralize(contents.sessions.size, 'session')} in the source)`,
    ...(hasOldData ? ['  Old data:  stays in quarantine on each volume'] : []),
  ];
  const outcome = [
    hasServed
      ? 'The interrupted restore had already taken effect, so nothing was replaced, and the writes since then are kept.'
      : 'Restore complete.',
    hasServed && plan.source === undefined && !isRecovery && 'To discard them, run this command again.',
    staleWarning && `The data may lack ${staleWarning}.`,
    isRecovery && `The ensemble has the data of ${manifest.member}.`,
    hasOldData && 'The old data is in quarantine.',
  ];
  const remainingSwitch =
    pending.length === 0 ? 'Every member has already switched' : `Switching ${pending.join(', ')}`;
  return {
    lines,
    loss,
    switching:
      hasServed || pending.length === 0
        ? remainingSwitch
        : 'Switching: every member restarts with the restored data',
    outcome: outcome.filter(Boolean).join(' '),
    // Undoing a recovery would restore the same data again, and only discard the writes since then.
    offers: isRecovery ? ['delete-quarantine'] : hasOldData ? ['undo', 'delete-quarantine'] : [],
  };
}

function describeLoss(
  { source, recoveredZxid, atMs }: RestorePlan,
  { member, last }: RestorePlanInput['archive']['manifest'],
  staleWarning: string | undefined,
): string {
  if (recoveredZxid !== undefined) return `any write after ${last.time} that ${member} had not received`;
  if (source === undefined || atMs !== undefined)
    return `every write after ${atMs === undefined ? last.time : new Date(atMs).toISOString()}`;
  return `every write since the restore that is undone${staleWarning ? `, and possibly ${staleWarning}` : ''}`;
}

/** `pending` are the pods that return to their previous data. */
export function describeCancellation(
  plan: RestorePlan,
  pending: readonly string[],
  reports: readonly MemberReport[],
): PlanDescription {
  const isCanceled = pending.length === 0;
  return {
    lines: [
      isCanceled
        ? 'Plan: nothing to undo, because the last restore is already canceled'
        : 'Plan: cancel an interrupted restore, whose data has never served',
      '  State:     the data that the ensemble served last, with every acknowledged write',
      ...formatPods('Return:    ', pending, ' (to the data from before the restore)'),
      ...describeOtherMembers(plan, reports, ' (if it has switched, run --undo again when it returns)'),
    ],
    switching: isCanceled ? 'No member has to switch' : `Switching ${pending.join(', ')} back`,
    outcome: `${isCanceled ? 'The last restore was already canceled, so nothing was replaced. To undo an earlier one, add --source=POD/QUARANTINE.' : 'Restore canceled.'} The ensemble serves its own data, and no write was lost.`,
    offers: [],
  };
}

function describeOtherMembers(plan: RestorePlan, reports: readonly MemberReport[], excludedNote: string) {
  const takesPart = ({ id }: { readonly id: number }) => plan.pods.some((pod) => pod.id === id);
  const excluded = plan.members.filter((member) => !takesPart(member)).map(getMemberPodName);
  const podsOnHold = reports.filter((report) => report.isOnHold && takesPart(report)).map(({ pod }) => pod);
  return [
    ...formatPods('Excluded:  ', excluded, excludedNote),
    ...formatPods('On hold:   ', podsOnHold, ' (will be released)'),
  ];
}

function formatPods(label: string, pods: readonly string[], note = ''): string[] {
  return pods.length === 0 ? [] : [`  ${label}${pods.join(', ')}${note}`];
}
