import { expect, it } from 'vitest';
import { readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { listJvms } from '../../../support/cluster/restore.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';
import { Ensemble, UNMANAGED_FLAGS } from '../../../support/cluster-ensemble/ensemble.ts';

it('observers scale in both directions and down to zero, with and without rbac.create, and no voter restarts', async () => {
  const namespace = await useNamespace('observers');
  await namespace.helm('install', 'zk', 'chart', ...UNMANAGED_FLAGS, '--set=rbac.create=true');
  const ensemble = new Ensemble(namespace, { name: 'zk-zookeeper', service: 'zk-zookeeper' });
  await ensemble.waitUntilHealthy();
  const [writer, jvms] = [await useWriter(ensemble), await listJvms(ensemble)];
  const run = (heading: string) => namespace.shell(readDocumentedCommands('docs/operations.md', heading));
  const setCount = (count: number) =>
    namespace.helm('upgrade', 'zk', 'chart', '--reuse-values', `--set=observers.replicaCount=${count}`);
  const expectObservers = (...observers: number[]) =>
    eventually(async () => {
      expect((await ensemble.status()).membership).toMatchObject({
        voters: [1, 2, 3],
        observers,
        silent: [],
        removed: [],
      });
    });

  // `status` may report that the observers are still joining.
  await run('Add observers').catch((error) => expect(error.stdout).toContain('observer'));
  await expectObservers(101, 102);
  // A pod on hold cannot leave by itself, so the leader has to remove it.
  await namespace.kubectl('zk', 'hold', 'zk-zookeeper-observer-101');
  await eventually(async () =>
    expect(await namespace.exec('zk-zookeeper-observer-101', 'zk-entrypoint', 'live')).toMatch(/held|hold/),
  );
  await setCount(1);
  await expectObservers(101);
  await setCount(0);
  await expectObservers();

  // Without the binding, the members cannot read their StatefulSets, as without rbac.create.
  await namespace.kubectl('delete', 'pvc', 'data-zk-zookeeper-observer-101');
  await setCount(2);
  await expectObservers(101, 102);
  await namespace.kubectl('delete', 'rolebinding', 'zk-zookeeper');
  await namespace.kubectl('scale', 'statefulset/zk-zookeeper-observer', '--replicas=1');
  const advice = await eventually(async () => {
    const { stdout } = await namespace.tryRun('kubectl', 'zk', 'status');
    const command = /kubectl exec .* zk-entrypoint scale 1 [\w-]+/.exec(stdout)?.[0];
    expect(command, stdout).toBeDefined();
    return command as string;
  });
  await namespace.shell(advice);
  await expectObservers(101);
  await namespace.kubectl('zk', 'scale', '0', 'zk-zookeeper-observer');
  await expectObservers();
  await run('Remove observers');
  await eventually(async () => expect(await namespace.kubectl('zk', 'status')).toContain('Healthy'));
  expect(await listJvms(ensemble)).toEqual(jvms);
  await writer.verifyNoWriteLost();
});

it('`kubectl zk scale` shrinks observers that have never joined, and removes one whose server is down', async () => {
  const namespace = await useNamespace('broken-observers');
  await namespace.helm('install', 'zk', 'chart', ...UNMANAGED_FLAGS);
  const ensemble = new Ensemble(namespace, { name: 'zk-zookeeper', service: 'zk-zookeeper' });
  await ensemble.waitUntilHealthy();
  const [writer, jvms] = [await useWriter(ensemble), await listJvms(ensemble)];
  const observers = 'statefulset/zk-zookeeper-observer';
  const upgrade = (values: string) =>
    namespace.helm('upgrade', 'zk', 'chart', '--reuse-values', `--set=${values}`);
  const readReplicas = () => namespace.kubectl('get', observers, '--output=jsonpath={.spec.replicas}');
  const readMembership = async () => (await ensemble.status()).membership;

  // No node has this much memory, so the pods stay Pending.
  await upgrade('observers.replicaCount=2,observers.resources.requests.memory=10Ti');
  await namespace.kubectl('zk', 'scale', '1', 'observers', '--no-wait');
  expect(await readReplicas()).toBe('1');

  await upgrade('observers.replicaCount=1,observers.resources.requests.memory=256Mi');
  await namespace.kubectl('delete', 'pod', 'zk-zookeeper-observer-100', '--ignore-not-found');
  await eventually(async () =>
    expect(await readMembership()).toMatchObject({ observers: [101], silent: [] }),
  );
  await namespace.kubectl('zk', 'hold', 'zk-zookeeper-observer-100');
  await namespace.kubectl('zk', 'scale', '0', 'observers');
  expect(await readReplicas()).toBe('0');
  expect(await readMembership()).toMatchObject({ voters: [1, 2, 3], observers: [] });
  expect(await listJvms(ensemble)).toEqual(jvms);
  await writer.verifyNoWriteLost();
});
