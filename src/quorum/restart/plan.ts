import { pluralize } from '../../util/units.ts';
import { discountLesserCopies } from '../copies.ts';
import {
  countQuorumWithout,
  explainMissingVote,
  findLeastTolerantQuorum,
  formatQuorum,
} from '../count-quorum.ts';
import { isPeerServing, type Peer } from '../peer.ts';
import type { ListedPod, ListedStatefulSet, PodListing } from './pod-listing.ts';

const LOST_QUORUM_MS = 60_000;

export interface RestartInput {
  readonly listing: PodListing;
  /** The StatefulSets that the user selected. The observers of the same ensemble are restarted too. */
  readonly statefulSets: readonly string[];
  /** Set if only this pod is to be restarted. */
  readonly onlyPod?: string | undefined;
  /** The pods to skip (--without). */
  readonly skippedPods: readonly string[];
  readonly outdatedOnly: boolean;
  readonly withoutQuorum: boolean;
  readonly voters: readonly number[];
  /** The status of each member. `member.host` is the name of its pod, if it has one in the listing. */
  readonly peers: readonly Peer[];
  /** The pods that answered as members of another ensemble. */
  readonly foreignPods: readonly string[];
  /** True if `kubectl zk restore` is at work in the member that makes this plan. */
  readonly isRestoring?: boolean;
  readonly nowMs: number;
}

/**
 * The next action of `kubectl zk restart`. After `wait`, the kubectl plugin keeps asking for the next step
 * until its timeout. After `blocked`, it asks again only for a few seconds, which is enough for a leader
 * election, and then gives up.
 */
export type RestartStep =
  | { readonly kind: 'restart'; readonly pod: string; readonly remaining: number; readonly message: string }
  | { readonly kind: 'wait' | 'blocked' | 'refuse' | 'done'; readonly message: string };

/**
 * A pod to consider for the restart, with the status of its member. `pod` is undefined if the StatefulSet has
 * not created it yet.
 */
export interface RestartTarget {
  readonly name: string;
  readonly set: ListedStatefulSet;
  readonly pod: ListedPod | undefined;
  readonly peer: Peer | undefined;
}

/**
 * Chooses the next step of a rolling restart. To prevent an outage, a running member is restarted only after
 * the previous one has rejoined, and only if the other voters have quorum without it. The leader goes last,
 * so that there is only one election. The function keeps no state, so the order adapts when the leader
 * changes.
 */
