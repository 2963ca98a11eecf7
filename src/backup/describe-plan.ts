/** The text with which `kubectl zk restore` announces what it will do, and reports what it has done. */
import { formatSize, pluralize } from '../util/units.ts';
import {
  getMemberPodName,
  type MemberReport,
  type RestorePlan,
  type RestorePlanInput,
  type RestorePlanResult,
} from './restore-plan.ts';

export interface PlanDescription {
  readonly lines: readonly string[];
  /** Printed before the members switch. */
  readonly switching: string;
  /** Printed after a success. */
  readonly outcome: string;
}

const UNDO_HINT =
  'The old data is in quarantine: kubectl zk restore --undo brings it back, and --delete-quarantine deletes it.';

/** `restorePoint` is the time and the zxid of the restored state. */
export function describeRestore(
  { plan, pending, isResumed, hasServed }: RestorePlanResult,
  { manifest, contents }: RestorePlanInput['archive'],
  restorePoint: string,
  reports: readonly MemberReport[],
): PlanDescription {
  const size = formatSize(manifest.files.reduce((sum, { bytes }) => sum + bytes, 0));
  const pods = plan.pods.map(({ pod }) => pod);
  const lines = [
    isResumed ? 'Plan: complete an interrupted restore' : 'Plan: replace all data of the ensemble',
    `  Source:    ${plan.source === undefined ? `backup of ${manifest.member}` : `quarantined data ${plan.source}`}, ${size}`,
    `  State:     ${restorePoint}${hasServed ? ', and the writes since the interrupted restore' : ''}`,
    `  Members:   ${pods.join(', ')}`,
    ...formatPods(
      'Switched:  ',
      pods.filter((pod) => !pending.includes(pod)),
    ),
    ...describeOtherMembers(plan, reports, ' (will sync from the others when it returns)'),
    hasServed
      ? '  Sessions:  stay open, because the restored data has already served'
      : `  Sessions:  all expire (${pluralize(contents.sessions.size, 'session')} in the source)`,
    '  Old data:  stays in quarantine on each volume',
  ];
  const remainingSwitch =
    pending.length === 0 ? 'Every member has already switched' : `Switching ${pending.join(', ')}`;
  return {
    lines,
    switching:
      hasServed || pending.length === 0 ? remainingSwitch : 'Switching: the ensemble stops serving now',
    outcome: hasServed
      ? `The interrupted restore had already taken effect, so nothing was replaced, and the writes since then are kept. ${plan.source === undefined ? 'To discard them, run this command again. ' : ''}${UNDO_HINT}`
      : `Restore complete. ${UNDO_HINT}`,
  };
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
