import { createFinding, type Finding } from '../../findings/finding.ts';
import { getEffectiveValue, isKeyEnabled } from './effective-values.ts';
import type { ValidationInput } from './input.ts';
import { areValuesKnown } from './unknown-values.ts';

/**
 * Reports timeouts that overflow a Java int. Learner and QuorumCnxManager multiply the number of ticks by tickTime, and
 * an overflow makes the timeout negative.
 */
export function* checkTimeoutOverflow(input: ValidationInput): Generator<Finding> {
  if (!areValuesKnown(input, 'tickTimeMs')) return;
  const { tickTimeMs, initLimitTicks, syncLimitTicks } = input.settings;
  const timeoutsMsByVariable = {
    ZK_INIT_LIMIT: initLimitTicks * tickTimeMs,
    ZK_SYNC_LIMIT: syncLimitTicks * tickTimeMs,
    ZK_TICK_TIME: 20 * tickTimeMs,
  };
  for (const [subject, timeoutMs] of Object.entries(timeoutsMsByVariable))
    if (timeoutMs > 2_147_483_647)
      yield createFinding('ZK-SETTING-001', {
        subject,
        problem: `the resulting timeout of ${timeoutMs} ms exceeds ZooKeeper's maximum of 2147483647 ms`,
        remedy:
          'lower the value (typical values are ZK_TICK_TIME=2000, ZK_INIT_LIMIT=10 and ZK_SYNC_LIMIT=5)',
      });
}

/** Reports a minimum session timeout above the maximum, which ZooKeeper rejects at startup (QuorumPeerConfig). */
export function* checkSessionTimeouts(input: ValidationInput): Generator<Finding> {
  // Both session timeouts default to a multiple of tickTime, so they cannot be compared if ZK_TICK_TIME is unknown.
  if (!areValuesKnown(input, 'tickTimeMs', 'maxSessionTimeoutMs')) return;
  const { tickTimeMs, minSessionTimeoutMs = 0, maxSessionTimeoutMs = minSessionTimeoutMs } = input.settings;
  if (minSessionTimeoutMs > maxSessionTimeoutMs)
    yield createFinding('ZK-TIMING-002', {
      subject: 'ZK_MIN_SESSION_TIMEOUT',
      problem: `the minimum of ${minSessionTimeoutMs} ms is greater than ZK_MAX_SESSION_TIMEOUT (${maxSessionTimeoutMs} ms), so ZooKeeper would exit`,
      remedy: `lower the minimum or raise the maximum (they default to 2 and 20 ticks of ${tickTimeMs} ms)`,
    });
}

/** Reports zoo.cfg keys that can make members disagree about the data or about the membership. */
export function* checkUnsafeKeys(input: ValidationInput): Generator<Finding> {
  const { settings, ensemble } = input;
  // Only a negative snapshotSizeFactor is safe, because it stops the leader from syncing followers from a transaction
  // log that may have a gap (ZKDatabase.isTxnLogSyncEnabled).
  const snapshotSizeFactor = getEffectiveValue(input, 'snapshotSizeFactor');
  const isStandalone = (ensemble?.members.length ?? 0) < 2 && settings.membership === 'static';
  if (snapshotSizeFactor !== undefined && !isStandalone && !(Number(snapshotSizeFactor.value) < 0))
    yield createFinding('ZK-CONFIG-016', {
      subject: snapshotSizeFactor.subject,
      problem: `snapshotSizeFactor is ${snapshotSizeFactor.value}, so a leader may sync a member from a transaction log with a gap, and that member would miss acknowledged writes`,
      remedy: 'remove snapshotSizeFactor',
    });

  // Dynamic reconfiguration is unsafe with static membership, because every startup rewrites zoo.cfg from the settings
  // and would undo a reconfig. With dynamic membership, checkDynamicMembership checks the same keys.
  const dynamicConfigFile = getEffectiveValue(input, 'dynamicConfigFile');
  const hasStaticMembership = areValuesKnown(input, 'membership') && settings.membership === 'static';
  if (hasStaticMembership && (isKeyEnabled(input, 'reconfigEnabled') || dynamicConfigFile !== undefined))
    yield createFinding('ZK-CONFIG-005', {
      subject: 'ZK_EXTRA_CONFIG',
      problem: `${dynamicConfigFile === undefined ? 'reconfigEnabled is true' : `dynamicConfigFile is ${dynamicConfigFile.value}`}, but every startup rewrites the server list from the settings, so members with the old list could form a separate quorum`,
      remedy:
        dynamicConfigFile === undefined
          ? 'set ZK_MEMBERSHIP=dynamic and keep the key, or remove the key to use a static server list'
          : 'remove dynamicConfigFile, list the current members in ZK_ENSEMBLE, and set ZK_MEMBERSHIP=dynamic',
    });
}
