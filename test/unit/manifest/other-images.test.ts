import { describe, expect, it } from 'vitest';
import { checkKubernetesObjects } from '../../../src/manifest/check-manifest.ts';
import { extractObjects } from '../../../src/manifest/objects/objects.ts';
import type { YamlValue } from '../../../src/manifest/objects/yaml-value.ts';
import type { CheckResult } from '../../../src/manifest/result.ts';

interface WorkloadOptions {
  readonly image: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Additional fields for the container. */
  readonly containerFields?: object;
  readonly spec?: object;
  readonly kind?: string;
}

/**
 * Creates a manifest with a three-replica workload and a headless Service, similar to the public ZooKeeper
 * Helm charts.
 */
function createManifest({
  image,
  env = {},
  containerFields = {},
  spec = {},
  kind = 'StatefulSet',
}: WorkloadOptions): YamlValue[] {
  const labels = { app: 'zk' };
  const variables = Object.entries(env).map(([name, value]) => ({ name, value }));
  const container = {
    image,
    env: variables,
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
    ...containerFields,
  };
  const pod = { terminationGracePeriodSeconds: 60, containers: [container] };
  const claims = [{ metadata: { name: 'data' } }];
  return [
    {
      kind,
      metadata: { name: 'zk' },
      spec: {
        serviceName: 'zk-headless',
        replicas: 3,
        podManagementPolicy: 'Parallel',
        template: { metadata: { labels }, spec: pod },
        ...(kind === 'StatefulSet' ? { volumeClaimTemplates: claims } : {}),
        ...spec,
      },
    },
    {
      kind: 'Service',
      metadata: { name: 'zk-headless' },
      spec: { clusterIP: 'None', publishNotReadyAddresses: true, selector: labels, ports: [{ port: 2181 }] },
    },
  ];
}

const checkDocuments = (...documents: YamlValue[]) =>
  checkKubernetesObjects(extractObjects(documents), { kind: 'newest' });
const listCodes = ({ findings }: CheckResult, severity = '') =>
  findings.filter((finding) => finding.severity.includes(severity)).map(({ code }) => code);
const checkWorkload = async (pods: WorkloadOptions) =>
  (await checkDocuments(...createManifest(pods)))[0] as CheckResult;
const getSetting = ({ settings }: CheckResult, name: string) =>
  settings?.find(({ setting }) => setting === name)?.value;
const getHost = (ordinal: number) => `zk-${ordinal}.zk-headless.default.svc.cluster.local`;
const joinHosts = (format: (ordinal: number) => string, separator = ' ') =>
  [0, 1, 2].map(format).join(separator);

describe('recognizing which workloads in a manifest run a ZooKeeper server', () => {
  it.each([
    ['confluentinc/cp-kafka:7.5.0', ['/etc/confluent/docker/run']],
    ['clickhouse/clickhouse-server', ['/entrypoint.sh']],
    ['solr:9', ['docker-entrypoint.sh', 'solr-foreground']],
    ['ghcr.io/a/b', ['/run.sh']],
    ['ghcr.io/a/b', ['sh', '-c', 'until zkServer.sh status; do sleep 1; done; ./serve']],
    ['quay.io/a/zookeeper:1', ['/start.sh']],
    ['zookeeper:3.9', ['zkCli.sh', '-server', 'zk']],
    ['zk-entrypoint', ['bash', '-c', 'while true; do sleep 1; done']],
    ['zookeeper:3.9', ['bash', '-c', '--', 'while true; do sleep 30; done;']],
    ['bitnami/zookeeper', ['sh', '-c', 'trap : TERM INT; exec tail -f /dev/null']],
    ['confluentinc/cp-zookeeper', ['cub', 'zk-ready', 'zk:2181', '30']],
    ['zookeeper:3.9', ['sh', '-c', 'until nc -z zk 2181; do sleep 1; done; zkCli.sh -server zk create /a']],
  ])(
    'a workload that does not run a supported ZooKeeper server is reported as skipped (image %s, command %j)',
    async (image, command) => {
      const result = await checkWorkload({ image, containerFields: { command } });
      expect([result.ours, listCodes(result)]).toEqual([false, ['ZK-MANIFEST-001']]);
    },
  );

  it.each([
    ['confluentinc/cp-zookeeper', 'sleep 10 && /etc/confluent/docker/run'],
    ['zookeeper:3.9', 'while ! nc -z db 1; do sleep 1; done; exec /docker-entrypoint.sh'],
  ])(
    'a container that waits before it starts ZooKeeper is still recognized as a server (image %s, command %s)',
    async (image, line) => {
      expect((await checkWorkload({ image, containerFields: { command: ['sh', '-c', line] } })).ours).toBe(
        true,
      );
    },
  );

  it.each(['Job', 'CronJob', 'ZookeeperCluster'])(
    'a Job, CronJob or custom resource is ignored even if it uses a ZooKeeper image (kind: %s)',
    async (kind) => {
      expect(await checkDocuments(...createManifest({ image: 'zookeeper:3.9', kind }))).toEqual([]);
    },
  );
});

