/** Tests that two ensembles in one namespace do not touch each other. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import {
  extractObjects,
  type KubernetesObject,
  labelsAt,
  matchesSelector,
} from '../../../src/manifest/objects/objects.ts';
import { listAt, valueAt, type YamlValue } from '../../../src/manifest/objects/yaml-value.ts';
import { HELM_PATH, renderChartTemplates } from '../../support/helm.ts';
import { createTempDirectory } from '../../support/run-program.ts';
import { runSafetyCheck } from '../../unit/controller/namespace.ts';
import {
  KUBERNETES_MANIFESTS_DIR,
  listFindings,
  loadTutorialManifest,
  parseYamlDocuments,
} from '../../unit/manifest/manifests.ts';
import { buildOverlay, KUBECTL_PATH, kustomize } from './rendered.ts';

const OWN_PODS = { resources: ['base'], components: ['components/network-policy', 'components/own-pods'] };
const renderRelease = async (values = {}) =>
  extractObjects(parseYamlDocuments(await renderChartTemplates(values)));

/** Lists the StatefulSets whose pods each Service, PodDisruptionBudget and NetworkPolicy selects. */
function listSelections(objects: readonly KubernetesObject[]): string[] {
  return objects.flatMap(({ kind, name, tree }) => {
    const selectors: Record<string, YamlValue[]> = {
      Service: [{ matchLabels: valueAt(tree, 'spec', 'selector') } as YamlValue],
      PodDisruptionBudget: [valueAt(tree, 'spec', 'selector')],
      NetworkPolicy: [
        valueAt(tree, 'spec', 'podSelector'),
        ...listAt(tree, 'spec', 'ingress', 0, 'from').map((peer) => valueAt(peer, 'podSelector')),
      ],
    };
    const isSelected = (set: KubernetesObject) =>
      selectors[kind]?.some((selector) =>
        matchesSelector(selector, labelsAt(set.tree, 'spec', 'template', 'metadata', 'labels')),
      );
    const sets = objects.filter((set) => set.kind === 'StatefulSet' && isSelected(set));
    return kind in selectors ? [`${name}: ${sets.map((set) => set.name).join(' ')}`] : [];
  });
}

function expectOnlyOwnPods(objects: readonly KubernetesObject[]): void {
  const selections = listSelections(objects);
  expect(selections.length).toBeGreaterThanOrEqual(7);
  // The policies for the Jobs and the pod of `helm test` must select no member at all.
  for (const line of selections)
    expect(line).toMatch(
      /-(sanity|check|upgrade|rollout):/.test(line) ? /: $/ : /^(\S+?)(-client|-headless)?: \1$/,
    );
}

async function refuseBeside(
  live: readonly KubernetesObject[],
  flags: readonly string[] = [],
): Promise<string> {
  const rendered = parseYamlDocuments(await renderChartTemplates({}, flags));
  return (
    await runSafetyCheck(
      rendered,
      live.map(({ tree }) => tree),
    )
  ).refusal;
}

const listSharedServices = async (objects: readonly KubernetesObject[]) =>
  (await listFindings(objects.map(({ tree }) => tree))).filter((line) => line.includes('ZK-MANIFEST-049'));

describe.skipIf(HELM_PATH === '' || KUBECTL_PATH === '')('two ensembles in one namespace', () => {
  it('the template for new overlays, an overlay with a name prefix and a Helm release select only their own pods', async () => {
    const objects = [
      ...buildOverlay({ resources: ['overlays/template'] }),
      ...buildOverlay({ ...OWN_PODS, namePrefix: 'shop-' }),
      ...(await renderRelease()),
    ];
    expectOnlyOwnPods(objects);
    expect(await listSharedServices(objects)).toEqual([]);
  });

  it('so do two overlays in one kustomization, even if the component is added after the prefix', () => {
    const directory = createTempDirectory();
    const write = (name: string, kustomization: object) => {
      mkdirSync(join(directory, name), { recursive: true });
      writeFileSync(join(directory, name, 'kustomization.yaml'), stringify(kustomization));
    };
    const locate = (path: string) => relative(join(directory, 'a'), join(KUBERNETES_MANIFESTS_DIR, path));
    const [resources, components] = [OWN_PODS.resources.map(locate), OWN_PODS.components.map(locate)];
    write('a', { resources, components, namePrefix: 'a-' });
    write('prefixed', { resources, components: components.slice(0, 1), namePrefix: 'b-' });
    write('b', { resources: ['../prefixed'], components: components.slice(1) });
    write('both', { resources: ['../a', '../b'], namespace: 'shop' });
    expectOnlyOwnPods(extractObjects(kustomize(join(directory, 'both'))));
  });

  it('adding the component restarts no pod', () => {
    const [before, after] = [{ resources: ['base'] }, OWN_PODS].map((overlay) =>
      buildOverlay(overlay).find(({ kind }) => kind === 'StatefulSet'),
    );
    expect(after).toEqual(before);
  });

  it('without the component, `check --manifest` names the Services, and Helm refuses to install', async () => {
    const base = buildOverlay({ resources: ['base'] });
    expect(await listSharedServices([...base, ...(await renderRelease())])).toContainEqual(
      expect.stringContaining('Service/zk-client'),
    );
    const refusal = await refuseBeside(base);
    expect(refusal).toContain('the Service zk-client of the StatefulSet zk');

    const remedy = /--set \S+/.exec(refusal)?.[0].split(' ') ?? [];
    const renamed = parseYamlDocuments(await renderChartTemplates({}, remedy));
    expectOnlyOwnPods([...base, ...extractObjects(renamed)]);
    expect(await refuseBeside(base, remedy)).toBe('');
    expect(await refuseBeside([...base, ...(await renderRelease())])).toBe('');
  });

  it.each<[string, () => KubernetesObject[]]>([
    ['an overlay with the component', () => buildOverlay(OWN_PODS)],
    ['the manifest of the tutorial', () => extractObjects(loadTutorialManifest())],
    [
      'a Service that the user has prepared for the release',
      () => buildOverlay({ resources: ['base'] }).filter(({ kind }) => kind === 'Service'),
    ],
  ])('Helm installs beside %s', async (_, listLive) => {
    const live = listLive();
    expect(await refuseBeside(live)).toBe('');
    expect(
      await listSharedServices([...live, ...(await renderRelease({ observers: { replicaCount: 2 } }))]),
    ).toEqual([]);
  });
});
