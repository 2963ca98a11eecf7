/** What `lookup` finds and what the API server fills in must not keep Helm from rolling back. These tests need no running pod. */
import { describe, expect, it } from 'vitest';
import { useNamespace } from '../../../support/cluster/fixtures.ts';
import { HELM_VERSIONS, useHelm } from '../../../support/cluster/managed-release.ts';
import { REPOSITORY } from '../../../support/cluster-ensemble/cluster.ts';
import { isLongTestRun } from '../../../support/long.ts';

const EARLIER_COMMIT = 'ca9f6d28';
const VALUES =
  '--set=fullnameOverride=zk,backup.enabled=true,managedUpgrades.enabled=true,extraEnvVarsCM=mine,nodeSelector.no=node';

/** A step is `uninstall`, a revision to roll back to, or a chart to install or upgrade to, with further flags. */
const HISTORIES: readonly (readonly (string | number)[])[] = [
  ['chart', 'chart', 'chart', 1],
  ['earlier', 'chart', 'chart', 1],
  ['earlier', 'earlier', 'chart', 2],
  ['earlier', 'uninstall', 'earlier', 'chart', 1],
  ['chart', 'uninstall', 'chart', 'chart', 1],
  ['chart --set=global.storageClass=local', 'chart', 1],
  ['chart --set=global.storageClass=-', 'chart', 1],
  ['chart', 'chart --set=global.storageClass=other', 1],
];

const ACCOUNT_VALUES = [
  'serviceAccount.create=true',
  'rbac.create=true',
  'markDeadPods=true',
  'serviceAccount.name=zk',
];

describe.each(HELM_VERSIONS)('with Helm %i', (version) => {
  it.for(ACCOUNT_VALUES.slice(0, isLongTestRun ? undefined : 1))(
    'the members give up the account of %s after a rollback',
    async (value) => {
      const namespace = await useNamespace('rollback');
      useHelm(namespace, version);
      const readAccount = () =>
        namespace.kubectl(
          'get',
          'statefulset/zk',
          '--output=jsonpath={.spec.template.spec.serviceAccountName}',
        );
      await namespace.helm(
        'install',
        '--no-hooks',
        'zk',
        'chart',
        '--set=fullnameOverride=zk,nodeSelector.no=node,managedUpgrades.enabled=false',
      );
      await namespace.helm('upgrade', '--no-hooks', 'zk', 'chart', '--reuse-values', `--set=${value}`);
      expect(await readAccount()).toBe('zk');
      await namespace.helm('rollback', 'zk', '1');
      expect(await readAccount()).toBe('');
    },
  );

  it.for(
    HISTORIES.slice(0, isLongTestRun ? undefined : 2).map((steps) => ({ steps, title: steps.join(', ') })),
  )('every step succeeds: $title', async ({ steps }) => {
    const namespace = await useNamespace('rollback');
    useHelm(namespace, version);
    await namespace.shell(
      `git -c safe.directory='*' -C '${REPOSITORY}' archive --prefix=earlier/ ${EARLIER_COMMIT}:chart | tar -x`,
    );
    const readClass = () =>
      namespace.kubectl('get', 'pvc/zk-backup', '--output=jsonpath={.spec.storageClassName}');
    const classes = new Set<string>();
    for (const [index, step] of steps.entries()) {
      // These change what the other lookups find.
      const setting = `--set=maxClientCnxns=${100 + index},persistence.storageClass=local`;
      const pullSecrets = JSON.stringify({ imagePullSecrets: [{ name: `pull-${index}` }] });
      await namespace.kubectl('patch', 'serviceaccount/default', '--patch', pullSecrets);
      if (typeof step === 'number') await namespace.helm('rollback', 'zk', String(step), '--no-hooks');
      else if (step === 'uninstall') await namespace.helm('uninstall', 'zk');
      else
        await namespace.helm('upgrade', '--install', '--no-hooks', 'zk', VALUES, setting, ...step.split(' '));
      classes.add(await readClass());
    }
    expect(classes.size).toBe(1);
  });
});
