import { execa } from 'execa';
import { expect, it } from 'vitest';
import { useWriter } from '../../../support/cluster/fixtures.ts';
import { HELM_VERSIONS, ManagedRelease, useHelm } from '../../../support/cluster/managed-release.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';

it('a managed upgrade never stops two voters if the controller is evicted, Helm times out, or a second upgrade begins', async () => {
  const release = await ManagedRelease.create('managed-interrupted');
  const { namespace } = release;
  const writer = await useWriter(release);
  // Two voters that are down at once would cause an election besides the one for the leader's pod.
  const epoch = await release.epoch();

  const evicted = release.tryUpgrade('--set=maxClientCnxns=61');
  const name = await release.waitForFirstRestart();
  expect(await release.describe()).toMatch(/the Deployment zk-rollout will replace/);
  namespace.writeFile(
    'eviction.json',
    JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } }),
  );
  await namespace.kubectl(
    'create',
    `--raw=/api/v1/namespaces/${namespace.name}/pods/${name}/eviction`,
    '--filename=eviction.json',
  );
  expect(await evicted).toMatchObject({ isDone: true });
  await release.expectComplete();
  expect(await release.epoch()).toBe(epoch + 1n);

  // Each pod must be Ready for longer than Helm waits, so the first roll-out is still running when the second upgrade begins.
  const slow = ['--timeout=40s', '--set=minReadySeconds=40,maxClientCnxns=62'];
  expect(await release.tryUpgrade(...slow)).toEqual({
    isDone: false,
    output: expect.stringContaining('post-upgrade hooks failed'),
  });
  await release.upgrade('--set=maxClientCnxns=63');
  await release.expectComplete();
  expect(await release.epoch()).toBe(epoch + 2n);

  // Helm refuses a second upgrade while one is pending, but not a rollback.
  const overtaken = release.tryUpgrade('--set=maxClientCnxns=64');
  await release.waitForFirstRestart();
  expect((await release.tryUpgrade('--set=maxClientCnxns=65')).output).toContain('in progress');
  await namespace.tryRun('helm', 'rollback', 'zk', '1');
  await overtaken;
  await release.rollBack(1);
  await release.expectComplete();
  expect(await release.epoch()).toBe(epoch + 3n);
  await writer.verifyNoWriteLost();
});

it('with rbac.create, turning managed upgrades on or off restarts no pod, and they cannot be turned off halfway through an upgrade', async () => {
  const release = await ManagedRelease.create(
    'managed-toggle',
    3,
    '--set=managedUpgrades.enabled=false,rbac.create=true',
  );
  const writer = await useWriter(release);
  const uids = await release.uids();
  await release.upgrade('--wait', '--set=managedUpgrades.enabled=true');
  await release.upgrade('--wait');

  await release.upgrade('--no-hooks', '--set=logLevel=WARN,managedUpgrades.image=missing');
  await eventually(async () =>
    expect((await release.namespace.tryRun('kubectl', 'zk', 'status')).stdout).toContain('outdated'),
  );
  expect(await release.tryUpgrade('--set=managedUpgrades.enabled=false')).toEqual({
    isDone: false,
    output: expect.stringContaining('the last managed upgrade of zk is not complete'),
  });
  await release.upgrade('--set=logLevel=,managedUpgrades.image=');
  await release.upgrade('--wait', '--set=managedUpgrades.enabled=false');
  await release.expectComplete();
  expect(await release.uids()).toEqual(uids);
  await writer.verifyNoWriteLost();
});

it.each(HELM_VERSIONS)(
  'after Ctrl-C in Helm %i, the next upgrade is accepted and completes',
  async (version) => {
    const release = await ManagedRelease.create('managed-ctrl-c');
    const { namespace } = release;
    useHelm(namespace, version);
    const writer = await useWriter(release);

    const args = ['upgrade', 'zk', 'chart', '--reuse-values', '--timeout=7m', '--set=maxClientCnxns=61'];
    const helm = execa('helm', args, { ...namespace.processOptions, reject: false });
    await release.waitForFirstRestart();
    helm.kill('SIGINT');
    await helm;
    expect(await release.helmStatus()).toBe('failed');
    expect(await release.readControllerLog()).toContain('restarting zk-');

    await release.upgrade('--set=maxClientCnxns=62');
    await release.expectComplete();
    await writer.verifyNoWriteLost();
  },
);
