import { expect, it } from 'vitest';
import { useCertManager } from '../../../support/cluster/cert-manager.ts';
import { useNamespace } from '../../../support/cluster/fixtures.ts';
import { MANAGED_FLAGS, ManagedRelease } from '../../../support/cluster/managed-release.ts';

const PRODUCTION = '--values=chart/values-production.yaml';

it('the production values are refused for a plaintext ensemble, and work in the steps of the manual', async () => {
  const release = await ManagedRelease.create('to-production', 3, '--set=managedUpgrades.enabled=false');
  await useCertManager(release.namespace);
  const uids = await release.uids();
  expect(await release.tryUpgrade(PRODUCTION)).toEqual({
    isDone: false,
    output: expect.stringContaining('docs/security.md#from-plain-text-to-tls'),
  });
  expect(await release.uids()).toEqual(uids);

  await release.upgrade(PRODUCTION, '--set=tls.quorum.mode=accept,service.disableBaseClientPort=false');
  await release.upgrade('--set=tls.quorum.mode=both');
  await release.upgrade('--set=tls.quorum.mode=tls,service.disableBaseClientPort=true');
  await release.namespace.helm('test', 'zk');
});

it('Helm, the controller and the plugin name a Secret that is never issued', async () => {
  const namespace = await useNamespace('never-issued');
  await useCertManager(namespace);
  const flags = [PRODUCTION, ...MANAGED_FLAGS, '--set=tls.certManager.issuerRef.name=missing'];
  const { exitCode, stdout, stderr } = await namespace.tryRun('helm', 'install', 'zk', 'chart', ...flags);
  expect(exitCode).toBe(1);
  const release = new ManagedRelease(namespace);
  for (const output of [stdout + stderr, await release.readControllerLog(), await release.describe()])
    expect(output).toMatch(/Secret zk-server-tls does not exist.*cert-manager/s);
});
