/** The Job that replaces the outdated pods after the StatefulSets have changed. It keeps no state, so it can be run again at any time. */
import { countQuorum } from '../../quorum/count-quorum.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { restart } from '../commands/restart.ts';
import { isStaticMembership, removeMembers } from '../commands/scale.ts';
import { listVoters, type Membership, queryMembership } from '../membership.ts';
import { isOutdated } from '../outdated-pods.ts';
import { getName, listPodNames, type StatefulSet } from '../resources.ts';
import { addOutcome, formatCommand, InterruptedError, type Session } from '../session.ts';
import { getObserverSetName, loadRelease, QUERY_TIMEOUT_MS, type Release } from './release.ts';
import { watchForStuckPods } from './stuck-pods.ts';

/** An election can keep the members from confirming the membership for a moment. */
const MAX_CONFIRMATIONS = 10;
const RETRY_DELAY_MS = 3_000;
/** Members may be starting or leaving as the Job begins, and their nodes may be busy. */
const PATIENCE_MS = 120_000;
/** The planner offers flags of `kubectl zk restart`, which an upgrade does not have. */
const FLAG_ADVICE = /(, or (accept an outage|skip it|skip the pod) with|;) --without[^\n;]*/g;

/** Returns once every member has the current pod template, and has rejoined unless it is on hold. */
export async function rollOut(session: Session, name: string, timeoutMs: number): Promise<void> {
  const load = async () => {
    const release = await loadRelease(session, name);
    if (release === undefined) throw new CliError(ExitCode.noAnswer, `there is no StatefulSet ${name}`);
    return release;
  };
  try {
    let release = await load();
    if (release.voters.spec.replicas === 0) return session.print(`${name} has no pods`);
    const watchingSession = watchForStuckPods(session, name);
    // In a new release, this Job can start before the StatefulSet has a pod.
    for (
      const deadlineMs = session.now() + timeoutMs;
      release.ensemble.pods.length === 0 && session.now() < deadlineMs;
      release = await load()
    )
      await watchingSession.sleep(RETRY_DELAY_MS);
    let { withoutQuorum, held } = await reconcileMembers(session, release, timeoutMs);
    for (let attempts = 0; ; ) {
      const initialSets = release.sets;
      // `restart` replaces each pod only once. If a second upgrade changes the template, it has to start over, or the leader
      // would go before followers that are outdated again, and cause an extra election.
      let hasNewTemplate = false;
      const detectNewTemplate = (sets: readonly StatefulSet[]) => {
        hasNewTemplate ||= initialSets.some((set) => hasOtherRevision(set, sets));
        return hasNewTemplate;
      };
      await restart(watchingSession, name, {
        shouldEnd: detectNewTemplate,
        outdated: true,
        without: held,
        timeout: timeoutMs,
        patienceMs: PATIENCE_MS,
        ...(withoutQuorum && { withoutQuorum }),
      });
      release = await load();
      detectNewTemplate(release.sets);
      const outdated = release.ensemble.pods.find((pod) => isOutdated(pod, release.sets));
      if (outdated !== undefined && !hasNewTemplate)
        throw new CliError(ExitCode.noAnswer, `${getName(outdated)} still has an earlier pod template`);
      const members = await reconcileMembers(session, release, timeoutMs);
      // `restart` has not waited for a member that was released meanwhile.
      const isReleased = held.some((pod) => !members.held.includes(pod));
      ({ withoutQuorum, held } = members);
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
    const holdNote = held.length === 0 ? '' : `; still on hold: ${held.join(', ')}`;
    session.print(`every member has the current pod template, and is in the ensemble${holdNote}`);
  } catch (error) {
    if (error instanceof InterruptedError) throw error;
    if (error instanceof CliError) error.message = error.message.replaceAll(FLAG_ADVICE, '');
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
async function reconcileMembers(session: Session, { ensemble, voters, sets }: Release, timeoutMs: number) {
  const membership = await queryMembership(session, ensemble, QUERY_TIMEOUT_MS);
  if (membership === undefined) return { isConfirmed: false, withoutQuorum: false, held: [] };
  const { members } = membership;
  const name = getName(voters);
  const pods = sets.flatMap((set) => listPodNames(set));
  const held = members.filter(({ pod, isOnHold }) => isOnHold && pods.includes(pod)).map(({ pod }) => pod);
  const needsEveryMember = !membership.hasQuorum || ensemble.pods.some((pod) => isOutdated(pod, sets));
  if (held.length > 0 && needsEveryMember)
    throw new CliError(
      ExitCode.noAnswer,
      `${held[0]} is on hold. To release it, run: ${formatCommand(session, `kubectl zk release ${held[0]}`)}`,
    );

  const isStatic = await isStaticMembership(session, membership);
  const removed = members.filter(({ pod, removed }) => removed && pods.includes(pod)).map(({ pod }) => pod);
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
