import { expect, it } from 'vitest';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { HELM_VERSIONS, ManagedRelease, useHelm } from '../../../support/cluster/managed-release.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';

it.each(HELM_VERSIONS)(
  'with whenScaled: Delete, a rollback with Helm %d deletes PVCs only if the remaining voters have all writes',
  async (version) => {
    const namespace = await useNamespace('managed-rollback');
    useHelm(namespace, version);
    const release = await ManagedRelease.installIn(
      namespace,
      1,
      '--set-json=persistentVolumeClaimRetentionPolicy={"enabled":true,"whenScaled":"Delete"}',
    );
    const listClaims = () => namespace.kubectl('get', 'pvc', '--output=jsonpath={.items[*].metadata.name}');
    await release.upgrade('--set=replicaCount=3');
    const writer = await useWriter(release);
    await release.hold('zk-0');
    await writer.waitForWrites();
    // The settings of zk-0 still list only one member.
    expect((await release.status('zk-0')).quorum).toMatchObject({ voters: 3 });

    const { stderr } = await namespace.tryRun('helm', 'rollback', 'zk', '1');
    expect(await listClaims()).toBe('data-zk-0 data-zk-1 data-zk-2');
    expect(stderr).toMatch(/bring zk-0 back first.*whenScaled: Delete/s);
    expect(await release.describe()).toContain('whenScaled: Delete');

    // While the member is down, the rollback can be canceled, and one that keeps all voters passes.
    await namespace.shell(/kubectl delete secret .* -n [\w-]+/.exec(stderr)?.[0] ?? 'false');
    await release.upgrade();
    await release.rollBack(2);
    expect(await release.helmStatus()).toBe('deployed');
    expect(await release.describe()).not.toContain('whenScaled: Delete');

    await namespace.kubectl('zk', 'release', 'zk-0');
    await release.waitUntilHealthy();
    await release.rollBack(1);
    await release.waitUntilComplete(1);
    await eventually(async () => expect(await listClaims()).toBe('data-zk-0'));
    await writer.verifyNoWriteLost();
  },
);
