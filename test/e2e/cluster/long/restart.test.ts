import { expect, it } from 'vitest';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';
import { Ensemble, UNMANAGED_FLAGS } from '../../../support/cluster-ensemble/ensemble.ts';
import type { Namespace } from '../../../support/cluster-ensemble/namespace.ts';

/** Runs `kubectl zk restart`, and returns the pods in the order in which it restarted them. */
async function restart(namespace: Namespace, ...args: readonly string[]): Promise<string[]> {
  const output = await namespace.kubectl('zk', 'restart', ...args);
  return [...output.matchAll(/^restarting (\S+)/gm)].map(([, pod]) => pod ?? '');
}

async function installChart(prefix: string, ...flags: readonly string[]): Promise<Ensemble> {
  const namespace = await useNamespace(prefix);
  await namespace.helm('install', 'zk', 'chart', ...UNMANAGED_FLAGS, '--set=fullnameOverride=zk', ...flags);
  return new Ensemble(namespace, { service: 'zk' });
}

it('`kubectl zk restart` restarts all pods with only one leader election, and refuses to run while a member is stopped for maintenance', async () => {
  const namespace = await useNamespace('restart');
  const onDelete = [{ op: 'replace', path: '/spec/updateStrategy', value: { type: 'OnDelete' } }];
  const patches = [{ target: { kind: 'StatefulSet' }, patch: JSON.stringify(onDelete) }];
  const ensemble = await Ensemble.install(namespace, { patches });
  const writer = await useWriter(ensemble);
  const [leader, epoch] = [await ensemble.leader(), await ensemble.epoch()];

  await namespace.kubectl('set', 'env', 'statefulset/zk', 'ZK_LOG_LEVEL=WARN');
  const order = await restart(namespace);
  expect([order.toSorted(), order.at(-1)]).toEqual([['zk-0', 'zk-1', 'zk-2'], leader.name]);
  // The `restart` command returns only when all members are serving again, so the assertions below do not need to poll.
  expect(await ensemble.epoch()).toBe(epoch + 1n);
  for (const pod of order) expect(await namespace.exec(pod, 'printenv', 'ZK_LOG_LEVEL')).toBe('WARN');
  expect(await restart(namespace, '--outdated')).toEqual([]);

  const uids = (await ensemble.pods()).map(({ uid }) => uid);
  await namespace.kubectl('zk', 'hold', leader.name);
  await eventually(async () =>
    expect(await namespace.exec(leader.name, 'zk-entrypoint', 'live')).toContain('held'),
  );
  const refused = await namespace.tryRun('kubectl', 'zk', 'restart');
  expect(refused).toMatchObject({ exitCode: 69, stderr: expect.stringMatching(/no quorum.*is on hold/) });
  expect((await ensemble.pods()).map(({ uid }) => uid)).toEqual(uids);
  await namespace.kubectl('zk', 'release', leader.name);
  await ensemble.waitUntilHealthy();
  await writer.verifyNoWriteLost();
});

it('`kubectl zk restart` restarts a crashed member first and an observer before healthy voters, and can be rerun after an interruption', async () => {
  const ensemble = await installChart(
    'restart-down',
    '--set=updateStrategy.type=OnDelete',
    '--set=observers.replicaCount=1',
  );
  const { namespace } = ensemble;
  await ensemble.waitUntilHealthy();
  await namespace.kubectl('wait', '--for=condition=Ready', 'pod/zk-observer-100', '--timeout=200s');
  const writer = await useWriter(ensemble);

  await namespace.kubectl('set', 'env', 'statefulset/zk', 'ZK_TICK_TIME=soon');
  const stuck = await namespace.tryRun('kubectl', 'zk', 'restart', '--outdated', '--timeout', '30s');
  expect(stuck).toMatchObject({ exitCode: 69, stderr: expect.stringContaining('gave up') });
  const broken = (await ensemble.pods()).filter(({ isReady }) => !isReady).map(({ name }) => name);
  expect(broken).toHaveLength(1);

  await namespace.kubectl('set', 'env', 'statefulset/zk', 'ZK_TICK_TIME-');
  const interrupted = await namespace.tryRun('timeout', '--signal=INT', '8', 'kubectl', 'zk', 'restart');
  expect(interrupted.stdout).toMatch(new RegExp(`^restarting ${broken[0]} \\(already down`, 'm'));
  await ensemble.waitUntilHealthy();
  const order = await restart(namespace);
  expect([order.length, order[0]]).toEqual([4, 'zk-observer-100']);
  await writer.verifyNoWriteLost();
});

it('`kubectl zk restart` works on an ensemble that has only one member', async () => {
  const ensemble = await installChart('restart-single', '--set=replicaCount=1');
  await ensemble.waitUntilHealthy(1);
  const writer = await useWriter(ensemble);
  expect(await restart(ensemble.namespace)).toEqual(['zk-0']);
  expect(await ensemble.pods()).toMatchObject([{ isReady: true }]);
  await writer.verifyNoWriteLost();
});
