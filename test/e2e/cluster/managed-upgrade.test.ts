import { expect, it } from 'vitest';
import { useWriter } from '../../support/cluster/fixtures.ts';
import { ManagedRelease } from '../../support/cluster/managed-release.ts';

it('a managed upgrade fails while a voter is on hold, then completes with one election, and scales from 3 to 1 only if that is accepted', async () => {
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
  expect(await release.tryUpgrade('--wait', '--set=logLevel=WARN')).toEqual({
    isDone: false,
    output: expect.stringMatching(`${follower} is on hold.*kubectl zk release ${follower}`),
  });
  expect([await release.uids(), await release.epoch()]).toEqual([uids, epoch]);
  const [logCommand = ''] =
    (await namespace.helm('get', 'notes', 'zk')).match(/kubectl .* logs --tail.*/) ?? [];
  expect(await namespace.shell(logCommand)).toContain(`${follower} is on hold`);
  const status = await release.describe();
  expect(status).toMatch(/zk-0, zk-1, zk-2 have an outdated pod template, and no Job is replacing them/);
  expect(status).toMatch(new RegExp(`has failed in the Job zk-rollout-\\w+:\\s+${follower} is on hold`));

  await namespace.kubectl('zk', 'release', follower);
  await release.waitUntilHealthy();
  await release.upgrade('--wait', '--set=logLevel=WARN');
  await release.expectComplete();
  expect(await release.epoch()).toBe(epoch + 1n);
  expect(await namespace.exec('zk-0', 'printenv', 'ZK_LOG_LEVEL')).toBe('WARN');

  expect(await release.tryUpgrade('--set=replicaCount=1,resources.requests.a b=1')).toEqual({
    isDone: false,
    output: expect.stringMatching(/StatefulSet.* is invalid/),
  });
  await release.expectComplete();

  // The pod template stays the same, so the remaining pod does not restart.
  const [firstUid] = await release.uids();
  await release.upgrade('--set=replicaCount=1');
  await release.expectComplete(1);
  expect(await release.uids()).toEqual([firstUid]);
  await writer.verifyNoWriteLost();

  await namespace.helm('uninstall', 'zk');
  await expect.poll(listObjects).toBe('');
});
