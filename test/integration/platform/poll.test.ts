import { expect, it } from 'vitest';
import { alignDelay } from '../../../src/platform/poll.ts';

it.each([
  [2_000, 5_003, 1_997],
  [2_000, 4_999, 2_001],
  [1_000, 5_600, 1_400],
  [500, 5_003, 500],
  [0, 5_003, 0],
])('a delay of %i ms that begins at %i ms lasts %i ms', (delayMs, nowMs, alignedMs) => {
  expect(alignDelay(delayMs, nowMs)).toBe(alignedMs);
});
