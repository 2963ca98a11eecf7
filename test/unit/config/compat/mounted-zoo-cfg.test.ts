import { describe, expect, it } from 'vitest';
import { explainSettings } from '../../../../src/config/render/masked-plan.ts';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import { createFakeMachine, type MachineDescription } from '../../../support/fake-machine.ts';

const SERVERS = [0, 1, 2].map((n) => `server.${n}=zk-${n}.zk-headless.default.svc.cluster.local:2888:3888`);
const ZERO_BASED_CONFIG = [
  'tickTime=3000',
  'dataDir=/data',
  'clientPort=2182',
  'quorumListenOnAllIPs=true',
  ...SERVERS,
];

function resolveFor(description: MachineDescription) {
  return resolveConfig(createFakeMachine({ release: '3.9.4', hostName: 'zk-0', ...description }), {
    versionAssumption: { kind: 'nothing' },
  });
}

type Prepared = Awaited<ReturnType<typeof resolveFor>>;

function getRenderedLines({ config }: Prepared): string[] {
  return (config?.plan.files.find(({ path }) => path.endsWith('/zoo.cfg'))?.content ?? '').split('\n');
}

const listFindings = ({ findings }: Prepared) => findings.map(({ code, subject }) => `${code} ${subject}`);

describe('reusing a zoo.cfg that was mounted for another ZooKeeper image', () => {
  it.each(['/conf/zoo.cfg', '/opt/bitnami/zookeeper/conf/zoo.cfg'])(
    'a zoo.cfg mounted at %s is read and is not overwritten',
    async (path) => {
      const files = { [path]: ZERO_BASED_CONFIG.join('\n') };
      const prepared = await resolveFor({ files, variables: { ZOO_MY_ID: '0' } });
      expect(getRenderedLines(prepared)).toEqual(
        expect.arrayContaining(['tickTime=3000', 'clientPort=2182', 'quorumListenOnAllIPs=true', ...SERVERS]),
      );
      expect(prepared.config?.ensemble.myid).toBe(0);
      // Without dataLogDir the transaction logs are in the same directory as the snapshots.
      expect(prepared.settings).toMatchObject({ dataDir: '/data', dataLogDir: '/data' });
      expect(prepared.config?.plan.files.map((file) => file.path)).not.toContain(path);
    },
  );

  it('a zoo.cfg in ZOO_CONF_DIR takes precedence over /conf/zoo.cfg', async () => {
    const files = { '/etc/zk/zoo.cfg': 'tickTime=4000', '/conf/zoo.cfg': 'tickTime=5000' };
    const { settings } = await resolveFor({
      files,
      variables: { ZOO_MY_ID: '1', ZOO_CONF_DIR: '/etc/zk' },
    });
    expect(settings.tickTimeMs).toBe(4_000);
  });

  it('a zoo.cfg in ZK_CONF_DIR is not read as input, because zk-entrypoint writes its own files there', async () => {
    const files = { '/conf/zoo.cfg': 'tickTime=5000' };
    const { settings } = await resolveFor({
      files,
      variables: { ZK_REPLICAS: '1', ZK_CONF_DIR: '/conf' },
    });
    expect(settings.tickTimeMs).toBe(2_000);
  });

  it('a zoo.cfg that zk-entrypoint itself generated earlier is not read as input', async () => {
    const first = await resolveFor({ variables: { ZK_REPLICAS: '1', ZK_TICK_TIME: '3000' } });
    const files = { '/opt/bitnami/zookeeper/conf/zoo.cfg': getRenderedLines(first).join('\n') };
    expect(files['/opt/bitnami/zookeeper/conf/zoo.cfg']).toContain('tickTime=3000');
    const { settings } = await resolveFor({ files, variables: { ALLOW_ANONYMOUS_LOGIN: 'yes' } });
    expect(settings.tickTimeMs).toBe(2_000);
  });

  it('a mounted zoo.cfg overrides the ZOO_* variables, and each overridden variable causes a warning', async () => {
    const files = { '/conf/zoo.cfg': ZERO_BASED_CONFIG.join('\n') };
    const variables = { ZOO_MY_ID: '0', ZOO_TICK_TIME: '2500', ZOO_SERVERS: 'server.1=a:1:2;2181' };
    const prepared = await resolveFor({ files, variables });
    expect(prepared.settings.tickTimeMs).toBe(3_000);
    expect(listFindings(prepared)).toEqual(
      expect.arrayContaining(['ZK-DIALECT-005 ZOO_TICK_TIME', 'ZK-DIALECT-005 ZOO_SERVERS']),
    );
    expect(prepared.config?.ensemble.members).toHaveLength(3);
  });

  it.each(['2191;2281', '0.0.0.0:2191;0.0.0.0:2281'])(
    'a server line of ZooKeeper 3.10 sets both client ports (%s)',
    async (ports) => {
      const files = { '/conf/zoo.cfg': `server.1=a:2888:3888;${ports}` };
      const { settings } = await resolveFor({ files, variables: { ZOO_MY_ID: '1' } });
      expect(settings).toMatchObject({ clientPort: 2191, clientAddress: undefined });
      expect(settings.extraConfig).toContainEqual(['secureClientPort', '2281']);
    },
  );

  it('a ZK_* variable overrides the value in a mounted zoo.cfg and causes a warning', async () => {
    const files = { '/conf/zoo.cfg': 'tickTime=3000' };
    const prepared = await resolveFor({ files, variables: { ZOO_MY_ID: '1', ZK_TICK_TIME: '2500' } });
    expect(listFindings(prepared)).toContain('ZK-DIALECT-002 ZK_TICK_TIME');
    expect(prepared.config?.settings.tickTimeMs).toBe(2_500);
  });

  it('the values in a mounted zoo.cfg are validated like the equivalent ZK_* variables', async () => {
    const files = { '/conf/zoo.cfg': 'tickTime=3000\nsslQuorm=true\nautopurge.purgeInterval=never' };
    const prepared = await resolveFor({ files, variables: { ZOO_MY_ID: '1' } });
    expect(listFindings(prepared)).toContain('ZK-SETTING-001 ZK_PURGE_INTERVAL');
    expect(prepared.findings.filter(({ problem }) => problem.includes('sslQuorm'))).toMatchObject([
      {
        subject: 'ZK_EXTRA_CONFIG',
        problem: expect.stringContaining('sslQuorm is not a known key'),
        remedy: 'did you mean sslQuorum?',
      },
    ]);
  });

  it('if a mounted zoo.cfg sets dynamicConfigFile, the server list is read from that file', async () => {
    const files = { '/conf/zoo.cfg': 'dynamicConfigFile=/conf/members', '/conf/members': SERVERS.join('\n') };
    const { config } = await resolveFor({ files, variables: { ZOO_MY_ID: '0' } });
    expect(config?.ensemble.members).toHaveLength(3);
  });

  it('`render --explain` names the mounted zoo.cfg as the source of each setting that the file contains', async () => {
    const files = { '/conf/zoo.cfg': 'tickTime=3000' };
    const lines = explainSettings(await resolveFor({ files }));
    expect(lines.find(({ setting }) => setting === 'ZK_TICK_TIME')).toMatchObject({
      from: '/conf/zoo.cfg (mounted)',
    });
  });
});

