import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { createSessionsPod, openClusterSessions } from '../../../support/cluster/sessions.ts';
import { IMAGE, IMAGE_NAME } from '../../../support/cluster-ensemble/cluster.ts';
import { CHART_IMAGE_FLAGS, Ensemble, UNMANAGED_FLAGS } from '../../../support/cluster-ensemble/ensemble.ts';
import { isLongTestRun } from '../../../support/long.ts';

/**
 * The directory with the files of the previous zk-entrypoint version. scripts/lib/cluster/suite.sh prepares it and the
 * matching image.
 */
const PREVIOUS_FILES = process.env['ZK_ENTRYPOINT_TEST_PREVIOUS'] ?? 'ZK_ENTRYPOINT_TEST_PREVIOUS is not set';
const PREVIOUS_IMAGE = `${IMAGE.registry}/${IMAGE.repository}:previous`;

async function waitForImage(ensemble: Ensemble, image: string): Promise<void> {
  await ensemble.waitUntilHealthy();
  const pods = (await ensemble.pods()).map((pod) => ({ image: pod.image, restarts: pod.restarts }));
  expect(pods).toEqual(Array(3).fill({ image, restarts: 0 }));
}

it('an ensemble can be upgraded from the image and manifests of the previous version, and downgraded again, without losing writes', async () => {
  const namespace = await useNamespace('upgrade');
  cpSync(join(PREVIOUS_FILES, 'image/kubernetes/base'), join(namespace.directory, 'previous/base'), {
    recursive: true,
  });
  const images = [
    { name: 'zk-entrypoint', newName: `${IMAGE.registry}/${IMAGE.repository}`, newTag: 'previous' },
  ];
  namespace.writeFile('previous/kustomization.yaml', stringify({ resources: ['base'], images }));
  const ensemble = new Ensemble(namespace);

  await namespace.kubectl('apply', '-k', 'previous');
  await waitForImage(ensemble, PREVIOUS_IMAGE);
  const writer = await useWriter(ensemble);

  await namespace.kubectl('apply', '-k', namespace.writeOverlay());
  await waitForImage(ensemble, IMAGE_NAME);
  await writer.waitForWrites();

  // A Helm release may join the namespace only once the Services select nothing but this ensemble.
  const installBeside = () =>
    namespace.helm('upgrade', '--install', 'other', 'chart', ...UNMANAGED_FLAGS, '--set=replicaCount=1');
  await expect(installBeside()).rejects.toThrow('also selects the pods of this release');
  const pods = await ensemble.pods();
  await namespace.kubectl('apply', '-k', namespace.writeOverlay({ components: ['own-pods'] }));
  await installBeside();
  expect(await namespace.kubectl('get', 'pods', '--selector=zk-ensemble=zk', '--output=name')).toBe(
    'pod/zk-0\npod/zk-1\npod/zk-2',
  );
  expect(await ensemble.pods()).toEqual(pods);

  await namespace.kubectl('apply', '-k', 'previous');
  await waitForImage(ensemble, PREVIOUS_IMAGE);
  await writer.verifyNoWriteLost();
});

if (isLongTestRun)
  it('a Helm release of the previous chart version can be upgraded with --reuse-values and rolled back without losing writes or sessions', async () => {
    const namespace = await useNamespace('upgrade-chart');
    const ensemble = new Ensemble(namespace, { name: 'zk-zookeeper', service: 'zk-zookeeper' });
    const previousChart = join(PREVIOUS_FILES, 'chart');
    await namespace.helm(
      'install',
      'zk',
      previousChart,
      ...CHART_IMAGE_FLAGS,
      '--set-string=image.tag=previous',
    );
    await waitForImage(ensemble, PREVIOUS_IMAGE);
    await createSessionsPod(namespace);
    const writer = await useWriter(ensemble);
    const closeSessions = await openClusterSessions(namespace, 'zk-zookeeper:2181', 5);

    await namespace.helm('upgrade', 'zk', 'chart', '--reuse-values', ...CHART_IMAGE_FLAGS);
    await waitForImage(ensemble, IMAGE_NAME);
    await namespace.helm('rollback', 'zk', '1');
    await waitForImage(ensemble, PREVIOUS_IMAGE);
    expect(await closeSessions()).toMatchObject({ lost: 0 });
    await writer.verifyNoWriteLost();
  });
