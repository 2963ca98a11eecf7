import type { VALUE_TYPES } from './config-key-types.ts';

type ValueTypeName = keyof typeof VALUE_TYPES;

export interface ConfigKeyDefinition {
  /**
   * Where ZooKeeper reads the key. `zoo.cfg` means that its QuorumPeerConfig class parses the key. `property` means
   * that the server reads the system property `zookeeper.<key>`.
   */
  readonly source: 'zoo.cfg' | 'property';
  /**
   * The first versions that support the key, one per release line. A key that is older than 3.4.0 is listed
   * as 3.4.0.
   */
  readonly since: readonly string[];
  readonly valueType: ValueTypeName;
}

/**
 * Names of zoo.cfg keys, grouped first by the ZooKeeper version that introduced them and then by value type. A
 * backported key has several versions, separated by spaces.
 */
type KeysByVersion = Readonly<Record<string, Partial<Readonly<Record<ValueTypeName, readonly string[]>>>>>;

/**
 * The newest ZooKeeper version whose configuration keys were checked against the tables in this file. The keys found
 * in its jars are listed in test/fixtures/zookeeper-keys.txt. The version that introduced each key comes from
 * ZooKeeper's git tags.
 */
export const KEYS_REVIEWED_UP_TO = '3.10.0';

/** The keys that ZooKeeper's QuorumPeerConfig class reads directly from zoo.cfg. A JVM flag cannot set them. */
const ZOO_CFG_KEYS: KeysByVersion = {
  '3.4.0': {
    boolean: ['syncEnabled'],
    integer: ['electionAlg'],
    text: [
      'dataDir',
      'dataLogDir',
      'clientPort',
      'clientPortAddress',
      'tickTime',
      'initLimit',
      'syncLimit',
      'maxClientCnxns',
      'minSessionTimeout',
      'maxSessionTimeout',
      'peerType',
      'autopurge.snapRetainCount',
      'autopurge.purgeInterval',
      'quorumListenOnAllIPs',
    ],
  },
  '3.4.10 3.5.4': {
    boolean: ['quorum.auth.enableSasl', 'quorum.auth.learnerRequireSasl', 'quorum.auth.serverRequireSasl'],
    text: [
      'quorum.auth.learner.saslLoginContext',
      'quorum.auth.server.saslLoginContext',
      'quorum.auth.kerberos.servicePrincipal',
    ],
    integer: ['quorum.cnxn.threads.size'],
  },
  '3.5.0': {
    boolean: ['standaloneEnabled', 'localSessionsEnabled', 'localSessionsUpgradingEnabled'],
    text: ['dynamicConfigFile'],
  },
  '3.5.1': { integer: ['secureClientPort'], text: ['secureClientPortAddress'] },
  '3.5.3': { boolean: ['reconfigEnabled'] },
  '3.5.5': { boolean: ['sslQuorum', 'portUnification', 'sslQuorumReloadCertFiles'] },
  '3.5.10 3.6.0': {
    boolean: ['jvm.pause.monitor'],
    integer: ['jvm.pause.info-threshold.ms', 'jvm.pause.warn-threshold.ms', 'jvm.pause.sleep.time.ms'],
  },
  '3.6.0': {
    integer: ['connectToLearnerMasterLimit', 'clientPortListenBacklog', 'observerMasterPort'],
    text: ['metricsProvider.httpPort', 'metricsProvider.className', 'metricsProvider.httpHost'],
  },
  '3.8.0': { text: ['oraclePath'] },
};

/**
 * The keys that the server reads as the system property `zookeeper.<key>`. They can be set in zoo.cfg or with the JVM
 * flag `-Dzookeeper.<key>`.
 */
