import { expect, it } from 'vitest';
import { readTlsSecret } from '../../../support/cluster/cert-manager.ts';
import { readDocumentedBlocks } from '../../../support/cluster/documentation.ts';
import { useNamespace } from '../../../support/cluster/fixtures.ts';
import { shakeHands } from '../../../support/cluster/handshake.ts';
import { startLedger, verifyLedger } from '../../../support/cluster/ledger.ts';
import { installProduction, waitForNewCertificate } from '../../../support/cluster/production.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';

/**
 * Keeps connecting to every member with the files that the application has at that moment, and logs each result. An open
 * connection would survive a mistake in the steps.
 */
const NEW_CONNECTIONS = `
  setInterval(() => {
    const directory = fs.realpathSync('/tls/..data');
    const [ca, cert, key] = ['ca.crt', 'tls.crt', 'tls.key'].map((name) => fs.readFileSync(directory + '/' + name));
    for (const host of ['zk-0', 'zk-1', 'zk-2']) {
      const socket = tls.connect({ host, port: 3181, ca, cert, key }, () => socket.write('srvr'));
      socket.once('data', () => console.log('connected')).on('error', ({ code }) => console.log(code));
    }
  }, 2000);`;
/** What a client sees of a member that restarts. */
const RESTART_ERROR_PATTERN = /^(ECONNREFUSED|ECONNRESET|EHOSTUNREACH|ETIMEDOUT|EPIPE)$/;

it('the steps of the manual replace each CA, and lock out only the old keys', {
  timeout: 2_400_000,
}, async () => {
  const namespace = await useNamespace('replace-ca');
  const release = await installProduction(namespace, '--set=tls.certManager.clients={app,leaked}');
  const leaked = await readTlsSecret(namespace, 'zk-client-leaked');
  const oldMember = await readTlsSecret(namespace, 'zk-quorum-tls');
  await startLedger(namespace);
  await namespace.exec('ledger', 'sh', '-c', 'node -e "$0" >/tmp/connections 2>&1 &', NEW_CONNECTIONS);

  /** Returns the distinct answers of the members. */
  const connect = async (port: number, credentials: object) => {
    const pods = port === 2888 ? [await release.leader()] : await release.pods();
    const answers = pods.map(({ address: host }) => shakeHands(namespace, { host, port, ...credentials }));
    return [...new Set(await Promise.all(answers))].join();
  };
  const runStep = async (commands = 'false') => {
    await namespace.shell(commands);
    for (const client of [leaked, await readTlsSecret(namespace, 'zk-client-app')])
      expect([await connect(2888, client), await connect(3888, client)]).toEqual(['refused', 'refused']);
  };
  const waitForApplication = () =>
    eventually(async () => {
      const { ca, cert } = await readTlsSecret(namespace, 'zk-client-app');
      expect(await namespace.exec('ledger', 'cat', '/tls/ca.crt', '/tls/tls.crt')).toBe(
        (ca + cert).trimEnd(),
      );
    });

  const [create, trust, reissueServer, reissueClients, removeClientsCa] = readDocumentedBlocks(
    'docs/security.md',
    "Replace the clients' CA",
  );
  await runStep(create);
  await runStep(trust);
  await waitForApplication();
  await runStep(reissueServer);
  await waitForNewCertificate(release, 'clients');
  await runStep(reissueClients);
  await waitForApplication();
  expect(await connect(3181, leaked)).toBe('accepted');
  await runStep(removeClientsCa);
  expect(await connect(3181, leaked)).toBe('refused');
  expect(await connect(3181, await readTlsSecret(namespace, 'zk-client-leaked'))).toBe('accepted');

  const [trustMembers, reissueMembers, removeMembersCa] = readDocumentedBlocks(
    'docs/security.md',
    "Replace the members' CA",
  );
  await runStep(trustMembers);
  await runStep(reissueMembers);
  await waitForNewCertificate(release, 'the other members');
  expect(await connect(3888, oldMember)).toBe('accepted');
  await runStep(removeMembersCa);
  const newMember = await readTlsSecret(namespace, 'zk-quorum-tls');
  for (const port of [2888, 3888])
    expect([await connect(port, oldMember), await connect(port, newMember)]).toEqual(['refused', 'accepted']);

  await release.expectComplete();
  await namespace.helm('test', 'zk');
  await verifyLedger(namespace);
  const results = new Set((await namespace.exec('ledger', 'cat', '/tmp/connections')).split('\n'));
  expect([...results].filter((result) => !RESTART_ERROR_PATTERN.test(result))).toEqual(['connected']);
});
