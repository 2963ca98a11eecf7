import { createFinding, type Finding, type ProblemAndRemedy } from '../../findings/finding.ts';
import { truncateForMessage } from '../../util/escape.ts';
import { suggestSimilar } from '../../util/suggest.ts';
import { MIN_COMMIT_LOG_COUNT } from '../../zookeeper/commit-log.ts';
import {
  describeExpectedValue,
  getKeyFirstVersions,
  isKeySupportedBy,
  KNOWN_CONFIG_KEYS,
  restrictsAccess,
  suggestFixForIneffectiveKey,
} from '../../zookeeper/config-keys.ts';
import {
  compareZooKeeperVersions,
  DEFAULT_VERSION,
  formatZooKeeperVersion,
  NEWEST_TESTED_VERSION,
  type ZooKeeperVersion,
} from '../../zookeeper/version.ts';
import { maskUrlCredentials } from '../settings/mask.ts';
import { findVariableForZooCfgKey, isReservedZooCfgKey } from '../settings/table.ts';
import { getEffectiveValue, isKeyDisabled, isKeyEnabled } from './effective-values.ts';
import type { ValidationInput } from './input.ts';
import {
  areValuesKnown,
  CLIENT_SASL_SETTINGS,
  CLIENT_TLS_SETTINGS,
  JVM_FLAG_SETTINGS,
  QUORUM_SASL_SETTINGS,
} from './unknown-values.ts';

const EXTRA_CONFIG_VARIABLE = 'ZK_EXTRA_CONFIG';

/** Reports ZK_EXTRA_CONFIG keys that belong to another variable, have no effect, or have an invalid value. */
export function* checkExtraConfig({ settings, entries, distribution }: ValidationInput): Generator<Finding> {
  for (const [key, value] of settings.extraConfig) {
    const controllingVariable =
      (isReservedZooCfgKey(key) ? findVariableForZooCfgKey(key) : undefined) ??
      entries.find((entry) => entry.key === key && entry.variable !== EXTRA_CONFIG_VARIABLE)?.variable;
    const ignoredReason = explainIgnoredKey(key, distribution?.version);
    const expectedValue = describeExpectedValue(key, value);
    if (controllingVariable !== undefined)
      yield createFinding('ZK-SETTING-007', {
        subject: EXTRA_CONFIG_VARIABLE,
        problem: `${key} is controlled by ${controllingVariable}`,
        remedy: `remove the key from ZK_EXTRA_CONFIG, and set ${controllingVariable} instead`,
      });
    // ZooKeeper reads every key that starts with `server.` as a member, and parses the rest as its id (QuorumMaj).
    else if (key.startsWith('server.'))
      yield createFinding('ZK-CONFIG-001', {
        subject: EXTRA_CONFIG_VARIABLE,
        problem: `${key} would be read as a server.N line with an invalid id, so ZooKeeper would exit`,
        remedy: `remove the key, and set JVMFLAGS=-Dzookeeper.${key}=… instead`,
      });
    else if (ignoredReason !== undefined) yield createIgnoredKeyFinding(key, value, ignoredReason);
    // The obvious correction, skipACL=yes, would turn all ACLs off.
    if (key === 'skipACL' && expectedValue !== undefined)
      yield createFinding('ZK-SETTING-009', {
        subject: EXTRA_CONFIG_VARIABLE,
        problem: `skipACL=${truncateForMessage(maskUrlCredentials(value))} has no effect, so ACLs are enforced`,
        remedy: 'remove the line',
      });
    else if (expectedValue !== undefined)
      yield createFinding('ZK-CONFIG-001', {
        subject: EXTRA_CONFIG_VARIABLE,
        problem: `${key} is "${truncateForMessage(maskUrlCredentials(value))}", which ZooKeeper would misread or reject`,
        remedy: `specify ${expectedValue}${/\s#/.test(value) ? ', and move the comment to its own line' : ''}`,
      });
  }
}

/**
 * Creates the error or warning for a zoo.cfg key that ZooKeeper ignores. If the key is known to restrict access, the
 * result is an error, because the server would run unprotected. An unknown key that merely looks security-related, such
 * as ssl.sessionTimeout, causes only a warning.
 */
function createIgnoredKeyFinding(key: string, value: string, reason: IgnoredKeyReason): Finding {
  const isSecurityKey = restrictsAccess(key, value);
  if (isSecurityKey && (getKeyFirstVersions(key) ?? suggestFixForIneffectiveKey(key)) !== undefined)
    return createFinding('ZK-CONFIG-002', {
      ...reason,
      subject: EXTRA_CONFIG_VARIABLE,
      problem: `${reason.problem}, so the server would run without this protection`,
    });
  return createFinding(reason.isLikelyMistake || isSecurityKey ? 'ZK-SETTING-009' : 'ZK-SETTING-018', {
    ...reason,
    subject: EXTRA_CONFIG_VARIABLE,
  });
}

