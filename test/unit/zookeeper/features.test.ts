import { describe, expect, it } from 'vitest';
import {
  FEATURES,
  type FeatureName,
  formatFeatureVersions,
  formatPatchedVersions,
  hasFeature,
} from '../../../src/zookeeper/features.ts';
import {
  compareZooKeeperVersions,
  parseZooKeeperVersion,
  type ZooKeeperVersion,
} from '../../../src/zookeeper/version.ts';

const version = (text: string) => parseZooKeeperVersion(text) as ZooKeeperVersion;

describe('features that depend on the ZooKeeper version', () => {
  it.each<[FeatureName, string]>([
    ['needsSnapshot', '3.5.4'],
    ['fipsForbidsDigestWhereConnecting', '3.8.5'],
    ['fipsForbidsDigestWhereConnecting', '3.9.4'],
    ['fipsForbidsDigestWhereConnecting', '3.10.0'],
    ['fipsComparesNames', '3.8.7'],
    ['create2InMulti', '3.8.2'],
  ])(
    'a feature counts as available from the version that introduced it onward (feature %s, version %s)',
    (feature, text) => {
      expect(hasFeature(version(text), feature)).toBe(true);
    },
  );

  it.each<[FeatureName, string]>([
    ['needsSnapshot', '3.5.3'],
    ['fipsForbidsDigestWhereConnecting', '3.8.4'],
    ['fipsForbidsDigestWhereConnecting', '3.9.3'],
    ['fipsComparesNames', '3.9.5'],
    ['create2InMulti', '3.8.1'],
  ])(
    'a feature counts as unavailable in patch releases before the one that introduced it (feature %s, version %s)',
    (feature, text) => {
      expect(hasFeature(version(text), feature)).toBe(false);
    },
  );

  it('a feature that was added to several release lines is described by its first version in each, as in "3.8.7 and 3.9.6"', () => {
    expect(formatFeatureVersions('fipsComparesNames')).toBe('3.8.7 and 3.9.6');
  });
});

// Each feature lists the first version that has it in each release line. The list must be sorted, because its last
// entry also applies to all later release lines.
it.each(Object.entries(FEATURES))(
  'the ZooKeeper versions that introduced a feature are valid and listed oldest first (feature: %s)',
  (_name, since) => {
    const firstVersions = since.map(version);
    expect(firstVersions).not.toContain(undefined);
    expect(firstVersions.toSorted(compareZooKeeperVersions)).toEqual(firstVersions);
  },
);

it.each([
  ['3.4.13', '3.8.8, 3.9.7 or newer'],
  ['3.8.7', '3.8.8, 3.9.7 or newer'],
  ['3.9.6', '3.9.7 or newer'],
  ['3.8.8', undefined],
  ['3.10.0', undefined],
])(
  'an upgrade is recommended only for a ZooKeeper version with published vulnerabilities (installed: %s; recommended: %s)',
  (text, safer) => {
    expect(formatPatchedVersions(version(text))).toBe(safer);
  },
);
