/** The chart's defaults, on a cluster that enforces NetworkPolicies. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { syncLikeArgoCd } from '../../../support/cluster/argo-cd.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { ManagedRelease, SMALL_FLAGS } from '../../../support/cluster/managed-release.ts';
import { enforcesPolicies, listOpenPorts } from '../../../support/cluster/open-ports.ts';
import { eventually, IMAGE } from '../../../support/cluster-ensemble/cluster.ts';
import type { Namespace } from '../../../support/cluster-ensemble/namespace.ts';
import { createWriterPod } from '../../../support/cluster-ensemble/writer-pod.ts';

const PREVIOUS_CHART = join(process.env['ZK_ENTRYPOINT_TEST_PREVIOUS'] ?? '', 'chart');

/** Returns a function that lists the leader's ports which another namespace reaches. */
async function watchFromOutside(release: ManagedRelease) {
  const outside = await useNamespace('outside');
  await createWriterPod(outside);
  return async () => listOpenPorts(outside, (await release.leader()).address);
}

/** Upgrades without --reuse-values, and returns what Helm prints. */
async function forgetValues(namespace: Namespace, ...flags: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await namespace.tryRun(
    'helm',
    'upgrade',
    'zk',
    'chart',
    ...SMALL_FLAGS,
    ...flags,
  );
  expect(exitCode).toBe(1);
  return stdout + stderr;
}

