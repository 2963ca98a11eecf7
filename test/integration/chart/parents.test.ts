/** Tests the chart with values as parent charts and their users set them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseChartValues } from '../../../scripts/generate/chart-reference.ts';
import { stringAt, valueAt } from '../../../src/manifest/objects/yaml-value.ts';
import {
  buildValuesFromPaths,
  CHART_PATH,
  fetchToolOrSkip,
  HELM_PATH,
  renderChartTemplates,
  tryRenderChart,
  type Values,
} from '../../support/helm.ts';
import { validateAgainstSchema } from '../../support/kubernetes-schemas.ts';
import { createParentChart } from '../../support/parent-chart.ts';
import { checkManifestDocuments, parseYamlDocuments } from '../../unit/manifest/manifests.ts';

const HELM_3_PATH = fetchToolOrSkip('helm3');

async function renderParent(values: Values, helmPath = HELM_PATH) {
  const { exitCode, stdout, stderr } = await tryRenderChart(
    {},
    { chartPath: createParentChart(values), helmPath },
  );
  expect(exitCode, stderr).toBe(0);
  return parseYamlDocuments(stdout);
}

/** The kinds of values that public parent charts give to their ZooKeeper dependency, and the members that they get. */
const PARENTS: readonly (readonly [kind: string, values: Values, members: number])[] = [
  ['no number of members, like Druid', { zookeeper: { enabled: true } }, 3],
  [
    'an old Bitnami version, like DolphinScheduler',
    {
      zookeeper: {
        service: { port: 2181 },
        fourlwCommandsWhitelist: 'srvr,ruok,wchs,cons',
        persistence: { enabled: false, size: '4Gi', storageClass: '-' },
      },
    },
    3,
  ],
  [
    "Bitnami's globals, like Solr and Dremio",
    {
      global: { imageRegistry: '', imagePullSecrets: [], security: { allowInsecureImages: false } },
      zookeeper: { replicaCount: 3, resourcesPreset: 'micro', resources: {}, persistence: { size: '2Gi' } },
    },
    3,
  ],
  ['its own keys, like NiFi', { zookeeper: { url: '', port: 2181, replicaCount: 3 } }, 3],
  [
    'a heap and only a request, like Pinot',
    {
      zookeeper: {
        urlOverride: 'zk:2181/shop',
        image: { PullPolicy: 'IfNotPresent' },
        env: { ZK_HEAP_SIZE: '256M' },
        replicaCount: 1,
        heapSize: '900',
        jvmFlags: '-Djute.maxbuffer=2000000',
        autopurge: { purgeInterval: 2, snapRetainCount: 4 },
        resources: { requests: { memory: '2.25Gi' } },
      },
    },
    1,
  ],
  ['a fixed name, like Pinpoint', { zookeeper: { fullnameOverride: 'trace-zookeeper', replicaCount: 3 } }, 3],
  [
    'null globals, like SigNoz',
    {
      global: { imageRegistry: null, storageClass: null, imagePullSecrets: null, compatibility: null },
      zookeeper: {
        image: { registry: null },
        namespaceOverride: '',
        replicaCount: 1,
        pdb: { create: false },
        metrics: { enabled: true, service: { enabled: true } },
        persistence: { storageClass: null, existingClaim: '' },
        resources: { limits: {}, requests: { memory: '300Mi', cpu: '50m' } },
      },
    },
    1,
  ],
];

