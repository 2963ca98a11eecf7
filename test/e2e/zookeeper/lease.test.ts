/** What waits for the leader's lease and what does not, and the guarantees of docs/clients.md on a healthy ensemble. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { hasDeadNodeWatch, lacksPacketFilter, PATIENT_SETTINGS, pause } from '../../support/dead-nodes.ts';
import { createLateLinks, type LateLinks } from '../../support/late-links.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { createNetworkedEnsemble, type NetworkedEnsemble } from '../../support/local-ensemble/networked.ts';
import { isLongTestRun } from '../../support/long.ts';
import { connectRawClient, request } from '../../support/raw-client.ts';
import {
  buildTestExtension,
  createEntrypointLaunch,
  getTestJavaHome,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { type ClientKind, type Clients, startClients } from '../../torture/clients/clients.ts';
import type { ClientEvent } from '../../torture/clients/history.ts';

const LAPSE_MESSAGE = 'No quorum has confirmed this leader';

const kind = (task: ClientKind['task']): ClientKind => ({
  task,
  sessionTimeoutMs: 30_000,
  roams: task === 'reconnect',
});

describe.skipIf(!hasDeadNodeWatch || lacksPacketFilter)('three voters and an observer', () => {
  let ensemble: NetworkedEnsemble;
  let links: LateLinks;
  beforeAll(async () => {
    buildTestExtension();
    const launch = createEntrypointLaunch({ ...PATIENT_SETTINGS, ZK_MAX_CLIENT_CNXNS: '0' });
    ensemble = await createNetworkedEnsemble({ size: 4, observers: 1, launch });
    links = await createLateLinks(ensemble);
    for (const member of ensemble.members) member.start();
    await waitForServingMembers(...ensemble.members);
  });
  afterAll(async () => {
    await ensemble?.close();
    links?.close();
  });

  async function start(listKinds: (member: number) => readonly ClientKind[]): Promise<Clients> {
    const { members: addresses, directory } = ensemble;
    const clients = await startClients({ addresses, directory, javaHome: getTestJavaHome(), listKinds });
    onTestFinished(() => clients.stop());
    return clients;
  }

  /** Waits until the clients of each of the members have had `count` more events of that type. */
  async function waitForEvents(
    { history }: Clients,
    type: ClientEvent['type'],
    count: number,
    members = [0, 1, 2, 3],
  ) {
    const sinceMs = Date.now();
    const countEvents = (member: number) =>
      history.filter((it) => it.type === type && it.client.member === member && it.startMs > sinceMs).length;
    for (const index of members)
      await expect
        .poll(() => countEvents(index), { interval: 500, timeout: 600_000 })
        .toBeGreaterThanOrEqual(count);
  }

  async function expectNoHarm(clients: Clients): Promise<void> {
    expect((await clients.finish()).map(({ text }) => text)).toEqual([]);
    const isLoss = ({ type, client }: ClientEvent) =>
      type === 'expired' || (type === 'disconnected' && client.task !== 'reconnect');
    expect(clients.history.filter(isLoss)).toEqual([]);
  }

  it.each(['leader', 'follower', 'observer'])(
    'keep every guarantee under bursts of writes, with many watchers on one %s',
    async (role) => {
      const busy = [...(await ensemble.roles()).values()].indexOf(role);
      const watchers = Array.from({ length: 20 }, () => kind('watch'));
      const clients = await start((member) =>
        member === busy ? [kind('sync'), kind('read'), kind('reconnect'), ...watchers] : [kind('burst')],
      );
      await waitForEvents(clients, 'synced-read', isLongTestRun ? 500 : 30, [busy]);
      await waitForEvents(clients, 'connected', 1, [busy]);
      await expectNoHarm(clients);
    },
  );

  it('hold back only sync while the followers are paused, and report that once', async () => {
    const leader = await ensemble.leader();
    const followers = ensemble.members.slice(0, 3).filter((member) => member !== leader);
    const observer = ensemble.members[3] as LocalMember;
    const [syncer, reader, observerSyncer] = await Promise.all([
      connectRawClient(leader),
      connectRawClient(leader),
      connectRawClient(observer),
    ]);
    const logOffset = leader.readLog().length;
    const answered: string[] = [];
    const waiting: Promise<unknown>[] = [];
    await pause(followers, 'JVM', async () => {
      await expect
        .poll(() => leader.readLog().slice(logOffset), { timeout: 30_000 })
        .toContain(LAPSE_MESSAGE);
      for (const [name, client, operation] of [
        ['sync', syncer, request.sync('/')],
        ['read after sync', syncer, request.exists('/')],
        ['sync on the observer', observerSyncer, request.sync('/')],
      ] as const)
        waiting.push(client.send(operation).then((body) => body && answered.push(name)));
      expect((await leader.run(['status'])).stdout).toContain('No quorum has confirmed the leader');
      expect(await reader.send(request.exists('/'))).toBeDefined();
      expect(answered).toEqual([]);
    });
    await Promise.all(waiting);
    expect(answered.filter((name) => name !== 'sync on the observer')).toEqual(['sync', 'read after sync']);
    expect(answered).toHaveLength(3);
    expect(leader.readLog().slice(logOffset).split(LAPSE_MESSAGE)).toHaveLength(2);
    await expect
      .poll(async () => (await leader.run(['status'])).stdout)
      .not.toContain('No quorum has confirmed');
  });

  it('keep a short session on the leader connected through a longer pause of the followers', async () => {
    const leader = await ensemble.leader();
    const shortSession = { ...kind('read'), sessionTimeoutMs: 6_000 };
    const clients = await start((member) => (ensemble.members[member] === leader ? [shortSession] : []));
    const followers = ensemble.members.slice(0, 3).filter((member) => member !== leader);
    await pause(followers, 'JVM', () => sleep(8_000));
    expect(clients.history.filter(({ type }) => type === 'disconnected')).toEqual([]);
  });

  it('answer sync and resume sessions on links where every answer is older than the lease', async () => {
    const clients = await start(() => [kind('write'), kind('sync'), kind('read'), kind('reconnect')]);
    onTestFinished(() => {
      links.delayMs = 0;
    });
    links.delayMs = 1_000;
    await waitForEvents(clients, 'synced-read', 3);
    await waitForEvents(clients, 'connected', 2);
    links.delayMs = 0;
    await expectNoHarm(clients);
  });
});
