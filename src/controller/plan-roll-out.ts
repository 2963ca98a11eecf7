/** Chooses the next step of a rollout. The members themselves choose which pod to replace, and when. */
import { listPodsForRemoval, listVoters, type Membership } from '../operations/cluster/membership.ts';
import { isOutdated } from '../operations/cluster/outdated-pods.ts';
import { getName, listPodNames, type Pod, type StatefulSet } from '../operations/cluster/resources.ts';
import { formatCommand } from '../operations/session.ts';
import { describeSkippedStage } from '../operations/upgrade-status/ca-steps.ts';
import { formatResumeCommand } from '../operations/upgrade-status/pause.ts';
import { getObserverSetName, type Release } from '../operations/upgrade-status/release.ts';
import { countQuorum } from '../quorum/count-quorum.ts';

/** An election can keep the members from confirming the membership for a moment. */
const MAX_CONFIRMATIONS = 10;

export interface Observation {
  readonly release: Release;
  readonly hasRunningPods: boolean;
  /** Undefined if no member answers. */
  readonly membership: (Membership & { readonly isStatic: boolean }) | undefined;
}

export interface RollOutInput extends Observation {
  /** The steps that this rollout has completed, oldest first. */
  readonly history: readonly RollOutStep[];
  /** True until the first pod has had enough time to be created. */
  readonly mayWaitForPods: boolean;
  /** Leaves a member alone that has left the ensemble but still has its pod, because `kubectl zk scale` may be at work. */
  readonly keepsRemovedMembers: boolean;
  /** The steps of the private CAs that were last rolled out, if they are known. */
  readonly acceptedCaSteps?: string | undefined;
  /** For the commands in messages. */
  readonly targetFlags: string;
}

/** Replaces the outdated pods, if there are any, and waits until all members have rejoined. */
export interface ReplaceStep {
  readonly kind: 'replace';
  /** Identifies the pod templates. */
  readonly revisions: string;
  /** The pods on hold, which are accepted only if no pod has to be replaced. */
  readonly held: readonly string[];
  /** True if the ensemble is too small to keep its quorum during a restart. */
  readonly withoutQuorum: boolean;
}

/** `fail` and `paused` end the attempt. After `unanswered`, the state of the ensemble is unknown, so the attempt is repeated. */
export type RollOutStep =
  | { readonly kind: 'done' | 'fail' | 'paused' | 'unanswered'; readonly message: string }
  | { readonly kind: 'wait-for-pods' | 'wait-for-members' }
  | {
      readonly kind: 'remove-members';
      readonly group: string;
      readonly replicas: number;
      readonly hasStaticList: boolean;
      /** The pods in which the command may run. */
      readonly through: readonly Pod[];
    }
  | { readonly kind: 'rejoin'; readonly pods: readonly Pod[] }
  | ReplaceStep;

export function planRollOut(input: RollOutInput): RollOutStep {
  const { release, membership, history } = input;
  const name = getName(release.voters);
  if (release.voters.spec.replicas === 0) return { kind: 'done', message: `${name} has no pods` };
  // In a new release, a rollout can start before the StatefulSet has a pod.
  if (release.ensemble.pods.length === 0 && input.mayWaitForPods) return { kind: 'wait-for-pods' };

  const repair = planRepair(input);
  const [pausedSet] = release.pausedSets;
  if (pausedSet !== undefined && (repair !== undefined || findOutdatedPod(release) !== undefined))
    return {
      kind: 'paused',
      message: `the rollout is paused. To resume it, run: ${formatResumeCommand(input, pausedSet)}`,
    };
  const obstacle = findObstacle(input);
  if (obstacle !== undefined) return { kind: 'fail', message: obstacle };
  if (repair !== undefined) return repair;

  const held = listPods(input, ({ isOnHold }) => isOnHold);
  const replace: ReplaceStep = {
    kind: 'replace',
    revisions: describeRevisions(release),
    held,
    withoutQuorum: membership !== undefined && held.length === 0 && isTooSmall(membership, release.voters),
  };
  const passes = history.filter(
    (step): step is ReplaceStep => step.kind === 'replace' && step.revisions === replace.revisions,
  );
  if (passes.length > 0) return confirmRollOut(input, passes, replace);
  // Only the members can tell whether the ensemble is too small to keep its quorum.
  const waits = history.filter(({ kind }) => kind === 'wait-for-members').length;
  if (membership === undefined && input.hasRunningPods && waits < MAX_CONFIRMATIONS)
    return { kind: 'wait-for-members' };
  return replace;
}

/** Decides how to go on once the pods have been replaced. `passes` are the earlier steps that had the same templates as `replace`. */
function confirmRollOut(
  input: RollOutInput,
  passes: readonly ReplaceStep[],
  replace: ReplaceStep,
): RollOutStep {
  const { release, membership, history } = input;
  const outdated = findOutdatedPod(release);
  if (outdated !== undefined)
    return { kind: 'fail', message: `${getName(outdated)} still has an earlier pod template` };
  const { held } = replace;
  // The last pass has not waited for a member that was released meanwhile.
  const isReleased = passes.at(-1)?.held.some((pod) => !held.includes(pod));
  // A member whose pod has just been deleted, so that it joins again, no longer reports that it was removed.
  const isRejoining =
    history.at(-1)?.kind === 'rejoin' || listPods(input, ({ removed }) => removed).length > 0;
  if (membership?.hasQuorum && !isRejoining && !isReleased) {
    const holdNote = held.length === 0 ? '' : `; still on hold: ${held.join(', ')}`;
    return {
      kind: 'done',
      message: `every member has the current pod template, and is in the ensemble${holdNote}`,
    };
  }
  if (passes.length < MAX_CONFIRMATIONS)
    return history.at(-1)?.kind === 'replace' ? { kind: 'wait-for-members' } : replace;
  return {
    kind: membership === undefined ? 'unanswered' : 'fail',
    message: `no member confirms that the ensemble has a quorum and the right members. For details, run: ${formatCommand(input, `kubectl zk status ${getName(release.voters)}`)}`,
  };
}

