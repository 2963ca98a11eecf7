import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import jute from 'node-zookeeper-client/lib/jute/index.js';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { connectToMember } from '../../../src/zookeeper/io/client.ts';
import { buildJuteRecord } from '../../../src/zookeeper/io/protocol.ts';
import { Session } from '../../../src/zookeeper/io/session.ts';
import {
  DISCONNECT_MESSAGE,
  expectFailover,
  expectNoElection,
  hasDeadNodeWatch,
  lacksPacketFilter,
  PATIENT_SETTINGS,
  pause,
  SILENCE_MS,
  startNetworkedMembers,
  waitForNewLeader,
} from '../../support/dead-nodes.ts';
import {
  buildHangingVolumeEnv,
  buildHangingVolumeLibrary,
} from '../../support/local-ensemble/hanging-volume.ts';
import type { Launcher } from '../../support/local-ensemble/launch.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  cutPower,
  openMemberSession,
  read,
  stop,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import type { NetworkedEnsemble } from '../../support/local-ensemble/networked.ts';
import { mountSecret, TestCertificateAuthority } from '../../support/mounted-secret.ts';
import { createEntrypointLaunch, waitForServingMembers } from '../../support/real-members.ts';
import { createTempDirectory } from '../../support/run-program.ts';

const describeWatch = describe.skipIf(!hasDeadNodeWatch || lacksPacketFilter);

async function startForTest(size: number, launch: Launcher, observers = 0): Promise<NetworkedEnsemble> {
  const ensemble = await startNetworkedMembers(size, launch, observers);
  onTestFinished(ensemble.close);
  return ensemble;
}

function isolateBriefly(ensemble: NetworkedEnsemble, member: LocalMember): Promise<void> {
  ensemble.isolate(member);
  return sleep(SILENCE_MS);
}

const dropNewConnections = (ensemble: NetworkedEnsemble, member: LocalMember, port: number | undefined) =>
  ensemble.filter(member, `-p tcp --syn --dport ${port} -j DROP`);

describeWatch('no election is caused by', () => {
  let ensemble: NetworkedEnsemble;
  beforeAll(async () => {
    ensemble = await startNetworkedMembers(3, createEntrypointLaunch(PATIENT_SETTINGS));
  });
  afterAll(() => ensemble?.close());

  it.each(['JVM', 'supervisor', 'container'] as const)('a pause of the %s', (what) =>
    expectNoElection(ensemble, async (leader, others) => {
      for (const members of [[leader], others]) await pause(members, what);
    }),
  );

  it('CPU starvation of the leader', () =>
    expectNoElection(ensemble, async (leader) => {
      const pid = String(leader.jvmPid());
      const [, cpus = '', cpu = ''] =
        /^Cpus_allowed_list:\s+((\d+).*)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
      const schedule = (cpuList: string, policy: string) => {
        execFileSync('taskset', ['-apc', cpuList, pid]);
        execFileSync('chrt', ['-ap', policy, '0', pid]);
      };
      const spinner = spawn('taskset', ['-c', cpu, 'timeout', '8', 'sh', '-c', 'while :; do :; done']);
      schedule(cpu, '--idle');
      await new Promise((resolve) => spinner.once('exit', resolve));
      schedule(cpus, '--other');
    }));

  it('5% packet loss on every member, with a blocked health port and pauses of the leader', () =>
    expectNoElection(ensemble, async (leader) => {
      for (const member of ensemble.members)
        ensemble.filter(member, '-m statistic --mode random --probability 0.05 -j DROP');
      await sleep(15_000);
      dropNewConnections(ensemble, leader, leader.healthPort);
      for (let count = 0; count < 6; count += 1) {
        await pause([leader], 'JVM', () => sleep(2_500));
        await sleep(500);
      }
    }));

  it('a flooded health port of a paused leader', () =>
    expectNoElection(ensemble, (leader) =>
      pause([leader], 'container', async () => {
        const sockets = Array.from({ length: 5_000 }, () =>
          connect(leader.healthPort, leader.host).on('error', () => {}),
        );
        await sleep(SILENCE_MS);
        const hasFullBacklog = sockets.some(({ connecting }) => connecting);
        for (const socket of sockets) socket.destroy();
        expect(hasFullBacklog).toBe(true);
      }),
    ));

  it('a health port that is blocked in the middle of a pause', () =>
    expectNoElection(ensemble, (leader) =>
      pause([leader], 'JVM', async () => {
        await sleep(2_000);
        dropNewConnections(ensemble, leader, leader.healthPort);
        await sleep(SILENCE_MS);
      }),
    ));

  it('a paused leader that accepts new connections only on its quorum port', () =>
    expectNoElection(ensemble, (leader) => {
      for (const port of [leader.healthPort, ensemble.memberAddresses[0]?.electionPort])
        dropNewConnections(ensemble, leader, port);
      return pause([leader], 'JVM');
    }));

  it('a firewall that lets no new connection through', () =>
    expectNoElection(ensemble, () => {
      for (const member of ensemble.members)
        for (const { host } of ensemble.members) ensemble.filter(member, `-s ${host} -p tcp --syn -j DROP`);
      return sleep(SILENCE_MS);
    }));

  it('the dead node of one follower', async () => {
    const leader = await ensemble.leader();
    await ensemble.turnOff(ensemble.members.find((member) => member !== leader) as LocalMember);
    await sleep(SILENCE_MS);
    await write(leader, '/written', '');
    expect(leader.readLog()).not.toContain(DISCONNECT_MESSAGE);
  });
});