export function planRestart(input: RestartInput): RestartStep {
  const allTargets = findTargets(input);
  const selectionError = validateSelection(input, allTargets);
  if (selectionError !== undefined) return { kind: 'refuse', message: selectionError };
  const unobservedTarget = allTargets.find(({ set }) => !set.isLatestSpecObserved);
  if (unobservedTarget !== undefined)
    return {
      kind: 'wait',
      message: `the StatefulSet controller has not seen the last change of ${unobservedTarget.set.name}`,
    };

  const { onlyPod, skippedPods, listing, voters, peers } = input;
  const targets = allTargets.filter(({ name }) => (onlyPod ?? name) === name && !skippedPods.includes(name));
  const pendingTargets = sortForRestart(
    targets.filter((target) => needsRestart(target, input)),
    voters,
  );
  const memberRefusal = pendingTargets.map((target) => explainRefusal(target, input)).find(Boolean);
  if (memberRefusal !== undefined) return { kind: 'refuse', message: memberRefusal };

  // A member discards its staged data if it restarts. A user may want that, but an upgrade can wait.
  if (input.isRestoring && listing.isUnattended && pendingTargets.length > 0)
    return { kind: 'wait', message: 'a restore is in progress' };

  const podsNotRejoined = targets
    .filter((target) => !pendingTargets.includes(target))
    .flatMap((target) => {
      const reason = explainNotRejoined(target, input);
      return reason === undefined ? [] : [{ name: target.name, message: `${target.name} ${reason}` }];
    });
  const [nextTarget] = pendingTargets;
  const createRestartStep = (target: RestartTarget, message: string): RestartStep =>
    blockDataLoss(target, input) ?? {
      kind: 'restart',
      pod: target.name,
      remaining: pendingTargets.length - 1,
      message,
    };

  // A pod that runs no ZooKeeper server does not vote, so it can be restarted without a quorum check. Its
  // restart normally still waits until the previously restarted pod has rejoined. That wait is skipped if no
  // member is serving, because the previous pod may need this pod to form a quorum.
  const hasPreviousRejoined = !podsNotRejoined.some(({ name }) => listing.deletedPodNames.includes(name));
  if (
    nextTarget !== undefined &&
    (hasNoServer(nextTarget) || isUpdateForLostQuorum(nextTarget, input)) &&
    (hasPreviousRejoined || !peers.some(isPeerServing))
  )
    return createRestartStep(nextTarget, describeRole(nextTarget, voters));
  if (podsNotRejoined[0] !== undefined) return { kind: 'wait', message: podsNotRejoined[0].message };
  if (nextTarget === undefined) return { kind: 'done', message: summarizeRestart(input) };

  const roleDescription = describeRole(nextTarget, voters);
  if (input.withoutQuorum) return createRestartStep(nextTarget, roleDescription);
  const id = nextTarget.peer?.member.id;
  if (id === undefined)
    return {
      kind: 'blocked',
      message: `cannot tell which member ${nextTarget.name} is: it does not report its id; see kubectl logs ${nextTarget.name}`,
    };
  if (voters.length === 1 && voters.includes(id))
    return createRestartStep(nextTarget, 'the only voter; clients are not served until it is back');
  const quorum = countQuorumWithout(id, voters, peers);
  if (quorum.margin >= 0) return createRestartStep(nextTarget, roleDescription);
  const remedy =
    quorum.unavailable.length === 0
      ? `this ensemble is too small to restart without an outage${offerFlag(input, '; add --without-quorum to accept the outage')}`
      : `bring the other members back first (kubectl zk status)${offerFlag(input, ', or accept an outage with --without-quorum')}`;
  return (
    blockDataLoss(nextTarget, input) ?? {
      kind: 'blocked',
      message: `the ensemble would have no quorum without ${nextTarget.name} (${formatQuorum(quorum)}); ${remedy}`,
    }
  );
}

/** Returns advice that names a flag of `kubectl zk restart`, unless the caller has no flags. */
function offerFlag({ listing }: RestartInput, advice: string): string {
  return listing.isUnattended ? '' : advice;
}

/** The supervisor knows which mounts hold its data. Only if it does not say, the plugin's guess applies. */
function losesData({ storage, ephemeralMounts }: ListedPod, peer: Peer | undefined): boolean {
  const dataMounts = peer?.status?.dataMounts;
  if (dataMounts === undefined || ephemeralMounts === undefined) return storage === 'ephemeral';
  return dataMounts.some((path) => path === '/' || ephemeralMounts.includes(encodeURI(path)));
}

/**
 * Keeps a pod whose data would be deleted with it, unless a quorum of the other voters has that data. --without-quorum does
 * not override this, because it accepts only an outage.
 */
function blockDataLoss(
  { name, pod, peer }: RestartTarget,
  { voters, peers }: RestartInput,
): RestartStep | undefined {
  if (pod === undefined || !losesData(pod, peer)) return undefined;
  if (peer?.status?.volume === 'empty' && !isPeerServing(peer)) return undefined;
  const quorum = countQuorumWithout(peer?.member.id ?? -1, voters, discountLesserCopies(peers, peer));
  if (quorum.margin >= 0) return undefined;
  const isTooSmall = peer !== undefined && isPeerServing(peer) && quorum.unavailable.length === 0;
  const remedy = isTooSmall
    ? 'stop the clients, take a backup (kubectl zk backup), delete the pod yourself, and then restore the backup'
    : 'bring the members back first (kubectl zk status), or delete the pod yourself to discard its data';
  return {
    kind: 'blocked',
    message: `${name} has no persistent volume, so a restart would delete its data, and no quorum of other voters has a copy; ${remedy}`,
  };
}

