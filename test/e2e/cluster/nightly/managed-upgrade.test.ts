import { expect, it } from 'vitest';
import { useWriter } from '../../../support/cluster/fixtures.ts';
import { ManagedRelease } from '../../../support/cluster/managed-release.ts';

it('a managed upgrade fails while a voter is on hold, then completes by itself with one election, and scales from 3 to 1 only if that is accepted', async () => {
  const release = await ManagedRelease.create('managed');
  const { namespace } = release;
  const listObjects = () =>
    namespace.kubectl(
      'get',
      'serviceaccounts,roles',
      '--selector=app.kubernetes.io/instance=zk',
      '--output=name',
    );
  const writer = await useWriter(release);
  const [uids, epoch, follower] = [await release.uids(), await release.epoch(), await release.follower()];

  await release.hold(follower);
  expect(await release.tryUpgrade('--set=logLevel=WARN')).toEqual({
    isDone: false,
    output: expect.stringMatching(`${follower} is on hold.*kubectl zk release ${follower}`),
  });
  expect([await release.uids(), await release.epoch()]).toEqual([uids, epoch]);
  const [logCommand = ''] =
    (await namespace.helm('get', 'notes', 'zk')).match(/kubectl .* logs --tail.*/) ?? [];
  expect(await namespace.shell(logCommand)).toContain(`${follower} is on hold`);
  const status = await release.describe();
  expect(status).toMatch(
    /zk-0, zk-1, zk-2 have an outdated pod template, and the Deployment zk-rollout will replace them/,
  );
  expect(status).toMatch(new RegExp(`Its last attempt failed:\\s+${follower} is on hold`));

  await namespace.kubectl('zk', 'release', follower);
  await namespace.kubectl('rollout', 'status', 'deployment/zk-rollout');
  await release.expectComplete();
  expect(await release.epoch()).toBe(epoch + 1n);
  expect(await namespace.exec('zk-0', 'printenv', 'ZK_LOG_LEVEL')).toBe('WARN');

  // These upgrades skip the checks of the settings, which the first one has run.
  const scaleDown = '--set=logLevel=WARN,managedUpgrades.check=false,replicaCount=1';
  expect(await release.tryUpgrade(scaleDown, '--set=resources.requests.a b=1')).toEqual({
    isDone: false,
    output: expect.stringMatching(/StatefulSet.* is invalid/),
  });
  await release.expectComplete();

  // The pod template stays the same, so the remaining pod does not restart.
  const [firstUid] = await release.uids();
  await release.upgrade('--wait', scaleDown);
  await release.expectComplete(1);
  expect(await release.uids()).toEqual([firstUid]);
  await writer.verifyNoWriteLost();

  await namespace.helm('uninstall', 'zk');
  await expect.poll(listObjects).toBe('');
});
