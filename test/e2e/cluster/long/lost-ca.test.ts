import { expect, it } from 'vitest';
import { grantCaPermissions, replaceCa } from '../../../support/cluster/ca-plugin.ts';
import { readTlsSecret, renewCertificate } from '../../../support/cluster/cert-manager.ts';
import { readDocumentedBlocks } from '../../../support/cluster/documentation.ts';
import { useNamespace } from '../../../support/cluster/fixtures.ts';
import { shakeHands } from '../../../support/cluster/handshake.ts';
import { installProduction } from '../../../support/cluster/production.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';

const AUTHORITIES = ['zk-clients-ca', 'zk-quorum-ca'];

it('the steps of the manual recover from deleted CAs, with and without a copy', {
  timeout: 2_400_000,
}, async () => {
  const namespace = await useNamespace('lost-ca');
  await installProduction(namespace, '--set=replicaCount=1,tls.certManager.clients={app,other}');
  await grantCaPermissions(namespace);
  const read = (name: string) => readTlsSecret(namespace, name);
  const readKeys = () => Promise.all(AUTHORITIES.map(async (name) => (await read(name)).key));
  const connect = (credentials: object) =>
    shakeHands(namespace, {
      host: '127.0.0.1',
      port: 3181,
      servername: 'zk',
      rejectUnauthorized: true,
      ...credentials,
    });
  const connectBoth = async () => [
    await connect(await read('zk-client-app')),
    await connect(await read('zk-client-other')),
  ];
  const loseAuthorities = async () => {
    await namespace.kubectl('delete', 'secret', ...AUTHORITIES);
    await readKeys();
    await renewCertificate(namespace, 'zk-client-app');
    expect(await connectBoth()).toEqual(['refused', 'accepted']);
  };

  const [save, restore = 'false'] = readDocumentedBlocks('docs/security.md', 'Save and restore the CAs');
  const [keys, firstFiles] = [await readKeys(), await read('zk-client-app')];
  await namespace.shell(save);
  await loseAuthorities();
  await namespace.shell(restore);
  await eventually(async () => expect(await connectBoth()).toEqual(['accepted', 'accepted']));
  expect(await connect(firstFiles)).toBe('accepted');
  expect(await readKeys()).toEqual(keys);

  await loseAuthorities();
  expect((await replaceCa(namespace, 'clients --chart chart')).output).toContain('no longer has the CA');
  expect(await replaceCa(namespace, 'members --chart chart')).toMatchObject({ exitCode: 0 });
  await namespace.shell('kubectl zk ca save new-cas; kubectl zk ca restore new-cas');
  await eventually(async () => expect(await connectBoth()).toEqual(['accepted', 'accepted']));
  expect(await connect({ ...firstFiles, rejectUnauthorized: false })).toBe('refused');
});
