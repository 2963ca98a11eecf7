import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import type { ResolveOptions } from '../../../../src/config/sources.ts';
import { findingCatalog } from '../../../../src/findings/catalog.ts';
import { formatFindingLine, hasErrors } from '../../../../src/findings/finding.ts';
import { checkComposeFile } from '../../../../src/manifest/compose/check-compose.ts';
import { createFakeMachine } from '../../../support/fake-machine.ts';
import { checkManifestDocuments } from '../../manifest/manifests.ts';

/** Environment variables, and files under the keys that start with a slash. */
type Container = Readonly<Record<string, string>>;

const HOSTS = ['a', 'b', 'c'];
const ADDRESSES = HOSTS.map((host) => `${host}:2888:3888`);
const LINES = ADDRESSES.map((address, index) => `server.${index + 1}=${address}`);
const OFFICIAL_LIST = LINES.map((line) => `${line};2181`).join(' ');
const numberVariables = (prefix: string) =>
  Object.fromEntries(ADDRESSES.map((address, index) => [`${prefix}${index + 1}`, address]));

/** Ways to write down the members a, b and c, including wrong ones. */
const SERVER_LISTS: readonly Container[] = [
  { ZOO_SERVERS: OFFICIAL_LIST },
  { ZOO_SERVERS: LINES.join('\r\n') },
  { ZOO_SERVERS: OFFICIAL_LIST.toUpperCase() },
  { ZOO_SERVERS: ADDRESSES.join(',') },
  { ZOO_SERVERS: ADDRESSES.map((address, index) => `${address}::${index + 1}`).join(' ') },
  { ZOO_SERVERS: HOSTS.join(',') },
  { ZOO_SERVERS_FILE: '/run/list', '/run/list': `\ufeff${OFFICIAL_LIST}\r\n` },
  { ZOO_SERVERS_FILE: '/run/utf16', '/run/utf16': [...OFFICIAL_LIST].join('\0') },
  { ZOOKEEPER_SERVERS: ADDRESSES.join(';') },
  { ZOOKEEPER_SERVERS_FILE: '/run/hosts', '/run/hosts': ADDRESSES.join(';') },
  { ZOO_CFG_EXTRA: LINES.join(' ') },
  { ZOO_CFG_EXTRA: 'dynamicConfigFile=/run/dynamic', '/run/dynamic': LINES.join('\n') },
  { ZOO_CFG_dynamicConfigFile: '/run/dynamic', '/run/dynamic': LINES.join('\n') },
  numberVariables('ZOO_CFG_server_'),
  numberVariables('ZOO_CFG_SERVER_'),
  numberVariables('ZOOKEEPER_SERVER_'),
  { zoo_servers: OFFICIAL_LIST },
  { 'ZOO_SERVERS ': OFFICIAL_LIST },
  { ZOO_SERVER: ADDRESSES.join(',') },
  { 'zk-ensemble': HOSTS.join(';') },
  { ZK_SERVERS: ADDRESSES.join(';') },
  { ZK_ENSEMBLE: LINES.join(';') },
  { ZK_EXTRA_CONFIG: LINES.join('\n') },
  { ZK_EXTRA_CONFIG: LINES.join('\n').toUpperCase() },
  { '/conf/zoo.cfg': LINES.join('\n') },
  { '/conf/zoo.cfg': LINES.join('\r\n').replaceAll('server', 'Server') },
  { '/opt/bitnami/zookeeper/conf/zoo.cfg': LINES.join('\n').replaceAll(':', '\\:') },
  {
    '/bitnami/zookeeper/conf/zoo.cfg': 'dynamicConfigFile=/run/dynamic',
    '/run/dynamic': LINES.join('\n'),
  },
];

