import { createFinding, type Finding } from '../../findings/finding.ts';
import { formatShortList } from '../../util/escape.ts';
import type { Distribution } from '../../zookeeper/distribution.ts';
import { formatFeatureVersions, hasFeature } from '../../zookeeper/features.ts';
import { formatZooKeeperVersion } from '../../zookeeper/version.ts';
import { getEffectiveValue } from './effective-values.ts';
import type { ValidationInput } from './input.ts';
import { listEnabledTls } from './tls/stores.ts';

/**
 * Reports problems of the ZooKeeper installation: a version that is known to lose writes, missing jars that the
 * configuration needs, and a CLASSPATH variable that has no effect.
 */
export function* checkDistribution(input: ValidationInput): Generator<Finding> {
  const { distribution, ensemble } = input;
  if (distribution === undefined) return;
  const { version } = distribution;
  // The known data-loss bugs affect only followers, so a standalone server is not reported.
  const hasFollowers = ensemble !== undefined && ensemble.members.length > 1;
  if (hasFollowers && hasFeature(version, 'losesWrites') && !hasFeature(version, 'hasDataLossFixes'))
    yield createFinding('ZK-DISTRIBUTION-007', {
      subject: `ZooKeeper ${formatZooKeeperVersion(version)}`,
      problem:
        'this version is known to lose acknowledged writes in an ensemble, because followers can omit transactions from their transaction logs (ZOOKEEPER-4712, ZOOKEEPER-4785, ZOOKEEPER-4925)',
      remedy: `upgrade to ${formatFeatureVersions('hasDataLossFixes')} or later`,
    });
  if (!distribution.assumed) yield* checkRequiredJars(input, distribution);
  yield* checkClassPathVariable(input, distribution);
}

/** Reports CLASSPATH entries outside ZK_HOME. zkServer.sh would load them, but zk-entrypoint ignores CLASSPATH. */
function* checkClassPathVariable({ jvm }: ValidationInput, { home }: Distribution): Generator<Finding> {
  const classPathEntries = (jvm.variables['CLASSPATH'] ?? '').split(':');
  // Many Java base images set CLASSPATH to `.`, which adds no jars.
  const ignoredEntries = classPathEntries.filter(
    (entry) => entry !== '' && entry !== '.' && !entry.startsWith(`${home}/`),
  );
  if (ignoredEntries.length === 0) return;
  yield createFinding('ZK-DISTRIBUTION-011', {
    subject: 'CLASSPATH',
    problem: `the variable is not used, so ZooKeeper does not load ${formatShortList(ignoredEntries)}`,
    remedy: `put the jars in ${home}/lib, and unset CLASSPATH`,
  });
}

/** Reports missing jars that TLS or the metrics provider needs. */
function* checkRequiredJars(input: ValidationInput, { home, jars }: Distribution): Generator<Finding> {
  const hasJar = (pattern: RegExp) => jars.some((path) => pattern.test(path));
  // TLS needs netty-codec, which Debian's ZooKeeper packages 3.8.0 to 3.9.6 omit from the class path. The single jar of
  // Netty 3 and the netty-all jar contain the codec too.
  const [[keyEnablingTls] = []] = listEnabledTls(input);
  if (keyEnablingTls !== undefined && !hasJar(/\/netty(-all|-codec|-codec-base)?(-\d[^/]*)?\.jar$/))
    yield createFinding('ZK-TLS-016', {
      subject: 'ZK_HOME',
      problem: `${home} has no netty-codec jar, which ${keyEnablingTls} requires, so the TLS port would not work`,
      remedy: 'add netty-codec to lib/, in the same version as the other Netty jars',
    });
  const metricsProvider = getEffectiveValue(input, 'metricsProvider.className');
  if (/prometheus/i.test(metricsProvider?.value ?? '') && !hasJar(/zookeeper-prometheus-metrics[^/]*\.jar$/))
    yield createFinding('ZK-CONFIG-006', {
      subject: metricsProvider?.subject ?? 'ZK_EXTRA_CONFIG',
      problem: `metricsProvider.className is ${metricsProvider?.value}, but ${home} has no zookeeper-prometheus-metrics jar, so ZooKeeper would exit`,
      remedy:
        'add the jar, or remove the key and scrape /metrics on ZK_HEALTH_PORT (set ZK_METRICS_PORTS=7000 to keep the port)',
    });
}
