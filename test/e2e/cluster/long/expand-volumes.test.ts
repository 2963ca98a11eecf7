import { expect, it, onTestFinished } from 'vitest';
import { readDocumentedBlocks } from '../../../support/cluster/documentation.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { ManagedRelease } from '../../../support/cluster/managed-release.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';

/** The API server judges the requests, but no volume of a test cluster grows. The test reports the new capacity in place of a driver. */
it('one value grows the PVCs, and one command changes the log level, without restarting a pod', {
  timeout: 1_800_000,
}, async () => {
  const namespace = await useNamespace('expand');
  const { items } = await namespace.get<{ items: [{ provisioner: string }] }>('storageclasses');
  const storageClass = {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: namespace.name },
    provisioner: items[0].provisioner,
    volumeBindingMode: 'WaitForFirstConsumer',
  };
  await namespace.apply(storageClass);
  onTestFinished(
    async () => void (await namespace.tryRun('kubectl', 'delete', 'storageclass', namespace.name)),
  );
  const release = await ManagedRelease.installIn(
    namespace,
    3,
    `--set=persistence.storageClass=${namespace.name},persistence.dataLogDir.enabled=true,dataLogDir=/log`,
  );
  const writer = await useWriter(release);
  const [uids, epoch] = [await release.uids(), await release.epoch()];
  const listRequests = () =>
    namespace.kubectl('get', 'pvc', '--output=jsonpath={.items[*].spec.resources.requests.storage}');

  await namespace.shell(
    readDocumentedBlocks('docs/monitoring.md', 'Logs')[0]?.replace(/.*reset/, '') ?? 'false',
  );
  expect(await release.describe()).toMatch(/log level of ROOT is DEBUG/);
  await writer.waitForWrites();
  expect(await namespace.kubectl('logs', 'zk-1')).toContain(' DEBUG ');

  const refusal = await release.tryUpgrade(
    '--set=persistence.expandTo=40Gi,persistence.dataLogDir.expandTo=1Gi',
  );
  expect(refusal.output).toMatch(/cannot shrink.*does not allow expansion.*Move to another StorageClass/s);
  expect(await listRequests()).toBe('8Gi 8Gi 8Gi 20Gi 20Gi 20Gi');

  await namespace.apply({ ...storageClass, allowVolumeExpansion: true });
  await namespace.shell(readDocumentedBlocks('docs/operations.md', 'Expand a volume')[0] ?? 'false');
  expect(await listRequests()).toBe('8Gi 8Gi 8Gi 40Gi 40Gi 40Gi');
  const grown = '--patch={"status":{"capacity":{"storage":"40Gi"}}}';
  await namespace.kubectl('patch', 'pvc', 'data-zk-0', '--subresource=status', grown);
  const status = await release.describe();
  expect(status).toContain('data-zk-1 is growing from 20Gi to 40Gi');
  expect(status).not.toContain('data-zk-0');
  expect([await release.uids(), await release.epoch()]).toEqual([uids, epoch]);

  await release.upgrade('--set=observers.replicaCount=1,persistence.dataLogDir.expandTo=9Gi');
  await eventually(async () => expect(await listRequests()).toBe('9Gi 9Gi 9Gi 9Gi 40Gi 40Gi 40Gi 40Gi'));
  await writer.verifyNoWriteLost();

  // These volumes have no limit, so a log that cannot be written stands in for a full disk.
  for (const pod of ['zk-0', 'zk-1', 'zk-2'])
    await namespace.exec(pod, 'sh', '-c', 'chmod 0 /log/version-2 && kill 1');
  await eventually(async () => expect(await release.describe()).toContain('CrashLoopBackOff'));
  await release.tryUpgrade('--set=persistence.expandTo=50Gi', '--timeout=1m');
  expect(await listRequests()).toBe('9Gi 9Gi 9Gi 9Gi 50Gi 50Gi 50Gi 50Gi');
});
