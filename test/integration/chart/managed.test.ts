import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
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

async function renderWith(live: readonly object[], values: Values): Promise<KubernetesObject[]> {
  const extraArgs = [...(await useApiServer(extractObjects(live))), '--is-upgrade'];
  const { exitCode, stdout, stderr } = await tryRenderChart(values, { extraArgs });
  expect(exitCode, stderr).toBe(0);
  return extractObjects(parseYamlDocuments(stdout));
}

const createPod = (ordinal: number, automountServiceAccountToken = true, ready = true) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: `zoo-zookeeper-${ordinal}` },
  spec: { automountServiceAccountToken, containers: [{ name: 'zookeeper', image: 'running' }] },
  status: {
    conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }],
    containerStatuses: [{ name: 'zookeeper', ready }],
  },
});

describe.skipIf(HELM_PATH === '')('managedUpgrades.enabled', () => {
  it('gives the members the token of the ServiceAccount that they already have, and changes nothing else', async () => {
    for (const name of ['', 'mine']) {
      const values = { serviceAccount: { name } };
      const objects = await render({ ...values, ...MANAGED });
      const readTemplate = (list: KubernetesObject[]) =>
        valueAt(find(list, 'StatefulSet', 'zoo-zookeeper'), 'spec', 'template');
      expect(readTemplate(objects)).toEqual(
        readTemplate(await render({ ...values, automountServiceAccountToken: true })),
      );
      expect(listAt(find(objects, 'RoleBinding', 'zoo-zookeeper'), 'subjects')).toEqual([
        { kind: 'ServiceAccount', name: name || 'default' },
      ]);
    }
  });

  it('only the ordinary Job may delete pods, and no hook of a rollback runs one', async () => {
    const objects = await renderWith([], MANAGED);
    const readHook = ({ tree }: KubernetesObject) =>
      stringAt(tree, 'metadata', 'annotations', 'helm.sh/hook');
    const mayDelete = objects.filter(
      ({ kind, tree }) => kind === 'Role' && JSON.stringify(valueAt(tree, 'rules')).includes('delete'),
    );
    expect(mayDelete.map(readHook)).toEqual([undefined]);
    const [job] = objects.filter((object) => object.kind === 'Job' && readHook(object) === undefined);
    expect(objects.filter((object) => readHook(object)?.includes('rollback'))).toMatchObject([
      { name: job?.name, tree: { spec: { completions: 0 } } },
    ]);
  });

  it.each([
    [{ enabled: true, whenScaled: 'Delete' }, true],
    [{ enabled: false, whenScaled: 'Delete' }, false],
    [{ enabled: true, whenDeleted: 'Delete' }, false],
  ])('with the PVC retention policy %j, a rollback is checked: %s', async (policy, isChecked) => {
    const objects = await renderWith([], { ...MANAGED, persistentVolumeClaimRetentionPolicy: policy });
    const readHook = (kind: string, suffix: string) =>
      stringAt(find(objects, kind, `zoo-zookeeper-${suffix}`), 'metadata', 'annotations', 'helm.sh/hook');
    expect(readHook('Job', 'rollback')).toBe(isChecked ? 'pre-rollback' : undefined);
    expect(readHook('Job', 'prepare')).toBe('pre-upgrade');
    for (const kind of ['ServiceAccount', 'Role', 'RoleBinding'])
      expect(readHook(kind, 'upgrade')).toBe(isChecked ? 'pre-upgrade,pre-rollback' : 'pre-upgrade');
  });

  it('every pod that is no member has the pull Secrets, security context, placement and priority of the members', async () => {
    const values = {
      ...MANAGED,
      backup: { enabled: true },
      restore: { from: 'latest' },
      image: { pullPolicy: 'Always' },
      podSecurityContext: { runAsUser: 20_001 },
      podLabels: { 'sidecar.istio.io/inject': 'true' },
      nodeSelector: { pool: 'zk' },
      tolerations: [{ key: 'zk', operator: 'Exists' }],
      priorityClassName: 'high',
      resources: { requests: { memory: '16Gi' }, limits: { memory: '16Gi' } },
    };
    const account = {
      apiVersion: 'v1',
      kind: 'ServiceAccount',
      metadata: { name: 'default' },
      imagePullSecrets: [{ name: 'attached' }],
    };
    const objects = await renderWith([account, createPod(0)], values);
    const pods = objects.flatMap(({ kind, tree }) => {
      const job = kind === 'CronJob' ? valueAt(tree, 'spec', 'jobTemplate') : tree;
      const pod = kind === 'Pod' ? tree : valueAt(job, 'spec', 'template');
      return /^(Pod|Job|CronJob)$/.test(kind)
        ? [{ pod, deadline: valueAt(job, 'spec', 'activeDeadlineSeconds') }]
        : [];
    });
    expect(pods).toHaveLength(10);
    for (const { pod, deadline } of pods) {
      expect(deadline).toBeGreaterThan(0);
      expect(pod).toMatchObject({
        metadata: {
          labels: { 'sidecar.istio.io/inject': 'false' },
          annotations: { 'linkerd.io/inject': 'disabled' },
        },
        spec: {
          securityContext: { runAsUser: 20_001 },
          nodeSelector: values.nodeSelector,
          tolerations: values.tolerations,
          priorityClassName: 'high',
          // Kubernetes adds them to a pod that has the members' account.
          ...(valueAt(pod, 'spec', 'serviceAccountName') !== undefined && {
            imagePullSecrets: account.imagePullSecrets,
          }),
        },
      });
      expect(listAt(pod, 'spec', 'containers').at(-1)).toMatchObject({
        imagePullPolicy: 'Always',
        securityContext: { readOnlyRootFilesystem: true },
        resources: {
          requests: { memory: '128Mi' },
          limits: { memory: expect.stringMatching(/^(256|1024)Mi$/) },
        },
      });
    }
  });

  it.each<[number, number, boolean, Values, string]>([
    [3, 1, true, {}, ''],
    [5, 3, false, {}, ''],
    [3, 3, false, {}, ''],
    [3, 1, false, {}, 'without access to the Kubernetes API'],
    [4, 2, true, { networkPolicy: { allowExternalEgress: false } }, 'blocks the Kubernetes API'],
    [3, 1, true, { membership: 'static' }, 'cannot change from 3 to 1'],
    [5, 3, true, { membership: 'static' }, 'cannot change from 5 to 3'],
    [4, 3, true, { membership: 'static' }, ''],
    [3, 1, true, { rbac: { create: true } }, 'changes the ServiceAccount'],
    [3, 1, true, { serviceAccount: { name: 'default' } }, ''],
    [5, 3, true, { rbac: { create: true } }, ''],
  ])(
    'from %d pods to %d (token: %s) with %j, also without a StatefulSet: "%s"',
    async (from, replicaCount, hasToken, values, refusal) => {
      const pods = Array.from({ length: from }, (_, ordinal) => createPod(ordinal, hasToken));
      const set = find(await render({ ...MANAGED, replicaCount: from }), 'StatefulSet', 'zoo-zookeeper');
      for (const live of [pods, [...pods, set as object]]) {
        const extraArgs = [...(await useApiServer(extractObjects(live))), '--is-upgrade'];
        expect(await tryRenderChart({ ...MANAGED, ...values, replicaCount }, { extraArgs })).toMatchObject({
          exitCode: refusal === '' ? 0 : 1,
          stderr: expect.stringContaining(refusal),
        });
      }
    },
  );

  it('remembers that members keep their static server list, until the number of voters changes', async () => {
    const findSet = (objects: KubernetesObject[]) =>
      find(objects, 'StatefulSet', 'zoo-zookeeper') as { spec: object };
    const upgrade = async (set: object, values: Values) => findSet(await renderWith([set], values));
    const scaleDown = async (set: object, replicaCount = 1) => {
      const live = extractObjects([set, createPod(0), createPod(1), createPod(2)]);
      const extraArgs = [...(await useApiServer(live)), '--is-upgrade'];
      return (await tryRenderChart({ ...MANAGED, replicaCount }, { extraArgs })).stderr;
    };
    const switched = await upgrade(
      await upgrade(findSet(await render({ membership: 'static' })), {}),
      MANAGED,
    );
    expect(await scaleDown(switched)).toMatch(/static server list.*first run kubectl zk scale 1/);
    expect(await scaleDown(switched, 2)).toMatch(/static server list.*first run kubectl zk scale 2/);
    // These members get ZK_MEMBERSHIP from a ConfigMap.
    const hidden = findSet(await render({ membership: 'static', extraEnvVarsCM: 'extra' }));
    expect(await scaleDown(hidden)).toContain('static server list');
    expect(await scaleDown({ ...switched, spec: { ...switched.spec, replicas: 1 } })).toBe('');
    const grown = await upgrade(switched, { ...MANAGED, replicaCount: 5 });
    expect(
      await scaleDown(await upgrade({ ...grown, status: { readyReplicas: 4 } }, { replicaCount: 5 })),
    ).toBe('');
    // No member has joined or left in any of these.
    const stopped = { ...switched, spec: { ...switched.spec, replicas: 0 } };
    for (const set of [grown, stopped, findSet(await render({ restore: { from: 'upload' } }))])
      expect(await scaleDown(await upgrade(set, MANAGED))).toContain('static server list');
  });

  it('advises to create a deleted StatefulSet before kubectl zk scale, which needs one', async () => {
    const pods = [0, 1, 2].map((ordinal) => createPod(ordinal, false));
    await expect(renderWith(pods, { ...MANAGED, replicaCount: 1 })).rejects.toThrow(
      'first upgrade with replicaCount=3',
    );
  });

  it('counts a voter whose pod is being replaced', async () => {
    const set = find(await render({ replicaCount: 4 }), 'StatefulSet', 'zoo-zookeeper') as object;
    const pods = [0, 1, 2].map((ordinal) => createPod(ordinal, false));
    await expect(renderWith([set, ...pods], { ...MANAGED, replicaCount: 2 })).rejects.toThrow(
      'would end the quorum',
    );
  });

  const DELETES_CLAIMS = { persistentVolumeClaimRetentionPolicy: { enabled: true, whenScaled: 'Delete' } };
  const BLOCKS_API = { networkPolicy: { allowExternalEgress: false } };
  it.each<[string, number, Values, string]>([
    ['-++', 1, {}, 'Not Ready: zoo-zookeeper-0.'],
    [' ++', 1, {}, 'Not Ready: zoo-zookeeper-0.'],
    ['-+-++', 3, {}, 'Not Ready: zoo-zookeeper-0, zoo-zookeeper-2.'],
    ['-++++', 3, BLOCKS_API, 'Not Ready: zoo-zookeeper-0.'],
    ['-+++', 3, { membership: 'static' }, 'Not Ready: zoo-zookeeper-0.'],
    ['---', 1, DELETES_CLAIMS, 'whenScaled=Retain'],
    ['+--', 1, { ...DELETES_CLAIMS, readiness: 'ruok' }, 'whenScaled=Retain'],
    ['+--', 1, DELETES_CLAIMS, ''],
    ['-++++', 3, DELETES_CLAIMS, ''],
    ['+-+', 1, DELETES_CLAIMS, ''],
    ['+++--', 3, BLOCKS_API, ''],
    ['--+', 3, DELETES_CLAIMS, ''],
    ['--+', 5, DELETES_CLAIMS, ''],
    // An ensemble that has never formed, for lack of nodes, has nothing to lose.
    ['---', 1, {}, ''],
  ])(
    'without hooks, from the pods "%s" (+ is Ready) to %d with %j: "%s"',
    async (states, replicaCount, values, refusal) => {
      const pods = [...states].flatMap((state, ordinal) =>
        state === ' ' ? [] : createPod(ordinal, true, state === '+'),
      );
      const extraArgs = [...(await useApiServer(extractObjects(pods))), '--is-upgrade', '--no-hooks'];
      expect(await tryRenderChart({ ...MANAGED, ...values, replicaCount }, { extraArgs })).toMatchObject({
        exitCode: refusal === '' ? 0 : 1,
        stderr: expect.stringContaining(refusal),
      });
    },
  );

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
    expect(listNames('shop-zk-upgrade')).toEqual([...pods(7), ...pods(7), 'shop-zk-upgrade']);
    expect(listNames('shop-zk-backup')).toEqual([...pods(5), ...pods(5)]);
    expect(listNames('shop-zk')).toEqual(['shop-zk']);
  },
);

