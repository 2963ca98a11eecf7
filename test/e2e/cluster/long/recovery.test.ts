import { expect, it } from 'vitest';
import { readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { collectWrites, expectRestoredState } from '../../../support/cluster/restore.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';
import { Ensemble } from '../../../support/cluster-ensemble/ensemble.ts';

it('a time before a rolling restart under load can be restored, and `kubectl zk recover` works after scaling', async () => {
  const namespace = await useNamespace('recovery');
  // Without the extension, a member that is far behind always gets a snapshot, which leaves a gap in its logs.
  const settings = { ZK_EXTENSION: 'false' };
  const ensemble = await Ensemble.install(namespace, { components: ['fewer-nodes'], settings });
  const writer = await useWriter(ensemble);
  const since = new Date().toISOString();
  const kept = await collectWrites(writer);
  const at = new Date().toISOString();
  const undone = await collectWrites(writer);

  // Each member misses more transactions than the leader keeps in memory (commitLogCount), so it gets a snapshot.
  for (const [pod, other] of [
    ['zk-2', 'zk-0'],
    ['zk-1', 'zk-2'],
    ['zk-0', 'zk-1'],
  ] as const) {
    await eventually(() => namespace.kubectl('zk', 'hold', pod));
    await eventually(async () =>
      expect(await namespace.exec(pod, 'zk-entrypoint', 'live')).toMatch(/held|hold/),
    );
    await namespace.shell(
      `seq 600 | sed 's|.*|create /${pod}-&|' | kubectl exec -i ${other} -- zkCli.sh >/dev/null 2>&1`,
    );
    await namespace.kubectl('zk', 'release', pod);
    await ensemble.waitUntilHealthy();
  }
  const commands = readDocumentedCommands('docs/recovery.md', 'Point-in-time restore');
  const output = await namespace.shell(
    `exec 2>&1\n${commands.replace(/--since \S+/, `--since ${since}`).replace(/--at \S+/, `--at ${at}`)}`,
  );
  expect(output).toMatch(/ends before a gap.*Restore complete/s);
  await expectRestoredState(writer, { kept, undone });

  await namespace.kubectl('zk', 'scale', '4');
  await ensemble.waitUntilHealthy(4);
  const beforeLoss = await collectWrites(writer);
  // Reading from every member proves that the survivor has these writes.
  await expectRestoredState(writer, { kept: beforeLoss, undone });
  const lost = ['zk-0', 'zk-1', 'zk-2'];
  await namespace.kubectl('delete', 'pvc', ...lost.map((pod) => `data-${pod}`), '--wait=false');
  await namespace.kubectl('delete', 'pod', ...lost, '--grace-period=1');
  await eventually(() =>
    namespace.shell(readDocumentedCommands('docs/recovery.md', 'Recover from quorum loss')),
  );
  await eventually(async () => {
    const lines = (await namespace.tryRun('kubectl', 'zk', 'status')).stdout.trimEnd().split('\n');
    expect(lines.at(-1)).toMatch(/^ *kubectl zk recover --dry-run/);
    expect(lines.length, lines.join('\n')).toBeLessThanOrEqual(24);
  });
  await namespace.kubectl('zk', 'recover');
  await ensemble.waitUntilHealthy(4);
  await expectRestoredState(writer, { kept: [...kept, ...beforeLoss], undone });
});
