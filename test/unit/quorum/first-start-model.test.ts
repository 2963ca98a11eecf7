import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { isLongTestRun } from '../../support/long.ts';
import { type Faults, histories, runHistory } from './first-start-model.ts';

it('new hosts that start, crash and close their ports in any order lose no write, and form an ensemble', () =>
  fc.assert(
    fc.property(histories, (history) => runHistory(history)),
    { numRuns: isLongTestRun ? 30_000 : 1_500 },
  ));

it.each<[string, Faults, string]>([
  ['hangs if a restart forgets the decision to bootstrap', { forgetsDecision: true }, 'the ensemble hangs'],
  ['loses a write if a new volume has that decision', { assumesDecision: true }, 'acknowledged write'],
])('negative control: the simulated ensemble %s', async (_case, faults, error) => {
  const fails = (history: Parameters<typeof runHistory>[0]) =>
    runHistory(history, faults).then(
      () => true,
      (thrown: Error) => !thrown.message.includes(error),
    );
  const run = fc.assert(fc.property(histories, fails), { numRuns: 20_000, endOnFailure: true });
  await expect(run).rejects.toMatchObject({ cause: { message: 'Property failed by returning false' } });
});
