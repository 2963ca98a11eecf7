import { expect, it } from 'vitest';
import { syncLikeArgoCd } from '../../../support/cluster/argo-cd.ts';
import { readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { MANAGED_FLAGS, ManagedRelease } from '../../../support/cluster/managed-release.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';

it('in the order of Argo CD, the chart installs, delivers the fix for a crashing voter, and scales down without hooks, as in a self-heal', async () => {
  const namespace = await useNamespace('managed-argo');
  const render = (...flags: readonly string[]) =>
    namespace.helm('template', 'zk', 'chart', ...MANAGED_FLAGS, ...flags);
  const sync = async (...flags: readonly string[]) => syncLikeArgoCd(namespace, await render(...flags));
  const release = new ManagedRelease(namespace);
  await sync();
  await release.expectComplete();
  const writer = await useWriter(release);
  const epoch = await release.epoch();
  const password = await namespace.exec('zk-0', 'printenv', 'ZK_QUORUM_PASSWORD');

  const broken = await render('--set=extraConfig=snapCount=many,managedUpgrades.check=false');
  await syncLikeArgoCd(namespace, broken, { isTerminated: true });
  await eventually(async () =>
    expect(await release.describe()).toMatch(/last attempt failed.*ZK-CONFIG-001/s),
  );
  expect((await release.pods()).filter(({ isReady }) => !isReady)).toHaveLength(1);
  await sync('--set=extraConfig=snapCount=5000');
  await release.expectComplete();
  expect(await release.epoch()).toBe(epoch + 1n);
  expect(await namespace.exec('zk-0', 'printenv', 'ZK_QUORUM_PASSWORD')).toBe(password);

  await syncLikeArgoCd(namespace, await render('--set=extraConfig=snapCount=5000,replicaCount=1'), {
    runsHooks: false,
  });
  await release.expectComplete(1);
  await writer.verifyNoWriteLost();
});

it('with the components of the production overlay, the documented commands change a setting, fail with their Job, and scale down', async () => {
  const namespace = await useNamespace('managed-kustomize');
  const components = ['own-pods', 'leave-by-itself', 'managed-upgrades'];
  const commands = readDocumentedCommands('docs/kustomize.md', 'Change the ensemble');
  const release = new ManagedRelease(namespace, 'zk-client');
  namespace.writeOverlay({ components }, 'mine');
  await namespace.shell(commands);
  await release.expectComplete();
  const writer = await useWriter(release);
  const epoch = await release.epoch();

  const settings = { ZK_LOG_LEVEL: 'WARN' };
  namespace.writeOverlay({ components, settings }, 'mine');
  await namespace.shell(commands);
  await release.expectComplete();
  expect(await release.epoch()).toBe(epoch + 1n);
  expect(await namespace.exec('zk-0', 'printenv', 'ZK_LOG_LEVEL')).toBe('WARN');

  const rejected = JSON.stringify([{ op: 'replace', path: '/spec/serviceName', value: 'other' }]);
  namespace.writeOverlay(
    { components, settings, patches: [{ target: { kind: 'StatefulSet' }, patch: rejected }] },
    'mine',
  );
  // A user's shell goes on after a command has failed.
  expect(await namespace.tryRun('bash', '-c', commands)).toMatchObject({ exitCode: 1 });

  await release.hold('zk-2');
  namespace.writeOverlay({ components }, 'mine');
  await expect(namespace.shell(commands)).rejects.toThrow('zk-2 is on hold');
  expect(await namespace.get('job', 'zk-upgrade')).toMatchObject({
    spec: { ttlSecondsAfterFinished: 86_400 },
  });
  await namespace.kubectl('zk', 'release', 'zk-2');
  await release.waitUntilHealthy();

  const image = JSON.stringify([
    { op: 'add', path: '/spec/template/spec/containers/0/image', value: 'registry.example/missing' },
  ]);
  namespace.writeOverlay(
    { components, settings, patches: [{ target: { kind: 'Job' }, patch: image }] },
    'mine',
  );
  await expect(namespace.shell(commands)).rejects.toThrow('pull');
  expect(await release.describe()).toMatch(/cannot start the Job zk-upgrade:\s+Cannot pull the image/);

  const patch = JSON.stringify([{ op: 'replace', path: '/spec/replicas', value: 1 }]);
  namespace.writeOverlay(
    { components, settings, patches: [{ target: { kind: 'StatefulSet' }, patch }] },
    'mine',
  );
  await namespace.shell(commands);
  await release.expectComplete(1);
  await writer.verifyNoWriteLost();
});
