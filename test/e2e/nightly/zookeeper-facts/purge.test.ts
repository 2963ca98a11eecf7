import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { purgeOldDataFiles } from '../../../../src/storage/io/free-space.ts';
import { hasFeature } from '../../../../src/zookeeper/features.ts';
import { lockVolume } from '../../../support/locked-volume.ts';
import {
  getTestJavaHome,
  getTestZooKeeperHome,
  getTestZooKeeperVersion,
} from '../../../support/real-members.ts';

const ROUNDS = 40;
const release = getTestZooKeeperVersion();
/** 3.4 does not read files with a suffix but still purges them by name, whereas zk-entrypoint keeps them. */
const readsSuffixedFiles = hasFeature(release, 'allowsFileNameSuffix');
const SUFFIXES = readsSuffixedFiles ? ['', '', '', '', '.tmp', '.bak'] : [''];

const random = (below: number) => Math.floor(Math.random() * below);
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
          `ZKSN01234567${damaged.has(name) ? '' : '\0\0\0\x01/'}`,
        );
    }
    const intactCount = new Set(snapshots.filter((name) => !damaged.has(name))).size;
    // ZooKeeper also deletes the unusable snapshots that startup has renamed.
    if (intactCount >= 3) writeFileSync(join(zooKeeperDir, 'version-2/snapshot.unusable.5'), '');
    await purgeOldDataFiles(
      await lockVolume({ dataDir: entrypointDir, dataLogDir: entrypointDir }),
      keep,
      release,
    );
    const java = [
      '-cp',
      `${getTestZooKeeperHome()}/lib/*:${getTestZooKeeperHome()}/*`,
      'org.apache.zookeeper.server.PurgeTxnLog',
    ];
    execFileSync(join(getTestJavaHome(), 'bin/java'), [...java, zooKeeperDir, '-n', String(keep)], {
      stdio: 'ignore',
    });
    const listRemaining = (directory: string) => readdirSync(join(directory, 'version-2')).toSorted();
    // With fewer than three intact snapshots, zk-entrypoint deletes nothing but ZooKeeper may. 3.4 also counts damaged snapshots.
    if (intactCount >= 3 && readsSuffixedFiles)
      expect(listRemaining(entrypointDir)).toEqual(listRemaining(zooKeeperDir));
    else expect(listRemaining(entrypointDir)).toEqual(expect.arrayContaining(listRemaining(zooKeeperDir)));
    for (const directory of [entrypointDir, zooKeeperDir]) rmSync(directory, { recursive: true });
  }
});
