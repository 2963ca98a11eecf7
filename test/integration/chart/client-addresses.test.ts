/** Tests the per-member Services and markDeadPods. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { extractObjects, type KubernetesObject } from '../../../src/manifest/objects/objects.ts';
import { listAt, valueAt } from '../../../src/manifest/objects/yaml-value.ts';
import {
  buildValuesFromPaths,
  HELM_PATH,
  renderChartTemplates,
  tryRenderChart,
  type Values,
} from '../../support/helm.ts';
import { createParentChart } from '../../support/parent-chart.ts';
import { parseYamlDocuments } from '../../unit/manifest/manifests.ts';
import { buildOverlay, KUBECTL_PATH } from './rendered.ts';

const INTERNAL = { 'service.perMember.internal': true };
const TLS = { 'tls.client.enabled': true, 'tls.certManager': { enabled: true, issuerRef: { name: 'ca' } } };

const render = async (values: Values) =>
  extractObjects(
    parseYamlDocuments(
      await renderChartTemplates(buildValuesFromPaths({ fullnameOverride: 'zk', ...values })),
    ),
  );
const find = (objects: readonly KubernetesObject[], kind: string, name: string) =>
  objects.find((object) => object.kind === kind && object.name === name)?.tree;
const listMembers = (port: number, count = 3, name = 'zk') =>
  Array.from(
    { length: count },
    (_, ordinal) => `${name}-${ordinal}.default.svc.cluster.local:${port}`,
  ).join();

describe.skipIf(HELM_PATH === '')('the per-member Services of the chart', () => {
  it('change no other object, so no member restarts', async () => {
    const values = { 'managedUpgrades.enabled': true, 'observers.replicaCount': 1 };
    const before = new Set((await render(values)).map(({ tree }) => JSON.stringify(tree)));
    const changed = (await render({ ...values, ...INTERNAL })).filter(
      ({ tree }) => !before.has(JSON.stringify(tree)),
    );
    expect(changed.map(({ kind, name }) => `${kind}/${name}`)).toEqual([
      'Service/zk-0',
      'Service/zk-1',
      'Service/zk-2',
    ]);
  });

  it.each<[Values, string]>([
    [{ internal: true }, 'ClusterIP'],
    [{ enabled: true }, 'LoadBalancer'],
    [{ enabled: true, internal: true }, 'LoadBalancer'],
    [{ enabled: true, type: 'ClusterIP' }, 'ClusterIP'],
  ])('with %j have the type %s', async (perMember, type) => {
    expect(find(await render({ 'service.perMember': perMember }), 'Service', 'zk-2')).toMatchObject({
      spec: { type },
    });
  });

  it("are in cert-manager's certificate, which a scale-up does not change", async () => {
    const listNames = async (replicaCount: number) =>
      listAt(
        find(await render({ ...INTERNAL, ...TLS, replicaCount }), 'Certificate', 'zk-tls'),
        'spec',
        'dnsNames',
      );
    expect(await listNames(3)).toEqual(
      expect.arrayContaining(['zk', 'zk-0', 'zk-4.default.svc.cluster.local']),
    );
    expect(await listNames(5)).toEqual(await listNames(3));
  });

  const LONGEST_NAME = 'z'.repeat(43);
  it.each<[string, Values, string]>([
    ['connectionString', {}, 'zk.default.svc.cluster.local:2181'],
    ['connectionString', { ...INTERNAL, clusterDomain: null }, listMembers(2181)],
    [
      'connectionString',
      { ...INTERNAL, replicaCount: 5, fullnameOverride: LONGEST_NAME },
      listMembers(2181, 5, LONGEST_NAME),
    ],
    ['connectionString', { ...INTERNAL, ...TLS, 'service.disableBaseClientPort': true }, listMembers(3181)],
    ['tlsConnectionString', { ...INTERNAL, ...TLS }, listMembers(3181)],
  ])('a parent chart includes zookeeper.%s with %j', async (template, values, expected) => {
    const chartPath = createParentChart({
      zookeeper: buildValuesFromPaths({ fullnameOverride: 'zk', ...values }),
    });
    writeFileSync(
      join(chartPath, 'templates/app.yaml'),
      `servers: {{ include "zookeeper.${template}" .Subcharts.zookeeper | quote }}`,
    );
    const { stdout, stderr } = await tryRenderChart({}, { chartPath });
    expect(stdout, stderr).toContain(`servers: "${expected}"`);
  });
});

describe.skipIf(HELM_PATH === '')('markDeadPods', () => {
  it.each<[Values, string, boolean]>([
    [{}, 'zk', true],
    [{ 'managedUpgrades.enabled': true }, 'zk', true],
    [{ 'serviceAccount.name': 'mine' }, 'mine', false],
  ])(
    "with %j gives the account %s the status of the members' pods, and nothing else",
    async (values, account, isCreated) => {
      const objects = await render({ markDeadPods: true, ...values });
      expect(find(objects, 'ServiceAccount', account) !== undefined).toBe(isCreated);
      expect(valueAt(find(objects, 'StatefulSet', 'zk'), 'spec', 'template', 'spec')).toMatchObject({
        serviceAccountName: account,
        automountServiceAccountToken: true,
      });
      expect(find(objects, 'RoleBinding', 'zk-mark-dead-pods')).toMatchObject({
        subjects: [{ name: account }],
      });
      const resourceNames = expect.arrayContaining(['zk-0', 'zk-2', 'zk-observer-100']);
      expect(find(objects, 'Role', 'zk-mark-dead-pods')).toMatchObject({
        rules: [{ resources: ['pods/status'], verbs: ['get', 'patch'], resourceNames }],
      });
    },
  );

  it('is refused for the account default', async () => {
    await expect(render({ markDeadPods: true, 'serviceAccount.name': 'default' })).rejects.toThrow(
      'remove serviceAccount.name',
    );
  });
});

describe.skipIf(KUBECTL_PATH === '')('the component member-services', () => {
  it.each(['', 'shop-'])('selects one pod with each Service (namePrefix: "%s")', (namePrefix) => {
    const objects = buildOverlay({
      resources: ['overlays/production'],
      components: ['components/member-services'],
      namePrefix,
    });
    const name = `${namePrefix}zk-1`;
    expect(valueAt(find(objects, 'Service', name), 'spec', 'selector')).toEqual({
      'statefulset.kubernetes.io/pod-name': name,
    });
  });

  it('adds its names to the certificate, and leaves the StatefulSet as it is', () => {
    const build = (...components: string[]) =>
      buildOverlay({ resources: ['base'], components: ['components/tls', ...components] });
    const objects = build('components/member-services');
    expect(listAt(find(objects, 'Certificate', 'zk'), 'spec', 'dnsNames')).toContain('zk-2');
    expect(find(objects, 'StatefulSet', 'zk')).toEqual(find(build(), 'StatefulSet', 'zk'));
  });
});
