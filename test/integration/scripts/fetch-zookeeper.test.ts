import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { formatZooKeeperVersion, NEWEST_TESTED_VERSION } from '../../../src/zookeeper/version.ts';
import { createTempDirectory } from '../../support/run-program.ts';

const script = join(import.meta.dirname, '../../../scripts/fetch-zookeeper');
const pinnedVersion = formatZooKeeperVersion(NEWEST_TESTED_VERSION);

/** Creates a copy of the Apache archive, whose distributions have only the files that the script looks for. */
function createArchive(...versions: string[]): string {
  const archive = createTempDirectory();
  for (const version of versions) {
    const directory = join(archive, `zookeeper-${version}`);
    for (const name of ['bin', 'lib']) mkdirSync(join(directory, 'home', name), { recursive: true });
    writeFileSync(join(directory, 'home/bin/zkServer.sh'), '', { mode: 0o755 });
    writeFileSync(join(directory, `home/lib/zookeeper-${version}.jar`), '');
    const tarball = join(directory, `apache-zookeeper-${version}-bin.tar.gz`);
    execFileSync('tar', ['-czf', tarball, '-C', directory, 'home']);
    writeFileSync(`${tarball}.sha512`, createHash('sha512').update(readFileSync(tarball)).digest('hex'));
  }
  return pathToFileURL(archive).href;
}

const fetchZooKeeper = (archive: string, cache: string, ...args: string[]) =>
  execa(script, args, {
    env: { ZK_ENTRYPOINT_APACHE_ARCHIVE: archive, ZK_ENTRYPOINT_CACHE: cache },
    reject: false,
  });

it('a series stands for its fixed version although a newer one exists, and the output names the build', async () => {
  const [archive, cache] = [createArchive('3.7.2', '3.7.99'), createTempDirectory()];
  expect(await fetchZooKeeper(archive, cache, '--release', '3.7', '--source', 'apache')).toMatchObject({
    stdout: join(cache, 'zookeeper-3.7.2'),
    stderr: expect.stringContaining("ZooKeeper 3.7.2 (Apache's binary distribution)"),
  });
  expect(await fetchZooKeeper(archive, cache, '--release', '3.7', '--print')).toMatchObject({ exitCode: 0 });
});

it('the default version must have the pinned checksum, and not only the published one', async () => {
  const result = await fetchZooKeeper(
    createArchive(pinnedVersion),
    createTempDirectory(),
    '--source',
    'apache',
  );
  expect(result).toMatchObject({ exitCode: 65, stderr: expect.stringContaining('scripts/lib/common.sh') });
});

it('a download from before the pinned version was raised is not used', async () => {
  const [archive, cache] = [createArchive('3.9.1'), createTempDirectory()];
  expect(await fetchZooKeeper(archive, cache, '--release', '3.9.1', '--source', 'apache')).toMatchObject({
    exitCode: 0,
  });
  writeFileSync(join(cache, '.zookeeper-3.9'), '3.9.1\n3.9.1\n');
  expect(await fetchZooKeeper(archive, cache, '--print')).toMatchObject({ exitCode: 1 });
});
