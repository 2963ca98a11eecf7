/** The other situations that resemble a dead node are in test/e2e/long/dead-node.test.ts. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { connectToMember } from '../../../src/zookeeper/io/client.ts';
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
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { openMemberSession } from '../../support/local-ensemble/member-actions.ts';
import type { NetworkedEnsemble } from '../../support/local-ensemble/networked.ts';
import { runScenario } from '../../support/network-scenario.ts';
import { createEntrypointLaunch } from '../../support/real-members.ts';

describe.skipIf(!hasDeadNodeWatch || lacksPacketFilter)(
  'three voters and an observer with ZK_SYNC_LIMIT=2000',
  () => {
    let ensemble: NetworkedEnsemble;
    beforeAll(async () => {
      ensemble = await startNetworkedMembers(
        4,
        createEntrypointLaunch({ ...PATIENT_SETTINGS, ZK_MAX_SESSION_TIMEOUT: '20000' }),
        1,
      );
    });
    afterAll(() => ensemble?.close());

    it('keeps a leader whose container is paused while its health port is blocked', () =>
      expectNoElection(ensemble, (leader) => {
        ensemble.filter(leader, `-p tcp --dport ${leader.healthPort} -j DROP`);
        return pause([leader], 'container');
      }));

    it('replaces a leader whose node is turned off, and the observer does not go back to it', async () => {
      const observer = ensemble.members[3] as LocalMember;
      const logOffset = observer.readLog().length;
      await expectFailover(ensemble);
      expect(observer.readLog().slice(logOffset)).not.toMatch(
        /SocketTimeoutException: connect timed out\n(?:\tat .*\n)*\tat .*Learner\.sockConnect/i,
      );
    });

    it('serves nobody in the name of a leader that is cut off with an observer', async () => {
      const { anomalies, hadElection } = await runScenario(ensemble, {
        async inject(_, { leader, followers, observers }) {
          ensemble.isolate(leader, ...observers);
          await waitForNewLeader(followers);
          // The leader gives up once it can confirm no session at all. By then, the successor has freed the short locks.
          await expect.poll(() => leader.readLog()).toContain('Not sufficient followers synced');
        },
      });
      expect(anomalies.map(({ text }) => text)).toEqual([]);
      expect(hadElection).toBe(true);
    });

    it('frees no lock sooner after an early election than ZooKeeper would with the default syncLimit', async () => {
      const leader = await ensemble.leader();
      const followers = ensemble.members.slice(0, 3).filter((member) => member !== leader);
      const holder = await connectToMember({ host: leader.host, port: leader.port, timeoutMs: 4_000 });
      if (holder.kind === 'failed') throw new Error('the leader refuses a session');
      onTestFinished(() => holder.close());
      expect(await holder.create({ path: '/lock', value: '', ephemeral: true })).toMatchObject({
        kind: 'done',
      });
      const cutMs = performance.now();
      ensemble.isolate(leader);
      await waitForNewLeader(followers);
      // The new leader renews the sessions of a silent follower, which must not shorten the grace period of others.
      const roles = await Promise.all(followers.map((member) => member.querySrvr()));
      const silent = followers.filter(
        (_, index) => roles[index]?.serving && roles[index].mode === 'follower',
      );
      await pause(silent, 'JVM', () => sleep(1_500));
      const rival = await openMemberSession(followers[0] as LocalMember);
      onTestFinished(() => rival.close());
      await expect.poll(() => rival.get('/lock')).toMatchObject({ reason: 'no-node' });
      // A slow machine can only make this longer.
      expect(performance.now() - cutMs).toBeGreaterThan(10_000 + 4_000);
    });
  },
);