const ENSEMBLE_CONFIG = ZERO_BASED_CONFIG.join('\n');
const DENIED = 'may not be accessed by this user';

describe('mounted configuration files that cannot be used', () => {
  const expectRefusal = async (path: string, description: MachineDescription) => {
    const prepared = await resolveFor({ variables: { ZOO_MY_ID: '1' }, ...description });
    expect(listFindings(prepared)).toContain(`ZK-DIALECT-010 ${path}`);
    expect(prepared.config).toBeUndefined();
  };

  it.each<[string, string, Record<string, string>]>([
    ['at the default path', '/conf/zoo.cfg', { ZOO_MY_ID: '1' }],
    ['with no variables set', '/conf/zoo.cfg', {}],
    ['in ZOO_CONF_DIR', '/etc/zk/zoo.cfg', { ZOO_CONF_DIR: '/etc/zk/' }],
    ["where ZooKeeper's own scripts look", '/etc/zk/my.cfg', { ZOOCFGDIR: '/etc/zk', ZOOCFG: 'my.cfg' }],
    ['in ZK_CONF_DIR', '/etc/zk/zoo.cfg', { ZK_CONF_DIR: '/etc/zk', ZOO_MY_ID: '1' }],
  ])(
    'an unreadable mounted zoo.cfg prevents startup, so the member does not run standalone by mistake (case: %s, path %s)',
    (_, path, variables) => expectRefusal(path, { unreadable: { [path]: DENIED }, variables }),
  );

  it.each<[string, string, string, string?]>([
    ['is empty', '/conf/zoo.cfg', '\n'],
    ['is UTF-16', '/conf/zoo.cfg', '\ufffd\ufffds\0e\0r\0'],
    ['points to a missing dynamicConfigFile', '/conf/zoo.cfg', 'dynamicConfigFile=/gone', '/gone'],
    [
      'lists members at the path that zk-entrypoint overwrites',
      '/opt/zookeeper/conf/zoo.cfg',
      ENSEMBLE_CONFIG,
    ],
    [
      "lists members at the path that Confluent's image overwrites",
      '/etc/kafka/zookeeper.properties',
      ENSEMBLE_CONFIG,
    ],
  ])(
    'an unusable mounted zoo.cfg prevents startup (case: the file %s, path %s)',
    (_, path, text, reportedPath = path) =>
      expectRefusal(reportedPath, {
        files: { [path]: text },
        variables: path.includes('kafka') ? { ZOOKEEPER_SERVER_ID: '1' } : { ZOO_MY_ID: '1' },
      }),
  );
});

