import { expect, it } from 'vitest';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { startLedger, verifyLedger } from '../../../support/cluster/ledger.ts';
import { HELM_VERSIONS, ManagedRelease, useHelm } from '../../../support/cluster/managed-release.ts';
import { installProduction } from '../../../support/cluster/production.ts';
import { IMAGE, IMAGE_NAME, REPOSITORY } from '../../../support/cluster-ensemble/cluster.ts';
import type { Namespace } from '../../../support/cluster-ensemble/namespace.ts';

/** Puts the chart of that commit in `chart`, and moves this checkout's to `current`. */
const useReleasedChart = (namespace: Namespace, commit: string) =>
  namespace.shell(
    `mv chart current; git -c safe.directory='${REPOSITORY}' -C '${REPOSITORY}' archive ${commit} chart | tar -x`,
  );

/**
 * In 945e3505, hooks did all the work, and the members had no token. In 419b632f, an ordinary Job replaced the pods.
 * scripts/lib/cluster/suite.sh loads their images.
 */
const CASES = ['945e3505', '419b632f'].flatMap((commit) =>
  HELM_VERSIONS.map((version) => ({ commit, version })),
);

it.each(CASES)(
  'a managed release of $commit upgrades and rolls back, with either image in either chart (Helm $version)',
  async ({ commit, version }) => {
    const namespace = await useNamespace('managed-released');
    useHelm(namespace, version);
    await useReleasedChart(namespace, commit);
    const release = await ManagedRelease.installIn(
      namespace,
      3,
      `--set-string=image.tag=${commit}`,
      '--set=heapSize=400',
    );
    const writer = await useWriter(release);
    const epoch = await release.epoch();
    const rollBack = (...flags: readonly string[]) =>
      namespace.helm('rollback', 'zk', '1', '--timeout=7m', ...flags);

    await namespace.shell('mv chart released; mv current chart');
    const follower = await release.follower();
    await release.hold(follower);
    expect(await release.tryUpgrade('--set=logLevel=WARN')).toEqual({
      isDone: false,
      output: expect.stringContaining(`${follower} is on hold`),
    });
    // The hooks of 945e3505 fail while a member is down, so docs/earlier-builds.md rolls back without them.
    await rollBack(...(commit === '945e3505' ? ['--no-hooks'] : ['--wait', '--wait-for-jobs']));
    expect(await release.helmStatus()).toBe('deployed');
    await namespace.kubectl('zk', 'release', follower);
    await release.waitUntilHealthy();

    // One run changes the image together with the chart. The other keeps it, and relies on the Deployment alone.
    const newImage = `--set-string=image.tag=${IMAGE.tag}`;
    await release.upgrade('--wait', '--set=logLevel=WARN', version === 3 ? newImage : '--no-hooks');
    await release.expectComplete();
    await rollBack('--wait', '--wait-for-jobs');
    await release.expectComplete();
    expect(await release.epoch()).toBe(epoch + 2n);
    expect(await namespace.kubectl('get', 'deployments', '--output=name')).toBe('');

    await namespace.shell('mv chart current; mv released chart');
    await release.upgrade(newImage, '--set=replicaCount=1');
    await release.expectComplete(1);
    await writer.verifyNoWriteLost();
  },
);

it('a managed release of f747e274 upgrades and rolls back, with either image in either chart', async () => {
  const namespace = await useNamespace('managed-controller');
  await useReleasedChart(namespace, 'f747e274');
  const retention = '--set-json=persistentVolumeClaimRetentionPolicy={"enabled":true,"whenScaled":"Delete"}';
  const release = await ManagedRelease.installIn(namespace, 3, '--set-string=image.tag=f747e274', retention);
  const writer = await useWriter(release);

  await namespace.shell('mv chart released; mv current chart');
  await release.upgrade();
  const epoch = await release.epoch();
  await namespace.kubectl('annotate', 'statefulset/zk', 'zk-entrypoint/rollout-paused=true');
  expect(await release.describe()).toContain('has not confirmed the annotation');
  await namespace.kubectl('annotate', 'statefulset/zk', 'zk-entrypoint/rollout-paused-');
  // This runs the check of a rollback in the current chart.
  await release.rollBack(2);

  const newImage = `--set-string=image.tag=${IMAGE.tag}`;
  await release.upgrade(newImage);
  await release.expectComplete();
  await release.rollBack(1);
  await release.expectComplete();
  expect(await release.epoch()).toBe(epoch + 2n);

  await namespace.shell('mv chart current; mv released chart');
  await release.upgrade(newImage, '--set=replicaCount=1');
  await release.expectComplete(1);
  await writer.verifyNoWriteLost();
});

it.each(['91aa2b48', 'b4e852d7', 'dbce96a9', '4179c161', '253ca262'])(
  'a managed release of %s gets the recommended Services without a restart, upgrades, and rolls back',
  async (commit) => {
    const namespace = await useNamespace('managed-previous');
    await useReleasedChart(namespace, commit);
    const release = await ManagedRelease.installIn(
      namespace,
      3,
      `--set-string=image.tag=${commit}`,
      `--set=serviceAccount.create=true,backup.enabled=true,backup.image=${IMAGE_NAME}-backup`,
    );
    const writer = await useWriter(release);

    await namespace.shell('mv chart released; mv current chart');
    await release.upgrade();
    const uids = await release.uids();
    await release.upgrade('--set=service.perMember.internal=true');
    expect(await release.uids()).toEqual(uids);
    await release.upgrade(`--set-string=image.tag=${IMAGE.tag}`, '--set=markDeadPods=true');
    await release.expectComplete();
    await release.rollBack(1);
    await release.expectComplete();
    await writer.verifyNoWriteLost();
  },
);

it('the production values of 253ca262 keep a Java session through an upgrade and its rollback', async () => {
  const namespace = await useNamespace('production-released');
  await useReleasedChart(namespace, '253ca262');
  const release = await installProduction(
    namespace,
    '--set-string=image.tag=253ca262',
    `--set=tls.certManager.clients={app},backup.image=${IMAGE_NAME}-backup`,
  );
  await startLedger(namespace);
  const epoch = await release.epoch();

  await namespace.shell('mv chart released; mv current chart');
  await release.upgrade(`--set-string=image.tag=${IMAGE.tag}`);
  await release.expectComplete();
  await release.rollBack(1);
  await release.expectComplete();
  expect(await release.epoch()).toBe(epoch + 2n);
  await verifyLedger(namespace);
});

it('a rollback to a single server of 419b632f keeps the quorum', async () => {
  const namespace = await useNamespace('managed-shrink');
  await useReleasedChart(namespace, '419b632f');
  const release = await ManagedRelease.installIn(namespace, 1);
  const writer = await useWriter(release);
  await namespace.shell('mv chart released; mv current chart');
  await release.upgrade('--set=replicaCount=3');
  await namespace.helm('rollback', 'zk', '1', '--wait', '--wait-for-jobs', '--timeout=7m');
  await release.waitUntilHealthy(1);
  await writer.verifyNoWriteLost();
});
