import { join } from 'node:path';
import { expect, it } from 'vitest';
import { issueCertificate } from '../../../support/cluster/certificates.ts';
import { readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { collectWrites, expectRestoredState, restore, takeBackup } from '../../../support/cluster/restore.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';
import { Ensemble, UNMANAGED_FLAGS } from '../../../support/cluster-ensemble/ensemble.ts';

/** The directory with the files of the previous zk-entrypoint version. scripts/lib/cluster/suite.sh prepares it. */
const PREVIOUS_FILES = process.env['ZK_ENTRYPOINT_TEST_PREVIOUS'] ?? 'ZK_ENTRYPOINT_TEST_PREVIOUS is not set';

async function installChart(prefix: string, ...flags: readonly string[]): Promise<Ensemble> {
  const namespace = await useNamespace(prefix);
  await namespace.helm('install', 'zk', 'chart', ...UNMANAGED_FLAGS, '--set=fullnameOverride=zk', ...flags);
  return new Ensemble(namespace, { service: 'zk' });
}

it('`kubectl zk restore` restores both voters and observers, and its --without flag skips a member whose pod cannot be scheduled', async () => {
  const ensemble = await installChart(
    'restore-observer',
    '--set=observers.replicaCount=1',
    '--set=updateStrategy.type=OnDelete',
  );
  const { namespace } = ensemble;
  const observers = new Ensemble(namespace, { name: 'zk-observer' });
  await ensemble.waitUntilHealthy();
  await observers.waitUntilReady(1);
  const writer = await useWriter(ensemble);
  const backup = await takeBackup(ensemble, writer);
  const moveToNodes = async (nodeSelector: object | null) => {
    const patch = JSON.stringify({ spec: { template: { spec: { nodeSelector } } } });
    await namespace.kubectl('patch', 'statefulset/zk', `--patch=${patch}`);
    await namespace.kubectl('delete', 'pod', 'zk-2');
  };

  await moveToNodes({ 'no-such': 'node' });
  expect(await restore(namespace, 'zk.tar', '--without', 'zk-2')).toContain(
    'Members:   zk-0, zk-1, zk-observer-100',
  );
  const paths = [backup.kept[0]?.path, backup.undone[0]?.path];
  const listing = await namespace.exec('zk-observer-100', 'zkCli.sh', 'ls', '/');
  expect(paths.map((path) => new RegExp(`\\b${path?.slice(1)}\\b`).test(listing))).toEqual([true, false]);

  await moveToNodes(null);
  await ensemble.waitUntilHealthy();
  await expectRestoredState(writer, backup);
});

it('restoring a backup that was taken before `helm upgrade` scaled the ensemble from three to five members leaves it with five members', async () => {
  const ensemble = await installChart('restore-helm', '--set=podAntiAffinityPreset=soft');
  const { namespace } = ensemble;
  await ensemble.waitUntilHealthy();
  const writer = await useWriter(ensemble);
  const backup = await takeBackup(ensemble, writer);
  await namespace.helm('upgrade', 'zk', 'chart', '--reuse-values', '--set=replicaCount=5');
  await ensemble.waitUntilHealthy(5);
  await restore(namespace, 'zk.tar');
  await ensemble.waitUntilHealthy(5);
  await expectRestoredState(writer, backup);
});

it('a single-member ensemble can be restored to a point in time, and `kubectl zk restore --undo` reverts that restore', async () => {
  const ensemble = await installChart('restore-single', '--set=replicaCount=1');
  const { namespace } = ensemble;
  await ensemble.waitUntilHealthy(1);
  const writer = await useWriter(ensemble);
  const kept = await collectWrites(writer);
  const at = new Date().toISOString();
  const undone = await collectWrites(writer);
  await namespace.shell(`kubectl zk backup --since ${at} > zk.tar`);
  await restore(namespace, 'zk.tar', '--at', at);
  await expectRestoredState(writer, { kept, undone });
  const sinceRestore = await collectWrites(writer);
  await restore(namespace, '--undo');
  await expectRestoredState(writer, { kept: [...kept, ...undone], undone: sinceRestore });
});

it('`kubectl zk restore` works on an ensemble that uses TLS, SASL and signed status responses between members', async () => {
  const namespace = await useNamespace('restore-secure');
  const tls = issueCertificate(namespace);
  await namespace.shell(readDocumentedCommands('docs/security.md', 'Certificates of your own'));
  await namespace.shell(readDocumentedCommands('docs/authentication.md', 'SASL authentication'));
  await namespace.shell(
    'openssl rand -hex 32 >peer-key; kubectl create secret generic zk-peer-key --from-file=peer-key',
  );
  const [name = '', password = ''] = (await namespace.shell('cat users')).split(':');
  const ensemble = await Ensemble.install(namespace, {
    components: ['tls-from-secret', 'auth', 'peer-key'],
  });
  const writer = await useWriter(ensemble, { port: 2182, tls, user: { name, password } });
  const backup = await takeBackup(ensemble, writer);
  await restore(namespace, 'zk.tar');
  await expectRestoredState(writer, backup);
});

it.each([3, 5])(
  'the previous version of the kubectl-zk plugin can back up and restore an ensemble that runs the current image (members: %d)',
  async (size) => {
    const namespace = await useNamespace('restore-old-plugin');
    const ensemble = await Ensemble.install(namespace, { components: ['fewer-nodes'] });
    const writer = await useWriter(ensemble);
    const plugin = `node ${join(PREVIOUS_FILES, 'dist/kubectl-zk.cjs')}`;
    await namespace.kubectl('scale', 'statefulset/zk', `--replicas=${size}`);
    await ensemble.waitUntilHealthy(size);
    const kept = await collectWrites(writer);
    await namespace.shell(`${plugin} backup > zk.tar`);
    const undone = await collectWrites(writer);
    await namespace.shell(`${plugin} restore zk.tar`);
    await ensemble.waitUntilHealthy(size);
    await eventually(async () =>
      expect((await ensemble.status()).members.map(({ mode }) => mode)).not.toContain('observer'),
    );
    await expectRestoredState(writer, { kept, undone });
    await namespace.kubectl('delete', 'pod', 'zk-1');
    await ensemble.waitUntilHealthy(size);
    await expectRestoredState(writer, { kept, undone });
  },
);
