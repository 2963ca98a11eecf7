import { formatTimeSpan, pluralize } from '../../util/units.ts';
import type { MemberSummary } from './member-summary.ts';
import type { Scaling } from './membership.ts';

/** The state of the quorum in numbers. These fields are part of `status --output json`. */
export interface QuorumCounts {
  /** True if at least one member serves clients. */
  readonly exists: boolean;
  readonly voters: number;
  /** The number of voters that serve clients and count toward the quorum. */
  readonly serving: number;
  /** The number of voters that a quorum needs. */
  readonly needed: number;
  /** How many more voters can fail without loss of quorum. */
  readonly survives: number;
}

interface QuorumVerdict {
  /** A summary of the quorum state. It must fit on one line of 80 columns, so it never lists member names. */
  readonly headline: string;
  /** Explanations and next steps, each a complete clause. */
  readonly advice: readonly string[];
}

/** Checks whether the ensemble has at most one leader and no member has a problem. */
export function areAllMembersHealthy(members: readonly MemberSummary[]): boolean {
  const leaderCount = members.filter(({ mode }) => mode === 'leader').length;
  return leaderCount <= 1 && members.every(({ problems }) => problems.length === 0);
}

/** Describes the state of the quorum, and what the operator should do about it. */
export function describeQuorum(
  members: readonly MemberSummary[],
  counts: QuorumCounts,
  scaling?: Scaling,
): QuorumVerdict {
  if (members.length === 1) return { headline: describeSingleMember(members, counts), advice: [] };
  const verdict = counts.exists
    ? describeServingEnsemble(members, counts, scaling)
    : describeNonServingEnsemble(members, counts);
  const queriedVoterCount = members.filter(({ votes }) => votes).length;
  if (counts.voters === queriedVoterCount) return verdict;
  const voterCountNote = `the voter count comes from a member whose server list has ${pluralize(counts.voters, 'voter')}, while this command queried ${queriedVoterCount}`;
  return { ...verdict, advice: [...verdict.advice, voterCountNote] };
}

function describeSingleMember(members: readonly MemberSummary[], { exists }: QuorumCounts): string {
  if (!exists) return 'down: the only member is not serving clients';
  return `${formatHealth(members)}: the only member is serving; there is no fault tolerance`;
}

function describeServingEnsemble(
  members: readonly MemberSummary[],
  counts: QuorumCounts,
  scaling: Scaling | undefined,
): QuorumVerdict {
  const { serving, needed, survives } = counts;
  const leaders = members.filter(({ mode }) => mode === 'leader');
  // Followers take several ticks (syncLimit) to notice that their leader is gone. Until then they keep serving,
  // although no member reports that it is the leader.
  if (leaders.length === 0 && serving >= needed) {
    const followerNames = joinMemberNames(members.filter(({ serves }) => serves));
    return {
      headline: `no leader responds: ${formatServingVoters(counts)}`,
      advice: [`${followerNames} still follow a leader and will elect a new one shortly if it has failed`],
    };
  }
  if (leaders.length > 1) {
    return {
      headline: `possible split brain: ${leaders.length} members report that they are the leader`,
      advice: [
        `check again, and if ${joinMemberNames(leaders)} are still leaders, compare their server lists`,
      ],
    };
  }
  if (serving < needed) {
    return {
      headline: `quorum uncertain: ${formatServingVoters(counts)}, quorum needs ${needed}`,
      advice: [
        'a member still serves clients, so voters that are unreachable from here may form a quorum',
        'check the status again in a moment, and then from another host',
      ],
    };
  }
  if (members.some(({ data }) => data?.result === 'different'))
    return {
      headline: `degraded: the members hold different data; ${formatServingVoters(counts)}`,
      advice: [],
    };
  const faultToleranceText =
    survives === 0
      ? 'one more failure loses quorum'
      : `the ensemble tolerates ${pluralize(survives, 'failure')}`;
  return {
    headline: `${formatHealth(members, scaling)}: ${formatServingVoters(counts)}; ${faultToleranceText}`,
    advice: [],
  };
}

