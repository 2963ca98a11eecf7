import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { fetchCommittedConfig, sendReconfig } from '../../../src/quorum/io/reconfig-client.ts';
import { createSuperUser } from '../../../src/supervisor/startup/super-user.ts';
import { isAtLeast } from '../../../src/zookeeper/version.ts';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import {
  buildPlainServerCommand,
  formatServerAddress,
  type Launcher,
  type LocalMemberAddress,
} from '../../support/local-ensemble/launch.ts';
import type { LocalMember, StartOverrides } from '../../support/local-ensemble/member.ts';
import { queryMemberProbe, read, stop, write } from '../../support/local-ensemble/member-actions.ts';
import { isLongTestRun } from '../../support/long.ts';
import {
  createEntrypointLaunch,
  expectNoLostWritesDuring,
  getTestJavaHome,
  getTestZooKeeperHome,
  getTestZooKeeperVersion,
  IMAGE_DEFAULTS,
  restartMemberAndWait,
  supportsDynamicMembership,
  waitForServingMembers,
} from '../../support/real-members.ts';

const SUPER_USER = createSuperUser([]);
/** As in the official image, this file is generated anew in each container. */
const IN_CONTAINER = 'old-conf/zoo.cfg';
/** Kubernetes operators keep this file, so that a reconfig outlives the pod. */
const ON_VOLUME = 'data/conf/zoo.cfg';
const KEEPS_KEY = { ZK_MEMBERSHIP: 'dynamic', ZK_EXTRA_CONFIG: 'reconfigEnabled=true' };

const formatServerLine = (address: LocalMemberAddress) =>
  `server.${address.id}=${formatServerAddress(address)};${address.host}:${address.clientPort}`;

/** The change that docs/migration.md asks for. */
function moveClientPort(addresses: readonly LocalMemberAddress[], ownId: number): string[] {
  return addresses.flatMap((address) => [
    `server.${address.id}=${formatServerAddress(address)}`,
    ...(address.id === ownId
      ? [`clientPortAddress=${address.host}`, `clientPort=${address.clientPort}`]
      : []),
  ]);
}

function createOldLaunch(configFile: string, movesClientPort = false): Launcher {
  return ({ id, directory, memberAddresses }) => {
    const path = join(directory, configFile);
    for (const each of [dirname(path), join(directory, 'data')]) mkdirSync(each, { recursive: true });
    writeFileSync(join(directory, 'data/myid'), `${id}\n`);
    const lines = [
      `dataDir=${directory}/data`,
      `dataLogDir=${directory}/datalog`,
      ...['tickTime=500', 'initLimit=20', 'syncLimit=10', 'admin.enableServer=false', 'reconfigEnabled=true'],
      ...(movesClientPort ? moveClientPort(memberAddresses, id) : memberAddresses.map(formatServerLine)),
    ];
    if (configFile === IN_CONTAINER || !existsSync(path)) writeFileSync(path, `${lines.join('\n')}\n`);
    const command = buildPlainServerCommand(
      { zkHome: getTestZooKeeperHome(), javaHome: getTestJavaHome() },
      path,
    );
    const superFlag = `-Dzookeeper.DigestAuthenticationProvider.superDigest=${SUPER_USER.digest}`;
    return { ...command, args: [superFlag, ...command.args] };
  };
}

/** Starts three plain servers. If `isReconfigured`, they begin with a fourth voter, which a reconfig removes. */
async function startOldServers(configFile: string, isReconfigured = false) {
  const ensemble = await createLocalEnsemble({ size: 4, launch: createOldLaunch(configFile) });
  onTestFinished(() => ensemble.close());
  const [first, second, third] = ensemble.members;
  const members = [first, second, third] as const;
  const memberAddresses = ensemble.memberAddresses.slice(0, 3);
  for (const member of members) member.start(isReconfigured ? {} : { memberAddresses });
  await waitForServingMembers(...members);
  if (isReconfigured) {
    const change = {
      members: memberAddresses.map(formatServerLine),
      expectedVersion: await readVersion(first),
    };
    expect(await sendReconfig({ ...getAddress(first), ...SUPER_USER, change })).toMatchObject({
      kind: 'done',
    });
  }
  await write(first, '/old', 'kept');
  const withNewImage = (env: Record<string, string>): StartOverrides => ({
    memberAddresses,
    launch: createEntrypointLaunch({ ...IMAGE_DEFAULTS, ...env }),
  });
  // ZooKeeper 3.10 closes a port from its server line when it receives a list without one (QuorumPeer.processReconfig).
  const launch = createOldLaunch(configFile, isAtLeast(getTestZooKeeperVersion(), '3.10.0'));
  return { ensemble, members, withNewImage, withOldImage: { memberAddresses, launch } };
}

