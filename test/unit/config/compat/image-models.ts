/**
 * A function that imitates the startup script of a third-party ZooKeeper image. It takes environment variables
 * and returns the zoo.cfg entries that the script would generate.
 */
export type ZooCfgModel = (env: Readonly<Record<string, string>>) => ReadonlyMap<string, string>;

const isYes = (text: string | undefined) => /^(1|yes|true)$/i.test(text ?? '');
const toBooleanText = (text: string | undefined) => String(isYes(text));

/**
 * Imitates how Bitnami's image generates zoo.cfg: zookeeper_generate_conf in libzookeeper.sh (3.9) and the
 * functions that it calls.
 */
export const bitnamiRules: ZooCfgModel = (env) => {
  const get = (name: string, fallback = '') => env[name] || fallback;
  const keys = new Map<string, string>([
    ['tickTime', get('ZOO_TICK_TIME', '2000')],
    ['initLimit', get('ZOO_INIT_LIMIT', '10')],
    ['syncLimit', get('ZOO_SYNC_LIMIT', '5')],
    ['preAllocSize', get('ZOO_PRE_ALLOC_SIZE', '65536')],
    ['snapCount', get('ZOO_SNAPCOUNT', '100000')],
    ['dataDir', '/bitnami/zookeeper/data'],
    ['dataLogDir', get('ZOO_DATA_LOG_DIR', '/bitnami/zookeeper/data')],
    ['clientPort', get('ZOO_PORT_NUMBER', '2181')],
    ['maxCnxns', get('ZOO_MAX_CNXNS', '0')],
    ['maxClientCnxns', get('ZOO_MAX_CLIENT_CNXNS', '60')],
    ['reconfigEnabled', toBooleanText(env['ZOO_RECONFIG_ENABLED'])],
    ['quorumListenOnAllIPs', toBooleanText(env['ZOO_LISTEN_ALLIPS_ENABLED'])],
    ['autopurge.purgeInterval', get('ZOO_AUTOPURGE_INTERVAL', '0')],
    ['autopurge.snapRetainCount', get('ZOO_AUTOPURGE_RETAIN_COUNT', '3')],
    ['4lw.commands.whitelist', get('ZOO_4LW_COMMANDS_WHITELIST', 'srvr, mntr')],
    ['maxSessionTimeout', get('ZOO_MAX_SESSION_TIMEOUT', '40000')],
    ['admin.enableServer', toBooleanText(env['ZOO_ENABLE_ADMIN_SERVER'])],
  ]);
  if (isYes(env['ZOO_ENABLE_ADMIN_SERVER'])) {
    keys.set('admin.serverPort', get('ZOO_ADMIN_SERVER_PORT_NUMBER', '8080'));
    keys.set('admin.serverAddress', get('ZOO_ADMIN_SERVER_ADDRESS', '127.0.0.1'));
  }
  const servers = get('ZOO_SERVERS').replaceAll(/[;, ]/g, ' ').split(' ').filter(Boolean);
  if (servers.length > 1)
    servers.forEach((server, index) => {
      const [address = '', id = String(index + 1)] = get('ZOO_SERVERS').includes('::')
        ? server.split('::')
        : [server];
      keys.set(`server.${id}`, address);
    });
  if (isYes(env['ZOO_TLS_CLIENT_ENABLE'])) {
    keys.set('ssl.clientAuth', get('ZOO_TLS_CLIENT_AUTH', 'need'));
    keys.set('secureClientPort', get('ZOO_TLS_PORT_NUMBER', '3181'));
    addStoreKeys(keys, { env, side: 'CLIENT', keyPrefix: 'ssl' });
  }
  if (isYes(env['ZOO_TLS_QUORUM_ENABLE'])) {
    keys.set('sslQuorum', 'true');
    keys.set('ssl.quorum.clientAuth', get('ZOO_TLS_QUORUM_CLIENT_AUTH', 'need'));
    addStoreKeys(keys, { env, side: 'QUORUM', keyPrefix: 'ssl.quorum' });
  }
  for (const [name, value] of Object.entries(env))
    if (name.startsWith('ZOO_CFG_')) keys.set(name.slice('ZOO_CFG_'.length).replaceAll('_', '.'), value);
  if (isYes(env['ZOO_ENABLE_PROMETHEUS_METRICS'])) {
    const provider = 'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider';
    keys.set('metricsProvider.className', provider);
    keys.set('metricsProvider.httpPort', get('ZOO_PROMETHEUS_METRICS_PORT_NUMBER', '7000'));
    keys.set('metricsProvider.exportJvmInfo', 'true');
  }
  if (get('ZOO_PEER_TYPE')) keys.set('peerType', get('ZOO_PEER_TYPE'));
  return keys;
};