/** Settings that may hide a server list, by selecting another image or by taking precedence. */
const DISTRACTIONS: readonly Container[] = [
  { ZOOKEEPER_CLIENT_PORT: '2181' },
  { ZOOKEEPER_TICK_TIME: '3000' },
  { ZOOKEEPER_SERVER_ID: '1' },
  { ZOOKEEPER_SERVERS: 'a:2888:3888' },
  { KAFKA_OPTS: '-Xss1m' },
  { ALLOW_ANONYMOUS_LOGIN: 'yes' },
  { ZOO_SERVER_ID: '1' },
  { ZOO_PORT_NUMBER: '2181' },
  { ZOO_MY_ID: '1' },
  { ZOO_TICK_TIME: '2500' },
  { ZOO_STANDALONE_ENABLED: 'false' },
  { ZOO_SERVERS: 'server.1=a:2888:3888' },
  { ZK_MYID: '1' },
  { ZK_REPLICAS: '1' },
  { ZK_ENSEMBLE: 'a' },
  { ZK_MEMBERSHIP: 'dynamic' },
  { '/conf/zoo.cfg': 'tickTime=2000' },
  { ZK_IGNORE_FINDINGS: 'ZK-DIALECT-013' },
  {
    ZK_IGNORE_FINDINGS: Object.entries(findingCatalog)
      .flatMap(([code, { severity }]) => (severity === 'error' ? [] : code))
      .join(','),
  },
];

const DATA_DIRS = ['/data', '/bitnami/zookeeper/data', '/var/lib/zookeeper/data'];

function splitContainer(container: Container) {
  const entries = Object.entries(container);
  return {
    variables: Object.fromEntries(entries.filter(([name]) => !name.startsWith('/'))),
    files: Object.fromEntries(entries.filter(([name]) => name.startsWith('/'))),
  };
}

function resolveContainer(container: Container, volume?: string, from?: ResolveOptions['from']) {
  const machine = createFakeMachine({ ...splitContainer(container), hostName: 'a', release: '3.9.6' });
  const otherImageDirectoryInspector = {
    isMounted: (path: string) => path === volume,
    findData: (path: string) => (path === volume ? 'empty' : 'absent'),
  } as const;
  return resolveConfig(
    { ...machine, otherImageDirectoryInspector },
    { versionAssumption: { kind: 'nothing' }, from },
  );
}

/** Checks the container as a Compose service and as a pod. */
async function checkManifests(container: Container, volume: string) {
  const { variables, files } = splitContainer(container);
  const paths = Object.keys(files);
  const image = 'zk-entrypoint:3.9';
  const volumes = [`data:${volume}`, ...paths.map((path) => `.${path}:${path}`)];
  const read = (path: string) => {
    const text = files[path.slice(1)];
    return text === undefined
      ? ({ ok: false, problem: 'does not exist' } as const)
      : ({ ok: true, text } as const);
  };
  const document = { services: { a: { image, hostname: 'a', environment: variables, volumes } } };
  const volumeMounts = [
    { name: 'data', mountPath: volume },
    ...paths.map((mountPath, index) => ({ name: 'files', mountPath, subPath: `file${index}` })),
  ];
  const env = Object.entries(variables).map(([name, value]) => ({ name, value }));
  const spec = {
    containers: [{ name: 'zk', image, env, volumeMounts }],
    volumes: [
      { name: 'data', persistentVolumeClaim: { claimName: 'data' } },
      { name: 'files', configMap: { name: 'files' } },
    ],
  };
  const data = Object.fromEntries(Object.values(files).map((text, index) => [`file${index}`, text]));
  return [
    ...(await checkComposeFile({ name: '-', document, read }, { kind: 'newest' })),
    ...(await checkManifestDocuments([
      { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' }, spec },
      { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'files' }, data },
    ])),
  ];
}

const containerWithList = fc
  .tuple(
    fc.shuffledSubarray([...DISTRACTIONS], { maxLength: 4 }),
    fc.shuffledSubarray([...SERVER_LISTS], { minLength: 1, maxLength: 2 }),
  )
  .map((parts): Container => Object.assign({}, ...parts.flat()));

