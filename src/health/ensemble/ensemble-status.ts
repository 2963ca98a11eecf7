import { findLeastTolerantQuorum, toQuorumPeer } from '../../quorum/count-quorum.ts';
import { epochOfZxid } from '../../zookeeper/zxid.ts';
import { compareMembers, type DataSummary, summarizeData } from '../replicas/compare-members.ts';
import {
  type MemberResponses,
  type MemberSummary,
  type MemberTarget,
  summarizeMember,
} from './member-summary.ts';
import { isCommittedMember, type MemberTargets } from './members.ts';
import { type Scaling, summarizeMembership } from './membership.ts';
import { areWritesBlocked, describeQuorum, type QuorumCounts } from './quorum-verdict.ts';

/** The state of all members at one moment. `status --output json` prints this object, so its field names are public. */
export interface EnsembleStatus {
  readonly quorum: QuorumCounts & { readonly sentence: string };
  readonly members: readonly MemberSummary[];
  /** Whether the serving members hold the same data. */
  readonly data?: DataSummary | undefined;
  /** How the running members differ from the committed configuration. Present only with dynamic reconfiguration. */
  readonly membership?: ReturnType<typeof summarizeMembership> | undefined;
  /**
   * The ids of the voters and observers that the local settings ask for. The running ensemble may have other members.
   */
  readonly wished?: MemberTargets['configuredIds'];
}

/**
 * Queries all members in parallel and combines their responses. The `queryMember` callback must apply its own timeout
 * and never reject. If the members' data seems to differ, they are queried again after `waitForFreshStatus`.
 */
export async function collectEnsembleStatus(
  { members, name, committed, configuredIds, pods, isVolumeFull, platform, nowMs }: MemberTargets,
  queryMember: (member: MemberTarget) => Promise<MemberResponses>,
  waitForFreshStatus?: () => Promise<void>,
): Promise<EnsembleStatus> {
  const query = async (member: MemberTarget) => {
    const responses = await queryMember(member);
    return { member, responses, state: summarizeMember(member, responses, members.length, name, platform) };
  };
  const queriedMembers = await compareMembers(
    await Promise.all(members.map(query)),
    waitForFreshStatus && ((member) => waitForFreshStatus().then(() => query(member))),
    platform,
  );
  // The local settings may still list members that were removed from the ensemble and whose pods are gone. Omit a
  // member that neither responds nor appears in the committed configuration.
  const currentMembers = queriedMembers.filter(
    (member) => member.hasAnswered || committed === undefined || isCommittedMember(committed, member),
  );
  const leaderZxid = currentMembers.find(({ mode }) => mode === 'leader')?.zxid;
  const membersWithLag = currentMembers.map((member) => ({
    ...member,
    ...(!member.details?.resources && isVolumeFull?.(member) && { isVolumeFull: true as const }),
    lag: countTransactionsBehind(leaderZxid, member.zxid),
  }));
  const membership =
    committed &&
    summarizeMembership(committed, membersWithLag, configuredIds?.observers, pods, platform, nowMs);
  return {
    quorum: summarizeQuorum(membersWithLag, membership),
    members: membersWithLag,
    data: summarizeData(membersWithLag),
    membership,
    wished: configuredIds,
  };
}

/**
 * Returns how many transactions a member is behind the leader, or undefined if their epochs differ. The upper 32 bits
 * of a zxid are the epoch, and the lower 32 bits count the transactions within it (ZxidUtils). A member that was
 * queried slightly later than the leader can appear to be ahead. The result is 0 in that case.
 */
export function countTransactionsBehind(
  leaderZxid: string | undefined,
  memberZxid: string | undefined,
): number | undefined {
  if (leaderZxid === undefined || memberZxid === undefined) return undefined;
  const leaderZxidValue = BigInt(leaderZxid);
  const memberZxidValue = BigInt(memberZxid);
  if (epochOfZxid(leaderZxidValue) !== epochOfZxid(memberZxidValue)) return undefined;
  return Math.max(0, Number(leaderZxidValue - memberZxidValue));
}

/** Counts the voters and describes the quorum in one message. */
export function summarizeQuorum(
  members: readonly MemberSummary[],
  scaling?: Scaling,
): EnsembleStatus['quorum'] {
  const counts = countVoters(members);
  const { headline, advice } = describeQuorum(members, counts, scaling);
  return { ...counts, sentence: [headline, ...advice].join('; ') };
}

function countVoters(members: readonly MemberSummary[]): QuorumCounts {
  const { voters, available, needed, margin } = countLeastTolerantQuorum(members);
  const isStandalone = members.some(({ serves, mode }) => serves && mode === 'standalone');
  const isBlocked = areWritesBlocked(members, voters.length - needed);
  return {
    // A member serves only while its leader has quorum, so one serving member proves that a quorum exists, even if
    // most voters are unreachable from here.
    exists: !isBlocked && members.some(({ serves }) => serves),
    ...(isBlocked && { isBlocked }),
    voters: voters.length,
    serving: isStandalone ? Number(!isBlocked) : available.length,
    needed,
    survives: Math.max(0, margin),
  };
}

/**
 * Counts the quorum according to each member's own voter list, and returns the count that tolerates the fewest
 * failures. The voter lists can differ during a rolling update.
 */
function countLeastTolerantQuorum(
  members: readonly MemberSummary[],
): ReturnType<typeof findLeastTolerantQuorum> {
  // Each member reports its voters as a list of server ids. Those lists are usable only if the id of every serving
  // member is known. The id can be unknown for a member that was specified with --connect, unless its supervisor
  // reports the id.
  const areServingIdsKnown = members.every(
    ({ id, reported, serves }) => !serves || (id ?? reported?.id) !== undefined,
  );
  const peers = members.map((member, index) => {
    const reported = areServingIdsKnown ? member.reported : undefined;
    const placeholderId = -1 - index;
    return toQuorumPeer({ ...member, reported }, member.id ?? reported?.id ?? placeholderId);
  });
  const voterIds = peers.filter((_, index) => members[index]?.votes).map(({ member }) => member.id);
  return findLeastTolerantQuorum([...new Set(voterIds)], peers);
}