const PROPERTY_KEYS: KeysByVersion = {
  '3.4.0': {
    boolean: ['jmx.log4j.disable', 'allowSaslFailedClients', 'observer.syncEnabled'],
    'connection factory': ['serverCnxnFactory'],
    'long number': ['preAllocSize', 'fsync.warningthresholdms'],
    number: ['snapCount', 'globalOutstandingLimit', 'cnxTimeout'],
    text: [
      'DigestAuthenticationProvider.superDigest',
      'superUser',
      'kerberos.removeHostFromPrincipal',
      'kerberos.removeRealmFromPrincipal',
      'kinit',
      'requireKerberosConfig',
      'security.auth_to_local',
      'server.realm',
      'SASLAuthenticationProvider.superPassword',
      'sasl.serverconfig',
    ],
    'yes or no': ['forceSync', 'leaderServes', 'skipACL'],
  },
  '3.4.10 3.5.3': { text: ['4lw.commands.whitelist'] },
  '3.4.11 3.5.4': { boolean: ['tcpKeepAlive'] },
  '3.5.0': {
    boolean: ['datadir.autocreate', 'forceSnapshotSync'],
    'long number': ['nio.shutdownTimeout', 'commitProcessor.shutdownTimeout'],
    number: [
      'admin.idleTimeout',
      'nio.numSelectorThreads',
      'nio.numWorkerThreads',
      'nio.sessionlessCnxnTimeout',
      'nio.directBufferBytes',
      'commitProcessor.numWorkerThreads',
    ],
    text: [
      'admin.enableServer',
      'admin.serverAddress',
      'admin.serverPort',
      'admin.commandURL',
      'letAnySaslUserDoX',
      'snapshotSizeFactor',
    ],
  },
  '3.5.1': {
    text: [
      'ssl.keyStore.location',
      'ssl.keyStore.password',
      'ssl.trustStore.location',
      'ssl.trustStore.password',
      'ssl.authProvider',
      'X509AuthenticationProvider.superUser',
    ],
  },
  '3.5.4': { boolean: ['extendedTypesEnabled', 'emulate353TTLNodes'] },
  '3.5.5': {
    boolean: [
      'ssl.hostnameVerification',
      'ssl.quorum.hostnameVerification',
      'ssl.crl',
      'ssl.quorum.crl',
      'ssl.ocsp',
      'ssl.quorum.ocsp',
    ],
    text: [
      'ssl.protocol',
      'ssl.quorum.protocol',
      'ssl.enabledProtocols',
      'ssl.quorum.enabledProtocols',
      'ssl.ciphersuites',
      'ssl.quorum.ciphersuites',
      'ssl.keyStore.type',
      'ssl.quorum.keyStore.type',
      'ssl.trustStore.type',
      'ssl.quorum.trustStore.type',
      'ssl.clientAuth',
      'ssl.quorum.clientAuth',
      'ssl.handshakeDetectionTimeoutMillis',
      'ssl.quorum.handshakeDetectionTimeoutMillis',
      'ssl.quorum.keyStore.location',
      'ssl.quorum.keyStore.password',
      'ssl.quorum.trustStore.location',
      'ssl.quorum.trustStore.password',
      'jmx.log4j.mbean',
    ],
  },
  '3.5.6': { boolean: ['snapshot.trust.empty'], number: ['electionPortBindRetry'] },
  '3.5.7': { boolean: ['client.portUnification'], number: ['jute.maxbuffer.extrasize'] },
  '3.5.9': { boolean: ['sessionRequireClientSASLAuth'] },
  '3.5.10 3.6.4 3.7.1 3.8.1 3.9.0': { 'long number': ['kerberos.minReLoginTimeMs'] },
  '3.6.0': {
    boolean: [
      'multiAddress.enabled',
      'multiAddress.reachabilityCheckEnabled',
      'admin.portUnification',
      'db.autocreate',
      'audit.enable',
      'digest.enabled',
      'closeSessionTxn.enabled',
      'request_throttle_drop_stale',
      'request_stale_latency_check',
      'request_stale_connection_check',
      'connection_throttle_weight_enabled',
      'enableEagerACLCheck',
      'pathStats.enabled',
      'messageTracker.Enabled',
      'netty.advancedFlowControl.enabled',
    ],
    'long number': [
      'snapSizeLimitInKb',
      'txnLogSizeLimitInKb',
      'flushDelay',
      'maxWriteQueuePollTime',
      'observer.reconnectDelayMs',
      'observer.election.DelayMs',
      'pathStats.delay',
      'pathStats.initialDelay',
    ],
    number: [
      'multiAddress.reachabilityCheckTimeoutMs',
      'commitLogCount',
      'maxCnxns',
      'quorumCnxnTimeoutMs',
      'intBufferStartingSizeBytes',
      'maxResponseCacheSize',
      'maxGetChildrenResponseCacheSize',
      'fastleader.minNotificationInterval',
      'fastleader.maxNotificationInterval',
      'maxBatchSize',
      'admin.httpVersion',
      'request_throttle_max_requests',
      'request_throttle_stall_time',
      'request_throttler.shutdownTimeout',
      'connection_throttle_tokens',
      'connection_throttle_fill_time',
      'connection_throttle_fill_count',
      'connection_throttle_freeze_time',
      'connection_throttle_global_session_weight',
      'connection_throttle_local_session_weight',
      'connection_throttle_renew_session_weight',
      'largeRequestMaxBytes',
      'largeRequestThreshold',
      'leader.ackLoggingFrequency',
      'leader.maxConcurrentSnapSyncs',
      'leader.maxConcurrentDiffSyncs',
      'leader.maxTimeToWaitForEpoch',
      'leaderConnectDelayDuringRetryMs',
      'observerMaster.sizeLimit',
      'bitHashCacheSize',
      'commitProcessor.maxReadBatchSize',
      'commitProcessor.maxCommitBatchSize',
      'pathStats.maxDepth',
      'pathStats.slotCapacity',
      'pathStats.slotDuration',
      'pathStats.topPathMax',
      'messageTracker.BufferSize',
      'watcherCleanIntervalInSeconds',
      'watcherCleanThreadsNum',
      'watcherCleanThreshold',
      'maxInProcessingDeadWatchers',
      'netty.server.outstandingHandshake.limit',
    ],
    text: [
      'ssl.context.supplier.class',
      'ssl.quorum.context.supplier.class',
      'audit.impl.class',
      'ensembleAuthName',
      'snapshot.compression.method',
    ],
    'watch manager': ['watchManagerName'],
    decimal: [
      'connection_throttle_decrease_ratio',
      'connection_throttle_drop_increase',
      'connection_throttle_drop_decrease',
      'pathStats.sampleRate',
    ],
  },
  '3.6.3': { boolean: ['admin.forceHttps'] },
  '3.6.3 3.7.1': { boolean: ['learner.asyncSending'] },
  '3.7.0': {
    boolean: [
      'clientTcpKeepAlive',
      'enforceQuota',
      'DigestAuthenticationProvider.enabled',
      'enforce.auth.enabled',
      'kerberos.canonicalizeHostNames',
      'follower.skipLearnerRequestToNextProcessor',
      'forward_learner_requests_to_commit_processor_disabled',
    ],
    number: ['throttled_op_wait_time'],
    text: ['DigestAuthenticationProvider.digestAlg', 'enforce.auth.schemes'],
  },
  '3.7.1': {
    boolean: [
      'leader.closeSocketAsync',
      'learner.closeSocketAsync',
      'netty.server.earlyDropSecureConnectionHandshakes',
    ],
  },
  '3.7.2 3.8.5 3.9.0': { boolean: ['client.certReload'] },
  '3.8.0': {
    text: [
      'ssl.keyStore.passwordPath',
      'ssl.quorum.keyStore.passwordPath',
      'ssl.trustStore.passwordPath',
      'ssl.quorum.trustStore.passwordPath',
    ],
  },
  '3.8.2': { boolean: ['fips-mode'] },
  '3.8.6 3.9.5': { boolean: ['ssl.allowReverseDnsLookup', 'ssl.quorum.allowReverseDnsLookup'] },
  '3.9.0': {
    boolean: [
      'admin.needClientAuth',
      'admin.snapshot.enabled',
      'admin.restore.enabled',
      'serializeLastProcessedZxid.enabled',
    ],
    number: ['admin.rateLimiterIntervalInMS'],
    text: ['ssl.sslProvider'],
  },
  '3.9.3': { boolean: ['IPAuthenticationProvider.usexforwardedfor'] },
  '3.9.4': { boolean: ['ssl.clientHostnameVerification', 'ssl.quorum.clientHostnameVerification'] },
  '3.8.8 3.9.7': { number: ['multiRead.maxOps'], 'long number': ['multiRead.maxResponseBytes'] },
  '3.9.7': { 'long number': ['kerberos.shutdownTimeoutMs'] },
  '3.10.0': {
    text: [
      'ssl.client.keyStore',
      'ssl.server.trustStore',
      'ssl.quorum.client.keyStore',
      'ssl.quorum.server.trustStore',
    ].flatMap((store) => ['location', 'password', 'passwordPath', 'type'].map((name) => `${store}.${name}`)),
  },
};

