import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { isLongTestRun } from '../../support/long.ts';
import { type Faults, type History, histories, runHistory } from './first-start-model.ts';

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

it('two copies from a stuck first start form no second quorum, unless they cannot be told from their originals', async () => {
  const forEach = (type: History['steps'][number]['type'], ...ids: number[]) =>
    ids.map((id) => ({ type, id }));
  const rounds = forEach('round', ...Array<number>(10).fill(1));
  const history: History = {
    size: 3,
    version: '3.9.6',
    closed: { health: [1, 2, 3], quorum: [] },
    steps: [
      ...[...forEach('start', 1, 2, 3), ...rounds, ...forEach('copy-volume', 1, 2), ...forEach('write', 1)],
      ...[...forEach('toggle-quorum', 3), ...forEach('restore-copy', 1, 2), ...forEach('start', 1, 2)],
      ...[...rounds, ...forEach('write', 1)],
    ],
  };
  await runHistory(history);
  await expect(runHistory(history, { copiesMarker: true })).rejects.toThrow('without an acknowledged write');
});
