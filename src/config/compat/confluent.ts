import {
  createRulesForKeys,
  type ImageProfile,
  type ReadVariable,
  type Translation,
  type TranslationRule,
} from './image-profile.ts';

/**
 * Creates a translation that turns a semicolon-separated list into numbered zoo.cfg keys, such as `server.1` and
 * `server.2`.
 */
const createNumberedListRule =
  (keyPrefix: 'server' | 'group' | 'weight'): TranslationRule =>
  (list) => {
    const entries = list.split(';').map((text) => text.trim());
    return {
      assignments: entries.flatMap((text, index) =>
        text === '' ? [] : [[`${keyPrefix}.${index + 1}`, text]],
      ),
    };
  };

/**
 * Creates the translation for a variable that contains JVM flags, one of which has its own setting. The last flag that
 * matches `valuePattern` provides the value for `target`, as `-Xmx` does for ZK_HEAP_SIZE. Flags that match
 * `droppedPattern` are removed, and all other flags go to SERVER_JVMFLAGS.
 */
const createJvmFlagsRule =
  (target: string, valuePattern: RegExp, droppedPattern = valuePattern): TranslationRule =>
  (value) => {
    const flags = value.split(/\s+/);
    const lastMatch = flags.flatMap((flag) => valuePattern.exec(flag)?.[1] ?? []).slice(-1);
    const remainingFlags = flags.filter((flag) => !droppedPattern.test(flag)).join(' ');
    return {
      assignments: [
        ...lastMatch.map((text) => [target, text] as const),
        ...(remainingFlags ? [['SERVER_JVMFLAGS', remainingFlags] as const] : []),
      ],
    };
  };

const JMX_FLAG = '-Dcom.sun.management.jmxremote';

/**
 * Translates KAFKA_JMX_OPTS. It replaces the flags with which Confluent's image turns off passwords and TLS, so Java's
 * defaults apply, which require both. With KAFKA_JMX_PORT, the image appends flags for the host name and the ports.
 * Ours come first on the command line, so the flags that they override are left out.
 */
function translateJmxOptions(value: string, read: ReadVariable): Translation {
  const flags = value.split(/\s+/);
  const findFlag = (name: string) => flags.findLast((flag) => flag.startsWith(`${JMX_FLAG}.${name}=`));
  const isOn = (name: string) => String(/=true$/i.test(findFlag(name) ?? '=true'));
  const ownPortPattern = findFlag('port') ? undefined : /jmxremote\.(authenticate|ssl)=/;
  const replacedPattern = read('KAFKA_JMX_PORT')
    ? /jmxremote\.(authenticate|ssl|port|rmi\.port|local\.only)=|^-Djava\.rmi\.server\.hostname=/
    : ownPortPattern;
  return {
    assignments: [
      ['JMXAUTH', isOn('authenticate')],
      ['JMXSSL', isOn('ssl')],
      ['SERVER_JVMFLAGS', flags.filter((flag) => !replacedPattern?.test(flag)).join(' ') || undefined],
    ],
  };
}

/** The TLS properties that exist for both client and quorum connections, as in ssl.crl and ssl.quorum.crl. */
const TLS_PROPERTIES = [
  'clientAuth',
  'keyStore.location',
  'keyStore.password',
  'keyStore.type',
  'trustStore.location',
  'trustStore.password',
  'trustStore.type',
  'enabledProtocols',
  'context.supplier.class',
  'hostnameVerification',
  'crl',
  'handshakeDetectionTimeoutMillis',
];

/**
 * Describes the variables of Confluent's `cp-zookeeper` image. The source is the `zookeeper.properties.template` and
 * `configure` script of version 7.9, the last one with ZooKeeper. That image writes no zoo.cfg key for an unset
 * variable, so ZooKeeper's own defaults apply there, such as a tickTime of 3000 (ZooKeeperServer).
 */
