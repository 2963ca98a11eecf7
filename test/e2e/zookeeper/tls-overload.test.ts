/** A TLS port under many, silent and stalled clients. */
import { once } from 'node:events';
import { Duplex } from 'node:stream';
import { connect } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { queryMemberProbe, stop } from '../../support/local-ensemble/member-actions.ts';
import { poll } from '../../support/poll.ts';
import { getClientAddress, SessionSwarm } from '../../support/session-swarm.ts';
import {
  createPki,
  exchangeOverTls,
  hasExtension,
  identify,
  openTcp,
  readCounter,
  startTlsServers,
  type TlsServers,
} from '../../support/tls-server.ts';

const pki = createPki();
const client = pki.read('client');

async function recordClientHello(): Promise<Buffer> {
  const socket = new Duplex({ read() {}, write: (chunk) => void socket.emit('hello', chunk) });
  const hello = once(socket, 'hello');
  const tls = connect({ socket }).on('error', () => {});
  const [bytes] = await hello;
  tls.destroy();
  return bytes;
}

/** Like the kubelet, this allows two failures in a row, which a busy test machine can cause by itself. */
async function expectProbeToPass(member: LocalMember, route: '/livez' | '/readyz'): Promise<void> {
  let attempts = 0;
  const passes = async () => /^200/.test(await queryMemberProbe(member, route));
  await poll(passes, {
    intervalMs: 5_000,
    isHopeless: () => ++attempts === 3,
    describe: () => `${route} of ${member.name}`,
  });
}

describe.runIf(hasExtension)('a single server', () => {
  let server: TlsServers;
  beforeAll(async () => {
    server = await startTlsServers(pki);
  });
  afterAll(() => server.close());

  it('lets real clients in while hundreds of connections are silent or stalled, and then closes those', async () => {
    const hello = await recordClientHello();
    const starts = [undefined, hello.subarray(0, 20), hello];
    const sockets = await Promise.all(
      Array.from({ length: 600 }, (_, index) =>
        openTcp(server.address, getClientAddress(index), starts[index % 3]),
      ),
    );
    for (const socket of sockets) socket.resume();
    expect(await identify(server.address, client)).toBe('CN=client');
    await expect.poll(() => sockets.filter(({ closed }) => !closed).length).toBe(0);
    expect(await readCounter(server.member, 'tls_handshake_rejected')).toBe(0);
  });
});

describe.runIf(hasExtension)('an ensemble', () => {
  let servers: TlsServers;
  let swarm: SessionSwarm;
  beforeAll(async () => {
    // The default tickTime lets the members outlast a busy test machine.
    servers = await startTlsServers(pki, {
      size: 3,
      flags: '-Dreadonlymode.enabled=true',
      // In read-only mode, only local sessions can be opened.
      config: { localSessionsEnabled: 'true', localSessionsUpgradingEnabled: 'true' },
      env: { ZK_TICK_TIME: '' },
    });
    swarm = new SessionSwarm({ servers: servers.addresses, tls: client, timeoutMs: 120_000 });
    await swarm.open(300);
  });
  afterAll(() => {
    swarm.stop();
    return servers.close();
  });

  const stopLeader = async () =>
    stop(await poll(() => servers.ensemble.leader(), { timeoutMs: 120_000, retriesErrors: true }));

  it('passes its probes, answers status and elects no leader while all clients reconnect', async () => {
    const { members } = servers.ensemble;
    const countElections = () => Promise.all(members.map((member) => readCounter(member, 'looking_count')));
    const elections = await countElections();
    swarm.dropConnections();
    let isOver = false;
    const reconnection = swarm.waitUntilReconnected(120_000).finally(() => (isOver = true));
    const status = servers.member.run(['status']);
    while (!isOver)
      for (const member of members)
        for (const route of ['/livez', '/readyz'] as const) await expectProbeToPass(member, route);
    expect(await reconnection).toBe(true);
    expect((await status).stdout).toMatch(/of 3 voters/);
    expect(await countElections()).toEqual(elections);
    expect(swarm.takeReport().expired).toBe(0);
  });

  it('keeps all sessions and watches through an election', async () => {
    await stopLeader();
    expect(await swarm.waitUntilReconnected(120_000)).toBe(true);
    expect(swarm.takeReport().expired).toBe(0);
    expect(await swarm.countMissedWatches(120_000)).toBe(0);
  });

  it('answers four-letter commands and read-only clients without a quorum, while the other clients keep trying', async () => {
    await stopLeader();
    const survivor = servers.ensemble.members.find(({ pid }) => pid !== undefined) as LocalMember;
    const address = { host: survivor.host, port: servers.address.port };
    const probe = await exchangeOverTls(address, { ...client, localAddress: survivor.host }, 'ruok');
    expect(probe.response).toBe('imok');
    await expect.poll(async () => (await exchangeOverTls(address, client, 'isro')).response).toBe('ro');
    await expect.poll(() => identify(address, client, true)).toBe('CN=client');
    expect(await identify(address, client)).toBe('rejected');
  });
});
