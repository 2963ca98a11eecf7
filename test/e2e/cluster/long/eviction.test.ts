import { expect, it } from 'vitest';
import { useNamespace } from '../../../support/cluster/fixtures.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';
import { Ensemble, UNMANAGED_FLAGS } from '../../../support/cluster-ensemble/ensemble.ts';

it('`kubectl zk status` names the eviction of a pod that has been replaced', async () => {
  const namespace = await useNamespace('eviction');
  const values = ['fullnameOverride=zk', 'replicaCount=1', 'resources.limits.ephemeral-storage=60Mi'];
  await namespace.helm('install', 'zk', 'chart', ...UNMANAGED_FLAGS, `--set=${values.join()}`);
  const ensemble = new Ensemble(namespace, { service: 'zk' });
  await ensemble.waitUntilHealthy(1);
  const [original] = await ensemble.pods();

  await namespace.exec('zk-0', 'sh', '-c', 'head -c 100000000 /dev/zero >/tmp/filler');
  await eventually(async () => expect((await ensemble.pods())[0]?.uid).not.toBe(original?.uid));
  await ensemble.waitUntilHealthy(1);
  expect(await namespace.kubectl('zk', 'status')).toMatch(/The pod was evicted at .*ephemeral/);
});
