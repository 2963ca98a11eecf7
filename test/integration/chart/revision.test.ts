import { describe, expect, it } from 'vitest';
import { extractObjects } from '../../../src/manifest/objects/objects.ts';
import { valueAt } from '../../../src/manifest/objects/yaml-value.ts';
import { CHART_VALUE_SETS, HELM_PATH, renderChartTemplates, type Values } from '../../support/helm.ts';
import { listFindings, parseYamlDocuments } from '../../unit/manifest/manifests.ts';
import { readEnvironment, useApiServer } from './rendered.ts';

type Objects = ReturnType<typeof extractObjects>;

const render = async (values: Values) =>
  extractObjects(parseYamlDocuments(await renderChartTemplates(values)));

const listTemplates = (objects: Objects) =>
  objects.filter(({ kind }) => kind === 'StatefulSet').map(({ tree }) => valueAt(tree, 'spec', 'template'));

describe.skipIf(HELM_PATH === '')('the settings of a revision of the chart', () => {
  it.each<[Values, Values]>([
    [{}, { extraConfig: 'snapCount=many' }],
    [{ heapSize: 300, logLevel: 'WARN' }, { heapSize: 400 }],
    [{ membership: 'static' }, { membership: 'static', replicaCount: 4 }],
  ])('a pod with the values %j is not affected by an upgrade to %j', async (oldValues, newValues) => {
    const [before, after] = [await render(oldValues), await render(newValues)];
    expect(readEnvironment(before, after)).toEqual(readEnvironment(before));
    expect(readEnvironment(after)).not.toEqual(readEnvironment(before));
  });

  it.each<[Values, Values, object]>([
    [{}, { replicaCount: 5 }, { ZK_REPLICAS: '5' }],
    [{}, { observers: { replicaCount: 1 } }, { ZK_ENSEMBLE: expect.stringContaining('observer-100') }],
    [
      { observers: { replicaCount: 1 } },
      { observers: { replicaCount: 2 } },
      { ZK_ENSEMBLE: expect.stringContaining('observer-101') },
    ],
    [{}, { restore: { from: 'latest', at: 'Sat Jan 31 03:00:00 UTC 2026' } }, { ZK_RESTORE_FROM: 'upload' }],
  ])('an upgrade from %j to %j restarts no pod', async (oldValues, newValues, variables) => {
    const [before, after] = [await render(oldValues), await render(newValues)];
    expect(listTemplates(after)).toEqual(expect.arrayContaining(listTemplates(before)));
    expect(readEnvironment(before, after)).toMatchObject(variables);
  });

  describe.each([
    ['extraEnvVarsCM', 'kind: ConfigMap\ndata'],
    ['extraEnvVarsSecret', 'kind: Secret\nstringData'],
  ])('with %s', (value, header) => {
    const own = extractObjects(
      parseYamlDocuments(`${header}: { ZK_TICK_TIME: "500", ZK_REPLICAS: "1" }\nmetadata: { name: own }`),
    );
    const renderWithOwn = async (values: Values) => [
      ...(await render({ [value]: 'own', ...values })),
      ...own,
    ];

    it('the user’s variables override the chart’s, and extraEnvVars overrides both', async () => {
      const values = { tickTime: 3_000, logLevel: 'WARN' };
      expect(readEnvironment(await renderWithOwn(values))).toMatchObject({
        ZK_TICK_TIME: '500',
        ZK_REPLICAS: '1',
        ZK_LOG_LEVEL: 'WARN',
      });
      const extraEnvVars = [{ name: 'ZK_TICK_TIME', value: '$(ZK_TICK_TIME)0' }];
      expect(readEnvironment(await renderWithOwn({ ...values, extraEnvVars }))['ZK_TICK_TIME']).toBe('5000');
    });

    it('a pod keeps the settings of its revision, and scaling restarts no pod', async () => {
      const before = await renderWithOwn({});
      const after = await renderWithOwn({ extraConfig: 'snapCount=many', membership: 'static' });
      const notPruned = before.filter(({ name }) => !after.some((each) => each.name === name));
      expect(notPruned.map(({ tree }) => valueAt(tree, 'metadata', 'annotations'))).toMatchObject([
        { 'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false' },
      ]);
      const withoutOwn = (objects: Objects) => objects.filter(({ name }) => name !== 'own');
      expect(readEnvironment(before, withoutOwn([...after, ...notPruned]))).toEqual(
        readEnvironment(withoutOwn(before)),
      );
      expect(readEnvironment(after)['ZK_EXTRA_CONFIG']).toBe('snapCount=many\n');
      expect(listTemplates(await renderWithOwn({ replicaCount: 5 }))).toEqual(listTemplates(before));
    });
  });

  it('an entry of extraEnvVars can extend the server list', async () => {
    const extraEnvVars = [{ name: 'ZK_ENSEMBLE', value: '$(ZK_ENSEMBLE);other' }];
    const objects = await render({ observers: { replicaCount: 1 }, extraEnvVars });
    expect(readEnvironment(objects)['ZK_ENSEMBLE']).toMatch(/^zoo-zookeeper-0;.*:observer;other$/);
  });

  it('a value is not expanded, but an entry of extraEnvVars can refer to a setting or extend it', async () => {
    const extraEnvVars = [
      { name: 'JVMFLAGS', value: '$(JVMFLAGS) -Db=$(ZK_REPLICAS)' },
      { name: 'ZK_READINESS', value: 'ruok' },
    ];
    const objects = await render({ jvmFlags: '-Da=$(POD_NAME)$$', extraConfig: 'a=$$', extraEnvVars });
    expect(readEnvironment(objects)).toMatchObject({
      JVMFLAGS: '-Da=$(POD_NAME)$$ -Db=3',
      ZK_EXTRA_CONFIG: 'a=$$\n',
      ZK_READINESS: 'ruok',
    });
  });

  it.each(CHART_VALUE_SETS.filter(({ name }) => /^(variables|logins|restore|storage|observers)$/.test(name)))(
    'the upgrade check has the variables of the new members before the ConfigMap is updated (values: $name)',
    async ({ values }) => {
      const objects = await render({ ...values, upgradeCheck: { enabled: true } });
      const live = objects.filter(({ name }) => name !== 'zoo-zookeeper-config');
      expect(readEnvironment(objects, live, 'zoo-zookeeper-check')).toEqual(readEnvironment(objects));
    },
  );

  it('the upgrade check has its own labels, and the node affinity and the ServiceAccount of the members', async () => {
    const nodeAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [] };
    const values = {
      rbac: { create: true },
      podLabels: { mesh: 'enabled' },
      affinity: { nodeAffinity, podAntiAffinity: {} },
      upgradeCheck: { enabled: true, podLabels: { mesh: 'disabled' } },
    };
    const flags = [...(await useApiServer(await render(values))), '--is-upgrade'];
    const job = extractObjects(parseYamlDocuments(await renderChartTemplates(values, flags))).find(
      ({ kind, name }) => kind === 'Job' && name.endsWith('-check'),
    );
    const template = valueAt(job?.tree, 'spec', 'template');
    expect(template).toMatchObject({
      metadata: { labels: { mesh: 'disabled', 'app.kubernetes.io/name': 'zookeeper-check' } },
      spec: { serviceAccountName: 'zoo-zookeeper' },
    });
    expect(valueAt(template, 'spec', 'affinity')).toEqual({ nodeAffinity });
  });

  it('`check --manifest` reports no error for the StatefulSet without its ConfigMap', async () => {
    const statefulSets = (await render({})).filter(({ kind }) => kind === 'StatefulSet');
    expect(await listFindings(statefulSets.map(({ tree }) => tree))).toEqual([
      expect.stringMatching(/^note ZK-MANIFEST-018 .* ZK_REPLICAS$/),
      expect.stringMatching(/^note ZK-MANIFEST-006 /),
    ]);
  });
});
