import { expect, it } from 'vitest';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { Ensemble } from '../../../support/cluster-ensemble/ensemble.ts';

it('by the time a replacement pod is ready, another member already resolves its DNS name to the new IP address', async () => {
  const namespace = await useNamespace('dns-cache');
  const ensemble = await Ensemble.install(namespace);
  const writer = await useWriter(ensemble);
  const resolveFromPeer = async () => {
    const name = `zk-2.zk-headless.${namespace.name}.svc.cluster.local.`;
    return (await namespace.exec('zk-0', 'getent', 'ahostsv4', name)).split(' ')[0];
  };
  const addressOfPod = async () => (await ensemble.pods()).find(({ name }) => name === 'zk-2')?.address;

  // This lookup puts the old address of zk-2 into the DNS cache. The test checks DNS directly, because zk-2 has the
  // highest server ID and could rejoin despite a stale record: it opens the connections to its peers itself.
  expect(await resolveFromPeer()).toBe(await addressOfPod());
  await namespace.kubectl('delete', 'pod', 'zk-2');
  await ensemble.waitUntilReady();
  expect(await resolveFromPeer()).toBe(await addressOfPod());
  await writer.verifyNoWriteLost();
});
