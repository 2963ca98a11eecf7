/** Replaces a dependency that has the shape of Bitnami's chart with this chart, in a running parent release. */
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { eventually, IMAGE } from '../../../support/cluster-ensemble/cluster.ts';
import { Ensemble } from '../../../support/cluster-ensemble/ensemble.ts';
import { measureGaps } from '../../../support/cluster-ensemble/gaps.ts';
import type { Writer } from '../../../support/cluster-ensemble/writer.ts';
import { fetchToolOrSkip } from '../../../support/helm.ts';
import { isLongTestRun } from '../../../support/long.ts';
import {
  createParentChart,
  PREVIOUS_DEPENDENCY_PATH,
  readSwitchValues,
} from '../../../support/parent-chart.ts';

const NAMES = { name: 'shop-zookeeper', service: 'shop-zookeeper' };
const NEW_VALUES = { image: IMAGE, resources: { requests: { cpu: '100m' } } };

async function reportGaps(title: string, writer: Writer, action: () => Promise<void>): Promise<void> {
  const startMs = Date.now();
  await action();
  await writer.waitForWrites();
  const { quorumMs, clientMs } = measureGaps(writer.writes, startMs, Date.now());
  process.stdout.write(`${title}: no write for ${quorumMs} ms, and none of one client for ${clientMs} ms\n`);
}

it.each([
  { members: 1, tool: 'helm' as const },
  ...(isLongTestRun ? (['helm', 'helm3'] as const).map((tool) => ({ members: 3, tool })) : []),
])('the switch keeps the data and the PVCs of $members members, with $tool', async ({ members, tool }) => {
  const namespace = await useNamespace('switch', { podSecurity: 'baseline' });
  const helm = (...args: readonly string[]) => namespace.tryRun(fetchToolOrSkip(tool), ...args);
  const given = members === 1 ? {} : { replicaCount: members };
  const before = createParentChart({ zookeeper: given }, PREVIOUS_DEPENDENCY_PATH);
  expect(await helm('install', 'shop', before)).toMatchObject({ exitCode: 0 });
  const ensemble = new Ensemble(namespace, NAMES);
  await ensemble.waitUntilReady(members);
  // These pods are Ready before they have joined.
  const srvr = 'exec 3<>/dev/tcp/127.0.0.1/2181; echo srvr >&3; grep Mode: <&3';
  for (const { name } of await ensemble.pods())
    await eventually(() => namespace.exec(name, 'bash', '-c', srvr));
  const writer = await useWriter(ensemble, { measureQuorum: true });
  const listKept = () =>
    namespace.kubectl('get', 'pvc,service', '--output=jsonpath={.items[*].metadata.uid}');
  const kept = await listKept();

  const after = createParentChart({ zookeeper: { ...given, ...NEW_VALUES } });
  const refusal = await helm('upgrade', 'shop', after);
  expect(refusal.stderr).toContain("comes from Bitnami's chart");
  expect(JSON.parse((await helm('history', 'shop', '--output=json')).stdout)).toHaveLength(1);

  namespace.writeFile('switch.yaml', stringify(readSwitchValues(refusal.stderr)));
  const upgrade = (...flags: readonly string[]) =>
    helm('upgrade', 'shop', after, '--values=switch.yaml', ...flags);
  const readPodUid = async () =>
    await namespace.kubectl('get', 'pod', 'shop-zookeeper-0', '--output=jsonpath={.metadata.uid}');
  const podUid = await readPodUid();
  const missingImage = [
    '--set=zookeeper.image.tag=missing,zookeeper.image.pullPolicy=Never',
    '--timeout=10s',
  ];
  expect((await upgrade(...missingImage)).stderr).toContain('pre-upgrade');
  expect(await readPodUid()).toBe(podUid);
  await reportGaps(`switch of ${members} with ${tool}`, writer, async () => {
    // In one run, the first pod to be replaced has lost its data.
    const emptyPod = tool === 'helm3' ? 'shop-zookeeper-2' : undefined;
    if (emptyPod) await namespace.exec(emptyPod, 'rm', '-r', '/bitnami/zookeeper/data/version-2');
    expect(await upgrade()).toMatchObject({ exitCode: 0 });
    if (emptyPod) {
      await eventually(async () =>
        expect(await namespace.kubectl('logs', emptyPod)).toContain('membership: static'),
      );
      expect(await upgrade('--set=zookeeper.membership=static')).toMatchObject({ exitCode: 0 });
    }
    await ensemble.waitUntilHealthy(members);
  });
  expect(await listKept()).toBe(kept);
  expect((await upgrade('--set=zookeeper.persistence.size=9Gi')).stderr).toContain('--cascade=orphan');

  if (members === 1)
    await reportGaps('growth to 3', writer, async () => {
      expect(await upgrade('--set=zookeeper.replicaCount=3')).toMatchObject({ exitCode: 0 });
      await ensemble.waitUntilHealthy();
    });
  else if (tool === 'helm') {
    expect(await helm('rollback', 'shop', '1')).toMatchObject({ exitCode: 0 });
    await ensemble.waitUntilReady();
  } else {
    const managed = [
      '--timeout=7m',
      '--set=zookeeper.managedUpgrades.enabled=true,zookeeper.minReadySeconds=0',
    ];
    expect(await upgrade(...managed)).toMatchObject({ exitCode: 0 });
    const scaleDown = () => upgrade(...managed, '--set=zookeeper.replicaCount=1');
    const [, advice = 'false'] =
      (await scaleDown()).stderr.match(/static server list.*First run: (.*)/) ?? [];
    await namespace.shell(advice);
    expect(await scaleDown()).toMatchObject({ exitCode: 0 });
    await ensemble.waitUntilHealthy(1);
  }
  await writer.verifyNoWriteLost();
});

if (isLongTestRun)
  it('a single server grows to three if the chart is rendered without cluster access', async () => {
    const namespace = await useNamespace('grow', { podSecurity: 'baseline' });
    const apply = (chart: string) =>
      namespace.shell(`helm template shop ${chart} --no-hooks | kubectl apply -f -`);
    await apply(createParentChart({}, PREVIOUS_DEPENDENCY_PATH));
    const ensemble = new Ensemble(namespace, NAMES);
    await ensemble.waitUntilReady(1);
    const writer = await useWriter(ensemble, { measureQuorum: true });
    const zookeeper = {
      ...NEW_VALUES,
      managedUpgrades: { enabled: false },
      persistence: { size: '8Gi' },
      podSecurityContext: { runAsUser: 1001, fsGroup: 1001 },
    };
    await reportGaps('switch from 1 to 3', writer, async () => {
      await apply(createParentChart({ zookeeper }));
      await eventually(async () =>
        expect(await namespace.kubectl('logs', 'shop-zookeeper-1')).toContain('by deleting its pod'),
      );
      await namespace.kubectl('delete', 'pod', 'shop-zookeeper-0');
      await ensemble.waitUntilHealthy();
    });
    expect(await namespace.kubectl('logs', 'shop-zookeeper-0')).toContain('starts as the only voter');
    await writer.verifyNoWriteLost();
  });
