import { parseJavaProperties } from '../settings/types/extra-config.ts';
import {
  type Assignment,
  COMMONLY_MISTAKEN_VARIABLES,
  createBooleanRule,
  createRulesForKeys,
  type ImageProfile,
  isYes,
  type ReadVariable,
  type Translation,
  type TranslationInput,
  type TranslationRule,
} from './image-profile.ts';

const NETTY_FACTORY_ASSIGNMENT = [
  'serverCnxnFactory',
  'org.apache.zookeeper.server.NettyServerCnxnFactory',
] as const;
export const splitItems = (list = ''): string[] => list.split(/[\s,;]+/).filter((item) => item !== '');

/**
 * Translates Bitnami's ZOO_SERVERS into `server.N` entries. Each item has the form `host:2888:3888[:role][::id]`. If no
 * item has an id, the items are numbered from 1. If only some have an id, the others get the invalid key `server.?`, so
 * that the ZK_ENSEMBLE parser reports an error.
 */
function translateServers(list: string): Translation {
  const entries = splitItems(list).map((item) => /^(.+?)(?:::(\d{1,9}))?$/.exec(item) ?? []);
  const hasIds = entries.some(([, , id]) => id !== undefined);
  return {
    assignments: entries.map(([, text = '', id], index) => [
      `server.${id ?? (hasIds ? '?' : index + 1)}`,
      text,
    ]),
  };
}

/**
 * Creates the translation rule for an on/off variable such as ZOO_ENABLE_AUTH. It calls `translate` only if the
 * variable is on.
 */
const translateIfEnabled =
  (translate: (read: ReadVariable) => Translation): TranslationRule =>
  (value, read) =>
    isYes(value) ? translate(read) : {};

/**
 * Lists Bitnami's key store and trust store variables, each paired with its zoo.cfg key. For example,
 * `ZOO_TLS_QUORUM_KEYSTORE_FILE` is paired with ssl.quorum.keyStore.location.
 */
const listStoreVariables = (connectionType: 'CLIENT' | 'QUORUM', keyPrefix: string) =>
  ['keyStore', 'trustStore'].flatMap((store) =>
    Object.entries({ FILE: 'location', TYPE: 'type', PASSWORD: 'password' }).map(
      ([suffix, property]) =>
        [
          `ZOO_TLS_${connectionType}_${store.toUpperCase()}_${suffix}`,
          `${keyPrefix}.${store}.${property}`,
        ] as const,
    ),
  );
const CLIENT_STORE_VARIABLES = listStoreVariables('CLIENT', 'ssl');
const QUORUM_STORE_VARIABLES = listStoreVariables('QUORUM', 'ssl.quorum');

/**
 * Reads the variables `PREFIX_USERS` and `PREFIX_PASSWORDS`, and returns one `user:password` per line. As in Bitnami's
 * image, the first user gets the first password, and so on.
 */
function readUsers(prefix: string, read: ReadVariable): string {
  const passwords = splitItems(read(`${prefix}_PASSWORDS`));
  return splitItems(read(`${prefix}_USERS`))
    .map((name, index) => `${name}:${passwords[index] ?? ''}`)
    .join('\n');
}

/**
 * Bitnami variables that are accepted without a warning, but have no translation of their own. Most are read when a
 * related on/off variable is translated. For example, the translation of ZOO_TLS_CLIENT_ENABLE reads
 * ZOO_TLS_PORT_NUMBER. The rest are not needed in zk-entrypoint:
 * - ALLOW_*: `checkBitnamiAccess` compares them with who is admitted.
 * - ZOO_CLIENT_PASSWORD: the warning about ZOO_CLIENT_USER covers it.
 * - ZOO_HC_TIMEOUT: the kubelet enforces the probe timeout.
 */
