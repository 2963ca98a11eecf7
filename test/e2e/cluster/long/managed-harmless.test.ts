import { expect, it } from 'vitest';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { HELM_VERSIONS, ManagedRelease, useHelm } from '../../../support/cluster/managed-release.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';

const failsWith = (pattern: RegExp) => ({ isDone: false, output: expect.stringMatching(pattern) });

it.each(HELM_VERSIONS)(
  'an upgrade that fails does no harm and names its cause, and one without hooks is safe (Helm %d)',
  async (version) => {
    const namespace = await useNamespace('managed-harmless');
    useHelm(namespace, version);
    const release = await ManagedRelease.installIn(namespace);
    const writer = await useWriter(release);
    const [uids, epoch] = [await release.uids(), await release.epoch()];
    const expectUnchanged = async () => {
      await release.expectComplete();
      expect([await release.uids(), await release.epoch()]).toEqual([uids, epoch]);
    };

    const rejected = '--set=replicaCount=1,resources.requests.a b=1';
    expect(await release.tryUpgrade(rejected)).toEqual(failsWith(/StatefulSet.* is invalid/));
    await expectUnchanged();
    // Helm has applied the Deployment, which must not report the old template as a success.
    await eventually(async () => expect(await release.readControllerLog()).toContain('watching'));
    const { exitCode } = await namespace.tryRun(
      'kubectl',
      'rollout',
      'status',
      'deployment/zk-rollout',
      '--timeout=15s',
    );
    expect(exitCode).toBe(1);
    await release.rollBack(1);

    const pullFailure = /Cannot pull the image \S+:3\.9\.77.*Correct image\.tag/s;
    expect(await release.tryUpgrade('--set-string=image.tag=3.9.77', '--timeout=40s')).toEqual(
      failsWith(/zk-prepare/),
    );
    expect(await release.describe()).toMatch(pullFailure);

    // The check judges the members' memory limit, and not its own.
    expect(
      await release.tryUpgrade(
        '--set=heapSize=700,resources.limits.memory=768Mi,resources.requests.memory=768Mi',
      ),
    ).toEqual(failsWith(/limit of 768.*heapSize/s));

    await namespace.kubectl('create', 'quota', 'team', '--hard=pods=3');
    await eventually(async () => expect(await namespace.kubectl('get', 'quota', 'team')).toMatch(/pods: \d/));
    const overQuota = release.tryUpgrade('--atomic', '--set=logLevel=WARN');
    await eventually(async () =>
      expect(await release.describe()).toMatch(/cannot start the Job zk-prepare:\s+.*exceeded quota/),
    );
    // managed-controller.test.ts waits for the real deadline.
    await namespace.kubectl('patch', 'job', 'zk-prepare', '--patch={"spec":{"activeDeadlineSeconds":1}}');
    expect(await overQuota).toEqual(failsWith(/has been rolled back.*zk-prepare/s));
    expect(await release.helmStatus()).toBe('deployed');
    await namespace.kubectl('delete', 'quota', 'team');
    await expectUnchanged();

    // A member that is down fails the upgrade, but not the rollback.
    await release.hold('zk-1');
    expect(await release.tryUpgrade('--atomic', '--timeout=2m', '--set=logLevel=WARN')).toEqual(
      failsWith(/has been rolled back/),
    );
    expect(await release.helmStatus()).toBe('deployed');

    // That member cannot leave by itself, and zk-0 has no quorum while it counts as a voter.
    await release.upgrade('--no-hooks', '--set=replicaCount=1');
    await release.waitUntilComplete(1);
    await writer.verifyNoWriteLost();
  },
);

it.each(HELM_VERSIONS)(
  'a rollback does not leave the release pending while no member can run (Helm %d)',
  async (version) => {
    const namespace = await useNamespace('managed-pending');
    useHelm(namespace, version);
    const release = await ManagedRelease.installIn(namespace, 1);
    const writer = await useWriter(release);
    await release.upgrade('--no-hooks', '--set=resources.requests.cpu=1000,resources.limits.cpu=1000');
    await eventually(async () => expect(await namespace.kubectl('get', 'pod', 'zk-0')).toContain('Pending'));

    await namespace.helm('rollback', 'zk', '2', '--timeout=1m');
    const { exitCode } = await namespace.tryRun('helm', 'rollback', 'zk', '2', '--wait', '--timeout=15s');
    expect([exitCode, await release.helmStatus()]).toEqual([1, 'failed']);
    await release.rollBack(1);
    await release.expectComplete(1);
    await writer.verifyNoWriteLost();
  },
);
