import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { formatFindingLine } from '../../../../src/findings/finding.ts';
import { checkComposeFile } from '../../../../src/manifest/compose/check-compose.ts';
import type { ComposeFile } from '../../../../src/manifest/compose/service.ts';
import { formatCheckResults } from '../../../../src/manifest/report.ts';
import { parseYamlDocuments } from '../manifests.ts';

const FILES: Readonly<Record<string, string>> = {
  './single.cfg': 'dataDir=/data\ndataLogDir=/datalog\nserver.1=localhost:2888:3888;2181\n',
  './kafka.jaas': 'Server { org.apache.kafka.common.security.plain.PlainLoginModule required user_a="b"; };',
  './myid': '2\n',
};
const OWNERS: Readonly<Record<string, number>> = { './root': 0, './mine': 1_000, './bitnami': 1_001 };

const HOST: Pick<ComposeFile, 'read' | 'readOwnership'> = {
  read(path) {
    const text = FILES[path];
    return text === undefined
      ? { ok: false, problem: 'does not exist', ...(path in OWNERS && { exists: true }) }
      : { ok: true, text };
  },
  readOwnership: (path) =>
    path in OWNERS ? { uid: OWNERS[path] as number, gid: 0, mode: 0o755 } : 'missing',
};

function checkServices(services: Record<string, object>, images: readonly string[] = []) {
  return checkComposeFile({ name: 'zk.yml', document: { services }, images, ...HOST }, { kind: 'newest' });
}

/**
 * Checks the Compose services and returns their error messages. Also asserts that no message mentions Kubernetes
 * concepts, which would not help a Compose user.
 */
async function listErrors(services: Record<string, object>): Promise<string[]> {
  const findings = (await checkServices(services)).flatMap((result) => result.findings);
  expect(findings.map(formatFindingLine).join('\n')).not.toMatch(/fsGroup|StatefulSet|kubectl/);
  return findings.filter(({ severity }) => severity === 'error').map(formatFindingLine);
}

const matching = (...patterns: readonly RegExp[]) =>
  patterns.map((pattern) => expect.stringMatching(pattern));
const official = (overrides: object = {}) => ({ image: 'zookeeper:3.9', ...overrides });
const confluent = (environment: object, overrides: object = {}) => ({
  image: 'confluentinc/cp-zookeeper',
  environment: { ZOOKEEPER_CLIENT_PORT: 2181, ...environment },
  ...overrides,
});
const createThreeServices = (member: (id: number) => object) =>
  Object.fromEntries([1, 2, 3].map((id) => [`zk${id}`, member(id)]));
const SERVER_LIST = 'server.1=zk1:2888:3888;2181 server.2=zk2:2888:3888;2181 server.3=zk3:2888:3888;2181';

it('the example Compose file, image/compose/compose.yaml, passes the manifest check without any message', async () => {
  const [document] = parseYamlDocuments(
    readFileSync(new URL('../../../../image/compose/compose.yaml', import.meta.url), 'utf8'),
  );
  const results = await checkComposeFile({ name: 'zk.yml', document, ...HOST }, { kind: 'newest' });
  expect(results).toMatchObject([1, 2, 3].map(() => ({ checked: true, findings: [] })));
});