it('a byte order mark at the start of a mounted zoo.cfg does not hide the first key', async () => {
  const files = { '/conf/zoo.cfg': `\ufeff${ENSEMBLE_CONFIG}` };
  expect((await resolveFor({ files, variables: { ZOO_MY_ID: '0' } })).settings.tickTimeMs).toBe(3_000);
});

it('a logging configuration next to a mounted zoo.cfg causes a warning', async () => {
  const files = { '/conf/zoo.cfg': ENSEMBLE_CONFIG, '/conf/logback.xml': '<configuration/>' };
  const prepared = await resolveFor({ files, variables: { ZOO_MY_ID: '0' } });
  expect(listFindings(prepared)).toContain('ZK-DIALECT-011 /conf/logback.xml');
  expect(prepared.config).toBeDefined();
});

it.each([
  ['secureClientPort=2181', {}, 2182],
  ['secureClientPort=2181', { ZK_CLIENT_TLS: 'tls' }, 2182],
  ['secureClientPort=2181', { ZK_CLIENT_PORT: '2191' }, 2191],
  ['secureClientPort=2281', {}, 2181],
])('with only %s and the variables %j, the loopback port is %i', async (line, variables, clientPort) => {
  const prepared = await resolveFor({ files: { '/conf/zoo.cfg': line }, variables });
  expect(prepared.settings.clientPort).toBe(clientPort);
  expect(prepared.validationInput.entries).toContainEqual(
    expect.objectContaining({ key: 'secureClientPort', value: line.split('=')[1] }),
  );
  expect(listFindings(prepared).join()).not.toMatch(/ZK-SETTING-012|ZK-DIALECT/);
});

describe('selecting an existing configuration file with ZK_ZOO_CFG', () => {
  const CONFIG = 'tickTime=3000\ndataDir=/data';

  it.each([
    ['/etc/zk/my.cfg', '/etc/zk/my.cfg', {}],
    ['/etc/zk/my.cfg', 'my.cfg', { ZOOCFGDIR: '/etc/zk' }],
    ['/conf/my.cfg', 'my.cfg', {}],
    ['/opt/zookeeper/conf/zoo.cfg', '/opt/zookeeper/bin/../conf/zoo.cfg', {}],
  ])(
    'the selected file is read and is not overwritten (file %s, ZK_ZOO_CFG=%s)',
    async (path, ZK_ZOO_CFG, more) => {
      const files = { '/conf/zoo.cfg': 'tickTime=4000', [path]: CONFIG };
      const prepared = await resolveFor({ files, variables: { ZK_ZOO_CFG, ...more } });
      expect(getRenderedLines(prepared)).toContain('tickTime=3000');
      expect(prepared.config?.plan.files.map((file) => file.path)).not.toContain(path);
    },
  );

  it.each([
    ['is missing', { ZK_ZOO_CFG: '/etc/zk/missing.cfg', ZK_REPLICAS: '1' }],
    ['would be overwritten', { ZK_ZOO_CFG: '/etc/zk/zoo.cfg', ZK_CONF_DIR: '/etc/zk' }],
  ])('startup fails if the selected file cannot be used (case: the file %s)', async (_, variables) => {
    const prepared = await resolveFor({ files: { '/etc/zk/zoo.cfg': CONFIG }, variables });
    expect(listFindings(prepared)).toContain(`ZK-DIALECT-010 ${variables.ZK_ZOO_CFG}`);
    expect(prepared.config).toBeUndefined();
  });

  it('if ZK_ZOO_CFG points to zk-entrypoint’s own generated zoo.cfg, the mounted /conf/zoo.cfg is read instead', async () => {
    const variables = { ZK_ZOO_CFG: '/opt/zookeeper/conf/zoo.cfg' };
    const prepared = await resolveFor({ files: { '/conf/zoo.cfg': CONFIG }, variables });
    expect(getRenderedLines(prepared)).toContain('tickTime=3000');
  });

  it('ZK_ZOO_CFG may point to a missing /conf/zoo.cfg, because the official zookeeper image generates that file from ZOO_* variables', async () => {
    const variables = { ZK_ZOO_CFG: '/conf/zoo.cfg', ZOO_TICK_TIME: '3000' };
    expect(getRenderedLines(await resolveFor({ variables }))).toContain('tickTime=3000');
  });
});
