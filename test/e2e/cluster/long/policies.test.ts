import { expect, it } from 'vitest';
import { syncLikeArgoCd } from '../../../support/cluster/argo-cd.ts';
import { fetchNewestArchive, runBackupJob } from '../../../support/cluster/backup-job.ts';
import { readTlsSecret, useCertManager } from '../../../support/cluster/cert-manager.ts';
import { readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { MANAGED_FLAGS, ManagedRelease } from '../../../support/cluster/managed-release.ts';
import { enforcePolicies } from '../../../support/cluster/policies.ts';
import { installProduction } from '../../../support/cluster/production.ts';
import { expectRestoredState, recordWritesAroundBackup, restore } from '../../../support/cluster/restore.ts';

/** Nothing listens on this port of the pod, so the backup fails if kubectl uses the proxy. */
const PROXY = '--set-json=backup.extraEnvVars=[{"name":"HTTPS_PROXY","value":"http://127.0.0.1:3128"}]';

it('the production values install, upgrade, back up and restore under a quota and an admission policy', {
  timeout: 1_800_000,
}, async () => {
  const namespace = await useNamespace('policies');
  const release = await installProduction(namespace, await enforcePolicies(namespace), PROXY);
  expect(await namespace.helm('test', 'zk')).toMatch(/^Phase:\s+Succeeded$/m);
  const connect = readDocumentedCommands('docs/install.md', 'Connect an application');
  expect(await namespace.shell(connect)).toContain('x509: CN=app');

  const writer = await useWriter(release, {
    port: 3181,
    tls: await readTlsSecret(namespace, 'zk-client-app'),
  });
  const uids = await release.uids();
  await release.upgrade('--set=maxClientCnxns=100');
  await release.expectComplete();
  expect(new Set([...uids, ...(await release.uids())]).size).toBe(6);
  expect(await writer.findMissing([...writer.writes])).toEqual({ 'zk-0': [], 'zk-1': [], 'zk-2': [] });

  const checkpoint = await recordWritesAroundBackup(writer, () => runBackupJob(namespace));
  const image = (
    await namespace.kubectl('get', 'pod', 'zk-0', '-o=jsonpath={.spec.containers[0].image}')
  ).trim();
  expect(await fetchNewestArchive(namespace, `--pvc zk-backup --image ${image}`)).toHaveLength(1);
  await restore(namespace, '--from', 'latest');
  await expectRestoredState(writer, checkpoint);
  expect(await namespace.kubectl('events')).not.toMatch(
    /ValidatingAdmissionPolicy|exceeded quota|failed quota/,
  );

  // A copy of the namespace, as far as Helm is concerned.
  const copy = await useNamespace('copy');
  const records = await namespace.get<{ items: { metadata: { name: string; labels: object } }[] }>(
    'secrets',
    '--selector=owner=helm',
  );
  await copy.apply(
    ...records.items.map(({ metadata: { name, labels }, ...record }) => ({
      ...record,
      metadata: { name, labels },
    })),
  );
  expect(await copy.helm('get', 'manifest', 'zk')).toContain(`namespace: ${namespace.name}`);
  await copy.shell(
    readDocumentedCommands('docs/install.md', 'A copy of the namespace').replace('COPY', copy.name),
  );
  await expect(copy.helm('uninstall', 'zk')).rejects.toThrow('not found');
  expect(await namespace.helm('status', 'zk')).toContain('STATUS: deployed');
  await release.waitUntilHealthy();
});

it("Argo CD's first sync of the production values succeeds", async () => {
  const namespace = await useNamespace('first-sync');
  await useCertManager(namespace);
  const values = [
    '--values=chart/values-production.yaml',
    ...MANAGED_FLAGS,
    await enforcePolicies(namespace),
  ];
  await syncLikeArgoCd(namespace, await namespace.helm('template', 'zk', 'chart', '--skip-tests', ...values));
  await new ManagedRelease(namespace).waitUntilHealthy();
});
