import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { hasDeadNodeWatch, lacksPacketFilter, PATIENT_SETTINGS, pause } from '../../../support/dead-nodes.ts';
import type { LocalMember } from '../../../support/local-ensemble/member.ts';
import { cutPower, write } from '../../../support/local-ensemble/member-actions.ts';
import { isLongTestRun } from '../../../support/long.ts';
import { startPodEnsemble } from '../../../support/pod-ensemble.ts';
import { waitForServingMembers } from '../../../support/real-members.ts';

/** Outlasts the time in which a leader marks a pod. */
const watch = () => sleep(6_000);

describe.skipIf(lacksPacketFilter).each(isLongTestRun ? [true, false] : [true])(
  'ZK_MARK_DEAD_PODS with ZK_EXTENSION=%s',
  (hasExtension) => {
    let ensemble: Awaited<ReturnType<typeof startPodEnsemble>>;
    let leader: LocalMember;
    let follower: LocalMember;
    let otherFollower: LocalMember;
    const stopped: LocalMember[] = [];
    const listMarked = () => ensemble.api.patches.map(({ pod }) => pod);
    const dropConnects = (member: LocalMember) => ensemble.filter(member, '-i eth0 -p tcp --syn -j DROP');
    const blockHealthPort = (member: LocalMember) =>
      ensemble.filter(member, `-p tcp --dport ${member.healthPort} -j DROP`);
    const turnOff = (member: LocalMember) => {
      stopped.push(member);
      return ensemble.turnOff(member);
    };

    beforeAll(async () => {
      ensemble = await startPodEnsemble({
        ...PATIENT_SETTINGS,
        // Without the extension, only syncLimit ends the wait for a dead leader.
        ...(!(hasExtension && hasDeadNodeWatch) && { ZK_SYNC_LIMIT: '15' }),
        ZK_EXTENSION: String(hasExtension),
        ZK_MARK_DEAD_PODS: 'true',
      });
    });
    afterAll(() => ensemble?.close());
    beforeEach(async () => {
      ensemble.heal();
      for (const member of stopped.splice(0)) member.start();
      await waitForServingMembers(...ensemble.members);
      leader = await ensemble.leader();
      [follower, otherFollower] = ensemble.members.filter((member) => member !== leader) as [
        LocalMember,
        LocalMember,
      ];
      // The leader must have seen every member connected, which it shows only by no longer asking for the pods.
      await expect
        .poll(async () => {
          ensemble.api.reset(ensemble.members);
          await sleep(2_500);
          return ensemble.api.requests;
        })
        .toBe(0);
    });

    it.each<[string, () => Promise<unknown> | undefined]>([
      ['a paused JVM', () => pause([follower], 'JVM', watch)],
      ['a blocked health port', () => void blockHealthPort(follower)],
      ['a network that drops only new connections', () => void dropConnects(follower)],
      [
        'a paused container to which new connections are dropped',
        () => {
          dropConnects(follower);
          return pause([follower], 'container', watch);
        },
      ],
      [
        'a slow link',
        () => {
          // The queue takes more than a second to drain, so the leader's kernel retransmits.
          ensemble.configure(follower, 'tc qdisc add dev eth0 root tbf rate 64kbit burst 2k latency 1200ms');
          return Promise.all([watch(), write(follower, '/large', 'x'.repeat(30_000))]);
        },
      ],
    ])('sends the API server no request because of %s', async (_, disturb) => {
      await (disturb() ?? watch());
      expect(ensemble.api.requests).toBe(0);
    });

    it('does not mark a stopped member whose host answers, and reads the pods only once', async () => {
      blockHealthPort(follower);
      stopped.push(follower);
      await cutPower(follower);
      await expect.poll(() => ensemble.api.requests).toBe(3);
      await watch();
      expect(ensemble.api).toMatchObject({ requests: 3, patches: [] });
    });

    it('does not mark a replaced pod whose old address is still in DNS', async () => {
      ensemble.api.addresses.set(follower.name, ensemble.apiAddress);
      await turnOff(follower);
      await expect.poll(() => ensemble.api.requests).toBeGreaterThan(0);
      await watch();
      expect(listMarked()).toEqual([]);
    });

    it('marks a dead follower only once the quorum no longer needs it, and says once why it waits', async () => {
      const logLength = leader.readLog().length;
      const listReasons = () =>
        leader
          .readLog()
          .slice(logLength)
          .match(/not marking .*/g);
      await pause([otherFollower], 'JVM', async () => {
        await turnOff(follower);
        await expect.poll(() => ensemble.api.requests).toBeGreaterThan(9);
        expect(listMarked()).toEqual([]);
      });
      await expect.poll(listMarked).toEqual([follower.name]);
      expect(listReasons()).toEqual([expect.stringMatching(`${follower.name} .* quorum without it`)]);
    });

    it('marks a dead follower and a dead observer once, although their kubelets make them ready again', async () => {
      const observer = ensemble.members[3] as LocalMember;
      await Promise.all([follower, observer].map(turnOff));
      await expect.poll(() => listMarked().sort()).toEqual([follower.name, observer.name]);
      const { requests } = ensemble.api;
      await watch();
      expect(ensemble.api.requests).toBe(requests);
      const message = expect.stringContaining(`leader ${leader.name}`);
      expect(ensemble.api.patches[0]?.body).toMatchObject({
        metadata: { resourceVersion: '7' },
        status: { conditions: [{ type: 'Ready', status: 'False', message }] },
      });
    });

    it('warns once about an API server that forbids, hangs or is absent, and marks the pod when it works again', async () => {
      const listWarnings = () => leader.readLog().match(/ZK_MARK_DEAD_PODS has no effect.*/g);
      ensemble.api.behavior = 'forbidding';
      await turnOff(follower);
      await expect.poll(listWarnings).toEqual([expect.stringContaining('HTTP 403')]);
      const { requests } = ensemble.api;
      ensemble.api.behavior = 'hanging';
      await expect.poll(() => ensemble.api.requests).toBeGreaterThan(requests + 3);
      expect((await fetch(`http://${leader.host}:${leader.healthPort}/readyz`)).status).toBe(200);
      ensemble.filter(leader, `-s ${ensemble.apiAddress} -j DROP`);
      await watch();
      ensemble.api.behavior = 'normal';
      ensemble.network.heal(leader.id);
      await expect.poll(listMarked).toEqual([follower.name]);
      expect(listWarnings()).toHaveLength(1);
    });

    it('marks a leader that is cut off, which itself marks nobody', async () => {
      ensemble.isolate(leader);
      await expect.poll(listMarked).toEqual([leader.name]);
      await watch();
      expect(listMarked()).toEqual([leader.name]);
    });
  },
);
