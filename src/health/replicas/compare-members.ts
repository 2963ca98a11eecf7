/** Compares the data of the members that `status` has queried, and queries them again while the result is open. */

import type { ReplicaSample } from '../../quorum/replica-sample.ts';
import type { Platform } from '../../util/mounts.ts';
import { selectPlatformAdvice } from '../../util/platform-advice.ts';
import type { MemberResponses, MemberSummary, MemberTarget } from '../ensemble/member-summary.ts';
import { compareReplicas, type DataVerdict, type RoundResult } from './compare.ts';
import type { Replica } from './evidence.ts';
import { type TrackedReplica, trackReplica } from './sample.ts';

const MAX_ROUNDS = 3;

interface QueriedMember {
  readonly member: MemberTarget;
  readonly state: MemberSummary;
  readonly responses: MemberResponses;
}

/** The comparison for the whole ensemble. The field names are part of `status --output json`. */
export interface DataSummary {
  /** `same` only if every serving member was compared. */
  readonly result: DataVerdict['result'];
  /** The names of the members whose data differs from that of a majority of the voters. */
  readonly odd: readonly string[];
}

/**
 * Returns the states of the members with the result of the comparison. `queryAgain` must return newer responses than
 * the previous query did. Without it, no difference can be confirmed.
 */
export async function compareMembers(
  members: readonly QueriedMember[],
  queryAgain: ((member: MemberTarget) => Promise<QueriedMember>) | undefined,
  platform?: Platform,
): Promise<MemberSummary[]> {
  const states = members.map(({ state }) => state);
  if (members.length < 2) return states;
  const voterCount = Math.max(
    states.filter(({ votes }) => votes).length,
    // With --connect, some of the voters may not have been queried.
    ...states.map(({ reported }) => reported?.voters.length ?? 0),
  );
  const tracked = new Map<number, TrackedReplica>();
  const toReplicas = ({ state, responses }: QueriedMember, key: number): Replica[] => {
    if (!state.serves) return [];
    if (responses.reading !== undefined) tracked.set(key, trackReplica(tracked.get(key), responses.reading));
    const sample = responses.reading ? tracked.get(key)?.sample : getReportedSample(responses);
    return sample
      ? [{ key, votes: state.votes, mode: state.mode, version: state.version, sample, mark: state.dataMark }]
      : [];
  };
  let result = compareReplicas(members.flatMap(toReplicas), voterCount);
  for (let round = 1; round < MAX_ROUNDS && !result.isFinal && queryAgain !== undefined; round += 1) {
    const again = await Promise.all(
      members.map((queried) => (queried.state.serves ? queryAgain(queried.member) : queried)),
    );
    result = keepDifferences(result, compareReplicas(again.flatMap(toReplicas), voterCount, result.suspects));
  }
  return addDataProblems(
    states.map((state, key): MemberSummary => {
      if (!state.serves) return state;
      const unknown = { result: 'unknown', reason: 'no zxid and znode count were reported' } as const;
      return { ...state, data: result.verdicts.get(key) ?? unknown };
    }),
    platform,
  );
}

/** A later round that finds the members at different zxids does not take back a confirmed difference. */
function keepDifferences(earlier: RoundResult, later: RoundResult): RoundResult {
  const hasDifference = ({ verdicts }: RoundResult) =>
    [...verdicts.values()].some(({ result }) => result === 'different');
  return hasDifference(earlier) && !hasDifference(later) && later.suspects.size > 0 ? earlier : later;
}

/** A supervisor may report no sample, but it does pass on the zxid and the znode count. */
function getReportedSample({ report }: MemberResponses): ReplicaSample | undefined {
  const { zxid, nodeCount } = report?.zookeeper ?? {};
  if (report?.replica !== undefined || zxid === undefined || nodeCount === undefined) return report?.replica;
  return { zxid, nodeCount, digests: [] };
}

function addDataProblems(members: readonly MemberSummary[], platform: Platform | undefined): MemberSummary[] {
  // A member that could not be compared this time keeps its mark.
  const judged = members.map((member): MemberSummary => {
    const { data, dataMark } = member;
    if (dataMark === undefined || (data !== undefined && data.result !== 'unknown')) return member;
    return {
      ...member,
      data: { result: 'different', basis: dataMark.basis, detail: dataMark.detail, isOdd: true },
    };
  });
  const remedy = suggestReplacement(judged, platform);
  return judged.map((member) => {
    const { data, problems } = member;
    if (data?.result !== 'different') return member;
    const dataProblems = data.isOdd
      ? [`the member's data differs from the majority's (${data.detail})`, remedy]
      : [
          `the member's data differs from another member's (${data.detail}), and no majority is known to agree`,
          'start any member that is down and check again; if no member is named then, run `zk-entrypoint backup` on each member and restore the archive with the right data',
        ];
    return { ...member, problems: [...problems, ...dataProblems] };
  });
}

/** An empty member gets the leader's data, so a replacement helps only if a member with the right data will lead. */
function suggestReplacement(members: readonly MemberSummary[], platform: Platform | undefined): string {
  const voters = members.filter(({ votes }) => votes);
  const oddVoters = voters.filter(({ data }) => data?.result === 'different' && data.isOdd);
  if (oddVoters.length > voters.length / 2)
    return 'most voters have the wrong data by now, so run `zk-entrypoint backup` on a member that is not named, and restore that archive';
  const emptyVoters = voters.filter(({ serves, details }) => !serves && details?.volume === 'empty');
  if (oddVoters.length + emptyVoters.length > voters.length / 2)
    return 'too few voters have the right data to form a quorum, so run `zk-entrypoint backup` on a serving member that is not named, and restore that archive';
  const manualSteps =
    'run `zk-entrypoint hold` on the member, rename version-2 in its data directory and its transaction log directory, and run `zk-entrypoint release`';
  const steps = selectPlatformAdvice(platform, {
    kubernetes: 'run `kubectl zk replace-volume POD`',
    docker: manualSteps,
    machine: manualSteps,
  });
  const isLeaderOneOfSeveral = oddVoters.length > 1 && oddVoters.some(({ mode }) => mode === 'leader');
  return `to replace it with the data of the majority, ${steps}${isLeaderOneOfSeveral ? ', starting with the leader' : ''}`;
}

/** Returns undefined if there is nothing to compare, because there is only one member or none is serving. */
export function summarizeData(members: readonly MemberSummary[]): DataSummary | undefined {
  const results = members.map(({ data }) => data?.result);
  const result = (['different', 'unknown', 'same'] as const).find((candidate) => results.includes(candidate));
  const oddMembers = members.filter(({ data }) => data?.result === 'different' && data.isOdd);
  return result && { result, odd: oddMembers.map(({ name }) => name) };
}
