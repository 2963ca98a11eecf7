import { isKeySupportedBy } from '../../zookeeper/config-keys.ts';
import { formatQuorumAddress } from '../ensemble/member.ts';
import { getExtensionJar, NAMELESS_METRICS_PROVIDER } from '../extension.ts';
import { chooseInitLimit } from '../init-limit.ts';
import { isReservedZooCfgKey, settingDefinitions, settingEntries } from '../settings/table.ts';
import { getPlaintextAddress } from '../settings/tls.ts';
import { fitPurgeInterval } from '../settings/types/purge-interval.ts';
import { createEntries, getUserValue, type ZooCfgEntry, type ZooCfgInput } from './entry.ts';
import type { PlanInput } from './plan-input.ts';
import { buildAuthEntries, buildQuorumTlsDefaults, buildTlsEntries } from './security-entries.ts';

/**
 * Returns all zoo.cfg entries that the ZooKeeper version supports, in the order in which they are written. If
 * ZK_EXTRA_CONFIG sets a key that is also generated, the key appears twice, and checkExtraConfig reports an error.
 */
export function buildZooCfgEntries(input: ZooCfgInput): readonly ZooCfgEntry[] {
  const { settings, distribution } = input;
  const generatedEntries = [
    ...buildSettingEntries(input),
    ...buildServerEntries(input),
    ...buildEnsembleEntries(input),
  ];
  const tlsEntries = buildTlsEntries(input);
  const extraEntries = settings.extraConfig.map(([key, value]) => ({
    key,
    value,
    variable: settingDefinitions.extraConfig.variable,
  }));
  const entries = [
    ...generatedEntries.toSorted((a, b) => getKeyOrder(a) - getKeyOrder(b)),
    ...buildAuthEntries(input),
    ...tlsEntries,
    ...buildQuorumTlsDefaults([...tlsEntries, ...extraEntries], input),
    ...extraEntries,
    ...buildSnapshotFormatEntries(input),
    ...buildTxnLogLimitEntries(input),
    ...buildMetricsEntries(input),
  ];
  return distribution === undefined
    ? entries
    : entries.filter(({ key }) => isKeySupportedBy(distribution.version, key));
}

/**
 * The order of the keys in zoo.cfg: first the keys that the Kubernetes ZooKeeper tutorial sets, then the `server.N`
 * lines, then the rest. Keys that are not listed come last.
 */
const KEY_ORDER = [
  'clientPort',
  'dataDir',
  'dataLogDir',
  'tickTime',
  'initLimit',
  'syncLimit',
  'maxClientCnxns',
  'minSessionTimeout',
  'maxSessionTimeout',
  'autopurge.snapRetainCount',
  'autopurge.purgeInterval',
  'server',
  '4lw.commands.whitelist',
  'clientPortAddress',
  'quorumListenOnAllIPs',
  'peerType',
  'db.autocreate',
  'snapshotSizeFactor',
  'leaderConnectDelayDuringRetryMs',
  'leader.maxTimeToWaitForEpoch',
  'fastleader.maxNotificationInterval',
  'tcpKeepAlive',
  'admin.enableServer',
  'admin.serverPort',
  'snapshot.trust.empty',
];

function getKeyOrder({ key }: ZooCfgEntry): number {
  const index = KEY_ORDER.indexOf(key.replace(/^server\.\d+$/, 'server'));
  return index < 0 ? KEY_ORDER.length : index;
}

function buildSettingEntries(input: ZooCfgInput): ZooCfgEntry[] {
  const { settings } = input;
  const values = {
    ...settings,
    initLimitTicks: chooseInitLimit(input),
    purgeIntervalHours: input.isSupervised
      ? 0
      : fitPurgeInterval(settings.purgeIntervalHours, input.distribution?.version),
    clientAddress: getPlaintextAddress(settings),
  };
  const isInExtraConfig = (key: string) =>
    !isReservedZooCfgKey(key) && settings.extraConfig.some(([extraKey]) => extraKey === key);
  return settingEntries.flatMap(([name, { variable, defaultValue, zooCfg = {} }]) =>
    Object.entries(zooCfg)
      // A line in ZK_EXTRA_CONFIG takes precedence over the default of a variable.
      .filter(([key]) => !(settings[name] === defaultValue && isInExtraConfig(key)))
      .flatMap(([key, toZooCfgValue]) => createEntries(variable, { [key]: toZooCfgValue(values[name]) })),
  );
}

