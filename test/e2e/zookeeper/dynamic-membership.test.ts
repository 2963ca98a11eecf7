import { spawn } from 'node:child_process';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { fetchVerboseStatus } from '../../../src/quorum/io/supervisor-client.ts';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import { CHART_DEFAULTS } from '../../support/local-ensemble/launch.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { queryMemberProbe, stop, write } from '../../support/local-ensemble/member-actions.ts';
import {
  createEntrypointLaunch,
  expectNoLostWritesDuring,
  getTestZooKeeperHome,
  restartMemberAndWait,
  waitForServingMembers,
} from '../../support/real-members.ts';

/** ZooKeeper 3.4 does not support dynamic reconfiguration. */
const isZooKeeper34 = getTestZooKeeperHome().includes('zookeeper-3.4');

const fetchStatus = ({ host, healthPort: port }: LocalMember) =>
  fetchVerboseStatus({ host, port, timeoutMs: 2_000 });

/**
 * Returns the IDs of the servers that have the given role, according to the committed ensemble configuration on
 * `member`.
 */
async function fetchCommittedIds(member: LocalMember, role: 'participant' | 'observer'): Promise<number[]> {
  const servers = (await fetchStatus(member))?.member?.committed?.servers ?? [];
  return servers
    .filter((line) => line.includes(`:${role}`))
    .map((line) => Number(/^server\.(\d+)/.exec(line)?.[1]));
}

async function waitForVoters(ids: readonly number[], ...members: readonly LocalMember[]): Promise<void> {
  for (const member of members)
    await expect.poll(() => fetchCommittedIds(member, 'participant')).toEqual(ids);
}

/**
 * Deletes the dynamic configuration files of the last membership change. This simulates a server that was killed,
 * or whose disk was full, before it persisted a committed reconfig.
 */
function dropLastReconfig({ directory }: LocalMember): void {
  const configDir = join(directory, 'data/conf');
  const names = readdirSync(configDir)
    .filter((name) => /^zoo\.cfg\.dynamic\.[0-9a-f]+$/.test(name))
    .toSorted((a, b) => Number.parseInt(b.slice(16), 16) - Number.parseInt(a.slice(16), 16));
  // Several configuration versions can have the same server list.
  const serverLists = names.map((name) => readFileSync(join(configDir, name), 'utf8').replace(/;.*|\n/g, ''));
  const previousIndex = serverLists.findIndex((serverList) => serverList !== serverLists[0]);
  for (const name of previousIndex === -1 ? names : names.slice(0, previousIndex))
    rmSync(join(configDir, name));
}

/**
 * These tests share one ensemble and must run in order. The first test switches it to dynamic membership, and the last
 * one switches it back.
 */
