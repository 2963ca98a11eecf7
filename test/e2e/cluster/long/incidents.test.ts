/** Follows the manual's procedures for incidents, on the recommended installation. */
import { expect, it } from 'vitest';
import { useCertManager } from '../../../support/cluster/cert-manager.ts';
import { issueCertificate, shortenCertificate } from '../../../support/cluster/certificates.ts';
import { readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { ManagedRelease } from '../../../support/cluster/managed-release.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';

it('a deleted subtree can be read from a second release, while the ensemble keeps its later writes', async () => {
  const release = await ManagedRelease.create('subtree');
  const { namespace } = release;
  const writer = await useWriter(release);
  const since = new Date().toISOString();
  await namespace.exec('zk-0', 'zkCli.sh', 'create', '/app');
  await namespace.exec('zk-0', 'zkCli.sh', 'create', '/app/config', 'old-value');
  const at = new Date().toISOString();
  await namespace.exec('zk-0', 'zkCli.sh', 'deleteall', '/app');

  expect(await namespace.kubectl('zk', 'inspect', '/app/config', '--history')).toMatch(/delete/);
  await namespace.shell(`kubectl zk backup --since ${since} > zk.tar`);
  await useCertManager(namespace);
  const commands = readDocumentedCommands('docs/recovery.md', 'Restore beside a running ensemble');
  await namespace.shell(commands.replace(/--at \S+/, `--at ${at}`));
  expect(await namespace.exec('zk-copy-0', 'zkCli.sh', 'get', '/app/config')).toContain('old-value');

  await namespace.shell('helm uninstall zk-copy && kubectl delete pvc data-zk-copy-0');
  await writer.verifyNoWriteLost();
});

it('after an expired certificate has ended the quorum, renewing it in the Secret is enough', async () => {
  const namespace = await useNamespace('expiry');
  issueCertificate(namespace);
  await namespace.shell(readDocumentedCommands('docs/security.md', 'Certificates of your own'));
  const release = await ManagedRelease.installIn(
    namespace,
    3,
    '--set=tls.quorum.enabled=true,tls.quorum.existingSecret=zk-tls',
  );
  const writer = await useWriter(release);
  const renew = readDocumentedCommands('docs/security.md', 'Certificate renewal and expiry');

  // The members must load the certificate while it is valid, and the kubelet needs up to 90 s to deliver it.
  const expiry = new Date(Date.now() + 180_000);
  shortenCertificate(namespace, expiry);
  await namespace.shell(renew);
  for (const { name } of await release.pods())
    await eventually(async () => expect(await namespace.kubectl('logs', name)).toContain('has changed'));
  const leader = await release.leader();
  await eventually(() => expect(Date.now()).toBeGreaterThan(expiry.getTime()));
  await namespace.shell('kubectl zk backup > zk.tar');
  await namespace.kubectl('delete', 'pod', leader.name);
  await eventually(async () =>
    expect((await release.pods()).map(({ isReady }) => isReady)).toEqual([false, false, false]),
  );
  const { stdout, stderr } = await namespace.tryRun('kubectl', 'zk', 'status');
  expect(stdout + stderr).toContain('ZK-TLS-003');

  // This replaces the CA too.
  issueCertificate(namespace);
  await namespace.shell(renew);
  await release.waitUntilHealthy();
  await writer.verifyNoWriteLost();
});

it('the data of deleted PVCs can still be saved, and restored into a new ensemble with the saved values', async () => {
  const { namespace: old } = await ManagedRelease.create('deleted-claims');
  await old.exec('zk-0', 'zkCli.sh', 'create', '/app', 'kept');
  expect(await old.exec('zk-0', 'sh', '-c', 'echo conf | nc localhost 2181')).toContain('server.3=');
  await old.kubectl('delete', 'pvc', '--all', '--wait=false');

  const namespace = await useNamespace('new-ensemble');
  await useCertManager(namespace);
  await old.shell(`kubectl zk backup > ${namespace.directory}/zk.tar`);
  namespace.writeFile('values.yaml', await old.helm('get', 'values', 'zk', '--output=yaml'));
  const install = readDocumentedCommands('docs/recovery.md', 'Restore a local archive into a new ensemble');
  await namespace.shell(install.replace('zk chart', 'zk chart -f values.yaml'));
  await eventually(async () => {
    const { stderr } = await namespace.tryRun('kubectl', 'zk', 'restore', 'zk.tar');
    expect(stderr).toContain('--of zk');
  });
  await eventually(() => namespace.kubectl('zk', 'restore', 'zk.tar', '--of=zk', '--dry-run'));
  await namespace.kubectl('zk', 'restore', 'zk.tar', '--of=zk');

  const release = new ManagedRelease(namespace);
  await release.upgrade('--set=managedUpgrades.enabled=true');
  await release.expectComplete();
  expect(await namespace.exec('zk-2', 'zkCli.sh', 'get', '/app')).toContain('kept');
});
