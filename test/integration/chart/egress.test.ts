/** A cluster test cannot show a missing policy for a short-lived pod, because kube-router leaves a new pod unfiltered for a second. */
import { expect, it } from 'vitest';
import { extractObjects } from '../../../src/manifest/objects/objects.ts';
import { listAt, stringAt, valueAt, type YamlValue } from '../../../src/manifest/objects/yaml-value.ts';
import { HELM_PATH, renderChartTemplates, type Values } from '../../support/helm.ts';
import { parseYamlDocuments } from '../../unit/manifest/manifests.ts';

const EVERY_POD = {
  managedUpgrades: { enabled: true },
  observers: { replicaCount: 1, resources: { limits: { memory: '2Gi' } } },
  backup: { enabled: true },
  restore: { from: 'latest' },
  persistentVolumeClaimRetentionPolicy: { enabled: true, whenScaled: 'Delete' },
};
const POD_PATHS: Readonly<Record<string, readonly string[]>> = {
  Pod: [],
  Job: ['spec', 'template'],
  Deployment: ['spec', 'template'],
  StatefulSet: ['spec', 'template'],
  CronJob: ['spec', 'jobTemplate', 'spec', 'template'],
};
const MEMBERS_AND_DNS = [
  {
    to: [
      {
        podSelector: {
          matchLabels: { 'app.kubernetes.io/name': 'zookeeper', 'app.kubernetes.io/instance': 'zoo' },
        },
      },
    ],
  },
  { ports: ['UDP', 'TCP'].map((protocol) => ({ port: 53, protocol })) },
];

const readHook = (tree: YamlValue, suffix = '') =>
  stringAt(tree, 'metadata', 'annotations', `helm.sh/hook${suffix}`) ?? '';

/** Before an upgrade or a rollback, only an earlier hook is sure to exist. */
function existsBefore(policy: YamlValue, workload: YamlValue): boolean {
  if (!readHook(workload).startsWith('pre-')) return readHook(policy) === '';
  return (
    readHook(policy).includes(readHook(workload)) &&
    Number(readHook(policy, '-weight')) < Number(readHook(workload, '-weight'))
  );
}

it.skipIf(HELM_PATH === '').each<[string, Values, number]>([
  ['every feature', EVERY_POD, 12],
  ['the strictest egress', { ...EVERY_POD, networkPolicy: { allowExternalEgress: false } }, 12],
  ['only the checks', { managedUpgrades: { enabled: false }, upgradeCheck: { enabled: true } }, 4],
])(
  'in a default-deny namespace, every pod of a release with %s has its egress',
  async (_, values, podCount) => {
    const objects = extractObjects(parseYamlDocuments(await renderChartTemplates(values)));
    const workloads = objects.filter(({ kind }) => kind in POD_PATHS);
    expect(workloads).toHaveLength(podCount);
    for (const workload of workloads) {
      const labels = valueAt(workload.tree, ...(POD_PATHS[workload.kind] ?? []), 'metadata', 'labels');
      const selectsPod = (policy: YamlValue) =>
        Object.entries(valueAt(policy, 'spec', 'podSelector', 'matchLabels') as object).every(
          ([key, value]) => valueAt(labels, key) === value,
        );
      const egress = objects
        .filter(
          ({ kind, tree }) =>
            kind === 'NetworkPolicy' && selectsPod(tree) && existsBefore(tree, workload.tree),
        )
        .flatMap(({ tree }) => listAt(tree, 'spec', 'egress'));
      const isRestricted = 'networkPolicy' in values && workload.kind === 'StatefulSet';
      expect.soft(egress, workload.name).toEqual(isRestricted ? MEMBERS_AND_DNS : [{}]);
    }
  },
);