describe.skipIf(HELM_PATH === '' || HELM_3_PATH === '').each([
  ['Helm 4', HELM_PATH],
  ['Helm 3', HELM_3_PATH],
])('as a dependency, with %s', (_, helmPath) => {
  it.each(PARENTS)('the members would start under a parent with %s', async (_kind, values, members) => {
    const objects = await renderParent(values, helmPath);
    for (const object of objects) await validateAgainstSchema(object);
    const results = await checkManifestDocuments(objects);
    expect(results.flatMap(({ pods }) => pods)).toHaveLength(members);
    const isEphemeral = valueAt(values, 'zookeeper', 'persistence', 'enabled') === false;
    const codes = results.flatMap(({ findings }) => findings.map(({ code }) => code));
    expect([...new Set(codes)]).toEqual(isEphemeral ? ['ZK-MANIFEST-014'] : []);
  });

  it.each<[string, unknown, string]>([
    ['auth.client.enable', true, 'auth.client.enabled'],
    ['backup.enable', true, 'backup.enabled'],
    ['tls.client.Enabled', true, 'tls.client.enabled'],
    ['tls.enabled', true, 'tls.client.enabled'],
    ['managedUpgrades.enabeld', false, 'managedUpgrades.enabled'],
    ['managedUpgrade.enable', false, 'managedUpgrades.enabled'],
    ['auth.clients.enabled', true, 'auth.client.enabled'],
    ['persistance.size', '50Gi', 'persistence.size'],
    ['persistence.storageClassName', 'fast', 'persistence.storageClass'],
    ['networkPolicy.allow_external', false, 'networkPolicy.allowExternal'],
    ['priorityClass', 'high', 'priorityClassName'],
    ['replicas', 5, 'replicaCount'],
    ['ticktime', 1000, 'tickTime'],
    ['resource', { limits: { memory: '4Gi' } }, 'resources'],
  ])('the misspelled key %s is refused', async (path, value, meant) => {
    const chartPath = createParentChart({ zookeeper: buildValuesFromPaths({ [path]: value }) });
    expect((await tryRenderChart({}, { chartPath, helmPath })).stderr).toContain(
      `zookeeper.${path} is not a value of this chart: did you mean zookeeper.${meant}?`,
    );
  });

  it('a parent keeps its own keys in the way that the refusal names', async () => {
    const own = { replicas: 1, tls: { enabled: true } };
    const render = (zookeeper: Values) =>
      tryRenderChart({}, { chartPath: createParentChart({ zookeeper }), helmPath });
    const { stderr } = await render({ ...own, parentKeys: ['replicas'] });
    expect(stderr.match(/add \S+ to the list zookeeper\.parentKeys/g)).toEqual([
      'add tls.enabled to the list zookeeper.parentKeys',
    ]);
    expect(await render({ ...own, parentKeys: ['replicas', 'tls.enabled'] })).toMatchObject({ exitCode: 0 });
  });

  it.each<[string, Values]>([
    ['resemble none of ours', { host: 'zk', name: 'zk', path: '/shop', ssl: true, external: { url: 'zk' } }],
    ['are in our sections', { auth: { username: 'shop' }, backup: { bucket: 'a' }, tls: { caFile: 'a' } }],
    ['resemble a section of ours, but not its keys', { images: { init: 'busybox' }, services: ['a'] }],
    ["resemble only a key of Bitnami's chart", { configs: { a: 'b' }, commands: ['a'] }],
    ['ask for the default', { enable: true, replicas: 3, backup: { enable: false }, toleration: [] }],
    ['accompany the right key', { replicas: 1, replicaCount: 5, image: { Tag: 'a', tag: 'b' } }],
  ])("a parent's own keys pass if they %s", async (_kind, zookeeper) => {
    expect(await renderParent({ zookeeper }, helmPath)).not.toEqual([]);
  });

  const REMOVABLE =
    /^(enabled|resources|\w+\.resources|\w+Probe|\w+SecurityContext|updateStrategy|podAntiAffinityPreset|topologySpreadConstraints|pdb|networkPolicy)(\.|$)/;
  const paths = parseChartValues(readFileSync(join(CHART_PATH, 'values.yaml'), 'utf8'))
    .map(({ path }) => path)
    .filter((path) => !REMOVABLE.test(path));
  const toNulls = (depth: number) =>
    buildValuesFromPaths(Object.fromEntries(paths.map((path) => [path.split('.', depth).join('.'), null])));

  it.each<[string, Values]>([
    ['every top-level key', toNulls(1)],
    ['every key of the second level', toNulls(2)],
    ['every value', toNulls(9)],
    [
      'keys and items inside values',
      {
        podLabels: { team: null },
        tolerations: [null],
        resources: { limits: { 'ephemeral-storage': null } },
        global: { imagePullSecrets: [null], compatibility: { openshift: { adaptSecurityContext: null } } },
      },
    ],
  ])('null in %s gives the defaults, in a parent and in a values file', async (_kind, values) => {
    const { global = {}, ...zookeeper } = values;
    expect(await renderParent({ global, zookeeper }, helmPath)).toEqual(await renderParent({}, helmPath));
    expect(await tryRenderChart(values, { helmPath })).toEqual(await tryRenderChart({}, { helmPath }));
  });

  it('null removes a default that the pods can do without', async () => {
    const zookeeper = { resources: { limits: { cpu: null } }, podSecurityContext: null, livenessProbe: null };
    const { stdout, stderr } = await tryRenderChart(zookeeper, { helmPath });
    const set = parseYamlDocuments(stdout).find((each) => stringAt(each, 'kind') === 'StatefulSet');
    const pod = valueAt(set, 'spec', 'template', 'spec');
    expect(valueAt(pod, 'containers', 0, 'resources', 'limits'), stderr).toEqual({ memory: '1Gi' });
    expect(pod).not.toHaveProperty('securityContext');
    expect(pod).not.toHaveProperty('containers.0.livenessProbe');
  });
});