const VARIABLES_WITHOUT_OWN_TRANSLATION = [
  'ALLOW_ANONYMOUS_LOGIN',
  'ALLOW_EMPTY_PASSWORD',
  'ZOO_CLIENT_PASSWORD',
  'ZOO_HC_TIMEOUT',
  'ZOO_ADMIN_SERVER_ADDRESS',
  'ZOO_ADMIN_SERVER_PORT_NUMBER',
  'ZOO_PROMETHEUS_METRICS_PORT_NUMBER',
  'ZOO_SERVER_USERS',
  'ZOO_SERVER_PASSWORDS',
  'ZOO_QUORUM_LEARNER_USER',
  'ZOO_QUORUM_LEARNER_PASSWORD',
  'ZOO_QUORUM_SERVER_USERS',
  'ZOO_QUORUM_SERVER_PASSWORDS',
  'ZOO_TLS_PORT_NUMBER',
  'ZOO_TLS_CLIENT_AUTH',
  'ZOO_TLS_QUORUM_CLIENT_AUTH',
];

/**
 * Describes the variables and paths of Bitnami's image and Helm chart. The source is `zookeeper-env.sh` and
 * `libzookeeper.sh` in version 3.9 of the image. ALLOW_ANONYMOUS_LOGIN and ALLOW_EMPTY_PASSWORD have no effect in
 * zk-entrypoint. They are listed only to detect the image, because most deployments set no other Bitnami variable.
 */
