/** Replaces the outdated pods after the StatefulSets have changed. It keeps no state, so it can be run again at any time. */
import { countQuorum } from '../../quorum/count-quorum.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { restart } from '../commands/restart.ts';
import { isStaticMembership, removeMembers } from '../commands/scale.ts';
import { listVoters, type Membership, queryMembership } from '../membership.ts';
import { isOutdated } from '../outdated-pods.ts';
import { getName, listPodNames, type StatefulSet } from '../resources.ts';
import { listRunningPods } from '../select-ensemble.ts';
import { addOutcome, formatCommand, InterruptedError, type Session } from '../session.ts';
import { getObserverSetName, loadRelease, QUERY_TIMEOUT_MS, type Release } from './release.ts';
import { assertTemplateMayWork, watchForStuckPods } from './stuck-pods.ts';

/** An election can keep the members from confirming the membership for a moment. */
const MAX_CONFIRMATIONS = 10;
const RETRY_DELAY_MS = 3_000;

interface RollOutOptions {
  /** Leaves a member alone that has left the ensemble but still has its pod, because `kubectl zk scale` may be at work. */
  readonly keepsRemovedMembers?: boolean;
}

/** Returns once every member has the current pod template, and has rejoined unless it is on hold. */
export async function rollOut(
  session: Session,
  name: string,
  timeoutMs: number,
  options: RollOutOptions = {},
): Promise<void> {
  const load = async () => {
    const release = await loadRelease(session, name);
    if (release === undefined) throw new CliError(ExitCode.noAnswer, `there is no StatefulSet ${name}`);
    return release;
  };
  try {
    let release = await load();
    if (release.voters.spec.replicas === 0) return session.print(`${name} has no pods`);
    const watchingSession = watchForStuckPods(session, name);
    // In a new release, this can start before the StatefulSet has a pod.
    for (
      const deadlineMs = session.now() + timeoutMs;
      release.ensemble.pods.length === 0 && session.now() < deadlineMs;
      release = await load()
    )
      await watchingSession.sleep(RETRY_DELAY_MS);
    const reconcile = () => reconcileMembers(session, release, timeoutMs, options);
    let members = await reconcile();
    // Only the members can tell whether the ensemble is too small to keep its quorum.
    for (let attempts = 1; !members.hasAnswer && attempts < MAX_CONFIRMATIONS; attempts += 1) {
      if (listRunningPods(session, release.ensemble).length === 0) break;
      await session.sleep(RETRY_DELAY_MS);
      release = await load();
      members = await reconcile();
    }
    for (let attempts = 0; ; ) {
      const { withoutQuorum, held } = members;
      const initialSets = release.sets;
      // `restart` replaces each pod only once. If a second upgrade changes the template, it has to start over, or the leader
      // would go before followers that are outdated again, and cause an extra election.
      let hasNewTemplate = false;
      const detectNewTemplate = (sets: readonly StatefulSet[]) => {
        hasNewTemplate ||= initialSets.some((set) => hasOtherRevision(set, sets));
        return hasNewTemplate;
      };
      await restart(watchingSession, name, {
        shouldEnd(pod, resources) {
          if (detectNewTemplate(resources.statefulsets)) return true;
          assertTemplateMayWork(session, name, pod, resources);
          return false;
        },
        outdated: true,
        without: held,
        timeout: timeoutMs,
        isUnattended: true,
        ...(withoutQuorum && { withoutQuorum }),
      });
      release = await load();
      detectNewTemplate(release.sets);
      const outdated = release.ensemble.pods.find((pod) => isOutdated(pod, release.sets));
      if (outdated !== undefined && !hasNewTemplate)
        throw new CliError(ExitCode.noAnswer, `${getName(outdated)} still has an earlier pod template`);
      members = await reconcile();
      // `restart` has not waited for a member that was released meanwhile.
      const isReleased = held.some((pod) => !members.held.includes(pod));
      if (hasNewTemplate) continue;
      if (members.isConfirmed && !isReleased) break;
      attempts += 1;
      if (attempts === MAX_CONFIRMATIONS)
        throw new CliError(
          ExitCode.noAnswer,
          `no member confirms that the ensemble has a quorum and the right members. For details, run: ${formatCommand(session, `kubectl zk status ${name}`)}`,
        );
      await session.sleep(RETRY_DELAY_MS);
    }
    const holdNote = members.held.length === 0 ? '' : `; still on hold: ${members.held.join(', ')}`;
    session.print(`every member has the current pod template, and is in the ensemble${holdNote}`);
  } catch (error) {
    if (error instanceof InterruptedError) throw error;
    throw addOutcome(
      error,
      'The upgrade is not complete. Correct the cause and repeat it with all of its values, or roll it back.',
    );
  }
}

