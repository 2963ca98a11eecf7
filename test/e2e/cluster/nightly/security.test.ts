import { expect, it } from 'vitest';
import { issueCertificate } from '../../../support/cluster/certificates.ts';
import { readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { Ensemble } from '../../../support/cluster-ensemble/ensemble.ts';
import { isLongTestRun } from '../../../support/long.ts';

it('with TLS and SASL, only authenticated clients can write, and no write is lost when the pod of the leader is deleted', async () => {
  const namespace = await useNamespace('security');
  const tls = issueCertificate(namespace);
  await namespace.shell(readDocumentedCommands('docs/security.md', 'Certificates of your own'));
  await namespace.shell(readDocumentedCommands('docs/authentication.md', 'SASL authentication'));
  const [name = '', password = ''] = (await namespace.shell('cat users')).split(':');

  const ensemble = await Ensemble.install(namespace, { components: ['tls-from-secret', 'auth'] });
  const writer = await useWriter(ensemble, { port: 2182, tls, user: { name, password } });

  const leader = await ensemble.leader();
  const failures = {
    plaintext: await writer.tryWrite(leader.address, { port: 2181, user: { name, password } }),
    withoutLogin: await writer.tryWrite(leader.address, { port: 2182, tls }),
    wrongPassword: await writer.tryWrite(leader.address, {
      port: 2182,
      tls,
      user: { name, password: 'wrong' },
    }),
    control: await writer.tryWrite(leader.address, { port: 2182, tls, user: { name, password } }),
  };
  expect(failures).toEqual({
    plaintext: expect.stringContaining('ECONNREFUSED'),
    withoutLogin: expect.any(String),
    wrongPassword: expect.stringContaining('rejected the SASL authentication'),
    control: undefined,
  });

  const shellCommands = readDocumentedCommands('docs/clients.md', 'Use zkCli.sh in a pod with SASL');
  expect(await namespace.shell(shellCommands)).toMatch(/^\[.*zookeeper.*\]$/m);

  await namespace.kubectl('delete', 'pod', leader.name);
  await ensemble.waitUntilHealthy();
  if (isLongTestRun) await ensemble.rollingRestart();
  await writer.verifyNoWriteLost();
});
