/** Argo CD honors `helm.sh/resource-policy` only when an application is deleted. A sync with pruning ignores it. */
import { expect, it } from 'vitest';
import { extractObjects } from '../../../src/manifest/objects/objects.ts';
import { stringAt, valueAt } from '../../../src/manifest/objects/yaml-value.ts';
import { HELM_PATH, renderChartTemplates } from '../../support/helm.ts';
import { parseYamlDocuments } from '../../unit/manifest/manifests.ts';

it.skipIf(HELM_PATH === '').each([{}, { 'argocd.argoproj.io/sync-options': 'ServerSideApply=true' }])(
  'neither Argo CD nor Flux may prune what Helm keeps (commonAnnotations: %j)',
  async (commonAnnotations) => {
    const values = { backup: { enabled: true }, extraEnvVarsCM: 'mine', commonAnnotations };
    const kept = extractObjects(parseYamlDocuments(await renderChartTemplates(values))).filter(
      ({ tree }) => stringAt(tree, 'metadata', 'annotations', 'helm.sh/resource-policy') === 'keep',
    );
    expect(kept.map(({ kind }) => kind)).toContain('PersistentVolumeClaim');
    for (const { name, tree } of kept)
      expect(valueAt(tree, 'metadata', 'annotations'), name).toMatchObject({
        'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
        // Otherwise the application stays OutOfSync for as long as the object exists.
        'argocd.argoproj.io/compare-options': 'IgnoreExtraneous',
        'kustomize.toolkit.fluxcd.io/prune': 'disabled',
      });
  },
);