describe('check --manifest on a Deployment', () => {
  const single = { kind: 'Deployment', spec: { replicas: 1 } };

  it('a Deployment with one replica is accepted and gets the server id 1', async () => {
    const ours = await checkWorkload({ image: 'zk-entrypoint', env: { ZK_REPLICAS: '1' }, ...single });
    expect([ours.title, listCodes(ours, 'error')]).toEqual(['Deployment/zk', []]);
    const other = await checkWorkload({ image: 'zookeeper:3.9', env: { ZOO_MY_ID: '1' }, ...single });
    expect([getSetting(other, '(id)'), listCodes(other, 'error')]).toEqual(['1', []]);
  });

  it('a Deployment of the zookeeper image without any variables causes an error about the missing server list', async () => {
    expect(listCodes(await checkWorkload({ image: 'zookeeper:3.9', ...single }), 'error')).toEqual([
      'ZK-SETTING-006',
    ]);
  });

  it('a Deployment with three replicas is an error, because the pods would run as three separate servers', async () => {
    const result = await checkWorkload({
      image: 'zookeeper:3.9',
      env: { ZOO_MY_ID: '1' },
      kind: 'Deployment',
    });
    expect(listCodes(result, 'error')).toEqual(['ZK-MANIFEST-015']);
  });
});

describe('check --manifest on a manifest for a third-party ZooKeeper image', () => {
  it('a manifest like the one from Bitnami’s Helm chart is accepted, and the result lists the equivalent ZK_* settings', async () => {
    const result = await checkWorkload({
      image: 'docker.io/bitnamilegacy/zookeeper:3.9.3-debian-12-r22',
      env: {
        ZOO_SERVERS: joinHosts((ordinal) => `${getHost(ordinal)}:2888:3888::${ordinal + 1}`),
        ZOO_AUTOPURGE_INTERVAL: '1',
        ALLOW_ANONYMOUS_LOGIN: 'yes',
      },
      containerFields: {
        command: ['/scripts/setup.sh'],
        volumeMounts: [{ name: 'data', mountPath: '/bitnami/zookeeper' }],
        livenessProbe: {
          exec: { command: ['/bin/bash', '-c', '/opt/bitnami/scripts/zookeeper/healthcheck.sh'] },
          timeoutSeconds: 5,
        },
      },
    });
    expect(listCodes(result, 'error')).toEqual([]);
    expect(listCodes(result)[0]).toBe('ZK-MANIFEST-031');
    const settings = ['ZK_DATA_DIR', 'ZK_PURGE_INTERVAL', '(id)', '(members)'];
    expect(settings.map((name) => getSetting(result, name)).join()).toBe('/bitnami/zookeeper/data,1,1,3');
  });

  it.each([
    { httpGet: { path: '/commands/ruok', port: 8080 } },
    { exec: { command: ['sh', '-c', 'curl -s localhost:8080/commands/ruok | grep null'] } },
  ])(
    'a probe that calls the AdminServer is an error, because zk-entrypoint disables the AdminServer by default (probe: %j)',
    async (probe) => {
      const livenessProbe = { ...probe, timeoutSeconds: 5 };
      const env = {
        ZOO_SERVERS: joinHosts((ordinal) => `server.${ordinal + 1}=${getHost(ordinal)}:2888:3888;2181`),
      };
      const result = await checkWorkload({ image: 'zookeeper:3.9', env, containerFields: { livenessProbe } });
      expect(listCodes(result, 'error')).toEqual(['ZK-MANIFEST-026']);
    },
  );

  it('the server id and server list are determined for Confluent’s Helm chart, even though its startup command computes them in a shell', async () => {
    const start =
      'ZOOKEEPER_SERVER_ID=$((${HOSTNAME##*-}+1)) ZOOKEEPER_SERVERS=`echo $ZOOKEEPER_SERVERS | sed s/a/b/` /etc/confluent/docker/run';
    const result = await checkWorkload({
      image: 'confluentinc/cp-zookeeper:6.1.0',
      env: {
        ZOOKEEPER_SERVER_ID: 'zk-0',
        ZOOKEEPER_SERVERS: joinHosts((ordinal) => `${getHost(ordinal)}:2888:3888`, ';'),
      },
      containerFields: {
        command: ['bash', '-c', start],
        volumeMounts: [{ name: 'data', mountPath: '/var/lib/zookeeper' }],
      },
    });
    expect(listCodes(result, 'error')).toEqual([]);
    expect(listCodes(result)).toEqual(expect.arrayContaining(['ZK-MANIFEST-018', 'ZK-MANIFEST-033']));
    expect([getSetting(result, '(id)'), getSetting(result, '(members)')]).toEqual(['1', '3']);
  });

  const config = { kind: 'ConfigMap', metadata: { name: 'c' } };
  const mounted = {
    volumeMounts: [
      { name: 'c', mountPath: '/conf' },
      { name: 'data', mountPath: '/data' },
    ],
  };
  const withConfig = (data: object | undefined, containerFields: object = {}) => {
    const [statefulSet, service] = createManifest({
      image: 'zookeeper:3.9',
      containerFields: { ...mounted, ...containerFields },
    });
    (statefulSet as { spec: { template: { spec: { volumes: unknown } } } }).spec.template.spec.volumes = [
      { name: 'c', configMap: { name: 'c' } },
    ];
    return checkDocuments(statefulSet, service, ...(data === undefined ? [] : [{ ...config, data }]));
  };

  it('the server list is read from a zoo.cfg that is mounted from a ConfigMap', async () => {
    const lines = [
      'tickTime=2500',
      'dataDir=/data',
      joinHosts((ordinal) => `server.${ordinal}=${getHost(ordinal)}:2888:3888`, '\n'),
    ];
    const [result] = (await withConfig({ 'zoo.cfg': lines.join('\n') })) as [CheckResult];
    expect([listCodes(result, 'error'), getSetting(result, 'ZK_TICK_TIME')]).toEqual([[], '2500']);
    expect([getSetting(result, '(id)'), getSetting(result, '(members)')]).toEqual(['0', '3']);
  });

  it.each<[string, object | undefined, object?]>([
    ['the ConfigMap with zoo.cfg is not in the input', undefined],
    [
      'the command writes zoo.cfg',
      {},
      { command: ['bash', '-c', 'echo server.$i=zk-$i >> /conf/zoo.cfg; zkServer.sh start-foreground'] },
    ],
    [
      'a mounted script writes zoo.cfg',
      { 'run.sh': 'echo server.1=a > /conf/zoo.cfg\nzkServer.sh start' },
      { command: ['/conf/run.sh'] },
    ],
    [
      'zoo.cfg refers to a dynamicConfigFile',
      { 'zoo.cfg': 'dataDir=/data\ndynamicConfigFile=/data/zoo.cfg.dynamic' },
    ],
  ])(
    'if the manifest does not contain the final zoo.cfg, the server list is reported as unknown instead of causing an error (case: %s)',
    async (_, data, containerFields) => {
      const [result] = (await withConfig(data, containerFields)) as [CheckResult];
      expect([listCodes(result, 'error'), getSetting(result, '(members)')]).toEqual([[], undefined]);
      expect(listCodes(result)).toContain('ZK-MANIFEST-018');
    },
  );
});