function toDefinitions(
  source: ConfigKeyDefinition['source'],
  keys: KeysByVersion,
): [name: string, definition: ConfigKeyDefinition][] {
  return Object.entries(keys).flatMap(([since, keysByType]) =>
    Object.entries(keysByType).flatMap(([valueType, names]) =>
      names.map((name): [string, ConfigKeyDefinition] => {
        return [name, { source, since: since.split(' '), valueType: valueType as ValueTypeName }];
      }),
    ),
  );
}

export const CONFIG_KEY_DEFINITIONS: ReadonlyMap<string, ConfigKeyDefinition> = new Map([
  ...toDefinitions('zoo.cfg', ZOO_CFG_KEYS),
  ...toDefinitions('property', PROPERTY_KEYS),
]);

/**
 * The keys whose names have a variable part, such as `server.1`. Each definition applies to every key that matches
 * `names`.
 */
export const CONFIG_KEY_PATTERNS: readonly (ConfigKeyDefinition & { readonly names: RegExp })[] = [
  { names: /^(server|group|weight)\.\d+$/, source: 'zoo.cfg', since: ['3.0.0'], valueType: 'text' },
  { names: /^authProvider\.[^.]/, source: 'property', since: ['3.0.0'], valueType: 'provider' },
  { names: /^superUser\.[^.]/, source: 'property', since: ['3.0.0'], valueType: 'text' },
  { names: /^metricsProvider\.[^.]/, source: 'zoo.cfg', since: ['3.6.0'], valueType: 'text' },
];

/** System properties without the `zookeeper.` prefix. Only a JVM flag can set them, not zoo.cfg. */
export const JVM_ONLY_PROPERTIES =
  /^(jute\.maxbuffer|readonlymode\.enabled|(leader|follower)\.nodelay|znode\.container\..*|(java|javax|jdk|sun|user|file)\..*|com\.sun\..*|log4j\..*|logback\..*)$/;
