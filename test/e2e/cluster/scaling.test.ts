import { expect, it } from 'vitest';
import { readDocumentedCommands } from '../../support/cluster/documentation.ts';
import { Ensemble } from '../../support/cluster/ensemble.ts';
import { useNamespace, useWriter } from '../../support/cluster/fixtures.ts';
import { isLongTestRun } from '../../support/long.ts';

const votersOf = async (ensemble: Ensemble) => (await ensemble.status()).membership?.voters;

it('the documented commands scale from 3 members to 5 and back', async () => {
  const namespace = await useNamespace('scaling');
  const ensemble = await Ensemble.install(namespace, { components: ['fewer-nodes'] });
  const writer = await useWriter(ensemble);
  const [scaleUp = '', scaleDown = ''] = readDocumentedCommands('docs/operations.md', 'Scale').split('\n');

  await namespace.shell(scaleUp);
  await ensemble.waitUntilHealthy(5);
  expect(await votersOf(ensemble)).toEqual([1, 2, 3, 4, 5]);
  await writer.waitForWrites();

  await namespace.shell(scaleDown);
  await ensemble.waitUntilHealthy(3);
  expect(await votersOf(ensemble)).toEqual([1, 2, 3]);

  if (isLongTestRun) {
    // This time the new members find their old PVCs.
    for (const replicas of [5, 3]) {
      await namespace.kubectl('zk', 'scale', String(replicas));
      await ensemble.waitUntilHealthy(replicas);
    }
  }
  await writer.verifyNoWriteLost();
});

it('with the leave-by-itself kustomize component, a member leaves the ensemble when the StatefulSet is scaled down, but not when its pod is only deleted', async () => {
  const namespace = await useNamespace('leave');
  const ensemble = await Ensemble.install(namespace, { components: ['fewer-nodes', 'leave-by-itself'] });
  const writer = await useWriter(ensemble);
  await namespace.kubectl('scale', 'statefulset/zk', '--replicas=4');
  await ensemble.waitUntilHealthy(4);

  // A member that left and joined again would have changed the version of the configuration.
  const { membership } = await ensemble.status();
  await namespace.kubectl('delete', 'pod', 'zk-3');
  await ensemble.waitUntilHealthy(4);
  expect((await ensemble.status()).membership?.version).toBe(membership?.version);

  await namespace.kubectl('scale', 'statefulset/zk', '--replicas=3');
  await ensemble.waitUntilHealthy(3);
  expect(await votersOf(ensemble)).toEqual([1, 2, 3]);
  await writer.verifyNoWriteLost();
});
