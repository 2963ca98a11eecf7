/** Applies manifests in the order of an Argo CD sync, as read in pkg/sync of argoproj/gitops-engine. */
import { expect } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { eventually } from '../cluster-ensemble/cluster.ts';
import type { Namespace } from '../cluster-ensemble/namespace.ts';

interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly annotations?: Readonly<Record<string, string>> };
  readonly spec?: { readonly ca?: { readonly secretName: string } };
}

const PHASES = ['PreSync', 'Sync', 'PostSync'];
const HELM_PHASES: Readonly<Record<string, string>> = {
  'pre-install': 'PreSync',
  'pre-upgrade': 'PreSync',
  'post-install': 'PostSync',
  'post-upgrade': 'PostSync',
};

function createTasks(manifest: Manifest) {
  const annotations = manifest.metadata.annotations ?? {};
  const hooks =
    annotations['argocd.argoproj.io/hook']?.split(',') ??
    annotations['helm.sh/hook']?.split(',').flatMap((event) => HELM_PHASES[event] ?? []);
  const wave = Number(annotations['argocd.argoproj.io/sync-wave'] ?? annotations['helm.sh/hook-weight'] ?? 0);
  return [...new Set(hooks ?? ['Sync'])].map((phase) => ({
    manifest,
    id: `${manifest.kind}/${manifest.metadata.name}`,
    isHook: hooks !== undefined,
    order: PHASES.indexOf(phase) * 10_000 + wave,
  }));
}

/**
 * A wave begins when the Jobs and pods of the previous one have ended, and its workloads are healthy. Throws if a Job fails.
 * With `isTerminated`, the user ends the sync while it waits for the StatefulSets.
 */
export async function syncLikeArgoCd(
  namespace: Namespace,
  yaml: string,
  { runsHooks = true, isTerminated = false } = {},
): Promise<void> {
  const tasks = parseAllDocuments(yaml)
    .flatMap((document) => (document.toJS() as Manifest | null) ?? [])
    .flatMap(createTasks)
    .filter(({ isHook }) => runsHooks || !isHook)
    .toSorted((a, b) => a.order - b.order || +(a.manifest.kind === 'Job') - +(b.manifest.kind === 'Job'));
  for (const wave of Map.groupBy(tasks, ({ order }) => order).values()) {
    const replaced = wave.filter(({ isHook }) => isHook).map(({ id }) => id);
    if (replaced.length > 0) await namespace.kubectl('delete', '--ignore-not-found', ...replaced);
    // Argo CD fails the sync if it sees an Issuer whose CA does not exist yet.
    for (const secret of wave.flatMap(({ manifest }) => manifest.spec?.ca?.secretName ?? []))
      await namespace.kubectl('get', 'secret', secret);
    await namespace.apply(...wave.map(({ manifest }) => manifest));
    for (const { id } of wave.filter(({ manifest }) => manifest.kind === 'Certificate'))
      await namespace.kubectl('wait', id, '--for=condition=Ready', '--timeout=5m');
    for (const { id } of wave.filter(({ manifest }) => manifest.kind === 'Job'))
      await waitForJob(namespace, id);
    for (const { id } of wave.filter(({ manifest }) => manifest.kind === 'Pod'))
      await namespace.kubectl('wait', id, '--for=jsonpath={.status.phase}=Succeeded', '--timeout=5m');
    if (isTerminated && wave.some(({ manifest }) => manifest.kind === 'StatefulSet')) return;
    for (const { id } of wave.filter(({ manifest }) => manifest.kind === 'Deployment'))
      await namespace.kubectl('rollout', 'status', id);
    for (const { id } of wave.filter(({ manifest }) => manifest.kind === 'StatefulSet'))
      await eventually(async () => {
        const { spec, status } = await namespace.get<{ spec: { replicas: number }; status: object }>(id);
        expect(status).toMatchObject({ readyReplicas: spec.replicas });
      });
  }
}

async function waitForJob(namespace: Namespace, id: string): Promise<void> {
  const conditions = await eventually(async () => {
    const types = await namespace.kubectl('get', id, '--output=jsonpath={.status.conditions[*].type}');
    expect(types).toMatch(/Complete|Failed/);
    return types;
  }, 1_000);
  if (conditions.includes('Failed')) throw new Error(`${id} failed: ${await namespace.kubectl('logs', id)}`);
}
