import { expect, it } from 'vitest';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { startLedger, verifyLedger } from '../../../support/cluster/ledger.ts';
import { ManagedRelease } from '../../../support/cluster/managed-release.ts';
import { installProduction } from '../../../support/cluster/production.ts';
import { IMAGE, IMAGE_NAME, REPOSITORY } from '../../../support/cluster-ensemble/cluster.ts';
import type { Namespace } from '../../../support/cluster-ensemble/namespace.ts';

/** Puts the chart of that commit in `chart`, and moves this checkout's to `current`. */
const useReleasedChart = (namespace: Namespace, commit: string) =>
  namespace.shell(
    `mv chart current; git -c safe.directory='${REPOSITORY}' -C '${REPOSITORY}' archive ${commit} chart | tar -x`,
  );

it.each(['ca9f6d28'])(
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
    // The chart needs the new image, and fails before it changes anything.
    const oldUids = await release.uids();
    expect(await release.tryUpgrade()).toMatchObject({ isDone: false });
    expect(await release.uids()).toEqual(oldUids);
    await release.upgrade(`--set-string=image.tag=${IMAGE.tag}`, '--set=markDeadPods=true');
    const uids = await release.uids();
    await release.upgrade('--set=service.perMember.internal=true');
    expect(await release.uids()).toEqual(uids);
    await release.expectComplete();
    await release.rollBack(1);
    await release.expectComplete();
    await writer.verifyNoWriteLost();
  },
);

it('the production values of ca9f6d28 keep a Java session through an upgrade and its rollback', async () => {
  const namespace = await useNamespace('production-released');
  await useReleasedChart(namespace, 'ca9f6d28');
  const release = await installProduction(
    namespace,
    '--set-string=image.tag=ca9f6d28',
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
