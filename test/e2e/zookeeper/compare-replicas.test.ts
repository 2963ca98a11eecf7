import { cpSync, existsSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { EnsembleStatus } from '../../../src/health/ensemble/ensemble-status.ts';
import { waitForFreshStatus } from '../../../src/health/io/query-member.ts';
import { DATA_MARK_FILE } from '../../../src/storage/data-mark.ts';
import type { ClientConnection } from '../../../src/zookeeper/client-types.ts';
import { hasFeature } from '../../../src/zookeeper/features.ts';
import { isAtLeast } from '../../../src/zookeeper/version.ts';
import { answersOtherHost, SESSION_REQUEST } from '../../support/access-attempts.ts';
import { createLocalEnsemble, type LocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import { createKubectlZk } from '../../support/local-ensemble/kubectl.ts';
import type { Launcher } from '../../support/local-ensemble/launch.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  cutPower,
  forgetReach,
  openMemberSession,
  read,
  readOnce,
  stop,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import { reservePortBlock } from '../../support/local-ensemble/ports.ts';
import { Writer } from '../../support/local-ensemble/writer.ts';
import { isLongTestRun } from '../../support/long.ts';
import { putMembersOnHold, runMemberCommand } from '../../support/member-commands.ts';
import {
  buildTestExtension,
  createEntrypointLaunch,
  createPlainZooKeeperLaunch,
  fetchMemberFindingCodes,
  getTestZooKeeperVersion,
  restartMemberAndWait,
  STATIC_MEMBERSHIP,
  startMembers,
  waitForMemberLog,
  waitForServingMembers,
} from '../../support/real-members.ts';

const hasDigests = hasFeature(getTestZooKeeperVersion(), 'digestsInFiles');
const hasExtension = hasFeature(getTestZooKeeperVersion(), 'fitsExtension');
const DYNAMIC = { ZK_MEMBERSHIP: 'dynamic' };
const NETTY = { ZK_EXTRA_CONFIG: 'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory' };

type Transaction = (session: ClientConnection, index: number) => Promise<unknown>;

const createZnode =
  (value: string): Transaction =>
  (session, index) =>
    session.create({ path: `/n${index}`, value, ephemeral: false });

/** Runs transactions on a new plain ZooKeeper server, and copies its files to the members' volumes. */
async function prepareVolumes(members: readonly LocalMember[], count: number, transaction: Transaction) {
  const source = await startMembers({ size: 1, launch: createPlainZooKeeperLaunch() });
  onTestFinished(() => source.close());
  const [server] = source.members;
  const session = await openMemberSession(server);
  await Promise.all(Array.from({ length: count }, (_, index) => transaction(session, index)));
  await session.close();
  await stop(server);
  const sourceDir = join(server.directory, 'data/version-2');
  for (const { directory } of members)
    for (const name of readdirSync(sourceDir))
      cpSync(
        join(sourceDir, name),
        join(directory, name.startsWith('log.') ? 'datalog' : 'data', 'version-2', name),
      );
}

/**
 * Starts three members whose volumes end at the same zxid, so that ZooKeeper sees no reason to sync them. The first
 * one has other data, and joins last.
 */
async function startWithOddMember(count: number, oddTransaction: Transaction, env = {}) {
  const ensemble = await createLocalEnsemble({ size: 3, launch: createEntrypointLaunch(env) });
  onTestFinished(() => ensemble.close());
  const [odd, ...others] = ensemble.members;
  await Promise.all([
    prepareVolumes(others, count, createZnode('right')),
    prepareVolumes([odd], count, oddTransaction),
  ]);
  for (const member of others) member.start();
  await waitForServingMembers(...others);
  odd.start();
  await waitForServingMembers(odd);
  return ensemble;
}

async function fetchStatus(member: LocalMember, ...flags: string[]) {
  // A member that has only just begun to serve would otherwise be reported from its supervisor's cache.
  await waitForFreshStatus();
  const { exitCode, stdout } = await member.run(['status', '--output', 'json', '--timeout', '60s', ...flags]);
  return { exitCode, ...(JSON.parse(stdout) as EnsembleStatus) };
}

async function fetchText({ host, healthPort }: LocalMember, path: string): Promise<string> {
  return (await fetch(`http://${host}:${healthPort}${path}`)).text();
}

describe('the comparison of the replicas', () => {
  it('names a member that lacks znodes, until it has been given the data of the majority', async () => {
    const ensemble = await startWithOddMember(
      40,
      (session, index) => (index === 0 ? createZnode('wrong')(session, index) : session.set('/n0', 'wrong')),
      STATIC_MEMBERSHIP,
    );
    const [odd, second, third] = ensemble.members;
    const oddMemberNamed = { exitCode: 1, data: { result: 'different', odd: [odd.host] } };
    expect(await fetchStatus(second)).toMatchObject(oddMemberNamed);
    const { stdout } = await odd.run(['status', '--timeout', '60s']);
    expect(stdout).toMatch(/^Degraded: the members hold different data/);
    expect(stdout).toMatch(/127\.0\.0\.1 .* data differs/);
    expect(await fetchStatus(second, '--connect', ensemble.connectString)).toMatchObject({
      exitCode: 1,
      data: { odd: [expect.stringContaining(odd.host)] },
    });
    await expect.poll(() => fetchText(odd, '/')).toContain('data differs from the majority');
    await expect.poll(() => fetchText(odd, '/metrics')).toContain('\nzk_entrypoint_data_differs 1\n');
    await waitForMemberLog(odd, "this member's data differs from the majority's");

    await write(second, '/written', '');
    const writer = new Writer([second, third], '/written');
    onTestFinished(async () => void (await writer.end()));
    await expect.poll(() => writer.acknowledgedCount).toBeGreaterThan(600);
    if (hasDigests) expect(await fetchStatus(second)).toMatchObject(oddMemberNamed);

    // Follow the advice. The member gets a snapshot while the client keeps writing.
    await runMemberCommand(odd, 'hold');
    await waitForMemberLog(odd, /this member is held/);
    for (const name of ['data', 'datalog'])
      renameSync(join(odd.directory, name, 'version-2'), join(odd.directory, name, 'version-2.differs'));
    await runMemberCommand(odd, 'release');
    await waitForServingMembers(odd);
    expect((await fetchStatus(second)).data?.result).not.toBe('different');
    if (hasDigests)
      await expect.poll(() => fetchStatus(second)).toMatchObject({ exitCode: 0, data: { result: 'same' } });
    await writer.end();
    await expect.poll(() => fetchStatus(second)).toMatchObject({ exitCode: 0 });
    expect(await read(odd, '/n39')).toBe('right');
    expect(await fetchText(odd, '/readyz')).toMatch(/^ok/);
  });

  it.runIf(hasDigests)('finds other values by the digest, and remembers that when they spread', async () => {
    const ensemble = await startWithOddMember(130, createZnode('wrong'));
    const [odd, second, third] = ensemble.members;
    expect(await fetchStatus(second)).toMatchObject({
      exitCode: 1,
      data: { odd: [odd.host] },
      members: [{ data: { basis: 'digest' } }, {}, {}],
    });
    await expect.poll(() => fetchText(odd, '/readyz')).toMatch(/^data: this member's data differs/);
    expect(await fetchText(odd, '/ruok')).toMatch(/^ok/);

    // The second member gets a copy of the odd member's files, as if it had synced from it.
    await expect.poll(() => existsSync(join(odd.directory, 'data', DATA_MARK_FILE))).toBe(true);
    await stop(odd, second);
    for (const name of ['data/version-2', 'datalog/version-2']) {
      rmSync(join(second.directory, name), { recursive: true });
      cpSync(join(odd.directory, name), join(second.directory, name), { recursive: true });
    }
    rmSync(join(second.directory, 'data', DATA_MARK_FILE));
    forgetReach(second);
    for (const member of [odd, second]) member.start();
    await waitForServingMembers(...ensemble.members);
    const { data, members } = await fetchStatus(third);
    expect(members[0]?.dataMark).toBeDefined();
    expect(data?.odd).toContain(odd.host);
    expect(data?.odd).not.toContain(third.host);
    expect(await fetchText(third, '/readyz')).toMatch(/^ok/);
  });

  it.runIf(hasExtension)(
    'sends the clients of a marked member away, unless no correct member serves',
    async () => {
      const [odd, ...others] = (await startWithOddMember(130, createZnode('wrong'), DYNAMIC)).members;
      const readFromOdd = async () => {
        const result = await readOnce(odd, '/n1');
        return result.kind === 'done' ? result.value : result.reason;
      };
      await expect.poll(readFromOdd).toBe('lost');
      for (const isNetty of [false, true]) {
        if (isNetty) await restartMemberAndWait(odd, { env: NETTY });
        expect([await readFromOdd(), await read(others[0], '/n1')]).toEqual(['lost', 'right']);
        // A client on another host gets no session, so it tries the next member before it sends a request.
        expect(await answersOtherHost(odd, SESSION_REQUEST)).toBe(false);
        expect(await answersOtherHost(odd, 'srvr')).toBe(true);
        // Its supervisor can still use it.
        await runMemberCommand(odd, 'scale', '3');
      }

      // With the second member marked too and the third down, clients have nowhere else to go.
      await stop(...others);
      cpSync(join(odd.directory, 'data', DATA_MARK_FILE), join(others[0].directory, 'data', DATA_MARK_FILE));
      others[0].start();
      await expect.poll(readFromOdd).toBe('wrong');
      expect(await answersOtherHost(odd, SESSION_REQUEST)).toBe(true);
    },
  );

  it.runIf(hasDigests)('finds other values at the next write if there is no digest yet', async () => {
    const [odd, second] = (await startWithOddMember(10, createZnode('wrong'))).members;
    let count = 0;
    const writeAndFetchStatus = async () => {
      await write(second, `/written${count++}`, '');
      return fetchStatus(second);
    };
    await expect.poll(writeAndFetchStatus).toMatchObject({
      exitCode: 1,
      data: { odd: [odd.host] },
      members: [{ data: { basis: 'transactions' } }, {}, {}],
    });
  });
});

describe('a leader with wrong data', () => {
  const ALWAYS_SENDS_SNAPSHOT = { env: { JVMFLAGS: '-Dzookeeper.forceSnapshotSync=true' } };
  /** Lets it lead again, as it would with a transaction that the others lack. */
  const WINS_TIES = { SERVER_JVMFLAGS: '-Dzkentrypoint.winsTies=true' };
  const isMarked = ({ directory }: LocalMember) => existsSync(join(directory, 'data', DATA_MARK_FILE));

  /** The third member lacks znodes, and wins every election that it takes part in, because it has the highest id. */
  async function startWithOddLeader(env = {}) {
    const launch = createEntrypointLaunch(env);
    const ensemble = await createLocalEnsemble({ size: 3, launch });
    onTestFinished(() => ensemble.close());
    const [first, second, odd] = ensemble.members;
    await prepareVolumes([first, second], 40, createZnode('right'));
    await prepareVolumes([odd], 40, (session, index) =>
      index < 30 ? createZnode('right')(session, index) : session.set('/n0', 'wrong'),
    );
    for (const member of [odd, first]) member.start();
    await waitForServingMembers(odd, first);
    // Without a write in its epoch, it would get the right data in a snapshot as soon as it gives way.
    await write(first, '/before', '');
    second.start();
    await waitForServingMembers(second);
    // The comparison is repeated only once a minute.
    await expect.poll(() => isMarked(odd), { timeout: 240_000 }).toBe(true);
    return { ensemble, launch, first, second, odd };
  }

  async function expectToGiveWay(ensemble: LocalEnsemble, odd: LocalMember): Promise<void> {
    await waitForMemberLog(odd, 'this leader gives way');
    // For up to one tick after the others have elected a new leader, it still reports that it leads.
    await expect.poll(() => odd.querySrvr()).toMatchObject({ mode: 'follower' });
    await waitForServingMembers(...ensemble.members);
  }

  /** Leaves the odd member with one other voter, against which it wins. Either right member may have been the leader. */
  async function letOddMemberWin(ensemble: LocalEnsemble): Promise<void> {
    const [first, second] = ensemble.members as [LocalMember, LocalMember];
    const leader = await ensemble.leader();
    await putMembersOnHold(second);
    if (leader !== first) return;
    await cutPower(first);
    first.start();
  }

  async function discardData(member: LocalMember): Promise<void> {
    await putMembersOnHold(member);
    for (const name of ['data', 'datalog'])
      rmSync(join(member.directory, name, 'version-2'), { recursive: true });
    await runMemberCommand(member, 'release');
  }

  it.runIf(hasExtension)('gives way, and never sends its data', async () => {
    buildTestExtension();
    const { ensemble, launch, first, second, odd } = await startWithOddLeader(WINS_TIES);
    await expectToGiveWay(ensemble, odd);

    // Without the second member, it leads again. A follower that needs no snapshot keeps the quorum.
    await letOddMemberWin(ensemble);
    await expect.poll(() => ensemble.leader().catch(() => undefined)).toBe(odd);
    await discardData(second);
    await waitForMemberLog(second, 'is known to be wrong, so this member does not sync');
    await write(first, '/written', 'kept');
    const { data, members } = await fetchStatus(first);
    expect([data?.odd, ensemble.members.map(isMarked)]).toEqual([[odd.host], [false, false, true]]);
    expect(members[2]?.problems.join()).toContain('restore that archive');

    await cutPower(odd);
    odd.start(ALWAYS_SENDS_SNAPSHOT);
    await expect.poll(() => fetchMemberFindingCodes(first)).toContain('ZK-PEER-018');
    if (!isLongTestRun) return;

    // The log of the right member has the digests of the wrong leader.
    const archive = join(ensemble.directory, 'right.tar');
    await runMemberCommand(first, 'backup', '--to', archive);
    for (const argument of [archive, '--undo']) {
      const { exitCode, output } = await createKubectlZk(ensemble, launch)(['restore', argument]);
      expect(exitCode, output).toBe(0);
      for (const member of ensemble.members) expect(await read(member, '/n39')).toBe('right');
    }
    expect(ensemble.members.map(isMarked)).toEqual([false, false, false]);
  });

  it.runIf(hasExtension)(
    'does not win again against a right copy that has the same transactions',
    async () => {
      buildTestExtension();
      const { ensemble, odd } = await startWithOddLeader();
      await expectToGiveWay(ensemble, odd);
      const leader = await ensemble.leader();
      const right = ensemble.members.find((member) => member !== leader && member !== odd) as LocalMember;
      await cutPower(leader);
      await expect.poll(() => ensemble.leader().catch(() => undefined)).toBeDefined();
      await waitForServingMembers(right);
      // A leader checks each write against its own data, in which the odd member lacks this znode.
      await expect(write(right, '/n39', 'twice')).rejects.toThrow('already has that znode');
      expect(await ensemble.leader()).toBe(right);

      // With a transaction that the right copy lacks, it must win.
      leader.start();
      await waitForServingMembers(...ensemble.members);
      await putMembersOnHold(leader);
      await write(right, '/newer', 'kept');
      await cutPower(right);
      await runMemberCommand(leader, 'release');
      await waitForServingMembers(leader, odd);
      expect([await ensemble.leader(), await read(leader, '/newer')]).toEqual([odd, 'kept']);
    },
  );

  if (!isLongTestRun) return;

  it.runIf(hasExtension)(
    'gives way if its followers refuse its snapshot, so that it never serves',
    async () => {
      const { ensemble, first, second, odd } = await startWithOddLeader(WINS_TIES);
      await expectToGiveWay(ensemble, odd);
      await restartMemberAndWait(odd, ALWAYS_SENDS_SNAPSHOT);
      await letOddMemberWin(ensemble);
      await expect.poll(() => fetchMemberFindingCodes(first)).toContain('ZK-PEER-018');
      await runMemberCommand(second, 'release');
      await expectToGiveWay(ensemble, odd);
      expect([await read(first, '/n39'), await read(second, '/n39')]).toEqual(['right', 'right']);
    },
  );

  it('keeps a starting member waiting if there is no extension', async () => {
    const { first, second, odd } = await startWithOddLeader({ ZK_EXTENSION: 'false' });
    await stop(second);
    second.start();
    await waitForMemberLog(second, 'is known to be wrong, so this member does not sync');
    await putMembersOnHold(odd);
    await waitForServingMembers(first, second);
    await discardData(odd);
    await waitForServingMembers(odd);
    expect(await read(odd, '/n39')).toBe('right');
  });
});

describe.runIf(isAtLeast(getTestZooKeeperVersion(), '3.8.0'))('a member whose data is marked', () => {
  it('is not left as the only voter by a scale-down', async () => {
    const ensemble = await startMembers({
      size: 3,
      launch: createEntrypointLaunch(DYNAMIC),
    });
    onTestFinished(() => ensemble.close());
    const [first] = ensemble.members;
    const mark = { zxid: '0x90', basis: 'digest', detail: 'another digest' };
    writeFileSync(join(first.directory, 'data', DATA_MARK_FILE), JSON.stringify(mark));
    const scaleDown = async () => (await first.run(['scale', '1', '--timeout', '5s'])).stdout;
    await expect.poll(scaleDown).toContain('has data that is marked as wrong');
    expect((await read(first, '/zookeeper/config')).match(/participant/g)).toHaveLength(3);
  });

  if (!isLongTestRun) return;

  it('does not give its data to an observer', async () => {
    const { ports, release } = await reservePortBlock(1);
    onTestFinished(release);
    const launch: Launcher = (spec) => {
      const { file, args, env } = createEntrypointLaunch()(spec);
      const servers = `${env['ZK_ENSEMBLE']}:observer`;
      const config = `observerMasterPort=${ports[0]}`;
      return { file, args, env: { ...env, ZK_ENSEMBLE: servers, ZK_EXTRA_CONFIG: config } };
    };
    const ensemble = await createLocalEnsemble({ size: 4, launch });
    onTestFinished(() => ensemble.close());
    const [odd, second, third, observer] = ensemble.members;
    await prepareVolumes([second, third], 130, createZnode('right'));
    await prepareVolumes([odd], 130, createZnode('wrong'));
    for (const members of [[second, third], [odd]]) {
      for (const member of members) member.start();
      await waitForServingMembers(...members);
    }
    await expect.poll(() => existsSync(join(odd.directory, 'data', DATA_MARK_FILE))).toBe(true);
    const follower = (await second.querySrvr().then((srvr) => srvr.serving && srvr.mode === 'follower'))
      ? second
      : third;
    await stop(follower);
    observer.start();
    await waitForMemberLog(observer, `the data of the follower ${odd.host} is known to be wrong`);
    follower.start();
    await waitForServingMembers(observer);
    expect(await read(observer, '/n1')).toBe('right');
  });
});
