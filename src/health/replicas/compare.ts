/** Decides which members hold the same data, and which member is the odd one if they do not. */

import { UNCONFIRMED_DIFFERENCE } from '../../quorum/replica-sample.ts';
import {
  type Basis,
  COMPARISONS,
  type Evidence,
  hasUncoveredMismatch,
  matchesMarkedData,
  type Replica,
} from './evidence.ts';

/** How a member's data compares with the others'. The field names are part of `status --output json`. */
export type DataVerdict =
  | { readonly result: 'same'; readonly basis: 'digest' | 'znode-count' }
  | {
      readonly result: 'different';
      readonly basis: Basis;
      readonly detail: string;
      /** True if a majority of the voters agree on other data. Otherwise it is unknown which member is right. */
      readonly isOdd: boolean;
      /** Set if the member is odd only because it has the data of a marked member. */
      readonly isCopy?: true;
    }
  | { readonly result: 'unknown'; readonly reason: string };

export interface RoundResult {
  /** The verdicts, by the key of each replica. */
  readonly verdicts: ReadonlyMap<number, DataVerdict>;
  /** The pairs of members that have differed. Pass them to the next round. */
  readonly suspects: ReadonlySet<string>;
  /** False if another round could change a verdict. */
  readonly isFinal: boolean;
}

/** Two members, from the point of view of the first. */
interface Pair {
  readonly id: string;
  readonly own: Replica;
  readonly other: Replica;
  readonly evidence: Readonly<Partial<Record<Basis, Evidence | undefined>>>;
}

const BASES = Object.keys(COMPARISONS) as Basis[];

/**
 * Compares one sample of each member. The samples are not taken at the same instant, so a difference counts only if an
 * earlier round has shown it too.
 */
export function compareReplicas(
  replicas: readonly Replica[],
  voterCount: number,
  earlierSuspects: ReadonlySet<string> = new Set(),
): RoundResult {
  const pairs = replicas.flatMap((own) =>
    replicas.filter((other) => other !== own).map((other) => comparePair(own, other, replicas)),
  );
  const differing = pairs.filter((pair) => hasResult(pair, 'different'));
  const confirmed = differing.filter(({ id }) => earlierSuspects.has(id));
  const agreeing = pairs.filter(
    (pair) => !differing.includes(pair) && !hasResult(pair, 'doubtful') && findAgreement(pair) !== undefined,
  );
  const { marked, copies } = findMarkedData(replicas, pairs, voterCount);
  const isTainted = (replica: Replica) => marked.includes(replica) || copies.includes(replica);
  const oddPairs = [
    ...findOddMembers(
      pairs.filter(({ own, other }) => !isTainted(own) && !isTainted(other)),
      confirmed.filter(({ own, other }) => !isTainted(own) && !isTainted(other)),
      voterCount,
    ),
    ...confirmed.filter(({ own, other }) => copies.includes(own) && !isTainted(other)),
  ];
  const isOdd = (replica: Replica) => marked.includes(replica) || oddPairs.some(({ own }) => own === replica);

  const judge = (replica: Replica): DataVerdict => {
    const isOwn = ({ own }: Pair) => own === replica;
    if (replica.mark !== undefined && marked.includes(replica))
      return { result: 'different', basis: replica.mark.basis, detail: replica.mark.detail, isOdd: true };
    const difference = oddPairs.find(isOwn) ?? confirmed.find((pair) => isOwn(pair) && !isOdd(pair.other));
    if (difference !== undefined)
      return {
        ...describeDifference(difference, isOdd(replica)),
        ...(copies.includes(replica) && { isCopy: true }),
      };
    if (differing.some((pair) => isOwn(pair) && !isOdd(pair.other)))
      return { result: 'unknown', reason: UNCONFIRMED_DIFFERENCE };
    const matches = agreeing.filter((pair) => isOwn(pair) && !isOdd(pair.other));
    const bases = matches.filter(({ own, other }) => !hasUncoveredMismatch(own, other)).map(findAgreement);
    if (bases.length > 0)
      return { result: 'same', basis: bases.includes('digest') ? 'digest' : 'znode-count' };
    if (matches.length > 0)
      return { result: 'unknown', reason: 'ZooKeeper found a digest mismatch after the last common digest' };
    if (replicas.length > 1 && replicas.every((other) => other === replica || isOdd(other)))
      return { result: 'unknown', reason: 'the data of every other member is known to be wrong' };
    if (pairs.some((pair) => isOwn(pair) && hasResult(pair, 'doubtful')))
      return {
        result: 'unknown',
        reason: 'the digests differ, but they are unreliable until more has been written',
      };
    return { result: 'unknown', reason: explainUnknown(replica, replicas) };
  };
  const verdicts = new Map(replicas.map((replica) => [replica.key, judge(replica)]));
  const stillSuspected = [...earlierSuspects].filter((id) => !agreeing.some((pair) => pair.id === id));
  const suspects = new Set([...stillSuspected, ...differing.map(({ id }) => id)]);
  const isOpen =
    suspects.size > confirmed.length ||
    (confirmed.length === 0 && pairs.some((pair) => hasResult(pair, 'doubtful'))) ||
    [...verdicts.values()].some(({ result }) => result === 'unknown');
  return { verdicts, suspects, isFinal: pairs.length === 0 || !isOpen };
}