describe.skipIf(HELM_PATH === '')('the values of a user', () => {
  it.each<[Values, string]>([
    [{ 'resources.requests.memory': '2Gi' }, '500m 2Gi 2 2Gi'],
    [{ 'resources.requests.memory': '1.1G' }, '500m 1.1G 2 1.1G'],
    [{ 'resources.requests.cpu': 4 }, '4 1Gi 4 1Gi'],
    [{ 'resources.limits': { cpu: 0.25, memory: '768Mi' } }, '0.25 768Mi 0.25 768Mi'],
    [{ 'resources.requests.memory': '2Gi', heapSize: 1024 }, '500m 2Gi 2 2Gi'],
    [{ 'resources.requests.memory': '2Gi', heapSize: 2048 }, '500m 2Gi 2 2816Mi'],
    [{ 'resources.requests.memory': '1G' }, '500m 1G 2 1Gi'],
    [{ 'resources.limits.memory': '4Gi' }, '500m 1Gi 2 4Gi'],
  ])('with %j, the requests and limits are %s', async (values, expected) => {
    const objects = parseYamlDocuments(await renderChartTemplates(buildValuesFromPaths(values)));
    const set = objects.find((each) => stringAt(each, 'kind') === 'StatefulSet');
    const resources = valueAt(set, 'spec', 'template', 'spec', 'containers', 0, 'resources');
    const amounts = ['requests', 'limits'].flatMap((side) =>
      ['cpu', 'memory'].map((name) => stringAt(resources, side, name)),
    );
    expect(amounts.join(' ')).toBe(expected);
  });

  it("the default limit of the upgrade's Jobs follows their request", async () => {
    const managedUpgrades = { enabled: true, resources: { requests: { memory: '333Mi' } } };
    expect(await renderChartTemplates({ managedUpgrades })).toMatch(/limits:\s+cpu: "1"\s+memory: 333Mi/);
  });

  it.each([
    ['', 'signoz/zookeeper', true],
    ['', 'confluentinc/cp-zookeeper', true],
    ['docker.io', 'zookeeper', true],
    ['mirror.example', 'bitnami/zookeeper', true],
    ['', 'zookeeper', false],
    ['', 'registry.example/library/zookeeper', false],
    ['registry.example', 'signoz/zookeeper', false],
    ['docker.io', 'library/zookeeper', true],
    ['registry.example', 'zookeeper', false],
    ['', 'registry.example/team/zookeeper', false],
  ])(
    'the image "%s" "%s" is refused as that of another project: %s',
    async (registry, repository, isRefused) => {
      const { stdout, stderr } = await tryRenderChart({ image: { registry, repository } });
      expect(stderr).toEqual(isRefused ? expect.stringContaining('needs a zk-entrypoint image') : '');
      const results = await checkManifestDocuments(parseYamlDocuments(stdout));
      expect(
        results.flatMap(({ findings }) => findings).filter(({ severity }) => severity === 'error'),
      ).toEqual([]);
    },
  );

  it('the labels and annotations of the backup pods are not evaluated', async () => {
    const podAnnotations = {
      'vault.example/template': '{{ with secret "kv/store" }}{{ .Data.conf }}{{ end }}',
    };
    const objects = parseYamlDocuments(
      await renderChartTemplates({ backup: { enabled: true, podAnnotations } }),
    );
    const cronJob = objects.find((each) => stringAt(each, 'kind') === 'CronJob');
    const metadata = valueAt(cronJob, 'spec', 'jobTemplate', 'spec', 'template', 'metadata');
    expect(valueAt(metadata, 'annotations')).toMatchObject(podAnnotations);
  });

  it('resources that no pod has are not checked', async () => {
    const resources = { requests: { cpu: 3 }, limits: { cpu: '2500m' } };
    const { stderr } = await tryRenderChart({ backup: { resources }, observers: { resources } });
    expect(stderr).toBe('');
  });
});
