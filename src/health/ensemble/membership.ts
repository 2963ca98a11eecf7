import { quorumSize } from '../../config/ensemble/member.ts';
import { findScaleDowns, formatScaleCommand } from '../../quorum/reconfig/scaling.ts';
import type { Platform } from '../../util/mounts.ts';
import { selectPlatformAdvice } from '../../util/platform-advice.ts';
import { pluralize } from '../../util/units.ts';
import { hasConflictingData, listJoinProblems, type MemberSummary } from './member-summary.ts';
import { type CommittedMembers, isCommittedMember } from './members.ts';
import { findStartingPods, hasPod, type PodStates } from './pod-states.ts';

/** A new member that waits for longer than this is not going to join by itself. */
const MAX_JOIN_WAIT_MS = 120_000;

/** How the running members differ from the committed configuration. The field names are part of `status --output json`. */
interface MembershipComparison extends CommittedMembers {
  /** Members that are running but are not in the configuration yet. */
  readonly joining: readonly string[];
  /** Pods that a scale-up has added, and that do not respond yet. Only `kubectl zk status` knows them. */
  readonly starting: readonly string[];
  /** Members that were removed from the configuration but are still running. */
  readonly removed: readonly string[];
  /** Members that are in the configuration but do not respond. */
  readonly silent: readonly string[];
  /** How many voter failures the configuration tolerates when all voters are up. */
  readonly survives: number;
  /** How many voter failures the ensemble will tolerate after the joining members have been added. */
  readonly survivesThen: number;
}

/**
 * Compares the committed dynamic configuration with the running members. In the result, `sentences[0]` describes the
 * configuration. Each further sentence describes one difference, such as a member that is joining.
 */
export function summarizeMembership(
  committed: CommittedMembers,
  members: readonly MemberSummary[],
  configuredObservers: readonly number[] = [],
  pods: PodStates = new Map(),
  platform?: Platform,
  nowMs = 0,
): MembershipComparison & { readonly sentences: readonly string[] } {
  const comparison = {
    ...compareMembers(committed, members, configuredObservers, nowMs),
    starting: findStartingPods(members, pods),
  };
  const hasQuorum = members.some(({ serves }) => serves);
  // A member whose pod exists was not scaled away, so it gets no advice to remove it.
  const namesWithPod = getMemberNames(members.filter((member) => hasPod(member, pods)));
  const silent = comparison.silent.filter((name) => !namesWithPod.includes(name));
  const commands = listRemovalCommands(committed, members, silent);
  return {
    ...comparison,
    sentences: describeMembership({ ...comparison, silent }, hasQuorum, commands, platform),
  };
}

/** Returns the complete commands that remove silent members, and no member that responds. */
function listRemovalCommands(
  committed: CommittedMembers,
  states: readonly MemberSummary[],
  silent: readonly string[],
): string[] {
  const members = states
    .filter((state) => isCommittedMember(committed, state))
    .map(({ id = 0, name: host, serves }) => {
      const role = committed.voters.includes(id) ? 'participant' : 'observer';
      return { id, host, role, serves } as const;
    });
  const self = members.find(({ serves, role }) => serves && role === 'participant');
  if (self === undefined) return [];
  const isGone = (id: number) => members.some((member) => member.id === id && silent.includes(member.host));
  // With the namespace, the command cannot reach an ensemble of the same name in another one.
  const [, pod, namespace] = /^([^.]+)\.[^.]+\.([^.]+)\.svc(\.|$)/.exec(self.host) ?? [];
  return findScaleDowns(self, members, isGone).map((target) =>
    pod === undefined
      ? `zk-entrypoint ${formatScaleCommand(target)} in ${self.host}`
      : `kubectl exec -n ${namespace} ${pod} -- zk-entrypoint ${formatScaleCommand(target)}`,
  );
}

/** The members that are being added or removed. */
export type Scaling = Pick<MembershipComparison, 'starting' | 'joining' | 'removed'>;

/** Describes an unfinished scaling in one sentence. Returns undefined if there is none. */
export function describeScaling(
  { starting, joining, removed }: Scaling,
  members: readonly MemberSummary[],
): string | undefined {
  const added = [...joining, ...starting];
  const stopping = removed.filter((name) => members.some((member) => member.name === name && member.stops));
  const changes = [
    ...(added.length > 0 ? [`${formatNamesWithVerb(added)} being added`] : []),
    ...(stopping.length > 0 ? [`${formatNamesWithVerb(stopping)} being removed`] : []),
  ];
  if (changes.length > 0) return `Scaling is in progress: ${changes.join(', and ')}.`;
  return removed.length === 0
    ? undefined
    : `A scale-down is incomplete: ${formatNamesWithVerb(removed)} no longer in the ensemble, but still running.`;
}

