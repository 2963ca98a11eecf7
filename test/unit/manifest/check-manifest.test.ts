import { describe, expect, it } from 'vitest';
import { valueAt, type YamlValue } from '../../../src/manifest/objects/yaml-value.ts';
import {
  applyChanges,
  type Change,
  CONTAINER,
  checkManifestDocuments,
  listFindings,
  listManifestFindingLines,
  loadBaseManifest,
  loadTutorialManifest,
  POD,
} from './manifests.ts';

type TestCase = readonly [title: string, expected: string, ...changes: Change[]];

const setConfig = (data: Readonly<Record<string, string | undefined>>): Change[] =>
  Object.entries(data).map(([name, value]) => [`ConfigMap data.${name}`, value]);
const setServerList = (ZK_ENSEMBLE: string) => setConfig({ ZK_REPLICAS: undefined, ZK_ENSEMBLE });
const setEnv = (...entries: object[]): Change => [`${CONTAINER}.env`, entries];
const UNRELATED_SELECTOR = { matchLabels: { app: 'zk' } };
const WITHOUT_SPREADING: Change[] = [
  [`${POD}.affinity`, undefined],
  [`${POD}.topologySpreadConstraints`, undefined],
];

describe('check --manifest on the project’s kustomize base manifest', () => {
  it('the unmodified manifest causes no error, warning or note', async () => {
    expect(await listFindings(loadBaseManifest())).toEqual([]);
  });

  it.for<TestCase>([
    // These cases have mistakes in the server list or in the identity of the pods.
    [
      'three replicas with a single-member server list',
      'error ZK-MANIFEST-015',
      ...setConfig({ ZK_REPLICAS: '1', ZK_MEMBERSHIP: 'static' }),
    ],
    ['members that have no pod', 'warning ZK-MANIFEST-016', ...setConfig({ ZK_REPLICAS: '5' })],
    [
      'a server list that matches no pod name',
      'warning ZK-MANIFEST-016',
      ...setServerList('service-a;service-b;service-c'),
    ],
    [
      'the same server id in every pod',
      'error ZK-IDENTITY-004',
      ...setConfig({ ZK_ENSEMBLE: 'zk-0;zk-1;other-2', ZK_MYID: '1', ZK_MEMBERSHIP: 'static' }),
    ],
    [
      'ordinals.start without ZK_ORDINALS_START',
      'warning ZK-MANIFEST-016',
      ['StatefulSet spec.ordinals', { start: 1 }],
    ],
    ['a missing POD_UID', 'note ZK-MANIFEST-034', [`${CONTAINER}.env[1]`, { name: 'A', value: 'a' }]],
    // These cases have a mistake in the headless Service.
    [
      'a headless Service with another name',
      'warning ZK-MANIFEST-054',
      ['Service/zk-headless metadata.name', 'zk-svc'],
    ],
    [
      'a headless Service for other pods',
      'warning ZK-MANIFEST-054',
      ['Service/zk-headless spec.selector', { app: 'other' }],
    ],
    [
      'a headless Service without publishNotReadyAddresses',
      'warning ZK-MANIFEST-004',
      ['Service/zk-headless spec.publishNotReadyAddresses', undefined],
    ],
    // In these cases, an eviction, a rolling update or a node failure could take down several members at once.
    [
      'a PodDisruptionBudget that allows two evictions',
      'warning ZK-MANIFEST-005',
      ['PodDisruptionBudget spec.maxUnavailable', 2],
    ],
    [
      'a PodDisruptionBudget percentage that rounds up to two evictions',
      'warning ZK-MANIFEST-005',
      ['PodDisruptionBudget spec.maxUnavailable', '50%'],
    ],
    [
      'a PodDisruptionBudget that selects other pods',
      'note ZK-MANIFEST-006',
      ['PodDisruptionBudget spec.selector', UNRELATED_SELECTOR],
    ],
    ['a missing readiness probe', 'warning ZK-MANIFEST-036', [`${CONTAINER}.readinessProbe`, undefined]],
    ['missing anti-affinity', 'warning ZK-MANIFEST-041', ...WITHOUT_SPREADING],
    [
      'a spread constraint that selects other pods',
      'warning ZK-MANIFEST-041',
      ...WITHOUT_SPREADING,
      [
        `${POD}.topologySpreadConstraints`,
        [{ labelSelector: UNRELATED_SELECTOR, topologyKey: 'kubernetes.io/hostname' }],
      ],
    ],
    // In these cases, the termination grace period is too short for a clean shutdown.
    [
      'a grace period shorter than the shutdown timeouts',
      'warning ZK-MANIFEST-009',
      [`${POD}.terminationGracePeriodSeconds`, 10],
    ],
    [
      'a grace period that a preStop hook uses up',
      'warning ZK-MANIFEST-009',
      [`${CONTAINER}.lifecycle`, { preStop: { sleep: { seconds: 10 } } }],
    ],
    // In these cases, the data is not on a persistent volume.
    [
      'data on an emptyDir',
      'warning ZK-MANIFEST-014 StatefulSet/zk volumeMounts (ZK_DATA_DIR)',
      ['StatefulSet spec.volumeClaimTemplates', undefined],
      [`${POD}.volumes[3]`, { name: 'data' }],
    ],
    [
      'a data directory outside any volume',
      'warning ZK-MANIFEST-014',
      ...setConfig({ ZK_DATA_DIR: '/data' }),
      [`${CONTAINER}.securityContext.readOnlyRootFilesystem`, false],
    ],
    // These cases have invalid settings, which the `start` command would also reject when the pod starts.
    ['a heap above the container memory limit', 'error ZK-MEMORY-001', ...setConfig({ ZK_HEAP_SIZE: '2G' })],
    [
      'a heap above the pod-level memory limit',
      'error ZK-MEMORY-001',
      ...setConfig({ ZK_HEAP_SIZE: '2G' }),
      [`${CONTAINER}.resources`, undefined],
      [`${POD}.resources`, { limits: { memory: '1Gi' } }],
    ],
    [
      'an invalid value that equals the name of a runtime-only variable',
      'error ZK-SETTING-001',
      ...setConfig({ ZK_TICK_TIME: 'IP' }),
      setEnv({ name: 'IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }),
    ],
  ])(
    'a mistake in the manifest causes the matching error, warning or note (case: %s)',
    async ([, expected, ...changes]) => {
      expect(await listFindings(applyChanges(loadBaseManifest(), ...changes))).toContainEqual(
        expect.stringContaining(expected),
      );
    },
  );

  it.for<readonly [string, ...Change[]]>([
    ['unknown Kubernetes fields', ['StatefulSet spec.newField', 1], [`${CONTAINER}.newField`, { a: 'b' }]],
    [
      'a quoted number and an unquoted ConfigMap value',
      ['StatefulSet spec.replicas', '3'],
      ['ConfigMap data.ZK_REPLICAS', 3],
    ],
    [
      'OnDelete updates without a readiness probe',
      ['StatefulSet spec.updateStrategy', { type: 'OnDelete' }],
      [`${CONTAINER}.readinessProbe`, undefined],
    ],
    [
      'a PodDisruptionBudget with minAvailable',
      ['PodDisruptionBudget spec', { minAvailable: 2, selector: {} }],
    ],
    [
      'a second, unrelated Service',
      ['Service/zk-client spec', { ports: [{ port: 80 }], selector: { app: 'web' } }],
    ],
    [
      'the flags of start-zookeeper',
      ...setConfig({ ZK_REPLICAS: undefined }),
      [`${CONTAINER}.command`, ['sh', '-c', 'start-zookeeper \\\n --servers=3 \\\n --heap="512M"']],
    ],
    [
      'tini in front of the command',
      [`${CONTAINER}.command`, ['tini', '-g', '--', 'zk-entrypoint', 'start']],
    ],
    [
      'a single member without anti-affinity',
      ...setConfig({ ZK_REPLICAS: '1' }),
      ['StatefulSet spec.replicas', 1],
      ...WITHOUT_SPREADING,
    ],
    [
      'preferred anti-affinity',
      ...WITHOUT_SPREADING,
      [
        `${POD}.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution`,
        [{ podAffinityTerm: { labelSelector: {} } }],
      ],
    ],
  ])(
    'a harmless change to the manifest causes no error, warning or note (case: %s)',
    async ([, ...changes]) => {
      expect(await listFindings(applyChanges(loadBaseManifest(), ...changes))).toEqual([]);
    },
  );

  it('if a manifest defines the same object twice, the last definition is used, as with kubectl', async () => {
    const fiveReplicas = applyChanges(
      loadBaseManifest().filter((tree) => valueAt(tree, 'kind') === 'ConfigMap'),
      ['ConfigMap data.ZK_REPLICAS', '5'],
    );
    expect(await listFindings([...loadBaseManifest(), ...fiveReplicas])).toEqual([
      expect.stringContaining('ZK-MANIFEST-016'),
    ]);
    expect(await listFindings([...fiveReplicas, ...loadBaseManifest()])).toEqual([]);
  });

  it('an error that applies to only one pod names that pod', async () => {
    const [result] = await checkManifestDocuments(
      applyChanges(loadBaseManifest(), ...setConfig({ ZK_REPLICAS: '2', ZK_MEMBERSHIP: 'static' })),
    );
    const identityFindings = result?.findings.filter(({ code }) => code === 'ZK-IDENTITY-002');
    expect(identityFindings?.map(({ pods }) => pods)).toEqual([['zk-2']]);
  });

  it('the output never contains a Secret value or any part of it', async () => {
    const data = {
      stop: btoa('4711s'),
      port: btoa('hunter2 x'),
      extra: btoa('a.b=hunter2\nclientPort=hunter2'),
    };
    const secretVariable = (name: string, key: string) => ({
      name,
      valueFrom: { secretKeyRef: { name: 's', key } },
    });
    const secrets = [
      secretVariable('ZK_CLIENT_PORT', 'port'),
      secretVariable('ZK_EXTRA_CONFIG', 'extra'),
      secretVariable('ZK_STOP_TIMEOUT', 'stop'),
    ];
    const variables = setEnv(...secrets, { name: 'ZK_TICK_TIME', value: '$(ZK_CLIENT_PORT)' });
    const lines = (
      await listManifestFindingLines([
        ...applyChanges(loadBaseManifest(), variables),
        { kind: 'Secret', metadata: { name: 's' }, data },
      ])
    ).join('\n');
    expect(lines).toContain('(Secret/s data.port): the value "********"');
    expect(lines).toContain('ZK-MANIFEST-009');
    expect(lines).not.toMatch(/hunter2|4711/);
  });

  it('a *_FILE variable is resolved from the ConfigMap or Secret that is mounted at its path', async () => {
    const configMap = { kind: 'ConfigMap', metadata: { name: 'files' }, data: { tick: '100\n' } };
    const secret = { kind: 'Secret', metadata: { name: 'files' }, stringData: { tick: '100' } };
    const secretVolume = { secret: { secretName: 'files', items: [{ key: 'tick', path: 'tick' }] } };
    const withVolume = (volume: object) =>
      applyChanges(
        loadBaseManifest(),
        [`${POD}.volumes[3]`, { name: 'files', ...volume }],
        [`${CONTAINER}.volumeMounts[4]`, { name: 'files', mountPath: '/etc/zk' }],
        [`${CONTAINER}.env[2]`, { name: 'ZK_TICK_TIME_FILE', value: '/etc/zk/tick' }],
      );
    const tickTimeFinding = expect.stringContaining('ZK-TIMING-003');
    expect(await listFindings([...withVolume({ configMap: { name: 'files' } }), configMap])).toContainEqual(
      tickTimeFinding,
    );
    expect(await listFindings([...withVolume(secretVolume), secret])).toContainEqual(tickTimeFinding);
    expect(await listFindings(withVolume(secretVolume))).toEqual([
      expect.stringContaining('note ZK-MANIFEST-018'),
    ]);
  });
});

describe('check --manifest with a cert-manager Certificate', () => {
  const withCertificate = (...dnsNames: string[]): YamlValue[] => [
    ...applyChanges(
      loadBaseManifest(),
      ...setConfig({ ZK_TLS_DIR: '/tls' }),
      [`${POD}.volumes[3]`, { name: 'tls', secret: { secretName: 'zk-tls' } }],
      [`${CONTAINER}.volumeMounts[4]`, { name: 'tls', mountPath: '/tls' }],
    ),
    { kind: 'Certificate', metadata: { name: 'zk' }, spec: { secretName: 'zk-tls', dnsNames } },
  ];

  it('a Certificate is rejected if its DNS names are for a different namespace than the StatefulSet’s', async () => {
    expect(await listFindings(withCertificate('*.zk-headless.default.svc.cluster.local'))).toEqual([]);
    expect(await listFindings(withCertificate('*.zk-headless.prod.svc.cluster.local'))).toEqual([
      'error ZK-TLS-005 Certificate/zk spec.dnsNames',
    ]);
  });
});

describe('check --manifest on the Kubernetes tutorial manifest', () => {
  it('the advice names the flags of start-zookeeper that override a variable', async () => {
    const command = ['sh', '-c', 'start-zookeeper --servers=3 --purge_interval=0'];
    const changes: Change[] = [
      ['StatefulSet spec.replicas', 5],
      [`${CONTAINER}.command`, command],
    ];
    const lines = await listManifestFindingLines(applyChanges(loadTutorialManifest(), ...changes));
    const linesWith = (variable: string) => lines.filter((line) => line.includes(variable));
    expect(linesWith('ZK_REPLICAS')).not.toEqual([]);
    for (const line of linesWith('ZK_REPLICAS')) expect(line).toContain('--servers overrides ZK_REPLICAS');
    expect(linesWith('ZK-PURGE-001')).toEqual([expect.stringContaining('--purge_interval overrides')]);
    expect(linesWith('ZK-TIMING-001')).toEqual([expect.not.stringContaining('overrides')]);
  });

  it('a headless Service that may be in another file is not reported', async () => {
    const documents = loadBaseManifest().filter(
      (tree) => valueAt(tree, 'metadata', 'name') !== 'zk-headless',
    );
    expect(await listFindings(documents)).toEqual([]);
  });

  it('the manifest from the Kubernetes tutorial causes five warnings and no errors', async () => {
    expect((await listFindings(loadTutorialManifest())).map((line) => line.split(' ', 2).join(' '))).toEqual([
      'warning ZK-PURGE-001',
      'warning ZK-TIMING-001',
      'warning ZK-MANIFEST-004',
      'warning ZK-MANIFEST-040',
      'warning ZK-MANIFEST-041',
    ]);
  });
});
