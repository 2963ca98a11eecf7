/** Walks every pod of the chart and of the kustomize manifests, and applies the rules of a company's platform to it. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { listAt, stringAt, valueAt } from '../../../src/manifest/objects/yaml-value.ts';
import { createClaimReader } from '../../../src/plugin/backup-job.ts';
import { readDocumentedBlocks } from '../../support/cluster/documentation.ts';
import {
  CHART_PATH,
  HELM_PATH,
  renderChartTemplates,
  tryRenderChart,
  type Values,
} from '../../support/helm.ts';
import { findPodSecurityViolations, listPods } from '../../support/kubernetes-schemas.ts';
import { createParentChart } from '../../support/parent-chart.ts';
import { parseYamlDocuments } from '../../unit/manifest/manifests.ts';
import { buildOverlay, KUBECTL_PATH, listKustomizations, type Overlay } from './rendered.ts';

type Pod = ReturnType<typeof listPods>[number];

const PRODUCTION_FILE = join(CHART_PATH, 'values-production.yaml');
/** Adds the pods that the production values do not have. */
const EVERY_POD = [
  `--values=${PRODUCTION_FILE}`,
  '--set=observers.replicaCount=1,restore.from=latest,persistence.dataLogDir.enabled=true',
  '--set=persistentVolumeClaimRetentionPolicy.enabled=true,persistentVolumeClaimRetentionPolicy.whenScaled=Delete',
];
const HASH = 'ab'.repeat(32);
const DIGEST = `sha256:${HASH}`;
const PINNED = /^[a-z0-9./-]+(:[\w.-]+)?@sha256:[0-9a-f]{64}$/;

const readValues = (heading: string): Values =>
  parse(readDocumentedBlocks('docs/install.md', heading, 'yaml')[0].replaceAll(/\w*DIGEST/g, HASH));
const renderPods = async (values: Values, ...flags: string[]) =>
  listPods(parseYamlDocuments(await renderChartTemplates(values, [...EVERY_POD, ...flags])));
const buildPods = (overlay: Overlay) => listPods(buildOverlay(overlay).map(({ tree }) => tree));
const listContainers = ({ spec }: Pick<Pod, 'spec'>) => [
  ...listAt(spec, 'initContainers'),
  ...listAt(spec, 'containers'),
];
const listEmptyDirs = ({ spec }: Pod) =>
  listAt(spec, 'volumes').filter((volume) => valueAt(volume, 'emptyDir'));
const readImages = (pods: Pod[]) =>
  pods.flatMap(listContainers).map((container) => stringAt(container, 'image'));

const AMOUNTS = { cpu: expect.anything(), memory: expect.anything() };

function expectAdmitted(pod: Pick<Pod, 'name' | 'spec'>): void {
  expect(findPodSecurityViolations(pod.spec), pod.name).toEqual([]);
  for (const container of listContainers(pod))
    expect(container, pod.name).toMatchObject({ resources: { requests: AMOUNTS, limits: AMOUNTS } });
}

function expectNoSidecar({ name, metadata }: Pod): void {
  expect(metadata, name).toMatchObject({
    labels: { 'sidecar.istio.io/inject': 'false', 'kuma.io/sidecar-injection': 'disabled' },
    annotations: {
      'linkerd.io/inject': 'disabled',
      'consul.hashicorp.com/connect-inject': 'false',
      'dapr.io/enabled': 'false',
      'sidecar.opentelemetry.io/inject': 'false',
      'vault.hashicorp.com/agent-pre-populate-only': 'true',
    },
  });
}

function expectDefaults(pods: Pod[]): void {
  for (const pod of pods) {
    expectAdmitted(pod);
    if (pod.kind !== 'StatefulSet') expectNoSidecar(pod);
  }
}