describe.skipIf(isZooKeeper34)('dynamic membership', () => {
  let ensemble: Awaited<ReturnType<typeof createLocalEnsemble<5>>>;
  beforeAll(async () => {
    ensemble = await createLocalEnsemble({ size: 5, launch: createEntrypointLaunch(CHART_DEFAULTS) });
  });
  afterAll(() => ensemble?.close());

  /**
   * Starts the given members with a server list that has the first `size` servers. Passing a new `uid` simulates
   * recreated pods.
   */
  const start = (size: number, members: readonly LocalMember[], uid = 'first') => {
    for (const member of members)
      member.start({
        memberAddresses: ensemble.memberAddresses.slice(0, size),
        env: { POD_UID: `${member.name} ${uid}` },
      });
  };

  it('one rolling restart switches a static ensemble to dynamic membership without losing writes', async () => {
    const voters = ensemble.members.slice(0, 3);
    const memberAddresses = ensemble.memberAddresses.slice(0, 3);
    for (const member of voters) member.start({ memberAddresses, env: { ZK_MEMBERSHIP: 'static' } });
    await waitForServingMembers(...voters);
    await expectNoLostWritesDuring(voters, async () => {
      for (const member of voters.toReversed()) await restartMemberAndWait(member, { memberAddresses });
    });
    await waitForVoters([1, 2, 3], ...voters);
  });

  it('no write is lost when the ensemble grows from 3 to 5 members and the `scale` command shrinks it back to 3', async () => {
    const [one, two, three, four, five] = ensemble.members;
    await expectNoLostWritesDuring([one, two, three], async () => {
      start(5, [four, five]);
      await waitForVoters([1, 2, 3, 4, 5], ...ensemble.members);
      expect(await two.run(['scale', '3'])).toMatchObject({ exitCode: 0 });
      await waitForVoters([1, 2, 3], one, two, three);
    });
  });

  it('a member that was removed from the ensemble rejoins when its pod is recreated, but not when only its container restarts', async () => {
    const [one, two, three, four, five] = ensemble.members;
    const listJvmPids = () => [one, two, three].map((member) => member.jvmPid());
    const pidsBefore = listJvmPids();
    await stop(five, four);
    start(5, [four]);
    await waitForServingMembers(four);
    await waitForVoters([1, 2, 3], one, two, three, four);
    expect((await one.run(['scale', '4'])).stdout).toContain('or restart the removed ones');
    await stop(four);
    start(4, [four], 'second');
    await waitForVoters([1, 2, 3, 4], one, two, three, four);
    expect(listJvmPids()).toEqual(pidsBefore);
  });

  it('after a scale-down, the `status` command and the metrics count only the remaining members, although the configured server list is longer', async () => {
    const [one, two, , four] = ensemble.members;
    expect(await one.run(['scale', '3'])).toMatchObject({ exitCode: 0 });
    await stop(four);
    const status = async () => {
      const { exitCode, stdout } = await one.run(['status', '--output', 'json']);
      return { exitCode, ...JSON.parse(stdout) };
    };
    await expect.poll(status).toMatchObject({ exitCode: 0, quorum: { serving: 3, survives: 1 } });
    expect(await two.run(['sanity'])).toMatchObject({ exitCode: 0 });
    const metrics = await fetch(`http://${one.host}:${one.healthPort}/metrics`);
    expect(await metrics.text()).toContain('\nzk_entrypoint_voters_wished 3\n');
  });

  it('removed members that are started while the ensemble has no quorum pass the liveness probe but fail readiness, and join once the quorum returns', async () => {
    const [one, two, three, four, five] = ensemble.members;
    await stop(three, two, one);
    start(5, [four, five], 'third');
    for (const member of [four, five]) {
      await expect.poll(async () => (await fetchStatus(member))?.entrypoint.waiting).toBeDefined();
      expect(await queryMemberProbe(member, '/readyz')).toMatch(/^503 /);
      expect(await queryMemberProbe(member, '/livez')).toMatch(/^200 /);
      expect(member.jvmPid()).toBeUndefined();
    }
    start(3, [one, two, three]);
    await waitForVoters([1, 2, 3, 4, 5], ...ensemble.members);
    expect(await one.run(['scale', '3'])).toMatchObject({ exitCode: 0 });
    await stop(five, four);
  });

  it('a second `scale` command is rejected while the first is in progress', async () => {
    const [one, two, three] = ensemble.members;
    const fetchScaleTarget = async () => (await fetchStatus(one))?.member?.scale?.replicas;
    // Stop the second member so that `scale 2` has to wait. Removing the third member now would leave the ensemble
    // without a quorum.
    await stop(two);
    const { file, env } = createEntrypointLaunch(CHART_DEFAULTS)({
      ...one,
      memberAddresses: ensemble.memberAddresses,
    });
    const pendingScale = spawn(file, ['scale', '2'], { env: { ...env }, stdio: 'ignore' });
    await expect.poll(fetchScaleTarget).toBe(2);
    expect(await three.run(['scale', '1'])).toMatchObject({ exitCode: 69 });
    pendingScale.kill('SIGKILL');
    start(3, [two]);
    await waitForServingMembers(two);
    await waitForVoters([1, 2, 3], one, two, three);
  });

  it('after a scale-down to one voter, the ensemble recovers even if that voter was killed before it saved the new configuration', async () => {
    const [one, two, three] = ensemble.members;
    expect(await one.run(['scale', '1'])).toMatchObject({ exitCode: 0 });
    await waitForVoters([1], one, two);
    await stop(three, two, one);
    dropLastReconfig(one);
    start(3, [one]);
    await waitForVoters([1, 2], one);
    start(3, [two]);
    await waitForServingMembers(one);
    await waitForVoters([1], one);
    await stop(two);
    start(3, [two, three], 'fourth');
    await waitForVoters([1, 2, 3], one, two, three);
  });

  it('a new member that is configured as an observer joins without becoming a voter', async () => {
    const [one, two, three, four] = ensemble.members;
    const serverList = ensemble.memberAddresses.slice(0, 4).map(({ id, host, serverPort, electionPort }) => {
      return `${host}:${serverPort}:${electionPort}${id === 4 ? ':observer' : ''}`;
    });
    four.start({ env: { ZK_ENSEMBLE: serverList.join(';'), POD_UID: 'observer' } });
    await expect.poll(() => fetchCommittedIds(one, 'observer')).toEqual([4]);
    await waitForServingMembers(four);
    await waitForVoters([1, 2, 3], one, two, three, four);
  });

  it('an observer that is configured as a voter follows without a vote before it is added', async () => {
    const [one, two, three, four] = ensemble.members;
    await stop(four);
    await expectNoLostWritesDuring([one, two, three], async () => {
      start(4, [four], 'promoted');
      await waitForVoters([1, 2, 3, 4], one, four);
    });
    const log = four.readLog().split('started the JVM').at(-1);
    expect(log).toContain('Becoming a non-voting participant');
    expect(log).not.toMatch(/Becoming a voting|was removed/);
  });

  it('one rolling restart switches the ensemble back to static membership without losing writes', async () => {
    const [one, two, three, four] = ensemble.members;
    expect(await one.run(['scale', '3'])).toMatchObject({ exitCode: 0 });
    await stop(four);
    await expectNoLostWritesDuring([one, two, three], async () => {
      for (const member of [three, two, one])
        await restartMemberAndWait(member, {
          memberAddresses: ensemble.memberAddresses.slice(0, 3),
          env: { ZK_MEMBERSHIP: 'static' },
        });
    });
  });
});

