/** Tests the guards that compare the values with the StatefulSet in the cluster. */
import { describe, expect, it } from 'vitest';
import { extractObjects } from '../../../src/manifest/objects/objects.ts';
import type { YamlValue } from '../../../src/manifest/objects/yaml-value.ts';
import { HELM_PATH, tryRenderChart, type Values } from '../../support/helm.ts';
import { createParentChart, PREVIOUS_DEPENDENCY_PATH, readSwitchValues } from '../../support/parent-chart.ts';
import { deploy, runSafetyCheck } from '../../unit/controller/namespace.ts';
import { applyChanges, type Change, CONTAINER, parseYamlDocuments } from '../../unit/manifest/manifests.ts';
import { renderPaths, useApiServer } from './rendered.ts';

const useUpgradeFlags = async (live: readonly YamlValue[]) => [
  ...(await useApiServer(extractObjects(live))),
  '--is-upgrade',
];

describe.skipIf(HELM_PATH === '')("an upgrade from Bitnami's chart", () => {
  const ALWAYS = {
    dataLogDir: '/var/lib/zookeeper/data',
    persistence: { size: '8Gi' },
    podSecurityContext: { runAsUser: 1001, fsGroup: 1001 },
    serviceAccount: { create: true },
    upgradeCheck: { enabled: true },
    managedUpgrades: { enabled: false },
    networkPolicy: { allowExternal: true },
  };

  async function renderBitnami(values: Values, ...changes: readonly Change[]): Promise<YamlValue[]> {
    const { stdout } = await tryRenderChart(values, { chartPath: PREVIOUS_DEPENDENCY_PATH });
    return applyChanges(parseYamlDocuments(stdout), ...changes);
  }
  const useBitnami = async (values: Values) => useUpgradeFlags(await renderBitnami(values));

  it('is refused by the safety check if the chart is rendered without a cluster', async () => {
    const { refusal } = await runSafetyCheck(
      await renderPaths({ replicaCount: 1 }),
      deploy(await renderBitnami({})),
    );
    expect(refusal).toMatch(
      /allowExternal=true.*allowExternal=namespace.*size: "8Gi".*managedUpgrades.enabled=false/s,
    );
  });

  it.each<[string, Values, Values, Values, Change[]?]>([
    ['one member', {}, {}, { replicaCount: 1 }],
    ['three members', { replicaCount: 3 }, {}, { podAntiAffinityPreset: 'soft', minReadySeconds: 30 }],
    [
      'five members that were scaled to 0',
      { replicaCount: 5, minServerId: 11 },
      {},
      { replicaCount: 5, minServerId: 11, podAntiAffinityPreset: 'soft', minReadySeconds: 30 },
      [['StatefulSet spec.replicas', 0]],
    ],
    [
      'observers at once, and only clients in the namespace',
      {},
      { replicaCount: 1, observers: { replicaCount: 1 }, networkPolicy: { allowExternal: 'namespace' } },
      { observers: { replicaCount: 0 }, networkPolicy: undefined },
    ],
    [
      'another name',
      { fullnameOverride: 'coordination' },
      { replicaCount: 1 },
      { fullnameOverride: 'coordination' },
    ],
    [
      'a volume for the transaction log',
      { dataLogDir: '/bitnami/zookeeper/txn' },
      { replicaCount: 1, dataLogDir: '/bitnami/zookeeper/txn' },
      { dataLogDir: undefined, persistence: { size: '8Gi', dataLogDir: { enabled: true } } },
    ],
    [
      'metrics, and no memory limit',
      { env: { ZOO_PROMETHEUS_METRICS_PORT_NUMBER: '9141' } },
      { replicaCount: 1 },
      { heapSize: 1024, metrics: { ports: [9141] } },
      [[`${CONTAINER}.resources`, undefined]],
    ],
    [
      'a custom probe in place of the standard one',
      {},
      { replicaCount: 1, readinessProbe: { enabled: false } },
      { readinessProbe: { enabled: true } },
    ],
    [
      'authentication',
      { env: { ZOO_ENABLE_AUTH: 'yes' } },
      { replicaCount: 1, auth: { client: { existingSecret: 'users' } } },
      { auth: { client: { enabled: true, required: false } } },
    ],
  ])(
    'is refused until it has the values that the error prints (%s)',
    async (_, before, given, expected, changes = []) => {
      const live = await renderBitnami(before, ...changes);
      const extraArgs = await useUpgradeFlags(live);
      const chartPath = createParentChart({ zookeeper: given });
      const { exitCode, stderr } = await tryRenderChart({}, { chartPath, extraArgs });
      const printed = readSwitchValues(stderr);
      expect([exitCode, printed], stderr).toEqual([1, { zookeeper: { ...ALWAYS, ...expected } }]);
      const second = await tryRenderChart(printed, { chartPath, extraArgs });
      expect(second).toMatchObject({ exitCode: 0, stderr: '' });
      expect(await runSafetyCheck(parseYamlDocuments(second.stdout), deploy(live))).toEqual({
        refusal: '',
        created: [],
      });
    },
  );

  it('prints the values at the path of a nested dependency, and names the image', async () => {
    const extraArgs = await useBitnami({});
    const chartPath = createParentChart({}, createParentChart({}), 'search');
    const { stderr } = await tryRenderChart({}, { chartPath, extraArgs });
    const printed = readSwitchValues(stderr);
    expect(printed).toEqual({ search: { zookeeper: { ...ALWAYS, replicaCount: 1 } } });
    expect(stderr).toContain('allowExternal: true # admits every namespace; to admit fewer, use `namespace`');
    expect(stderr).toMatch(/can pull zk-entrypoint:.*, or set search\.zookeeper\.image\.registry/);
    const { stdout } = await tryRenderChart(printed, { chartPath, extraArgs });
    expect(stdout).toMatch(/helm\.sh\/hook: pre-upgrade/);
  });

  it('prints the procedure after any other problem, also in a release of its own', async () => {
    const extraArgs = await useBitnami({});
    const image = { repository: 'bitnami/zookeeper' };
    const { stderr } = await tryRenderChart({ image }, { extraArgs });
    expect(readSwitchValues(stderr)).toEqual({ ...ALWAYS, replicaCount: 1 });
    const second = await tryRenderChart({ ...readSwitchValues(stderr), image }, { extraArgs });
    expect(second.stderr).toMatch(
      /image.repository is bitnami.*1\. Correct the values above\.\n +2\. Make sure/s,
    );
  });
});

