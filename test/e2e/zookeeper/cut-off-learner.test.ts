/** The locks and sessions of a follower's or an observer's clients, while the leader keeps its quorum without it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import {
  hasDeadNodeWatch,
  lacksPacketFilter,
  pause,
  startNetworkedMembers,
} from '../../support/dead-nodes.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import type { NetworkedEnsemble } from '../../support/local-ensemble/networked.ts';
import { PipeliningClient } from '../../support/pipelining-client.ts';
import { request } from '../../support/raw-client.ts';
import { createEntrypointLaunch } from '../../support/real-members.ts';

const TIMEOUT_MS = 6_000;
/** A longer tick would round up the end of a session, and a shorter one would disconnect it under rule 4 of the lease. */
const SETTINGS = { ZK_TICK_TIME: '1000', ZK_SYNC_LIMIT: '2000', ZK_MAX_SESSION_TIMEOUT: '120000' };
const EPHEMERAL = 1;
const NO_NODE = -101;

describe.skipIf(!hasDeadNodeWatch || lacksPacketFilter)('three voters and an observer', () => {
  let ensemble: NetworkedEnsemble;
  let leader: LocalMember;
  let learners: Record<'follower' | 'observer', LocalMember>;
  let lockCount = 0;
  beforeAll(async () => {
    ensemble = await startNetworkedMembers(4, createEntrypointLaunch(SETTINGS), 1);
    leader = await ensemble.leader();
    const follower = ensemble.members.find((member) => member !== leader) as LocalMember;
    learners = { follower, observer: ensemble.members[3] as LocalMember };
  });
  afterAll(() => ensemble?.close());

  /** After an outage, TCP takes some seconds to resume, and the learner then needs another ping. */
  async function waitForLink({ host, port }: LocalMember): Promise<void> {
    const client = await PipeliningClient.open({ host, port });
    await client.send(request.sync('/'));
    client.close();
    await sleep(500);
  }

  async function takeLock(learner: LocalMember) {
    await waitForLink(learner);
    const { host, port } = learner;
    const holder = await PipeliningClient.open({ host, port }, { timeoutMs: TIMEOUT_MS });
    const rival = await PipeliningClient.open({ host: leader.host, port: leader.port });
    onTestFinished(() => {
      ensemble.heal();
      holder.close();
      rival.close();
    });
    const path = `/lock-${lockCount++}`;
    expect(await holder.send(request.create(path, '', EPHEMERAL))).toMatchObject({ error: 0 });
    const isHeld = async () => (await rival.send(request.exists(path))).error === 0;
    return { holder, rival, path, isHeld };
  }

  const FAULTS = {
    'is cut off': (learner: LocalMember) => ensemble.isolate(learner),
    'does not hear the leader': (learner: LocalMember) =>
      ensemble.filter(learner, `-s ${leader.host} -j DROP`),
    // TCP's bare acknowledgements get through, so the leader's packets keep arriving.
    'is not heard by the leader': ({ host }: LocalMember) =>
      ensemble.filter(leader, `-s ${host} -m length --length 65:65535 -j DROP`),
  };

  it.each([
    ['follower', 'is cut off'],
    ['follower', 'is not heard by the leader'],
    ['observer', 'does not hear the leader'],
  ] as const)('the holder of a lock is disconnected first if its %s %s', async (role, fault) => {
    const { holder, isHeld } = await takeLock(learners[role]);
    // The client has yet to send its first ping, so the leader has not heard of it for over a tick.
    await sleep(TIMEOUT_MS / 3 - 700);
    FAULTS[fault](learners[role]);
    await holder.connection.closed;
    expect(await isHeld()).toBe(true);
    await expect.poll(isHeld).toBe(false);
  });

  it('the holder of a lock is disconnected first if its follower is not heard, and reads old pings late', async () => {
    const { follower } = learners;
    const { holder, isHeld } = await takeLock(follower);
    FAULTS['is not heard by the leader'](follower);
    await pause([follower], 'JVM', () => sleep(3_500));
    await holder.connection.closed;
    expect(await isHeld()).toBe(true);
  });

  it('a link on which each write takes longer than the lease disconnects no client', async () => {
    const { observer } = learners;
    const { holder, rival, path, isHeld } = await takeLock(observer);
    onTestFinished(ensemble.network.limitInbound(observer.id, 4));
    void rival.sendMany(10, request.setData(path, 'x'.repeat(1_000_000)));
    await rival.send(request.create(`${path}-done`));
    await expect
      .poll(() => holder.send(request.exists(`${path}-done`)))
      .not.toMatchObject({ error: NO_NODE });
    expect([holder.isOpen, await isHeld()]).toEqual([true, true]);
  });

  it('a flapping link keeps no dead client alive, and disconnects no living one', async () => {
    const living = await takeLock(learners.follower);
    const dead = await takeLock(learners.follower);
    dead.holder.close();
    for (let flaps = 0; await dead.isHeld(); flaps += 1) {
      expect(flaps).toBeLessThan(20);
      await pause([learners.follower], 'JVM', () => sleep(1_500));
      await living.holder.send(request.sync('/'));
      await sleep(500);
    }
    expect([living.holder.isOpen, await living.isHeld()]).toEqual([true, true]);
  });
});
