import * as fc from 'fast-check';
import { bitnamiRules, CONFLUENT_KEYS, dockerLibraryRules, type ZooCfgModel } from './image-models.ts';

type Environment = Readonly<Record<string, string>>;
type Image = 'bitnami' | 'docker-library' | 'confluent';

const integerBetween = (min: number, max: number) => fc.integer({ min, max }).map(String);
const oneOf = (...texts: readonly string[]) => fc.constantFrom(...texts);

/**
 * Generators of realistic variable values. Each key is a regular expression that matches the end of a
 * variable name.
 */
const VALUES_BY_SUFFIX: Readonly<Record<string, fc.Arbitrary<string>>> = {
  TICK_TIME: integerBetween(1_000, 3_000),
  INIT_LIMIT: integerBetween(5, 50),
  SYNC_LIMIT: integerBetween(2, 20),
  MIN_SESSION_TIMEOUT: integerBetween(2_000, 9_000),
  MAX_SESSION_TIMEOUT: integerBetween(60_000, 90_000),
  'CNXNS|OutstandingLimit': integerBetween(1, 5_000),
  'PRE_ALLOC_SIZE|SNAP_?COUNT': integerBetween(1_000, 200_000),
  'RETAIN_?COUNT': integerBetween(3, 20),
  'PURGE_?INTERVAL': integerBetween(0, 48),
  'PORT(_NUMBER)?': integerBetween(20_000, 30_000),
  SERVER_ADDRESS: oneOf('0.0.0.0', '127.0.0.1'),
  WHITELIST: oneOf('srvr', 'srvr, mntr', 'ruok,stat', '*'),
  DATA_DIR: oneOf('/srv/data'),
  LOG_DIR: oneOf('/srv/log'),
  STORE_FILE: oneOf('/certs/store.jks'),
  STORE_PASSWORD: oneOf('of-store'),
  STORE_TYPE: oneOf('JKS'),
  CLIENT_AUTH: oneOf('none', 'want', 'need'),
  leaderServes: oneOf('yes', 'no'),
  CFG_EXTRA: oneOf('snapCount=5000 quorumListenOnAllIPs=true', 'tickTime=2500'),
};

/**
 * Returns the names of the variables that a third-party image reads, by running the model of its startup script.
 * The variables for the server id, server list and peer type are left out.
 */
function recordVariableNames(rules: ZooCfgModel): string[] {
  const names = new Set<string>();
  const get = (_: object, name: string) => names.add(name) && 'yes';
  rules(new Proxy({}, { get }));
  return [...names].filter((name) => !/SERVERS$|MY_ID$|PEER_TYPE$/.test(name));
}

/**
 * Lists, for each third-party ZooKeeper image, the environment variables that its startup script turns into
 * zoo.cfg entries.
 */
export const imageVariables: Readonly<Record<Image, readonly string[]>> = {
  bitnami: [...recordVariableNames(bitnamiRules), 'ZOO_CFG_globalOutstandingLimit', 'ZOO_CFG_leaderServes'],
  'docker-library': recordVariableNames(dockerLibraryRules),
  confluent: Object.keys(CONFLUENT_KEYS),
};

/**
 * Returns a generator of values for a variable. Bitnami's scripts accept more spellings of a boolean than
 * ZooKeeper does.
 */
function arbitraryValue(image: Image, name: string): fc.Arbitrary<string> {
  const [, value] =
    Object.entries(VALUES_BY_SUFFIX).find(([suffix]) => new RegExp(`(${suffix})$`).test(name)) ?? [];
  return value ?? oneOf('true', 'false', ...(image === 'bitnami' ? ['yes', 'no', '1', '0', 'YES'] : []));
}

const listThreeServers = (entry: (id: number) => string, separator: string) =>
  [1, 2, 3].map(entry).join(separator);

/**
 * Minimal environments for each third-party image. The first is a standalone server, and the others have
 * three members.
 */
const BASE_ENVIRONMENTS: Readonly<Record<Image, readonly Environment[]>> = {
  bitnami: [
    { ALLOW_ANONYMOUS_LOGIN: 'yes' },
    { ZOO_SERVER_ID: '2', ZOO_SERVERS: listThreeServers((id) => `zoo${id}:2888:3888`, ',') },
    { ZOO_SERVER_ID: '12', ZOO_SERVERS: listThreeServers((id) => `zoo${id}:2888:3888::1${id}`, ' ') },
  ],
  'docker-library': [
    { ZOO_MY_ID: '1' },
    {
      ZOO_MY_ID: '2',
      ZOO_SERVERS: listThreeServers((id) => `server.${id}=zoo${id}:2888:3888;218${id}`, ' '),
    },
  ],
  confluent: [
    { ZOOKEEPER_CLIENT_PORT: '2181' },
    {
      ZOOKEEPER_CLIENT_PORT: '2181',
      ZOOKEEPER_SERVER_ID: '3',
      ZOOKEEPER_SERVERS: listThreeServers((id) => `zk-${id}:2888:3888`, ';'),
      ZOOKEEPER_GROUPS: '1:2:3',
      ZOOKEEPER_WEIGHTS: '1;1;1',
    },
  ],
};

/**
 * Generates test environments for a third-party image: a minimal environment plus a random subset of the
 * image's variables.
 */
export function arbitraryEnvironment(image: Image): fc.Arbitrary<Environment> {
  const extras = fc.record(
    Object.fromEntries(imageVariables[image].map((name) => [name, arbitraryValue(image, name)])),
    {
      requiredKeys: [],
    },
  );
  const bases = fc.constantFrom(...BASE_ENVIRONMENTS[image]);
  return fc.tuple(bases, extras).map(([base, extra]) => ({ ...base, ...extra }) as Environment);
}