/** Returns the pods of the selected StatefulSets, and of the StatefulSets of their observers. */
export function findTargets({
  listing,
  statefulSets,
  peers,
  foreignPods,
}: Pick<RestartInput, 'listing' | 'statefulSets' | 'peers' | 'foreignPods'>): RestartTarget[] {
  const targets = listing.statefulSets.flatMap((set) => {
    const pods = listing.pods.filter(({ statefulSet }) => statefulSet === set.name);
    return [...new Set([...set.podNames, ...pods.map(({ name }) => name)])].map((name) => ({
      name,
      set,
      pod: pods.find((pod) => pod.name === name),
      peer: peers.find(({ member }) => member.host === name),
    }));
  });
  // The reported role is not enough to recognize observers. An observer that is down reports nothing, and
  // voters with a static server list do not list their observers. A pod therefore also counts as an observer
  // if its StatefulSet is named `NAME-observer`, as in the Helm chart. So does a pod that this restart has
  // already deleted.
  const isObserver = ({ name, set, peer }: RestartTarget) =>
    !foreignPods.includes(name) &&
    (peer?.member.role === 'observer' ||
      listing.deletedPodNames.includes(name) ||
      statefulSets.some((voterSet) => set.name === `${voterSet}-observer`));
  const observerSetNames = targets.filter(isObserver).map(({ set }) => set.name);
  return targets.filter(({ set }) => [...statefulSets, ...observerSetNames].includes(set.name));
}

/**
 * Returns an error message if the selected pods cannot be restarted, for example because a name is unknown.
 */
function validateSelection(input: RestartInput, targets: readonly RestartTarget[]): string | undefined {
  const { statefulSets, listing, skippedPods, onlyPod, foreignPods } = input;
  const unknownSet = statefulSets.find((name) => !listing.statefulSets.some((set) => set.name === name));
  if (unknownSet !== undefined) return `there is no StatefulSet ${unknownSet}`;
  const podNames = targets.map(({ name }) => name);
  const unknownPod = [...skippedPods, ...(onlyPod ? [onlyPod] : [])].find((name) => !podNames.includes(name));
  if (unknownPod !== undefined) return `${unknownPod} is not a pod of this ensemble (${podNames.join(', ')})`;
  const foreignPodName = podNames.find((name) => foreignPods.includes(name) && !skippedPods.includes(name));
  if (foreignPodName !== undefined)
    return `${foreignPodName} belongs to another ensemble; restart only one StatefulSet with kubectl zk restart STATEFULSET${offerFlag(input, `, or skip the pod with --without ${foreignPodName}`)}`;
  const targetInRollingUpdate = targets.find(
    (target) => target.set.isLatestSpecObserved && target.set.isRollingUpdate && isOutdated(target),
  );
  if (targetInRollingUpdate === undefined) return undefined;
  return `Kubernetes is rolling out an update of ${targetInRollingUpdate.set.name} and deletes pods automatically; wait for kubectl rollout status statefulset/${targetInRollingUpdate.set.name}, or set updateStrategy.type to OnDelete and run this command again`;
}

export function isOutdated({ name, set, pod }: RestartTarget): boolean {
  return pod !== undefined && set.updatedPodNames.includes(name) && pod.revision !== set.updateRevision;
}

function needsRestart(target: RestartTarget, { listing, outdatedOnly }: RestartInput): boolean {
  const { name, set, pod } = target;
  if (pod === undefined || pod.isTerminating || !set.podNames.includes(name)) return false;
  return listing.initialUids.has(pod.uid) && (!outdatedOnly || isOutdated(target));
}

/**
 * Sorts pods into restart order: pods that run no ZooKeeper server, other members that are down, observers,
 * followers, and finally the leader.
 */
function sortForRestart(targets: readonly RestartTarget[], voters: readonly number[]): RestartTarget[] {
  const getRestartRank = (target: RestartTarget) => {
    if (hasNoServer(target)) return 0;
    if (explainWhyDown(target, voters) !== undefined) return 1;
    return ['observer', 'follower', 'leader', 'standalone'].indexOf(target.peer?.mode ?? '') + 2;
  };
  // Pods of equal rank stay in ascending ordinal order, because with podManagementPolicy OrderedReady a pod
  // is recreated only after all lower ordinals are Ready.
  return targets.toSorted((a, b) => getRestartRank(a) - getRestartRank(b));
}

/**
 * Checks whether it is certain that the pod runs no ZooKeeper server. Being unreachable is not enough,
 * because an unreachable server may still vote.
 */
export function hasNoServer({ pod, peer }: RestartTarget): boolean {
  if (peer?.mode !== undefined || peer?.isElecting) return false;
  return peer?.status === undefined ? pod?.notRunningReason !== '' : peer.status.waiting;
}

