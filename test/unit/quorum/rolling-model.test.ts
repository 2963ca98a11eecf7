import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decideVoterChange, type VoterChangeInput } from '../../../src/quorum/startup/static-list-change.ts';
import { majoritiesOverlap } from '../../../src/quorum/voter-sets.ts';
import { isLongTestRun } from '../../support/long.ts';
import {
  endsServing,
  findViolation,
  type RollingRules,
  type RollingStep,
  rollingSteps,
  TARGET_LISTS,
} from './rolling-model.ts';

const sizes = fc.integer({ min: 1, max: 5 });
const unguarded: Partial<RollingRules> = { decideList: () => ({ kind: 'start' }) };

/**
 * A deliberately weak startup check for the negative controls. It compares only the voter sets that the
 * member can see, and does not wait for unreachable members.
 */
const pairwise: Partial<RollingRules> = {
  decideList(input: VoterChangeInput) {
    const peerVoterSets = input.peers.flatMap(({ status, member }) =>
      status?.voters.includes(member.id) ? [status.voters] : [],
    );
    const all = [...peerVoterSets, ...input.announcedVoterSets, input.lastStartVoters ?? input.voters];
    return all.every((list) => majoritiesOverlap(list, input.voters))
      ? { kind: 'start' }
      : decideVoterChange(input);
  },
};

describe('rolling out a changed static server list', () => {
  it('a simulated rollout never elects two leaders or loses a write, with random server lists, crashes and network partitions', async () => {
    await fc.assert(
      fc.property(rollingSteps, sizes, (events, size) => findViolation(events, size) === undefined),
      { numRuns: isLongTestRun ? 30_000 : 5_000 },
    );
  }, 300_000);

  it('negative control: if members start without checking the server lists of their peers, a simulated rollout elects two leaders or loses a write', async () => {
    const broken = fc.property(
      rollingSteps,
      sizes,
      (events, size) => findViolation(events, size, unguarded) === undefined,
    );
    await expect(fc.assert(broken, { numRuns: 20_000 })).rejects.toMatchObject({
      cause: { message: 'Property failed by returning false' },
    });
  }, 300_000);
});

/**
 * Parses a comma-separated list of events, in which each digit is a server id:
 * - `roll 3` restarts member 3 with the server list that is being rolled out.
 * - `target 123` begins the rollout of a server list with members 1, 2 and 3.
 * - `part 345` partitions the network between members 3, 4 and 5 and the other members.
 */
function parseEvents(text: string): RollingStep[] {
  return text.split(', ').flatMap((event): RollingStep[] => {
    const [type = '', ids = '1'] = event.split(' ');
    const argument = Number(ids) - 1;
    if (type === 'target')
      return [{ type, argument: TARGET_LISTS.findIndex((list) => list.join('') === ids) }];
    if (type === 'part')
      return [{ type, argument: [...ids].reduce((bits, id) => bits | (1 << (Number(id) - 1)), 0) }];
    return Array.from({ length: type === 'roll' ? 3 : 1 }, () => ({ type, argument }));
  });
}

/**
 * Parses events that were copied from a failed random test. Their numbers are raw `RollingStep` arguments,
 * not server ids.
 */
const parseRawEvents = (text: string): RollingStep[] =>
  text.split(', ').map((event) => {
    const [type = '', argument = '0'] = event.split(' ');
    return { type, argument: Number(argument) };
  });

/** Regression cases. The random test above generates each of these sequences only about once in a million runs. */
describe('regression cases for rolling out a changed server list', () => {
  it.each<[string, string]>([
    [
      'when a member returns to its old server list after its peers have served with the new list that it reported',
      'less, less, roll 31, roll 46, roll 48, roll 7, roll 7, roll 14, roll 42, target 49, more, roll 59, less, forget, write, roll 13, write-few, roll, roll, crash 33, roll, roll, roll 14, roll 49, roll, roll, roll 33, roll 46, roll',
    ],
    [
      'when followers change their server list twice while the leader still has the original one',
      'less, roll 31, roll 39, roll 30, less, roll, roll, roll, write-few, less, roll, roll, roll 56, roll 46, roll, roll 4, roll 13, roll, roll, roll, roll 30, roll, roll, roll',
    ],
  ])(
    'a simulated rollout loses no write when the server list changes repeatedly (case: %s)',
    (_title, events) => {
      expect(findViolation(parseRawEvents(events), 5)).toBeUndefined();
    },
  );
});

/**
 * Each case disables one safety rule and replays events that then cause two leaders or a lost write. That
 * failure shows that the rule is needed.
 */