/** Returns what only the operator can resolve. */
function findObstacle(input: RollOutInput): string | undefined {
  const { release, membership } = input;
  const skippedStage = describeSkippedStage(release, input.acceptedCaSteps);
  if (skippedStage !== undefined) return skippedStage;
  const [held] = listPods(input, ({ isOnHold }) => isOnHold);
  if (held !== undefined && (!membership?.hasQuorum || findOutdatedPod(release) !== undefined))
    return `${held} is on hold. To release it, run: ${formatCommand(input, `kubectl zk release ${held}`)}`;
  const removed = listPods(input, (member) => member.removed);
  const shrinking = release.sets.find((set) => listPodNames(set).some((pod) => removed.includes(pod)));
  if (!input.keepsRemovedMembers || shrinking === undefined) return undefined;
  return `a scale-down is incomplete, and has removed ${removed.join(', ')} from the ensemble. Complete it, or undo it with: ${formatCommand(input, `kubectl zk scale ${shrinking.spec.replicas} ${getName(shrinking)}`)}`;
}

/** Makes the membership match the StatefulSets, which it may not after an upgrade that was cut short. */
function planRepair(input: RollOutInput): RollOutStep | undefined {
  const { release, membership, history } = input;
  if (membership === undefined || membership.isStatic || !membership.hasQuorum) return undefined;
  const { members } = membership;
  // The members can take a moment to report a repair, so each is tried only once in a pass.
  const recent = history.slice(history.findLastIndex(({ kind }) => kind === 'replace') + 1);
  const name = getName(release.voters);
  const wanted = listWantedPods(release);
  const group = [name, getObserverSetName(name)]
    .filter((set) => !recent.some((step) => step.kind === 'remove-members' && step.group === set))
    .find((set) =>
      members.some((member) => member.set === set && member.role && !wanted.includes(member.pod)),
    );
  if (group !== undefined)
    return {
      kind: 'remove-members',
      group,
      replicas: release.sets.find((set) => getName(set) === group)?.spec.replicas ?? 0,
      hasStaticList: members.some(({ hasStaticList }) => hasStaticList),
      through: listPodsForRemoval(release.ensemble.pods, listWantedMembers(input)),
    };
  const removed = listPods(input, (member) => member.removed);
  const pods = release.ensemble.pods.filter((pod) => removed.includes(getName(pod)));
  if (pods.length === 0 || recent.some(({ kind }) => kind === 'rejoin')) return undefined;
  return { kind: 'rejoin', pods };
}

/** Identifies the current pod templates. */
export function describeRevisions({ sets }: Release): string {
  return sets.map(({ status }) => status.updateRevision).join(' ');
}

function findOutdatedPod({ ensemble, sets }: Release): Pod | undefined {
  return ensemble.pods.find((pod) => isOutdated(pod, sets));
}

function listWantedPods({ sets }: Release): string[] {
  return sets.flatMap((set) => listPodNames(set));
}

/** Returns the pods of the matching members, except those that a scale-down is deleting. */
function listPods(
  observation: Observation,
  matches: (member: Membership['members'][number]) => boolean,
): string[] {
  return listWantedMembers(observation)
    .filter(matches)
    .map(({ pod }) => pod);
}

function listWantedMembers({ release, membership }: Observation): Membership['members'] {
  const wanted = listWantedPods(release);
  return (membership?.members ?? []).filter(({ pod }) => wanted.includes(pod));
}

/** Checks whether the ensemble has too few voters to keep its quorum while their pods are replaced. */
function isTooSmall(membership: NonNullable<Observation['membership']>, voterSet: StatefulSet): boolean {
  const listedCount = listVoters(membership).length;
  const externalCount = listVoters(membership).filter(({ set }) => set !== getName(voterSet)).length;
  const runningCount = externalCount + voterSet.spec.replicas;
  if (!membership.isStatic) return needsEveryPod(runningCount, runningCount);
  // Until every pod is replaced, an old static list still counts a voter that was scaled away, and not one that was added.
  const hasOldListOfTwo = listedCount === 2;
  return hasOldListOfTwo || needsEveryPod(runningCount, Math.max(listedCount, runningCount));
}

/** Checks whether a restart costs the quorum even while all pods are healthy. The planner accepts that for a single pod. */
function needsEveryPod(podCount: number, voterCount: number): boolean {
  const ids = Array.from({ length: voterCount }, (_, id) => id);
  const healthy = ids.slice(0, podCount).map((id) => ({ member: { id, host: '' }, mode: 'follower' }));
  return podCount > 1 && countQuorum(ids, healthy).margin < 1;
}
