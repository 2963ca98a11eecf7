import { quorumSize } from '../../config/ensemble/member.ts';
import { createFinding, type Finding } from '../../findings/finding.ts';
import { describeMissingStatus, isPeerServing, type Peer } from '../peer.ts';
import {
  differByOneVoter,
  formatVoterIds,
  getNextVoterSet,
  majoritiesOverlap,
  sameVoters,
  uniqueVoterSets,
  type VoterSet,
} from '../voter-sets.ts';

/** The input for deciding whether a member with static membership may start with its configured voters. */
export interface VoterChangeInput {
  readonly myid: number;
  readonly voters: VoterSet;
  /**
   * The voters that this member's server was last started with, or undefined if the state file does not
   * record them.
   */
  readonly lastStartVoters: VoterSet | undefined;
  /**
   * Voter sets that this member has reported to its peers since its server was last started. Peers may have
   * based their own decision to start on these reports.
   */
  readonly announcedVoterSets: readonly VoterSet[];
  /** The voters that this member last served with. Empty if it has never served. */
  readonly lastServedVoters: VoterSet;
  /** The other configured voters, and the voters that only the previous server list has. */
  readonly peers: readonly Peer[];
}

/**
 * Whether this member may start with its configured voters. If it may not, `finding` is the message that
 * explains why.
 */
export type VoterChangeDecision =
  { readonly kind: 'start' } | { readonly kind: 'wait' | 'refuse'; readonly finding: Finding };

/**
 * Decides whether this member may start with its configured voters. The goal is to prevent split brain while
 * a changed static server list is rolled out: each server counts votes by its own list (QuorumMaj,
 * FastLeaderElection), so two lists whose majorities do not overlap can elect two leaders.
 *
 * 1. Startup is refused if a quorum is already serving with another list, and the majorities of the two lists
 *    might not overlap.
 * 2. Otherwise, a member whose list is unchanged may always start.
 * 3. If one voter was added to or removed from an odd-sized list, the member may start even if peers are
 *    unreachable. The majorities of all such lists overlap.
 * 4. After any other change, the member waits until all voters respond. The unreachable voters might form a
 *    majority of another list.
 */
export function decideVoterChange(input: VoterChangeInput): VoterChangeDecision {
  const { myid, voters } = input;
  if (!voters.includes(myid)) return { kind: 'start' };
  const secondQuorumFinding = detectSecondQuorum(input);
  if (secondQuorumFinding !== undefined) return { kind: 'refuse', finding: secondQuorumFinding };
  const otherVoterSets = collectOtherVoterSets(input);
  if (isVoterSetUnchanged(input) || isSafeWithoutResponses(input, otherVoterSets)) return { kind: 'start' };
  const reasons = [
    ...describeMissingVoters(input, otherVoterSets),
    ...describeConflictingPeers(input, otherVoterSets),
  ];
  return reasons.length === 0
    ? { kind: 'start' }
    : { kind: 'wait', finding: createWaitFinding(input, otherVoterSets, reasons) };
}

/**
 * Checks whether the server was last started with these voters, and no other voter set has been reported to
 * peers since.
 */
export function isVoterSetUnchanged(
  input: Omit<VoterChangeInput, 'myid' | 'lastServedVoters' | 'peers'>,
): boolean {
  return (
    input.lastStartVoters !== undefined &&
    input.announcedVoterSets.length === 0 &&
    sameVoters(input.lastStartVoters, input.voters)
  );
}

/** Returns the status of each peer that responded and regards itself as a voter. */
function getRespondingVoters({ peers }: VoterChangeInput) {
  return peers.flatMap((peer) => {
    const { status, member } = peer;
    return status?.voters.includes(member.id)
      ? [{ ...status, host: member.host, isServing: isPeerServing(peer) }]
      : [];
  });
}

/**
 * Returns an error if starting this member could cause split brain. That is the case if a quorum is serving
 * with other voters, and its majority might not overlap a majority of the configured voters.
 *
 * False reports from a minority must not be able to block a member that has data. The other voter set is
 * therefore trusted only if a majority of the configured voters report it, or if this member's state file
 * records it. A member without data has nothing to lose, so two reports are enough in that case.
 */
