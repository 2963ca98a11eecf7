import { expect, it } from 'vitest';
import { runBackupJob } from '../../../support/cluster/backup-job.ts';
import { useCertManager } from '../../../support/cluster/cert-manager.ts';
import { readDocumentedBlocks } from '../../../support/cluster/documentation.ts';
import { useNamespace } from '../../../support/cluster/fixtures.ts';
import { ManagedRelease } from '../../../support/cluster/managed-release.ts';
import { corruptMembers, restore } from '../../../support/cluster/restore.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';

const PODS = ['zk-0', 'zk-1', 'zk-2'];

it('crashing members are restored on their own volumes as the manual says, beside the controller', async () => {
  const blocks = readDocumentedBlocks('docs/recovery.md', 'Restore when every member is in CrashLoopBackOff');
  expect(blocks.join()).not.toMatch(/delete pvc|uninstall/);
  const [hold, recover = '', restoreLatest = ''] = blocks;
  const namespace = await useNamespace('crashing');
  await useCertManager(namespace);
  const release = await ManagedRelease.installIn(
    namespace,
    3,
    '--values=chart/values-production.yaml',
    '--set=backup.keep=1,backup.suspend=true',
  );
  const listClaims = () => namespace.kubectl('get', 'pvc', '--output=jsonpath={..uid}');
  const expectZnodes = async (names: string) => {
    await release.waitUntilHealthy();
    for (const pod of PODS) expect(await namespace.exec(pod, 'zkCli.sh', 'ls', '/')).toContain(names);
  };
  const corruptAndHold = async (...pods: readonly string[]) => {
    await corruptMembers(release, ...pods);
    await namespace.shell(hold);
    await eventually(async () => {
      const { stdout } = await namespace.tryRun('kubectl', 'zk', 'status');
      for (const pod of PODS) expect(stdout).toMatch(new RegExp(`${pod} .*on hold`));
    });
  };
  const claims = await listClaims();
  await namespace.exec('zk-2', 'zkCli.sh', 'create', '/early');
  await runBackupJob(namespace);
  await namespace.exec('zk-2', 'zkCli.sh', 'create', '/late');

  // An operator overlooks that one member is intact, and undoes the restore.
  await corruptAndHold('zk-0', 'zk-1');
  expect(await namespace.shell(`exec 2>&1\n${recover}`)).toContain('rebuild the ensemble from zk-2');
  await namespace.shell(restoreLatest);
  await expectZnodes('[early, zookeeper]');
  await restore(namespace, '--undo');
  await expectZnodes('[early, late, zookeeper]');

  await corruptAndHold(...PODS);
  await expect(namespace.shell(recover)).rejects.toThrow('has usable data');
  await namespace.shell(restoreLatest);
  await expectZnodes('[early, zookeeper]');
  expect(await listClaims()).toBe(claims);
  const corruptFiles = ['/var/lib/zookeeper/data/zk-entrypoint.set-aside', '-size', '10c'];
  expect(await namespace.exec('zk-2', 'find', ...corruptFiles)).toContain('snapshot.');

  const log = await runBackupJob(namespace);
  expect(log).toContain('keeping 1 archive because of a restore');
  expect(log).not.toMatch(/^deleted /m);
}, 2_400_000);
