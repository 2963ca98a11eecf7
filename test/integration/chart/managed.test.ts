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

describe.skipIf(HELM_PATH === '')('managedUpgrades.enabled', () => {
  it.each([
    ['', 'zoo-zookeeper', true],
    ['mine', 'mine', false],
    ['default', 'default', false],
  ])('with serviceAccount.name=%j, the members have the token of %s', async (name, account, isCreated) => {
    const objects = await render({ serviceAccount: { name } });
    expect(valueAt(find(objects, 'StatefulSet', 'zoo-zookeeper'), 'spec', 'template', 'spec')).toMatchObject({
      serviceAccountName: account,
      automountServiceAccountToken: true,
    });
    expect(find(objects, 'ServiceAccount', account) !== undefined).toBe(isCreated);
    expect(listAt(find(objects, 'RoleBinding', 'zoo-zookeeper'), 'subjects')).toEqual([
      { kind: 'ServiceAccount', name: account },
    ]);
  });

  it.each<[Record<string, string>, Values, string[] | undefined]>([
    [{ default: 'a' }, {}, ['a']],
    [{ default: 'a', 'zoo-zookeeper': 'b' }, {}, ['a', 'b']],
    [{ 'zoo-zookeeper': 'b' }, {}, undefined],
    [{ default: 'a' }, { image: { pullSecrets: ['c'] } }, ['c']],
    [{ default: 'a', mine: 'b' }, { serviceAccount: { name: 'mine' } }, undefined],
  ])('with the pull Secrets %j on accounts and %j, the members name %j', async (attached, values, names) => {
    const accounts = Object.entries(attached).map(([name, secret]) => ({
      apiVersion: 'v1',
      kind: 'ServiceAccount',
      metadata: { name },
      imagePullSecrets: [{ name: secret }],
    }));
    const set = find(await renderWith(accounts, values), 'StatefulSet', 'zoo-zookeeper');
    expect(valueAt(set, 'spec', 'template', 'spec', 'imagePullSecrets')).toEqual(
      names?.map((name) => ({ name })),
    );
  });

  it('two values leave out every Role, Job and ServiceAccount', async () => {
    const objects = await render({ managedUpgrades: { enabled: false }, safetyCheck: { enabled: false } });
    expect(objects.filter(({ kind }) => /Role|Job|Deployment|ServiceAccount/.test(kind))).toEqual([]);
  });

  it('only the controller may delete pods, and a rollback has no hook', async () => {
    const objects = await render(MANAGED);
    const readHook = ({ tree }: KubernetesObject) =>
      stringAt(tree, 'metadata', 'annotations', 'helm.sh/hook');
    const mayDelete = objects.filter(
      ({ kind, tree }) => kind === 'Role' && JSON.stringify(valueAt(tree, 'rules')).includes('delete'),
    );
    expect(mayDelete.map((role) => [role.name, readHook(role)])).toEqual([
      ['zoo-zookeeper-rollout', undefined],
    ]);
    expect(objects.filter((object) => readHook(object)?.includes('rollback'))).toEqual([]);
  });

  it('the arguments of each pod are the command that it runs', async () => {
    const persistentVolumeClaimRetentionPolicy = { enabled: true, whenScaled: 'Delete' };
    const objects = await render({
      ...MANAGED,
      fullnameOverride: 'zk',
      persistentVolumeClaimRetentionPolicy,
    });
    const commands = objects.flatMap(({ kind, name, tree }) => {
      const [container] = listAt(
        kind === 'Pod' ? tree : valueAt(tree, 'spec', 'template'),
        'spec',
        'containers',
      );
      const command = listAt(container, 'command').join(' ');
      return /^zk-entrypoint (check|controller|upgrade-step)/.test(command) ? [[name, command]] : [];
    });
    expect(Object.fromEntries(commands)).toEqual({
      'zk-check': 'zk-entrypoint check --before-rollout --memory-limit=1Gi',
      'zk-prepare': 'zk-entrypoint upgrade-step compare zk',
      'zk-rollback': 'zk-entrypoint upgrade-step compare-rollback zk',
      'zk-rollout': 'zk-entrypoint controller zk --timeout=10m --observers=0',
      'zk-upgrade': 'zk-entrypoint upgrade-step wait-for-controller zk',
    });
  });

  it('asks for the log of a failed hook, except in a cluster with Flux, which that would crash', async () => {
    const annotation = 'helm.sh/hook-output-log-policy';
    expect(await renderChartTemplates(MANAGED)).toContain(annotation);
    const flux = ['--api-versions=helm.toolkit.fluxcd.io/v2'];
    expect(await renderChartTemplates(MANAGED, flux)).not.toContain(annotation);
  });

  it('gives the controller the checksum of both StatefulSets, also if their template is random', async () => {
    const readChecksums = async (values: Values) => {
      const objects = await render({ ...MANAGED, observers: { replicaCount: 1 }, ...values });
      const [container] = listAt(
        find(objects, 'Deployment', 'zoo-zookeeper-rollout'),
        'spec',
        'template',
        'spec',
        'containers',
      );
      const sets = objects.filter(({ kind }) => kind === 'StatefulSet');
      return [
        stringAt(listAt(container, 'env')[0], 'value'),
        ...sets.map(({ tree }) => stringAt(tree, 'metadata', 'annotations', 'zk-entrypoint/checksum')),
      ];
    };
    const [random, ...others] = await readChecksums({ podAnnotations: { restart: 'a{{ randAlpha 9 }}' } });
    expect(others).toEqual([random, random]);
    const [plain] = await readChecksums({});
    expect(await readChecksums({ observers: { replicaCount: 2 } })).not.toContain(plain);
  });

  it.each([
    [{ enabled: true, whenScaled: 'Delete' }, true],
    [{ enabled: false, whenScaled: 'Delete' }, false],
    [{ enabled: true, whenDeleted: 'Delete' }, false],
  ])('with the PVC retention policy %j, a rollback is checked: %s', async (policy, isChecked) => {
    const objects = await render({ ...MANAGED, persistentVolumeClaimRetentionPolicy: policy });
    const readHook = (kind: string, suffix: string) =>
      stringAt(find(objects, kind, `zoo-zookeeper-${suffix}`), 'metadata', 'annotations', 'helm.sh/hook');
    expect(readHook('Job', 'rollback')).toBe(isChecked ? 'pre-rollback' : undefined);
    expect(readHook('Job', 'prepare')).toBe('pre-install,pre-upgrade');
    for (const kind of ['ServiceAccount', 'Role', 'RoleBinding'])
      expect(readHook(kind, 'upgrade')).toBe(`pre-install,pre-upgrade${isChecked ? ',pre-rollback' : ''}`);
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
    const objects = await renderWith([account], values);
    const pods = objects.flatMap(({ kind, name, tree }) => {
      const job = kind === 'CronJob' ? valueAt(tree, 'spec', 'jobTemplate') : tree;
      const pod = kind === 'Pod' ? tree : valueAt(job, 'spec', 'template');
      const deadline = valueAt(
        job,
        'spec',
        kind === 'Deployment' ? 'progressDeadlineSeconds' : 'activeDeadlineSeconds',
      );
      return /^(Pod|Job|CronJob|Deployment)$/.test(kind) ? [{ name: `${kind}/${name}`, pod, deadline }] : [];
    });
    expect(pods).toHaveLength(8);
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

  it("only the members have `podLabels`, so a user's own selectors match no other pod", async () => {
    const objects = await render({
      ...MANAGED,
      observers: { replicaCount: 1 },
      backup: { enabled: true },
      restore: { from: 'latest' },
      persistentVolumeClaimRetentionPolicy: { enabled: true, whenScaled: 'Delete' },
      podLabels: { app: 'of-members' },
      podAnnotations: { 'vault.example/role': 'reader' },
      upgradeCheck: { podLabels: { team: 'of-steps' } },
    });
    const listWith = (text: string) =>
      objects
        .filter(({ tree }) => JSON.stringify(tree).includes(`"${text}"`))
        .map(({ kind, name }) => `${kind}/${name}`);
    const sets = ['StatefulSet/zoo-zookeeper', 'StatefulSet/zoo-zookeeper-observer'];
    expect(listWith('of-members')).toEqual(sets);
    // The check needs the files that an annotation makes a webhook inject.
    expect(listWith('reader')).toEqual([...sets, 'Job/zoo-zookeeper-check']);
    expect(listWith('of-steps')).toContain('Deployment/zoo-zookeeper-rollout');
  });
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
