import { expect, it } from 'vitest';
import { readTlsSecret } from '../../../support/cluster/cert-manager.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { shakeHands } from '../../../support/cluster/handshake.ts';
import { followInstallationGuide } from '../../../support/cluster/production.ts';

it('the installation guide leads to an ensemble that admits only its applications, and only as clients', async () => {
  const namespace = await useNamespace('production');
  const release = await followInstallationGuide(namespace);
  const tls = await readTlsSecret(namespace, 'zk-client-app');
  const writer = await useWriter(release, { port: 3181, tls });
  await writer.verifyNoWriteLost();

  const { address: host } = await release.leader();
  const connect = (port: number, credentials = {}) => shakeHands(namespace, { host, port, ...credentials });
  expect([await connect(3181), await connect(3181, tls)]).toEqual(['refused', 'accepted']);
  const member = await readTlsSecret(namespace, 'zk-quorum-tls');
  for (const port of [2888, 3888])
    expect([await connect(port, tls), await connect(port, member)]).toEqual(['refused', 'accepted']);
  await expect(namespace.exec('zk-0', 'bash', '-c', `</dev/tcp/${host}/2181`)).rejects.toThrow(
    'Connection refused',
  );
  const status = await namespace.kubectl('zk', 'status', '--output=wide');
  expect(status).toMatch(/Access to zk-0, zk-1, zk-2\b.*\bclient +2181 +127\.0\.0\.1 /s);
  expect(status).not.toMatch(/\bother +\d+ /);
});
