import { join } from 'node:path';
import { expect, it } from 'vitest';
import { fetchNewestArchive, runBackupJob, runDocumented } from '../../../support/cluster/backup-job.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import {
  collectWrites,
  corruptMembers,
  expectRestoredState,
  recordWritesAroundBackup,
  restore,
} from '../../../support/cluster/restore.ts';
import { eventually, IMAGE_NAME } from '../../../support/cluster-ensemble/cluster.ts';
import { Ensemble, UNMANAGED_FLAGS } from '../../../support/cluster-ensemble/ensemble.ts';
import type { Namespace } from '../../../support/cluster-ensemble/namespace.ts';

/** The directory with the files of the previous zk-entrypoint version. scripts/lib/cluster/suite.sh prepares it. */
const PREVIOUS_FILES = process.env['ZK_ENTRYPOINT_TEST_PREVIOUS'] ?? 'ZK_ENTRYPOINT_TEST_PREVIOUS is not set';
const CHART_FLAGS = [...UNMANAGED_FLAGS, '--set=fullnameOverride=zk', '--wait'];
const CLAIM_FLAGS = `--pvc zk-backup --image ${IMAGE_NAME}-backup`;
/** The tests start each backup themselves. One from the schedule would add an archive, depending on the time of day. */
const BACKUP_FLAG = '--set=backup.enabled=true,backup.suspend=true';
const PVC_FLAGS = [...CHART_FLAGS, BACKUP_FLAG];

function readJobLogs(namespace: Namespace): Promise<string> {
  return namespace.kubectl('logs', '--selector=app.kubernetes.io/name=zookeeper-backup', '--tail=-1');
}

it('after all volumes are lost and the members have restarted empty, the backup job keeps the last backup, and the documented commands restore it', async () => {
  const namespace = await useNamespace('lost-volumes');
  await namespace.helm('install', 'zk', 'chart', ...PVC_FLAGS);
  const ensemble = new Ensemble(namespace, { service: 'zk' });
  const pods = ['zk-0', 'zk-1', 'zk-2'];
  await namespace.exec('zk-0', 'zkCli.sh', 'create', '/before-the-loss');
  const archive = /^stored (\S+)/m.exec(await runBackupJob(namespace))?.[1];

  await namespace.kubectl('delete', 'pvc', ...pods.map((pod) => `data-${pod}`), '--wait=false');
  await namespace.kubectl('delete', 'pod', ...pods, '--now');
  await ensemble.waitUntilHealthy();
  expect(await namespace.exec('zk-0', 'zkCli.sh', 'ls', '/')).toContain('[zookeeper]');
  await namespace.kubectl('create', 'job', 'refused', '--from=cronjob/zk-backup');
  await namespace.kubectl('wait', 'job/refused', '--for=condition=Failed', '--timeout=10m');
  const log = await namespace.kubectl('logs', 'job/refused');
  expect(log).toContain(`does not continue the history in ${archive}`);
  expect(await namespace.shell(log.trimEnd().split('\n').at(-1) ?? '')).toContain('confirmed');

  expect(await fetchNewestArchive(namespace)).toEqual([archive]);
  const mistyped = await namespace.tryRun('kubectl', 'zk', 'restore', '--from', 'zk-missing.tar');
  expect([mistyped.exitCode, mistyped.stderr.match(/^zk-\S+\.tar\S*$/gm)]).toEqual([69, [archive]]);
  expect(await runDocumented(namespace, 'Restore after losing all volumes')).toContain(
    '[before-the-loss, zookeeper]',
  );
  await ensemble.waitUntilHealthy();
  expect(await namespace.kubectl('get', 'jobs', '--output=name')).not.toContain('zk-fetch');
  expect(await runBackupJob(namespace)).toMatch(/^stored zk-/m);
});

it('after the loss of the release and its volumes, reinstalling the Helm chart with restore.from=latest restores the data from the backup PVC', async () => {
  const namespace = await useNamespace('backup-pvc');
  await namespace.helm('install', 'zk', 'chart', ...PVC_FLAGS);
  const ensemble = new Ensemble(namespace, { service: 'zk' });
  const writer = await useWriter(ensemble);
  const backup = await recordWritesAroundBackup(writer, () => runBackupJob(namespace));

  await namespace.helm('uninstall', 'zk', '--wait');
  await namespace.kubectl('delete', 'pvc', 'data-zk-0', 'data-zk-1', 'data-zk-2');
  expect(await fetchNewestArchive(namespace, CLAIM_FLAGS)).toHaveLength(1);
  await namespace.helm('install', 'zk', 'chart', ...PVC_FLAGS, '--set=restore.from=latest,backup.keep=1');
  await ensemble.waitUntilHealthy();
  await expectRestoredState(writer, backup);
  expect(await restore(namespace, 'zk.tar', '--dry-run')).toContain('would succeed');

  const kept = await collectWrites(writer);
  // The manual's way to repeat the restore Job, which must leave a running ensemble alone.
  await namespace.shell(
    'kubectl delete job -l app.kubernetes.io/instance=zk,app.kubernetes.io/component=restore',
  );
  await namespace.helm('upgrade', 'zk', 'chart', '--reuse-values', '--wait', '--wait-for-jobs');
  expect(await readJobLogs(namespace)).toContain('nothing was restored');
  await expectRestoredState(writer, { kept, undone: [] });

  // The restored archive and the next one survive, and of the later ones only the newest.
  const [restored] = await fetchNewestArchive(namespace);
  const storeArchive = async () => /^stored (\S+)/m.exec(await runBackupJob(namespace))?.[1];
  const first = await storeArchive();
  await storeArchive();
  const newest = await storeArchive();
  expect(await fetchNewestArchive(namespace)).toEqual([restored, first, newest]);
});