function detectSecondQuorum(input: VoterChangeInput): Finding | undefined {
  const { voters, lastStartVoters, lastServedVoters } = input;
  const hasNoData = lastStartVoters === undefined && lastServedVoters.length === 0;
  const requiredReports = hasNoData ? 2 : Math.max(2, quorumSize(voters.length));
  const servingVoters = getRespondingVoters(input).filter((peer) => peer.isServing);
  for (const otherVoters of uniqueVoterSets(servingVoters.map((peer) => peer.voters))) {
    const reporters = servingVoters.filter((peer) => sameVoters(peer.voters, otherVoters));
    const isCredible =
      reporters.length >= requiredReports ||
      getRecordedVoterSets(input).some((recorded) => sameVoters(recorded, otherVoters));
    if (
      isCredible &&
      reporters.length >= quorumSize(otherVoters.length) &&
      !majoritiesOverlap(otherVoters, voters)
    )
      return createSecondQuorumFinding(voters, otherVoters, reporters);
  }
  return undefined;
}

const SERVER_LIST_SETTINGS = 'ZK_REPLICAS or ZK_ENSEMBLE';

/** Creates the error for a member that could form a second quorum while another quorum is serving. */
export function createSecondQuorumFinding(
  voters: VoterSet,
  otherVoters: VoterSet,
  servingVoters: readonly { readonly host: string }[],
): Finding {
  const hosts = servingVoters.map(({ host }) => host).join(', ');
  return createFinding('ZK-PEER-008', {
    subject: SERVER_LIST_SETTINGS,
    problem: `the configured voters are ${formatVoterIds(voters)}, but a quorum (${hosts}) is serving with the voters ${formatVoterIds(otherVoters)}, so there could be two quorums`,
    remedy: describeSafeChange(otherVoters, voters),
  });
}

/** Returns the voter sets in this member's state file. */
function getRecordedVoterSets({
  lastStartVoters,
  announcedVoterSets,
}: VoterChangeInput): readonly VoterSet[] {
  return lastStartVoters === undefined ? announcedVoterSets : [lastStartVoters, ...announcedVoterSets];
}

/**
 * Checks whether a voter set can be ignored because it has only one server and this member has never served.
 * No second quorum can form in that case. A standalone server accepts no followers, and `decideBootstrap`
 * does not let new members form a quorum without that server.
 */
function isIgnorableSingleServer({ lastServedVoters }: VoterChangeInput, voterSet: VoterSet): boolean {
  return lastServedVoters.length === 0 && voterSet.length === 1;
}

/** Returns the voter sets, other than the configured one, that this member has used or that a peer uses. */
function collectOtherVoterSets(input: VoterChangeInput): VoterSet[] {
  const peerVoterSets = getRespondingVoters(input).map(({ voters }) => voters);
  return uniqueVoterSets([...getRecordedVoterSets(input), ...peerVoterSets]).filter(
    (voterSet) => !sameVoters(voterSet, input.voters) && !isIgnorableSingleServer(input, voterSet),
  );
}

/**
 * Checks whether the change of voters is safe no matter which list the unreachable voters have. All lists
 * that differ by one voter from the same odd-sized list have overlapping majorities. That is not true for an
 * even-sized list.
 *
 * If the volume has data but no state file, the voters are assumed to be unchanged. A member that has just
 * been migrated to zk-entrypoint therefore does not have to wait.
 */
function isSafeWithoutResponses(
  { voters, lastStartVoters, announcedVoterSets, lastServedVoters }: VoterChangeInput,
  otherVoterSets: readonly VoterSet[],
): boolean {
  const isOneStepFromOddSet = (voterSet: VoterSet) =>
    voterSet.length % 2 === 1 && differByOneVoter(voterSet, voters);
  const announcedOnlyTheseVoters = announcedVoterSets.every((voterSet) => sameVoters(voterSet, voters));
  const isSmallChange =
    lastStartVoters === undefined ? lastServedVoters.length > 0 : isOneStepFromOddSet(lastStartVoters);
  if (announcedOnlyTheseVoters && isSmallChange)
    return otherVoterSets.every((voterSet) => majoritiesOverlap(voterSet, voters));
  return otherVoterSets.every(isOneStepFromOddSet);
}