describe.skipIf(!enforcesPolicies)('with the default values', () => {
  it('a second attempt to install is closed and has a password, and grows from 1 to 3 to 5 although pods are late', async () => {
    const namespace = await useNamespace('second-attempt');
    const typo = [...SMALL_FLAGS, '--set-string=image.tag=typo,image.pullPolicy=Never'];
    await expect(namespace.helm('install', 'zk', 'chart', '--timeout=15s', ...typo)).rejects.toThrow(
      'pre-install',
    );
    await expect(namespace.kubectl('zk', 'status')).rejects.toThrow(/Job zk-prepare:.*Correct image\.tag/s);
    await namespace.helm('uninstall', 'zk');
    // This attempt leaves a PVC behind, and pods that are still being deleted.
    await namespace.helm('install', 'zk', 'chart', '--no-hooks', '--set=replicaCount=1', ...typo);
    await eventually(() => namespace.kubectl('get', 'pvc/data-zk-0', 'pod/zk-0'));
    await namespace.helm('uninstall', 'zk');

    const release = await ManagedRelease.installIn(namespace, 1);
    const writer = await useWriter(release);
    const readOpenPorts = await watchFromOutside(release);
    expect(await readOpenPorts()).toEqual([8090]);
    expect(await namespace.exec('zk-0', 'printenv', 'ZK_QUORUM_PASSWORD')).toMatch(/^\w{32}$/);

    for (const voters of [3, 5]) {
      // The lower of the two new pods stays Pending until the other has joined.
      const late = `zk-${voters - 2}`;
      const spec = {
        storageClassName: 'none',
        accessModes: ['ReadWriteOnce'],
        resources: { requests: { storage: '1Gi' } },
      };
      await namespace.apply({
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        metadata: { name: `data-${late}` },
        spec,
      });
      const scaling = release.tryUpgrade(`--set=replicaCount=${voters}`, '--timeout=15m');
      await eventually(async () => expect((await release.status()).membership?.voters).toContain(voters));
      await namespace.kubectl('delete', `pvc/data-${late}`, `pod/${late}`);
      const { isDone, output } = await scaling;
      expect(isDone, output).toBe(true);
      await release.expectComplete(voters);
    }
    expect(await readOpenPorts()).toEqual([8090]);
    await writer.verifyNoWriteLost();
  });

  it('no upgrade forgets a limit or goes on without the password, and the printed repairs work', async () => {
    const limited = '--set=networkPolicy.allowExternal=false';
    const release = await ManagedRelease.create('forgotten', 3, limited);
    const { namespace } = release;
    await createWriterPod(namespace);
    await namespace.kubectl('label', 'pod/writer', 'zk-client=true');
    const writer = await useWriter(release);
    const uids = await release.uids();

    const value = '(networkPolicy.allowExternal)';
    expect(await forgetValues(namespace)).toContain(value);
    expect(await release.describe()).toContain(value);
    await expect(
      syncLikeArgoCd(namespace, await namespace.helm('template', 'zk', 'chart', ...SMALL_FLAGS)),
    ).rejects.toThrow(value);
    await namespace.kubectl('delete', 'statefulset/zk', '--cascade=orphan');
    expect(await forgetValues(namespace, '--set=persistence.size=40Gi')).toContain(value);
    expect(await release.describe()).toContain(value);
    await release.upgrade('--set=persistence.size=40Gi');
    expect(await forgetValues(namespace, '--set=fullnameOverride=other')).toContain('fullnameOverride=zk.');
    expect(await release.describe()).toContain('fullnameOverride=zk.');
    expect(await release.uids()).toEqual(uids);

    const findRepair = (text: string) => /password=\$\(.*"\$password"/.exec(text)?.[0] ?? `false '${text}'`;
    await namespace.kubectl('delete', 'secret/zk-quorum-password');
    expect((await release.tryUpgrade('--set=logLevel=WARN')).isDone).toBe(false);
    await namespace.shell(findRepair(await release.describe()));

    await namespace.kubectl('delete', 'secret/zk-quorum-password', 'job/zk-prepare', 'job/other-prepare');
    const follower = await release.follower();
    await namespace.kubectl('delete', 'pod', follower);
    const status = await eventually(async () => {
      const text = await release.describe();
      expect(text).toContain('Secret zk-quorum-password: it is missing');
      return text;
    });
    await namespace.shell(findRepair(status));
    await namespace.kubectl('delete', 'pod', follower);
    await release.waitUntilHealthy();
    await writer.verifyNoWriteLost();
  });

  it.each([
    { title: 'closed', flags: [], choice: [], before: [8090], after: [8090] },
    // That chart keeps the port open if it finds a PVC, or has no cluster.
    {
      title: 'open',
      flags: ['--set=networkPolicy.allowExternal=true'],
      choice: ['--set=networkPolicy.allowExternal=namespace'],
      before: [2181, 8090],
      after: [8090],
    },
  ])(
    'a $title release of the previous chart upgrades and rolls back',
    async ({ flags, choice, before, after }) => {
      const namespace = await useNamespace('previous-defaults');
      const previous = [PREVIOUS_CHART, ...SMALL_FLAGS, '--set-string=image.tag=previous'];
      await namespace.helm('install', 'zk', ...previous, ...flags);
      await namespace.helm('upgrade', 'zk', ...previous);
      const release = new ManagedRelease(namespace);
      await release.waitUntilHealthy();
      const writer = await useWriter(release);
      const readOpenPorts = await watchFromOutside(release);
      expect(await readOpenPorts()).toEqual(before);

      if (choice.length > 0)
        expect(await forgetValues(namespace, '--reuse-values')).toMatch(
          /allowExternal=true.*allowExternal=namespace/s,
        );
      await namespace.helm('upgrade', 'zk', 'chart', '--timeout=10m', ...SMALL_FLAGS, ...choice);
      await release.expectComplete();
      expect((await release.pods()).map(({ image }) => image.split(':').at(-1))).toEqual(
        Array(3).fill(IMAGE.tag),
      );
      expect(await readOpenPorts()).toEqual(after);

      await release.rollBack(2);
      await release.waitUntilHealthy();
      expect((await release.pods()).map(({ image }) => image.split(':').at(-1))).toEqual(
        Array(3).fill('previous'),
      );
      expect(await readOpenPorts()).toEqual(before);
      await writer.verifyNoWriteLost();
    },
  );
});
