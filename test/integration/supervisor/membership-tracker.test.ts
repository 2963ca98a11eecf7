import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { type ResolvedConfig, resolveConfig } from '../../../src/config/resolve.ts';
import { MemberState } from '../../../src/supervisor/member-state.ts';
import { MembershipTracker } from '../../../src/supervisor/membership-tracker.ts';
import { withdrawVoterCountFinding } from '../../../src/supervisor/startup/checks.ts';
import { readInitialObservation } from '../../../src/supervisor/startup/initial-observation.ts';
import { createFakeMachine } from '../../support/fake-machine.ts';
import { createTempDirectory } from '../../support/run-program.ts';

/**
 * Creates a MembershipTracker for member 1 of four. The dynamic configuration on the member's volume lists the servers
 * in `committedIds`.
 */
async function createTracker(committedIds: readonly number[]) {
  const dataDir = createTempDirectory();
  mkdirSync(join(dataDir, 'conf'));
  const commit = (ids: readonly number[], version: string) => {
    const lines = ids.map((id) => `server.${id}=zk-${id}:2888:3888:participant;0.0.0.0:2181\n`);
    writeFileSync(join(dataDir, 'conf', `zoo.cfg.dynamic.${version}`), lines.join(''));
  };
  commit(committedIds, '10');
  const variables = {
    ZK_REPLICAS: '4',
    ZK_MEMBERSHIP: 'dynamic',
    ZK_DATA_DIR: dataDir,
    ZK_DATA_LOG_DIR: dataDir,
  };
  const prepared = await resolveConfig(createFakeMachine({ release: '3.9.6', variables }), {
    versionAssumption: { kind: 'nothing' },
  });
  const initial = readInitialObservation(prepared.config as ResolvedConfig, 'local-instance');
  const state = new MemberState(initial.observation);
  const tracker = new MembershipTracker(state, {
    log: { write: () => undefined, flush: async () => undefined },
    resolveMember: initial.resolveMember,
    onCommitted: (configuration) => withdrawVoterCountFinding(prepared, configuration),
  });
  const hasVoterCountWarning = () =>
    prepared.findingStore.findings.some(({ code }) => code === 'ZK-ENSEMBLE-001');
  return { state, tracker, commit, hasVoterCountWarning };
}

it('a server that joins the ensemble and is later removed remembers that it was once a member', async () => {
  // `wasMember` starts as false although the configuration on the volume lists this server, because an earlier pod may
  // have written that configuration.
  const { state, tracker, commit } = await createTracker([1, 2, 3, 4]);
  await tracker.refresh();
  expect(tracker.wasMember).toBe(false);
  commit([2, 3, 4], '11');
  await tracker.refresh();
  expect(tracker.wasMember).toBe(false);
  commit([1, 2, 3, 4], '12');
  await tracker.refresh();
  expect(tracker.wasMember).toBe(true);
  commit([2, 3, 4], '13');
  await tracker.refresh();
  expect(tracker.wasMember).toBe(true);
  expect(state.member.config.input.membership?.startMode.kind).toBe('join');
});

it('the warning about an even number of voters is withdrawn after a scale-down from four to three', async () => {
  const { tracker, commit, hasVoterCountWarning } = await createTracker([1, 2, 3, 4]);
  await tracker.refresh();
  expect(hasVoterCountWarning()).toBe(true);
  commit([1, 2, 3], '11');
  await tracker.refresh();
  expect(hasVoterCountWarning()).toBe(false);
});

it('after a scale command fails, the member reports the replica count of the last successful scale command', async () => {
  const { tracker } = await createTracker([1, 2, 3, 4]);
  tracker.beginScale({ replicas: 3 });
  tracker.endScale(true);
  tracker.beginScale({ replicas: 1 });
  expect(tracker.lastScale).toEqual({ replicas: 1, completedAtMs: undefined });
  tracker.endScale(false);
  expect(tracker.lastScale).toEqual({ replicas: 3, completedAtMs: expect.any(Number) });
});