function addStoreKeys(
  keys: Map<string, string>,
  { env, side, keyPrefix }: { env: Readonly<Record<string, string>>; side: string; keyPrefix: string },
): void {
  keys.set('serverCnxnFactory', 'org.apache.zookeeper.server.NettyServerCnxnFactory');
  for (const [name, store] of [
    ['KEYSTORE', 'keyStore'],
    ['TRUSTSTORE', 'trustStore'],
  ])
    for (const [suffix, property] of [
      ['FILE', 'location'],
      ['TYPE', 'type'],
      ['PASSWORD', 'password'],
    ]) {
      const value = env[`ZOO_TLS_${side}_${name}_${suffix}`];
      if (value) keys.set(`${keyPrefix}.${store}.${property}`, value);
    }
}

/**
 * Imitates how the official zookeeper image generates zoo.cfg: docker-entrypoint.sh (3.9.4) with the defaults
 * from the Dockerfile. A generated line without `=` or `:` is ignored.
 */
export const dockerLibraryRules: ZooCfgModel = (env) => {
  const get = (name: string, fallback: string) => env[name] || fallback;
  const lines = [
    `dataDir=${get('ZOO_DATA_DIR', '/data')}`,
    `dataLogDir=${get('ZOO_DATA_LOG_DIR', '/datalog')}`,
    `tickTime=${get('ZOO_TICK_TIME', '2000')}`,
    `initLimit=${get('ZOO_INIT_LIMIT', '5')}`,
    `syncLimit=${get('ZOO_SYNC_LIMIT', '2')}`,
    `autopurge.snapRetainCount=${get('ZOO_AUTOPURGE_SNAPRETAINCOUNT', '3')}`,
    `autopurge.purgeInterval=${get('ZOO_AUTOPURGE_PURGEINTERVAL', '0')}`,
    `maxClientCnxns=${get('ZOO_MAX_CLIENT_CNXNS', '60')}`,
    `standaloneEnabled=${get('ZOO_STANDALONE_ENABLED', 'true')}`,
    `admin.enableServer=${get('ZOO_ADMINSERVER_ENABLED', 'true')}`,
    ...get('ZOO_SERVERS', 'server.1=localhost:2888:3888;2181').split(/\s+/),
    ...(env['ZOO_4LW_COMMANDS_WHITELIST']
      ? [`4lw.commands.whitelist=${env['ZOO_4LW_COMMANDS_WHITELIST']}`]
      : []),
    ...get('ZOO_CFG_EXTRA', '').split(/\s+/),
  ];
  const keys = new Map<string, string>();
  const myid = get('ZOO_MY_ID', '1');
  for (const line of lines) {
    const [, key, value = ''] = /^([^=:]+)[=:](.*)$/.exec(line) ?? [];
    if (key === undefined) continue;
    const [address = '', client] = key.startsWith('server.') ? value.split(';') : [value];
    keys.set(key, address);
    if (client !== undefined && key === `server.${myid}`)
      keys.set('clientPort', client.split(':').at(-1) as string);
  }
  return keys;
};

/**
 * Imitates how Confluent's image generates its configuration: zookeeper.properties.template and the
 * `configure` script.
 */
export const confluentRules: ZooCfgModel = (env) => {
  const keys = new Map<string, string>([
    ['dataDir', '/var/lib/zookeeper/data'],
    ['dataLogDir', '/var/lib/zookeeper/log'],
  ]);
  for (const [name, value] of Object.entries(env)) {
    const key = CONFLUENT_KEYS[name];
    if (key !== undefined) keys.set(key, value);
  }
  const addNumberedKeys = (name: string, keyPrefix: string) =>
    (env[name] ? (env[name] as string).split(';') : []).forEach((text, index) => {
      keys.set(`${keyPrefix}.${index + 1}`, text);
    });
  if (env['ZOOKEEPER_SERVERS']) {
    if (!keys.has('initLimit')) keys.set('initLimit', '10');
    if (!keys.has('syncLimit')) keys.set('syncLimit', '5');
  }
  addNumberedKeys('ZOOKEEPER_SERVERS', 'server');
  addNumberedKeys('ZOOKEEPER_GROUPS', 'group');
  addNumberedKeys('ZOOKEEPER_WEIGHTS', 'weight');
  return keys;
};

