import { formatProblem } from '../../findings/finding.ts';
import { isLogStalled } from '../../quorum/stall-report.ts';
import { suggestServiceCheck } from '../../quorum/startup/headless-service.ts';
import { formatTimeSpan, pluralize } from '../../util/units.ts';
import { indicatesRepeatedElections } from '../supervisor-state.ts';
import { hasConflictingData, type MemberSummary } from './member-summary.ts';
import type { Scaling } from './membership.ts';

const FIRST_ELECTION_SECONDS = 180;

/** The findings with which a member says why it cannot join: its login, a certificate, or a failing sync. */
const JOIN_FAILURE_CODES = ['ZK-LOGIN-008', 'ZK-TLS-023', 'ZK-PEER-017'];

/** The state of the quorum in numbers. These fields are part of `status --output json`. */
export interface QuorumCounts {
  /** True if at least one member serves clients, and writes are not known to be blocked. */
  readonly exists: boolean;
  /** Set if no write can commit although the servers run. */
  readonly isBlocked?: true;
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

/** Checks whether elections keep recurring. That is no problem of a member, so it holds up no operation. */
export function isUnstable(members: readonly MemberSummary[]): boolean {
  return members.some(({ details }) => indicatesRepeatedElections(details?.findings ?? []));
}

/** Checks whether no write can commit although the servers run. `tolerated` is how many voters may be missing. */
export function areWritesBlocked(members: readonly MemberSummary[], tolerated: number): boolean {
  const leaders = members.filter(({ mode }) => mode === 'leader');
  if (leaders.length > 0 && leaders.every(({ stall }) => stall?.commitSeconds !== undefined)) return true;
  // Followers keep serving until syncLimit has passed without a word from their leader.
  if (leaders.length === 0 && members.some(({ stall }) => stall?.waitingSeconds !== undefined)) return true;
  // An idle ensemble has no pending write. A voter that is unreachable or silent may still vote, so it is not counted.
  const voters = members.filter(({ votes }) => votes);
  const stalled = voters.filter(({ stall }) => isLogStalled(stall));
  const down = voters.filter(({ serves, elects, waiting }) => !serves && (elects || waiting !== undefined));
  return stalled.length > 0 && new Set([...stalled, ...down]).size > tolerated;
}

/** Describes the state of the quorum, and what the operator should do about it. */
export function describeQuorum(
  members: readonly MemberSummary[],
  counts: QuorumCounts,
  scaling?: Scaling,
): QuorumVerdict {
  const verdict = describeVoters(members, counts, scaling);
  const cause = describeLastingCause(members);
  // These states are more urgent than their cause, or are no fault.
  if (cause === undefined || /^(healthy|possible split brain)/.test(verdict.headline)) return verdict;
  const state = verdict.headline.replace(/:.*/, '').replace(/^scaling/, 'degraded');
  return { ...verdict, headline: `${state}: ${cause}; ${formatServingVoters(counts)}` };
}

/** Names a fault that lasts until the operator acts. */
function describeLastingCause(members: readonly MemberSummary[]): string | undefined {
  const conflictCount = members.filter(hasConflictingData).length;
  if (conflictCount > 0)
    return `${conflictCount === 1 ? 'a member has' : `${conflictCount} members have`} conflicting data`;
  const fullCount = members.filter(({ isVolumeFull }) => isVolumeFull).length;
  if (fullCount === 0) return undefined;
  return fullCount === 1 ? 'a volume is full' : `${fullCount} volumes are full`;
}

function describeVoters(
  members: readonly MemberSummary[],
  counts: QuorumCounts,
  scaling: Scaling | undefined,
): QuorumVerdict {
  if (counts.isBlocked) return describeBlockedWrites(members, counts);
  if (members.length === 1) return { headline: describeSingleMember(members, counts), advice: [] };
  const verdict = counts.exists
    ? describeServingEnsemble(members, counts, scaling)
    : describeNonServingEnsemble(members, counts);
  const queriedVoterCount = members.filter(({ votes }) => votes).length;
  if (counts.voters === queriedVoterCount) return verdict;
  const voterCountNote = `the voter count comes from a member whose server list has ${pluralize(counts.voters, 'voter')}, while this command queried ${queriedVoterCount}`;
  return { ...verdict, advice: [...verdict.advice, voterCountNote] };
}

function describeBlockedWrites(members: readonly MemberSummary[], counts: QuorumCounts): QuorumVerdict {
  const stalled = listStalledMembers(members);
  const down = members.filter((member) => member.votes && !member.serves && !stalled.includes(member));
  const electing = down.filter(({ elects }) => elects);
  if (electing.length >= counts.needed)
    return {
      headline: 'no write can commit until a new leader is elected',
      advice: [`${joinMemberNames(electing)} are electing a leader, so check again in a moment`],
    };
  const advice = [
    ...(stalled.length > 0
      ? [`repair the storage of ${joinMemberNames(stalled)}, after which writes resume by themselves`]
      : []),
    ...(down.length > 0 ? [`bring ${joinMemberNames(down)} back up`] : []),
  ];
  const hasLeader = members.some(({ mode }) => mode === 'leader');
  const otherCause = hasLeader ? 'the leader gets too few acknowledgements' : 'no leader responds';
  const cause = stalled.length > 0 ? formatStalledCount(stalled) : otherCause;
  return {
    headline: `no write can commit: ${cause}${stalled.length > 0 ? `; ${formatServingVoters(counts)}` : ''}`,
    advice:
      advice.length > 0
        ? advice
        : [
            "check the members' logs and the network between them, and restart the leader if they show no cause",
          ],
  };
}

function listStalledMembers(members: readonly MemberSummary[]): MemberSummary[] {
  return members.filter(({ stall }) => stall?.volumes.length);
}

function formatStalledCount({ length }: readonly MemberSummary[]): string {
  return length === 1 ? 'a volume is stalled' : `${length} volumes are stalled`;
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
  const stalled = listStalledMembers(members);
  if (stalled.length > 0)
    return {
      headline: `degraded: ${formatStalledCount(stalled)}; ${formatServingVoters(counts)}`,
      advice: survives === 0 ? [`stop no other voter until ${joinMemberNames(stalled)} can write again`] : [],
    };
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
        `${joinMemberNames(unreachableVoters)} are unreachable: they were just replaced and DNS still has their old addresses, their nodes are down, or they serve on the other side of a network partition`,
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
  // A former leader has that record in its own log, so it seems to be loading its data, but never finishes.
  if (voters.some(({ details }) => details?.findings.some(({ code }) => code === 'ZK-PEER-022')))
    return ['the members cannot read a record that is too large, so apply the fix for ZK-PEER-022'];
  const electingVoters = voters.filter(({ elects }) => elects);
  const syncingVoters = voters.filter(({ details }) => details?.activity !== undefined);
  const startingVoters = voters.filter(({ starts }) => starts);
  const runningVoters = new Set([...electingVoters, ...syncingVoters, ...startingVoters]);
  if (syncingVoters.length > 0 && runningVoters.size >= quorumSize)
    return [
      `wait for ${joinMemberNames(syncingVoters)} to load or sync the data, because a restart would discard the progress`,
    ];
  if (startingVoters.length > 0 && runningVoters.size >= quorumSize)
    return [`wait for ${joinMemberNames(startingVoters)} to start`];
  const joinFailures = electingVoters.flatMap(({ name, details }) =>
    (details?.findings ?? [])
      .filter(({ code }) => JOIN_FAILURE_CODES.includes(code))
      .map((finding) => `${name} cannot join (${formatProblem(finding)})`),
  );
  if (joinFailures.length > 0 && electingVoters.length >= quorumSize) return joinFailures;
  // Enough voters for a quorum are already in the leader election, so starting another member would not help. Suggest
  // checking the network between them instead.
  if (electingVoters.length >= quorumSize) {
    const secondsWithoutQuorum = Math.max(
      ...electingVoters.map(({ withoutQuorumSeconds = 0 }) => withoutQuorumSeconds),
    );
    const durationText =
      secondsWithoutQuorum === 0 ? '' : ` (for ${formatTimeSpan(secondsWithoutQuorum * 1_000)} so far)`;
    const election = `${joinMemberNames(electingVoters)} are electing a leader${durationText}`;
    const isNew = electingVoters.every(({ details }) => details?.volume === 'empty');
    if (isNew && secondsWithoutQuorum < FIRST_ELECTION_SECONDS)
      return [
        election,
        'the first election of a new ensemble can take a few minutes, until DNS has the names of all members',
      ];
    return [
      election,
      'if the election takes more than a minute, check that the members can reach each other on the quorum and election ports',
      'if they can, restart one of them, because a firewall may have dropped their idle election connections',
      'if the members run behind a proxy or a service mesh, set ZK_QUORUM_LISTEN_ON_ALL_IPS=true',
    ];
  }
  const downVoters = voters.filter(
    (voter) => !voter.answers && voter.waiting === undefined && !runningVoters.has(voter),
  );
  const areNamesMissing =
    downVoters.length >= voters.length - 1 && downVoters.every(({ address }) => address === undefined);
  const serviceAdvice = areNamesMissing ? suggestServiceCheck(downVoters.map(({ host }) => host)) : undefined;
  if (serviceAdvice !== undefined)
    return [
      `bring ${joinMemberNames(downVoters)} back up`,
      `their names do not resolve, so ${serviceAdvice}`,
    ];
  return [
    downVoters.length > 0
      ? `bring ${joinMemberNames(downVoters)} back up`
      : 'see the problem that each member reports',
  ];
}

function formatHealth(members: readonly MemberSummary[], scaling?: Scaling): string {
  // The ensemble has fewer members than it appears to have, until someone completes or undoes the scale-down.
  if (members.some(({ removed, stops }) => removed && !stops)) return 'degraded';
  if (areAllMembersHealthy(members)) return isUnstable(members) ? 'unstable' : 'healthy';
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