export const bitnami: ImageProfile = {
  id: 'bitnami',
  displayName: 'Bitnami image',
  writableDirs: { ZK_CONF_DIR: '/opt/bitnami/zookeeper/conf', ZK_LOG_DIR: '/opt/bitnami/zookeeper/logs' },
  prefix: 'ZOO_CFG_',
  rules: {
    ...createRulesForKeys('ZOO_', [
      'tickTime',
      'initLimit',
      'syncLimit',
      'preAllocSize',
      'dataLogDir',
      'maxCnxns',
      'maxClientCnxns',
      '4lw.commands.whitelist',
      'maxSessionTimeout',
      'peerType',
    ]),
    ZOO_SNAPCOUNT: 'snapCount',
    ZOO_PORT_NUMBER: 'clientPort',
    ZOO_AUTOPURGE_INTERVAL: 'autopurge.purgeInterval',
    ZOO_AUTOPURGE_RETAIN_COUNT: 'autopurge.snapRetainCount',
    ZOO_RECONFIG_ENABLED: createBooleanRule('reconfigEnabled'),
    ZOO_LISTEN_ALLIPS_ENABLED: createBooleanRule('quorumListenOnAllIPs'),
    ZOO_FIPS_MODE: createBooleanRule('fips-mode'),
    ZOO_LOG_LEVEL: 'ZK_LOG_LEVEL',
    // Bitnami's image reads a heap size without a unit as MiB, so 1024 means `-Xmx1024m`.
    ZOO_HEAP_SIZE: (value) => ({
      assignments: [['ZK_HEAP_SIZE', /^\d+$/.test(value) ? `${value}m` : value]],
    }),
    ZOO_ENABLE_ADMIN_SERVER: (value, read) => ({
      assignments: isYes(value)
        ? [
            ['admin.enableServer', 'true'],
            ['admin.serverAddress', read('ZOO_ADMIN_SERVER_ADDRESS') ?? '127.0.0.1'],
            ['admin.serverPort', read('ZOO_ADMIN_SERVER_PORT_NUMBER')],
          ]
        : [['admin.enableServer', 'false']],
    }),
    ZOO_SERVER_ID: 'ZK_MYID',
    ZOO_SERVERS: translateServers,
    // In Bitnami's image, this variable enables ZooKeeper's Prometheus provider. In zk-entrypoint, the supervisor
    // serves the same metrics on the same port.
    ZOO_ENABLE_PROMETHEUS_METRICS: translateIfEnabled((read) => ({
      assignments: [['ZK_METRICS_PORTS', read('ZOO_PROMETHEUS_METRICS_PORT_NUMBER') ?? '7000']],
    })),
    ZOO_TLS_CLIENT_ENABLE: translateIfEnabled((read) => ({
      assignments: [
        ['ssl.clientAuth', read('ZOO_TLS_CLIENT_AUTH') ?? 'need'],
        ['secureClientPort', read('ZOO_TLS_PORT_NUMBER') ?? '3181'],
        NETTY_FACTORY_ASSIGNMENT,
        ...CLIENT_STORE_VARIABLES.map(([name, key]) => [key, read(name)] as const),
      ],
    })),
    ZOO_TLS_QUORUM_ENABLE: translateIfEnabled((read) => ({
      assignments: [
        ['sslQuorum', 'true'],
        ['ssl.quorum.clientAuth', read('ZOO_TLS_QUORUM_CLIENT_AUTH') ?? 'need'],
        NETTY_FACTORY_ASSIGNMENT,
        ...QUORUM_STORE_VARIABLES.map(([name, key]) => [key, read(name)] as const),
      ],
    })),
    // In Bitnami's image, this variable enables SASL, but unauthenticated clients are still accepted. In zk-entrypoint,
    // it makes authentication mandatory, unless ZK_CLIENT_LOGIN says otherwise.
    ZOO_ENABLE_AUTH: translateIfEnabled((read) => ({
      assignments: [
        ['ZK_CLIENT_LOGIN', 'require'],
        ['ZK_CLIENT_USERS', readUsers('ZOO_SERVER', read)],
      ],
    })),
    ZOO_CLIENT_USER: (_, read) =>
      isYes(read('ZOO_ENABLE_AUTH'))
        ? {
            behaviorChange: {
              problem: 'zkCli.sh does not authenticate as this user, although it did in the Bitnami image',
              remedy:
                'pass it a JAAS file in CLIENT_JVMFLAGS (see "Use zkCli.sh in a pod with SASL" in docs/clients.md)',
            },
          }
        : {},
    // The users and the SASL mode are the same as in Bitnami's image, so that members that still run that image can
    // connect to this member during a rolling migration.
    ZOO_ENABLE_QUORUM_AUTH: translateIfEnabled((read) => ({
      assignments: [
        ['ZK_QUORUM_LOGIN', 'require'],
        ['ZK_QUORUM_USER', read('ZOO_QUORUM_LEARNER_USER') ?? ''],
        ['ZK_QUORUM_PASSWORD', read('ZOO_QUORUM_LEARNER_PASSWORD') ?? ''],
        ['ZK_QUORUM_USERS', readUsers('ZOO_QUORUM_SERVER', read)],
      ],
    })),
    ...Object.fromEntries([...CLIENT_STORE_VARIABLES, ...QUORUM_STORE_VARIABLES].map(([name]) => [name, {}])),
    ...Object.fromEntries(VARIABLES_WITHOUT_OWN_TRANSLATION.map((name) => [name, {}])),
  },
  ignoredVariables: {
    ZOO_DATA_DIR: 'ZK_DATA_DIR',
    ZOO_CONF_DIR: 'ZK_CONF_DIR',
    ZOO_LOG_DIR: 'ZK_LOG_DIR',
    ...COMMONLY_MISTAKEN_VARIABLES,
  },
};

export const SAMPLE_PATHS = ['conf', 'conf.default'].map(
  (name) => `/opt/bitnami/zookeeper/${name}/zoo_sample.cfg`,
);

/** Returns the keys that the user has added to the file from which Bitnami's image generates zoo.cfg. */
export function readSampleKeys(readText: TranslationInput['readText']): Assignment[] {
  const overwrittenKeys = ['dataDir', ...Object.values(bitnami.rules)];
  const [text = ''] = SAMPLE_PATHS.map(readText).flatMap((file) => (file.ok ? file.text : []));
  return parseJavaProperties(text).filter(([key]) => key !== '' && !overwrittenKeys.includes(key));
}