function comparePair(own: Replica, other: Replica, all: readonly Replica[]): Pair {
  const evidence = Object.fromEntries(BASES.map((basis) => [basis, COMPARISONS[basis](own, other, all)]));
  return { id: `${own.key} ${other.key}`, own, other, evidence };
}

function hasResult({ evidence }: Pair, result: Evidence['result']): boolean {
  return BASES.some((basis) => evidence[basis]?.result === result);
}

/** The other comparisons can pass without having checked anything, so they do not show that the data is the same. */
function findAgreement({ evidence }: Pair): 'digest' | 'znode-count' | undefined {
  return (['digest', 'znode-count'] as const).find((basis) => evidence[basis]?.result === 'same');
}

/**
 * Returns the members whose mark still holds, and the unmarked ones that have the same data, as after a sync from a
 * marked leader. Neither counts toward a majority. A mark no longer holds if a majority of the voters, all unmarked,
 * has that member's data, and no unmarked voter has other data.
 */
function findMarkedData(replicas: readonly Replica[], pairs: readonly Pair[], voterCount: number) {
  const findMatches = (replica: Replica) => {
    const others = pairs.filter(({ own, other }) => own === replica && other.mark === undefined);
    const differing = others.filter((pair) => hasResult(pair, 'different'));
    const matching = others.filter(
      (pair) => !differing.includes(pair) && matchesMarkedData(pair.other, replica, replicas),
    );
    return {
      matches: matching.map(({ other }) => other),
      isUndisputed: !differing.some(({ other }) => other.votes),
    };
  };
  const marked = replicas.filter((replica) => {
    const { matches, isUndisputed } = findMatches(replica);
    const isRefuted = isUndisputed && matches.filter(({ votes }) => votes).length > voterCount / 2;
    return replica.mark !== undefined && !isRefuted;
  });
  return { marked, copies: marked.flatMap((replica) => findMatches(replica).matches) };
}

/**
 * Returns the pairs in which the first member differs from a majority of the voters. The operator will discard that
 * member's data, so the majority must agree in the very respect in which it differs, and be the only such majority.
 */
function findOddMembers(pairs: readonly Pair[], confirmed: readonly Pair[], voterCount: number): Pair[] {
  const members = new Set(confirmed.map(({ own }) => own));
  const oddPairs = BASES.flatMap((basis) =>
    [...members].flatMap((member) => {
      const peers = pairs.filter(({ own, evidence }) => own === member && evidence[basis]?.result === 'same');
      const group = [member, ...peers.map(({ other }) => other)];
      const isMajority = group.filter(({ votes }) => votes).length > voterCount / 2;
      const isDivided = confirmed.some(({ own, other }) => group.includes(own) && group.includes(other));
      return isMajority && !isDivided
        ? confirmed.filter(
            ({ other, evidence }) => other === member && evidence[basis]?.result === 'different',
          )
        : [];
    }),
  );
  const isContradictory = oddPairs.some(({ other }) => oddPairs.some(({ own }) => own === other));
  return isContradictory ? [] : oddPairs;
}

function describeDifference({ evidence }: Pair, isOdd: boolean): DataVerdict {
  const [verdict] = BASES.flatMap((basis) => {
    const found = evidence[basis];
    return found?.result === 'different' ? [{ ...found, basis, isOdd }] : [];
  });
  return verdict as DataVerdict;
}

function explainUnknown({ sample }: Replica, replicas: readonly Replica[]): string {
  if (replicas.length === 1) return 'no other member reports on its data';
  return sample.digests.length === 0
    ? 'no other member was at the same zxid, and there are no digests to compare'
    : 'no other member was at the same zxid or has a digest for a common one';
}
