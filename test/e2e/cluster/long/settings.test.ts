import { expect, it } from 'vitest';
import { readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';
import { Ensemble, UNMANAGED_FLAGS } from '../../../support/cluster-ensemble/ensemble.ts';
import type { Writer } from '../../../support/cluster-ensemble/writer.ts';

const BAD_SETTINGS = { ZK_EXTRA_CONFIG: 'snapCount=many' };

async function waitForRefusal({ namespace }: Ensemble, pod: string): Promise<void> {
  await eventually(async () => expect(await namespace.kubectl('logs', pod)).toContain('error ZK-CONFIG-001'));
}

/** Waits until the rollout is stuck. Then crashes the JVM of the first pod, and deletes that pod. It must serve again each time. */
async function expectOldPodToRecover(ensemble: Ensemble, writer: Writer): Promise<void> {
  const { namespace, name } = ensemble;
  const waitForFirstPod = async (restarts: number) => {
    await eventually(async () =>
      expect((await ensemble.pods())[0]).toMatchObject({ name: `${name}-0`, isReady: true, restarts }),
    );
    await writer.waitForWrites();
  };
  await waitForRefusal(ensemble, `${name}-2`);
  const pid = (await namespace.exec(`${name}-0`, 'ps', '-o', 'pid=', '-C', 'java')).trim();
  // The container can exit before kubectl has read the exit code.
  await namespace.tryRun('kubectl', 'exec', `${name}-0`, '--', 'bash', '-c', `kill -9 ${pid}`);
  await waitForFirstPod(1);
  await namespace.kubectl('delete', 'pod', `${name}-0`);
  await waitForFirstPod(0);
}

it('with Helm, the upgrade check keeps a bad setting from every pod, and without the check it reaches only the updated pod', async () => {
  const namespace = await useNamespace('settings-helm');
  const overrides = ['--from-literal=ZK_STRICT=true', '--from-literal=ZK_MAX_CLIENT_CNXNS=70'];
  await namespace.kubectl('create', 'configmap', 'more', ...overrides);
  await namespace.helm(
    'install',
    'zk',
    'chart',
    ...UNMANAGED_FLAGS,
    '--set=fullnameOverride=zk,upgradeCheck.enabled=true,extraEnvVarsCM=more,maxClientCnxns=50',
  );
  const ensemble = new Ensemble(namespace, { service: 'zk' });
  await ensemble.waitUntilHealthy();
  expect(await namespace.exec('zk-0', 'printenv', 'ZK_MAX_CLIENT_CNXNS')).toBe('70');
  const writer = await useWriter(ensemble);
  const pods = await ensemble.pods();

  const commands = readDocumentedCommands('docs/operations.md', 'Check new settings before a rollout');
  const [badUpgrade = '', showReason = ''] = commands.split('\n');
  await expect(namespace.shell(badUpgrade)).rejects.toThrow('pre-upgrade hooks failed');
  expect(await namespace.shell(showReason)).toMatch(/error ZK-CONFIG-001.*snapCount/);

  const upgrade = ['upgrade', 'zk', 'chart', '--reuse-values'];
  await namespace.shell(readDocumentedCommands('docs/authentication.md', 'SASL authentication'));
  for (const [values, reason] of [
    ['auth.quorum.enabled=true,auth.quorum.existingSecret=zk-auth,auth.quorum.user=zk', 'ZK-LOGIN-003'],
    ['jvmFlags=-XX:+NoSuchFlag', 'NoSuchFlag'],
    ['heapSize=2g,resources.limits.memory=1500Mi', 'error ZK-MEMORY-'],
  ]) {
    await expect(namespace.helm(...upgrade, `--set=${values}`)).rejects.toThrow('pre-upgrade hooks failed');
    expect(await namespace.shell(showReason)).toContain(reason);
  }
  await namespace.helm(
    ...upgrade,
    '--wait',
    '--set=observers.replicaCount=1,observers.resources.limits.memory=768Mi',
  );
  expect(await ensemble.pods()).toEqual(pods);

  const history: { revision: number; status: string }[] = JSON.parse(
    await namespace.helm('history', 'zk', '--output=json'),
  );
  const goodRevision = history.findLast(({ status }) => status === 'deployed')?.revision;
  await namespace.helm(...upgrade, '--no-hooks', '--set=extraConfig=snapCount=many');
  await expectOldPodToRecover(ensemble, writer);
  await namespace.helm('rollback', 'zk', String(goodRevision));
  await ensemble.waitUntilHealthy();
  expect((await ensemble.pods())[1]).toEqual(pods[1]);
  await writer.verifyNoWriteLost();
});

it('with kustomize, a bad setting reaches only the updated pod', async () => {
  const namespace = await useNamespace('settings');
  const apply = 'kubectl apply -k image/kubernetes/overlays/mine';
  const ensemble = new Ensemble(namespace);
  // A new installation has no quorum, so the corrected setting reaches the first two pods only when they are deleted.
  namespace.writeOverlay({ settings: { ZK_EXTRA_CONFIG: 'snapCount=few' } }, 'mine');
  await namespace.shell(apply);
  for (const pod of ['zk-0', 'zk-1', 'zk-2']) await waitForRefusal(ensemble, pod);
  namespace.writeOverlay({}, 'mine');
  await namespace.shell(apply);
  await namespace.kubectl('delete', 'pod', 'zk-1', 'zk-0');
  await ensemble.waitUntilHealthy();
  const writer = await useWriter(ensemble);

  namespace.writeOverlay({ settings: BAD_SETTINGS }, 'mine');
  await namespace.shell(apply);
  await expectOldPodToRecover(ensemble, writer);
  // Kubernetes recreates the last of the old pods from the new revision. Reverting the setting must bring the quorum back.
  await namespace.kubectl('delete', 'pod', 'zk-1');
  await waitForRefusal(ensemble, 'zk-1');

  namespace.writeOverlay({}, 'mine');
  await namespace.shell(`${apply}\nkubectl rollout status statefulset/zk`);
  await ensemble.waitUntilHealthy();
  await writer.verifyNoWriteLost();
});
