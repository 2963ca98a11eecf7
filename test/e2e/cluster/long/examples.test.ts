/**
 * Runs the manual's examples as printed, on one production installation under a platform's policies. The kazoo example is in
 * tls-applications.test.ts, because the test cluster has no Python.
 */
import { expect, it } from 'vitest';
import { readDocumentedBlocks, readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useNamespace } from '../../../support/cluster/fixtures.ts';
import type { ManagedRelease } from '../../../support/cluster/managed-release.ts';
import { enforcePolicies } from '../../../support/cluster/policies.ts';
import { installProduction } from '../../../support/cluster/production.ts';
import type { Namespace } from '../../../support/cluster-ensemble/namespace.ts';

const APP_ONLY = 'x509:CN=app:cdrwa';

it("the manual's examples work on the production values", { timeout: 2_400_000 }, async () => {
  const namespace = await useNamespace('examples');
  const release = await installProduction(namespace, await enforcePolicies(namespace));
  await follow(namespace, 'install.md', 'Connect an application');
  expect(await startClientPod(namespace, 'app')).toContain('x509: CN=app');
  await reachOneMember(namespace);
  await cleanUpSubtree(namespace);
  await raiseKafkaCounters(namespace);
  await diagnoseMember(namespace);
  await restoreVolumeFiles(release);
  await repairAcls(release);
  await logInWithSasl(release);
});

const follow = (namespace: Namespace, page: string, heading: string) =>
  namespace.shell(readDocumentedCommands(`docs/${page}`, heading));

const runInClientShell = (namespace: Namespace, script: string) =>
  namespace.exec('client', 'bash', '-c', script);

/** Runs several commands in one zkCli.sh, which exits with the code of the last. */
const runAsClient = (namespace: Namespace, ...commands: readonly string[]) =>
  runInClientShell(namespace, `zkCli.sh -server zk:3181 2>&1 <<'END'\n${commands.join('\n')}\nEND`);

const createAll = (paths: readonly string[], acl: string) => paths.map((path) => `create ${path} x ${acl}`);

async function startClientPod(namespace: Namespace, application: string): Promise<string> {
  await namespace.kubectl('delete', 'pod', 'client', '--ignore-not-found');
  const commands = readDocumentedCommands('docs/clients.md', 'Start a client pod');
  return namespace.shell(commands.replace('secret=zk-client-app', `secret=zk-client-${application}`));
}

async function reachOneMember(namespace: Namespace): Promise<void> {
  const server = `zk-1.zk-headless.${namespace.name}.svc.cluster.local:3181`;
  expect(await namespace.exec('client', 'zkCli.sh', '-server', server, 'whoami')).toContain('CN=app');
}

async function cleanUpSubtree(namespace: Namespace): Promise<void> {
  const paths = ['/shop', '/shop/tables', '/shop/tables/t7', '/shop/tables/t7/log', '/shop/tables/t7/log/1'];
  await runAsClient(namespace, ...createAll(paths, APP_ONLY));
  await expect(namespace.exec('zk-0', 'zkCli.sh', 'ls', '/shop')).rejects.toThrow('Insufficient permission');
  await follow(namespace, 'inspect.md', 'Delete a large subtree');
  await follow(namespace, 'inspect.md', 'Set a quota');
  const output = await runAsClient(namespace, 'ls /shop/tables/t7', 'listquota /shop');
  expect(output).toMatch(/^\[\]$/m);
  expect(output).toContain('countHardLimit=100000');
}

/** The znodes have the ACL that `zookeeper.set.acl=true` gives them. kafka-restore.test.ts has real brokers. */
async function raiseKafkaCounters(namespace: Namespace): Promise<void> {
  const acl = `${APP_ONLY},world:anyone:r`;
  const parts = 'kafka/brokers/topics/orders/partitions/0'.split('/');
  const parents = parts.map((_, index) => `/${parts.slice(0, index + 1).join('/')}`);
  const [state, block] = [`${parents.at(-1)}/state`, '/kafka/latest_producer_id_block'];
  await runAsClient(
    namespace,
    ...createAll([...parents, block], acl),
    `create ${state} {"leader":1,"leader_epoch":7,"isr":[1]} ${acl}`,
  );
  const commands = readDocumentedCommands('docs/applications.md', 'Restore a backup under Kafka');
  expect(await runInClientShell(namespace, commands)).toContain('Raised the leader epoch of 1 partitions');
  const output = await runAsClient(namespace, `get ${state}`, `get ${block}`);
  expect(output).toMatch(/"leader":1,"leader_epoch":\d{8},"isr".*"block_start":"\d{13}"/s);
}

