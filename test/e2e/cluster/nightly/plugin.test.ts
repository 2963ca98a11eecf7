import { expect, it } from 'vitest';
import { useNamespace } from '../../../support/cluster/fixtures.ts';
import { Ensemble, UNMANAGED_FLAGS } from '../../../support/cluster-ensemble/ensemble.ts';
import { EXEC_RULES, grantRole } from '../../../support/cluster-ensemble/plugin-role.ts';

it('`kubectl zk` changes nothing without the permissions, and its scale command leaves a Helm release upgradable', async () => {
  const namespace = await useNamespace('plugin');
  const flags = ['--set=fullnameOverride=zk', '--set=podAntiAffinityPreset=soft', '--set=replicaCount=2'];
  await namespace.helm('install', 'zk', 'chart', ...UNMANAGED_FLAGS, ...flags);
  const read = {
    apiGroups: ['apps', ''],
    resources: ['statefulsets', 'persistentvolumeclaims'],
    verbs: ['get', 'list'],
  };
  await namespace.apply(...grantRole('oncall', [...EXEC_RULES, read]));
  const ensemble = new Ensemble(namespace, { service: 'zk' });
  await ensemble.waitUntilHealthy(2);
  const listVoters = async () => (await ensemble.status()).membership?.voters;

  const asOnCall = (...args: string[]) => namespace.tryRun('kubectl', 'zk', ...args, '--as', 'oncall');
  const pods = await ensemble.pods();
  for (const args of [['scale', '1'], ['restart'], ['replace-volume', 'zk-1'], ['backups']])
    expect(await asOnCall(...args)).toMatchObject({
      exitCode: 1,
      stderr: expect.stringMatching(/Forbidden.*needs these permissions/s),
    });
  expect(JSON.parse((await asOnCall('status', '-o', 'json')).stdout)).toMatchObject({
    quorum: { serving: 2 },
  });
  expect([await ensemble.pods(), await listVoters()]).toEqual([pods, [1, 2]]);

  expect(await namespace.kubectl('zk', 'scale', '3')).toContain('zk-2 has joined');
  expect(await listVoters()).toEqual([1, 2, 3]);
  const upgrade = ['upgrade', 'zk', 'chart', '--reuse-values'];
  await expect(namespace.helm(...upgrade)).rejects.toThrow('add --set replicaCount=3');
  await namespace.helm(...upgrade, '--set=replicaCount=3');
  await namespace.exec('zk-0', 'zk-entrypoint', 'scale', '2');
  await namespace.helm(...upgrade, '--set=replicaCount=2');
  await ensemble.waitUntilHealthy(2);
});