describe('a server list is used, or the start is refused', () => {
  it('no mix of variables, files, volume and --from starts a server on its own', async () => {
    const volume = fc.constantFrom(undefined, ...DATA_DIRS);
    const from = fc.constantFrom(undefined, undefined, 'bitnami', 'docker-library', 'confluent');
    let startedCount = 0;
    await fc.assert(
      fc.property(containerWithList, volume, from, async (container, volume, from) => {
        const { config, findings } = await resolveContainer(container, volume, from);
        if (config === undefined) return void expect(hasErrors(findings)).toBe(true);
        startedCount++;
        expect(config.ensemble.members).toHaveLength(3);
      }),
      { numRuns: 1_000 },
    );
    expect(startedCount).toBeGreaterThan(50);
  });

  it('check --manifest reports an error for each such mix that the start refuses', async () => {
    await fc.assert(
      fc.property(containerWithList, fc.constantFrom(...DATA_DIRS), async (container, volume) => {
        const { config } = await resolveContainer(container, volume);
        fc.pre(config === undefined);
        const results = await checkManifests(container, volume);
        expect(results.map(({ findings }) => hasErrors(findings))).toEqual([true, true]);
      }),
      { numRuns: 150 },
    );
  });

  it.each<Container>([
    { ZOOKEEPER_CLIENT_PORT: '2181', ZOO_SERVERS: OFFICIAL_LIST },
    { ZOOKEEPER_TICK_TIME: '2000', ALLOW_ANONYMOUS_LOGIN: 'yes', ZOO_SERVERS: ADDRESSES.join(',') },
    { ZOOKEEPER_CLIENT_PORT: '2181', ZOO_SERVERS_FILE: '/run/list', '/run/list': OFFICIAL_LIST },
  ])('a stray Confluent variable does not hide ZOO_SERVERS (%j)', async (container) => {
    const { config, findings } = await resolveContainer(container, '/data');
    expect(config?.ensemble.members.map(({ host }) => host)).toEqual(HOSTS);
    expect(findings.map(formatFindingLine).join('\n')).toMatch(/ZK-DIALECT-005 ZOOKEEPER_/);
  });

  it.each<Container>([
    { ALLOW_ANONYMOUS_LOGIN: 'yes', ZOO_SERVERS: OFFICIAL_LIST },
    { ALLOW_EMPTY_PASSWORD: 'yes', ZOO_SERVERS: OFFICIAL_LIST, ZOO_TICK_TIME: '2000' },
    { ALLOW_ANONYMOUS_LOGIN: 'yes', ZOO_SERVERS_FILE: '/run/list', '/run/list': OFFICIAL_LIST },
  ])('a stray Bitnami variable does not change how the official list is read (%j)', async (container) => {
    const { config } = await resolveContainer(container, '/data');
    expect(config?.ensemble.members.map(({ host }) => host)).toEqual(HOSTS);
  });

  it.each<[Container, string]>([
    [
      { ZK_REPLICAS: '1', ZOO_SERVERS: OFFICIAL_LIST },
      'ZOO_SERVERS: it describes an ensemble of 3 members, but ZK_REPLICAS has only 1, so this server would run on its own with separate data; to run an ensemble, list its members in ZK_ENSEMBLE instead of setting ZK_REPLICAS, or to run a single server, remove ZOO_SERVERS',
    ],
    [
      { ZOO_MY_ID: '1', ...numberVariables('ZOO_SERVER_') },
      'ZOO_SERVER_1: it describes an ensemble of 3 members, but is not read as the server list, so this server would run on its own with separate data; to run an ensemble, list its members in ZK_ENSEMBLE, or to run a single server, remove ZOO_SERVER_1, ZOO_SERVER_2, ZOO_SERVER_3',
    ],
  ])('the error names the unused list and both ways out (%j)', async (container, message) => {
    const { findings } = await resolveContainer(container);
    expect(findings.map(formatFindingLine)).toContain(`error ZK-DIALECT-013 ${message}`);
  });

  it.each<Container>([
    { ZOOKEEPER_CLIENT_PORT: '2181', ZOO_SERVERS_FILE: '/run/missing' },
    { ZOO_MY_ID: '1', zoo_servers_file: '/run/missing' },
    { ZOO_SERVERS: 'server.1=a:2888:3888', '/etc/kafka/zookeeper.properties': LINES.join('\n') },
    { ZOO_TICK_TIME: '2000', SERVERS: ADDRESSES.join(',') },
    { ZOO_TICK_TIME: '2000', SERVER_COUNT: '3' },
    { ZOO_TICK_TIME: '2000', zk_replicas: '3' },
  ])(
    'an unreadable list, a member count, or a list meant for another program also prevents a standalone start (%j)',
    async (container) => {
      expect((await resolveContainer(container)).config).toBeUndefined();
    },
  );
});

