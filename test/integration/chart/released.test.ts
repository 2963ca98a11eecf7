/** Compares what values and overlays, as users write them, do in the latest release and now. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { checkPreviousUpgrade } from '../../../src/controller/hooks/previous-chart.ts';
import { extractObjects, type KubernetesObject, labelsAt } from '../../../src/manifest/objects/objects.ts';
import { listAt, stringAt, valueAt } from '../../../src/manifest/objects/yaml-value.ts';
import { parseResources } from '../../../src/operations/cluster/resources.ts';
import { CHART_PATH, fetchToolOrSkip, HELM_PATH, tryRenderChart, type Values } from '../../support/helm.ts';
import { LATEST_RELEASE } from '../../support/releases.ts';
import { createTempDirectory } from '../../support/run-program.ts';
import { KUBERNETES_MANIFESTS_DIR, parseYamlDocuments } from '../../unit/manifest/manifests.ts';
import { buildOverlay, KUBECTL_PATH, type Overlay, readEnvironment, useApiServer } from './rendered.ts';

let releaseDir: string;
beforeAll(() => {
  releaseDir = mkdtempSync(join(tmpdir(), 'zk-releases-'));
  const cwd = join(CHART_PATH, '..');
  // In CI the clone may belong to another user.
  const args = ['-c', `safe.directory=${cwd}`, 'archive', LATEST_RELEASE, 'image/kubernetes', 'chart'];
  execFileSync('tar', ['-x', '-C', releaseDir], { input: execFileSync('git', args, { cwd }) });
});
afterAll(() => rmSync(releaseDir, { recursive: true, force: true }));

const findStatefulSet = (objects: readonly KubernetesObject[]) =>
  objects.find(({ kind }) => kind === 'StatefulSet') as KubernetesObject;

/** Asserts that the members get the same variables, and that applying `current` over `released` disturbs nothing. */
function expectCompatible(released: KubernetesObject[], current: KubernetesObject[]): void {
  const [before, after] = [released, current].map((objects) => {
    const { name, tree } = findStatefulSet(objects);
    const { selector, serviceName, podManagementPolicy } = valueAt(tree, 'spec') as Record<string, unknown>;
    const claims = listAt(tree, 'spec', 'volumeClaimTemplates').map((claim) => [
      valueAt(claim, 'metadata'),
      valueAt(claim, 'spec'),
    ]);
    return {
      variables: readEnvironment(objects, objects, name),
      immutable: { name, selector, serviceName, podManagementPolicy, claims },
      // Pruning would delete a PVC that is no longer rendered.
      claims: objects.filter(({ kind }) => kind === 'PersistentVolumeClaim').map((claim) => claim.name),
    };
  });
  delete after?.variables['QUORUM_LOGIN_SOURCE'];
  expect(after).toEqual(before);

  const oldPodLabels = Object.fromEntries(
    labelsAt(findStatefulSet(released).tree, 'spec', 'template', 'metadata', 'labels'),
  );
  for (const { kind, name, tree } of current)
    if (kind === 'Service')
      expect(oldPodLabels, `${name} must select the old pods`).toMatchObject(
        valueAt(tree, 'spec', 'selector') as object,
      );
}

const patchConfigMap = (name: string, data: object) => ({
  patch: stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data }),
});
const editConfigMap = (name: string, op: string, key: string, value: string) => ({
  target: { kind: 'ConfigMap', name },
  patch: stringify([{ op, path: `/data/${key}`, value }]),
});
const patchContainer = (container: object) => ({
  patch: stringify({
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'zk' },
    spec: { template: { spec: { containers: [{ name: 'zookeeper', ...container }] } } },
  }),
});
const REPLACED_ENV_FROM = {
  patches: [
    patchContainer({ envFrom: [{ configMapRef: { name: 'zk-config' } }, { secretRef: { name: 'mine' } }] }),
  ],
  secretGenerator: [{ name: 'mine', literals: ['JVMFLAGS=-Da=b'] }],
};
const [BASE, FIVE, RESTORE] = [['base'], ['overlays/five-members'], ['overlays/restore-from-s3']] as const;

