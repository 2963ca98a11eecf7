import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readTlsSecret, renewAllCertificates } from '../../../support/cluster/cert-manager.ts';
import { readDocumentedBlocks } from '../../../support/cluster/documentation.ts';
import { useNamespace } from '../../../support/cluster/fixtures.ts';
import { shakeHands } from '../../../support/cluster/handshake.ts';
import { SERVERS, startLedger, verifyLedger } from '../../../support/cluster/ledger.ts';
import { installProduction } from '../../../support/cluster/production.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';
import {
  buildNewConnections,
  expectNoFailedConnection,
  listJavaArguments,
  listResults,
  STORE_PASSWORD,
} from '../../../support/new-connections.ts';

const readSteps = (heading: string) => readDocumentedBlocks('docs/security.md', heading);

it('the steps of the manual replace each CA, can be repeated, and lock out only the old keys', {
  timeout: 3_600_000,
}, async () => {
  const namespace = await useNamespace('replace-ca');
  const release = await installProduction(
    namespace,
    '--set=tls.certManager.clients={app,leaked}',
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
  /** Runs a step twice, and then lets every renewal fall due. The first run is interrupted if it restarts the members. */
  const runStep = async (commands = 'false') => {
    await namespace.tryRun('timeout', '--signal=INT', '40', 'bash', '-ec', commands);
    await namespace.shell(commands);
    await renewAllCertificates(namespace);
    await expectNewConnections();
    expect(await release.describe()).not.toContain('ZK-TLS-');
    for (const client of [leaked, await readTlsSecret(namespace, 'zk-client-app')])
      expect([await connect(2888, client), await connect(3888, client)]).toEqual(['refused', 'refused']);
  };
  const expectRefusal = (commands: string | undefined, message: string) =>
    expect(namespace.shell(commands ?? 'false')).rejects.toThrow(message);

  const [create, trust, issue, showIssuer = 'false', finish, cleanUp] = readSteps("Replace the clients' CA");
  const waitForApplication = async (issuer: RegExp) => {
    const command = showIssuer.replace('exec client', 'exec ledger');
    await eventually(async () => expect(await namespace.shell(command)).toMatch(issuer));
    await expectNewConnections();
  };
  await runStep(create);
  // Restoring the CAs in between must keep the key that the next step copies.
  const readCrossKey = async () => (await readTlsSecret(namespace, 'zk-clients-ca-2-cross')).key;
  const crossKey = await readCrossKey();
  for (const commands of readSteps('Save and restore the CAs')) await namespace.shell(commands);
  expect(await readCrossKey()).toBe(crossKey);
  await expectRefusal(issue, 'would skip a stage');
  await runStep(trust);
  await runStep(issue);
  await waitForApplication(/zk-clients-ca-2$/);
  await namespace.helm('test', 'zk');
  // This goes back one step, and forward again.
  await namespace.shell(trust ?? 'false');
  await waitForApplication(/zk-clients-ca$/);
  await namespace.shell(issue ?? 'false');
  await waitForApplication(/zk-clients-ca-2$/);
  expect(await connect(3181, leaked)).toBe('accepted');
  await runStep(finish);
  const cross = await readTlsSecret(namespace, 'zk-clients-ca-2-cross');
  const [save] = readSteps('Save and restore the CAs');
  await namespace.shell(save);
  await runStep(cleanUp);
  expect(await namespace.kubectl('get', 'secrets', '-o', 'name')).not.toMatch(/zk-clients-ca(-2-cross)?$/m);
  const [oldest] = JSON.parse(await namespace.helm('history', 'zk', '--output=json'));
  await expectRefusal(`helm rollback zk ${oldest.revision}`, 'zk-rollback');
  await namespace.shell(
    'kubectl delete secret -l owner=helm,name=zk,status=pending-rollback; kubectl delete job zk-rollback',
  );
  expect(await namespace.kubectl('get', 'certificates', '-o', 'name')).not.toMatch(/zk-clients-ca$/m);
  expect(await connect(3181, leaked)).toBe('refused');
  expect(await connect(3181, { ...leaked, cert: leaked.cert + cross.cert })).toBe('refused');
  expect(await connect(3181, await readTlsSecret(namespace, 'zk-client-leaked'))).toBe('accepted');

  const [trustMembers, issueMembers, finishMembers, cleanUpMembers] = readSteps("Replace the members' CA");
  await runStep(trustMembers);
  await expectRefusal(finishMembers, 'would skip a stage');
  await runStep(issueMembers);
  expect(await connect(3888, oldMember)).toBe('accepted');
  await runStep(finishMembers);
  await namespace.shell(save);
  await runStep(cleanUpMembers);
  const newMember = await readTlsSecret(namespace, 'zk-quorum-tls-2');
  for (const port of [2888, 3888])
    expect([await connect(port, oldMember), await connect(port, newMember)]).toEqual(['refused', 'accepted']);

  await release.expectComplete();
  await namespace.helm('test', 'zk');
  await verifyLedger(namespace);
  await expectNewConnections();
});