export const confluent: ImageProfile = {
  id: 'confluent',
  displayName: 'Confluent image',
  rules: {
    ...createRulesForKeys('ZOOKEEPER_', [
      'clientPort',
      'tickTime',
      'globalOutstandingLimit',
      'preAllocSize',
      'snapCount',
      'traceFile',
      'maxClientCnxns',
      'clientPortAddress',
      'minSessionTimeout',
      'maxSessionTimeout',
      'autopurge.snapRetainCount',
      'autopurge.purgeInterval',
      'syncEnabled',
      'electionAlg',
      'initLimit',
      'leaderServes',
      'syncLimit',
      'cnxTimeout',
      'forceSync',
      'skipACL',
      'quorumListenOnAllIPs',
      'secureClientPort',
      'tcpKeepAlive',
      'X509AuthenticationProvider.superUser',
      'ssl.authProvider',
      'sslQuorum',
      'serverCnxnFactory',
      'authProvider.x509',
      'authProvider.sasl',
      'client.portUnification',
      'admin.enableServer',
      'admin.serverAddress',
      'admin.serverPort',
      'admin.idleTimeout',
      'admin.commandURL',
    ]),
    ...createRulesForKeys(
      'ZOOKEEPER_',
      TLS_PROPERTIES.flatMap((property) => [`ssl.${property}`, `ssl.quorum.${property}`]),
    ),
    ZOOKEEPER_FSYNC_WARNING_THRESHOLDMS: 'fsync.warningthresholdms',
    ZOOKEEPER_SSL_CIPHER_SUITES: 'ssl.ciphersuites',
    ZOOKEEPER_SSL_QUORUM_CIPHER_SUITES: 'ssl.quorum.ciphersuites',
    // Confluent's image misspells OCSP as OCPS in its variable names.
    ZOOKEEPER_SSL_OCPS: 'ssl.ocsp',
    ZOOKEEPER_SSL_QUORUM_OCPS: 'ssl.quorum.ocsp',
    ZOOKEEPER_SERVER_ID: 'ZK_MYID',
    ZOOKEEPER_SERVERS: createNumberedListRule('server'),
    ZOOKEEPER_GROUPS: createNumberedListRule('group'),
    ZOOKEEPER_WEIGHTS: createNumberedListRule('weight'),
    ZOOKEEPER_LOG4J_ROOT_LOGLEVEL: 'ZK_LOG_LEVEL',
    ZOOKEEPER_TOOLS_LOG4J_LOGLEVEL: {},
    // The JVM flags are in the order of kafka-run-class.sh.
    KAFKA_HEAP_OPTS: createJvmFlagsRule('ZK_HEAP_SIZE', /^-Xmx(\S+)$/, /^-Xm[xs]/),
    KAFKA_JVM_PERFORMANCE_OPTS: 'SERVER_JVMFLAGS',
    KAFKA_GC_LOG_OPTS: 'SERVER_JVMFLAGS',
    KAFKA_JMX_OPTS: translateJmxOptions,
    KAFKA_LOG4J_OPTS: (value) => ({
      assignments: [
        ['SERVER_JVMFLAGS', value.replaceAll(/-Dlog4j2?\.configuration\S*/g, '').trim() || undefined],
      ],
      behaviorChange: { problem: 'a Log4j configuration has no effect', remedy: 'use ZK_LOG_LEVEL instead' },
    }),
    // The flag -Dzookeeper.4lw.commands.whitelist is translated to the zoo.cfg key of the same name. As a JVM flag it
    // would have no effect, because the zoo.cfg that zk-entrypoint generates always sets that key.
    KAFKA_OPTS: createJvmFlagsRule('4lw.commands.whitelist', /^-Dzookeeper\.4lw\.commands\.whitelist=(.+)$/),
    // Kafka's kafka-run-class script consumes -name, -loggc and -daemon from EXTRA_ARGS, and passes the rest to the
    // JVM.
    EXTRA_ARGS: (value) => ({
      assignments: [
        [
          'SERVER_JVMFLAGS',
          value.replace(/^(\s*(-name\s+\S+|-loggc|-daemon)(?!\S))+/, '').trim() || undefined,
        ],
      ],
    }),
    KAFKA_JMX_PORT: 'JMXPORT',
    KAFKA_JMX_HOSTNAME: 'JMXHOSTNAME',
  },
  ignoredVariables: {
    ZOOKEEPER_LOG4J_LOGGERS: 'JVMFLAGS=-Dlogback.configurationFile=…',
    ZOOKEEPER_4LW_COMMANDS_WHITELIST: 'ZK_4LW_WHITELIST',
    // Confluent's image writes the next three variables to zoo.cfg, but ZooKeeper ignores them there
    // (QuorumPeerConfig).
    ZOOKEEPER_JUTE_MAX_BUFFER: 'JVMFLAGS=-Djute.maxbuffer=…',
    ZOOKEEPER_CLIENT_CNXN_SOCKET: '',
    ZOOKEEPER_SERVER_CNXN_SOCKET: '',
    ZOOKEEPER_DATA_DIR: 'ZK_DATA_DIR',
    ZOOKEEPER_LOG_DIR: 'ZK_DATA_LOG_DIR',
  },
};
