import { readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { listAt, stringAt, valueAt, type YamlValue } from '../../../src/manifest/objects/yaml-value.ts';
import { CHART_PATH } from '../../support/helm.ts';
import {
  findPodSecurityViolations,
  listPodSpecs,
  validateAgainstSchema,
} from '../../support/kubernetes-schemas.ts';
import { createTempDirectory } from '../../support/run-program.ts';
import {
  KUBERNETES_MANIFESTS_DIR,
  listManifestFindingLines,
  parseYamlDocuments,
  readManifestFiles,
} from '../../unit/manifest/manifests.ts';
import { buildOverlay, KUBECTL_PATH, kustomize, listKustomizations } from './rendered.ts';

/** Renders the kustomize base together with the named kustomize component, and returns the resulting objects. */
function buildWithComponent(name: string, overrides: object = {}): YamlValue[] {
  const directory = createTempDirectory();
  // kustomize does not accept absolute paths.
  const from = (path: string) => relative(directory, join(KUBERNETES_MANIFESTS_DIR, path));
  // The restore component copies the backup job, so it also needs a backup component.
  const components = (name === 'restore' ? ['backup-pvc', name] : [name]).map((each) =>
    from(`components/${each}`),
  );
  const overlay = { resources: [from('base')], components, ...overrides };
  writeFileSync(join(directory, 'kustomization.yaml'), stringify(overlay));
  return kustomize(directory);
}

const build = (path: string) =>
  path.startsWith('components/')
    ? buildWithComponent(path.slice('components/'.length))
    : kustomize(join(KUBERNETES_MANIFESTS_DIR, path));

const findObject = (objects: readonly YamlValue[], kind: string, name: string) =>
  objects.find((tree) => stringAt(tree, 'kind') === kind && valueAt(tree, 'metadata', 'name') === name);

const shipped = [...listKustomizations('overlays'), ...listKustomizations('components')];

describe.skipIf(KUBECTL_PATH === '')('the kustomize manifests in image/kubernetes', () => {
  it.each(['base', ...shipped])(
    'each kustomization passes `check --manifest`, the Kubernetes API schemas and the restricted Pod Security Standard (directory: %s)',
    async (path) => {
      const objects = build(path);
      // That overlay keeps the plaintext port open on purpose.
      expect(await listManifestFindingLines(objects)).toEqual(
        path === 'overlays/to-tls' ? [expect.stringContaining('ZK-TLS-021')] : [],
      );
      for (const object of objects) await validateAgainstSchema(object);
      expect(listPodSpecs(objects).flatMap(findPodSecurityViolations)).toEqual([]);
    },
  );

  it.each<[string, string, Record<string, string>]>([
    ['tls', 'zk-tls', { ZK_TLS_DIR: '' }],
    ['tls-from-secret', 'zk-tls', { ZK_TLS_DIR: '' }],
    ['peer-key', 'zk-peer-key', { ZK_PEER_KEY_FILE: '/peer-key' }],
    ['auth', 'zk-auth', { ZK_QUORUM_PASSWORD_FILE: '/password', ZK_CLIENT_USERS_FILE: '/users' }],
  ])(
    'a component that needs a Secret mounts it with mode 0440 at the path that the ZK_* settings name (component: %s)',
    (name, secretName, files) => {
      const objects = buildWithComponent(name);
      const [pod] = listPodSpecs(objects);
      const volume = listAt(pod, 'volumes').find(
        (each) => valueAt(each, 'secret', 'secretName') === secretName,
      );
      expect(valueAt(volume, 'secret')).toEqual({ secretName, defaultMode: 0o440 });
      const mounts = listAt(pod, 'containers', 0, 'volumeMounts');
      const mount = mounts.find((each) => stringAt(each, 'name') === stringAt(volume, 'name'));
      const paths = Object.entries(files).map(([key, file]) => [
        key,
        `${stringAt(mount, 'mountPath')}${file}`,
      ]);
      const configName = stringAt(pod, 'containers', 0, 'envFrom', 0, 'configMapRef', 'name') ?? '';
      expect(valueAt(findObject(objects, 'ConfigMap', configName), 'data')).toMatchObject(
        Object.fromEntries(paths),
      );
    },
  );

  it.each([
    ['components/tls', ['client-tls']],
    ['overlays/to-tls', ['client', 'client-tls']],
  ])(
    'a TLS kustomization exposes only the intended client ports in the pod and the Services (directory: %s, ports: %j)',
    (path, open) => {
      const objects = build(path);
      const ports = [
        listAt(listPodSpecs(objects)[0], 'containers', 0, 'ports'),
        ...['zk-headless', 'zk-client'].map((name) =>
          listAt(findObject(objects, 'Service', name), 'spec', 'ports'),
        ),
      ].map((each) =>
        each.map((port) => stringAt(port, 'name')).filter((name) => name?.startsWith('client')),
      );
      for (const names of ports) expect(names.toSorted()).toEqual(open);
    },
  );

  const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'zk-config' } };
  const jsonPatch = [{ op: 'add', path: '/data/ZK_LOG_LEVEL', value: 'WARN' }];
  it.each<[string, object]>([
    [
      'a strategic merge patch',
      { patches: [{ patch: stringify({ ...configMap, data: { ZK_LOG_LEVEL: 'WARN' } }) }] },
    ],
    [
      'a JSON patch',
      { patches: [{ target: { kind: 'ConfigMap', name: 'zk-config' }, patch: stringify(jsonPatch) }] },
    ],
    [
      'a generator',
      { configMapGenerator: [{ name: 'zk-config', behavior: 'merge', literals: ['ZK_LOG_LEVEL=WARN'] }] },
    ],
  ])('an overlay that changes zk-config with %s gives the new pods a ConfigMap of their own', (_, change) => {
    const [before, after] = [{}, change].map((overrides) => {
      const objects = buildWithComponent('auth', { namePrefix: 'shop-', namespace: 'shop', ...overrides });
      const name = stringAt(listPodSpecs(objects)[0], 'containers', 0, 'envFrom', 0, 'configMapRef', 'name');
      return { name, data: valueAt(findObject(objects, 'ConfigMap', name ?? ''), 'data') as object };
    });
    expect(after?.name).not.toBe(before?.name);
    expect(after?.data).toEqual({ ...before?.data, ZK_REPLICAS: '3', ZK_LOG_LEVEL: 'WARN' });
  });

  it('scaling does not change the pod template', () => {
    const scaled = buildWithComponent('auth', { replicas: [{ name: 'zk', count: 5 }] });
    expect(listPodSpecs(scaled)).toEqual(listPodSpecs(buildWithComponent('auth')));
  });

  it('a change of zk-bootstrap restarts no pod', () => {
    const patch = stringify({ ...configMap, metadata: { name: 'zk-bootstrap' }, data: { ZK_REPLICAS: '5' } });
    expect(listPodSpecs(buildWithComponent('auth', { patches: [{ patch }] }))).toEqual(
      listPodSpecs(buildWithComponent('auth')),
    );
  });

  it('`check --manifest` refuses a restore Job whose members would start empty', async () => {
    const configMapGenerator = [{ name: 'zk-config', behavior: 'replace', literals: ['ZK_REPLICAS=3'] }];
    const objects = buildOverlay({ resources: ['overlays/restore-from-s3'], configMapGenerator });
    expect(await listManifestFindingLines(objects.map(({ tree }) => tree))).toContainEqual(
      expect.stringContaining('error ZK-MANIFEST-048'),
    );
  });

  it('Flux does not substitute the variables in job.sh', () => {
    const script = findObject(buildWithComponent('backup-s3'), 'ConfigMap', 'zk-backup-script');
    expect(valueAt(script, 'metadata', 'annotations')).toEqual({
      'kustomize.toolkit.fluxcd.io/substitute': 'disabled',
    });
  });

  it('the example overlay in the comments of certificate.yaml sets the namespace and the issuer of the Certificate', async () => {
    const comment = readManifestFiles('components/tls/certificate.yaml').match(/(?<=^# {3}).*$/gm) ?? [];
    const [commented] = parseYamlDocuments(comment.join('\n'));
    const objects = buildWithComponent('tls', { namespace: 'shop', ...(commented as object) });
    expect(valueAt(findObject(objects, 'Certificate', 'zk'), 'spec')).toMatchObject({
      secretName: 'zk-tls',
      issuerRef: { kind: 'ClusterIssuer', name: 'my-issuer' },
      dnsNames: [
        '*.zk-headless.shop.svc.cluster.local',
        'zk-client',
        'zk-client.shop',
        'zk-client.shop.svc',
        'zk-client.shop.svc.cluster.local',
      ],
    });
    expect(await listManifestFindingLines(objects)).toEqual([]);
  });

  it('the Role of the backup job grants access only to the pods of its own ensemble, even if a namePrefix renames them', () => {
    const objects = buildWithComponent('backup-pvc', { namePrefix: 'shop-' });
    const pods = [0, 1, 2, 3, 4].map((ordinal) => `shop-zk-${ordinal}`);
    const rules = listAt(findObject(objects, 'Role', 'shop-zk-backup'), 'rules');
    expect(rules.map((rule) => valueAt(rule, 'resourceNames'))).toEqual([pods, pods]);
    const job = valueAt(
      findObject(objects, 'CronJob', 'shop-zk-backup'),
      'spec',
      'jobTemplate',
      'spec',
      'template',
    );
    expect(valueAt(listAt(job, 'spec', 'containers')[0], 'args')).toEqual(pods);
  });

  it('the backup component’s copy of job.sh is identical to the Helm chart’s (`npm run docs` updates the copy)', () => {
    expect(readFileSync(join(CHART_PATH, 'files/job.sh'), 'utf8')).toBe(
      readManifestFiles('components/backup-pvc/job.sh'),
    );
  });

  it.each(['base', ...listKustomizations('overlays')])(
    'only members reach their ports, and only the namespace reaches the plaintext client port (directory: %s)',
    (path) => {
      const objects = build(path);
      const policy = valueAt(findObject(objects, 'NetworkPolicy', 'zk'), 'spec');
      const podLabels = valueAt(
        findObject(objects, 'StatefulSet', 'zk'),
        'spec',
        'template',
        'metadata',
        'labels',
      );
      expect(podLabels).toMatchObject(valueAt(policy, 'podSelector', 'matchLabels') as object);
      const matchLabels = expect.objectContaining({ 'app.kubernetes.io/name': 'zookeeper' });
      expect(valueAt(policy, 'ingress')).toEqual([
        { from: [{ podSelector: { matchLabels } }] },
        { from: [{ podSelector: {} }], ports: [{ port: 'client' }] },
        { ports: ['client-tls', 'health', 9141, 7000].map((port) => ({ port })) },
      ]);
    },
  );

  it("the base's NetworkPolicy selects only the pods of its own StatefulSet, also with a prefix", () => {
    const policy = findObject(buildWithComponent('auth', { namePrefix: 'a-' }), 'NetworkPolicy', 'a-zk');
    expect(valueAt(policy, 'spec', 'podSelector', 'matchLabels', 'zk-ensemble')).toBe('a-zk');
  });

  it('the patch in the manual removes the NetworkPolicy', () => {
    const manual = readFileSync(join(CHART_PATH, '../docs/kustomize.md'), 'utf8');
    const [, patch] = /`(\{ \$patch: delete.*?)`/.exec(manual) ?? [];
    const objects = buildWithComponent('own-pods', { patches: [{ patch }] });
    expect(objects.map((tree) => stringAt(tree, 'kind'))).not.toContain('NetworkPolicy');
  });

  it('the network-policy component allows only ZooKeeper pods to connect to the quorum and election ports', () => {
    const rules = listAt(
      findObject(buildWithComponent('network-policy'), 'NetworkPolicy', 'zk'),
      'spec',
      'ingress',
    );
    const open = rules.flatMap((rule) => listAt(rule, 'ports').map((port) => stringAt(port, 'port')));
    expect(open.toSorted()).toEqual(['7000', '9141', 'client', 'client-tls', 'health']);
    // A NetworkPolicy rule that lists no ports allows all ports. The only such rule must be the one for traffic
    // between ZooKeeper pods.
    const all = rules.filter((rule) => listAt(rule, 'ports').length === 0);
    expect(all.map((rule) => valueAt(listAt(rule, 'from')[0], 'podSelector', 'matchLabels'))).toEqual([
      { 'app.kubernetes.io/name': 'zookeeper' },
    ]);
    expect(rules.filter((rule) => listAt(rule, 'from').length === 0)).toEqual([]);
  });
});
