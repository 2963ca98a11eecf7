import { expect, it } from 'vitest';
import { migrate } from '../../support/migration/migrate.ts';
import { SOURCE_IMAGES } from '../../support/migration/source-images.ts';
import { getTestJavaHome, getTestZooKeeperHome, runProjectScript } from '../../support/real-members.ts';
import { LAUNCHER_PATH } from '../../support/run-program.ts';

/**
 * Every source image in docs/migration.md, combined with both migration methods. These tests must run as root, because
 * each member gets its own root file system.
 */
const migrations = SOURCE_IMAGES.flatMap((source) =>
  (['in place and back', 'to a new StatefulSet'] as const).map(
    (method) => [source.name, method, source] as const,
  ),
);

it.each(migrations)(
  'a migration from another ZooKeeper image loses no write, and keeps the server ids and data files (source: %s; method: %s)',
  async (_, method, source) => {
    const sourceZkHome = runProjectScript('fetch-zookeeper', '--release', '3.9.3');
    const installations = {
      javaHome: getTestJavaHome(),
      program: LAUNCHER_PATH,
      sourceZkHome,
      targetZkHome: getTestZooKeeperHome(),
    };
    expect((await migrate(source, installations, method)).problems).toEqual([]);
  },
);
