import { quorumSize } from '../config/ensemble/member.ts';

/** The server ids of the voters of an ensemble, in any order. */
export type VoterSet = readonly number[];

export function sameVoters(first: VoterSet, second: VoterSet): boolean {
  return first.length === second.length && first.every((id) => second.includes(id));
}

/**
 * Checks whether every majority of one voter set overlaps every majority of the other. If so, the two sets
 * cannot elect two leaders at the same time.
 *
 * To avoid an overlap, each majority would first take the voters that only its own set contains. It would
 * take the rest from the shared voters. An overlap is unavoidable if the two majorities together need more
 * shared voters than exist.
 */
export function majoritiesOverlap(first: VoterSet, second: VoterSet): boolean {
  const sharedCount = first.filter((id) => second.includes(id)).length;
  const countSharedVotersNeeded = (voterSet: VoterSet) =>
    Math.max(0, quorumSize(voterSet.length) - (voterSet.length - sharedCount));
  return countSharedVotersNeeded(first) + countSharedVotersNeeded(second) > sharedCount;
}

/** Checks whether one voter set is the other plus exactly one voter. */
export function differByOneVoter(first: VoterSet, second: VoterSet): boolean {
  const [smaller, larger] = first.length < second.length ? [first, second] : [second, first];
  return larger.length === smaller.length + 1 && smaller.every((id) => larger.includes(id));
}

export function uniqueVoterSets(voterSets: readonly VoterSet[]): VoterSet[] {
  return voterSets.filter(
    (voterSet, index) => voterSets.findIndex((candidate) => sameVoters(candidate, voterSet)) === index,
  );
}

/**
 * Returns the voter set after the next step of a change from `from` to `to`. Each step adds or removes one
 * voter. Additions come first, lowest id first. Removals follow, highest id first.
 */
export function getNextVoterSet(from: VoterSet, to: VoterSet): VoterSet {
  const idsToAdd = to.filter((id) => !from.includes(id));
  if (idsToAdd.length > 0) return [...from, Math.min(...idsToAdd)];
  const idToRemove = Math.max(...from.filter((id) => !to.includes(id)));
  return from.filter((id) => id !== idToRemove);
}

export function formatVoterIds(ids: VoterSet): string {
  return ids.toSorted((a, b) => a - b).join(', ');
}

/**
 * Chooses which voters may vote with an empty volume so that the first quorum can form. Only voters that have
 * never had data are chosen, lowest id first. Only as many are chosen as are needed to reach a majority
 * (QuorumMaj).
 *
 * If any voter has data, the chosen voters are too few to form a quorum among themselves. The other empty
 * voters join once a quorum is serving.
 */
export function chooseBootstrapVoters(voters: VoterSet, previousVoters: ReadonlySet<number>): number[] {
  const newVoters = voters.filter((id) => !previousVoters.has(id)).toSorted((a, b) => a - b);
  const votersWithDataCount = voters.length - newVoters.length;
  return newVoters.slice(0, Math.max(0, quorumSize(voters.length) - votersWithDataCount));
}

/**
 * Classifies whether changing from `previousVoters` to `voters` can lose acknowledged writes.
 * - `safe`: every new quorum overlaps every old quorum, so it has all writes.
 * - `after-serving`: the remaining voters are a majority of the old voters. They have all writes only if they
 *   were serving together before the change. That is the case when a StatefulSet is scaled down.
 * - `unsafe`: too few of the old voters remain to form an old quorum.
 */
export function classifyVoterChange(voters: VoterSet, previousVoters: ReadonlySet<number>) {
  if (previousVoters.size === 0) return 'safe';
  const remainingCount = voters.filter((id) => previousVoters.has(id)).length;
  const minVotersForOverlap = previousVoters.size - quorumSize(previousVoters.size) + 1;
  if (Math.min(quorumSize(voters.length), remainingCount) >= minVotersForOverlap) return 'safe';
  return remainingCount >= quorumSize(previousVoters.size) ? 'after-serving' : 'unsafe';
}
