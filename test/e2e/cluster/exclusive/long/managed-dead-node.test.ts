import { expect, it, onTestFinished } from 'vitest';
import { useWriter } from '../../../../support/cluster/fixtures.ts';
import { ManagedRelease } from '../../../../support/cluster/managed-release.ts';
import { eventually, setNodePower } from '../../../../support/cluster-ensemble/cluster.ts';

it('a managed upgrade fails without an outage while the node of a voter is dead, and completes once the node is back', async () => {
  const release = await ManagedRelease.create('managed-dead-node', 3, '--set=podAntiAffinityPreset=hard');
  const writer = await useWriter(release);
  const [uids, epoch, follower] = [await release.uids(), await release.epoch(), await release.follower()];
  const node = (await release.pods()).find(({ name }) => name === follower)?.node ?? '';

  onTestFinished(() => setNodePower(node, 'on'));
  await setNodePower(node, 'off');
  // Until then, Kubernetes could put a Job on that node.
  await eventually(async () =>
    expect(await release.namespace.kubectl('get', 'node', node)).toContain('NotReady'),
  );
  expect(await release.tryUpgrade('--set=logLevel=WARN')).toEqual({
    isDone: false,
    output: expect.stringContaining(`Its node ${node} is NotReady`),
  });
  expect([await release.uids(), await release.epoch()]).toEqual([uids, epoch]);

  await setNodePower(node, 'on');
  await release.waitUntilHealthy();
  await release.upgrade('--set=logLevel=WARN');
  await release.expectComplete();
  expect(await release.epoch()).toBe(epoch + 1n);
  await writer.verifyNoWriteLost();
});
