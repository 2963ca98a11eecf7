import { expect, it, onTestFinished } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { useWriter } from '../../../../support/cluster/fixtures.ts';
import { ManagedRelease } from '../../../../support/cluster/managed-release.ts';

const UPGRADE = '--set=replicaCount=3,logLevel=WARN';

/** Returns a hook for each point between the steps of an upgrade. The API server rejects it, so Helm stops there. */
async function createStops({ namespace }: ManagedRelease) {
  const { hooks } = JSON.parse(
    await namespace.helm(
      'upgrade',
      'zk',
      'chart',
      '--reuse-values',
      UPGRADE,
      '--dry-run=server',
      '--output=json',
    ),
  );
  const steps = (hooks as { kind: string; events: string[]; manifest: string }[]).flatMap(
    ({ kind, events, manifest }) => {
      const weight = Number(
        parseAllDocuments(manifest)[0]?.toJS().metadata.annotations['helm.sh/hook-weight'] ?? 0,
      );
      return ['Pod', 'Job'].includes(kind) ? events.map((event) => ({ event, weight })) : [];
    },
  );
  const listWeights = (event: string) =>
    steps.flatMap((step) => (step.event === event ? step.weight : [])).toSorted((a, b) => a - b);
  const points = [
    ...listWeights('pre-upgrade').map((weight) => ['pre-upgrade', weight + 1] as const),
    ...listWeights('post-upgrade').map((weight) => ['post-upgrade', weight - 1] as const),
  ];
  return points.map(([event, weight]) => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'stop', annotations: { 'helm.sh/hook': event, 'helm.sh/hook-weight': String(weight) } },
    data: { 'not a key': '' },
  }));
}

it('an upgrade can stop after each of its steps, a node can then be drained, and the next attempt goes on', async () => {
  const release = await ManagedRelease.create('managed-steps', 4, '--set=podAntiAffinityPreset=hard');
  const { namespace } = release;
  const writer = await useWriter(release);
  const stops = await createStops(release);
  expect(stops).toHaveLength(5);

  for (const stop of stops) {
    expect(await release.tryUpgrade(UPGRADE, `--set-json=extraDeploy=${JSON.stringify([stop])}`)).toEqual({
      isDone: false,
      output: expect.stringContaining('not a key'),
    });
    const isApplied = stop.metadata.annotations['helm.sh/hook'] === 'post-upgrade';
    if (!isApplied) await release.expectComplete(4);

    const node = (await release.pods())[1]?.node ?? '';
    onTestFinished(async () => void (await namespace.kubectl('uncordon', node)));
    await namespace.kubectl(
      'drain',
      node,
      '--delete-emptydir-data',
      '--pod-selector=app.kubernetes.io/instance=zk',
      '--force',
    );
    await writer.waitForWrites();
    await namespace.kubectl('uncordon', node);
    if (!isApplied) await release.waitUntilHealthy(4);
  }
  await release.upgrade(UPGRADE);
  await release.expectComplete();
  expect(await namespace.exec('zk-0', 'printenv', 'ZK_LOG_LEVEL')).toBe('WARN');
  await writer.verifyNoWriteLost();
});