describe.skipIf(HELM_PATH === '')('every pod of the chart', () => {
  it.each<Values>([{}, { backup: { save: 'cat >/dev/null', load: 'true' } }])(
    'has requests and limits, and only a member takes a sidecar (values: %j)',
    async (values) => {
      const pods = await renderPods(values);
      expect(new Set(pods.map(({ kind }) => kind))).toEqual(
        new Set(['StatefulSet', 'Deployment', 'CronJob', 'Job', 'Pod']),
      );
      expectDefaults(pods);
    },
  );

  it('has them in a parent chart too', async () => {
    const zookeeper = { ...parse(readFileSync(PRODUCTION_FILE, 'utf8')), fullnameOverride: '' };
    const { stdout, stderr } = await tryRenderChart({}, { chartPath: createParentChart({ zookeeper }) });
    const pods = listPods(parseYamlDocuments(stdout));
    expect(pods.length, stderr).toBeGreaterThan(5);
    expectDefaults(pods);
  });

  it.each([
    // `--reuse-values` gives the first, because earlier charts had no default limits.
    ['backup.resources.limits=null', { cpu: '1', memory: '1024Mi' }],
    ['backup.resources.limits.cpu=null', { memory: '1024Mi' }],
    ['backup.resources.requests.cpu=2,backup.resources.requests.memory=2Gi', { cpu: 2, memory: '2048Mi' }],
    ['backup.resources.limits=null,backup.resources.requests.cpu=2', { cpu: 2, memory: '1024Mi' }],
  ])('with %s, a backup has the limits %j', async (flag, limits) => {
    const job = (await renderPods({}, `--set=${flag}`)).find(({ kind }) => kind === 'CronJob');
    expect(valueAt(job?.spec, 'containers', 0, 'resources', 'limits')).toEqual(limits);
  });

  it('meets the further policies with the values of the manual', async () => {
    const always = '--set=image.pullPolicy=Always,jobContainers.imagePullPolicy=Always';
    for (const pod of await renderPods(readValues('Quotas and admission policies'), always)) {
      expect(pod.metadata, pod.name).toMatchObject({ labels: { team: 'platform' } });
      for (const volume of listEmptyDirs(pod)) expect(volume, pod.name).toHaveProperty('emptyDir.sizeLimit');
      for (const container of listContainers(pod))
        expect(container, pod.name).toMatchObject({
          image: expect.stringMatching(PINNED),
          imagePullPolicy: 'Always',
          livenessProbe: {},
          readinessProbe: {},
        });
    }
  });

  it('keeps the data of a member without a PVC out of the size limit, which would evict the pod', async () => {
    const values = { persistence: { enabled: false }, emptyDirSizeLimit: '1Gi' };
    const member = listPods(parseYamlDocuments(await renderChartTemplates(values))).find(
      ({ kind }) => kind === 'StatefulSet',
    );
    expect(listAt(member?.spec, 'volumes')).toContainEqual({ name: 'data', emptyDir: {} });
  });

  it.each(['podAnnotations', 'commonAnnotations'])(
    "gets a token if %s asks for Vault's agent, whose injector denies a pod without one",
    async (key) => {
      const annotations = { 'vault.hashicorp.com/agent-inject': 'true', 'dapr.io/enabled': 'true' };
      const pods = await renderPods({ [key]: annotations });
      expectDefaults(pods);
      const injected = pods.filter(
        ({ metadata }) => stringAt(metadata, 'annotations', 'vault.hashicorp.com/agent-inject') === 'true',
      );
      expect(injected.map(({ name }) => name)).toContain('zoo-check');
      for (const { name, spec } of injected)
        expect(valueAt(spec, 'automountServiceAccountToken'), name).not.toBe(false);
    },
  );

  it('can be evicted by the Cluster Autoscaler with the values of the manual, unless it is a Job', async () => {
    const pods = await renderPods(readValues('Node autoscalers'));
    for (const pod of pods.filter(({ kind }) => kind === 'StatefulSet' || kind === 'Deployment')) {
      const key = 'cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes';
      expect(stringAt(pod.metadata, 'annotations', key)?.split(',') ?? [], pod.name).toEqual(
        listEmptyDirs(pod).map((volume) => stringAt(volume, 'name')),
      );
    }
  });
});