function compareMembers(
  committed: CommittedMembers,
  members: readonly MemberSummary[],
  configuredObservers: readonly number[],
  nowMs: number,
): Omit<MembershipComparison, 'starting'> {
  const { voters } = committed;
  const membersOutsideConfiguration = members.filter(
    (member) => !isCommittedMember(committed, member) && member.hasAnswered,
  );
  const isStuck = ({ waiting }: MemberSummary) =>
    waiting !== undefined &&
    (waiting.kind === 'held' || nowMs - Date.parse(waiting.since) > MAX_JOIN_WAIT_MS);
  const history = members.find((member) => member.serves && isCommittedMember(committed, member))?.details
    ?.history;
  const hasOtherData = (member: MemberSummary) =>
    hasConflictingData(member) ||
    (member.serves && history !== undefined && (member.details?.history ?? history).id !== history.id);
  const joiningMembers = membersOutsideConfiguration.filter(
    (member) =>
      !member.removed && !isStuck(member) && !hasOtherData(member) && listJoinProblems(member).length === 0,
  );
  // A member reports `joinsAs` only once it has chosen how to start, unless its settings do not list it.
  const willJoinAsVoter = ({ id = 0, reported }: MemberSummary) =>
    reported?.joinsAs === undefined ? !configuredObservers.includes(id) : reported.joinsAs === 'participant';
  return {
    ...committed,
    joining: getMemberNames(joiningMembers),
    removed: getMemberNames(membersOutsideConfiguration.filter(({ removed }) => removed)),
    silent: getMemberNames(
      members.filter((member) => isCommittedMember(committed, member) && !member.hasAnswered),
    ),
    survives: countToleratedFailures(voters.length),
    survivesThen: countToleratedFailures(voters.length + joiningMembers.filter(willJoinAsVoter).length),
  };
}

function getMemberNames(members: readonly MemberSummary[]): string[] {
  return members.map(({ name }) => name);
}

function countToleratedFailures(voterCount: number): number {
  return voterCount - quorumSize(voterCount);
}

function describeMembership(
  comparison: MembershipComparison,
  hasQuorum: boolean,
  removalCommands: readonly string[],
  platform: Platform | undefined,
): string[] {
  const { version, voters, observers, joining, removed, silent, survives, survivesThen } = comparison;
  // Version 0 is the initial server list, before any reconfig.
  const configurationName = version === '0' ? 'initial server list' : `committed configuration ${version}`;
  const observersClause = observers.length === 0 ? '' : ` and the observers ${observers.join(', ')}`;
  const summary = `The ${configurationName} has the voters ${voters.join(', ')}${observersClause}`;
  // Give no advice on membership changes while there is no quorum, because no member can be added or removed then.
  // The separate message from `describeQuorum` already says which members to bring back up.
  if (!hasQuorum) return [`${summary}; it cannot be changed without a quorum`];

  const messages = [`${summary}; with all voters up, it tolerates ${pluralize(survives, 'voter failure')}`];
  if (joining.length > 0) {
    messages.push(
      `${formatNamesWithVerb(joining)} joining; afterwards the ensemble tolerates ${pluralize(survivesThen, 'failure')}`,
    );
  }
  if (removed.length > 0) {
    const remedy = selectPlatformAdvice(platform, {
      kubernetes: 'reduce the replicas with kubectl scale, or delete the pod to let it rejoin',
      docker: 'remove the container, or restart it to let it rejoin',
      machine: 'stop it, or restart it to let it rejoin',
    });
    messages.push(`${formatNamesWithVerb(removed)} removed but still running; ${remedy}`);
  }
  if (silent.length > 0) {
    const advice =
      removalCommands.length === 0
        ? ''
        : `; only if you scaled down on purpose, run ${removalCommands.join(' and ')}`;
    messages.push(`${formatNamesWithVerb(silent)} in the configuration but not responding${advice}`);
  }
  return messages;
}

/** Formats member names as the start of a sentence: "zk-1 is" or "zk-1, zk-2 are". */
function formatNamesWithVerb(names: readonly string[]): string {
  return `${names.join(', ')} ${names.length === 1 ? 'is' : 'are'}`;
}
