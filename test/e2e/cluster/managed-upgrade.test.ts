import { expect, it } from 'vitest';
import { useWriter } from '../../support/cluster/fixtures.ts';
import { ManagedRelease } from '../../support/cluster/managed-release.ts';

it('a managed upgrade fails while a voter is on hold, then completes with one election, and scales from 3 to 1', async () => {
  const release = await ManagedRelease.create('managed');
  const { namespace } = release;
  const listHooks = () =>
    namespace.kubectl(
      'get',
      'jobs,serviceaccounts,roles',
      '--selector=app.kubernetes.io/instance=zk',
      '--output=name',
    );
  expect(await listHooks()).toBe('');
  const writer = await useWriter(release);
  const [uids, epoch, follower] = [await release.uids(), await release.epoch(), await release.follower()];

  await release.hold(follower);
  expect(await release.tryUpgrade('--wait', '--set=logLevel=WARN')).toEqual({
    isDone: false,
    output: expect.stringMatching(`${follower} is on hold.*kubectl zk release ${follower}`),
  });
  expect([await release.uids(), await release.epoch()]).toEqual([uids, epoch]);
  const { stdout } = await namespace.tryRun('kubectl', 'zk', 'status');
  expect(stdout).toMatch(/zk-0, zk-1, zk-2 have an outdated pod template, and no Job is replacing them/);

  await namespace.kubectl('zk', 'release', follower);
  await release.waitUntilHealthy();
  await release.upgrade('--wait', '--set=logLevel=WARN');
  await release.expectComplete();
  expect(await release.epoch()).toBe(epoch + 1n);
  expect(await namespace.exec('zk-0', 'printenv', 'ZK_LOG_LEVEL')).toBe('WARN');

  // The pod template stays the same, so the remaining pod does not restart.
  const [firstUid] = await release.uids();
  await release.upgrade('--set=replicaCount=1');
  await release.expectComplete(1);
  expect(await release.uids()).toEqual([firstUid]);
  await writer.verifyNoWriteLost();

  await namespace.helm('uninstall', 'zk');
  await expect.poll(listHooks).toBe('');
});