/** Returns the server.N entries. A standalone server has none, but a single member in quorum mode has one. */
function buildServerEntries(input: ZooCfgInput): ZooCfgEntry[] {
  const { settings, ensemble } = input;
  if (ensemble === undefined || (ensemble.members.length < 2 && !isQuorumOfOne(input))) return [];
  const serverLines = ensemble.members.map((member) => [
    `server.${member.id}`,
    `${formatQuorumAddress({ ...member, host: member.wildcard ?? member.host })}${member.role === 'observer' ? ':observer' : ''}`,
  ]);
  return createEntries(getServerListVariable(settings), Object.fromEntries(serverLines));
}

function getServerListVariable({ ensemble }: PlanInput['settings']): string {
  return ensemble === undefined ? settingDefinitions.replicas.variable : settingDefinitions.ensemble.variable;
}

function buildEnsembleEntries(input: ZooCfgInput): ZooCfgEntry[] {
  const { settings, ensemble, membership, trustEmptySnapshots } = input;
  if (ensemble === undefined) return [];
  const isSingleMember = ensemble.members.length < 2;
  const { startMode } = membership ?? {};
  return [
    ...createEntries(getServerListVariable(settings), {
      peerType: ensemble.self.role === 'observer' ? 'observer' : undefined,
    }),
    ...createEntries(settingDefinitions.consents.variable, {
      // With db.autocreate=false, a server with an empty volume does not vote unless it was explicitly initialized (3.6
      // and later, ZOOKEEPER-261). Its vote could otherwise elect a leader that lacks committed writes.
      'db.autocreate': isSingleMember ? undefined : false,
      'snapshot.trust.empty': trustEmptySnapshots || undefined,
    }),
    ...(isSingleMember && settings.membership === 'static' ? [] : buildQuorumDefaults(input)),
    ...createEntries(settingDefinitions.membership.variable, {
      // After a switch from dynamic back to static membership, write the version of the last committed configuration. A
      // static server list would otherwise have version 0 (QuorumMaj). Members that still have the committed
      // configuration cannot follow a leader with version 0 (LearnerHandler).
      version:
        settings.membership === 'static' && startMode?.kind === 'resume'
          ? startMode.configuration.version.toString(16)
          : undefined,
    }),
  ];
}

/**
 * Returns the zoo.cfg entries in which zk-entrypoint's defaults for an ensemble differ from ZooKeeper's. Keys that the
 * user has set are omitted. The values go into zoo.cfg instead of JVM flags, so that they also apply if another script
 * starts the JVM.
 */
function buildQuorumDefaults(input: ZooCfgInput): ZooCfgEntry[] {
  const { settings } = input;
  return createEntries(getServerListVariable(settings), {
    // -1 stops the leader from syncing followers from its transaction log. It sends recent transactions from memory, or
    // else a full snapshot. A server that once received a full snapshot has a gap in its log, and as leader it would
    // silently pass that gap on to followers (ZOOKEEPER-2846).
    snapshotSizeFactor: -1,
    // The delay between a follower's five attempts to connect to a new leader (Learner.LeaderConnector). With the
    // default of 100 ms, the follower can give up before a busy leader has opened its port. The leader then waits for
    // the follower until initLimit expires.
    leaderConnectDelayDuringRetryMs: 250,
    // A new leader may open its quorum port so late that a follower has already started another election. The leader
    // then steps down after this many milliseconds, instead of waiting for initLimit (Leader.reportLookingSid).
    'leader.maxTimeToWaitForEpoch': 1_000,
    // Resend unanswered election notifications at least every 3 seconds. By default, the interval grows to one minute
    // (FastLeaderElection).
    'fastleader.maxNotificationInterval': 3_000,
    // Election connections are idle between elections, so a firewall may forget them (QuorumCnxManager).
    tcpKeepAlive: true,
    // This key is the timeout for connecting to the leader, and defaults to initLimit (Learner.LeaderConnector). When
    // initLimit is raised for a large snapshot, keep this timeout at the original value. Connecting does not take
    // longer with more data.
    connectToLearnerMasterLimit:
      chooseInitLimit(input) > settings.initLimitTicks ? settings.initLimitTicks : undefined,
  }).filter(({ key }) => getUserValue(key, input) === undefined);
}

/**
 * Leaves the last zxid out of snapshots if digests are off. ZooKeeper 3.9 would otherwise mistake the digest of an
 * existing snapshot for that zxid, and reject the file (FileSnap.deserialize). Without either, it loads every snapshot,
 * and writes snapshots that load with any setting. The AdminServer's `snapshot` and `restore` commands need the
 * zxid (Commands), so it stays if the user has asked for either.
 */
function buildSnapshotFormatEntries(input: ZooCfgInput): ZooCfgEntry[] {
  const key = 'serializeLastProcessedZxid.enabled';
  const isTrue = (name: string, fallback: boolean) =>
    /^true$/i.test(getUserValue(name, input) ?? `${fallback}`);
  const needsZxid = isTrue('admin.snapshot.enabled', false) || isTrue('admin.restore.enabled', false);
  if (isTrue('digest.enabled', true) || needsZxid || getUserValue(key, input) !== undefined) return [];
  return createEntries(settingDefinitions.dataDir.variable, { [key]: false });
}

