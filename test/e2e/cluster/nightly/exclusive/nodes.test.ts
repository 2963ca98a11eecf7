import { expect, it, onTestFinished } from 'vitest';
import { useNamespace, useWriter } from '../../../../support/cluster/fixtures.ts';
import { expectRestoredState, restore, takeBackup } from '../../../../support/cluster/restore.ts';
import { eventually, setNodePower } from '../../../../support/cluster-ensemble/cluster.ts';
import { Ensemble } from '../../../../support/cluster-ensemble/ensemble.ts';
import type { Namespace } from '../../../../support/cluster-ensemble/namespace.ts';
import { isLongTestRun } from '../../../../support/long.ts';

/** The `kubectl drain` arguments that docs/operations.md tells users to run. */
const DRAIN = ['drain', '--ignore-daemonsets', '--delete-emptydir-data'];

/**
 * Cordons every worker node except those in `keep`, so that an evicted pod cannot be rescheduled, however large the
 * cluster is. Returns a function that uncordons the nodes.
 */
async function cordonOtherNodes(
  namespace: Namespace,
  keep: readonly string[],
): Promise<() => Promise<unknown>> {
  const selector = '--selector=!node-role.kubernetes.io/control-plane';
  const uncordon = () => namespace.kubectl('uncordon', selector);
  onTestFinished(async () => void (await uncordon()));
  await namespace.kubectl('cordon', selector);
  await namespace.kubectl('uncordon', ...keep);
  return uncordon;
}

it('draining a node evicts the leader, and the PodDisruptionBudget then blocks the drain of a second node', async () => {
  const namespace = await useNamespace('drain');
  const ensemble = await Ensemble.install(namespace);
  const writer = await useWriter(ensemble);
  const pods = await ensemble.pods();
  const leader = await ensemble.leader();
  const otherNodes = pods.filter(({ name }) => name !== leader.name).map(({ node }) => node);
  const uncordon = await cordonOtherNodes(namespace, otherNodes);
  // Drain only ZooKeeper pods, so that the drain does not wait for other pods that earlier tests left terminating.
  const drain = [...DRAIN, '--pod-selector=app.kubernetes.io/name=zookeeper'];

  await namespace.kubectl(...drain, leader.node);
  await writer.waitForWrites();
  const second = await namespace.tryRun('kubectl', ...drain, '--timeout=10s', otherNodes[0] ?? '');
  expect(second).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('disruption budget') });

  await uncordon();
  await ensemble.waitUntilHealthy();
  const replaced = (await ensemble.pods()).filter(({ uid }) => !pods.some((pod) => pod.uid === uid));
  expect(replaced.map(({ name }) => name)).toEqual([leader.name]);
  await writer.verifyNoWriteLost();
});

it('the ensemble keeps serving while the node of the leader is powered off, and the former leader rejoins when its node boots', async () => {
  const namespace = await useNamespace('dead-node');
  const ensemble = await Ensemble.install(namespace);
  const writer = await useWriter(ensemble);
  const leader = await ensemble.leader();
  const survivor = (await ensemble.pods()).find(({ name }) => name !== leader.name)?.name;

  onTestFinished(() => setNodePower(leader.node, 'on'));
  await setNodePower(leader.node, 'off');
  await writer.waitForWrites();
  await eventually(async () => {
    expect((await ensemble.status(survivor)).quorum).toMatchObject({ exists: true, voters: 3, serving: 2 });
  });
  // The extension has left the dead leader, without waiting for syncLimit.
  expect(await namespace.kubectl('logs', survivor ?? '')).toContain('because it is silent and its host');
  // Kubernetes takes almost a minute to mark the node as NotReady.
  if (isLongTestRun)
    await eventually(async () =>
      expect((await namespace.tryRun('kubectl', 'zk', 'status')).stdout).toContain(
        `Its node ${leader.node} is NotReady`,
      ),
    );

  await setNodePower(leader.node, 'on');
  await ensemble.waitUntilHealthy();
  await writer.verifyNoWriteLost();
});

if (isLongTestRun)
  it('`kubectl zk restore --without` can skip a member whose node is down, and that member receives the restored data when its node boots', async () => {
    const namespace = await useNamespace('restore-dead-node');
    const ensemble = await Ensemble.install(namespace);
    const writer = await useWriter(ensemble);
    const node = (await ensemble.pods())[0]?.node ?? '';
    const backup = await takeBackup(ensemble, writer);

    // After the node is powered off, Kubernetes still lists its pod as Ready for almost a minute. The restore runs
    // during that time.
    onTestFinished(() => setNodePower(node, 'on'));
    await setNodePower(node, 'off');
    await restore(namespace, 'zk.tar', '--without', 'zk-0');

    await setNodePower(node, 'on');
    await ensemble.waitUntilHealthy();
    await expectRestoredState(writer, backup);
  });
