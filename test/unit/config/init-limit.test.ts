import { describe, expect, it } from 'vitest';
import { resolveConfig } from '../../../src/config/resolve.ts';
import { MIB } from '../../../src/util/units.ts';
import { createFakeMachine } from '../../support/fake-machine.ts';

async function renderEntries(snapshotMib: number, variables: Record<string, string> = {}) {
  const machine = {
    ...createFakeMachine({
      variables: { ZK_ENSEMBLE: 'a;b;c', ZK_MYID: '1', ...variables },
      release: '3.9.6',
      logging: 'logback',
    }),
    estimateSnapshotBytes: () => snapshotMib * MIB,
  };
  const { validationInput } = await resolveConfig(machine, { versionAssumption: { kind: 'nothing' } });
  return Object.fromEntries(validationInput.entries.map(({ key, value }) => [key, value]));
}

describe('the default initLimit', () => {
  it.each([
    [0, '10'],
    [3, '10'],
    [64, '26'],
    [645, '171'],
    [50_000, '200'],
  ])(
    'the default initLimit grows with the snapshot size, from 10 up to 200 ticks (a snapshot of %i MiB gives %s ticks)',
    async (snapshotMib, initLimit) => {
      expect((await renderEntries(snapshotMib))['initLimit']).toBe(initLimit);
    },
  );

  it('a shorter tickTime raises the default initLimit, so the time allowed for the snapshot transfer stays the same', async () => {
    expect((await renderEntries(64, { ZK_TICK_TIME: '500' }))['initLimit']).toBe('74');
  });

  it('when initLimit is raised for a large snapshot, the timeout for connecting to the leader stays at 10 ticks', async () => {
    expect((await renderEntries(645))['connectToLearnerMasterLimit']).toBe('10');
    expect(await renderEntries(0)).not.toHaveProperty('connectToLearnerMasterLimit');
  });

  it('an explicit ZK_INIT_LIMIT=10 is not raised, even if the snapshot is large', async () => {
    const entries = await renderEntries(645, { ZK_INIT_LIMIT: '10' });
    expect(entries['initLimit']).toBe('10');
    expect(entries).not.toHaveProperty('connectToLearnerMasterLimit');
  });
});
