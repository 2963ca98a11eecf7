import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import {
  describeJar,
  listBundledPackages,
  listDebianPackages,
  listGoModules,
} from '../../../scripts/generate/sbom.ts';
import { getTestZooKeeperHome } from '../../support/real-members.ts';

const STATUS = `Package: bash
Status: install ok installed
Architecture: amd64
Version: 5.2.37-2+b5

Package: libc6
Status: install ok installed
Architecture: amd64
Source: glibc
Version: 2.41-12

Package: bsdutils
Status: install ok installed
Architecture: amd64
Source: util-linux (2.41-5)
Version: 1:2.41-5

Package: gone
Status: deinstall ok config-files
Architecture: amd64
Version: 1

`;

it('the SBOM lists installed Debian packages with their source packages, and omits removed ones', () => {
  const components = listDebianPackages(STATUS, '13');
  expect(components.map(({ purl }) => purl)).toEqual([
    'pkg:deb/debian/bash@5.2.37-2%2Bb5?arch=amd64&distro=debian-13&upstream=bash%405.2.37-2%2Bb5',
    'pkg:deb/debian/libc6@2.41-12?arch=amd64&distro=debian-13&upstream=glibc%402.41-12',
    'pkg:deb/debian/bsdutils@1%3A2.41-5?arch=amd64&distro=debian-13&upstream=util-linux%402.41-5',
  ]);
  expect(components.at(-1)?.properties?.map(({ value }) => value)).toEqual(['util-linux', '2.41-5']);
});

it('the SBOM lists a Go program with its Go version and modules, after replacements', () => {
  const lines = [
    `\xff Go buildinf:${'\0'.repeat(18)}\x08go1.25.5`,
    'mod\ta.org/main\t(devel)\t',
    'dep\ta.org/plain\tv1.0.0+incompatible\th1:x=',
    'dep\ta.org/old\tv1.0.0',
    '=>\ta.org/new\tv2.0.0\th1:x=',
    'dep\ta.org/local\tv0.0.0',
    '=>\t./local\t(devel)\t',
    '',
  ];
  expect(listGoModules(Buffer.from(lines.join('\n'), 'latin1'), 'v3.0.0').map(({ purl }) => purl)).toEqual([
    'pkg:golang/a.org/main@v3.0.0',
    'pkg:golang/stdlib@v1.25.5',
    'pkg:golang/a.org/plain@v1.0.0%2Bincompatible',
    'pkg:golang/a.org/new@v2.0.0',
  ]);
  expect(() => listGoModules(Buffer.from('#!/bin/sh'), 'v1')).toThrow('no Go build information');
});

it('the SBOM lists each bundled npm package once, with the version from the lockfile', () => {
  const inputs = {
    'node_modules/pino/pino.js': {},
    'node_modules/pino/lib/x.js': {},
    'node_modules/@a/b/c.js': {},
    'node_modules/pino/node_modules/d/e.js': {},
    'src/cli/entry/main.ts': {},
  };
  const packages = {
    'node_modules/pino': { version: '10.4.0' },
    'node_modules/@a/b': { version: '1.0.0' },
    'node_modules/pino/node_modules/d': { version: '2.0.0' },
  };
  expect(listBundledPackages({ inputs }, { packages })).toEqual([
    { type: 'library', name: '@a/b', version: '1.0.0', purl: 'pkg:npm/%40a/b@1.0.0' },
    { type: 'library', name: 'pino', version: '10.4.0', purl: 'pkg:npm/pino@10.4.0' },
    { type: 'library', name: 'd', version: '2.0.0', purl: 'pkg:npm/d@2.0.0' },
  ]);
});

it('the SBOM gives every ZooKeeper jar a Maven package URL', () => {
  const lib = join(getTestZooKeeperHome(), 'lib');
  const jars = readdirSync(lib).filter((file) => file.endsWith('.jar'));
  const purls = jars.map((file) => describeJar(file, readFileSync(join(lib, file))).purl ?? '');
  expect(purls.filter((purl) => !/^pkg:maven\/[\w.-]+\/[\w.-]+@\d[\w.]*$/.test(purl))).toEqual([]);
  for (const artifact of ['org.apache.zookeeper/zookeeper@', 'io.netty/netty', 'org.slf4j/slf4j-api@'])
    expect(purls).toContainEqual(expect.stringContaining(`pkg:maven/${artifact}`));
});

it.each([
  ['zookeeper-3.4.13.jar', 'pkg:maven/org.apache.zookeeper/zookeeper@3.4.13'],
  [
    'netty-transport-native-epoll-4.1.113.Final-linux-x86_64.jar',
    'pkg:maven/io.netty/netty-transport-native-epoll@4.1.113.Final',
  ],
  ['log4j-1.2-1.2.17.jar', 'pkg:maven/log4j/log4j@1.2.17'],
  ['our-plugin-1.0.jar', 'pkg:generic/our-plugin@1.0'],
])(
  'the SBOM derives the package URL of a jar without Maven metadata from its file name (file: %s, URL: %s)',
  (file, purl) => {
    const emptyZip = Buffer.concat([Buffer.from('PK\x05\x06', 'latin1'), Buffer.alloc(18)]);
    expect(describeJar(file, emptyZip).purl).toBe(purl);
  },
);
