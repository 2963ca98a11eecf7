/** The commands that need Kubernetes. test/e2e/long/released-plugins.test.ts has the others. */
import { expect, it } from 'vitest';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { collectWrites, expectRestoredState } from '../../../support/cluster/restore.ts';
import { eventually, IMAGE } from '../../../support/cluster-ensemble/cluster.ts';
import { CHART_IMAGE_FLAGS, Ensemble } from '../../../support/cluster-ensemble/ensemble.ts';
import { listReleasesSince, listReleasesThatChanged, readReleasedFile } from '../../../support/releases.ts';

const PLUGIN = 'bin/kubectl-zk';
const FIRST_RELEASES = {
  scale: '081c2795',
  restart: '46140bbc',
  'replace-volume': 'e327f2b3',
  recover: 'e327f2b3',
};

/** Runs the commands for which `has` is true. */
async function operate(
  ensemble: Ensemble,
  plugin: string,
  has: (command: keyof typeof FIRST_RELEASES) => boolean,
) {
  const { namespace } = ensemble;
  const writer = await useWriter(ensemble);
  const run = async (args: string, size = 3) => {
    await namespace.shell(`${plugin} ${args}`);
    await ensemble.waitUntilHealthy(size);
  };
  await run('scale 4', 4);
  await run('scale 3');
  for (const command of (['restart', 'replace-volume'] as const).filter(has)) {
    const [, before] = await ensemble.pods();
    await run(`${command} zk-1`);
    expect((await ensemble.pods())[1]?.uid).not.toBe(before?.uid);
  }
  if (!has('recover')) return writer.verifyNoWriteLost();
  const kept = await collectWrites(writer);
  await expectRestoredState(writer, { kept, undone: [] });
  await namespace.kubectl('delete', 'pvc', 'data-zk-1', 'data-zk-2', '--wait=false');
  await namespace.kubectl('delete', 'pod', 'zk-1', 'zk-2', '--grace-period=1');
  await eventually(() => namespace.shell(`${plugin} recover --dry-run`));
  await run('recover');
  await expectRestoredState(writer, { kept, undone: [] });
}

const COMMITS = listReleasesThatChanged(PLUGIN, FIRST_RELEASES.scale);

it.each(COMMITS)('the plugin of %s operates this image', async (commit) => {
  const namespace = await useNamespace('released-plugin');
  namespace.writeFile('saved-plugin', readReleasedFile(commit, PLUGIN));
  const ensemble = await Ensemble.install(namespace, { components: ['fewer-nodes'] });
  await operate(ensemble, 'sh saved-plugin', (command) =>
    listReleasesSince(FIRST_RELEASES[command]).includes(commit),
  );
});

it('this plugin operates the previous image', async () => {
  const namespace = await useNamespace('previous-image');
  const chart = `${process.env['ZK_ENTRYPOINT_TEST_PREVIOUS']}/chart`;
  const values = '--set=fullnameOverride=zk,podAntiAffinityPreset=soft';
  const image = CHART_IMAGE_FLAGS.map((flag) => flag.replace(`tag=${IMAGE.tag}`, 'tag=previous'));
  await namespace.helm('install', 'zk', chart, ...image, values);
  const ensemble = new Ensemble(namespace, { service: 'zk' });
  await ensemble.waitUntilHealthy();
  await operate(ensemble, 'kubectl zk', () => true);
});