/**
 * Returns a reason for each voter that must respond before this member starts, but has not. All configured
 * voters must respond. A removed voter may stay unreachable if a majority of its old voter set has responded.
 */
function describeMissingVoters(input: VoterChangeInput, otherVoterSets: readonly VoterSet[]): string[] {
  const { myid, peers, voters, lastStartVoters, announcedVoterSets } = input;
  const findPeer = (id: number) => peers.find(({ member }) => member.id === id);
  const findUnresponsiveIds = (voterSet: VoterSet) =>
    voterSet.filter((id) => id !== myid && findPeer(id)?.status === undefined);
  const setsWithoutMajority = otherVoterSets.filter(
    (voterSet) => voterSet.length - findUnresponsiveIds(voterSet).length < quorumSize(voterSet.length),
  );
  // In a rollback, this member has reported a new voter set to its peers, but returns to its previous voters
  // without having used the new set. Only the voters in the reported sets must respond then, because no other
  // voter can have acted on the report.
  const isRollback = lastStartVoters !== undefined && sameVoters(lastStartVoters, voters);
  const requiredVoters = isRollback
    ? voters.filter((id) => announcedVoterSets.some((voterSet) => voterSet.includes(id)))
    : voters;
  return [...new Set([requiredVoters, ...setsWithoutMajority].flatMap(findUnresponsiveIds))].map((id) => {
    const peer = findPeer(id);
    return peer === undefined ? `member ${id} was not queried` : describeMissingStatus(peer);
  });
}

/**
 * Returns a reason for each peer that blocks a change between voter sets whose majorities might not overlap.
 * Such a change has two requirements. No member may still use a conflicting voter set. All members with data
 * must have last served with the same voters, because some of them could otherwise lack acknowledged writes.
 */
function describeConflictingPeers(input: VoterChangeInput, otherVoterSets: readonly VoterSet[]): string[] {
  const respondingVoters = getRespondingVoters(input);
  const mayNotOverlap = (voterSet: VoterSet) => !majoritiesOverlap(voterSet, input.voters);
  const lastServedVoterSets = uniqueVoterSets([
    input.lastServedVoters,
    ...respondingVoters.map(({ known }) => known),
  ]).filter((voterSet) => voterSet.length > 0 && !isIgnorableSingleServer(input, voterSet));
  if (![...otherVoterSets, ...lastServedVoterSets].some(mayNotOverlap)) return [];
  const conflictingPeers = respondingVoters.filter(({ voters }) => mayNotOverlap(voters));
  if (conflictingPeers.length > 0)
    return conflictingPeers.map(
      ({ host, voters }) => `${host} still has the voters ${formatVoterIds(voters)}`,
    );
  if (lastServedVoterSets.length < 2) return [];
  return respondingVoters
    .filter(({ known }) => known.length > 0)
    .map(
      ({ host, known }) =>
        `${host} last served with the voters ${formatVoterIds(known)} (if it was removed since, empty its volume)`,
    );
}

function createWaitFinding(
  { voters }: VoterChangeInput,
  otherVoterSets: readonly VoterSet[],
  reasons: readonly string[],
): Finding {
  const previousVoters =
    otherVoterSets.find((voterSet) => !majoritiesOverlap(voterSet, voters)) ?? otherVoterSets[0] ?? [];
  return createFinding('ZK-PEER-009', {
    subject: SERVER_LIST_SETTINGS,
    problem: `the voters changed from ${formatVoterIds(previousVoters)} to ${formatVoterIds(voters)}, so this member waits until the old server list cannot form a second quorum: ${reasons.join(', and ')}`,
    remedy: majoritiesOverlap(previousVoters, voters)
      ? `start the unreachable members and finish the rollout of the voters ${formatVoterIds(previousVoters)} first, or roll this member back to that server list`
      : describeSafeChange(previousVoters, voters),
  });
}

function describeSafeChange(from: VoterSet, to: VoterSet): string {
  return `change one voter at a time and finish each rollout before the next change (next: the voters ${formatVoterIds(getNextVoterSet(from, to))}), or stop all members and start them with the new server list`;
}
