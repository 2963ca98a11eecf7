import { expect, it } from 'vitest';
import { useWriter } from '../../../support/cluster/fixtures.ts';
import { ManagedRelease } from '../../../support/cluster/managed-release.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';

function expectOneHealthyPod({ namespace }: ManagedRelease): Promise<void> {
  return eventually(async () => {
    const budget = await namespace.get<{ status: object }>('poddisruptionbudget', 'zk');
    expect(budget.status).toMatchObject({ currentHealthy: 1, disruptionsAllowed: 0 });
  });
}

it('a managed upgrade scales from 3 to 5 to 1, also together with a new setting and by rollback', async () => {
  const release = await ManagedRelease.create('managed-scale');
  const writer = await useWriter(release);
  const epoch = await release.epoch();

  await release.upgrade('--wait', '--set=replicaCount=5,logLevel=WARN');
  await release.expectComplete(5);
  expect(await release.epoch()).toBe(epoch + 1n);
  await release.upgrade('--wait', '--set=replicaCount=1');
  await release.expectComplete(1);
  await writer.waitForWrites();

  await release.rollBack(2);
  await release.expectComplete(5);
  await release.rollBack(1);
  await release.expectComplete(3);
  await writer.verifyNoWriteLost();
});

it('a managed upgrade restarts a single server and two voters, and does not undo an interrupted kubectl zk scale', async () => {
  const release = await ManagedRelease.create('managed-small', 1);
  const writer = await useWriter(release);
  await release.upgrade('--set=logLevel=WARN');
  await release.expectComplete(1);
  await release.upgrade('--set=replicaCount=2,logLevel=INFO');
  await release.expectComplete(2);

  // As after an interrupted `kubectl zk scale`. The pod must not count toward the disruption budget.
  await release.namespace.exec('zk-0', 'zk-entrypoint', 'scale', '1');
  await expectOneHealthyPod(release);
  expect(await release.describe()).toContain('A scale-down is incomplete: zk-1 is no longer in the ensemble');
  const uids = await release.uids();
  expect(await release.tryUpgrade('--set=logLevel=WARN')).toEqual({
    isDone: false,
    output: expect.stringContaining('undo it with: kubectl zk scale 2 zk'),
  });
  expect(await release.uids()).toEqual(uids);
  await release.namespace.kubectl('zk', 'scale', '2');
  await release.waitUntilComplete(2);
  await writer.verifyNoWriteLost();
});

it('with static membership, a managed upgrade changes one voter at a time, and refuses more', async () => {
  const release = await ManagedRelease.create('managed-static', 3, '--set=membership=static');
  const writer = await useWriter(release);
  const uids = await release.uids();
  expect(await release.tryUpgrade('--set=replicaCount=1')).toEqual({
    isDone: false,
    output: expect.stringContaining('cannot change from 3 to 1 voters'),
  });
  expect(await release.uids()).toEqual(uids);
  for (const replicas of [4, 3]) {
    await release.upgrade(`--set=replicaCount=${replicas}`);
    await release.expectComplete(replicas);
  }
  await writer.verifyNoWriteLost();
});

it('members that still have a static list after a switch to dynamic membership complete a scale-down without hooks', async () => {
  const release = await ManagedRelease.create('managed-list', 3, '--set=membership=static');
  const writer = await useWriter(release);
  await release.upgrade('--set=membership=dynamic');
  const refusal = { isDone: false, output: expect.stringMatching(/static server list.*kubectl zk scale 2/) };
  expect(await release.tryUpgrade('--set=replicaCount=2')).toEqual(refusal);
  await release.upgrade('--no-hooks', '--set=replicaCount=2');
  await release.waitUntilComplete(2);
  await writer.verifyNoWriteLost();
});

it('with OrderedReady and readiness: ruok, removed members leave the disruption budget, and do not block the scale-down', async () => {
  const release = await ManagedRelease.create(
    'managed-ordered',
    3,
    '--set=podManagementPolicy=OrderedReady,readiness=ruok',
  );
  const { namespace } = release;
  const writer = await useWriter(release);

  await release.hold('zk-0');
  await namespace.kubectl('wait', 'pod/zk-0', '--for=condition=Ready=false', '--timeout=5m');
  expect(await release.tryUpgrade('--set=replicaCount=1')).toEqual({
    isDone: false,
    output: expect.stringContaining('bring zk-0 back first'),
  });
  await namespace.kubectl('zk', 'release', 'zk-0');
  await release.waitUntilHealthy();

  await namespace.exec('zk-0', 'zk-entrypoint', 'scale', '1');
  await expectOneHealthyPod(release);
  await release.upgrade('--set=replicaCount=1');
  await release.expectComplete(1);
  await writer.verifyNoWriteLost();
});