/** Returns the refusal of an upgrade without --reuse-values. */
async function replaceValues(before: Values, after: Values, ...changes: readonly Change[]): Promise<string> {
  const live = deploy(applyChanges(await renderPaths(before), ...changes));
  return (await runSafetyCheck(await renderPaths(after), live)).refusal;
}

describe.skipIf(HELM_PATH === '')('an upgrade of this chart', () => {
  const CLAIM = 'StatefulSet spec.volumeClaimTemplates[0]';

  const upgrade = (before: Values, after: Values, ...changes: readonly Change[]) =>
    replaceValues(before, { ...before, ...after }, ...changes);

  it.each<[Values, Values, string, string]>([
    [{}, { 'persistence.size': '40Gi' }, 'persistence.size: "20Gi"', 'persistence.expandTo=40Gi'],
    [{}, { 'persistence.storageClass': 'fast' }, 'persistence.storageClass: ""', '--cascade=orphan'],
    [
      { 'persistence.storageClass': '-' },
      { 'persistence.storageClass': 'a' },
      'storageClass: "-"',
      '--cascade=orphan',
    ],
    [{}, { 'persistence.labels': { a: 'b' } }, 'persistence.labels: {}', '--cascade=orphan'],
    [
      {},
      { podManagementPolicy: 'OrderedReady', readiness: 'ruok' },
      'podManagementPolicy: "Parallel"',
      '--cascade=orphan',
    ],
    [{ fullnameOverride: 'zk' }, { nameOverride: 'a' }, 'nameOverride: "zookeeper"', 'one at a time'],
    [
      { 'observers.replicaCount': 1 },
      { 'persistence.size': '1Ti' },
      'size: "20Gi"',
      'zoo-zookeeper-observer --cascade',
    ],
    [{}, { 'persistence.enabled': false }, 'persistence.enabled: true', 'take a backup'],
    [
      { 'persistence.enabled': false },
      { 'persistence.enabled': true },
      'persistence.enabled: false',
      'take a backup',
    ],
    [{}, { 'persistence.dataLogDir.enabled': true }, 'dataLogDir.enabled: false', 'take a backup'],
  ])('from %j to %j is refused with the steps', async (before, after, kept, step) => {
    const refusal = await upgrade(before, after);
    expect(refusal).toContain(kept);
    expect(refusal).toContain(step);
    expect(refusal.includes('--cascade=orphan')).toBe(step !== 'take a backup');
  });

  it.each<[Values, string]>([
    [{ 'persistence.size': '50Gi' }, 'persistence.size: "50Gi"'],
    [{ 'persistence.storageClass': 'fast' }, 'persistence.storageClass: "fast"'],
    [{ 'global.storageClass': 'fast' }, 'persistence.storageClass: "fast"'],
    [{ 'persistence.accessModes': ['ReadWriteOncePod'] }, 'persistence.accessModes: ["ReadWriteOncePod"]'],
    [{ 'persistence.selector': { matchLabels: { a: 'b' } } }, 'persistence.selector: {"matchLabels"'],
    [{ 'persistence.labels': { a: 'b' } }, 'persistence.labels: {"a":"b"}'],
    [{ 'persistence.annotations': { a: 'b' } }, 'persistence.annotations: {"a":"b"}'],
    [{ podManagementPolicy: 'OrderedReady', readiness: 'ruok' }, 'podManagementPolicy: "OrderedReady"'],
    [{ nameOverride: 'a', fullnameOverride: 'zoo-zookeeper' }, 'nameOverride: "a"'],
  ])('from %j back to the defaults is refused', async (before, kept) => {
    const refusal = await replaceValues(before, {});
    expect(refusal).toContain(kept);
    expect(refusal).toContain('--reuse-values');
  });

  it.each<[string, Values, Values, Change[]]>([
    [
      'a post-renderer overrides a value that stays the same',
      { 'persistence.size': '30Gi' },
      { logLevel: 'WARN' },
      [[`${CLAIM}.spec.resources.requests.storage`, '50Gi']],
    ],
    [
      'the values take over from a post-renderer',
      {},
      { 'persistence.size': '50Gi' },
      [[`${CLAIM}.spec.resources.requests.storage`, '50Gi']],
    ],
    [
      'the API server has rewritten the size',
      { 'persistence.size': '1.5Gi' },
      {},
      [[`${CLAIM}.spec.resources.requests.storage`, '1536Mi']],
    ],
    [
      'a post-renderer has added labels',
      {},
      {},
      [
        [`${CLAIM}.metadata.labels`, { team: 'a' }],
        ['StatefulSet spec.selector.matchLabels.team', 'a'],
      ],
    ],
    [
      'a post-renderer has set fields whose values have their defaults',
      {},
      { logLevel: 'WARN' },
      [
        [`${CLAIM}.spec.storageClassName`, 'fast'],
        [`${CLAIM}.spec.accessModes`, ['ReadWriteOncePod']],
        [`${CLAIM}.spec.selector`, { matchLabels: { a: 'b' } }],
        [`${CLAIM}.spec.resources.requests.storage`, '50Gi'],
        ['StatefulSet spec.podManagementPolicy', 'OrderedReady'],
        ['StatefulSet spec.selector.matchLabels', { 'app.kubernetes.io/name': 'shop' }],
      ],
    ],
    [
      'the class moves to a global value',
      { 'persistence.storageClass': 'a' },
      { 'persistence.storageClass': '', 'global.storageClass': 'a' },
      [],
    ],
    ['the unused size changes', { 'persistence.enabled': false }, { 'persistence.size': '1Gi' }, []],
    [
      'there is a second claim and a selector',
      { 'persistence.dataLogDir.enabled': true, 'persistence.selector': { matchLabels: { a: 'b' } } },
      { replicaCount: 5 },
      [],
    ],
  ])('is accepted if %s', async (_, before, after, changes) => {
    expect(await upgrade(before, after, ...changes)).toBe('');
  });
});

