import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isLongTestRun } from '../../support/long.ts';
import { initialStates, keepsAllWrites, type Rules, type Step, steps } from './bootstrap-model.ts';

it('a simulated ensemble loses no acknowledged write in random sequences of crashes, lost volumes and scaling', async () => {
  await fc.assert(
    fc.property(steps, initialStates, (events, initialState) => keepsAllWrites(events, initialState)),
    { numRuns: isLongTestRun ? 50_000 : 5_000 },
  );
});

/**
 * Parses a comma-separated list of events. In `start 3` the number is a server id, and in `resize 3` it is
 * the new size.
 */
function parseEvents(text: string): Step[] {
  return text.split(', ').map((event) => {
    const [type = '', target = '1'] = event.split(' ');
    return { type, target: Number(target) - 1 };
  });
}

/**
 * Each case disables one safety rule and replays events that then lose a write. That loss shows that the rule
 * is needed.
 */
describe('the safety rules for starting with an empty volume', () => {
  it.each<[string, Partial<Rules>, number, string]>([
    [
      'if every member with an empty volume may bootstrap a new ensemble',
      { decide: () => ({ kind: 'create', mayStart: true }) },
      3,
      'crash 3, write, power-cut, lose 2, start 2, start 3',
    ],
    [
      'if a member that bootstrapped but never served counts as having data',
      { treatsUnservedAsEmpty: false },
      1,
      'write, resize 4, start 3, resize 3, start 2, start 3',
    ],
    [
      'if a member ignores its epoch and relies only on its state file to tell whether it has served',
      { readsEpoch: false },
      3,
      'crash-early 1, write, resize 1, start 1',
    ],
    [
      'if a scale-down that keeps too few voters is not refused',
      { refusesUnsafe: false },
      3,
      'crash 1, write, resize 1, start 1',
    ],
    [
      'if the remaining members do not serve with the old server list before a scale-down',
      { servesBeforeScaleDown: false },
      5,
      'crash 1, crash 2, write, resize 3, start 1, start 2',
    ],
    [
      'if removed members come back with their old volumes',
      { removesVolumes: false },
      5,
      'resize 3, start 1, start 2, write, resize 5, start 3, start 4, start 5',
    ],
  ])(
    'negative control: with one safety rule disabled, the simulated ensemble loses an acknowledged write (case: %s)',
    (_when, rules, size, events) => {
      const initialState = { size, served: true };
      expect(keepsAllWrites(parseEvents(events), initialState, rules)).toBe(false);
      expect(keepsAllWrites(parseEvents(events), initialState)).toBe(true);
    },
  );

  it('negative control: if every member with an empty volume may create a new ensemble, the random simulation loses a write', async () => {
    const broken = fc.property(steps, initialStates, (events, initialState) =>
      keepsAllWrites(events, initialState, { decide: () => ({ kind: 'create', mayStart: true }) }),
    );
    await expect(fc.assert(broken, { numRuns: 20_000 })).rejects.toMatchObject({
      cause: { message: 'Property failed by returning false' },
    });
  });
});
