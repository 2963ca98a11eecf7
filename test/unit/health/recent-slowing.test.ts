import { expect, it } from 'vitest';
import { buildConventionalMetrics } from '../../../src/health/metrics/mntr.ts';
import {
  addSlowingSample,
  measureRecentSlowing,
  type SlowingSample,
} from '../../../src/health/recent-slowing.ts';

const toMntr = (seconds: number | undefined) =>
  new Map(seconds === undefined ? [] : [['zk_clients_slowed_ms', String(seconds * 1_000)]]);

/** Each list has the counter in seconds, once a minute. The last value is the one that `status` reads. */
it.each<[string, (number | undefined)[], number | undefined]>([
  ['slowing that goes on', [0, 0, 20, 45], 45],
  ['slowing that has just ended', [100, 130, 130, 130, 130, 130], 30],
  ['slowing across an election', [5, undefined, 25], 20],
  ['slowing after a reset of the counter', [500, 0, 15], 15],
  ['a brief burst', [0, 0, 9], undefined],
  ['brief bursts that add up over a long time', [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12], undefined],
  ['slowing long ago', [0, 600, 600, 600, 600, 600, 600], undefined],
  ['a counter without an earlier sample', [600], undefined],
  ['a server without the extension', [undefined, undefined], undefined],
])('the seconds that are reported for %s', (_, counters, expected) => {
  let samples: SlowingSample[] = [];
  for (const [minute, seconds] of counters.slice(0, -1).entries())
    samples = addSlowingSample(samples, toMntr(seconds), minute * 60_000);
  expect(measureRecentSlowing(samples, toMntr(counters.at(-1)), (counters.length - 1) * 60_000)).toBe(
    expected,
  );
});

it('the slowed time is exported as a counter in seconds', () => {
  expect(buildConventionalMetrics(toMntr(1.5))).toContainEqual(
    expect.objectContaining({
      name: 'zookeeper_clients_slowed_seconds_total',
      type: 'counter',
      samples: [{ value: 1.5 }],
    }),
  );
});