it('the backup PVC survives `kubectl delete -k`, and its archive can restore a new ensemble to a point in time', async () => {
  const namespace = await useNamespace('backup-pvc-kustomize');
  const overlay = (components: string[], settings?: Record<string, string>) => {
    const directory = namespace.writeOverlay({ components, ...(settings && { settings }) });
    const image = `  - { name: zk-backup, newName: ${IMAGE_NAME.replace(':', ', newTag: ')}-backup }`;
    return namespace.shell(
      `sed -i '/^images:/a\\${image}' ${directory}/kustomization.yaml; echo ${directory}`,
    );
  };
  await namespace.kubectl('apply', '-f', 'image/kubernetes/components/backup/claim.yaml');
  const directory = await overlay(['backup-pvc']);
  await namespace.kubectl('apply', '-k', directory);
  const ensemble = new Ensemble(namespace);
  await ensemble.waitUntilHealthy();
  const writer = await useWriter(ensemble);
  const kept = await collectWrites(writer);
  const at = new Date().toISOString();
  const undone = await collectWrites(writer);
  await runBackupJob(namespace);

  await corruptMembers(ensemble, 'zk-0', 'zk-1', 'zk-2');
  await namespace.kubectl('delete', '-k', directory);
  await namespace.kubectl('delete', 'pvc', '--selector=app.kubernetes.io/name=zookeeper');
  await namespace.kubectl('apply', '-k', await overlay(['backup-pvc', 'restore'], { ZK_RESTORE_AT: at }));
  await ensemble.waitUntilHealthy();
  await expectRestoredState(writer, { kept, undone });
});

it('if the Helm value restore.from names a missing archive, the members do not start empty but wait until `kubectl zk restore` supplies one', async () => {
  const old = await Ensemble.install(await useNamespace('restore-source'));
  const backup = await recordWritesAroundBackup(await useWriter(old), () =>
    old.namespace.shell('kubectl zk backup > zk.tar'),
  );
  await old.namespace.kubectl('delete', 'namespace', old.namespace.name, '--wait=false');
  const namespace = await useNamespace('restore-missing');
  const flags = [
    ...PVC_FLAGS,
    '--wait=hookOnly',
    '--set=restore.from=zk-missing.tar',
    '--set=observers.replicaCount=1',
  ];
  await namespace.helm('install', 'zk', 'chart', ...flags);
  await eventually(async () =>
    expect(await readJobLogs(namespace)).toMatch(/No such file.*did not restore/s),
  );
  const ensemble = new Ensemble(namespace, { service: 'zk' });
  expect((await ensemble.pods()).map(({ isReady, restarts }) => [isReady, restarts])).toEqual(
    Array(3).fill([false, 0]),
  );

  await eventually(() => namespace.exec('zk-observer-100', 'true'));
  await restore(namespace, join(old.namespace.directory, 'zk.tar'));
  await ensemble.waitUntilHealthy();
  await expectRestoredState(await useWriter(ensemble), backup);
});

it('the archives on a backup PVC from the previous chart version survive a `helm upgrade` that switches to remote storage, and a `helm rollback`', async () => {
  const namespace = await useNamespace('backup-upgrade');
  const single = [...UNMANAGED_FLAGS, '--set=fullnameOverride=zk', '--set=replicaCount=1'];
  const enabled = ['--reuse-values', BACKUP_FLAG, `--set=backup.image=${IMAGE_NAME}-backup`];
  const previousChart = join(PREVIOUS_FILES, 'chart');
  const ensemble = new Ensemble(namespace, { service: 'zk' });
  await namespace.helm('install', 'zk', previousChart, ...single);
  await namespace.helm('upgrade', 'zk', previousChart, ...enabled);
  await ensemble.waitUntilHealthy(1);
  await runBackupJob(namespace);

  await namespace.helm('upgrade', 'zk', 'chart', '--reuse-values', '--set=backup.remote=store:zk', '--wait');
  await namespace.helm('upgrade', 'zk', 'chart', '--reuse-values', '--wait');
  await namespace.helm('upgrade', 'zk', 'chart', '--reuse-values', '--set=backup.remote=', '--wait');
  await ensemble.waitUntilHealthy(1);
  await runBackupJob(namespace);
  await namespace.helm('rollback', 'zk', '1', '--wait');
  expect(await fetchNewestArchive(namespace, CLAIM_FLAGS)).toHaveLength(2);
});
