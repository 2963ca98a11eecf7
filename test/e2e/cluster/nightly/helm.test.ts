import { expect, it } from 'vitest';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { Ensemble, UNMANAGED_FLAGS } from '../../../support/cluster-ensemble/ensemble.ts';

const RELEASE = { name: 'zk-zookeeper', service: 'zk-zookeeper' };

async function heapOfEachMember(ensemble: Ensemble): Promise<(string | undefined)[]> {
  const readHeap = async ({ name }: { name: string }) =>
    /-Xmx(\S+)/.exec(await ensemble.namespace.exec(name, 'ps', '-ww', '-o', 'args=', '-C', 'java'))?.[1];
  return Promise.all((await ensemble.pods()).map(readHeap));
}

it('the data survives when the Helm chart is installed without managed upgrades, upgraded, rolled back, uninstalled and reinstalled', async () => {
  const namespace = await useNamespace('helm');
  await namespace.helm('install', 'zk', 'chart', ...UNMANAGED_FLAGS, '--wait');

  const ensemble = new Ensemble(namespace, RELEASE);
  const writer = await useWriter(ensemble);
  const readPassword = () =>
    namespace.kubectl('get', 'secret/zk-zookeeper-quorum-password', '--output=jsonpath={.data}');
  const password = await readPassword();
  const status = await namespace.kubectl('zk', 'status', '--output=wide');
  expect(status).toContain('The ensemble is new');
  expect(status).toMatch(/^ *quorum +2888 .* only with /m);
  const defaultHeaps = await heapOfEachMember(ensemble);

  await namespace.helm('upgrade', 'zk', 'chart', '--reuse-values', '--set=heapSize=300', '--wait');
  await ensemble.waitUntilHealthy();
  expect(await heapOfEachMember(ensemble)).toEqual(['300m', '300m', '300m']);
  await namespace.helm('test', 'zk');

  await namespace.helm('rollback', 'zk', '1', '--wait');
  await ensemble.waitUntilHealthy();
  expect(await heapOfEachMember(ensemble)).toEqual(defaultHeaps);

  // With --wait, Helm 4.1 can return too early or report a deleted resource as existing (helm/helm#31651, #31766).
  await namespace.helm('uninstall', 'zk', '--cascade=foreground');
  await expect
    .poll(() => namespace.kubectl('get', 'statefulsets,services,poddisruptionbudgets', '--output=name'))
    .toBe('');
  // This repository has the `-plain` image, which lacks the compatibility scripts for other images.
  const plainImageFlag = '--set-string=image.repository=zookeeper/zk-entrypoint';
  await namespace.helm('install', 'zk', 'chart', ...UNMANAGED_FLAGS, plainImageFlag, '--wait');
  await ensemble.waitUntilHealthy();
  expect(await readPassword()).toBe(password);
  await writer.verifyNoWriteLost();
});
