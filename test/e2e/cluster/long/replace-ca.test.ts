import { join } from 'node:path';
import { expect, it } from 'vitest';
import { grantCaPermissions, replaceCa } from '../../../support/cluster/ca-plugin.ts';
import { readTlsSecret, renewAllCertificates } from '../../../support/cluster/cert-manager.ts';
import { readDocumentedBlocks } from '../../../support/cluster/documentation.ts';
import { useNamespace } from '../../../support/cluster/fixtures.ts';
import { shakeHands } from '../../../support/cluster/handshake.ts';
import { SERVERS, startLedger, verifyLedger } from '../../../support/cluster/ledger.ts';
import { MANAGED_FLAGS } from '../../../support/cluster/managed-release.ts';
import { installProduction } from '../../../support/cluster/production.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';
import {
  buildNewConnections,
  expectNoFailedConnection,
  listJavaArguments,
  listResults,
  STORE_PASSWORD,
} from '../../../support/new-connections.ts';

it('the plugin replaces each CA although it is interrupted, locks out only the old keys, and restores the new ones', {
  timeout: 3_600_000,
}, async () => {
  const namespace = await useNamespace('replace-ca');
  const release = await installProduction(
    namespace,
    '--set=tls.certManager.clients={app,leaked},backup.enabled=false',
    `--set=tls.certManager.keystores.jks.create=true,tls.certManager.keystores.jks.password=${STORE_PASSWORD}`,
  );
  const leaked = await readTlsSecret(namespace, 'zk-client-leaked');
  const oldMember = await readTlsSecret(namespace, 'zk-quorum-tls');
  await startLedger(namespace);
  // An open connection would survive a mistake in the steps.
  await buildNewConnections(join(namespace.directory, 'program'));
  await namespace.kubectl('cp', 'program', 'ledger:/tmp/program');
  const javaArguments = listJavaArguments('/tmp/program', SERVERS, '/tls');
  await namespace.exec('ledger', 'sh', '-c', 'java "$@" >/tmp/connections 2>&1 &', 'sh', ...javaArguments);

  const expectNewConnections = async () => {
    const read = () => namespace.exec('ledger', 'cat', '/tmp/connections');
    const count = listResults(await read()).length;
    await eventually(async () => expect(listResults(await read()).length).toBeGreaterThan(count + 6));
    expectNoFailedConnection(await read());
  };
  /** Returns the distinct answers of the members. */
  const connect = async (port: number, credentials: object) => {
    const pods = port === 2888 ? [await release.leader()] : await release.pods();
    const answers = pods.map(({ address: host }) => shakeHands(namespace, { host, port, ...credentials }));
    return [...new Set(await Promise.all(answers))].join();
  };
  /** Lets every renewal fall due. */
  const verifyStage = async () => {
    await renewAllCertificates(namespace);
    await expectNewConnections();
    expect(await release.describe()).not.toContain('ZK-TLS-');
    for (const client of [leaked, await readTlsSecret(namespace, 'zk-client-app')])
      expect([await connect(2888, client), await connect(3888, client)]).toEqual(['refused', 'refused']);
  };
  const listNames = () => namespace.kubectl('get', 'secrets,certificates', '--output=name');

  expect((await replaceCa(namespace, 'clients')).output).toContain('needs these permissions');
  await grantCaPermissions(namespace);
  expect(await replaceCa(namespace, 'clients --chart chart --dry-run')).toMatchObject({ exitCode: 0 });
  expect(await replaceCa(namespace, 'clients --chart chart', /at the stage trust/)).toMatchObject({
    exitCode: 130,
  });
  // The writer has connected before its new certificate arrived.
  expect(await replaceCa(namespace, 'clients --chart chart')).toMatchObject({
    exitCode: 1,
    output: expect.stringMatching(/still use the old CA:\n {2}CN=app at ledger\n/),
  });
  await verifyStage();
  expect(await connect(3181, leaked)).toBe('accepted');
  const cross = await readTlsSecret(namespace, 'zk-clients-ca-2-cross');
  expect(await replaceCa(namespace, 'clients --chart chart --lock-out')).toMatchObject({ exitCode: 0 });
  expect(await listNames()).not.toMatch(/zk-clients-ca(-2-cross)?$/m);
  expect(await connect(3181, leaked)).toBe('refused');
  expect(await connect(3181, { ...leaked, cert: leaked.cert + cross.cert })).toBe('refused');
  expect(await connect(3181, await readTlsSecret(namespace, 'zk-client-leaked'))).toBe('accepted');

  // As with GitOps, this replacement goes on without the chart.
  expect(await replaceCa(namespace, 'members --chart chart', /at the stage trust/)).toMatchObject({
    exitCode: 130,
  });
  for (const stage of ['issue', 'done']) {
    const result = await replaceCa(namespace, 'members');
    expect(result.next, result.output).toMatch(new RegExp(`stage=${stage}$`));
    expect(await connect(3888, oldMember)).toBe('accepted');
    await release.upgrade(`--set=${result.next}`);
  }
  expect(await replaceCa(namespace, 'members')).toMatchObject({ exitCode: 0 });
  expect(await listNames()).not.toMatch(/zk-quorum-(ca|tls)$/m);
  const newMember = await readTlsSecret(namespace, 'zk-quorum-tls-2');
  for (const port of [2888, 3888])
    expect([await connect(port, oldMember), await connect(port, newMember)]).toEqual(['refused', 'accepted']);
  await verifyStage();
  await release.expectComplete();
  await namespace.helm('test', 'zk');
  await verifyLedger(namespace);

  const [oldest] = JSON.parse(await namespace.helm('history', 'zk', '--output=json'));
  await expect(namespace.helm('rollback', 'zk', String(oldest.revision))).rejects.toThrow('zk-rollback');

  const application = await readTlsSecret(namespace, 'zk-client-app');
  const [save = 'false', restore = 'false'] = readDocumentedBlocks(
    'docs/security.md',
    'Save and restore the CAs',
  );
  await namespace.shell(save);
  await namespace.recreate();
  await grantCaPermissions(namespace);
  const generations = (await namespace.shell(restore)).match(/tls\.\S+=2/g) ?? [];
  await namespace.helm(
    ...['install', 'zk', 'chart', '--timeout=7m', '--values=chart/values-production.yaml', ...MANAGED_FLAGS],
    `--set=${['replicaCount=1', 'backup.enabled=false', ...generations]}`,
  );
  expect(await connect(3181, { ...application, servername: 'zk', rejectUnauthorized: true })).toBe(
    'accepted',
  );
  expect(await connect(3181, leaked)).toBe('refused');
});
