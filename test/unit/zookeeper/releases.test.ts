import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readRecordedKeys } from '../../../scripts/zookeeper-keys.ts';
import { KEYS_REVIEWED_UP_TO } from '../../../src/zookeeper/config-key-table.ts';
import { EXIT_CODES_REVIEWED_UP_TO } from '../../../src/zookeeper/exit-codes.ts';
import { FEATURES_REVIEWED_UP_TO } from '../../../src/zookeeper/features.ts';
import { MNTR_REVIEWED_UP_TO } from '../../../src/zookeeper/four-letter/mntr-names.ts';
import {
  DEFAULT_VERSION,
  formatZooKeeperVersion,
  NEWEST_TESTED_VERSION,
} from '../../../src/zookeeper/version.ts';

const root = join(import.meta.dirname, '../../..');
const readSource = (path: string) => readFileSync(join(root, path), 'utf8');
const fixtures = readdirSync(join(root, 'test/fixtures/four-letter'));

/**
 * The four-letter command responses, such as `leader-srvr`, that must be recorded for every ZooKeeper version. The list
 * is taken from the fixtures of the oldest version, 3.4.13.
 */
const kinds = fixtures.flatMap((name) => /^3\.4\.13-(.+)\.txt$/.exec(name)?.[1] ?? []);

/** Finds the first line in a file that starts with `prefix`, and returns the version numbers on that line. */
function list(path: string, prefix: RegExp): string[] {
  const line = readSource(path)
    .split('\n')
    .find((line) => prefix.test(line));
  return (line ?? '').replace(prefix, '').match(/\d+(\.\d+)+/g) ?? [];
}

/** Returns whether a list contains a version, either exactly or as its release line (`3.9` for 3.9.6). */
const includesVersion = (list: readonly string[], version: string) =>
  list.includes(version) || list.includes(version.replace(/\.\d+$/, ''));

/** Maps each file that must be updated for a new ZooKeeper version to a function that checks whether it was updated. */
type VersionChecks = Readonly<Record<string, (version: string) => boolean>>;

/** The tables that are reviewed up to the newest version. */
const REVIEW_CHECKS: VersionChecks = {
  'src/zookeeper/config-key-table.ts': (version) => KEYS_REVIEWED_UP_TO === version,
  'src/zookeeper/features.ts': (version) => FEATURES_REVIEWED_UP_TO === version,
  'src/zookeeper/exit-codes.ts': (version) => EXIT_CODES_REVIEWED_UP_TO === version,
  'src/zookeeper/four-letter/mntr-names.ts': (version) => MNTR_REVIEWED_UP_TO === version,
};

/** What is recorded for both the newest and the default version. */
const RECORD_CHECKS: VersionChecks = {
  'scripts/zookeeper-keys.ts': (version) =>
    [...readRecordedKeys().values()].some((list) => list.includes(version)),
  'test/fixtures/four-letter': (version) =>
    kinds.every((kind) => fixtures.includes(`${version}-${kind}.txt`)),
  'scripts/lib/common.sh': (version) =>
    [/^releases=/, /^pinned_version=/].some((prefix) =>
      includesVersion(list('scripts/lib/common.sh', prefix), version),
    ),
};

const VERSION_CHECKS = { ...REVIEW_CHECKS, ...RECORD_CHECKS };

const findOutdatedFiles = (version: string, checks = VERSION_CHECKS) =>
  Object.keys(checks).filter((path) => !checks[path]?.(version));

it('every file with version-specific ZooKeeper details has been updated for the newest tested ZooKeeper version', () => {
  expect(kinds.length).toBeGreaterThan(10);
  expect(findOutdatedFiles(formatZooKeeperVersion(NEWEST_TESTED_VERSION))).toEqual([]);
});

it('the keys and responses of the default ZooKeeper version are recorded', () => {
  expect(findOutdatedFiles(formatZooKeeperVersion(DEFAULT_VERSION), RECORD_CHECKS)).toEqual([]);
});

it('the scripts and the image have the default ZooKeeper version', () => {
  const version = formatZooKeeperVersion(DEFAULT_VERSION);
  expect(list('scripts/lib/common.sh', /^pinned_version=/)).toEqual([version]);
  expect(includesVersion(list('scripts/lib/common.sh', /^default_release=/), version)).toBe(true);
  expect(includesVersion(list('image/Dockerfile', /^ARG ZOOKEEPER=/), version)).toBe(true);
});

it('the test helper that finds files not yet updated for a ZooKeeper version reports all of them for a made-up version', () => {
  expect(findOutdatedFiles('3.99.1')).toEqual(Object.keys(VERSION_CHECKS));
});

it('no source file outside src/zookeeper compares ZooKeeper version numbers', () => {
  const sources = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.ts'),
  );
  const comparing = sources.filter((name) =>
    /\b(isAtLeast|includesChange)\(|\.(major|minor|patch)\b(?!\()/.test(readSource(`src/${name}`)),
  );
  expect(comparing).toContain('zookeeper/features.ts');
  expect(comparing.filter((name) => !name.startsWith('zookeeper/'))).toEqual([]);
});
