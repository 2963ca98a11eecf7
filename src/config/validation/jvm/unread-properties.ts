import { createFinding, type Finding, type ProblemAndRemedy } from '../../../findings/finding.ts';
import { suggestSimilar } from '../../../util/suggest.ts';
import {
  getKeyFirstVersions,
  isKeySupportedBy,
  isZooCfgOnlyKey,
  KNOWN_CONFIG_KEYS,
  restrictsAccess,
} from '../../../zookeeper/config-keys.ts';
import { formatZooKeeperVersion } from '../../../zookeeper/version.ts';
import { findVariableForZooCfgKey } from '../../settings/table.ts';
import { getEffectiveValue } from '../effective-values.ts';
import type { ValidationInput } from '../input.ts';
import { listJvmArguments } from './command-line.ts';

/** Many guides name this key, but no release of ZooKeeper reads it. */
const FICTITIOUS_KEY = 'requireClientAuthScheme';

/** A misspelling of one of these leaves a port open. */
const ENFORCING_KEYS = ['sessionRequireClientSASLAuth', 'enforce.auth.enabled', FICTITIOUS_KEY];

/**
 * Reports -D flags that look like ZooKeeper's keys, but have a name that it does not read. They are not corrected,
 * because a member that began to require SASL or TLS could no longer talk to the others.
 */
export function* checkUnreadProperties(input: ValidationInput): Generator<Finding> {
  for (const { argument, source } of listJvmArguments(input)) {
    const [, property, value = ''] = /^-D([^=]+)=?(.*)$/s.exec(argument) ?? [];
    const reason = source !== 'generated' && property && explainUnreadProperty(input, property, value);
    if (reason)
      yield createFinding('ZK-JVM-014', {
        subject: source,
        problem: `-D${property} has no effect, because ${reason.problem}`,
        remedy: reason.remedy,
      });
  }
}

function findIntendedKey(property: string): string | undefined {
  const name = property.replace(/^(zookeeper\.)+/i, '');
  if (getKeyFirstVersions(name) !== undefined) return name;
  return (
    KNOWN_CONFIG_KEYS.find((key) => key.toLowerCase() === name.toLowerCase()) ??
    (/require|enforce/i.test(name) ? suggestSimilar(name, ENFORCING_KEYS) : undefined)
  );
}

function explainUnreadProperty(
  input: ValidationInput,
  property: string,
  value: string,
): ProblemAndRemedy | undefined {
  const key = findIntendedKey(property);
  if (key === undefined || property.startsWith('zookeeper.zookeeper.')) return undefined;
  if (property === `zookeeper.${key}`) {
    const version = input.distribution?.version;
    if (!version || isKeySupportedBy(version, key) || isZooCfgOnlyKey(key) || !restrictsAccess(key, value))
      return undefined;
    return {
      problem: `ZooKeeper ${formatZooKeeperVersion(version)} does not support it`,
      remedy: 'upgrade ZooKeeper, or remove the flag',
    };
  }
  if (getEffectiveValue(input, key)?.value === value) return undefined;
  if (key === FICTITIOUS_KEY)
    return {
      problem: 'ZooKeeper has no such setting',
      remedy:
        'to reject unauthenticated clients, set ZK_CLIENT_USERS_FILE, or -Dzookeeper.sessionRequireClientSASLAuth=true with your own JAAS file',
    };
  const variable = findVariableForZooCfgKey(key);
  const caution = /^(quorum\.auth\.\w+Sasl|sslQuorum)$/.test(key)
    ? ' (a running ensemble needs the steps in docs/security.md)'
    : '';
  return isZooCfgOnlyKey(key)
    ? {
        problem: 'ZooKeeper takes this key only from zoo.cfg',
        remedy: `remove the flag, and set ${variable ?? `${key} in ZK_EXTRA_CONFIG`}${caution}`,
      }
    : {
        problem: `ZooKeeper reads the property zookeeper.${key}`,
        remedy: `${variable ? `set ${variable} instead` : `write -Dzookeeper.${key}`}, or remove the flag`,
      };
}
