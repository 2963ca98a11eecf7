/** The members must really get their 500 millicores, so no other test may run at the same time. */
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { capCpu } from '../../../support/cgroups.ts';
import { stop } from '../../../support/local-ensemble/member-actions.ts';
import {
  getTestJavaHome,
  getTestZooKeeperHome,
  waitForServingMembers,
} from '../../../support/real-members.ts';
import {
  compileSessions,
  listManyTlsSessionsFlags,
  listSessionsArguments,
  openSessions,
} from '../../../support/sessions/sessions.ts';
import { createPki, startTlsServers } from '../../../support/tls-server.ts';

it('600 Java clients keep their sessions through a rolling restart of members with 500 millicores', async () => {
  const pki = createPki();
  pki.write('client.pem', pki.readKeyStore('client'));
  const cap = capCpu(500);
  const env = {
    ZK_TICK_TIME: '',
    ZK_HEAP_SIZE: '512m',
    ZK_MAX_CLIENT_CNXNS: '0',
    JVMFLAGS: '-XX:ActiveProcessorCount=2',
  };
  const { ensemble, addresses, close } = await startTlsServers(pki, { size: 3, env, wrapLaunch: cap.wrap });
  onTestFinished(() => close().finally(cap.remove));
  const javaHome = getTestJavaHome();
  const classPath = await compileSessions({ zkHome: getTestZooKeeperHome(), javaHome }, pki.directory);
  const flags = listManyTlsSessionsFlags(join(pki.directory, 'client.pem'), join(pki.directory, 'ca.crt'));
  // Each connection looks up the name of the server's address, and some DNS servers stall on hundreds of such queries.
  flags.push('-Djdk.net.hosts.file=/etc/hosts');
  const finish = await openSessions(
    [join(javaHome, 'bin/java'), ...flags, ...listSessionsArguments(classPath)],
    {
      count: 600,
      servers: addresses.map(({ host, port }) => `${host}:${port}`).join(),
    },
  );
  const leader = await ensemble.leader();
  for (const member of [...ensemble.members.filter((each) => each !== leader), leader]) {
    await stop(member);
    member.start();
    await waitForServingMembers(member);
  }
  expect((await finish()).lost).toBe(0);
});
