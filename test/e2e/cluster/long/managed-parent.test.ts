import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { HELM_VERSIONS, ManagedRelease, useHelm } from '../../../support/cluster/managed-release.ts';
import { IMAGE, IMAGE_NAME } from '../../../support/cluster-ensemble/cluster.ts';

const SECURITY = {
  runAsNonRoot: true,
  runAsUser: 1000,
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  seccompProfile: { type: 'RuntimeDefault' },
};
/** Succeeds only if every member serves with the setting of this revision. */
const NEEDS_SETTING = `for n in 0 1 2; do
  exec 3<>/dev/tcp/zk-$n.zk-headless/2181 && echo conf >&3 && grep -x maxClientCnxns={{ .Values.zookeeper.maxClientCnxns }} <&3 || exit
done`;

const CONTAINER = { name: 'app', image: IMAGE_NAME, securityContext: SECURITY };
const HOOK = {
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: { name: 'app-init', annotations: { 'helm.sh/hook': 'post-install,post-upgrade' } },
  spec: {
    backoffLimit: 0,
    template: {
      spec: {
        restartPolicy: 'Never',
        containers: [{ ...CONTAINER, command: ['bash', '-c', NEEDS_SETTING] }],
      },
    },
  },
};
const DEPLOYMENT = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'app' },
  spec: {
    strategy: { type: 'Recreate' },
    selector: { matchLabels: { app: 'shop' } },
    template: {
      metadata: { labels: { app: 'shop' } },
      spec: {
        terminationGracePeriodSeconds: 1,
        containers: [
          {
            ...CONTAINER,
            command: ['sleep', 'infinity'],
            readinessProbe: { exec: { command: ['bash', '-c', NEEDS_SETTING] }, timeoutSeconds: 5 },
          },
        ],
      },
    },
  },
};

it.each(HELM_VERSIONS)(
  "a parent chart's hook and Deployment find ZooKeeper installed and upgraded (Helm %d)",
  async (version) => {
    const namespace = await useNamespace('managed-parent');
    useHelm(namespace, version);
    const zookeeper = {
      image: IMAGE,
      fullnameOverride: 'zk',
      managedUpgrades: { enabled: true },
      podAntiAffinityPreset: 'soft',
      resources: { requests: { cpu: '100m' } },
      fourlwCommandsWhitelist: 'srvr,mntr,ruok,conf',
      maxClientCnxns: 61,
    };
    await namespace.shell('mkdir -p parent/charts; mv chart parent/charts/zookeeper; mv parent chart');
    namespace.writeFile('chart/Chart.yaml', stringify({ apiVersion: 'v2', name: 'shop', version: '1.0.0' }));
    namespace.writeFile('chart/values.yaml', stringify({ zookeeper }));
    namespace.writeFile('chart/templates/hook.yaml', JSON.stringify(HOOK));
    await namespace.helm('install', 'zk', 'chart', '--wait', '--timeout=7m');
    const release = new ManagedRelease(namespace);
    await release.expectComplete();
    const writer = await useWriter(release);
    const epoch = await release.epoch();

    await release.upgrade('--set=zookeeper.maxClientCnxns=62');
    namespace.writeFile('chart/templates/app.yaml', JSON.stringify(DEPLOYMENT));
    await release.upgrade('--wait', '--set=zookeeper.maxClientCnxns=63');
    await release.expectComplete();
    expect(await release.epoch()).toBe(epoch + 2n);
    await writer.verifyNoWriteLost();
  },
);
