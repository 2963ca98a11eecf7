import { describe, expect, it } from 'vitest';
import { extractObjects, type KubernetesObject } from '../../../src/manifest/objects/objects.ts';
import { listAt, stringAt, valueAt } from '../../../src/manifest/objects/yaml-value.ts';
import { HELM_PATH, renderChartTemplates, tryRenderChart, type Values } from '../../support/helm.ts';
import { parseYamlDocuments } from '../../unit/manifest/manifests.ts';
import { buildOverlay, KUBECTL_PATH, useApiServer } from './rendered.ts';

const MANAGED = { managedUpgrades: { enabled: true } };
const render = async (values: Values) =>
  extractObjects(parseYamlDocuments(await renderChartTemplates(values)));
const find = (objects: readonly KubernetesObject[], kind: string, name: string) =>
  objects.find((object) => object.kind === kind && object.name === name)?.tree;

describe.skipIf(HELM_PATH === '')('managedUpgrades.enabled', () => {
  it('changes no pod template, and adds nothing but hooks', async () => {
    const describeRelease = (objects: readonly KubernetesObject[]) =>
      objects
        .filter(({ tree }) => stringAt(tree, 'metadata', 'annotations', 'helm.sh/hook') === undefined)
        .map(({ kind, name, tree }) => [kind, name, valueAt(tree, 'spec', 'template')]);
    const values = { observers: { replicaCount: 1 } };
    expect(describeRelease(await render({ ...values, ...MANAGED }))).toEqual(
      describeRelease(await render(values)),
    );
  });

  it.each<[number, Values, number]>([
    [1, {}, 1],
    [3, {}, 0],
    [1, { updateStrategy: { type: 'OnDelete' } }, 0],
    [1, MANAGED, 0],
  ])(
    'with %d of 3 pods updated, an upgrade to %j exits with %d',
    async (updatedReplicas, values, exitCode) => {
      const set = find(await render(MANAGED), 'StatefulSet', 'zoo-zookeeper') as object;
      const live = extractObjects([{ ...set, status: { replicas: 3, updatedReplicas } }]);
      const extraArgs = [...(await useApiServer(live)), '--is-upgrade'];
      expect(await tryRenderChart(values, { extraArgs })).toMatchObject({
        exitCode,
        stderr: exitCode === 0 ? '' : expect.stringContaining('is not complete'),
      });
    },
  );
});

it.skipIf(KUBECTL_PATH === '')(
  'the Job of the production overlay follows a name prefix and the image, also beside a backup',
  () => {
    const objects = buildOverlay({
      resources: ['overlays/production'],
      components: ['components/backup-pvc'],
      namePrefix: 'shop-',
      images: [{ name: 'registry.example/zk-entrypoint', newTag: 'next' }],
    });
    expect(valueAt(find(objects, 'Job', 'shop-zk-upgrade'), 'spec', 'template')).toMatchObject({
      metadata: { labels: { 'zk-upgrade-of': 'shop-zk' } },
      spec: {
        serviceAccountName: 'shop-zk-upgrade',
        containers: [{ image: 'registry.example/zk-entrypoint:next', args: ['shop-zk'] }],
      },
    });
    const listNames = (role: string) =>
      listAt(find(objects, 'Role', role), 'rules').flatMap((rule) => listAt(rule, 'resourceNames'));
    const pods = (count: number) => Array.from({ length: count }, (_, ordinal) => `shop-zk-${ordinal}`);
    expect(listNames('shop-zk-upgrade')).toEqual([...pods(7), ...pods(7)]);
    expect(listNames('shop-zk-backup')).toEqual([...pods(5), ...pods(5)]);
    expect(listNames('shop-zk')).toEqual(['shop-zk']);
  },
);
