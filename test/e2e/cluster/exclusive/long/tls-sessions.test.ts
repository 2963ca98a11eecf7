import { readdirSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { readTlsSecret } from '../../../../support/cluster/cert-manager.ts';
import { useNamespace } from '../../../../support/cluster/fixtures.ts';
import { installProduction } from '../../../../support/cluster/production.ts';
import { DISRUPTIONS } from '../../../../support/cluster/sessions.ts';
import { createWriterPod } from '../../../../support/cluster-ensemble/writer-pod.ts';
import { getTestJavaHome, getTestZooKeeperHome } from '../../../../support/real-members.ts';
import { createTempDirectory } from '../../../../support/run-program.ts';
import {
  compileSessions,
  listManyTlsSessionsFlags,
  listSessionsArguments,
  openSessions,
} from '../../../../support/sessions/sessions.ts';

it('with the production values, 600 Java clients keep their sessions through a rolling restart', async () => {
  const namespace = await useNamespace('tls-sessions');
  // All sessions come from one address.
  const release = await installProduction(
    namespace,
    '--set=tls.certManager.clients={app},maxClientCnxns=1000',
  );
  const directory = createTempDirectory();
  await compileSessions({ zkHome: getTestZooKeeperHome(), javaHome: getTestJavaHome() }, directory);
  const { ca, cert, key } = await readTlsSecret(namespace, 'zk-client-app');
  writeFileSync(`${directory}/client.pem`, key + cert);
  writeFileSync(`${directory}/ca.crt`, ca);
  await createWriterPod(namespace);
  for (const file of readdirSync(directory))
    await namespace.kubectl('cp', `${directory}/${file}`, `writer:/tmp/${file}`);

  const flags = listManyTlsSessionsFlags('/tmp/client.pem', '/tmp/ca.crt');
  const java = ['java', ...flags, ...listSessionsArguments('/tmp:/opt/zookeeper/lib/*')];
  const finish = await openSessions(
    ['kubectl', 'exec', '--stdin', 'writer', '--', ...java],
    { count: 600, servers: 'zk-0:3181,zk-1:3181,zk-2:3181' },
    namespace.processOptions,
  );
  const waitForRecovery = await DISRUPTIONS['a rolling restart']?.(release);
  await waitForRecovery?.();
  expect((await finish()).lost).toBe(0);
  expect(await namespace.kubectl('logs', 'zk-0')).toContain('Client connections use BoringSSL');
});
