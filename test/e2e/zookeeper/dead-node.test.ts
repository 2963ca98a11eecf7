/** The other situations that resemble a dead node are in test/e2e/nightly/dead-node.test.ts. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { NetworkedEnsemble } from '../../../scripts/lib/local-ensemble/networked.ts';
import {
  expectFailover,
  expectNoElection,
  hasDeadNodeWatch,
  lacksPacketFilter,
  PATIENT_SETTINGS,
  pause,
  startNetworkedMembers,
  waitForNewLeader,
} from '../../support/dead-nodes.ts';
import { createEntrypointLaunch } from '../../support/real-members.ts';

describe.skipIf(!hasDeadNodeWatch || lacksPacketFilter)('an ensemble with ZK_SYNC_LIMIT=2000', () => {
  let ensemble: NetworkedEnsemble;
  beforeAll(async () => {
    ensemble = await startNetworkedMembers(3, createEntrypointLaunch(PATIENT_SETTINGS));
  });
  afterAll(() => ensemble?.close());

  it('keeps a leader whose container is paused while its health port is blocked', () =>
    expectNoElection(ensemble, (leader) => {
      ensemble.filter(leader, `-p tcp --dport ${leader.healthPort} -j DROP`);
      return pause([leader], 'container');
    }));

  it('replaces a leader whose node is turned off', () => expectFailover(ensemble));

  it('replaces a leader that is cut off, and that leader stops serving its own clients', async () => {
    const leader = await ensemble.leader();
    const others = ensemble.members.filter((member) => member !== leader);
    // A leader watches a follower from its first packets, and the last one has only just joined.
    await expectNoElection(ensemble, () => pause(others, 'JVM'));
    ensemble.isolate(leader);
    await waitForNewLeader(others);
    await expect.poll(() => leader.readLog()).toContain('Not sufficient followers synced');
    await expect.poll(async () => (await leader.querySrvr()).serving).toBe(false);
  });
});
