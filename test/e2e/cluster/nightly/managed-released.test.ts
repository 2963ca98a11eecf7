import { expect, it } from 'vitest';
import { IMAGE, REPOSITORY } from '../../../../scripts/lib/cluster-ensemble/cluster.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { HELM_VERSIONS, ManagedRelease, useHelm } from '../../../support/cluster/managed-release.ts';

/** Its hooks did all the work, and its members have no ServiceAccount token. scripts/lib/cluster/suite.sh loads its image. */
const COMMIT = '945e3505';

it.each(HELM_VERSIONS)(
  `a managed release of ${COMMIT} upgrades and rolls back, with either image in either chart (Helm %d)`,
  async (version) => {
    const namespace = await useNamespace('managed-released');
    useHelm(namespace, version);
    await namespace.shell(
      `mv chart current; git -c safe.directory='${REPOSITORY}' -C '${REPOSITORY}' archive ${COMMIT} chart | tar -x`,
    );
    const release = await ManagedRelease.installIn(
      namespace,
      3,
      `--set-string=image.tag=${COMMIT}`,
      '--set=heapSize=400',
    );
    const writer = await useWriter(release);
    const epoch = await release.epoch();

    await namespace.shell('mv chart released; mv current chart');
    expect(await release.tryUpgrade('--no-hooks', '--set=replicaCount=1')).toEqual({
      isDone: false,
      output: expect.stringContaining('first run kubectl zk scale 1 zk'),
    });
    // The hooks of the earlier revision fail while a member is down, so docs/upgrading.md rolls back without them.
    const follower = await release.follower();
    await release.hold(follower);
    expect(await release.tryUpgrade('--atomic')).toMatchObject({ isDone: false });
    await namespace.helm('rollback', 'zk', '1', '--no-hooks');
    expect(await release.helmStatus()).toBe('deployed');
    await namespace.kubectl('zk', 'release', follower);
    await release.waitUntilHealthy();

    // One run keeps the earlier image, and the other changes it together with the chart.
    const newImage = `--set-string=image.tag=${IMAGE.tag}`;
    await release.upgrade('--wait', ...(version === 3 ? [newImage] : []));
    await release.expectComplete();
    await namespace.helm('rollback', 'zk', '1', '--timeout=7m');
    await release.expectComplete();
    expect(await release.epoch()).toBe(epoch + 2n);

    await namespace.shell('mv chart current; mv released chart');
    await release.upgrade(newImage, '--set=replicaCount=1');
    await release.expectComplete(1);
    await writer.verifyNoWriteLost();
  },
);
