import { expect, it } from 'vitest';
import { describeRemainingSteps } from '../../../src/backup/manual-restore.ts';

it.each([
  ['a single server', 1, 0, [], /^run zk-entrypoint release/],
  ['three voters', 3, 0, [], /^run zk-entrypoint restore --join/],
  ['three voters without one', 3, 0, ['zk-2'], /that 2 voters have restored/],
  ['five voters without one', 5, 0, ['zk-4'], /that 3 voters have restored/],
  ['five voters without two', 5, 0, ['zk-3', 'zk-4'], /that 3 voters have restored/],
  ['three voters without two', 3, 0, ['zk-1', 'zk-2'], /^run zk-entrypoint restore --join/],
  ['three voters without their observer', 3, 1, ['zk-3'], /^run zk-entrypoint restore --join/],
])('the remaining steps of a manual restore suit %s', (_, voterCount, observerCount, without, expected) => {
  const members = Array.from({ length: voterCount + observerCount }, (_, index) => ({
    host: `zk-${index}.zk-headless`,
    role: index < voterCount ? 'participant' : 'observer',
  }));
  expect(describeRemainingSteps(members as never, without)).toMatch(expected);
});
