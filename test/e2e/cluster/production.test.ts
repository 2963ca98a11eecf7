import { expect, it } from 'vitest';
import { readTlsSecret } from '../../support/cluster/cert-manager.ts';
import { useNamespace, useWriter } from '../../support/cluster/fixtures.ts';
import { followInstallationGuide } from '../../support/cluster/production.ts';

/** Prints whether the server accepts the certificate. With TLS 1.2, the handshake itself shows that. */
const HANDSHAKE = `
  const options = { ...JSON.parse(process.argv[1]), maxVersion: 'TLSv1.2', rejectUnauthorized: false };
  const finish = (result) => () => process.stdout.write(result, () => process.exit());
  tls.connect(options, finish('accepted')).on('error', finish('refused'));`;

it('the installation guide leads to an ensemble that admits only its applications, and only as clients', async () => {
  const namespace = await useNamespace('production');
  const release = await followInstallationGuide(namespace);
  const tls = await readTlsSecret(namespace, 'zk-client-app');
  const writer = await useWriter(release, { port: 3181, tls });
  await writer.verifyNoWriteLost();

  // In a member's pod, no NetworkPolicy is in the way.
  const { address: host } = await release.leader();
  const shakeHands = (port: number, credentials = {}) =>
    namespace.exec('zk-0', 'node', '-e', HANDSHAKE, JSON.stringify({ host, port, ...credentials }));
  expect([await shakeHands(3181), await shakeHands(3181, tls)]).toEqual(['refused', 'accepted']);
  const member = await readTlsSecret(namespace, 'zk-quorum-tls');
  for (const port of [2888, 3888])
    expect([await shakeHands(port, tls), await shakeHands(port, member)]).toEqual(['refused', 'accepted']);
  await expect(namespace.exec('zk-0', 'bash', '-c', `</dev/tcp/${host}/2181`)).rejects.toThrow(
    'Connection refused',
  );
});