describe.skipIf(HELM_PATH === '')('a digest', () => {
  const BACKUP = { image: `backup@${DIGEST}` };
  const listRefused = async (values: Values) => {
    const { stderr } = await tryRenderChart(values, { extraArgs: EVERY_POD });
    return [...stderr.matchAll(/^- .*\bset ([\w.]+)/gm)].map(([, name]) => name);
  };

  it.each([
    { digest: DIGEST },
    { tag: `3.9@${DIGEST}` },
    { tag: `3.9@${DIGEST}`, digest: DIGEST },
    { repository: 'zk-entrypoint@sha256', tag: HASH },
  ])('in %j pins every image, and needs backup.image', async (image) => {
    expect(await listRefused({ image })).toEqual(['backup.image']);
    for (const name of readImages(await renderPods({ image, backup: BACKUP }))) expect(name).toMatch(PINNED);
  });

  it.each([
    [{ digest: DIGEST }, 'image.digest is set'],
    [{ tag: `3.9@${DIGEST}` }, 'image.tag has a digest'],
    [{ repository: 'zk-entrypoint@sha256', tag: HASH }, 'image.repository and image.tag form a digest'],
  ])('in %j is reported as "%s" when backup.image is missing', async (image, cause) => {
    expect((await tryRenderChart({ image }, { extraArgs: EVERY_POD })).stderr).toContain(`- ${cause}, so `);
  });

  it.each<[Values, string]>([
    [{ image: { tag: DIGEST } }, 'image.digest'],
    [{ image: { tag: `@${DIGEST}` } }, 'image.digest'],
    [{ image: { tag: `3.9@${HASH}` } }, 'image.digest'],
    [{ image: { tag: `3.9@${DIGEST.slice(0, -1)}` } }, 'image.digest'],
    [{ image: { repository: `zk-entrypoint@${DIGEST}` } }, 'image.digest'],
    [{ image: { repository: `zk-entrypoint@${DIGEST}`, digest: DIGEST } }, 'image.digest'],
    [{ backup: { image: `zk-entrypoint@${DIGEST}-backup` } }, 'backup.image'],
    [{ backup: { image: `zk-entrypoint:${DIGEST}` } }, 'backup.image'],
    [{ backup: { image: DIGEST } }, 'backup.image'],
    [{ managedUpgrades: { image: `zk-entrypoint@${HASH}` } }, 'managedUpgrades.image'],
  ])('in %j is refused, with the advice to set %s', async (values, name) => {
    expect(await listRefused({ backup: BACKUP, ...values })).toEqual([name]);
  });

  it.each([
    { registry: 'registry.example:5000', repository: 'team/zk-sha256', tag: `3.9@${DIGEST}` },
    // A deployment tool fills this in later.
    { tag: '3.9@$DIGEST' },
  ])('in %j is accepted', async (image) => {
    expect(await renderPods({ image, backup: BACKUP })).not.toEqual([]);
  });
});

describe.skipIf(KUBECTL_PATH === '')('every pod of the kustomize manifests', () => {
  it.each(listKustomizations('overlays'))(
    'has requests and limits, and only a member takes a sidecar (%s)',
    (overlay) => expectDefaults(buildPods({ resources: [overlay] })),
  );

  it.each(listKustomizations('components'))('has the same defaults with %s', (component) => {
    const needed = component.endsWith('/restore') ? ['components/backup-pvc'] : [];
    expectDefaults(buildPods({ resources: ['base'], components: [...needed, component] }));
  });

  it('takes a digest', () => {
    const pods = buildPods({
      resources: ['overlays/production'],
      components: ['components/backup-pvc', 'components/restore'],
      images: ['registry.example/zk-entrypoint', 'zk-backup'].map((name) => ({ name, digest: DIGEST })),
    });
    expect(pods).toHaveLength(4);
    for (const image of readImages(pods)) expect(image).toMatch(PINNED);
  });
});

it('the pod of `kubectl zk backups --pvc` has requests and limits', () => {
  expectAdmitted({ name: 'reader', ...createClaimReader('zk-backup', 'image').template.spec.template });
});