/**
 * Checks whether an outdated member has been looking for a leader for far longer than an election takes, while no member
 * serves. There is no quorum to lose then, and the new template may be what brings it back.
 */
function isUpdateForLostQuorum(
  { pod, peer }: RestartTarget,
  { outdatedOnly, peers, nowMs }: RestartInput,
): boolean {
  // With an earlier plugin, blockDataLoss cannot protect the pod.
  if (pod?.storage === undefined) return false;
  const unreadyMs = nowMs - (pod.unreadySinceMs ?? nowMs);
  return (
    outdatedOnly && peer?.isElecting === true && unreadyMs >= LOST_QUORUM_MS && !peers.some(isPeerServing)
  );
}

/**
 * Explains why a member is not working as a voter or observer. Returns undefined if the member is working.
 */
export function explainWhyDown({ pod, peer }: RestartTarget, voters: readonly number[]): string | undefined {
  if (peer?.mode === undefined && pod?.notRunningReason) return `is not running (${pod.notRunningReason})`;
  if (peer === undefined) return 'does not answer';
  if (peer.mode === 'standalone' && voters.length === 1 && !peer.isStopping) return undefined;
  const shouldVote = voters.includes(peer.member.id) || peer.status?.joinsAs === 'participant';
  return shouldVote || !isPeerServing(peer) || peer.isStopping ? explainMissingVote(peer) : undefined;
}

/** Explains why a pod has not fully rejoined the ensemble yet, or returns undefined if it has. */
export function explainNotRejoined(
  target: RestartTarget,
  { voters, nowMs }: Pick<RestartInput, 'voters' | 'nowMs'>,
): string | undefined {
  const { name, set, pod } = target;
  if (pod === undefined) return 'has not been created yet';
  if (pod.isTerminating || !set.podNames.includes(name)) return 'is terminating';
  const downReason = explainWhyDown(target, voters);
  const { report, mode, noStatusReason } = target.peer ?? {};
  const activity = report?.zookeeper?.activity?.description;
  // A closed health port hints at a wrong setting only once the pod is Ready.
  const isPortClosed = mode === undefined && noStatusReason?.startsWith('does not listen');
  if (isPortClosed && pod.readySinceMs === undefined && !pod.notRunningReason) return 'is starting';
  if (downReason !== undefined) return activity && !mode ? `is not serving yet: ${activity}` : downReason;
  if (pod.readySinceMs === undefined) return 'is not Ready';
  const isWithinMinReady = set.minReadyMs > 0 && nowMs - pod.readySinceMs < set.minReadyMs;
  return isWithinMinReady ? 'has not been Ready for minReadySeconds' : undefined;
}

/**
 * Returns an error message if a member must not be restarted, because an operator has removed it or stopped
 * it with the `hold` command. Returns undefined otherwise.
 */
function explainRefusal({ name, peer }: RestartTarget, input: RestartInput): string | undefined {
  const { voters, peers } = input;
  const skipAdvice = offerFlag(input, `, or skip it with --without ${name}`);
  if (peer?.status?.isRemoved)
    return `${name} was removed from the ensemble, and a restart would add it again; scale the StatefulSet down first${skipAdvice}`;
  if (!peer?.isOnHold) return undefined;
  const releaseAdvice = `release it first (kubectl zk release ${name})`;
  const quorum = findLeastTolerantQuorum(voters, peers);
  return quorum.margin > 0 || !voters.includes(peer.member.id)
    ? `${name} is on hold and would not rejoin; ${releaseAdvice}${skipAdvice}`
    : `the ensemble would have no quorum while another voter restarts (${formatQuorum(quorum)}); ${releaseAdvice}`;
}

function describeRole(target: RestartTarget, voters: readonly number[]): string {
  const downReason = explainWhyDown(target, voters);
  return downReason === undefined ? (target.peer?.mode ?? '') : `already down: it ${downReason}`;
}

function summarizeRestart({ listing: { deletedPodNames }, skippedPods }: RestartInput): string {
  const skippedNote = skippedPods.length === 0 ? '' : `; skipped ${skippedPods.join(', ')}`;
  if (deletedPodNames.length === 0) return `no pod needed a restart${skippedNote}`;
  return `${pluralize(deletedPodNames.length, 'pod')} restarted and rejoined: ${deletedPodNames.join(', ')}${skippedNote}`;
}
