import { describe, expect, it } from 'vitest';
import { readRecordedKeys } from '../../../scripts/zookeeper-keys.ts';
import {
  describeExpectedValue,
  getKeyFirstVersions,
  isKeySupportedBy,
  isZooCfgOnlyKey,
  restrictsAccess,
  suggestFixForIneffectiveKey,
} from '../../../src/zookeeper/config-keys.ts';
import { parseZooKeeperVersion, type ZooKeeperVersion } from '../../../src/zookeeper/version.ts';

/**
 * The configuration keys that were extracted from ZooKeeper's jars, each with the versions that contain it.
 * test/e2e/long/zookeeper-facts/keys.test.ts checks this list against the real jars.
 */
const recorded = [...readRecordedKeys()];
const versions = [...new Set(recorded.flatMap(([, versions]) => versions))];
const namesOf = (version: string) =>
  recorded
    .filter(([, versions]) => versions.includes(version))
    .map(([name]) => name.split(' ') as [kind: string, name: string]);

/**
 * Strings in ZooKeeper's jars that look like zoo.cfg keys but are not. Each property name says why they are
 * ignored.
 */
const IGNORED_STRINGS = {
  'values that QuorumPeerConfig compares with':
    'true false myid observer participant group weight x509 org.apache.zookeeper.server.auth.X509AuthenticationProvider',
  'the version of a dynamic configuration file, which is not allowed in zoo.cfg': 'version',
  'used by ZooKeeper’s own tests': 'testingonly.initialZxid test.allowDiscontinuousProposals',
  'used by tools in the same jar': 'clientPortAddress controllerPort configuration',
  'removed in 3.5 or 3.6':
    'ipReachableTimeout leader.maxConcurrentSnapshots leader.maxConcurrentSnapshotTimeout',
  'used by ZooKeeper’s client in the same jar':
    'client.secure clientCnxnSocket disableAutoWatchReset request.timeout sasl.client sasl.clientconfig server.principal ' +
    'sasl.client.canonicalize.hostname sasl.client.allowReverseDnsLookup sasl.client.username ' +
    'hostProvider.dnsSrvRefreshIntervalSeconds shuffleDnsResponse',
  'class names and Java properties that start like a key':
    'ssl.true ssl.quorum.true ssl.ocsp.enable ssl.quorum.ocsp.enable ocsp.enable',
  'printed by the `envi` command': 'jvm.memory.free jvm.memory.max jvm.memory.total',
};
const exceptions = Object.values(IGNORED_STRINGS).flatMap((names) => names.split(' '));

const findUnknownKeys = (version: string) =>
  namesOf(version)
    .filter(([, name]) => !exceptions.includes(name))
    .filter(([kind, name]) =>
      kind === 'bare'
        ? suggestFixForIneffectiveKey(name) === undefined && getKeyFirstVersions(name) === undefined
        : suggestFixForIneffectiveKey(name) === undefined &&
          !(
            getKeyFirstVersions(name) !== undefined &&
            isKeySupportedBy(parseZooKeeperVersion(version) as ZooKeeperVersion, name)
          ),
    );

describe.each(versions)('the configuration keys of ZooKeeper %s', (version) => {
  it('every configuration key in the jars of this version is known to zk-entrypoint', () => {
    expect(findUnknownKeys(version)).toEqual([]);
  });

  it('every zoo.cfg key that zk-entrypoint lists as supported by this version occurs in its jars', () => {
    const namesInJars = new Set(namesOf(version).map(([, name]) => name));
    const namesInTable = versions
      .flatMap(namesOf)
      .map(([, name]) => name)
      .filter(
        (name) =>
          getKeyFirstVersions(name) !== undefined &&
          isKeySupportedBy(parseZooKeeperVersion(version) as ZooKeeperVersion, name),
      );
    expect(
      [...new Set(namesInTable)].filter((name) => !namesInJars.has(name) && !CONCATENATED_KEYS.has(name)),
    ).toEqual([]);
  });

  it('a key is marked as "zoo.cfg only" if, and only if, this version cannot also read it from a Java system property', () => {
    const names = namesOf(version).filter(([, name]) => !exceptions.includes(name));
    const properties = new Set(names.filter(([kind]) => kind === 'property').map(([, name]) => name));
    const parsed = names.filter(([kind, name]) => kind === 'parsed' && !properties.has(name));
    expect(parsed.filter(([, name]) => !isZooCfgOnlyKey(name))).toEqual([]);
    expect([...properties].filter(isZooCfgOnlyKey)).toEqual([]);
  });
});

