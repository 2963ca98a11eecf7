import { expect, it } from 'vitest';
import { useWriter } from '../../../support/cluster/fixtures.ts';
import { ManagedRelease } from '../../../support/cluster/managed-release.ts';
import { eventually, IMAGE_NAME } from '../../../support/cluster-ensemble/cluster.ts';

/** Makes the pods crash on a setting, without the checks of an upgrade. */
async function crash(release: ManagedRelease, pods: readonly string[]): Promise<void> {
  // An image that does not exist keeps the controller from starting.
  await release.upgrade('--no-hooks', '--set=extraConfig=snapCount=many,managedUpgrades.image=missing');
  await release.namespace.kubectl('delete', 'pod', ...pods);
  for (const pod of pods)
    await eventually(async () =>
      expect(await release.namespace.kubectl('get', 'pod', pod)).toContain('CrashLoopBackOff'),
    );
}

it('a managed upgrade with the fix replaces a crashing voter first, and also repairs an ensemble in which all members crash', async () => {
  const release = await ManagedRelease.create('managed-crash');
  const writer = await useWriter(release);
  const [epoch, follower] = [await release.epoch(), await release.follower()];

  await crash(release, [follower]);
  await release.upgrade('--wait', '--set=extraConfig=snapCount=5000,managedUpgrades.image=');
  await release.expectComplete();
  // A lost quorum would have caused a second election.
  expect(await release.epoch()).toBe(epoch + 1n);
  const byAge = ['--sort-by=.metadata.creationTimestamp', '--selector=app.kubernetes.io/name=zookeeper'];
  expect(await release.namespace.kubectl('get', 'pods', ...byAge, '--output=name')).toMatch(
    new RegExp(`^pod/${follower}`),
  );

  await crash(release, ['zk-0', 'zk-1', 'zk-2']);
  expect(
    await release.tryUpgrade('--set=extraConfig=snapCount=6000,managedUpgrades.image=,replicaCount=1'),
  ).toEqual({
    isDone: false,
    output: expect.stringContaining('members can leave only while the ensemble has a quorum'),
  });
  await release.upgrade('--wait', '--set=extraConfig=snapCount=6000,managedUpgrades.image=');
  await release.expectComplete();
  await writer.verifyNoWriteLost();
});

it('an image that does not start affects one pod, and both `helm rollback` and `--atomic` repair it', async () => {
  const release = await ManagedRelease.create('managed-image');
  const writer = await useWriter(release);
  const [uids, epoch] = [await release.uids(), await release.epoch()];

  expect(await release.tryUpgrade('--set=extraConfig=snapCount=many')).toEqual({
    isDone: false,
    output: expect.stringMatching(/ZK-CONFIG-001.*extraConfig/s),
  });
  expect(await release.uids()).toEqual(uids);

  // The check would catch this image, and the controller needs one that runs.
  const badImage = [
    '--set=image.repository=missing,image.pullPolicy=Never',
    `--set=managedUpgrades.check=false,managedUpgrades.image=${IMAGE_NAME}`,
  ];
  expect(await release.tryUpgrade(...badImage)).toEqual({
    isDone: false,
    output: expect.stringContaining('ErrImageNeverPull'),
  });
  const affected = await release.listReplaced(uids);
  expect(affected).toHaveLength(1);
  await release.rollBack(1);
  await release.expectComplete();
  expect(await release.listReplaced(uids)).toEqual(affected);

  expect(await release.tryUpgrade('--atomic', '--timeout=2m', ...badImage)).toEqual({
    isDone: false,
    output: expect.stringContaining('has been rolled back'),
  });
  await release.waitUntilComplete();
  expect([await release.listReplaced(uids), await release.epoch()]).toEqual([affected, epoch]);
  await writer.verifyNoWriteLost();
});