describeWatch('the watch for dead nodes', () => {
  it('works without a health port, and a slow disk or a pause causes no election', async () => {
    const directory = createTempDirectory();
    const library = buildHangingVolumeLibrary(directory);
    if ('problem' in library) throw new Error(library.problem);
    const triggerFile = join(directory, 'hangs');
    const ensemble = await startForTest(3, (spec) =>
      createEntrypointLaunch({
        ...PATIENT_SETTINGS,
        ...buildHangingVolumeEnv(library.path, { volume: join(spec.directory, 'datalog'), triggerFile }),
      })(spec),
    );
    // A new ensemble needs the health port to bootstrap.
    await stop(...ensemble.members);
    for (const member of ensemble.members) member.start({ env: { ZK_HEALTH_PORT: '0' } });
    await waitForServingMembers(...ensemble.members);
    await expectNoElection(ensemble, async (leader) => {
      writeFileSync(triggerFile, '');
      await sleep(SILENCE_MS);
      rmSync(triggerFile);
      await pause([leader], 'container');
    });
    await expectFailover(ensemble);
  });

  it('works with quorum TLS and an observer', async () => {
    const authority = new TestCertificateAuthority();
    onTestFinished(() => authority.remove());
    const ensemble = await startForTest(4, (spec) => {
      const { id, directory, memberAddresses } = spec;
      const certificates = join(directory, 'certificates');
      mkdirSync(certificates, { recursive: true });
      const keyPair = authority.issue(`IP:${memberAddresses[id - 1]?.host}`, 'ec');
      mountSecret(certificates, { ...keyPair, 'ca.crt': authority.certificate });
      const servers = memberAddresses.map((it) => `${it.host}:${it.serverPort}:${it.electionPort}`);
      return createEntrypointLaunch({
        ...PATIENT_SETTINGS,
        ZK_ENSEMBLE: `${servers.join(';')}:observer`,
        ZK_QUORUM_TLS_DIR: certificates,
        ZK_TLS_WORK_DIR: join(directory, 'tls'),
      })(spec);
    });
    const observer = ensemble.members[3] as LocalMember;
    await expectNoElection(ensemble, (leader) => {
      for (const port of [leader.healthPort, ensemble.memberAddresses[0]?.electionPort])
        dropNewConnections(ensemble, leader, port);
      return pause([leader], 'JVM');
    });
    const leader = await ensemble.leader();
    await ensemble.turnOff(leader);
    const others = ensemble.members.filter((member) => member !== leader);
    // These writes fill the send buffers, so the sockets are closed while a thread is blocked on them.
    const blockedWrites = others.flatMap((member) =>
      Array.from({ length: 4 }, () => write(member, '/blocked', 'x'.repeat(900_000)).catch(() => {})),
    );
    await waitForNewLeader(others);
    await Promise.all(blockedWrites);
    await expect.poll(() => write(observer, '/written', 'after').then(() => true, String)).toBe(true);
    expect(observer.readLog()).toContain(DISCONNECT_MESSAGE);
    expect(await read(observer, '/written')).toBe('after');
  });

  it('does not leave a leader early that keeps no lease', async () => {
    const plain = createEntrypointLaunch({ ...PATIENT_SETTINGS, ZK_EXTENSION: 'false' });
    const current = createEntrypointLaunch(PATIENT_SETTINGS);
    const ensemble = await startForTest(3, (spec) => (spec.id === 3 ? plain : current)(spec));
    // The highest id wins an election among members with the same data.
    for (let leader = await ensemble.leader(); leader.id !== 3; leader = await ensemble.leader()) {
      await cutPower(leader);
      await waitForNewLeader(ensemble.members.filter((member) => member !== leader));
      leader.start();
      await waitForServingMembers(leader);
    }
    await expectNoElection(ensemble, (leader) => isolateBriefly(ensemble, leader));
  });

  it.each([
    ['an observer without the extension', (id: number) => (id === 4 ? { ZK_EXTENSION: 'false' } : {})],
    ['an observer behind a follower', () => ({ ZK_EXTRA_CONFIG: 'observerMasterPort=2191' })],
  ])('does not leave a leader early while %s would go on serving', async (_, getSettings) => {
    const launch: Launcher = (spec) =>
      createEntrypointLaunch({ ...PATIENT_SETTINGS, ...getSettings(spec.id) })(spec);
    const ensemble = await startForTest(4, launch, 1);
    // The leader learns this from the first ping that each learner answers.
    await sleep(SILENCE_MS);
    await expectNoElection(ensemble, (leader) => isolateBriefly(ensemble, leader));
  });

  it('answers `sync` on a leader of two voters while the other is paused, because it can have no successor', async () => {
    const ensemble = await startForTest(2, createEntrypointLaunch(PATIENT_SETTINGS));
    const leader = await ensemble.leader();
    const session = await Session.open({ host: leader.host, port: leader.port, timeoutMs: 30_000 });
    if ('kind' in session) throw new Error(session.message);
    onTestFinished(() => session.close());
    await pause(
      ensemble.members.filter((member) => member !== leader),
      'JVM',
      async () => {
        await sleep(SILENCE_MS);
        const reply = await session.request(jute.OP_CODES.SYNC, buildJuteRecord(['ustring', '/']), () => '');
        expect(reply).toMatchObject({ kind: 'done' });
      },
    );
  });

  it('gives the sessions their grace period if a follower other than the winner has left early', async () => {
    const ensemble = await startForTest(3, createEntrypointLaunch(PATIENT_SETTINGS));
    const leader = await ensemble.leader();
    const [leaver, winner] = ensemble.members.filter((member) => member !== leader) as [
      LocalMember,
      LocalMember,
    ];
    const holder = await connectToMember({ host: leader.host, port: leader.port, timeoutMs: 4_000 });
    if (holder.kind === 'failed') throw new Error('the leader refuses a session');
    onTestFinished(() => holder.close());
    await holder.create({ path: '/lock', value: '', ephemeral: true });
    await read(winner, '/lock');
    await cutPower(winner);
    // The leaver finds no quorum until the other follower is back, which has the same zxid and a higher id.
    ensemble.isolate(leader);
    winner.start();
    await expect.poll(() => leaver.readLog()).toContain(DISCONNECT_MESSAGE);
    const leftMs = performance.now();
    await waitForNewLeader([leaver, winner]);
    expect(await winner.querySrvr()).toMatchObject({ mode: 'leader' });
    const rival = await openMemberSession(winner);
    onTestFinished(() => rival.close());
    await expect.poll(() => rival.get('/lock')).toMatchObject({ reason: 'no-node' });
    // The grace period and the session timeout are 10 s each. A slow machine can only make this longer.
    expect(performance.now() - leftMs).toBeGreaterThan(18_000);
  });

  it('is turned off by ZK_DEAD_NODE_DETECTION=false', async () => {
    const launch = createEntrypointLaunch({ ...PATIENT_SETTINGS, ZK_DEAD_NODE_DETECTION: 'false' });
    const ensemble = await startForTest(3, launch);
    await expectNoElection(ensemble, (leader) => isolateBriefly(ensemble, leader));
  });
});

