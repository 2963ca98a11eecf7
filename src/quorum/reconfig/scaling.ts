import { type Member, parsePodOrdinal } from '../../config/ensemble/member.ts';
import type { MemberStatus } from '../member-status.ts';

/**
 * Returns a predicate that tells which members remain after the StatefulSet of `self` is scaled to
 * `replicas`. Members of other StatefulSets always remain, and so do members whose host name has no ordinal.
 */
export function createRemainingMemberFilter(
  replicas: number,
  { self, ordinalsStart, members }: { self: Member; ordinalsStart: number; members: readonly Member[] },
): (id: number) => boolean {
  const localPod = parsePodName(self);
  if (localPod === undefined) return keepLowestIds(replicas, members);
  return (id) => {
    const member = members.find((candidate) => candidate.id === id);
    const pod = member && parsePodName(member);
    if (pod === undefined || pod.base !== localPod.base || pod.domain !== localPod.domain) return true;
    return pod.ordinal < ordinalsStart + replicas;
  };
}

/**
 * Returns a predicate that accepts all observers and the `replicas` voters with the lowest ids. It decides
 * which members remain after a scale-down if the host names have no StatefulSet ordinal.
 */
function keepLowestIds(replicas: number, members: readonly Member[]): (id: number) => boolean {
  const voterIds = members.filter(({ role }) => role === 'participant').map(({ id }) => id);
  const removedIds = new Set(voterIds.toSorted((a, b) => a - b).slice(replicas));
  return (id) => !removedIds.has(id);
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
    !createRemainingMemberFilter(scale.replicas, { self: member, ordinalsStart, members: membersAfterJoin })(
      self.id,
    );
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
function parsePodName({ host }: Member) {
  if (/^[\d.]+$/.test(host) || host.includes(':')) return undefined;
  const [label = '', ...domain] = host.split('.');
  const pod = parsePodOrdinal(label);
  return pod === undefined ? undefined : { ...pod, domain: domain.join('.').toLowerCase() };
}

/** Returns the name of a member's StatefulSet, or undefined if its host name has no ordinal. */
export function getStatefulSetName(self: Member): string | undefined {
  return parsePodName(self)?.base;
}
