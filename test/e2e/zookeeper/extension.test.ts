import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { hasFeature } from '../../../src/zookeeper/features.ts';
import { isAtLeast } from '../../../src/zookeeper/version.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  cutPower,
  listMemberSnapshots,
  openMemberSession,
  read,
  readMemberStateFile,
  stop,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import { findMissingWrites, Writer } from '../../support/local-ensemble/writer.ts';
import { runMemberCommand } from '../../support/member-commands.ts';
import {
  buildTestExtension,
  createEntrypointLaunch,
  fetchMemberFindingCodes,
  getTestJavaHome,
  getTestZooKeeperHome,
  getTestZooKeeperVersion,
  restartMemberAndWait,
  STATIC_MEMBERSHIP,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { createTempDirectory } from '../../support/run-program.ts';
import { connectClient } from '../../support/zookeeper-client.ts';

const MAIN_CLASS = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
const NO_SNAPSHOT = 'Leading without a new snapshot';
const isSupported = isAtLeast(getTestZooKeeperVersion(), '3.8.0');

beforeAll(buildTestExtension);

describe.runIf(isSupported)('an ensemble with the extension and more than 1 MiB of data', () => {
  let ensemble: Awaited<ReturnType<typeof startMembers<3>>>;
  beforeAll(async () => {
    ensemble = await startMembers({ size: 3, launch: createEntrypointLaunch({ ZK_HEAP_SIZE: '256m' }) });
    for (const name of ['a', 'b', 'c']) await write(ensemble.members[0], `/${name}`, 'x'.repeat(400_000));
  });
  afterAll(() => ensemble?.close());

  it('`render`, `status --output wide` and the command line show the extension', async () => {
    const [first] = ensemble.members;
    expect(await runMemberCommand(first, 'render')).toContain('zkentrypoint.QuorumPeerMain');
    expect(await runMemberCommand(first, 'status', '--output', 'wide')).toMatch(/extension.*\n.* active /i);
    expect(readFileSync(`/proc/${first.jvmPid()}/cmdline`, 'utf8')).toContain(MAIN_CLASS);
  });

  it('a new leader writes no snapshot, a member rejoins from the log, and backups and restarts have every write', async () => {
    const { members } = ensemble;
    const oldLeader = await ensemble.leader();
    const others = members.filter((member) => member !== oldLeader);
    await write(oldLeader, '/written', '');
    const since = new Date().toISOString();
    const snapshots = members.flatMap(listMemberSnapshots);
    await stop(oldLeader);
    await waitForServingMembers(...others);
    const newLeader = await ensemble.leader();
    expect(newLeader.readLog()).toContain(NO_SNAPSHOT);

    const writer = new Writer(others, '/written', { pauseMs: 0 });
    // A leader keeps only 500 transactions in memory.
    await expect.poll(() => writer.acknowledgedCount).toBeGreaterThan(520);
    oldLeader.start();
    await waitForServingMembers(oldLeader);
    const { acknowledged } = await writer.end();
    const syncsFromLog = hasFeature(getTestZooKeeperVersion(), 'persistsDiffSync');
    expect(newLeader.readLog().includes('Use txnlog and committedLog')).toBe(syncsFromLog);
    expect(members.flatMap(listMemberSnapshots)).toHaveLength(snapshots.length + (syncsFromLog ? 0 : 1));
    for (const member of syncsFromLog ? [oldLeader, newLeader] : [newLeader]) {
      const archive = join(ensemble.directory, `${member.name}.tar`);
      await runMemberCommand(member, 'backup', '--to', archive, '--since', since);
    }

    await cutPower(...members);
    for (const member of members) member.start();
    await waitForServingMembers(...members);
    for (const member of members)
      expect(await findMissingWrites(member, '/written', acknowledged)).toEqual([]);
  });

  it.runIf(hasFeature(getTestZooKeeperVersion(), 'persistsDiffSync'))(
    'a member that has missed more than a snapshot holds gets one, and the leader decides that before it blocks commits',
    async () => {
      const leader = await ensemble.leader();
      const follower = ensemble.members.find((member) => member !== leader) as LocalMember;
      const session = await openMemberSession(leader);
      await session.set('/a', '');
      await read(follower, '/a');
      await stop(follower);
      // 11 MB are more than the data, and less than a sixteenth of the heap. The small writes push them out of the commit log.
      for (let count = 0; count < 28; count += 1) await session.set('/a', 'x'.repeat(400_000));
      await Promise.all(Array.from({ length: 520 }, () => session.set('/a', 'last')));
      await session.close();
      const logOffset = leader.readLog().length;
      follower.start();
      await waitForServingMembers(follower);
      // LearnerHandler logs "Synchronizing" as soon as it has the lock.
      expect(leader.readLog().slice(logOffset)).toMatch(
        /larger than a snapshot.*Synchronizing with Learner.*Sending snapshot/s,
      );
      expect(await read(follower, '/a')).toBe('last');
    },
  );
});

/** With dynamic membership, a single member runs as a quorum of one, and becomes the leader at each startup. */
async function startSoleLeader(env: Readonly<Record<string, string>>): Promise<LocalMember> {
  const launch = createEntrypointLaunch({
    ZK_MEMBERSHIP: 'dynamic',
    SERVER_JVMFLAGS: '-Dzkentrypoint.smallDataBytes=0',
    ...env,
  });
  const ensemble = await startMembers({ size: 1, launch });
  onTestFinished(() => ensemble.close());
  return ensemble.members[0];
}

describe.runIf(isSupported)('a leader that writes no snapshot', () => {
  it('keeps its sessions across a restart', async () => {
    const member = await startSoleLeader({
      ZK_MIN_SESSION_TIMEOUT: '300000',
      ZK_MAX_SESSION_TIMEOUT: '300000',
    });
    const client = await connectClient(`${member.host}:${member.port}`);
    await client.createEphemeral('/lock');
    const snapshots = listMemberSnapshots(member);
    await restartMemberAndWait(member);
    await restartMemberAndWait(member);
    expect(listMemberSnapshots(member)).toEqual(snapshots);
    expect(await read(member, '/lock')).not.toBe('(no-node)');
    expect(client.isExpired).toBe(false);
  });

  it('counts transactions toward snapCount across restarts', async () => {
    // ZooKeeper writes a snapshot after 16 to 30 transactions, and a restart adds 15 to that.
    // Each run has 12, as a write also opens and closes a session.
    const member = await startSoleLeader({ ZK_EXTRA_CONFIG: 'snapCount=30' });
    const snapshots = listMemberSnapshots(member);
    for (let run = 0; run < 4; run += 1) {
      if (run > 0) await restartMemberAndWait(member);
      if (run === 2) expect(listMemberSnapshots(member)).toEqual(snapshots);
      for (let index = 0; index < 4; index += 1) await write(member, `/${run}-${index}`, '');
    }
    await expect.poll(() => listMemberSnapshots(member).length).toBeGreaterThan(snapshots.length);
    expect(member.readLog().split(NO_SNAPSHOT)).toHaveLength(5);
  });

  it('counts the size of the logs toward snapSizeLimitInKb across restarts', async () => {
    // ZooKeeper writes a snapshot after 128 to 256 KiB.
    const member = await startSoleLeader({ ZK_EXTRA_CONFIG: 'snapSizeLimitInKb=256\npreAllocSize=8' });
    const snapshots = listMemberSnapshots(member);
    for (let run = 0; run < 4; run += 1) {
      if (run > 0) await restartMemberAndWait(member);
      await write(member, `/${run}`, 'x'.repeat(90_000));
    }
    await expect.poll(() => listMemberSnapshots(member).length).toBeGreaterThan(snapshots.length);
  });

  it.each([
    ['its snapshots', 'data', 'snapshot.'],
    ['its transaction logs', 'datalog', 'log.'],
  ])('writes one after all if %s have been deleted', async (_what, directoryName, prefix) => {
    const launch = createEntrypointLaunch({
      ...STATIC_MEMBERSHIP,
      SERVER_JVMFLAGS: '-Dzkentrypoint.smallDataBytes=0',
    });
    const ensemble = await startMembers({ size: 2, launch });
    onTestFinished(() => ensemble.close());
    const [first, second] = ensemble.members;
    await write(second, '/kept', 'data');
    const directory = join(second.directory, directoryName, 'version-2');
    for (const name of readdirSync(directory)) if (name.startsWith(prefix)) rmSync(join(directory, name));
    const logOffset = second.readLog().length;
    await restartMemberAndWait(first);
    expect(await ensemble.leader()).toBe(second);
    expect(second.readLog().slice(logOffset)).toContain('Snapshot taken in');
  });
});

describe.runIf(isSupported)('an extension that cannot be used', () => {
  const JAR = 'extension/zk-entrypoint.jar';
  const runInHome = (home: string, script: string) => execFileSync('sh', ['-ec', script], { cwd: home });
  const jarTool = () => `'${getTestJavaHome()}/bin/java' -m jdk.jartool/sun.tools.jar.Main`;

  it.each([
    ['is missing', 'does not exist', (home: string) => rmSync(join(home, JAR))],
    ['is corrupt', 'does not match its checksum', (home: string) => writeFileSync(join(home, JAR), 'PK')],
    [
      'was compiled for another build',
      'another build of ZooKeeper',
      (home: string) => runInHome(home, `sha256sum ${JAR} >extension/SHA256SUMS`),
    ],
    [
      'has a class that does not link',
      'Java could not load it',
      (home: string) =>
        runInHome(
          home,
          `mkdir -p zkentrypoint/database; echo invalid >zkentrypoint/database/TrackedDatabase.class; ${jarTool()} uf ${JAR} zkentrypoint
          sha256sum lib/zookeeper-3*.jar ${JAR} >extension/SHA256SUMS`,
        ),
    ],
  ])('if the jar %s, the server runs without it and a note says why', async (_case, reason, damage) => {
    const home = join(createTempDirectory(), 'zookeeper');
    cpSync(getTestZooKeeperHome(), home, { recursive: true, filter: (path) => !path.endsWith('.aot') });
    damage(home);
    const member = await startSoleLeader({ ZK_HOME: home });
    expect(await fetchMemberFindingCodes(member)).toContain('ZK-DISTRIBUTION-012');
    const status = await runMemberCommand(member, 'status', '--output', 'wide');
    expect(status).toMatch(/extension.*\n.* off /i);
    expect(status).toContain(reason);
    expect(member.readLog()).toContain('zookeeper.snapshotSizeFactor = -1');
    expect(member.readLog()).not.toContain('extension is active');
    expect(readMemberStateFile(member).begun.syncedAfter).toBe('0');
  });
});

describe.runIf(isSupported)('the exit code of a server that cannot start', () => {
  it.each([
    ['an invalid zoo.cfg', 'tickTime=soon', 2],
    ['a missing data directory', 'dataLogDir=/dev/null/log', 3],
    ['an unknown metrics provider', 'metricsProvider.className=java.lang.Object', 1],
  ])('is the same with and without the extension for %s', (_case, line, exitCode) => {
    const [directory, home] = [createTempDirectory(), getTestZooKeeperHome()];
    const servers = 'standaloneEnabled=false\ninitLimit=5\nsyncLimit=2\nserver.1=127.0.0.1:1:2';
    writeFileSync(join(directory, 'myid'), '1');
    writeFileSync(join(directory, 'zoo.cfg'), `dataDir=${directory}\n${servers}\n${line}\n`);
    const run = (...classes: string[]) => {
      const args = ['-cp', `${home}/lib/*:${home}/extension/*`, ...classes, join(directory, 'zoo.cfg')];
      return spawnSync(join(getTestJavaHome(), 'bin/java'), args).status;
    };
    expect([run(MAIN_CLASS), run('zkentrypoint.QuorumPeerMain', MAIN_CLASS)]).toEqual([exitCode, exitCode]);
  });
});
