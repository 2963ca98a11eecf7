/** Chooses the steps of `kubectl zk replace-volume`. No progress is stored: each step follows from the cluster's state. */

import { explainDataAtRisk, type MemberData } from './discard-data.ts';
import {
  explainNotRejoined,
  explainWhyDown,
  findTargets,
  hasNoServer,
  isOutdated,
  type RestartInput,
  type RestartTarget,
} from './plan.ts';
import { type ListedClaim, listClaimNames, type VolumeListing } from './volume-listing.ts';

export interface ReplacementInput
  extends Pick<RestartInput, 'listing' | 'voters' | 'peers' | 'foreignPods' | 'nowMs'> {
  readonly pod: string;
  readonly volumes: VolumeListing;
  /** The StatefulSet of the member that makes this plan. */
  readonly localStatefulSet: string;
  /** ZooKeeper's data and transaction log directories. */
  readonly directories: readonly string[];
  /** What the `status` command knows about the data of each member, by pod name. */
  readonly memberData: ReadonlyMap<string, MemberData>;
  readonly isDryRun: boolean;
}

/** `wait` and `blocked` are as for a restart. After `foreign`, the plugin asks another pod. */
export type ReplacementStep =
  | { readonly kind: 'delete-claims'; readonly claims: readonly string[]; readonly message: string }
  | {
      readonly kind: 'delete-pod' | 'wait' | 'blocked' | 'refuse' | 'foreign' | 'done';
      readonly message: string;
    };

/**
 * Chooses the next step. The PVCs are deleted first, but Kubernetes keeps them until the pod is deleted too, so the
 * safety checks run before both steps.
 */
export function planVolumeReplacement(input: ReplacementInput): ReplacementStep {
  const { listing, volumes, pod: name } = input;
  const targets = findEnsemblePods(input);
  const target = targets.find((candidate) => candidate.name === name);
  if (target === undefined || !target.set.podNames.includes(name)) return explainUnknownPod(input, targets);
  const claimNames = listClaimNames(volumes, target.set.name, name);
  const claims = volumes.claims.filter((claim) => claimNames.includes(claim.name));
  const oldClaims = claims.filter(({ uid, isTerminating }) => isTerminating || listing.initialUids.has(uid));
  const claimsToDelete = oldClaims.filter(({ isTerminating }) => !isTerminating).map((claim) => claim.name);
  const podReason = explainPodDeletion(input, target, oldClaims, claims.length < claimNames.length);

  const refusal =
    validateTemplates(input, target) ??
    (claimsToDelete.length > 0 ? validateNewClaims(input, target, claims) : undefined);
  if (refusal !== undefined) return { kind: 'refuse', message: refusal };
  if (claimsToDelete.length > 0 || podReason !== undefined) {
    const mayHaveData = oldClaims.length > 0 || !hasNoServer(target);
    const risk = mayHaveData
      ? (explainOtherChange(input, target, targets) ?? explainDataAtRisk(input, target, oldClaims))
      : undefined;
    const isDoomed =
      oldClaims.some(({ isTerminating }) => isTerminating) && target.pod?.isTerminating === false;
    const warning = isDoomed
      ? `. The PVC of ${name} is already deleted, and its data lasts only as long as its pod: do not delete that pod, and save the data with kubectl zk backup ${name}`
      : '';
    if (risk !== undefined) return { kind: 'blocked', message: risk + warning };
  }
  if (input.isDryRun)
    return {
      kind: 'done',
      message: `Dry run: ${claimNames.join(', ')} of ${name} would be replaced, and nothing was changed.`,
    };
  if (claimsToDelete.length > 0)
    return {
      kind: 'delete-claims',
      claims: claimsToDelete,
      message: 'the other members have a quorum',
    };
  if (podReason !== undefined) return { kind: 'delete-pod', message: podReason };

  if (oldClaims[0] !== undefined && !target.pod?.isTerminating)
    return { kind: 'wait', message: `the PVC ${oldClaims[0].name} is still terminating` };
  const waitReason = explainNotRejoined(target, input) ?? explainNotSynced(input, target);
  if (waitReason !== undefined) return { kind: 'wait', message: `${name} ${waitReason}` };
  const newClaims = claims.map(
    (claim) => claim.name + (claim.storageClass && ` (StorageClass ${claim.storageClass})`),
  );
  return {
    kind: 'done',
    message: `${name} has synced and is serving on a new volume: ${newClaims.join(', ')}`,
  };
}

/** Returns the pods of the local StatefulSet, and of every StatefulSet that has a member of this ensemble. */
function findEnsemblePods({
  listing,
  peers,
  foreignPods,
  localStatefulSet,
}: ReplacementInput): RestartTarget[] {
  const memberSets = listing.statefulSets.filter(({ podNames }) =>
    peers.some(({ member }) => podNames.includes(member.host)),
  );
  const statefulSets = [localStatefulSet, ...memberSets.map(({ name }) => name)];
  return findTargets({ listing, peers, foreignPods, statefulSets }).filter(
    ({ name }) => !foreignPods.includes(name),
  );
}

function explainUnknownPod(
  { pod, listing }: ReplacementInput,
  targets: readonly RestartTarget[],
): ReplacementStep {
  const podNames = targets.filter(({ name, set }) => set.podNames.includes(name)).map(({ name }) => name);
  const isOfOtherSet = listing.statefulSets.some((set) => set.podNames.includes(pod));
  return {
    kind: isOfOtherSet ? 'foreign' : 'refuse',
    message: `${pod} is not a pod of this ensemble (${podNames.join(', ')})`,
  };
}

