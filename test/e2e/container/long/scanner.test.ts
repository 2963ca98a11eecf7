import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import {
  canRunContainers,
  engine,
  image,
  listSetuidFiles,
  runEngine,
} from '../../../support/container-engine.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

const scripts = join(import.meta.dirname, '../../../../scripts');
const backupImage = `${image}-backup`;

interface TrivyReport {
  readonly Results: readonly {
    readonly Type?: string;
    readonly Packages?: readonly {
      readonly Name: string;
      readonly SrcName?: string;
      readonly Version: string;
    }[];
  }[];
}

/**
 * Returns what Trivy would look up for the SBOM of an image, such as `debian glibc 2.41-12`. A license scan lists the
 * same packages as a vulnerability scan, and needs no database.
 */
async function scanSbom(name: string): Promise<string[]> {
  const directory = createTempDirectory();
  const path = join(directory, 'sbom.cdx.json');
  writeFileSync(
    path,
    await runEngine('run', '--rm', '--network=none', name, 'cat', '/usr/share/sbom/zk-entrypoint.cdx.json'),
  );
  const { stdout: trivy } = await execa(join(scripts, 'fetch-tool'), ['trivy']);
  const flags =
    '--scanners=license --list-all-pkgs --format=json --offline-scan --skip-version-check --disable-telemetry';
  const { stdout } = await execa(trivy, ['sbom', ...flags.split(' '), `--cache-dir=${directory}`, path]);
  return (JSON.parse(stdout) as TrivyReport).Results.flatMap(({ Type, Packages = [] }) =>
    Packages.map(({ Name, SrcName = Name, Version }) => `${Type} ${SrcName} ${Version}`),
  );
}

const matchPackages = (...names: string[]) =>
  expect.arrayContaining(names.map((name) => expect.stringMatching(`^${name} v?\\d+\\.`)));

describe.skipIf(!canRunContainers)('a vulnerability scanner', () => {
  beforeAll(async () => {
    await execa(join(scripts, 'build-image'), ['--engine', engine, '--target=backup', '--tag', backupImage]);
  });

  it("finds Java, Node.js, ZooKeeper and Debian's source packages in the SBOM of the image", async () => {
    expect(await scanSbom(image)).toEqual(
      matchPackages(
        'debian openjdk-\\d+',
        'bitnami node',
        'jar org.apache.zookeeper:zookeeper',
        'debian glibc',
        'debian openssl',
      ),
    );
  });

  it("finds kubectl, rclone, their libraries and Debian's source packages in the SBOM of the backup image", async () => {
    const modules = ['k8s.io/kubernetes', 'github.com/rclone/rclone', 'stdlib', 'golang.org/x/net'];
    expect(await scanSbom(backupImage)).toEqual(
      matchPackages(...modules.map((name) => `gobinary ${name}`), 'debian glibc', 'debian openssl'),
    );
  });

  it('finds no setuid or setgid file in the backup image', async () => {
    expect(await listSetuidFiles(backupImage)).toBe('');
  });
});
