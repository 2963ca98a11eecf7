import assert from 'node:assert/strict';
import { expect, it } from 'vitest';
import { fetchNewestArchive, runBackupJob } from '../../../support/cluster/backup-job.ts';
import { useCertManager } from '../../../support/cluster/cert-manager.ts';
import { readDocumentedBlocks, readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useNamespace } from '../../../support/cluster/fixtures.ts';
import { MANAGED_FLAGS } from '../../../support/cluster/managed-release.ts';
import { eventually, IMAGE_NAME } from '../../../support/cluster-ensemble/cluster.ts';

it('status names the values that a LimitRange rejects, and every pod runs with those of the manual', {
  timeout: 1_800_000,
}, async () => {
  const namespace = await useNamespace('limit-range');
  const limitRatios = (cpu: number) =>
    namespace.apply({
      apiVersion: 'v1',
      kind: 'LimitRange',
      metadata: { name: 'ratios' },
      spec: { limits: [{ type: 'Container', maxLimitRequestRatio: { cpu, memory: 2 } }] },
    });
  const runPlugin = async (...args: string[]) => {
    const { stdout, stderr } = await namespace.tryRun('kubectl', 'zk', ...args);
    return stdout + stderr;
  };
  const expectStatus = (pattern: RegExp) =>
    eventually(async () => expect(await runPlugin('status')).toMatch(pattern));
  await useCertManager(namespace);
  await limitRatios(3);
  const flags = [
    '--values=chart/values-production.yaml',
    ...MANAGED_FLAGS,
    '--set=resources.requests.cpu=500m',
  ];
  await expect(namespace.helm('install', 'zk', 'chart', '--timeout=10s', ...flags)).rejects.toThrow(
    'zk-prepare',
  );
  await expectStatus(/zk-prepare.*ratio.*set managedUpgrades\.resources;/s);
  await namespace.helm('upgrade', 'zk', 'chart', '--no-hooks', ...flags);
  await namespace.kubectl('delete', 'job/zk-prepare');
  await expectStatus(/member's pod cannot be created.*ratio.*set resources;/s);

  await limitRatios(4);
  await expectStatus(
    /^Healthy.*zk-rollout cannot start.*set managedUpgrades\.resources;.*zk-bind.*set backup\.resources;/s,
  );
  const startMs = Date.now();
  expect(await runPlugin('backups')).toMatch(/cannot create its pod.*ratio.*set backup\.resources;/s);
  expect(Date.now() - startMs).toBeLessThan(60_000);

  const [, values = ''] = readDocumentedBlocks('docs/install.md', 'Quotas and admission policies', 'yaml');
  namespace.writeFile('ratios.yaml', values);
  await namespace.helm('upgrade', 'zk', 'chart', '--timeout=7m', ...flags, '--values=ratios.yaml');
  expect(await runPlugin('status')).not.toContain('LimitRange');
  expect(await namespace.helm('test', 'zk')).toMatch(/^Phase:\s+Succeeded$/m);
  const connect = readDocumentedCommands('docs/install.md', 'Connect an application');
  expect(await namespace.shell(connect)).toContain('x509: CN=app');
  await runBackupJob(namespace);
  expect(await fetchNewestArchive(namespace)).toHaveLength(1);
  expect(await fetchNewestArchive(namespace, `--pvc zk-backup --image ${IMAGE_NAME}-backup`)).toHaveLength(1);

  // inspect needs a pod of its own for a member that keeps exiting.
  await namespace.kubectl('set', 'env', 'statefulset/zk', 'JVMFLAGS=-XX:+NoSuchFlag');
  const pod = await eventually(async () => {
    const name = /^(zk-\d): (CrashLoopBackOff|Error)/m.exec(await runPlugin('status'))?.[1];
    assert(name, 'no member has exited');
    return name;
  });
  expect(await runPlugin('inspect', pod)).toMatch(/znodes.*LimitRange has rejected/s);
});
