import { expect, it } from 'vitest';
import { runBackupJob, runDocumented } from '../../../support/cluster/backup-job.ts';
import { useWriter } from '../../../support/cluster/fixtures.ts';
import { ManagedRelease } from '../../../support/cluster/managed-release.ts';
import { expectRestoredState, recordWritesAroundBackup } from '../../../support/cluster/restore.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';

const PODS = ['zk-0', 'zk-1', 'zk-2'];

it('a managed ensemble that has lost every volume waits for a restore, or for consent to start empty', async () => {
  const release = await ManagedRelease.create('lost-volumes', 3, '--set=backup.enabled=true');
  const { namespace } = release;
  /** Returns what `status` says about it. */
  const loseVolumes = async () => {
    await namespace.kubectl('scale', 'statefulset/zk', '--replicas=0');
    await namespace.kubectl('delete', 'pvc', ...PODS.map((pod) => `data-${pod}`));
    await namespace.kubectl('scale', 'statefulset/zk', '--replicas=3');
    const status = await eventually(async () => {
      const text = await release.describe();
      expect(text).toMatch(/^Healthy|lost all its volumes.*zk-entrypoint consent/s);
      return text;
    });
    expect(status).toMatch(/^No quorum.*#reuse-retained-volumes.*kubectl zk restore --from latest/s);
    return status;
  };

  const writer = await useWriter(release);
  const backup = await recordWritesAroundBackup(writer, () => runBackupJob(namespace));
  await loseVolumes();
  await runDocumented(namespace, 'Restore after losing all volumes');
  await release.waitUntilHealthy();
  await expectRestoredState(writer, backup);

  await writer.stop();
  const [consent = 'false'] = /kubectl exec .*zk-entrypoint consent \w+/.exec(await loseVolumes()) ?? [];
  await namespace.shell(consent);
  await release.waitUntilHealthy();
  expect(await namespace.exec('zk-2', 'zkCli.sh', 'ls', '/')).toContain('[zookeeper]');
});