describe.skipIf(KUBECTL_PATH === '')('an overlay has the same effect as in the latest release', () => {
  it.each<[string, Overlay]>([
    ['the base', { resources: BASE }],
    ['one member', { resources: ['overlays/development'] }],
    [
      'a name prefix, a namespace and labels',
      {
        resources: FIVE,
        namePrefix: 'shop-',
        namespace: 'shop',
        labels: [{ pairs: { team: 'a' }, includeSelectors: true }],
      },
    ],
    [
      'components and a name suffix',
      { resources: BASE, components: ['components/auth', 'components/backup-pvc'], nameSuffix: '-a' },
    ],
    ['a restore with a name prefix', { resources: RESTORE, namePrefix: 'shop-' }],
    [
      'a generator that merges',
      {
        resources: FIVE,
        configMapGenerator: [{ name: 'zk-config', behavior: 'merge', literals: ['ZK_HEAP_SIZE=1g'] }],
      },
    ],
    ['a replaced envFrom', { resources: BASE, ...REPLACED_ENV_FROM }],
    [
      'a variable in the container',
      { resources: FIVE, patches: [patchContainer({ env: [{ name: 'ZK_REPLICAS', value: '7' }] })] },
    ],
    ['a restore and a replaced envFrom', { resources: RESTORE, ...REPLACED_ENV_FROM }],
    ['five members and a replaced envFrom', { resources: FIVE, ...REPLACED_ENV_FROM }],
    [
      'a restore from a file',
      { resources: RESTORE, patches: [patchConfigMap('zk-config', { ZK_RESTORE_FROM: '/backups/zk.tar' })] },
    ],
    [
      'seven members',
      { resources: FIVE, patches: [editConfigMap('zk-config', 'replace', 'ZK_REPLICAS', '7')] },
    ],
    [
      'seven members in zk-bootstrap',
      { resources: FIVE, patches: [patchConfigMap('zk-bootstrap', { ZK_REPLICAS: '7' })] },
    ],
    [
      'a JSON patch that replaces a key of zk-bootstrap',
      { resources: FIVE, patches: [editConfigMap('zk-bootstrap', 'replace', 'ZK_REPLICAS', '7')] },
    ],
    [
      'a JSON patch that adds a key to zk-bootstrap',
      {
        resources: RESTORE,
        patches: [editConfigMap('zk-bootstrap', 'add', 'ZK_RESTORE_AT', '2026-01-31T03:00:00Z')],
      },
    ],
  ])('%s', (_, overlay) => {
    const released = buildOverlay(overlay, join(releaseDir, 'image/kubernetes'));
    expectCompatible(released, buildOverlay(overlay, KUBERNETES_MANIFESTS_DIR));
  });
});

/** Only before Helm 4.2 does an upgrade list the kept ConfigMaps. */
const HELM_3_PATH = fetchToolOrSkip('helm3');

async function render(
  values: Values,
  chartPath: string,
  extraArgs: readonly string[] = [],
  helmPath = HELM_PATH,
) {
  const { exitCode, stdout, stderr } = await tryRenderChart(values, { chartPath, extraArgs, helmPath });
  expect(exitCode, stderr).toBe(0);
  return extractObjects(parseYamlDocuments(stdout));
}

const OVERRIDES = { JVMFLAGS: '-Djute.maxbuffer=8388608', ZK_MAX_CLIENT_CNXNS: '500', ZK_READINESS: 'ruok' };
const OVERRIDDEN = { jvmFlags: '-Da=b', maxClientCnxns: 50 };
const SECRET = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'mine', namespace: 'default' },
  stringData: OVERRIDES,
};
const CONFIG_MAP = { apiVersion: 'v1', kind: 'ConfigMap', metadata: SECRET.metadata, data: OVERRIDES };

