import { type Member, parsePodOrdinal } from '../../config/ensemble/member.ts';
import type { MemberStatus } from '../member-status.ts';

type ScaledMember = Pick<Member, 'id' | 'host' | 'role'>;

/** What a `scale` command asks for. By default, it applies to the StatefulSet of the member that runs it. */
export interface ScaleTarget {
  readonly replicas: number;
  /** Another StatefulSet, or the word `observers` for the observers of all StatefulSets. */
  readonly group?: string | undefined;
}

export const SCALE_GROUP_PATTERN = /^[a-z0-9][a-z0-9-]{0,62}$/;
const OBSERVERS = 'observers';
const MAX_REPLICAS = 255;

interface ScaleContext {
  /** The member that runs the command. */
  readonly self: ScaledMember;
  /** The first ordinal of that member's StatefulSet, according to its settings. */
  readonly ordinalsStart: number;
  readonly members: readonly ScaledMember[];
}

/** Returns the StatefulSet that a `scale` command applies to, or undefined if it applies to the members of one role. */
export function getScaledStatefulSet(
  { group }: ScaleTarget,
  { self, members }: ScaleContext,
): string | undefined {
  const isRole = group === OBSERVERS && !members.some((member) => getStatefulSetName(member) === group);
  return isRole ? undefined : (group ?? getStatefulSetName(self));
}

export function listScaledMembers(target: ScaleTarget, context: ScaleContext): ScaledMember[] {
  const name = getScaledStatefulSet(target, context);
  const role = target.group === OBSERVERS ? 'observer' : 'participant';
  return context.members.filter((member) =>
    name === undefined
      ? member.role === role
      : getStatefulSetName(member) === name && isLocal(member, context.self),
  );
}

/** Checks whether two members are behind the same headless Service. */
export function isLocal(member: ScaledMember, self: ScaledMember): boolean {
  return parsePodName(member)?.domain === parsePodName(self)?.domain;
}

/** Returns a predicate that tells which members remain after a `scale` command. */
export function createRemainingMemberFilter(
  target: ScaleTarget,
  context: ScaleContext,
): (id: number) => boolean {
  const { self, ordinalsStart } = context;
  const scaled = listScaledMembers(target, context);
  const ordinals = scaled.flatMap((member) => parsePodName(member)?.ordinal ?? []);
  const name = getScaledStatefulSet(target, context);
  // The settings do not always have the first ordinal. The lowest one in use is never too low, so no member that
  // should stay is removed.
  const first = Math.max(name === getStatefulSetName(self) ? ordinalsStart : 0, Math.min(...ordinals));
  const removed =
    name === undefined
      ? scaled.toSorted((a, b) => a.id - b.id).slice(target.replicas)
      : scaled.filter((member) => (parsePodName(member)?.ordinal ?? 0) >= first + target.replicas);
  return (id) => !removed.some((member) => member.id === id);
}

/**
 * Checks whether a StatefulSet of the given size has no pod for a member. Scaling the voters to 0, or deleting their
 * StatefulSet, only stops the ensemble, so they stay members.
 */
export function isScaledAway(
  member: Member,
  { replicas, ordinalsStart }: { readonly replicas: number; readonly ordinalsStart: number },
): boolean {
  const ordinal = parsePodName(member)?.ordinal;
  if (ordinal === undefined) return false;
  return replicas === 0 ? member.role === 'observer' : ordinal >= ordinalsStart + replicas;
}

/**
 * Returns the `scale` commands that, run in `self`, remove members that are gone and no others. A scale-down removes
 * the last members of a StatefulSet, so there is no command for a member before one that still exists.
 */
export function findScaleDowns(
  self: ScaledMember,
  members: readonly ScaledMember[],
  isGone: (id: number) => boolean,
): ScaleTarget[] {
  const context = { self, ordinalsStart: 0, members };
  const findGroup = (member: ScaledMember) =>
    getStatefulSetName(member) ?? (member.role === 'observer' ? OBSERVERS : undefined);
  const groups = new Set(members.filter(({ id }) => isGone(id)).map(findGroup));
  return [...groups].flatMap((group) => {
    const hasVoter = listScaledMembers({ replicas: 0, group }, context).some(
      ({ role }) => role === 'participant',
    );
    for (let replicas = hasVoter ? 1 : 0; ; replicas += 1) {
      const isKept = createRemainingMemberFilter({ replicas, group }, context);
      const removed = members.filter(({ id }) => !isKept(id));
      if (removed.length === 0 || replicas > MAX_REPLICAS) return [];
      if (removed.every(({ id }) => isGone(id))) return [{ replicas, group }];
    }
  });
}

export function formatScaleCommand({ replicas, group }: ScaleTarget): string {
  return `scale ${replicas}${group === undefined ? '' : ` ${group}`}`;
}

/** A `zk-entrypoint scale` command that a member reports in its status. */
export type ScaleCommandStatus = NonNullable<MemberStatus['scale']>;

interface ReportedScale {
  /** The member on which the command ran. */
  readonly member: Member;
  readonly scale: ScaleCommandStatus;
}

interface JoinInput {
  /** This member, with the role that it wants to join with. */
  readonly self: Member;
  /** The members of the committed configuration. */
  readonly members: readonly Member[];
  readonly ordinalsStart: number;
  /** How long this container had been running when the peers were queried. */
  readonly uptimeMs: number;
  /** The last `scale` command of each member that reports one. */
  readonly scales: readonly ReportedScale[];
}

/**
 * Decides whether this member may join the ensemble, given the `scale` commands that its peers report. A pod
 * that a scale-down is about to delete must not add itself as a voter.
 * - `later`: a `scale` command that would remove this member is still running.
 * - `no`: the latest `scale` command would remove this member, and ended after this container started. This
 *   applies even if the member has never joined.
 * - `yes`: all other cases, including a container that started after the command ended.
 */
export function decideJoinAfterScaling({
  self,
  members,
  ordinalsStart,
  uptimeMs,
  scales,
}: JoinInput): 'yes' | 'later' | 'no' {
  const membersAfterJoin = [...members.filter(({ id }) => id !== self.id), self];
  const excludesThisMember = ({ member, scale }: ReportedScale) =>
    !createRemainingMemberFilter(scale, { self: member, ordinalsStart, members: membersAfterJoin })(self.id);
  if (scales.some((reported) => reported.scale.endedMsAgo === null && excludesThisMember(reported)))
    return 'later';
  const getAgeMs = ({ scale }: ReportedScale) => scale.endedMsAgo ?? 0;
  const [latestScale] = scales.toSorted((a, b) => getAgeMs(a) - getAgeMs(b));
  return latestScale !== undefined && getAgeMs(latestScale) < uptimeMs && excludesThisMember(latestScale)
    ? 'no'
    : 'yes';
}

/**
 * Splits a host name such as `zk-2.zk` into StatefulSet name, ordinal and domain. Returns undefined for an IP
 * address or a name without an ordinal.
 */
function parsePodName({ host }: Pick<Member, 'host'>) {
  if (/^[\d.]+$/.test(host) || host.includes(':')) return undefined;
  const [label = '', ...domain] = host.split('.');
  const pod = parsePodOrdinal(label);
  return pod === undefined ? undefined : { ...pod, domain: domain.join('.').toLowerCase() };
}

/** Returns the name of a member's StatefulSet, or undefined if its host name has no ordinal. */
export function getStatefulSetName(self: Pick<Member, 'host'>): string | undefined {
  return parsePodName(self)?.base;
}
