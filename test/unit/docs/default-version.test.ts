import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

const readRepoFile = (path: string) => readFileSync(join(import.meta.dirname, '../../..', path), 'utf8');
const [, defaultVersion] = /^default_release=(.+)$/m.exec(readRepoFile('scripts/lib/common.sh')) ?? [];

// These files cannot read scripts/lib/common.sh, so they repeat its value.
it.each([
  ['chart/Chart.yaml', /^appVersion: "(.+)"/m],
  ['image/Dockerfile', /^ARG ZOOKEEPER=(.+)/m],
  ['image/compose/compose.yaml', /zk-entrypoint:(\d+\.\d+)/],
  ['image/kubernetes/base/kustomization.yaml', /newTag: "(.+)"/],
  ['image/kubernetes/overlays/backup-s3/kustomization.yaml', /newTag: "?(\d+\.\d+)/],
  ['image/kubernetes/overlays/template/kustomization.yaml', /newTag: "(.+)"/],
  ['image/kubernetes/tutorial.yaml', /image: zk-entrypoint:(.+)/],
  ['scripts/bench', /zk-entrypoint:(\d+\.\d+)/],
  ['test/benchmark/image-size.ts', /zk-entrypoint:(\d+\.\d+)/],
  ['scripts/lib/cluster/suite.sh', /zk-entrypoint:(\d+\.\d+)/],
  ['test/torture/flags.ts', /values\.release \?\? '(.+)'/],
])('%s names the default ZooKeeper version', (path, pattern) => {
  const matches = [...readRepoFile(path).matchAll(new RegExp(pattern, `${pattern.flags}g`))];
  expect(new Set(matches.map(([, version]) => version))).toEqual(new Set([defaultVersion]));
});

const [, pinnedVersion] = /^pinned_version=(\S+)/m.exec(readRepoFile('scripts/lib/common.sh')) ?? [];
const ANY_PATCH_RELEASE = new RegExp(`(?<![\\d.])(${defaultVersion?.replace('.', '\\.')}\\.\\d+)`, 'g');

it.each([
  ['README.md', ANY_PATCH_RELEASE],
  ['docs/install.md', ANY_PATCH_RELEASE],
  // This page also names older releases, and those on which results were measured.
  ['docs/design/testing.md', /use one version, (\d+\.\d+\.\d+)/g],
])('%s names the pinned ZooKeeper version', (path, pattern) => {
  const versions = [...readRepoFile(path).matchAll(pattern)].map(([, version]) => version);
  expect(new Set(versions)).toEqual(new Set([pinnedVersion]));
});