/**
 * Maps the suffixes of Confluent's TLS variables to the suffixes of their zoo.cfg keys. Each has a client and a
 * quorum variant: `ZOOKEEPER_SSL_CRL` sets ssl.crl, and `ZOOKEEPER_SSL_QUORUM_CRL` sets ssl.quorum.crl.
 */
const TLS_PROPERTIES = {
  CLIENT_AUTH: 'clientAuth',
  KEYSTORE_LOCATION: 'keyStore.location',
  KEYSTORE_PASSWORD: 'keyStore.password',
  KEYSTORE_TYPE: 'keyStore.type',
  TRUSTSTORE_LOCATION: 'trustStore.location',
  TRUSTSTORE_PASSWORD: 'trustStore.password',
  TRUSTSTORE_TYPE: 'trustStore.type',
  ENABLED_PROTOCOLS: 'enabledProtocols',
  CONTEXT_SUPPLIER_CLASS: 'context.supplier.class',
  CIPHER_SUITES: 'ciphersuites',
  HOSTNAME_VERIFICATION: 'hostnameVerification',
  CRL: 'crl',
  // Confluent's image misspells OCSP as OCPS in the variable name.
  OCPS: 'ocsp',
  HANDSHAKE_DETECTION_TIMEOUT_MILLIS: 'handshakeDetectionTimeoutMillis',
};

/**
 * The zoo.cfg keys whose Confluent variable follows the regular naming pattern: `ZOOKEEPER_CLIENT_PORT` sets
 * clientPort.
 */
const REGULAR_KEYS = [
  'clientPort',
  'clientPortAddress',
  'secureClientPort',
  'serverCnxnFactory',
  'tickTime',
  'initLimit',
  'syncLimit',
  'cnxTimeout',
  'minSessionTimeout',
  'maxSessionTimeout',
  'maxClientCnxns',
  'globalOutstandingLimit',
  'preAllocSize',
  'snapCount',
  'traceFile',
  'forceSync',
  'syncEnabled',
  'leaderServes',
  'electionAlg',
];

/**
 * Maps the variables of Confluent's image to the zoo.cfg keys that they set. Keys that ZooKeeper ignores are
 * left out.
 */
export const CONFLUENT_KEYS: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    REGULAR_KEYS.map((key) => [`ZOOKEEPER_${key.replaceAll(/[A-Z]/g, '_$&').toUpperCase()}`, key]),
  ),
  ZOOKEEPER_CLIENT_PORT_UNIFICATION: 'client.portUnification',
  ZOOKEEPER_AUTOPURGE_SNAP_RETAIN_COUNT: 'autopurge.snapRetainCount',
  ZOOKEEPER_AUTOPURGE_PURGE_INTERVAL: 'autopurge.purgeInterval',
  ZOOKEEPER_FSYNC_WARNING_THRESHOLDMS: 'fsync.warningthresholdms',
  ZOOKEEPER_SKIP_ACL: 'skipACL',
  ZOOKEEPER_QUORUM_LISTEN_ON_ALL_IPS: 'quorumListenOnAllIPs',
  ZOOKEEPER_ADMIN_ENABLE_SERVER: 'admin.enableServer',
  ZOOKEEPER_ADMIN_SERVER_ADDRESS: 'admin.serverAddress',
  ZOOKEEPER_ADMIN_SERVER_PORT: 'admin.serverPort',
  ZOOKEEPER_ADMIN_IDLE_TIMEOUT: 'admin.idleTimeout',
  ZOOKEEPER_ADMIN_COMMAND_URL: 'admin.commandURL',
  ZOOKEEPER_X509_AUTHENTICATION_PROVIDER_SUPER_USER: 'X509AuthenticationProvider.superUser',
  ZOOKEEPER_AUTH_PROVIDER_X509: 'authProvider.x509',
  ZOOKEEPER_AUTH_PROVIDER_SASL: 'authProvider.sasl',
  ZOOKEEPER_SSL_AUTH_PROVIDER: 'ssl.authProvider',
  ZOOKEEPER_SSL_QUORUM: 'sslQuorum',
  ...Object.fromEntries(
    Object.entries(TLS_PROPERTIES).flatMap(([name, key]) => [
      [`ZOOKEEPER_SSL_${name}`, `ssl.${key}`],
      [`ZOOKEEPER_SSL_QUORUM_${name}`, `ssl.quorum.${key}`],
    ]),
  ),
};
