import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { REPOSITORY } from '../../support/cluster-ensemble/cluster.ts';
import { Namespace } from '../../support/cluster-ensemble/namespace.ts';

interface KubernetesObject {
  readonly apiVersion: string;
  readonly kind: string;
}

/**
 * The API groups of cert-manager and the Prometheus Operator, which the test cluster does not have. Their objects are
 * left out of the dry run, and test/integration/chart validates them against the published schemas.
 */
const OPERATOR_GROUPS = /^(cert-manager\.io|monitoring\.coreos\.com)\//;

const list = (directory: string) => readdirSync(join(REPOSITORY, directory));

/** The fixtures refer to these objects, and even a dry run checks that they exist. */
const CLUSTER_OBJECTS = [
  { apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', metadata: { name: 'high' }, value: 1_000 },
  { apiVersion: 'node.k8s.io/v1', kind: 'RuntimeClass', metadata: { name: 'sandbox' }, handler: 'runc' },
  { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'monitoring' } },
];

let namespace: Namespace;
beforeAll(async () => {
  namespace = await Namespace.create('dry-run');
  // Use the `warn` mode of Pod Security, because the `enforce` mode checks only pods, and not StatefulSets or CronJobs.
  await namespace.kubectl('label', 'namespace', namespace.name, 'pod-security.kubernetes.io/warn=restricted');
  await namespace.apply(...CLUSTER_OBJECTS);
});
afterAll(() => namespace?.delete());

/** Applies a manifest as a server-side dry run, and returns the errors and warnings from the API server. */
async function dryRun(manifest: string): Promise<string> {
  const items = parseAllDocuments(manifest)
    .map((document) => document.toJS() as KubernetesObject | null)
    .filter((object) => object !== null)
    .filter(({ apiVersion }) => !OPERATOR_GROUPS.test(apiVersion));
  // Create the ServiceAccounts for real, because even a dry run rejects a pod whose ServiceAccount does not exist.
  const accounts = items.filter(({ kind }) => kind === 'ServiceAccount');
  if (accounts.length > 0) await namespace.apply(...accounts);
  namespace.writeFile('objects.json', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const flags = ['--server-side', '--dry-run=server', '--validate=strict', '--filename=objects.json'];
  const { exitCode, stderr } = await namespace.tryRun('kubectl', 'apply', ...flags);
  return exitCode === 0 ? stderr : `exit code ${exitCode}: ${stderr}`;
}

it.each(['base', ...list('image/kubernetes/overlays').map((name) => `overlays/${name}`)])(
  'the API server accepts the kustomize base and every overlay in a dry run (case: %s)',
  async (path) => {
    expect(await dryRun(await namespace.kubectl('kustomize', `image/kubernetes/${path}`))).toBe('');
  },
);

// The directory `backup` has only the PVC of the former component.
it.each(list('image/kubernetes/components').filter((name) => name !== 'backup'))(
  'the API server accepts every kustomize component in a dry run (case: %s)',
  async (component) => {
    // The `restore` component copies the pod template of the backup job, so it needs the `backup-pvc` component too.
    const components = component === 'restore' ? ['backup-pvc', component] : [component];
    const overlay = namespace.writeOverlay({ components });
    expect(await dryRun(await namespace.kubectl('kustomize', overlay))).toBe('');
  },
);

it.each(list('test/fixtures/chart/sets'))(
  'the API server accepts the rendered Helm chart in a dry run (values fixture: %s)',
  async (name) => {
    const values = join(REPOSITORY, 'test/fixtures/chart/sets', name, 'values.yaml');
    expect(await dryRun(await namespace.helm('template', 'zoo', 'chart', '--values', values))).toBe('');
  },
);

it('negative control: the dry run warns about a StatefulSet that violates the "restricted" Pod Security level', async () => {
  const tutorial = await namespace.shell('cat image/kubernetes/tutorial.yaml');
  expect(await dryRun(tutorial)).toContain('would violate PodSecurity "restricted');
});
