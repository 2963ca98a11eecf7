import { expect, it } from 'vitest';
import { readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { listJvms } from '../../../support/cluster/restore.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';
import { CHART_IMAGE_FLAGS, Ensemble } from '../../../support/cluster-ensemble/ensemble.ts';

it('observers scale in both directions and down to zero, with and without rbac.create, and no voter restarts', async () => {
  const namespace = await useNamespace('observers');
  await namespace.helm('install', 'zk', 'chart', ...CHART_IMAGE_FLAGS, '--set=rbac.create=true');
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