describe('check --manifest on a Compose file with one server', () => {
  it.each<[string, object, ...RegExp[]]>([
    ['no settings at all', official()],
    ['the zoo.cfg that the official image writes', official({ volumes: ['./single.cfg:/conf/zoo.cfg'] })],
    [
      'variables of two images and a volume of one',
      official({ environment: { ZOO_MY_ID: 2, ZOOKEEPER_CLIENT_PORT: 2182 }, volumes: ['d:/data'] }),
    ],
    ['a volume at an unknown path', official({ volumes: ['d:/opt/zk-data'] }), /ZK-SETTING-006.*ZK_DATA_DIR/],
    [
      'a server list of an unknown image',
      official({ environment: { SERVERS: 'a:2888:3888,b:2888:3888' } }),
      /ZK-SETTING-006/,
    ],
    ['no settings in the plain image', { image: 'zk-entrypoint:3.9-plain' }, /ZK-SETTING-006/],
    [
      'a new host directory',
      official({ volumes: ['./new:/data'] }),
      /044.*Docker would create it with root as the owner.*user: root/,
    ],
    [
      'a host directory owned by root',
      official({ volumes: ['./root:/data'] }),
      /044.*belongs to uid 0.*user: root/,
    ],
    ['a root-owned host directory and user: root', official({ volumes: ['./root:/data'], user: 'root' })],
    [
      'a root-owned host directory and the root image',
      { image: 'zk-entrypoint:3.9-root', volumes: ['./root:/data'] },
    ],
    ['a host directory owned by uid 1000', official({ volumes: ['./mine:/data'] })],
    [
      'a host directory owned by the Bitnami user',
      official({ volumes: ['./bitnami:/bitnami/zookeeper'] }),
      /044.*user: "1001"/,
    ],
    [
      'a Bitnami host directory and user: 1001',
      official({ volumes: ['./bitnami:/bitnami/zookeeper'], user: '1001' }),
    ],
    ['a user outside group 0', official({ user: '1010:1010' }), ...Array(2).fill(/044.*user: "1010:0"/)],
    ['a read-only root file system', official({ read_only: true })],
    [
      'a read-only root file system and a chosen directory',
      official({ read_only: true, environment: { ZOO_LOG_DIR: '/logs' } }),
      /044.*logs is read-only/,
    ],
    [
      'a new volume at a custom path',
      official({ environment: { ZOO_DATA_DIR: '/zk' }, volumes: ['d:/zk'] }),
      /044.*new volume at \/zk/,
    ],
    [
      'a Kafka login module',
      confluent(
        { KAFKA_OPTS: '-Djava.security.auth.login.config=/j/kafka.jaas' },
        { volumes: ['./kafka.jaas:/j/kafka.jaas'] },
      ),
      /ZK-LOGIN-007.*PlainLoginModule.*DigestLoginModule/,
    ],
  ])(
    'an error is reported only if the server would fail to start (case: %s)',
    async (_title, service, ...errors) => {
      expect(await listErrors({ zk: service })).toEqual(matching(...errors));
    },
  );

  it.each<[unknown, ...RegExp[]]>([
    ['curl -f localhost:8080/commands/srvr', /026.*curl.*never becomes healthy/],
    [['CMD-SHELL', 'netstat -ltn | grep 2181'], /026.*netstat/],
    ['echo stat | nc localhost 2181 | grep Mode', /026.*ZK_4LW_WHITELIST/],
    ['echo ruok | nc localhost 2181 -w 2'],
    [['CMD', 'cub', 'zk-ready', 'localhost:2181', '10']],
    ['zookeeper-shell localhost:2181 ls /'],
    [['NONE']],
  ])(
    'a healthcheck is reported as an error only if it could never pass in the zk-entrypoint image (healthcheck: %j)',
    async (test, ...errors) => {
      for (const image of ['zookeeper', 'zk-entrypoint:3.9'])
        expect(await listErrors({ zk: { image, healthcheck: { test } } })).toEqual(matching(...errors));
    },
  );

  it.each([
    ['zookeeper-server-start /etc/kafka/zookeeper.properties', 'would start'],
    ['bash -c "exec /etc/confluent/docker/run"', 'would start'],
    ['/docker-entrypoint.sh zkServer.sh start-foreground', 'would start'],
    ['bash -c "apt-get install curl && /etc/confluent/docker/run"', 'not checked completely'],
    ['/scripts/start.sh', 'not checked completely'],
    ['/apache-zookeeper-3.9.2-bin/bin/zkServer.sh start-foreground', 'not checked completely'],
    ['java -jar zookeeper.jar', 'not checked'],
  ])(
    'the summary says "would start" only if the service has a startup command that the check fully understands (command `%s`, summary "%s")',
    async (command, verdict) => {
      const lines = formatCheckResults(await checkServices({ zk: confluent({}, { command }) }));
      expect(lines.at(-1)?.replace(/ \(.*/, '')).toBe(`service/zk: ${verdict}`);
    },
  );

  it('a service with a custom image is checked only if the --image flag lists that image', async () => {
    const zk = { image: 'registry.example/zookeeper:3.8', environment: { ZK_REPLICAS: 'abc' } };
    expect(await checkServices({ zk })).toMatchObject([{ checked: false }]);
    for (const image of ['registry.example/zookeeper', zk.image])
      expect(await checkServices({ zk }, [image])).toMatchObject([
        { checked: true, findings: [{ code: 'ZK-SETTING-001' }, { code: 'ZK-MANIFEST-014' }] },
      ]);
  });
});

describe('check --manifest on a Compose file with an ensemble', () => {
  const member = (id: number, overrides: object = {}) =>
    official({ environment: { ZOO_MY_ID: id, ZOO_SERVERS: SERVER_LIST }, ...overrides });
  const onOwnHost = (...ports: string[]) => ({ zk1: member(1, { ports }) });
  const onHostNetwork = (id: number, overrides: object = {}) =>
    confluent(
      {
        ZOOKEEPER_SERVER_ID: id,
        ZOOKEEPER_CLIENT_PORT: 2180 + id,
        ZOOKEEPER_SERVERS: 'localhost:1:2;localhost:3:4;localhost:5:6',
        ...overrides,
      },
      { network_mode: 'host' },
    );
  const withDependency = (test: string) =>
    createThreeServices((id) =>
      member(id, {
        healthcheck: { test },
        depends_on: id === 3 ? { zk1: { condition: 'service_healthy' } } : [],
      }),
    );

  it.each<[string, Record<string, object>, ...RegExp[]]>([
    ['on one network', createThreeServices(member)],
    ['on hosts that publish three ports', onOwnHost('2181:2181', '2888:2888', '3888:3888')],
    [
      'on hosts that publish another client port',
      onOwnHost('12181:2181', '2888:2888', '3888:3888'),
      /045.*add "8090:8090"/,
    ],
    ['on hosts that publish the health port', onOwnHost('8090:8090', '2888:2888', '3888:3888')],
    ['on the host network', createThreeServices((id) => onHostNetwork(id))],
    [
      'on the host network with a health port each',
      createThreeServices((id) => onHostNetwork(id, { ZK_HEALTH_PORT: 9000 + id })),
      ...Array(3).fill(/045.*remove ZK_HEALTH_PORT/),
    ],
    [
      'without one of its members',
      { zk1: member(1), zk2: member(2) },
      /045.*includes zk3/,
      /045.*includes zk3/,
    ],
    ['with depends_on and a ruok healthcheck', withDependency('echo ruok | nc localhost 2181')],
    [
      'with depends_on and a quorum healthcheck',
      withDependency('zkServer.sh status'),
      /003.*zk3 starts only after.*service_started/,
    ],
    [
      'without ids',
      { zk1: official({ environment: { ZOO_SERVERS: SERVER_LIST } }) },
      /ZK-IDENTITY-001.*ZK_MYID/,
    ],
    [
      'with a mounted myid',
      {
        zk2: official({
          environment: { ZOO_SERVERS: SERVER_LIST },
          volumes: ['./myid:/data/myid', 'd:/data'],
        }),
      },
    ],
  ])(
    'an error is reported only if the members could not start or could not reach each other (case: an ensemble %s)',
    async (_title, services, ...errors) => {
      expect(await listErrors(services)).toEqual(matching(...errors));
    },
  );

  it('services that have server ids but no server list cause a warning, because each would run as a standalone server', async () => {
    const results = await checkServices(
      createThreeServices((id) => official({ environment: { ZOO_MY_ID: id } })),
    );
    for (const { findings } of results) expect(findings.map(({ code }) => code)).toContain('ZK-MANIFEST-046');
  });
});

it.each(['${HOME}/zk:/data', '~/zk:/data'])(
  'the variables of the shell are interpolated, and take precedence over the .env file (volume: %s)',
  async (volume) => {
    const document = {
      services: { zk: official({ environment: { ZOO_TICK_TIME: '${TICK}' }, volumes: [volume] }) },
    };
    const read: ComposeFile['read'] = (path) =>
      path === '.env' ? { ok: true, text: 'TICK=2000' } : HOST.read(path);
    const shellVariables = { HOME: '/home/me', TICK: '5000' };
    const [result] = await checkComposeFile(
      { name: 'zk.yml', document, ...HOST, read, shellVariables },
      { kind: 'newest' },
    );
    expect(result?.settings).toContainEqual(
      expect.objectContaining({ setting: 'ZK_TICK_TIME', value: '5000' }),
    );
    expect(result?.findings.map(formatFindingLine).join('\n')).toMatch(/044.*\/home\/me\/zk does not exist/);
  },
);
