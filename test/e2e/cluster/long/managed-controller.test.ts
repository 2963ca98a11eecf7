import { expect, it, onTestFinished } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import {
  HELM_VERSIONS,
  MANAGED_FLAGS,
  ManagedRelease,
  useHelm,
} from '../../../support/cluster/managed-release.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';

/** Waits until none of the pods with these uids is left, and the new ones serve. */
function waitUntilReplaced(release: ManagedRelease, uids: readonly string[]): Promise<void> {
  return eventually(async () => {
    expect(await release.listReplaced(uids)).toHaveLength(uids.length);
    await release.expectComplete(uids.length);
  });
}

it('`kubectl rollout restart` replaces every pod with one election, also with two controllers, which then leave a hold and a scale-down alone', async () => {
  const release = await ManagedRelease.create('managed-restart');
  const { namespace } = release;
  const writer = await useWriter(release);
  const [uids, epoch] = [await release.uids(), await release.epoch()];
  const waitForController = () => namespace.kubectl('rollout', 'status', 'deployment/zk-rollout');

  await namespace.kubectl('scale', 'deployment/zk-rollout', '--replicas=2');
  await waitForController();
  await namespace.kubectl('rollout', 'restart', 'statefulset/zk');
  await waitUntilReplaced(release, uids);
  expect(await release.epoch()).toBe(epoch + 1n);
  await eventually(async () =>
    expect(await namespace.kubectl('get', 'configmap/zk-rollout', '--output=yaml')).toContain('complete'),
  );

  // A member that is down does not keep a new controller from being Ready.
  const current = await release.uids();
  await release.hold('zk-1');
  await release.restartController();
  await waitForController();
  await namespace.kubectl('zk', 'release', 'zk-1');
  await release.waitUntilHealthy();

  // This is the first half of `kubectl zk scale 2`.
  await namespace.exec('zk-0', 'zk-entrypoint', 'scale', '2');
  await release.restartController();
  await waitForController();
  expect(await release.uids()).toEqual(current);
  await namespace.kubectl('zk', 'scale', '2');
  await namespace.kubectl('zk', 'scale', '4');
  await release.waitUntilComplete(4);
  expect(await release.listReplaced(current)).toEqual(['zk-2', 'zk-3']);
  await writer.verifyNoWriteLost();
});

it('a restore and the replacement of a volume succeed while pods are outdated, and the controller then replaces them', async () => {
  const release = await ManagedRelease.create('managed-restore');
  const { namespace } = release;
  await namespace.shell('kubectl zk backup > zk.tar');
  const uids = await release.uids();

  // The restore releases this member halfway, which removes the controller's obstacle.
  await release.hold(await release.follower());
  await namespace.kubectl('rollout', 'restart', 'statefulset/zk');
  await eventually(async () => expect(await release.readControllerLog()).toContain('is on hold'));
  await namespace.kubectl('zk', 'restore', 'zk.tar');
  await waitUntilReplaced(release, uids);

  const writer = await useWriter(release);
  const [restored, follower] = [await release.uids(), await release.follower()];
  const replacement = namespace.tryRun('kubectl', 'zk', 'replace-volume', follower);
  await eventually(async () => expect(await release.listReplaced(restored)).toEqual([follower]), 500);
  await namespace.kubectl('rollout', 'restart', 'statefulset/zk');
  expect(await replacement).toMatchObject({ exitCode: 0 });
  await waitUntilReplaced(release, restored);
  await writer.verifyNoWriteLost();
});

it.each(HELM_VERSIONS)(
  'after --create-namespace, a refused --atomic upgrade is rolled back, and the same values make no difference (Helm %d)',
  async (version) => {
    const namespace = await useNamespace('managed-fresh');
    useHelm(namespace, version);
    const fresh = `${namespace.name}-new`;
    onTestFinished(async () => void (await namespace.kubectl('delete', 'namespace', fresh, '--wait=false')));
    await namespace.kubectl('config', 'set-context', '--current', `--namespace=${fresh}`);
    const release = await ManagedRelease.installIn(namespace, 1, '--create-namespace', '--wait');

    expect(await release.tryUpgrade('--atomic', '--set=extraConfig=snapCount=many')).toEqual({
      isDone: false,
      output: expect.stringContaining('has been rolled back'),
    });
    expect(await release.helmStatus()).toBe('deployed');

    const listPods = () =>
      namespace.kubectl(
        'get',
        'pods',
        '--field-selector=status.phase=Running',
        '--output=jsonpath={..metadata.uid}',
      );
    const pods = await listPods();
    await release.upgrade('--wait');
    await expect.poll(listPods).toBe(pods);
    const parse = (...texts: readonly string[]) =>
      new Set(texts.flatMap((text) => parseAllDocuments(text).flatMap((document) => document.toJS() ?? [])));
    expect(
      parse(await namespace.helm('get', 'manifest', 'zk'), await namespace.helm('get', 'hooks', 'zk')),
    ).toEqual(
      parse(await namespace.helm('template', 'zk', 'chart', ...MANAGED_FLAGS, '--set=replicaCount=1')),
    );
  },
);

it('an upgrade whose checks fit on no node fails before Helm times out, and changes nothing', async () => {
  const release = await ManagedRelease.create('managed-full', 1);
  const uids = await release.uids();
  expect(await release.tryUpgrade('--timeout=30m', '--set=nodeSelector.pool=none')).toEqual({
    isDone: false,
    output: expect.stringContaining('zk-prepare'),
  });
  expect(await release.describe()).toMatch(/has failed in the Job zk-prepare:\s+.*node affinity\/selector/);
  expect(await release.uids()).toEqual(uids);
});