it.skipIf(HELM_PATH === '').each<[Values, Values, string]>([
  [{ fullnameOverride: 'zk' }, {}, 'set fullnameOverride=zk'],
  [{ observers: { replicaCount: 1 } }, { fullnameOverride: 'zk' }, 'set fullnameOverride=zoo-zookeeper.'],
  [{}, { fullnameOverride: 'zoo-zookeeper' }, ''],
  [{ persistence: { enabled: false } }, { persistence: { enabled: false }, fullnameOverride: 'zk' }, ''],
  [{ nameOverride: 'zk' }, {}, 'set fullnameOverride=zoo-zk.'],
])('an upgrade from %j to %j keeps the members on their PVCs: "%s"', async (before, after, refusal) => {
  expect(await replaceValues(before, after)).toEqual(refusal && expect.stringContaining(refusal));
});

it.skipIf(HELM_PATH === '')(
  'a parent chart may add a second ensemble, but not rename the first',
  async () => {
    const live = deploy(await renderPaths({}));
    const upgrade = async (zookeeper: Values) => {
      const { stdout } = await tryRenderChart({}, { chartPath: createParentChart({ zookeeper }) });
      return (await runSafetyCheck(parseYamlDocuments(stdout), live)).refusal;
    };
    expect(await upgrade({ nameOverride: 'second' })).toBe('');
    expect(await upgrade({ fullnameOverride: 'zk' })).toContain(
      'set zookeeper.fullnameOverride=zoo-zookeeper.',
    );
  },
);
