import { expect, it } from 'vitest';
import { readDocumentedBlocks, readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useNamespace } from '../../../support/cluster/fixtures.ts';
import { ManagedRelease } from '../../../support/cluster/managed-release.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';
import { Ensemble } from '../../../support/cluster-ensemble/ensemble.ts';
import { createWriterPod } from '../../../support/cluster-ensemble/writer-pod.ts';

it("the per-member Services work with the manual's certificate and the strictest NetworkPolicy, and follow a scaling", async () => {
  const namespace = await useNamespace('member-services');
  const createCertificate = readDocumentedCommands('docs/security.md', 'Certificate requirements');
  await namespace.shell(createCertificate.replace('namespace=default', `namespace=${namespace.name}`));
  await namespace.shell(readDocumentedCommands('docs/security.md', 'TLS'));
  namespace.writeFile('tls.yaml', readDocumentedBlocks('docs/security.md', 'TLS', 'yaml')[0]);
  const strictest = '--set=networkPolicy.allowExternal=false,networkPolicy.allowExternalEgress=false';
  const release = await ManagedRelease.installIn(namespace, 3, '--values=tls.yaml', strictest);
  const uids = await release.uids();

  await createWriterPod(namespace);
  await namespace.kubectl('label', 'pod/writer', 'zk-client=true');
  const [properties] = readDocumentedBlocks('docs/clients.md', 'Connect with TLS', 'properties');
  namespace.writeFile('client.properties', properties.replace(/.*keyStore.*\n/g, ''));
  for (const file of ['ca.crt', 'client.properties'])
    await namespace.kubectl('cp', file, `writer:/tmp/${file}`);
  const expectToConnect = (server: string) =>
    eventually(async () => {
      const command = `cd /tmp && zkCli.sh -server ${server} -client-configuration ./client.properties ls /`;
      expect(await namespace.exec('writer', 'bash', '-c', command)).toContain('[zookeeper]');
    });

  for (const replicas of [4, 3]) {
    await release.upgrade(`--set=service.perMember.internal=true,replicaCount=${replicas}`);
    const servers = /(\S+) \(TLS\)/.exec(await namespace.helm('get', 'notes', 'zk'))?.[1]?.split(',') ?? [];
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