/** Configuration keys that ZooKeeper assembles from parts at runtime, so a search of its jars does not find them. */
const CONCATENATED_KEYS = new Set(['authProvider.x509']);

describe('the list of known zoo.cfg keys', () => {
  it.each<[string, string]>([
    ['emulate353TTLNodes', '3.5.4'],
    ['ssl.quorum.allowReverseDnsLookup', '3.8.6'],
    ['ssl.quorum.allowReverseDnsLookup', '3.9.5'],
    ['ssl.quorum.clientHostnameVerification', '3.9.4'],
    ['client.certReload', '3.7.2'],
    ['client.certReload', '3.8.5'],
    ['learner.asyncSending', '3.6.3'],
    ['learner.asyncSending', '3.10.0'],
    ['metricsProvider.exportJvmInfo', '3.6.0'],
    ['toString', '3.4.13'],
    ['constructor', '3.9.6'],
  ])(
    'a key is allowed unless the ZooKeeper version is known to lack it (key %s, ZooKeeper %s)',
    (key, version) => {
      expect(isKeySupportedBy(parseZooKeeperVersion(version) as ZooKeeperVersion, key)).toBe(true);
    },
  );

  it.each<[string, string]>([
    ['emulate353TTLNodes', '3.5.3'],
    ['ssl.quorum.allowReverseDnsLookup', '3.8.5'],
    ['ssl.quorum.allowReverseDnsLookup', '3.9.4'],
    ['ssl.clientHostnameVerification', '3.8.7'],
    ['client.certReload', '3.8.4'],
    ['learner.asyncSending', '3.7.0'],
    ['metricsProvider.exportJvmInfo', '3.5.9'],
  ])(
    'a key is marked as unsupported on a ZooKeeper version that lacks it (key %s, ZooKeeper %s)',
    (key, version) => {
      expect(isKeySupportedBy(parseZooKeeperVersion(version) as ZooKeeperVersion, key)).toBe(false);
    },
  );

  it.each([
    'jute.maxbuffer',
    'readonlymode.enabled',
    'leader.nodelay',
    'znode.container.maxPerMinute',
    'jdk.tls.x',
    'user.timezone',
    'zookeeper.sslQuorum',
  ])('zk-entrypoint suggests a fix for a key that ZooKeeper would ignore in zoo.cfg (key: %s)', (key) => {
    expect(suggestFixForIneffectiveKey(key)).toBeDefined();
  });
});

describe('validating and classifying zoo.cfg entries', () => {
  it.each([
    ['ssl.quorum.crl', 'TRUE', 'yes'],
    ['forceSync', 'no', 'false'],
    ['snapCount', '10000', '1m'],
    ['snapCount', '-1', '0100000'],
    ['snapCount', '2147483647', '2147483648'],
    ['preAllocSize', '99999999999', '64M'],
    ['authProvider.1', 'com.example.Own', 'Own'],
  ])(
    'a zoo.cfg key accepts only values of its type (%s accepts %s and rejects %s)',
    (key, valid, invalid) => {
      expect(describeExpectedValue(key, valid)).toBeUndefined();
      expect(describeExpectedValue(key, invalid)).toEqual(expect.any(String));
    },
  );

  it.each([
    ['sslQuorum', 'true'],
    ['ssl.quorum.keyStore.location', '/key'],
    ['authProvider.1', 'x'],
    ['DigestAuthenticationProvider.enabled', 'false'],
    ['zookeeper.sslQuorum', 'true'],
    ['requireClientAuthScheme', 'sasl'],
  ])(
    'an entry that enables TLS or tightens authentication is classified as restricting access (case: %s=%s)',
    (key, value) => {
      expect(restrictsAccess(key, value)).toBe(true);
    },
  );

  it.each([
    ['sslQuorum', 'false'],
    ['ssl.clientAuth', 'none'],
    ['snapCount', '1'],
    ['toString', '1'],
  ])(
    'an entry that disables security or is unrelated to it is not classified as restricting access (case: %s=%s)',
    (key, value) => {
      expect(restrictsAccess(key, value)).toBe(false);
    },
  );

  it.each(['toString', 'constructor', '__proto__'])(
    'the name of a built-in JavaScript object property is not mistaken for a known zoo.cfg key (name: %s)',
    (key) => {
      expect(getKeyFirstVersions(key)).toBeUndefined();
      expect(suggestFixForIneffectiveKey(key)).toBeUndefined();
    },
  );
});
