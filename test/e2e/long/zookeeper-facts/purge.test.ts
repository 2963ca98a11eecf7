import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Purge } from '../../../../src/storage/io/purge.ts';
import { hasFeature } from '../../../../src/zookeeper/features.ts';
import { encodeSnapshot } from '../../../support/data-files.ts';
import { lockVolume } from '../../../support/locked-volume.ts';
import {
  getTestJavaHome,
  getTestZooKeeperHome,
  getTestZooKeeperVersion,
} from '../../../support/real-members.ts';
import { seed } from '../../../support/seed.ts';
import { createSeededRandom } from '../../../torture/plan/random.ts';

const ROUNDS = 40;
const SNAPSHOT = encodeSnapshot([]);
const release = getTestZooKeeperVersion();
/**
 * Whether this ZooKeeper version reads data files with a name suffix, such as `.bak`. ZooKeeper 3.4 does not read such
 * files but does purge them, whereas zk-entrypoint keeps them.
 */
const readsSuffixedFiles = hasFeature(release, 'allowsFileNameSuffix');
const SUFFIXES = readsSuffixedFiles ? ['', '', '', '', '.tmp', '.bak'] : [''];

const nextFraction = createSeededRandom(seed);
const random = (below: number) => Math.floor(nextFraction() * below);
const randomFileNames = (kind: string, count: number) =>
  Array.from(
    { length: count },
    () => `${kind}.${random(64).toString(16)}${SUFFIXES[random(SUFFIXES.length)]}`,
  );

it('when zk-entrypoint purges old snapshots and transaction logs, it deletes the same files as the PurgeTxnLog tool of ZooKeeper', async () => {
  for (let round = 0; round < ROUNDS; round += 1) {
    const keep = 3 + random(3);
    const snapshots = randomFileNames('snapshot', 4 + random(12));
    const files = [...snapshots, ...randomFileNames('log', random(16))];
    const damaged = new Set(snapshots.filter(() => random(5) === 0));
    const [entrypointDir, zooKeeperDir] = ['ours', 'theirs'].map((name) =>
      mkdtempSync(join(tmpdir(), `purge-${name}-`)),
    ) as [string, string];
    for (const directory of [entrypointDir, zooKeeperDir]) {
      mkdirSync(join(directory, 'version-2'));
      for (const name of files)
        writeFileSync(
          join(directory, 'version-2', name),
          damaged.has(name) ? SNAPSHOT.subarray(0, 50) : SNAPSHOT,
        );
    }
    const intactCount = new Set(snapshots.filter((name) => !damaged.has(name))).size;
    // At startup, zk-entrypoint renames unusable snapshots. Both purges must delete such a file.
    for (const directory of intactCount >= 3 ? [entrypointDir, zooKeeperDir] : [])
      writeFileSync(join(directory, 'version-2/snapshot.unusable.5'), '');
    const purge = new Purge(
      await lockVolume({ dataDir: entrypointDir, dataLogDir: entrypointDir }),
      keep,
      release,
    );
    await purge.verify('for now');
    await purge.deleteOldFiles();
    const java = [
      '-cp',
      `${getTestZooKeeperHome()}/lib/*:${getTestZooKeeperHome()}/*`,
      'org.apache.zookeeper.server.PurgeTxnLog',
    ];
    execFileSync(join(getTestJavaHome(), 'bin/java'), [...java, zooKeeperDir, '-n', String(keep)], {
      stdio: 'ignore',
    });
    const listRemaining = (directory: string) => readdirSync(join(directory, 'version-2')).toSorted();
    // zk-entrypoint may keep more files than ZooKeeper in two cases. It deletes nothing if fewer than three snapshots
    // are intact. And unlike ZooKeeper 3.4, it does not count damaged snapshots among those to keep.
    if (intactCount >= 3 && readsSuffixedFiles)
      expect(listRemaining(entrypointDir)).toEqual(listRemaining(zooKeeperDir));
    else expect(listRemaining(entrypointDir)).toEqual(expect.arrayContaining(listRemaining(zooKeeperDir)));
    for (const directory of [entrypointDir, zooKeeperDir]) rmSync(directory, { recursive: true });
  }
});