describeWatch('a firewall that has forgotten the idle election connections', () => {
  it('does not keep the other members from electing a leader', async () => {
    const ensemble = await startForTest(3, createEntrypointLaunch());
    const leader = await ensemble.leader();
    const others = ensemble.members.filter((member) => member !== leader);
    const electionPort = ensemble.memberAddresses[0]?.electionPort;
    for (const member of others) {
      const args = [`--net=/proc/${member.pid}/ns/net`, 'ss', '-Htn', `dport = :${electionPort}`];
      const connections = execFileSync('nsenter', args, { encoding: 'utf8' });
      for (const [, port] of connections.matchAll(/:(\d+) +\S+:\d+/g))
        for (const each of others)
          for (const side of ['--sport', '--dport']) ensemble.filter(each, `-p tcp ${side} ${port} -j DROP`);
    }
    const logOffsets = others.map((member) => member.readLog().length);
    await cutPower(leader);
    await waitForNewLeader(others);
    const logs = others.map((member, index) => member.readLog().slice(logOffsets[index]));
    expect(logs.join('')).toContain('Reopening the election connections');
  });
});

describeWatch('a follower that accepts no new connections', () => {
  it('keeps its working election connection, so that the others can replace a dead leader', async () => {
    // That follower leaves at once, and the other only after syncLimit, when the connections have been reopened.
    const ensemble = await startForTest(
      3,
      createEntrypointLaunch({ ZK_TICK_TIME: '2000', ZK_SYNC_LIMIT: '8' }),
    );
    const leader = await ensemble.leader();
    const followers = ensemble.members.filter((member) => member !== leader);
    const [lower, higher] = followers as [LocalMember, LocalMember];
    ensemble.filter(lower, `-s ${higher.host} -p tcp --syn -j DROP`);
    await ensemble.turnOff(leader);
    await waitForNewLeader(followers);
    expect(lower.readLog()).toContain(DISCONNECT_MESSAGE);
  });
});