describe('the safety rules for rolling out a changed server list', () => {
  it.each<[string, Partial<RollingRules>, number, string]>([
    [
      'when scaling from three to five if members start without checking the server lists of their peers',
      unguarded,
      3,
      'target 12345, roll 4, roll 5, elect, roll 3, part 345, elect',
    ],
    [
      'when scaling from five to three if members start without checking the server lists of their peers',
      unguarded,
      5,
      'target 123, roll 3, roll 2, part 23, elect',
    ],
    [
      'when one of three ids is replaced if members start without checking the server lists of their peers',
      unguarded,
      3,
      'target 124, roll 4, elect, roll 2, part 13, elect',
    ],
    [
      'when scaling from four to five and then to three during a partition, if unreachable members are ignored',
      pairwise,
      4,
      'more, roll 5, elect, roll 4, elect, roll 3, elect, part 345, elect, target 123, roll 2, roll 1, elect',
    ],
    [
      'when scaling from two to three and then to one during a partition, if unreachable members are ignored',
      pairwise,
      2,
      'more, roll 3, elect, roll 2, elect, part 23, elect, target 1, roll 1, elect',
    ],
    [
      'if removed voters are not queried',
      { queriesRemovedVoters: false },
      4,
      'more, roll 5, elect, roll 4, elect, crash 5, elect, crash 3, elect, roll 5, elect, target 123, roll 3, roll 2, elect',
    ],
    [
      'if a member forgets the server list that it reported to its peers and restarts with the previous one',
      { storesAnnouncedVoters: false },
      5,
      'crash 4, crash 5, target 123, roll 3, roll 2, roll 1, roll 2, crash 3, part 345, target 12345, roll 3, roll 4, roll 5, elect',
    ],
    [
      'if the server list changes again before the members have served with it',
      { usesLastServedVoters: false },
      5,
      'less, crash 5, roll 4, elect, roll 3, elect, roll 2, elect, roll 1, elect, less, crash 4, roll 3, elect, roll 2, elect, roll 1, elect, crash 3, elect, write-few, more, roll 4, roll 1, roll 2, roll 3, more, roll 5, roll 4, roll 3, part 345, elect',
    ],
    [
      'if removed voters are not queried because an older state file lacks their addresses',
      { queriesRemovedVoters: false },
      4,
      'more, roll 5, elect, roll 4, elect, crash 5, elect, crash 3, elect, roll 5, elect, target 123, forget 3, roll 3, crash 2, forget 2, roll 2, elect',
    ],
  ])(
    'negative control: with one safety rule disabled, a simulated rollout elects two leaders or loses a write (case: %s)',
    (_when, rules, size, events) => {
      expect(findViolation(parseEvents(events), size, rules)).toBeDefined();
      expect(findViolation(parseEvents(events), size)).toBeUndefined();
    },
  );
});

describe('the startup check for a changed server list', () => {
  it('known limitation: two leaders can be elected if removed members keep serving while their peers cannot reach their health endpoints', () => {
    const before =
      'more, roll 5, elect, roll 4, elect, crash 5, elect, crash 3, elect, roll 5, elect, target 123, ';
    expect(findViolation(parseEvents(`${before}deafen 4, deafen 5, roll 3, roll 2, elect`), 4)).toBe(
      'two leaders',
    );
  });
});

/**
 * These cases check that rollouts finish. Without them, a startup check that blocked every member forever
 * would pass, because it never elects two leaders or loses a write.
 */
describe('completing the rollout of a changed server list', () => {
  const all = 'roll 6, roll 5, roll 4, roll 3, roll 2, roll 1';
  /**
   * Returns the events that restart the members from the highest id down, as a StatefulSet does.
   * `stopRemoved` has the events that first stop the removed members.
   */
  const roll = (stopRemoved = '') =>
    `${stopRemoved}roll 5, elect, roll 4, elect, roll 3, elect, roll 2, elect, roll 1, elect`;
  it.each<[string, number, string]>([
    ['scaling from one to two to three', 1, `more, roll 2, roll 1, elect, roll 2, elect, more, ${roll()}`],
    ['scaling from three to four to five', 3, `more, ${roll()}, more, ${roll()}`],
    ['scaling from five to four to three', 5, `less, ${roll('crash 5, ')}, less, ${roll('crash 4, ')}`],
    [
      'scaling from three to four while one member is down',
      3,
      `crash 1, elect, more, roll 4, elect, roll 3, elect, roll 2, elect, roll 1, elect`,
    ],
    [
      'scaling from three to four, rolled back halfway',
      3,
      `more, roll 4, elect, roll 3, elect, less, crash 4, ${roll()}`,
    ],
    [
      'scaling from three to five with all members stopped',
      3,
      `crash 1, crash 2, crash 3, target 12345, ${all}, ${all}, elect, ${all}, elect`,
    ],
    [
      'scaling from five to three with all members stopped',
      5,
      `crash 1, crash 2, crash 3, crash 4, crash 5, target 123, ${all}, ${all}, elect`,
    ],
    [
      'scaling from five to three, rolled back after quorum is lost',
      5,
      'crash 5, target 123, crash 4, roll 3, target 12345, roll 3, elect, roll 4, roll 5, elect',
    ],
    [
      'scaling from three to four with state files from an older version',
      3,
      `crash 1, crash 2, crash 3, forget 1, forget 2, forget 3, more, roll 3, roll 2, ${roll()}, roll 4, ${roll()}`,
    ],
    [
      'a rolling restart with an unchanged list while all health endpoints are unreachable',
      3,
      'deafen 1, deafen 2, deafen 3, crash 1, roll 1, elect, crash 2, roll 2, elect, crash 3, roll 3, elect',
    ],
    ['rolling back a mistaken server list', 3, `target 12345, roll 3, target 123, roll 3, elect`],
  ])(
    'a valid rollout is not blocked by the startup checks, and ends with all members serving (case: %s)',
    (_title, size, events) => {
      expect(endsServing(parseEvents(events), size)).toBe(true);
    },
  );
});