const getAddress = ({ host, port }: LocalMember) => ({ host, port, timeoutMs: 30_000 });

async function readVersion(member: LocalMember): Promise<bigint> {
  const result = await fetchCommittedConfig(getAddress(member));
  if (result.kind === 'failed') throw new Error(result.message);
  return result.configuration.version;
}

const CASES = [
  { membership: 'static', configFile: IN_CONTAINER, isReconfigured: false },
  { membership: 'dynamic', configFile: ON_VOLUME, isReconfigured: true },
  { membership: 'dynamic', configFile: IN_CONTAINER, isReconfigured: false },
  { membership: 'static', configFile: ON_VOLUME, isReconfigured: true },
  { membership: 'static', configFile: 'data/zoo.cfg', isReconfigured: true },
  { membership: 'dynamic', configFile: 'data/zoo.cfg', isReconfigured: true },
];

describe.runIf(supportsDynamicMembership())('servers with reconfigEnabled', () => {
  it.each(isLongTestRun ? CASES : CASES.slice(0, 2))(
    'migrate to $membership membership and back ($configFile, reconfigured: $isReconfigured)',
    async ({ membership, configFile, isReconfigured }) => {
      const { ensemble, members, withNewImage, withOldImage } = await startOldServers(
        configFile,
        isReconfigured,
      );
      const version = await readVersion(members[0]);
      const oldConfigs = members.map(({ directory }) => readFileSync(join(directory, configFile), 'utf8'));
      const getNewImage = ({ directory }: LocalMember) =>
        withNewImage({
          ZK_MEMBERSHIP: membership,
          ...(membership === 'dynamic' &&
            isReconfigured && { ZK_ZOO_CFG: join(directory, configFile), ZK_ENSEMBLE: '' }),
        });
      // The leader goes first, so that its peers may still be electing when it returns.
      const leader = await ensemble.leader();
      await expectNoLostWritesDuring(
        members,
        async () => {
          for (const member of [leader, ...members.filter((each) => each !== leader), leader]) {
            await restartMemberAndWait(member, getNewImage(member));
            await waitForServingMembers(...members);
          }
          expect(await readVersion(leader)).toBe(version);
          for (const [index, member] of members.entries()) {
            await stop(member);
            const path = join(member.directory, configFile);
            if (membership === 'dynamic' && configFile === ON_VOLUME) renameSync(`${path}.original`, path);
            expect(readFileSync(path, 'utf8')).toBe(oldConfigs[index]);
            member.start(withOldImage);
            await waitForServingMembers(...members);
          }
        },
        50,
      );
    },
  );

  it('leave a member unready if it cannot read their configuration, until it follows the advice', async () => {
    const { members, withNewImage } = await startOldServers(IN_CONTAINER);
    const [first, second, third] = members;
    // The first server is left without a quorum, and so accepts no client.
    await stop(second, third);
    third.start(withNewImage({}));
    await expect.poll(() => third.jvmPid()).toBeDefined();
    await expect.poll(() => queryMemberProbe(third, '/startupz')).toMatch(/^200/);
    expect(await queryMemberProbe(third, '/readyz')).toMatch(/^503/);
    await expect
      .poll(() => queryMemberProbe(third, '/readyz'))
      .toMatch(/^503 .*has not joined.*reconfigEnabled/s);
    // zkOk.sh uses this route for liveness too.
    expect(await queryMemberProbe(third, '/ruok')).toMatch(/^200/);

    await restartMemberAndWait(third, withNewImage(KEEPS_KEY));
    await expect.poll(() => queryMemberProbe(third, '/readyz')).toMatch(/^200/);
    for (const member of [second, first, third]) await restartMemberAndWait(member, withNewImage(KEEPS_KEY));
    expect(await read(third, '/old')).toBe('kept');
  });

  if (isLongTestRun)
    it('are joined by a member whose settings still list a removed server, unless its list is static', async () => {
      const { ensemble, members, withNewImage } = await startOldServers('data/zoo.cfg', true);
      const { memberAddresses } = ensemble;
      await stop(members[0]);
      members[0].start({ ...withNewImage({}), memberAddresses });
      await expect
        .poll(() => queryMemberProbe(members[0], '/readyz'))
        .toMatch(/^503 .*committed the members 1, 2, 3,/s);
      for (const member of members)
        await restartMemberAndWait(member, { ...withNewImage(KEEPS_KEY), memberAddresses });
      await stop(members[0]);
      await waitForServingMembers(members[1], members[2]);
      expect(await read(members[1], '/old')).toBe('kept');
    });
});
