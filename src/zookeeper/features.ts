import { includesChange, isAtLeast, type ZooKeeperVersion } from './version.ts';

/**
 * The newest ZooKeeper version that was checked for changes that belong in FEATURES.
 */
export const FEATURES_REVIEWED_UP_TO = '3.10.0';

/**
 * The behaviors that differ between ZooKeeper versions. Each entry lists the first version with that behavior in each
 * release line (such as 3.8 and 3.9), oldest first. Differences in zoo.cfg keys are in config-key-table.ts, and exit
 * codes are in exit-codes.ts.
 */
export const FEATURES = {
  /** The server no longer logs each client connection that it accepts (NIOServerCnxnFactory, ZOOKEEPER-2488). */
  omitsConnectionLog: ['3.5.0'],
  /**
   * A standalone server takes a snapshot at startup, and exits with code 10 if that fails
   * (ZooKeeperServer.takeSnapshot).
   */
  snapshotAtStart: ['3.5.0'],
  /** The server treats transaction logs without any snapshot as data loss, and refuses to start (ZOOKEEPER-2325). */
  needsSnapshot: ['3.5.4'],
  /**
   * The names of snapshots and transaction logs may have a suffix after the zxid (Util.getZxidFromName,
   * ZOOKEEPER-3179).
   */
  allowsFileNameSuffix: ['3.6.0'],
  /** The server can read compressed snapshots (ZOOKEEPER-3179). */
  readsPackedSnapshots: ['3.6.0'],
  /** Snapshots and transaction logs contain digests, which older versions do not support (ZOOKEEPER-3114). */
  digestsInFiles: ['3.6.0'],
  /**
   * The server supports the db.autocreate property. If that property is false, a server without data may vote only if
   * the `initialize` file exists (ZOOKEEPER-261).
   */
  autocreate: ['3.6.0'],
  /** The distribution ships with Logback instead of log4j 1.x (ZOOKEEPER-4427). */
  shipsLogback: ['3.8.0'],
  /** The server has the methods that the Java extension overrides. */
  fitsExtension: ['3.8.0'],
  /** FIPS mode is on unless fips-mode is false (X509Util.getFipsMode, ZOOKEEPER-4393). */
  fipsByDefault: ['3.9.0'],
  /** A multi in the transaction log may contain a create2. Older versions silently stop applying it there (ZOOKEEPER-4026). */
  create2InMulti: ['3.7.2', '3.8.2', '3.9.0'],
  /** In FIPS mode, members and clients may not use DIGEST-MD5 for outgoing connections (ZOOKEEPER-4889). */
  fipsForbidsDigestWhereConnecting: ['3.8.5', '3.9.4'],
  /** In FIPS mode, servers reject clients that use DIGEST-MD5 (ZOOKEEPER-5043). */
  fipsForbidsDigestWhereAccepting: ['3.9.6'],
  /** In FIPS mode, members verify the host name in a peer's certificate (CVE-2026-59969). */
  fipsComparesNames: ['3.8.7', '3.9.6'],
  /**
   * From these versions on, a follower may acknowledge a write that it has not persisted, or omit
   * transactions from its log (ZOOKEEPER-4712, ZOOKEEPER-4785).
   */
  losesWrites: ['3.5.10', '3.6.3'],
  /**
   * These versions fix the data loss bugs that `losesWrites` describes. They also fix a bug in which a gap in the
   * transaction log spread to other members (ZOOKEEPER-4925). Release lines before 3.9 did not get all of these
   * fixes.
   */
  hasDataLossFixes: ['3.9.4'],
  /**
   * A follower persists a DIFF sync before it takes the new epoch (ZOOKEEPER-4785), and adds it to the commit log that
   * it syncs others from (ZOOKEEPER-4925). In older versions, a long DIFF puts that many writes at risk. 3.8.5 has
   * only the first fix.
   */
  persistsDiffSync: ['3.9.4'],
  /** autopurge.purgeInterval may have a unit, and is held as an int of milliseconds (QuorumPeerConfig). */
  purgeIntervalInMs: ['3.10.0'],
  /** Members verify a peer by reverse DNS lookup only if ssl.quorum.allowReverseDnsLookup is true (X509Util). */
  reverseLookupIsOptIn: ['3.10.0'],
} as const satisfies Readonly<Record<string, readonly string[]>>;

export type FeatureName = keyof typeof FEATURES;

/** Checks whether a ZooKeeper version has a feature. */
export function hasFeature(version: ZooKeeperVersion, feature: FeatureName): boolean {
  return includesChange(version, FEATURES[feature]);
}

/** Formats the first versions that have a feature: `3.8.5 and 3.9.4`. */
export function formatFeatureVersions(feature: FeatureName): string {
  return FEATURES[feature].join(' and ');
}

/**
 * The first versions without a published vulnerability (https://zookeeper.apache.org/security.html), one per
 * maintained release line.
 */
const PATCHED_VERSIONS: readonly string[] = ['3.8.8', '3.9.7'];

/**
 * Lists the versions to which a vulnerable ZooKeeper version should be upgraded, such as `3.8.8, 3.9.7 or newer`.
 * Returns undefined if the version has no published vulnerability.
 */
export function formatPatchedVersions(version: ZooKeeperVersion): string | undefined {
  if (includesChange(version, PATCHED_VERSIONS)) return undefined;
  return `${PATCHED_VERSIONS.filter((patched) => !isAtLeast(version, patched)).join(', ')} or newer`;
}
