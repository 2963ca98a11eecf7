import { expect, it, onTestFinished } from 'vitest';
import type { Launcher } from '../../support/local-ensemble/launch.ts';
import { read, write } from '../../support/local-ensemble/member-actions.ts';
import { migrate } from '../../support/migration/migrate.ts';
import { SOURCE_IMAGES } from '../../support/migration/source-images.ts';
import { canCreateMountNamespace, mountOnlyDataDir } from '../../support/migration/volume-layout.ts';
import {
  createEntrypointLaunch,
  getTestJavaHome,
  getTestZooKeeperHome,
  restartMemberAndWait,
  startMembers,
} from '../../support/real-members.ts';
import { LAUNCHER_PATH } from '../../support/run-program.ts';

/**
 * The test skips ZooKeeper 3.4, because its server lists have no client ports and none of the images to migrate from
 * uses that version.
 */
const isZooKeeper34 = getTestZooKeeperHome().includes('zookeeper-3.4');

/**
 * This is one representative migration. The long tests cover the other source images and the migration to a new
 * StatefulSet.
 */
it.skipIf(isZooKeeper34 || !canCreateMountNamespace)(
  'an in-place migration from the Bitnami image under load loses no write, and keeps the server IDs and data files',
  async () => {
    const source = SOURCE_IMAGES.find(({ name }) => name === 'Bitnami, ids from 0');
    if (source === undefined) throw new RangeError('the Bitnami migration source is not defined');
    const home = getTestZooKeeperHome();
    const stage = {
      javaHome: getTestJavaHome(),
      program: LAUNCHER_PATH,
      sourceZkHome: home,
      targetZkHome: home,
    };
    expect((await migrate(source, stage, 'in place')).problems).toEqual([]);
  },
);

it('members with ZOO_SERVERS and a stray Confluent variable form one ensemble', async () => {
  const launch: Launcher = (spec) => {
    const ZOO_SERVERS = spec.memberAddresses
      .map(({ id, host, serverPort, electionPort }) => `server.${id}=${host}:${serverPort}:${electionPort}`)
      .join(' ');
    return createEntrypointLaunch({ ZK_ENSEMBLE: '', ZOOKEEPER_CLIENT_PORT: '2181', ZOO_SERVERS })(spec);
  };
  const ensemble = await startMembers({ size: 2, launch });
  onTestFinished(() => ensemble.close());
  const [first, second] = ensemble.members;
  await write(first, '/shared', 'one tree');
  await expect.poll(() => read(second, '/shared')).toBe('one tree');
});

it.skipIf(!canCreateMountNamespace)(
  'with a volume only at /var/lib/zookeeper/data, writes survive the removal of the container',
  async () => {
    const launch = createEntrypointLaunch();
    const ensemble = await startMembers({ size: 1, launch: mountOnlyDataDir(launch, 'a') });
    onTestFinished(() => ensemble.close());
    const [member] = ensemble.members;
    await write(member, '/acknowledged', 'kept');
    await restartMemberAndWait(member, { launch: mountOnlyDataDir(launch, 'b') });
    expect(await read(member, '/acknowledged')).toBe('kept');
    expect(member.readLog()).not.toContain('ZK-VOLUME-018');
  },
);
