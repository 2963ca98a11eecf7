import { expect, it } from 'vitest';
import { readDocumentedBlocks, readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { corruptMembers } from '../../../support/cluster/restore.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';
import { Ensemble, UNMANAGED_FLAGS } from '../../../support/cluster-ensemble/ensemble.ts';
import { isLongTestRun } from '../../../support/long.ts';

it('`kubectl zk status` explains crashing pods, and `replace-volume` replaces a corrupt member', async () => {
  const namespace = await useNamespace('replace-volume');
  const zk = (...args: string[]) => namespace.tryRun('kubectl', 'zk', ...args);
  const listClaims = (field: string) =>
    namespace.kubectl('get', 'pvc', `--output=jsonpath={.items[*].${field}}`);
  await namespace.helm('install', 'zk', 'chart', ...UNMANAGED_FLAGS, '--set=fullnameOverride=zk');
  const ensemble = new Ensemble(namespace, { service: 'zk' });
  await ensemble.waitUntilHealthy();
  const writer = await useWriter(ensemble);

  await corruptMembers(ensemble, 'zk-1');
  await eventually(async () => {
    const { exitCode, stdout } = await zk('status');
    expect(stdout).toMatch(
      /^Degraded: 2 of 3.*^zk-1: \w+, \d+ restarts\n.*Termination message: [^\n]*ZK-VOLUME/ms,
    );
    expect([exitCode, stdout.includes('scale')]).toEqual([1, false]);
    expect((await zk('check', 'zk-1')).stderr).toMatch(/Termination message: .*ZK-VOLUME/);
  });
  const claimUids = await listClaims('metadata.uid');
  expect(await zk('replace-volume', 'zk-0')).toMatchObject({
    exitCode: 69,
    stderr: expect.stringMatching(/no quorum without zk-0.*nothing was changed/s),
  });
  expect([await listClaims('metadata.uid'), await listClaims('metadata.deletionTimestamp')]).toEqual([
    claimUids,
    '',
  ]);
  const replacement = readDocumentedCommands('docs/recovery.md', 'Replace the data of one member');
  expect(await namespace.shell(replacement)).toContain('zk-1 has synced and is serving on a new volume');
  if (!isLongTestRun) return writer.verifyNoWriteLost();
  await writer.waitForWrites();

  const { provisioner, volumeBindingMode } = (
    await namespace.get<{ items: [{ provisioner: string; volumeBindingMode: string }] }>('storageclasses')
  ).items[0];
  const storageClass = { metadata: { name: 'fast' }, provisioner, volumeBindingMode };
  await namespace.apply({ apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', ...storageClass });
  const recreation = readDocumentedCommands('docs/operations.md', 'Change an immutable field');
  await namespace.shell(recreation);
  const move = readDocumentedBlocks('docs/operations.md', 'Move to another StorageClass').join('\n');
  expect(await namespace.shell(move)).toContain('Healthy: 3 of 3');
  expect(await listClaims('spec.storageClassName')).toBe('fast fast fast');
  await writer.waitForWrites();

  // This is the state after an interruption between the two deletions.
  await namespace.kubectl('delete', 'pvc', 'data-zk-2', '--wait=false');
  expect((await zk('replace-volume', 'zk-0')).stderr).toContain('finish that first');
  await namespace.kubectl('zk', 'replace-volume', 'zk-2');
  await namespace.helm(
    'upgrade',
    'zk',
    'chart',
    '--reuse-values',
    '--wait',
    '--set=observers.replicaCount=1',
  );
  expect(await namespace.kubectl('zk', 'replace-volume', 'zk-observer-100')).toContain('new volume');

  const restartWith = async (variable: string) => {
    await namespace.kubectl('set', 'env', 'statefulset/zk', variable);
    await namespace.kubectl(
      'delete',
      'pod',
      'zk-0',
      'zk-1',
      'zk-2',
      '--grace-period=1',
      '--ignore-not-found',
    );
  };
  await restartWith('ZK_TICK_TIME=never');
  await eventually(async () => {
    const { exitCode, stdout } = await zk('status', 'zk');
    expect([exitCode, stdout.match(/Termination message: .*ZK_TICK_TIME/g)?.length]).toEqual([69, 3]);
  });
  await restartWith('ZK_TICK_TIME-');
  await ensemble.waitUntilHealthy();
  await writer.verifyNoWriteLost();
});