it.skipIf(KUBECTL_PATH === '')(
  "with its transformer, that Job follows a name suffix, and the members' pull Secrets and placement",
  () => {
    const spec = {
      imagePullSecrets: [{ name: 'registry' }],
      tolerations: [{ operator: 'Exists' }],
      priorityClassName: 'high',
    };
    const objects = buildOverlay({
      resources: ['overlays/production'],
      transformers: ['transformers/upgrade-job'],
      nameSuffix: '-prod',
      patches: [
        {
          patch: stringify({
            apiVersion: 'apps/v1',
            kind: 'StatefulSet',
            metadata: { name: 'zk' },
            spec: { template: { spec } },
          }),
        },
      ],
    });
    const pod = valueAt(find(objects, 'Job', 'zk-upgrade-prod'), 'spec', 'template', 'spec');
    expect(pod).toMatchObject({
      ...spec,
      serviceAccountName: 'zk-upgrade-prod',
      containers: [{ args: ['zk-prod'] }],
    });
    expect([valueAt(pod, 'volumes'), valueAt(pod, 'affinity', 'podAntiAffinity')]).toEqual([
      undefined,
      undefined,
    ]);
    const names = listAt(find(objects, 'Role', 'zk-upgrade-prod'), 'rules').flatMap((rule) =>
      listAt(rule, 'resourceNames'),
    );
    const pods = Array.from({ length: 7 }, (_, ordinal) => `zk-prod-${ordinal}`);
    expect(names).toEqual([...pods, ...pods, 'zk-upgrade-prod']);
  },
);

it.skipIf(KUBECTL_PATH === '')(
  'the backup and restore Jobs of an overlay have a deadline and no mesh sidecar',
  () => {
    const objects = buildOverlay({ resources: ['overlays/restore-from-s3'] });
    const metadata = {
      labels: { 'sidecar.istio.io/inject': 'false' },
      annotations: { 'linkerd.io/inject': 'disabled' },
    };
    for (const job of [
      valueAt(find(objects, 'CronJob', 'zk-backup'), 'spec', 'jobTemplate'),
      find(objects, 'Job', 'zk-restore'),
    ])
      expect(job).toMatchObject({
        spec: { activeDeadlineSeconds: expect.any(Number), template: { metadata } },
      });
  },
);
