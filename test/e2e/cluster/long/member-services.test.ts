import { expect, it } from 'vitest';
import { readDocumentedBlocks, readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useNamespace } from '../../../support/cluster/fixtures.ts';
import { ManagedRelease } from '../../../support/cluster/managed-release.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';
import { Ensemble } from '../../../support/cluster-ensemble/ensemble.ts';
import { createWriterPod } from '../../../support/cluster-ensemble/writer-pod.ts';

it("the per-member Services work with the manual's own certificates and the strictest NetworkPolicy, and follow a scaling", async () => {
  const namespace = await useNamespace('member-services');
  const createCertificate = readDocumentedCommands('docs/security.md', 'Certificate requirements');
  await namespace.shell(createCertificate.replace('namespace=default', `namespace=${namespace.name}`));
  const heading = 'Certificates of your own';
  await namespace.shell(readDocumentedBlocks('docs/security.md', heading).join(''));
  namespace.writeFile('tls.yaml', readDocumentedBlocks('docs/security.md', heading, 'yaml')[0]);
  const release = await ManagedRelease.installIn(
    namespace,
    3,
    '--values=chart/values-production.yaml',
    '--values=tls.yaml',
    '--set=networkPolicy.allowExternal=false,networkPolicy.allowExternalEgress=false',
  );
  const uids = await release.uids();
  expect(await namespace.helm('get', 'notes', 'zk')).not.toContain('WARNING');
  await namespace.exec('zk-0', 'zk-entrypoint', 'sanity');

  await namespace.shell(readDocumentedCommands('docs/clients.md', 'Connect with TLS'));
  const identity = await namespace.shell(readDocumentedCommands('docs/clients.md', 'Start a client pod'));
  expect(identity).toContain('x509: CN=app');
  const expectToConnect = (server: string) =>
    eventually(async () =>
      expect(await namespace.exec('client', 'zkCli.sh', '-server', server, 'ls', '/')).toContain(
        'zookeeper]',
      ),
    );

  for (const replicas of [4, 3]) {
    await release.upgrade(`--set=replicaCount=${replicas}`);
    const servers =
      /connect to:\s+(\S+)/.exec(await namespace.helm('get', 'notes', 'zk'))?.[1]?.split(',') ?? [];
    expect(servers).toHaveLength(replicas);
    await expectToConnect(servers.at(-1) ?? '');
  }
  await expectToConnect('zk-0:3181');
  expect(await release.uids()).toEqual(uids);
});

it('the component member-services reaches each member', async () => {
  const namespace = await useNamespace('member-services');
  await Ensemble.install(namespace, { components: ['fewer-nodes', 'member-services'] });
  await createWriterPod(namespace);
  const conf = 'exec 3<>/dev/tcp/$0/2181; echo conf >&3; grep serverId <&3';
  for (const ordinal of [0, 1, 2])
    await expect
      .poll(() => namespace.exec('writer', 'bash', '-c', conf, `zk-${ordinal}`))
      .toBe(`serverId=${ordinal + 1}`);
});