function hasOtherRevision(set: StatefulSet, currentSets: readonly StatefulSet[]): boolean {
  const current = currentSets.find((candidate) => getName(candidate) === getName(set));
  return current?.status.updateRevision !== set.status.updateRevision;
}

/**
 * Makes the membership match the StatefulSets, which it may not after an upgrade that was cut short. `isConfirmed` is true if
 * it now does, and `withoutQuorum` if the ensemble is too small to keep its quorum during a restart. `held` has the
 * pods on hold, which are accepted only if no pod has to be replaced.
 */
async function reconcileMembers(
  session: Session,
  release: Release,
  timeoutMs: number,
  { keepsRemovedMembers }: RollOutOptions,
) {
  const { ensemble } = release;
  const membership = await queryMembership(session, ensemble, QUERY_TIMEOUT_MS);
  if (membership === undefined)
    return { hasAnswer: false, isConfirmed: false, withoutQuorum: false, held: [] };
  const { members } = membership;
  const isStatic = await isStaticMembership(session, membership);
  // Read after the members, so that one that has just joined is not taken for a member without a pod.
  const { voters, sets } = (await loadRelease(session, getName(release.voters))) ?? release;
  const name = getName(voters);
  const pods = sets.flatMap((set) => listPodNames(set));
  const held = members.filter(({ pod, isOnHold }) => isOnHold && pods.includes(pod)).map(({ pod }) => pod);
  const needsEveryMember = !membership.hasQuorum || ensemble.pods.some((pod) => isOutdated(pod, sets));
  if (held.length > 0 && needsEveryMember)
    throw new CliError(
      ExitCode.noAnswer,
      `${held[0]} is on hold. To release it, run: ${formatCommand(session, `kubectl zk release ${held[0]}`)}`,
    );

  const removed = members.filter(({ pod, removed }) => removed && pods.includes(pod)).map(({ pod }) => pod);
  const shrinking = sets.find((set) => listPodNames(set).some((pod) => removed.includes(pod)));
  if (keepsRemovedMembers && shrinking !== undefined)
    throw new CliError(
      ExitCode.noAnswer,
      `a scale-down is incomplete, and has removed ${removed.join(', ')} from the ensemble. Complete it, or undo it with: ${formatCommand(session, `kubectl zk scale ${shrinking.spec.replicas} ${getName(shrinking)}`)}`,
    );
  if (!isStatic && membership.hasQuorum) {
    for (const group of [name, getObserverSetName(name)]) {
      const hasMemberWithoutPod = members.some(
        ({ set, role, pod }) => set === group && role && !pods.includes(pod),
      );
      if (!hasMemberWithoutPod) continue;
      const replicas = sets.find((set) => getName(set) === group)?.spec.replicas ?? 0;
      await removeMembers(
        session,
        ensemble,
        group,
        replicas,
        // Members with a static list first restart one at a time.
        { wait: true, ...(members.some(({ hasStaticList }) => hasStaticList) && { timeout: timeoutMs }) },
        `${group} still has members without a pod`,
      );
    }
    if (removed.length > 0) {
      session.print(`restarting ${removed.join(', ')}, so that they join again`);
      await session.cluster.delete('pods', removed);
    }
  }

  return {
    hasAnswer: true,
    isConfirmed: membership.hasQuorum && removed.length === 0,
    withoutQuorum: held.length === 0 && isTooSmall(membership, voters, isStatic),
    held,
  };
}

/** Checks whether the ensemble has too few voters to keep its quorum while their pods are replaced. */
function isTooSmall(membership: Membership, voterSet: StatefulSet, isStatic: boolean): boolean {
  const listedCount = listVoters(membership).length;
  const externalCount = listVoters(membership).filter(({ set }) => set !== getName(voterSet)).length;
  const runningCount = externalCount + voterSet.spec.replicas;
  if (!isStatic) return needsEveryPod(runningCount, runningCount);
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