async function diagnoseMember(namespace: Namespace): Promise<void> {
  expect(await namespace.exec('zk-0', 'sh', '-c', 'echo srvr | nc localhost 2181')).toContain('Mode: ');
  const lookUp = 'UnknownHostException, or waiting for the cluster DNS';
  expect(await follow(namespace, 'troubleshooting.md', lookUp)).toContain('zk-1.zk-headless');
  await follow(namespace, 'troubleshooting.md', 'Take a thread dump');
  await follow(namespace, 'troubleshooting.md', 'Take a heap dump');
  await namespace.shell('grep -q QuorumPeer threads.txt; grep -q "JAVA PROFILE" zk.hprof');
}

async function restoreVolumeFiles(release: ManagedRelease): Promise<void> {
  const { namespace } = release;
  await namespace.kubectl('zk', 'hold', 'zk-0');
  await expect
    .poll(async () => (await namespace.tryRun('kubectl', 'zk', 'status')).stdout)
    .toMatch(/zk-0 .* on hold/);
  await follow(namespace, 'recovery.md', 'Restore other data');
  await namespace.kubectl('zk', 'release', 'zk-0');
  await release.waitUntilHealthy();
  await runAsClient(namespace, 'delete /shop/tables/t7');
  await namespace.kubectl('zk', 'restore', 'volume.tar');
  await release.waitUntilHealthy();
  expect(await runAsClient(namespace, 'ls /shop/tables')).toContain('[t7]');
}

async function repairAcls(release: ManagedRelease): Promise<void> {
  const { namespace } = release;
  const [addSuperUser, setAcl = 'false'] = readDocumentedBlocks('docs/inspect.md', 'Repair an ACL');
  const lock = async (acl: string) => {
    await runAsClient(namespace, `setAcl /locked ${acl}`);
    await expect(namespace.shell(setAcl)).rejects.toThrow('Insufficient permission');
  };
  const repairAs = async (application: string) => {
    await startClientPod(namespace, application);
    await namespace.shell(setAcl);
    await startClientPod(namespace, 'app');
  };
  await runAsClient(namespace, 'create /locked');

  const uids = await release.uids();
  await lock('x509:CN=old:cdrwa');
  await release.upgrade('--set=tls.certManager.clients={app,old}');
  await repairAs('old');
  expect(await release.uids()).toEqual(uids);

  await lock('digest:gone:AAAAAAAAAAAAAAAAAAAAAAAAAAA=:cdrwa');
  await namespace.shell(addSuperUser);
  await repairAs('admin');
  expect(await runAsClient(namespace, 'getAcl /locked')).toContain("'x509,'CN=app");
}

async function logInWithSasl(release: ManagedRelease): Promise<void> {
  const { namespace } = release;
  const heading = 'SASL authentication';
  await follow(namespace, 'authentication.md', heading);
  namespace.writeFile('sasl.yaml', readDocumentedBlocks('docs/authentication.md', heading, 'yaml')[0]);
  // This upgrade also removes the superuser.
  await release.upgrade(
    '--values=sasl.yaml',
    '--set=auth.quorum.mode=accept,auth.client.required=false,extraConfig=,tls.certManager.clients={app}',
  );
  const [, password = ''] = (await namespace.shell('cat users')).split(':');
  const [jaas] = readDocumentedBlocks('docs/clients.md', 'Connect with SASL', 'text');
  const output = await runInClientShell(
    namespace,
    `echo '${jaas.replace('PASSWORD', password)}' > client.jaas
    ${readDocumentedCommands('docs/clients.md', 'Connect with SASL')}`,
  );
  expect(output).toContain('sasl: alice');
  expect(output).toContain('x509: CN=app');
  const zkcli = readDocumentedCommands('docs/clients.md', 'Use zkCli.sh in a pod with SASL');
  expect(await namespace.shell(`${zkcli}zkcli whoami`)).toContain('sasl: alice');
}