it.skipIf(isZooKeeper34)(
  'a voter rejoins even if it has lost the configuration file that records its addition to the ensemble',
  async () => {
    const { members, memberAddresses, close } = await createLocalEnsemble({
      size: 2,
      launch: createEntrypointLaunch(CHART_DEFAULTS),
    });
    try {
      const [one, two] = members;
      one.start({ memberAddresses: memberAddresses.slice(0, 1) });
      await waitForServingMembers(one);
      two.start();
      await waitForVoters([1, 2], one, two);
      await stop(two, one);
      dropLastReconfig(two);
      one.start();
      two.start();
      await waitForServingMembers(one, two);
      await waitForVoters([1, 2], one, two);
    } finally {
      await close();
    }
  },
);

it.skipIf(isZooKeeper34)(
  'writes continue if a voter stops responding while a new voter is added',
  async () => {
    // With this syncLimit, the leader still counts the frozen voter as synced when it accepts the reconfig.
    const { members, memberAddresses, close, leader } = await createLocalEnsemble({
      size: 4,
      launch: createEntrypointLaunch({ ...CHART_DEFAULTS, ZK_INIT_LIMIT: '1200', ZK_SYNC_LIMIT: '1200' }),
    });
    onTestFinished(close);
    const [voters, joining] = [members.slice(0, 3), members[3]];
    for (const voter of voters) voter.start({ memberAddresses: memberAddresses.slice(0, 3) });
    await waitForServingMembers(...voters);
    const leading = await leader();
    const frozenPid = voters.find((voter) => voter !== leading)?.jvmPid() ?? Number.NaN;
    process.kill(frozenPid, 'SIGSTOP');
    joining.start();
    await waitForVoters([1, 2, 3, 4], leading, joining);
    await write(leading, '/without-the-frozen-voter', '');
  },
);