/**
 * Explains why the current pod must be deleted, if it must. A pod that is created while the old PVC still exists either
 * keeps that PVC alive, or stays Pending, because older StatefulSet controllers create PVCs only together with a pod.
 */
function explainPodDeletion(
  { listing, volumes }: ReplacementInput,
  { name, pod }: RestartTarget,
  oldClaims: readonly ListedClaim[],
  isClaimMissing: boolean,
): string | undefined {
  if (pod === undefined || pod.isTerminating) return undefined;
  if (listing.initialUids.has(pod.uid)) return 'its replacement gets a new volume';
  if (oldClaims.length === 0)
    return isClaimMissing ? 'it was created before the old PVC was gone' : undefined;
  const isScheduled = volumes.users.some((user) => user.pod === name && user.isScheduled);
  return isScheduled ? 'it got the old PVC' : undefined;
}

/** Checks that deleting the PVCs of the volumeClaimTemplates would replace all of the member's data. */
function validateTemplates(
  { volumes, directories }: ReplacementInput,
  { set }: RestartTarget,
): string | undefined {
  const templates = volumes.templates.find(({ statefulSet }) => statefulSet === set.name);
  const advice = 'replace that volume by hand, as described in docs/recovery.md';
  if (templates === undefined || templates.names.length === 0)
    return `the StatefulSet ${set.name} has no volumeClaimTemplates, so it cannot create a new data volume; ${advice}`;
  for (const directory of directories) {
    const mounts = templates.mounts.filter(({ path }) =>
      `${directory}/`.startsWith(path.replace(/\/?$/, '/')),
    );
    const longestPath = Math.max(...mounts.map(({ path }) => path.length));
    const volumeNames = mounts.filter(({ path }) => path.length === longestPath).map(({ volume }) => volume);
    if (volumeNames.length > 0 && !volumeNames.some((volume) => templates.names.includes(volume)))
      return `${directory} is on the volume ${volumeNames[0]}, which does not come from the volumeClaimTemplates of ${set.name}; ${advice}`;
  }
  return undefined;
}

/** Checks what would keep the member from getting new PVCs after its data is gone. */
function validateNewClaims(
  { volumes }: ReplacementInput,
  { name, set, peer }: RestartTarget,
  claims: readonly ListedClaim[],
): string | undefined {
  if (peer?.status?.isRemoved)
    return `${name} was removed from the ensemble, and a new pod would add it again; scale the StatefulSet down instead, or delete the pod to let it rejoin`;
  for (const claim of claims) {
    const user = volumes.users.find(({ pod, claims: used }) => pod !== name && used.includes(claim.name));
    if (user !== undefined)
      return `the pod ${user.pod} also uses the PVC ${claim.name}, which therefore cannot be deleted; delete that pod first`;
  }
  // PersistentVolumes that were created by hand can have a class for which no StorageClass exists.
  const knownClasses = volumes.storageClasses?.concat(volumes.claims.map(({ storageClass }) => storageClass));
  const unknownClass = volumes.templates
    .find(({ statefulSet }) => statefulSet === set.name)
    ?.storageClasses.find((storageClass) => knownClasses?.includes(storageClass) === false);
  return unknownClass === undefined
    ? undefined
    : `the StorageClass ${unknownClass} does not exist, so ${name} would get no new volume; create it, or correct the volumeClaimTemplates of ${set.name}`;
}

/** Explains why another pod may be deleted, or lose its data, at any moment. */
function explainOtherChange(
  { volumes, voters }: ReplacementInput,
  target: RestartTarget,
  targets: readonly RestartTarget[],
): string | undefined {
  const isDown = (candidate: RestartTarget) => explainWhyDown(candidate, voters) !== undefined;
  // If several replacements were interrupted, exactly one of them may go on. A member that is down goes first, because
  // the others could not be replaced before it is back.
  const [unfinished] = targets
    .filter(({ name, set }) => {
      const claimNames = listClaimNames(volumes, set.name, name);
      const hasDeletedClaim = volumes.claims.some(
        (claim) => claim.isTerminating && claimNames.includes(claim.name),
      );
      return hasDeletedClaim && set.podNames.includes(name);
    })
    .toSorted((a, b) => Number(isDown(b)) - Number(isDown(a)));
  // A member that is down need not wait for one that is serving, whose replacement it would block in turn.
  if (unfinished !== undefined && unfinished !== target && (isDown(unfinished) || !isDown(target)))
    return `the volume of ${unfinished.name} is being replaced; finish that first with kubectl zk replace-volume ${unfinished.name}`;
  // A rollout cannot finish while a member is down, so it must not keep that member from being replaced.
  const updated = targets.find(
    (candidate) =>
      !candidate.set.isLatestSpecObserved || (candidate.set.isRollingUpdate && isOutdated(candidate)),
  );
  return updated === undefined || isDown(target)
    ? undefined
    : `Kubernetes is rolling out an update of ${updated.set.name}; wait for kubectl rollout status statefulset/${updated.set.name}`;
}

function explainNotSynced(
  { memberData }: ReplacementInput,
  { name, peer }: RestartTarget,
): string | undefined {
  const { synced, data } = memberData.get(name) ?? {};
  if (peer?.status?.volume !== 'data' || synced === false) return 'has not finished its sync';
  return data?.result === 'different' ? "has data that differs from another member's" : undefined;
}
