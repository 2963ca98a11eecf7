import {
  CONFIG_KEY_DEFINITIONS,
  CONFIG_KEY_PATTERNS,
  type ConfigKeyDefinition,
  JVM_ONLY_PROPERTIES,
} from './config-key-table.ts';
import { VALUE_TYPES } from './config-key-types.ts';
import { includesChange, type ZooKeeperVersion } from './version.ts';

function findKeyDefinition(key: string): ConfigKeyDefinition | undefined {
  return CONFIG_KEY_DEFINITIONS.get(key) ?? CONFIG_KEY_PATTERNS.find(({ names }) => names.test(key));
}

/** Returns the versions that introduced a key, one per release line, or undefined for an unknown key. */
export function getKeyFirstVersions(key: string): readonly string[] | undefined {
  return findKeyDefinition(key)?.since;
}

/**
 * Checks whether a ZooKeeper version supports a zoo.cfg key. A key that zk-entrypoint does not know counts as
 * supported, so that it is passed on to ZooKeeper.
 */
export function isKeySupportedBy(version: ZooKeeperVersion, key: string): boolean {
  const firstVersions = getKeyFirstVersions(key);
  return firstVersions === undefined || includesChange(version, firstVersions);
}

/** Checks whether a key can be set only in zoo.cfg, and not with a JVM system property. */
export function isZooCfgOnlyKey(key: string): boolean {
  return findKeyDefinition(key)?.source === 'zoo.cfg';
}

/**
 * Validates the value of a zoo.cfg key. Returns a description of the expected format if ZooKeeper would misread the
 * value, or undefined if the value is valid.
 */
export function describeExpectedValue(key: string, value: string): string | undefined {
  const valueType = VALUE_TYPES[findKeyDefinition(key)?.valueType ?? 'text'];
  return valueType.accepts(value) ? undefined : valueType.expected;
}

/** True if ZooKeeper exits on an invalid value of this key, instead of falling back to a default. */
export function exitsOnInvalidValue(key: string): boolean {
  return 'isFatal' in VALUE_TYPES[findKeyDefinition(key)?.valueType ?? 'text'];
}

/** Matches the keys that configure TLS and authentication. */
const SECURITY_KEY_PATTERN =
  /^(ssl|secureClient|quorum\.auth|enforce\.auth|authProvider)|AuthenticationProvider|Client(SASL)?Auth|forceHttps/;

/**
 * Checks whether a zoo.cfg entry turns on TLS or authentication, or restricts access in another way. A ZooKeeper
 * version that ignores such an entry would be less secure than the user intended.
 */
export function restrictsAccess(key: string, value: string): boolean {
  const name = key.replace(/^zookeeper\./, '');
  const turnsProtectionOff = /^(false|none)$/i.test(value) && name !== 'DigestAuthenticationProvider.enabled';
  return SECURITY_KEY_PATTERN.test(name) && !turnsProtectionOff;
}

export const KNOWN_CONFIG_KEYS: readonly string[] = [...CONFIG_KEY_DEFINITIONS.keys()];

/** Returns advice for a key that looks valid but has no effect in zoo.cfg. Returns undefined for any other key. */
export function suggestFixForIneffectiveKey(key: string): string | undefined {
  // ZooKeeper's QuorumPeerConfig prepends `zookeeper.` when it turns a key into a system property. A key that already
  // has the prefix would become `zookeeper.zookeeper.<key>`.
  if (key.startsWith('zookeeper.')) return `write ${key.slice('zookeeper.'.length)}, without the prefix`;
  if (JVM_ONLY_PROPERTIES.test(key)) return `set JVMFLAGS=-D${key}=… instead`;
  return key === 'requireClientAuthScheme'
    ? 'use enforce.auth.enabled=true and enforce.auth.schemes=sasl (3.7 and newer)'
    : undefined;
}
