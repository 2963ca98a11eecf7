import { execaSync } from 'execa';
import { expect, it } from 'vitest';
import { migrate } from '../../support/migration/migrate.ts';
import { SOURCE_IMAGES } from '../../support/migration/source-images.ts';
import { getTestJavaHome, getTestZooKeeperHome } from '../../support/real-members.ts';
import { LAUNCHER_PATH } from '../../support/run-program.ts';

/**
 * Whether this machine allows mount namespaces. Each member needs its own, because the images to migrate from use fixed
 * absolute paths.
 */
const canCreateMountNamespace =
  execaSync('unshare', ['--map-root-user', '--mount', 'true'], { reject: false }).exitCode === 0;
/**
 * The test skips ZooKeeper 3.4, because its server lists have no client ports and none of the images to migrate from
 * uses that version.
 */
const isZooKeeper34 = getTestZooKeeperHome().includes('zookeeper-3.4');

/**
 * This is one representative migration. The nightly tests cover the other source images and the migration to a new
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
