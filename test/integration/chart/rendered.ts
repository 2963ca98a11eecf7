/** Renders manifests, and works out what Kubernetes would do with them. */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { globSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join, relative } from 'node:path';
import { onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import { extractObjects, type KubernetesObject } from '../../../src/manifest/objects/objects.ts';
import { listAt, type YamlValue } from '../../../src/manifest/objects/yaml-value.ts';
import { resolveContainerEnvironment } from '../../../src/manifest/pods/environment.ts';
import {
  buildValuesFromPaths,
  fetchToolOrSkip,
  renderChartTemplates,
  type Values,
} from '../../support/helm.ts';
import { createTempDirectory } from '../../support/run-program.ts';
import { KUBERNETES_MANIFESTS_DIR, parseYamlDocuments } from '../../unit/manifest/manifests.ts';

export const KUBECTL_PATH = fetchToolOrSkip('kubectl');

export function kustomize(directory: string): YamlValue[] {
  const { status, stdout, stderr } = spawnSync(KUBECTL_PATH, ['kustomize', directory], { encoding: 'utf8' });
  if (status !== 0) throw new Error(stderr);
  return parseYamlDocuments(stdout);
}

/** A user's kustomization.yaml, whose paths are relative to image/kubernetes. */
export interface Overlay {
  readonly resources: readonly string[];
  readonly components?: readonly string[];
  readonly transformers?: readonly string[];
  readonly [field: string]: unknown;
}

export function buildOverlay(overlay: Overlay, manifestsDir = KUBERNETES_MANIFESTS_DIR): KubernetesObject[] {
  const directory = createTempDirectory();
  // kustomize does not accept absolute paths.
  const locate = (path: string) => relative(directory, join(manifestsDir, path));
  const paths = {
    resources: overlay.resources.map(locate),
    components: overlay.components?.map(locate),
    transformers: overlay.transformers?.map(locate),
  };
  writeFileSync(join(directory, 'kustomization.yaml'), stringify({ ...overlay, ...paths }));
  return extractObjects(kustomize(directory));
}

/** Returns the variables of a pod of the workload `name` in `revision`, while the cluster has the objects in `live`. */
export function readEnvironment(
  revision: readonly KubernetesObject[],
  live = revision,
  name = 'zoo-zookeeper',
): Record<string, string> {
  const object = revision.find((each) => /^(StatefulSet|Job)$/.test(each.kind) && each.name === name);
  if (object === undefined) throw new Error(`${name} was not rendered`);
  const container = listAt(object.tree, 'spec', 'template', 'spec', 'containers')[0] as object;
  const { variables } = resolveContainerEnvironment({
    object,
    objects: live,
    container,
    podName: `${name}-0`,
  });
  return Object.fromEntries([...variables].map(([variable, { text }]) => [variable, text]));
}

/** Renders values whose keys are dotted paths. */
export async function renderPaths(values: Values): Promise<YamlValue[]> {
  return parseYamlDocuments(await renderChartTemplates(buildValuesFromPaths(values)));
}

const KINDS = {
  v1: ['ConfigMap', 'Pod', 'Secret', 'Service', 'ServiceAccount', 'PersistentVolumeClaim'],
  'apps/v1': ['Deployment', 'StatefulSet'],
  'batch/v1': ['CronJob', 'Job'],
  'cert-manager.io/v1': ['Certificate', 'Issuer'],
  'monitoring.coreos.com/v1': ['PodMonitor', 'PrometheusRule', 'ServiceMonitor'],
  'networking.k8s.io/v1': ['NetworkPolicy'],
  'policy/v1': ['PodDisruptionBudget'],
  'rbac.authorization.k8s.io/v1': ['Role', 'RoleBinding'],
};

/** Serves these objects in the namespace `default` to Helm's `lookup`, and returns the flags that make Helm use them. */
export async function useApiServer(
  live: readonly KubernetesObject[],
  { mayList = true } = {},
): Promise<string[]> {
  const rootCa = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'kube-root-ca.crt' } };
  const objects = [...live, ...extractObjects([rootCa])];
  const responses = new Map<string, unknown>();
  for (const [apiVersion, kinds] of Object.entries(KINDS)) {
    const root = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;
    const resources = kinds.map((kind) => ({ kind, name: `${kind.toLowerCase()}s`, namespaced: true }));
    responses.set(root, { kind: 'APIResourceList', groupVersion: apiVersion, resources });
    for (const { kind, name: plural } of resources) {
      const path = `${root}/namespaces/default/${plural}`;
      const items = objects.filter((object) => object.kind === kind);
      responses.set(path, { apiVersion, kind: `${kind}List`, items: items.map(({ tree }) => tree) });
      for (const { name, tree } of items) responses.set(`${path}/${name}`, tree);
    }
  }
  responses.set('/version', { major: '1', minor: '34', gitVersion: 'v1.34.3' });
  responses.set('/api', { kind: 'APIVersions', versions: ['v1'] });
  const groups = Object.keys(KINDS)
    .filter((groupVersion) => groupVersion !== 'v1')
    .map((groupVersion) => ({
      name: groupVersion.split('/')[0],
      versions: [{ groupVersion, version: 'v1' }],
    }));
  responses.set('/apis', { kind: 'APIGroupList', groups });
  const server = createServer(({ url = '' }, response) => {
    const path = url.replace(/\?.*/, '');
    if (!mayList && /\/namespaces\/default\/\w+$/.test(path)) return void response.writeHead(403).end();
    const body = responses.get(path);
    response.writeHead(body === undefined ? 404 : 200, { 'content-type': 'application/json' });
    response.end(
      JSON.stringify(
        body ?? { apiVersion: 'v1', kind: 'Status', status: 'Failure', reason: 'NotFound', code: 404 },
      ),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  return [
    '--dry-run=server',
    '--disable-openapi-validation',
    '--take-ownership',
    `--kube-apiserver=http://127.0.0.1:${port}`,
  ];
}

/** Lists the kustomizations in a directory of image/kubernetes, such as `components/tls`. */
export function listKustomizations(directory: 'overlays' | 'components'): string[] {
  return globSync(`${directory}/*/kustomization.yaml`, { cwd: KUBERNETES_MANIFESTS_DIR }).map(dirname);
}
