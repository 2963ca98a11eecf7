import { expect, it } from 'vitest';
import { fetchNewestArchive, runBackupJob } from '../../../support/cluster/backup-job.ts';
import { readTlsSecret, useCertManager } from '../../../support/cluster/cert-manager.ts';
import { readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { expectRestoredState, recordWritesAroundBackup, restore } from '../../../support/cluster/restore.ts';
import { useS3Server } from '../../../support/cluster/s3.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';
import { Ensemble } from '../../../support/cluster-ensemble/ensemble.ts';
import type { Namespace } from '../../../support/cluster-ensemble/namespace.ts';

async function readBackupMetrics(namespace: Namespace, pod: string): Promise<string[]> {
  const metrics = await namespace.kubectl(
    'get',
    `--raw=/api/v1/namespaces/${namespace.name}/pods/${pod}:8090/proxy/metrics`,
  );
  return metrics.match(/^zk_entrypoint_backup_.*$/gm) ?? [];
}

const TOOLS = [
  {
    tool: 'Helm',
    hasTls: true,
    service: 'zk',
    install:
      readDocumentedCommands('docs/install.md', 'Install with Helm') +
      readDocumentedCommands('docs/backup.md', '3. Enable the job'),
    restoreCommands: readDocumentedCommands('docs/recovery.md', 'Restore from S3 with Helm'),
  },
  {
    tool: 'kustomize',
    hasTls: false,
    service: 'zk-client',
    install: readDocumentedCommands('docs/kustomize.md', 'Schedule backups'),
    restoreCommands: readDocumentedCommands('docs/kustomize.md', 'Restore into a new ensemble'),
  },
];

it.each(TOOLS)(
  'a backup that the backup job stored in S3 while one member was down can be restored into a new namespace (installed with $tool)',
  async ({ install, restoreCommands, service, hasTls }) => {
    const connect = async (target: Ensemble) =>
      useWriter(
        target,
        hasTls ? { port: 3181, tls: await readTlsSecret(target.namespace, 'zk-server-tls') } : {},
      );
    const [s3, old] = await Promise.all([useS3Server(), useNamespace('backup-s3')]);
    await s3.storeCredentials(old);
    if (hasTls) await useCertManager(old);
    await old.shell(install);
    const oldEnsemble = new Ensemble(old, { service });
    await oldEnsemble.waitUntilHealthy();
    const oldWriter = await connect(oldEnsemble);
    const mayExec = async (pod: string) => {
      const account = `--as=system:serviceaccount:${old.name}:zk-backup`;
      return (await old.tryRun('kubectl', 'exec', account, pod, '--', 'true')).exitCode === 0;
    };
    expect([await mayExec('zk-0'), await mayExec('writer')]).toEqual([true, false]);

    await s3.shell(
      'for day in $(seq -w 31); do echo old > zk-2020-01-${day}T031700Z.tar; done; echo other > notes.txt',
    );
    await old.kubectl('zk', 'hold', 'zk-0');
    const backup = await recordWritesAroundBackup(oldWriter, async () =>
      expect(await runBackupJob(old)).toMatch(/skipping zk-0.*backing up zk-1.*stored zk-/s),
    );
    const files = (await s3.shell('ls')).split('\n');
    expect([files.length, files[0], files[1]]).toEqual([31, 'notes.txt', 'zk-2020-01-03T031700Z.tar']);
    const metrics = await readBackupMetrics(old, 'zk-1');
    expect(metrics).toHaveLength(2);
    await old.kubectl('zk', 'release', 'zk-0');
    await oldEnsemble.waitUntilHealthy();
    await old.kubectl('delete', 'pod', 'zk-1');
    await eventually(async () => expect(await readBackupMetrics(old, 'zk-1')).toEqual(metrics));
    oldWriter.close();
    await old.kubectl('delete', 'namespace', old.name, '--wait=false');

    const namespace = await useNamespace('restore-s3');
    await s3.storeCredentials(namespace);
    if (hasTls) await useCertManager(namespace);
    await namespace.shell(restoreCommands);
    const ensemble = new Ensemble(namespace, { service });
    await ensemble.waitUntilHealthy();
    const writer = await connect(ensemble);
    await expectRestoredState(writer, backup);
    expect(await restore(namespace, '--from', 'latest', '--dry-run', '--of', 'zk')).toContain(
      'would succeed',
    );
    expect(await fetchNewestArchive(namespace)).toContain('zk-2020-01-03T031700Z.tar');
    expect(await restore(namespace, 'zk.tar', '--dry-run', '--of', 'zk')).toContain('would succeed');

    // The manifest still says to restore from S3. A member that loses its volume must nevertheless recover after the
    // bucket and its credentials are gone.
    await s3.stop();
    await namespace.kubectl('delete', 'secret', 'zk-backup');
    await namespace.kubectl('delete', 'pvc', 'data-zk-0', '--wait=false');
    await namespace.kubectl('delete', 'pod', 'zk-0');
    await ensemble.waitUntilHealthy();
    await expectRestoredState(writer, backup);
    await writer.verifyNoWriteLost();
  },
);
