import { expect, it, onTestFinished } from 'vitest';
import { runBackupJob } from '../../../support/cluster/backup-job.ts';
import { readDocumentedBlocks } from '../../../support/cluster/documentation.ts';
import { useNamespace } from '../../../support/cluster/fixtures.ts';
import { ManagedRelease } from '../../../support/cluster/managed-release.ts';

it('the manual brings back the retained volumes of a deleted namespace', { timeout: 1_800_000 }, async () => {
  const [list, remove = '', free = ''] = readDocumentedBlocks('docs/recovery.md', 'Reuse retained volumes');
  const [saveValues, retain = ''] = readDocumentedBlocks(
    'docs/install.md',
    'Prepare for the loss of the namespace',
  );
  const namespace = await useNamespace('retained');
  const retained = new Set<string>();
  onTestFinished(async () => {
    if (retained.size > 0) await namespace.kubectl('delete', 'pv', ...retained, '--wait=false');
  });
  /** Installs, retains the volumes, and returns them. */
  const install = async () => {
    await ManagedRelease.installIn(namespace, 3, '--set=backup.enabled=true');
    await namespace.kubectl('wait', 'pvc', '--all', '--for=jsonpath={.status.phase}=Bound', '--timeout=5m');
    const volumes = (await namespace.kubectl('get', 'pvc', '--output=jsonpath={..volumeName}')).split(' ');
    for (const volume of volumes) retained.add(volume);
    await namespace.shell(retain);
    return volumes;
  };

  const volumes = await install();
  await namespace.exec('zk-0', 'zkCli.sh', 'create', '/before', 'archived');
  await runBackupJob(namespace);
  await namespace.exec('zk-0', 'zkCli.sh', 'create', '/after', 'only-on-the-volumes');
  await namespace.shell(saveValues);
  expect(await namespace.shell('cat zk-values.yaml')).toMatch(/^backup:\n +enabled: true$/m);
  await namespace.recreate();

  await install();
  expect(await namespace.kubectl('zk', 'status')).toContain('recovery.md#reuse-retained-volumes');
  const released = (await namespace.shell(list))
    .split('\n')
    .filter((line) => line.includes(' Released ') && line.includes(` ${namespace.name}/`))
    .map((line) => line.replace(/ .*/, ''));
  expect(released.toSorted()).toEqual(volumes.toSorted());
  await namespace.shell(remove);
  await namespace.kubectl('delete', 'pvc', 'zk-backup');
  for (const volume of released) await namespace.shell(free.replace('VOLUME', volume));

  expect(await install()).toEqual(volumes);
  for (const pod of ['zk-0', 'zk-1', 'zk-2'])
    expect(await namespace.exec(pod, 'zkCli.sh', 'get', '/after')).toContain('only-on-the-volumes');
  await runBackupJob(namespace);
  expect((await namespace.kubectl('zk', 'backups')).match(/^zk-\S+\.tar/gm)).toHaveLength(2);
});
