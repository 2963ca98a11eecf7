import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { issueCertificate } from '../../../support/cluster/certificates.ts';
import { readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { HELM_VERSIONS, ManagedRelease, useHelm } from '../../../support/cluster/managed-release.ts';
import { IMAGE } from '../../../support/cluster-ensemble/cluster.ts';
import { CHART_IMAGE_FLAGS } from '../../../support/cluster-ensemble/ensemble.ts';

it('a managed upgrade works with Helm 3, as a subchart, and with TLS, SASL, the peer key and observers', async () => {
  const namespace = await useNamespace('managed-secure');
  useHelm(namespace, 3);
  const tls = issueCertificate(namespace);
  await namespace.shell(readDocumentedCommands('docs/security.md', 'Certificates of your own'));
  for (const heading of ['SASL authentication', 'Peer key'])
    await namespace.shell(readDocumentedCommands('docs/authentication.md', heading));
  const [name = '', password = ''] = (await namespace.shell('cat users')).split(':');
  const zookeeper = {
    image: IMAGE,
    fullnameOverride: 'zk',
    managedUpgrades: { enabled: true },
    observers: { replicaCount: 1 },
    networkPolicy: { allowExternalEgress: false },
    tls: {
      quorum: { enabled: true, existingSecret: 'zk-tls' },
      client: { enabled: true, existingSecret: 'zk-tls' },
    },
    auth: {
      client: { enabled: true, existingSecret: 'zk-auth' },
      quorum: { enabled: true, existingSecret: 'zk-auth', user: 'zk' },
      peers: { existingSecret: 'zk-peer-key', existingSecretKey: 'peer-key' },
    },
  };
  await namespace.shell('mkdir -p parent/charts; mv chart parent/charts/zookeeper; mv parent chart');
  namespace.writeFile('chart/Chart.yaml', stringify({ apiVersion: 'v2', name: 'shop', version: '1.0.0' }));
  namespace.writeFile('chart/values.yaml', stringify({ zookeeper }));
  await namespace.helm('install', 'zk', 'chart');
  const release = new ManagedRelease(namespace);
  await release.waitUntilHealthy();
  const writer = await useWriter(release, { user: { name, password } });
  const epoch = await release.epoch();

  await release.upgrade('--atomic', '--set=zookeeper.logLevel=WARN');
  await release.expectComplete();
  expect(await release.epoch()).toBe(epoch + 1n);
  expect(await namespace.exec('zk-observer-100', 'printenv', 'ZK_LOG_LEVEL')).toBe('WARN');
  await release.upgrade('--set=zookeeper.observers.replicaCount=0');
  expect((await release.status()).membership).toMatchObject({ voters: [1, 2, 3], observers: [] });
  const { address } = await release.leader();
  expect(await writer.tryWrite(address, { port: 3181, tls, user: { name, password } })).toBeUndefined();
  await writer.verifyNoWriteLost();
});

it.each(HELM_VERSIONS)(
  'with extraEnvVarsSecret, `helm rollback` reaches every revision (Helm %d)',
  async (version) => {
    const namespace = await useNamespace('rollback');
    useHelm(namespace, version);
    // The pods stay Pending, because only the objects matter here.
    const flags = [...CHART_IMAGE_FLAGS, '--set=fullnameOverride=zk,nodeSelector.none=none'];
    await namespace.helm('install', 'zk', 'chart', ...flags, '--set=extraEnvVarsSecret=mine');
    for (const value of ['logLevel=WARN', 'extraEnvVarsSecret='])
      await namespace.helm('upgrade', 'zk', 'chart', '--reuse-values', `--set=${value}`);
    for (const [index, revision] of ['1', '2', '3', '2', '1'].entries()) {
      // Before Helm 4.2, a rollback after a rollback can stop at a kept ConfigMap, and must be repeated.
      const { exitCode, stderr } = await namespace.tryRun('helm', 'rollback', 'zk', revision);
      if (exitCode !== 0) {
        expect([index > 0, stderr]).toEqual([true, expect.stringMatching(/ConfigMap with the name/)]);
        await namespace.helm('rollback', 'zk', revision);
      }
      const path = '{.spec.template.spec.containers[0].envFrom[*].configMapRef.name}';
      const names = (await namespace.kubectl('get', 'statefulset/zk', `--output=jsonpath=${path}`)).split(
        ' ',
      );
      if (revision !== '3') await namespace.kubectl('get', 'configmaps', ...names);
    }
    // Pods of the other revision still find its settings.
    expect((await namespace.kubectl('get', 'configmaps', '--output=name')).match(/zk-config-/g)).toHaveLength(
      2,
    );
  },
);