/**
 * Maps a zoo.cfg key to another key that it requires. ZooKeeper exits if the required key is missing (QuorumPeerConfig,
 * AuthenticationHelper).
 */
const REQUIRED_KEY_BY_KEY = {
  'quorum.auth.learnerRequireSasl': 'quorum.auth.enableSasl',
  'quorum.auth.serverRequireSasl': 'quorum.auth.learnerRequireSasl',
  secureClientPortAddress: 'secureClientPort',
  'enforce.auth.enabled': 'enforce.auth.schemes',
};

/** Reports a key that is set without the key that it requires. */
export function* checkDependentKeys(input: ValidationInput): Generator<Finding> {
  const isEnabled = (key: string) =>
    getEffectiveValue(input, key) !== undefined && !isKeyDisabled(input, key);
  // With sessionRequireClientSASLAuth=true, ZooKeeper enforces SASL without enforce.auth.schemes
  // (AuthenticationHelper).
  const isImpliedByOtherKey = (key: string) =>
    key === 'enforce.auth.schemes' && isKeyEnabled(input, 'sessionRequireClientSASLAuth');
  // Skip the check if the value of one of these settings is unknown, because that setting could supply the required
  // key.
  if (
    !areValuesKnown(
      input,
      ...JVM_FLAG_SETTINGS,
      ...CLIENT_TLS_SETTINGS,
      ...CLIENT_SASL_SETTINGS,
      ...QUORUM_SASL_SETTINGS,
    )
  )
    return;
  for (const [key] of input.settings.extraConfig) {
    const [, requiredKey] = Object.entries(REQUIRED_KEY_BY_KEY).find(([name]) => name === key) ?? [];
    if (
      requiredKey !== undefined &&
      isEnabled(key) &&
      !isEnabled(requiredKey) &&
      !isImpliedByOtherKey(requiredKey)
    )
      yield createFinding('ZK-CONFIG-001', {
        subject: EXTRA_CONFIG_VARIABLE,
        problem: `${key} requires ${requiredKey}, which is missing or false, so ZooKeeper would exit`,
        remedy: `set ${requiredKey} too, or remove ${key}`,
      });
  }
}

/** Returns how many transactions ZooKeeper keeps in its commit log. */
export function readCommitLogCount(input: ValidationInput): number {
  return Math.max(MIN_COMMIT_LOG_COUNT, Number(getEffectiveValue(input, 'commitLogCount')?.value) || 0);
}

export function* checkCommitLogCount(input: ValidationInput): Generator<Finding> {
  const { value = '', subject = '' } = getEffectiveValue(input, 'commitLogCount') ?? {};
  if (/^[-+]?\d+$/.test(value) && Number(value) < MIN_COMMIT_LOG_COUNT)
    yield createFinding('ZK-CONFIG-018', {
      subject,
      problem: `ZooKeeper ignores commitLogCount=${Number(value)}, and caches ${MIN_COMMIT_LOG_COUNT} transactions`,
      remedy: 'remove it; if large writes fill the heap, raise ZK_HEAP_SIZE',
    });
}

interface IgnoredKeyReason extends ProblemAndRemedy {
  /**
   * True if the key is probably the user's mistake. False if a plugin or a newer ZooKeeper version may read the key.
   */
  readonly isLikelyMistake: boolean;
}

/** Explains why ZooKeeper ignores a key. Returns undefined if the key takes effect. */
function explainIgnoredKey(key: string, version: ZooKeeperVersion | undefined): IgnoredKeyReason | undefined {
  const ineffectiveKeyRemedy = suggestFixForIneffectiveKey(key);
  if (ineffectiveKeyRemedy !== undefined)
    return {
      problem: `${key} in zoo.cfg has no effect`,
      remedy: ineffectiveKeyRemedy,
      isLikelyMistake: true,
    };
  const introducingVersions = getKeyFirstVersions(key);
  if (introducingVersions !== undefined) {
    if (version === undefined || isKeySupportedBy(version, key)) return undefined;
    // A key can have several first versions, because it may have been added to several release branches.
    const installedVersion = formatZooKeeperVersion(version);
    return {
      problem: `${key} is omitted from zoo.cfg, because ZooKeeper ${installedVersion} does not support it (the key was added in ${introducingVersions.join(' and ')})`,
      remedy: 'remove the key, or upgrade ZooKeeper',
      isLikelyMistake: true,
    };
  }
  const similarKey = suggestSimilar(key, KNOWN_CONFIG_KEYS);
  const isNewerThanTested =
    version !== undefined && compareZooKeeperVersions(version, NEWEST_TESTED_VERSION) > 0;
  return {
    problem: `${key} is not a known key of ZooKeeper ${formatZooKeeperVersion(isNewerThanTested ? NEWEST_TESTED_VERSION : (version ?? DEFAULT_VERSION))}`,
    remedy:
      similarKey === undefined
        ? 'check the spelling (the key is written to zoo.cfg unchanged)'
        : `did you mean ${similarKey}?`,
    isLikelyMistake: similarKey !== undefined && !isNewerThanTested,
  };
}