describe('settings that cannot split an ensemble keep their meaning', () => {
  it.each<[Container, number, number]>([
    [{ ZOOKEEPER_CLIENT_PORT: '2182', ZOO_SERVERS: 'server.1=a:2888:3888;2181' }, 1, 2182],
    [{ ZOOKEEPER_CLIENT_PORT: '2182', ZOO_SERVERS: OFFICIAL_LIST, ZK_ENSEMBLE: LINES.join(';') }, 3, 2182],
    [
      { ZOOKEEPER_CLIENT_PORT: '2182', ZOO_SERVERS: OFFICIAL_LIST, ZOOKEEPER_SERVERS: ADDRESSES.join(';') },
      3,
      2182,
    ],
    [
      {
        ZOOKEEPER_CLIENT_PORT: '2181',
        ZOO_SERVERS: OFFICIAL_LIST,
        '/conf/zoo.cfg': `clientPort=2183\n${LINES.join('\n')}`,
      },
      3,
      2183,
    ],
    [{ ZOO_MY_ID: '1', ZOO_SERVERS: 'server.1=a:2888:3888:participant;0.0.0.0:2184' }, 1, 2184],
    [
      { ZOO_MY_ID: '1', ZOO_SERVERS: 'server.1=a:2888:3888', ZOO_CFG_EXTRA: 'snapCount=7 maxCnxns=9' },
      1,
      2181,
    ],
    [{ ZOO_MY_ID: '1', DNS: '2001:4860:4860::8888,2001:4860:4860::8844' }, 1, 2181],
    [{ ZOO_MY_ID: '1', ZK1_PORT: '127.0.0.1:2181:2181', ZK2_PORT: '127.0.0.1:2182:2181' }, 1, 2181],
    [{ ZOO_MY_ID: '1', '/conf/zoo.cfg': ['clientPort=2181', ...LINES].join('\n#') }, 1, 2181],
    [
      { ZK_ZOO_CFG: '/conf/one.cfg', '/conf/one.cfg': 'clientPort=2181', '/conf/zoo.cfg': LINES.join('\n') },
      1,
      2181,
    ],
    [{ ZK_REPLICAS: '1', ZK_EXTRA_CONFIG: ['snapCount=7', ...LINES].join('\n# ') }, 1, 2181],
    [{ ZK_REPLICAS: '1', ZOOKEEPER_SERVERS: 'a:2181,b:2181,c:2181' }, 1, 2181],
    [{ ZK_REPLICAS: '1', ZOO_SERVERS_FILE: '/run/missing' }, 1, 2181],
    [{ ZK_REPLICAS: '1', OLD_SERVERS: ADDRESSES.join(','), SERVER_COUNT: '3' }, 1, 2181],
    [{ ZK_REPLICAS: '1', '/opt/zookeeper/conf/zoo.cfg': LINES.join('\n') }, 1, 2181],
  ])('%j starts with %i members on port %i', async (container, memberCount, clientPort) => {
    const { config, findings } = await resolveContainer(container);
    expect(findings.filter(({ severity }) => severity === 'error')).toEqual([]);
    expect([config?.ensemble.members.length, config?.settings.clientPort]).toEqual([memberCount, clientPort]);
  });
});