it.each([
  ['a hostPath volume', { hostPath: { path: '/srv/zk' } }, undefined],
  ['an init container', { emptyDir: {} }, [{ command: ['sh', '-c', 'cp -rL /in/* /conf/'] }]],
])(
  'the manifest check treats the server list and data directory as unknown if zoo.cfg may be supplied at run time (source: %s)',
  async (_, source, initContainers) => {
    const containerFields = { volumeMounts: [{ name: 'conf', mountPath: '/conf' }] };
    const [statefulSet, service] = createManifest({ image: 'zookeeper:3.9', containerFields });
    const { spec } = (statefulSet as { spec: { template: { spec: Record<string, unknown> } } }).spec.template;
    Object.assign(spec, { initContainers, volumes: [{ name: 'conf', ...source }] });
    const [result] = (await checkDocuments(statefulSet, service)) as [CheckResult];
    expect([listCodes(result, 'error'), getSetting(result, '(members)')]).toEqual([[], undefined]);
    expect(listCodes(result)).toContain('ZK-MANIFEST-018');
    expect(listCodes(result)).not.toContain('ZK-MANIFEST-014');
  },
);

describe('variables that refer to a Secret that is missing from the manifest', () => {
  const secret = (name: string) => ({ name, valueFrom: { secretKeyRef: { name: 'zk-auth', key: 'x' } } });

  // Secrets are often missing from the input, for example when it comes from `kubectl get
  // statefulset,configmap,service`.
  it.each([
    [
      'bitnami/zookeeper',
      { name: 'ZOO_SERVERS', value: joinHosts((ordinal) => `${getHost(ordinal)}:2888:3888::${ordinal + 1}`) },
      { name: 'ZOO_ENABLE_AUTH', value: 'yes' },
      { name: 'ZOO_SERVER_USERS', value: 'a,b' },
      secret('ZOO_SERVER_PASSWORDS'),
    ],
    [
      'zk-entrypoint',
      { name: 'ZK_REPLICAS', value: '3' },
      { name: 'ZK_CLIENT_LOGIN', value: 'require' },
      secret('ZK_CLIENT_USERS'),
    ],
    ['zk-entrypoint', secret('ZK_REPLICAS')],
  ])(
    'the check notes that the value is unknown, and does not report the variable as unset (image: %s)',
    async (image, ...env) => {
      const result = await checkWorkload({ image, containerFields: { env } });
      expect(listCodes(result)).toContain('ZK-MANIFEST-018');
      expect(listCodes(result, 'error')).toEqual([]);
    },
  );
});

it('the manifest check does not report a missing server list if envFrom refers to a ConfigMap that is not in the manifest', async () => {
  const envFrom = [{ configMapRef: { name: 'c' } }];
  const result = await checkWorkload({ image: 'zk-entrypoint', containerFields: { envFrom } });
  expect([listCodes(result, 'error'), listCodes(result, 'note')]).toEqual([
    [],
    expect.arrayContaining(['ZK-MANIFEST-018']),
  ]);
});
