import { expect, it } from 'vitest';
import { readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { Ensemble } from '../../../support/cluster-ensemble/ensemble.ts';
import { isLongTestRun } from '../../../support/long.ts';

const votersOf = async (ensemble: Ensemble) => (await ensemble.status()).membership?.voters;

it('the commands in docs/operations.md scale an ensemble from 3 to 5 members and back without losing writes', async () => {
  const namespace = await useNamespace('scaling');
  const ensemble = await Ensemble.install(namespace, { components: ['fewer-nodes'] });
  const writer = await useWriter(ensemble);
  const [scaleUp = '', scaleDown = ''] = readDocumentedCommands(
    'docs/operations.md',
    'Scale with the plugin',
  ).split('\n');

  await namespace.shell(scaleUp);
  await ensemble.waitUntilHealthy(5);
  expect(await votersOf(ensemble)).toEqual([1, 2, 3, 4, 5]);
  await writer.waitForWrites();

  await namespace.shell(scaleDown);
  await ensemble.waitUntilHealthy(3);
  expect(await votersOf(ensemble)).toEqual([1, 2, 3]);

  // Scale up and down again. This time the added members reuse the PVCs that the first scale-up left behind.
  for (const replicas of isLongTestRun ? [5, 3] : []) {
    await namespace.kubectl('zk', 'scale', String(replicas));
    await ensemble.waitUntilHealthy(replicas);
  }
  await writer.verifyNoWriteLost();
});

if (isLongTestRun)
  it('with the optional `leave-by-itself` kustomize component, scaling the StatefulSet down removes a member from the ensemble, but deleting a pod does not', async () => {
    const namespace = await useNamespace('leave');
    const ensemble = await Ensemble.install(namespace, { components: ['fewer-nodes', 'leave-by-itself'] });
    const writer = await useWriter(ensemble);
    await namespace.kubectl('scale', 'statefulset/zk', '--replicas=4');
    await ensemble.waitUntilHealthy(4);

    // Record the configuration version. It would change if the deleted pod left the ensemble and then rejoined.
    const { membership } = await ensemble.status();
    await namespace.kubectl('delete', 'pod', 'zk-3');
    await ensemble.waitUntilHealthy(4);
    expect((await ensemble.status()).membership?.version).toBe(membership?.version);

    await namespace.kubectl('scale', 'statefulset/zk', '--replicas=3');
    await ensemble.waitUntilHealthy(3);
    expect(await votersOf(ensemble)).toEqual([1, 2, 3]);
    await writer.verifyNoWriteLost();
  });
