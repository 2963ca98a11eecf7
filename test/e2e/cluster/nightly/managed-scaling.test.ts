import { expect, it } from 'vitest';
import { useWriter } from '../../../support/cluster/fixtures.ts';
import { ManagedRelease } from '../../../support/cluster/managed-release.ts';

it('a managed upgrade scales from 3 to 5 to 1, also together with a new setting and by rollback', async () => {
  const release = await ManagedRelease.create('managed-scale');
  const { namespace } = release;
  const writer = await useWriter(release);
  const epoch = await release.epoch();

  await release.upgrade('--wait', '--set=replicaCount=5,logLevel=WARN');
  await release.expectComplete(5);
  expect(await release.epoch()).toBe(epoch + 1n);
  await release.upgrade('--wait', '--set=replicaCount=1');
  await release.expectComplete(1);
  await writer.waitForWrites();

  await namespace.helm('rollback', 'zk', '2', '--timeout=7m');
  await release.expectComplete(5);
  await namespace.helm('rollback', 'zk', '1', '--timeout=7m');
  await release.expectComplete(3);
  await writer.verifyNoWriteLost();
});

it('a managed upgrade restarts a single server and two voters, and brings back a member that a failed upgrade has removed', async () => {
  const release = await ManagedRelease.create('managed-small', 1);
  const writer = await useWriter(release);
  await release.upgrade('--set=logLevel=WARN');
  await release.expectComplete(1);
  await release.upgrade('--set=replicaCount=2,logLevel=INFO');
  await release.expectComplete(2);

  // The API server rejects the new size of the volumes, after the second member has left.
  expect(await release.tryUpgrade('--set=replicaCount=1,persistence.size=1Gi')).toMatchObject({
    isDone: false,
  });
  expect((await release.status()).quorum).toMatchObject({ voters: 1 });
  await release.upgrade();
  await release.expectComplete(2);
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
