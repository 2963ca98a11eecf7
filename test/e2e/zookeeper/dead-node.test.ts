/** The other situations that resemble a dead node are in test/e2e/nightly/dead-node.test.ts. */
import { setTimeout as sleep } from 'node:timers/promises';
import zookeeper from 'node-zookeeper-client';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { LocalMember } from '../../../scripts/lib/local-ensemble/member.ts';
import { openMemberSession } from '../../../scripts/lib/local-ensemble/member-actions.ts';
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
    ensemble = await startNetworkedMembers(
      3,
      createEntrypointLaunch({ ...PATIENT_SETTINGS, ZK_MAX_SESSION_TIMEOUT: '15000' }),
    );
  });
  afterAll(() => ensemble?.close());

  it('keeps a leader whose container is paused while its health port is blocked', () =>
    expectNoElection(ensemble, (leader) => {
      ensemble.filter(leader, `-p tcp --dport ${leader.healthPort} -j DROP`);
      return pause([leader], 'container');
    }));

  it('replaces a leader whose node is turned off', () => expectFailover(ensemble));

  it('stops confirming a session on a leader that is cut off before the new leader expires it', async () => {
    const leader = await ensemble.leader();
    const others = ensemble.members.filter((member) => member !== leader);
    // This client keeps reconnecting with its session, as the holder of a lock would.
    const client = zookeeper.createClient(`${leader.host}:${leader.port}`, {
      sessionTimeout: 6_000,
      spinDelay: 100,
    });
    onTestFinished(() => client.close());
    let confirmedMs = 0;
    const confirm = () => {
      confirmedMs = performance.now();
    };
    client.on('connected', confirm).connect();
    await new Promise((resolve) => client.create('/lock', zookeeper.CreateMode.EPHEMERAL, resolve));
    const reads = setInterval(() => client.exists('/lock', (error) => error || confirm()), 50);
    onTestFinished(() => clearInterval(reads));

    ensemble.isolate(leader);
    const cutMs = performance.now();
    await waitForNewLeader(others);
    const observer = await openMemberSession(others[0] as LocalMember);
    onTestFinished(() => observer.close());
    let lockedMs = 0;
    for (
      let askedMs = performance.now();
      (await observer.get('/lock')).kind === 'done';
      askedMs = performance.now()
    ) {
      lockedMs = askedMs;
      await sleep(20);
    }
    expect(await observer.get('/lock')).toMatchObject({ reason: 'no-node' });
    // The leader gives up once it can confirm no session at all.
    await expect.poll(() => leader.readLog()).toContain('Not sufficient followers synced');
    await expect.poll(async () => (await leader.querySrvr()).serving).toBe(false);
    expect(confirmedMs, 'it has served after the cut').toBeGreaterThan(cutMs);
    expect(confirmedMs, 'the lock has outlived its last confirmation').toBeLessThan(lockedMs);
  });
});
