/** Closing a TLS socket waits for a thread that is blocked in a write to it (SSLSocketImpl.closeNotify). */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { pause } from '../../support/dead-nodes.ts';
import { GREEDY_REQUESTS } from '../../support/greedy-requests.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { isLongTestRun } from '../../support/long.ts';
import { TestCertificateAuthority } from '../../support/mounted-secret.ts';
import { countFailures, PipeliningClient } from '../../support/pipelining-client.ts';
import { request } from '../../support/raw-client.ts';
import {
  buildTestExtension,
  createEntrypointLaunch,
  startMembers,
  waitForMemberLog,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { createTempDirectory } from '../../support/run-program.ts';
import { hasExtension, readCounter } from '../../support/tls-server.ts';

/** Returns the zoo.cfg lines for quorum TLS with stores that zk-entrypoint does not manage. */
function createOwnStores(): string[] {
  const authority = new TestCertificateAuthority();
  onTestFinished(() => authority.remove());
  const keyPair = authority.issue('DNS:member');
  const [keyStore, trustStore] = ['key.pem', 'trust.pem'].map((name) => join(createTempDirectory(), name));
  writeFileSync(keyStore as string, keyPair['tls.key'] + keyPair['tls.crt']);
  writeFileSync(trustStore as string, authority.certificate);
  return [
    'sslQuorum=true',
    'ssl.quorum.hostnameVerification=false',
    `ssl.quorum.keyStore.location=${keyStore}`,
    `ssl.quorum.trustStore.location=${trustStore}`,
  ];
}

const CASES = [
  { name: 'leader.closeSocketAsync=false', lines: ['leader.closeSocketAsync=false'] },
  ...(isLongTestRun ? [{ name: 'the defaults', lines: [] }] : []),
];

it.runIf(hasExtension).each(CASES)(
  'a frozen follower does not stop the writes of a leader with its own key store and $name',
  async ({ lines }) => {
    buildTestExtension();
    const extraConfig = [...createOwnStores(), ...lines].join('\n');
    const launch = createEntrypointLaunch({ ZK_SYNC_LIMIT: '2000', ZK_EXTRA_CONFIG: extraConfig });
    const ensemble = await startMembers({ size: 3, launch });
    onTestFinished(() => ensemble.close());
    const leader = await ensemble.leader();
    const frozen = ensemble.members.find((member) => member !== leader) as LocalMember;
    const client = await PipeliningClient.open({ host: leader.host, port: leader.port });
    onTestFinished(() => client.close());
    await client.send(request.create('/written'));
    await pause([frozen], 'JVM', async () => {
      const replies = client.sendMany(200, GREEDY_REQUESTS.largeWrite);
      await waitForMemberLog(leader, 'Disconnecting the member');
      await expect.poll(() => readCounter(leader, 'learners'), { timeout: 30_000 }).toBe(1);
      expect(countFailures(await replies)).toBe(0);
    });
    await expect.poll(() => readCounter(leader, 'learners')).toBe(2);
    await waitForServingMembers(frozen);
  },
);