function describeNonServingEnsemble(members: readonly MemberSummary[], counts: QuorumCounts): QuorumVerdict {
  const { voters, needed } = counts;
  // If no member responds, report the quorum as unknown rather than lost. A healthy server may listen only on
  // loopback or only on its TLS port, where this command cannot query it.
  if (members.every(({ hasAnswered }) => !hasAnswered)) {
    return {
      headline: `quorum unknown: none of the ${pluralize(voters, 'voter')} could be queried, quorum needs ${needed}`,
      advice: [],
    };
  }
  const voterCountsText = `${formatServingVoters(counts)}, quorum needs ${needed}`;
  const unreachableVoters = members.filter(({ votes, outOfReach }) => votes && outOfReach);
  if (unreachableVoters.length >= needed) {
    return {
      headline: `no quorum seen from here: ${voterCountsText}`,
      advice: [
        `${joinMemberNames(unreachableVoters)} are unreachable: their nodes are down, or they serve on the other side of a network partition`,
        'check from another host',
      ],
    };
  }
  return {
    headline: `no quorum: ${voterCountsText}`,
    advice: ['the ensemble is not serving clients', ...suggestRecovery(members, needed)],
  };
}

/** Returns the next steps for an ensemble that has no quorum. */
function suggestRecovery(members: readonly MemberSummary[], quorumSize: number): string[] {
  const voters = members.filter(({ votes }) => votes);
  const electingVoters = voters.filter(({ elects }) => elects);
  const syncingVoters = voters.filter(({ details }) => details?.activity !== undefined);
  const runningVoters = new Set([...electingVoters, ...syncingVoters]);
  if (syncingVoters.length > 0 && runningVoters.size >= quorumSize)
    return [
      `wait for ${joinMemberNames(syncingVoters)} to load or sync the data, because a restart would discard the progress`,
    ];
  // Enough voters for a quorum are already in the leader election, so starting another member would not help. Suggest
  // checking the network between them instead.
  if (electingVoters.length >= quorumSize) {
    const secondsWithoutQuorum = Math.max(
      ...electingVoters.map(({ withoutQuorumSeconds = 0 }) => withoutQuorumSeconds),
    );
    const durationText =
      secondsWithoutQuorum === 0 ? '' : ` (for ${formatTimeSpan(secondsWithoutQuorum * 1_000)} so far)`;
    return [
      `${joinMemberNames(electingVoters)} are electing a leader${durationText}`,
      'if the election takes more than a minute, check that the members can reach each other on the quorum and election ports',
      'if the members run behind a proxy or a service mesh, set ZK_QUORUM_LISTEN_ON_ALL_IPS=true',
    ];
  }
  const downVoters = voters.filter(
    (voter) => !voter.answers && voter.waiting === undefined && !runningVoters.has(voter),
  );
  return [
    downVoters.length > 0
      ? `bring ${joinMemberNames(downVoters)} back up`
      : 'see the problem that each member reports',
  ];
}

function formatHealth(members: readonly MemberSummary[], scaling?: Scaling): string {
  if (areAllMembersHealthy(members)) return 'healthy';
  const changingNames = [...(scaling?.joining ?? []), ...(scaling?.removed ?? [])];
  // The leader reports that it is not in sync while a new member syncs from it.
  const isExplained = ({ name, problems, mode, synced }: MemberSummary) =>
    changingNames.includes(name) || problems.length === Number(mode === 'leader' && synced === false);
  return changingNames.length > 0 && members.every(isExplained) ? 'scaling' : 'degraded';
}

function formatServingVoters({ serving, voters }: QuorumCounts): string {
  return `${serving} of ${pluralize(voters, 'voter')} ${serving === 1 ? 'is' : 'are'} serving`;
}

function joinMemberNames(members: readonly MemberSummary[]): string {
  return members.map(({ name }) => name).join(', ');
}