/** Only the supervisor is certain to put the extension on the class path, without which ZooKeeper rejects this entry. */
function buildMetricsEntries(input: ZooCfgInput): ZooCfgEntry[] {
  const key = 'metricsProvider.className';
  const hasExtension = input.isSupervised && getExtensionJar(input) !== undefined;
  const hasOwnProvider = input.settings.extraConfig.some(([name]) => name === key);
  if (!hasExtension || hasOwnProvider || input.settings.hasNamespaceMetrics) return [];
  return createEntries(settingDefinitions.hasNamespaceMetrics.variable, { [key]: NAMELESS_METRICS_PROVIDER });
}

/** ZooKeeper's default for snapSizeLimitInKb (ZooKeeperServer). */
const DEFAULT_SNAP_SIZE_LIMIT_KIB = 4_194_304;
/** ZooKeeper's default for preAllocSize (FilePadding). */
const DEFAULT_PREALLOCATION_KIB = 65_536;
/**
 * The size limit of a transaction log must be at least this many times preAllocSize. ZooKeeper takes a snapshot when
 * the log file exceeds a random size between half of the limit and the full limit
 * (SyncRequestProcessor.shouldSnapshot). Preallocated space counts toward the file size. If preAllocSize reached half
 * of the limit, every transaction could cause a snapshot.
 */
const MIN_PREALLOCATIONS_PER_LOG = 3;

/**
 * Returns the entries that limit each transaction log file to a tenth of its volume. ZooKeeper's own limits (100,000
 * transactions or 4 GiB) can exceed the size of the volume, and autopurge never deletes the current log. No entries are
 * returned if the user has set snapCount or snapSizeLimitInKb.
 */
function buildTxnLogLimitEntries(input: ZooCfgInput): ZooCfgEntry[] {
  const tenthOfVolumeKib = Math.floor((input.logVolumeBytes ?? 0) / 10 / 1_024);
  const hasUserSnapshotLimit = ['snapSizeLimitInKb', 'snapCount'].some(
    (key) => getUserValue(key, input) !== undefined,
  );
  if (hasUserSnapshotLimit || tenthOfVolumeKib < MIN_PREALLOCATIONS_PER_LOG) return [];
  const preallocationKib = choosePreallocationKib(input, tenthOfVolumeKib);
  const limitKib = Math.max(tenthOfVolumeKib, MIN_PREALLOCATIONS_PER_LOG * preallocationKib);
  const version = input.distribution?.version;
  if (limitKib >= DEFAULT_SNAP_SIZE_LIMIT_KIB || (version && !isKeySupportedBy(version, 'snapSizeLimitInKb')))
    return [];
  const isPreallocationLowered =
    getUserValue('preAllocSize', input) === undefined && preallocationKib < DEFAULT_PREALLOCATION_KIB;
  return createEntries(settingDefinitions.dataLogDir.variable, {
    snapSizeLimitInKb: limitKib,
    preAllocSize: isPreallocationLowered ? preallocationKib : undefined,
  });
}

/**
 * Returns the preAllocSize in KiB. Unless the user has set it, it is a third of `limitKib`, and at most ZooKeeper's
 * default.
 */
function choosePreallocationKib(input: ZooCfgInput, limitKib: number): number {
  const userValue = getUserValue('preAllocSize', input);
  if (userValue === undefined)
    return Math.min(DEFAULT_PREALLOCATION_KIB, Math.floor(limitKib / MIN_PREALLOCATIONS_PER_LOG));
  // ZooKeeper keeps its default if the value is not an integer.
  return /^[+-]?\d+$/.test(userValue) ? Number(userValue) : DEFAULT_PREALLOCATION_KIB;
}

/**
 * Checks whether a single member runs in quorum mode instead of standalone, which is the case with
 * standaloneEnabled=false or dynamic membership. Such a member needs a server.N entry for itself (QuorumPeerConfig,
 * since 3.5).
 */
export function isQuorumOfOne({ settings, ensemble, distribution }: ZooCfgInput): boolean {
  const isStandaloneDisabled = settings.extraConfig.some(
    ([key, value]) => key === 'standaloneEnabled' && value.toLowerCase() === 'false',
  );
  const supportsStandaloneKey =
    distribution !== undefined && isKeySupportedBy(distribution.version, 'standaloneEnabled');
  return (
    (isStandaloneDisabled || settings.membership === 'dynamic') &&
    ensemble?.members.length === 1 &&
    supportsStandaloneKey
  );
}