describe.skipIf(HELM_PATH === '')('values have the same effect as in the latest release', () => {
  it.each<[string, Values]>([
    ['the defaults', {}],
    [
      'settings and observers',
      { ...OVERRIDDEN, heapSize: 300, extraConfig: 'snapCount=5000', observers: { replicaCount: 1 } },
    ],
    [
      'a variable that extends a setting',
      { ...OVERRIDDEN, extraEnvVars: [{ name: 'JVMFLAGS', value: '$(JVMFLAGS) -Dc=d' }] },
    ],
    [
      'a Secret that the release creates',
      { ...OVERRIDDEN, extraEnvVarsSecret: 'mine', extraDeploy: [SECRET] },
    ],
    [
      'a ConfigMap that the release creates',
      { ...OVERRIDDEN, extraEnvVarsCM: 'mine', extraDeploy: [CONFIG_MAP] },
    ],
    ['a restore', { restore: { from: 'latest' }, backup: { enabled: true } }],
  ])('%s', async (_, values) => {
    expectCompatible(await render(values, join(releaseDir, 'chart')), await render(values, CHART_PATH));
  });

  it('`--reuse-values` works with the defaults of the latest release', async () => {
    // That flag replaces the new chart's defaults with those of the installed one.
    const chart = createTempDirectory();
    cpSync(CHART_PATH, chart, { recursive: true });
    cpSync(join(releaseDir, 'chart/values.yaml'), join(chart, 'values.yaml'));
    expectCompatible(await render({}, join(releaseDir, 'chart')), await render({}, chart));
    const managed = { managedUpgrades: { enabled: true } };
    const listJobs = async (path: string) =>
      (await render(managed, path)).filter(({ kind }) => kind === 'Job');
    expect(await listJobs(chart)).toEqual(await listJobs(CHART_PATH));
  });

  it('with listObjects: false, Helm needs no permission to list objects', async () => {
    const values = { extraEnvVarsCM: 'mine' };
    const flags = [...(await useApiServer([], { mayList: false })), '--is-upgrade'];
    expect((await tryRenderChart(values, { extraArgs: flags })).stderr).toContain('error calling lookup');
    await render({ ...values, listObjects: false }, CHART_PATH, flags);
  });

  it("the hooks of the latest release's chart still run in this image", async () => {
    const chart = join(releaseDir, 'chart');
    const managed = { managedUpgrades: { enabled: true } };
    const sasl = { auth: { client: { enabled: true, existingSecret: 'users' } } };
    const sync = async (live: KubernetesObject[]) => {
      const objects = await render(managed, chart);
      const created: string[] = [];
      const items = live.filter(({ kind }) => kind === 'StatefulSet').map(({ tree }) => tree);
      const cluster = {
        get: async () => parseResources({ items }),
        createSecret: (name: string) => created.push(name),
      };
      const variables = readEnvironment(objects, objects, 'zoo-zookeeper-prepare');
      await checkPreviousUpgrade(
        { cluster, now: Date.now } as never,
        'zoo-zookeeper',
        { voters: 3, observers: 0 },
        variables,
        '',
      );
      return created;
    };
    expect(await sync([])).toEqual(['zoo-zookeeper-quorum-password']);
    expect(await sync(await render(managed, chart))).toEqual([]);
    await expect(sync(await render({ ...managed, ...sasl }, chart))).rejects.toThrow('auth.client.enabled');
  });

  it('an upgrade to values without ConfigMaps of settings still lists the kept ones', async () => {
    const objects = await render({ extraEnvVarsSecret: 'mine' }, CHART_PATH);
    const kept = objects.filter(({ tree }) =>
      stringAt(tree, 'metadata', 'annotations', 'helm.sh/resource-policy'),
    );
    expect(kept).toHaveLength(2);
    const later = await render({}, CHART_PATH, [...(await useApiServer(kept)), '--is-upgrade'], HELM_3_PATH);
    expect(later).toEqual(expect.arrayContaining(kept));
  });

  it('an upgrade still lists the settings of earlier revisions, because `helm rollback` fails on an object that it does not', async () => {
    const values = { extraEnvVarsCM: 'mine' };
    const listNames = (objects: KubernetesObject[]) => objects.map(({ name }) => name);
    const before = await render(values, CHART_PATH);
    const otherRelease = await render({ ...values, fullnameOverride: 'zoo-zookeeper-b' }, CHART_PATH);
    const flags = [...(await useApiServer([...before, ...otherRelease])), '--is-upgrade'];
    const after = await render({ ...values, logLevel: 'WARN' }, CHART_PATH, flags, HELM_3_PATH);
    expect(readEnvironment(before, after)).toEqual(readEnvironment(before));
    expect(listNames(after)).toHaveLength(before.length + 1);
    const hashed = after.filter(({ name }) => /-config-/.test(name));
    expect(
      hashed.map(({ tree }) => stringAt(tree, 'metadata', 'annotations', 'helm.sh/resource-policy')),
    ).toEqual(['keep', 'keep']);
  });
});
