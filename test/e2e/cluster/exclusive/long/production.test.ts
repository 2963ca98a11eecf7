import { expect, it } from 'vitest';
import { runBackupJob } from '../../../../support/cluster/backup-job.ts';
import { readTlsSecret, renewCertificate } from '../../../../support/cluster/cert-manager.ts';
import { readDocumentedCommands } from '../../../../support/cluster/documentation.ts';
import { useNamespace } from '../../../../support/cluster/fixtures.ts';
import { SERVERS, startLedger, verifyLedger } from '../../../../support/cluster/ledger.ts';
import { followInstallationGuide } from '../../../../support/cluster/production.ts';
import { restore } from '../../../../support/cluster/restore.ts';
import { turnOffNodeOf } from '../../../../support/cluster/sessions.ts';
import { eventually } from '../../../../support/cluster-ensemble/cluster.ts';

const AUTHORITIES = ['zk-quorum-ca', 'zk-clients-ca'];

it('the production values keep a Java session and its writes through every routine change, and can be restored', {
  timeout: 2_400_000,
}, async () => {
  const namespace = await useNamespace('production');
  const release = await followInstallationGuide(namespace);
  const readKeys = () =>
    Promise.all(AUTHORITIES.map(async (name) => (await readTlsSecret(namespace, name)).key));
  const keys = await readKeys();
  await startLedger(namespace);

  for (const name of [...AUTHORITIES, 'zk-quorum-tls', 'zk-server-tls', 'zk-client-app'])
    await renewCertificate(namespace, name);
  for (const { name } of await release.pods()) {
    const readLog = () => namespace.kubectl('logs', name);
    await eventually(async () => expect((await readLog()).match(/now get the certificate/g)).toHaveLength(2));
    expect(await readLog()).not.toContain('ZK-TLS-');
  }

  // This upgrade lets five members fit on four nodes.
  await release.upgrade(
    '--set=podAntiAffinityPreset=soft,jvmFlags=-XX:TieredStopAtLevel=1',
    '--set-json=networkPolicy.healthFrom=[]',
  );
  for (const replicas of [5, 3]) {
    await release.upgrade(`--set=replicaCount=${replicas}`);
    await release.expectComplete(replicas);
  }
  await release.rollBack(2);
  await release.expectComplete();

  const epoch = await release.epoch();
  const survivor = await release.follower();
  const leader = (await release.leader()).name;
  const repair = await turnOffNodeOf(release, leader);
  await namespace.kubectl('wait', `pod/${leader}`, '--for=condition=Ready=false', '--timeout=5m');
  expect(await release.epoch(survivor)).toBeGreaterThan(epoch);
  await repair();

  await verifyLedger(namespace);

  const zkCli = (...args: string[]) => namespace.exec('ledger', 'zkCli.sh', '-server', SERVERS, ...args);
  const listZnodes = () => eventually(async () => /^\[entry-.*\]$/m.exec(await zkCli('ls', '/'))?.[0]);
  const backedUp = await listZnodes();
  expect(backedUp).toBeDefined();
  await runBackupJob(namespace);
  await zkCli('create', '/later');
  await restore(namespace, '--from', 'latest');
  expect(await listZnodes()).toBe(backedUp);

  await namespace.helm('uninstall', 'zk');
  await namespace.kubectl('delete', 'pvc', ...[0, 1, 2, 3, 4].map((ordinal) => `data-zk-${ordinal}`));
  await namespace.shell(readDocumentedCommands('docs/recovery.md', 'Restore from a backup PVC with Helm'));
  expect(await readKeys()).toEqual(keys);
  // The pod still has the certificate from before the uninstall.
  expect(await listZnodes()).toBe(backedUp);
});
