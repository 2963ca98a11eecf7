import { expect, it } from 'vitest';
import { syncLikeArgoCd } from '../../../support/cluster/argo-cd.ts';
import { grantCaPermissions, replaceCa } from '../../../support/cluster/ca-plugin.ts';
import { useNamespace } from '../../../support/cluster/fixtures.ts';
import { startLedger, verifyLedger } from '../../../support/cluster/ledger.ts';
import { installProduction } from '../../../support/cluster/production.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';

it("no rollback or sync skips a stage of the clients' CA or drops TLS, and status names the stage", {
  timeout: 1_800_000,
}, async () => {
  const namespace = await useNamespace('skipped-stage');
  const release = await installProduction(namespace, '--set=tls.certManager.clients={app}');
  await startLedger(namespace);
  await grantCaPermissions(namespace);
  await release.upgrade(`--set=${(await replaceCa(namespace, 'clients')).next}`);
  const { next: trust } = await replaceCa(namespace, 'clients');
  await expect(namespace.helm('rollback', 'zk', '1')).rejects.toThrow('has no 1 version');
  await release.upgrade(`--set=${trust}`);
  expect(await release.describe()).toContain('clientsCa by generation 2 is at the stage trust');

  const uids = await release.uids();
  namespace.writeFile('values.yaml', await namespace.helm('get', 'values', 'zk', '--output=yaml'));
  const render = (...flags: readonly string[]) =>
    namespace.helm(
      'template',
      'zk',
      'chart',
      '--values=values.yaml',
      '--set=managedUpgrades.check=false',
      ...flags,
    );
  await expect(
    namespace.helm('upgrade', 'zk', 'chart', '--reuse-values', '--set=tls.client.auth=none'),
  ).rejects.toThrow('allowSecurityDowngrade');
  await expect(syncLikeArgoCd(namespace, await render('--set=tls.client.auth=none'))).rejects.toThrow(
    'allowSecurityDowngrade',
  );

  const skipped = await render('--set=tls.certManager.clientsCa.stage=done');
  await expect(syncLikeArgoCd(namespace, skipped)).rejects.toThrow('skips a stage');
  await syncLikeArgoCd(namespace, skipped, { isTerminated: true, runsHooks: false });
  await eventually(async () =>
    expect(await release.describe()).toMatch(
      /last attempt failed.*skips a stage.*Upgrade with \S+stage=trust/s,
    ),
  );
  await syncLikeArgoCd(namespace, await render());
  await release.expectComplete();
  expect(await release.uids()).toEqual(uids);
  await verifyLedger(namespace);
});
