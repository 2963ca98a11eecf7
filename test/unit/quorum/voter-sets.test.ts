import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  chooseBootstrapVoters,
  classifyVoterChange,
  differByOneVoter,
  getNextVoterSet,
  majoritiesOverlap,
} from '../../../src/quorum/voter-sets.ts';

const IDS = [1, 2, 3, 4, 5, 6, 7];
const voterSets = subsets(IDS).filter((list) => list.length > 0);

function subsets(ids: readonly number[]): number[][] {
  const [first, ...rest] = ids;
  if (first === undefined) return [[]];
  return subsets(rest).flatMap((subset) => [subset, [first, ...subset]]);
}
const isQuorum = (subset: readonly number[], voters: readonly number[]) => subset.length * 2 > voters.length;
const quorumsOf = (voting: readonly number[], voters: readonly number[]) =>
  subsets(voting).filter((subset) => isQuorum(subset, voters));
const overlaps = (one: readonly number[], other: readonly number[]) => one.some((id) => other.includes(id));

/**
 * Checks by brute force that every possible quorum of the new voters shares a member with every quorum of the
 * previous voters. A new quorum can contain only previous voters, which have data, and the `chosen` members,
 * which may vote without data.
 */
function allQuorumsOverlap(
  list: readonly number[],
  previousVoters: readonly number[],
  chosen: readonly number[],
) {
  const voting = list.filter((id) => previousVoters.includes(id) || chosen.includes(id));
  const old = quorumsOf(previousVoters, previousVoters);
  return quorumsOf(voting, list).every((quorum) => old.every((one) => overlaps(quorum, one)));
}

describe('choosing which members without data may vote', () => {
  it('after a safe change of the voters, the chosen members cannot form a quorum that shares no member with an old quorum', async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...voterSets), fc.constantFrom(...voterSets), (list, previousVoters) => {
        fc.pre(classifyVoterChange(list, new Set(previousVoters)) === 'safe');
        expect(
          allQuorumsOverlap(list, previousVoters, chooseBootstrapVoters(list, new Set(previousVoters))),
        ).toBe(true);
      }),
      { numRuns: 2_000 },
    );
  });

  it('enough members are always chosen for a quorum to form, so that startup cannot wait forever', () => {
    for (const list of voterSets) {
      for (const previousVoters of [[], [1], [1, 2, 3], [1, 2, 3, 4, 5]]) {
        const voting =
          list.filter((id) => previousVoters.includes(id)).length +
          chooseBootstrapVoters(list, new Set(previousVoters)).length;
        expect(voting * 2 > list.length).toBe(true);
      }
    }
  });

  it('negative control: if every member without data may vote, a quorum can form that has no member of the old quorum', () => {
    const allEmptyVoters = (list: number[], previousVoters: number[]) =>
      list.filter((id) => !previousVoters.includes(id));
    expect(allQuorumsOverlap([1, 2, 3], [1], allEmptyVoters([1, 2, 3], [1]))).toBe(false);
  });
});

describe('a change of the voter set', () => {
  it.each([
    [[1], [1, 2, 3]],
    [
      [1, 2, 3],
      [1, 2, 3, 4, 5],
    ],
    [
      [1, 2, 3],
      [1, 2, 3],
    ],
    [
      [1, 2, 3],
      [1, 2],
    ],
    [
      [1, 2, 3],
      [1, 2, 4],
    ],
    [[], [1, 2, 3]],
  ] as const)('changing the voters from %j to %j is classified as safe', (previousVoters, list) => {
    expect(classifyVoterChange(list, new Set(previousVoters))).toBe('safe');
  });

  it.each([
    [
      [1, 2, 3, 4, 5],
      [1, 2, 3],
    ],
  ] as const)(
    'reducing the voters from %j to %j is classified as safe only if the remaining voters were serving together just before the change',
    (previousVoters, list) => {
      expect(classifyVoterChange(list, new Set(previousVoters))).toBe('after-serving');
    },
  );

  it.each([
    [[1, 2, 3], [1]],
    [
      [1, 2, 3],
      [1, 4, 5],
    ],
    [
      [1, 2, 3, 4, 5, 6],
      [1, 2, 3],
    ],
  ] as const)(
    'changing the voters from %j to %j is classified as unsafe, because too few of the old voters remain',
    (previousVoters, list) => {
      expect(classifyVoterChange(list, new Set(previousVoters))).toBe('unsafe');
    },
  );

  it('a change of the voters is classified as safe only if every new quorum overlaps every old quorum', () => {
    for (const list of voterSets) {
      for (const previousVoters of voterSets.filter(({ length }) => length < 6)) {
        if (classifyVoterChange(list, new Set(previousVoters)) !== 'safe') continue;
        expect(
          allQuorumsOverlap(list, previousVoters, chooseBootstrapVoters(list, new Set(previousVoters))),
        ).toBe(true);
      }
    }
  });
});

const setsUpToSix = voterSets.filter((list) => !list.includes(7));
const majoritiesOf = (list: readonly number[]) => quorumsOf(list, list);

describe('comparing two voter sets', () => {
  it('majoritiesOverlap gives the same result as a brute-force comparison of all majorities, for up to six voters', () => {
    const majorities = setsUpToSix.map(majoritiesOf);
    const allMajoritiesOverlap = (one: number, other: number) =>
      majorities[one]?.every((subset) =>
        majorities[other]?.every((otherMajority) => subset.some((id) => otherMajority.includes(id))),
      );
    const mismatches = setsUpToSix.flatMap((one, index) =>
      setsUpToSix
        .filter(
          (other, otherIndex) => majoritiesOverlap(one, other) !== allMajoritiesOverlap(index, otherIndex),
        )
        .map((other) => [one, other]),
    );
    expect(mismatches).toEqual([]);
  });

  it('after one voter is added or removed, every old majority shares a member with every new majority', () => {
    for (const list of setsUpToSix) {
      const adjacentSets = setsUpToSix.filter((each) => differByOneVoter(list, each));
      expect(adjacentSets.every((each) => majoritiesOverlap(list, each))).toBe(true);
      const all = adjacentSets.every((one) => adjacentSets.every((other) => majoritiesOverlap(one, other)));
      expect(all).toBe(list.length % 2 === 1);
    }
  });

  it.each([
    [
      [1, 2, 3],
      [1, 2, 3, 4, 5],
      [1, 2, 3, 4],
    ],
    [
      [1, 2, 3, 4, 5],
      [1, 2, 3],
      [1, 2, 3, 4],
    ],
    [
      [1, 2, 3],
      [1, 2, 4],
      [1, 2, 3, 4],
    ],
  ])(
    'a larger change of the voters is split into steps of one voter (from %j to %j, the first step is %j)',
    (from, to, next) => {
      expect(getNextVoterSet(from, to)).toEqual(next);
    },
  );
});
