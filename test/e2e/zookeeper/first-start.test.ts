/** The first start on hosts that publish only ZooKeeper's three ports. test/unit/quorum/first-start-model.ts has many more orders. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { lacksPacketFilter } from '../../support/dead-nodes.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  cutPower,
  read,
  readMemberStateFile,
  stop,
  wipeMemberVolume,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import { createNetworkedEnsemble } from '../../support/local-ensemble/networked.ts';
import { isLongTestRun } from '../../support/long.ts';
import {
  createEarlierEntrypointLaunch,
  createEntrypointLaunch,
  IMAGE_DEFAULTS,
  restartMemberAndWait,
  waitForMemberLog,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { LATEST_RELEASE } from '../../support/releases.ts';

const PORTS = { clientPort: 2181, serverPort: 2888, electionPort: 3888, healthPort: 8090 };
const ALL_ADDRESSES = { ...IMAGE_DEFAULTS, ZK_HEALTH_ADDRESS: '' };
const closePorts = (ports: string) =>
  `! -i lo -p tcp -m multiport --dports ${ports} -j REJECT --reject-with tcp-reset`;
const QUORUM_PORTS_RULE = closePorts('2888,3888');

/** Creates three hosts on which only the client port is open. */
async function createHosts() {
  const launch = createEntrypointLaunch(ALL_ADDRESSES);
  const ensemble = await createNetworkedEnsemble({ size: 3, launch, fixedPorts: PORTS });
  onTestFinished(() => ensemble.close());
  const members = ensemble.members as readonly [LocalMember, LocalMember, LocalMember];
  for (const member of members)
    for (const rule of [closePorts('8090'), QUORUM_PORTS_RULE]) ensemble.filter(member, rule);
  const openQuorumPorts = () => {
    for (const member of members) ensemble.configure(member, `iptables -w -D INPUT ${QUORUM_PORTS_RULE}`);
  };
  return { ensemble, members, openQuorumPorts };
}

async function startWithoutQuorum(members: readonly LocalMember[]): Promise<void> {
  for (const member of members) member.start();
  for (const member of members)
    await expect.poll(() => member.querySrvr()).toMatchObject({ cause: 'no-quorum' });
}

/** Returns the /status response that a member without data serves on its client port. */
const fetchStatus = ({ host, port }: LocalMember) =>
  fetch(`http://${host}:${port}/status`).then((response) => response.text());

describe.skipIf(lacksPacketFilter)('a new ensemble on hosts that do not publish the health port', () => {
  it('forms after a member was restarted to open its ports, and later lets no member with a lost volume vote', async () => {
    const { members, openQuorumPorts } = await createHosts();
    const [first, second, third] = members;
    third.start();
    await startWithoutQuorum([first, second]);
    await cutPower(second);
    openQuorumPorts();
    second.start();
    await waitForServingMembers(...members);

    await write(first, '/kept', 'yes');
    await stop(...members);
    for (const member of [first, second]) wipeMemberVolume(member);
    await startWithoutQuorum([third]);
    for (const member of [first, second]) member.start();
    for (const member of [first, second])
      await expect.poll(() => fetchStatus(member)).toContain(`is new, restart ${third.host}`);
    for (const member of [first, second]) expect(member.jvmPid()).toBeUndefined();
  });

  if (isLongTestRun)
    it.each([LATEST_RELEASE])(
      'forms after a rollback to %s of a member that has only recorded its decision',
      async (commit) => {
        const { members, openQuorumPorts, ensemble } = await createHosts();
        const [first, second] = members;
        const earlierLaunch = ensemble.wrapLaunch(createEarlierEntrypointLaunch(commit, ALL_ADDRESSES));
        // The second member cannot query the first, so it does not decide, and the first one waits for it.
        const rule = `-s ${second.host} ${closePorts('2181')}`;
        ensemble.filter(first, rule);
        for (const member of members) member.start();
        await waitForMemberLog(first, /started the JVM|ready to bootstrap/);
        await stop(first);
        expect(readMemberStateFile(first).begun.isBootstrap).toBe(true);
        expect(first.readLog()).not.toContain('started the JVM');
        ensemble.configure(first, `iptables -w -D INPUT ${rule}`);
        openQuorumPorts();
        first.start({ launch: earlierLaunch });
        await waitForServingMembers(...members);

        await write(first, '/kept', 'yes');
        await restartMemberAndWait(second, {
          launch: earlierLaunch,
        });
        expect(await read(second, '/kept')).toBe('yes');
      },
    );

  it('names the members to restart if one comes back with a new volume', async () => {
    const { members, openQuorumPorts } = await createHosts();
    const [first, second, third] = members;
    third.start();
    await startWithoutQuorum([first, second]);
    await stop(second);
    wipeMemberVolume(second);
    openQuorumPorts();
    second.start();
    await expect.poll(() => fetchStatus(second)).toContain(`is new, restart ${first.host}`);
    expect(await fetchStatus(second)).not.toContain('--allow-empty-majority');
    // The third member starts ZooKeeper early only if it has seen the decision of both others.
    for (const member of [first, third].filter((running) => running.jvmPid() !== undefined)) {
      await stop(member);
      member.start();
    }
    await waitForServingMembers(...members);
    await write(second, '/new', 'yes');
    expect(await read(third, '/new')).toBe('yes');
  });
});
