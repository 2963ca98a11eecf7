import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { readMemberStateFile, stop } from '../../../support/local-ensemble/member-actions.ts';
import {
  expectNoLostWritesDuring,
  getTestZooKeeperHome,
  restartMemberAndWait,
  waitForServingMembers,
} from '../../../support/real-members.ts';
import { createSecureMembers } from '../../../support/secure-members.ts';

/** Returns the environment variables for one step of the rollout of quorum TLS and quorum SASL. */
function buildStepEnv(tls: string, login: string): Readonly<Record<string, string>> {
  const credentials = {
    ZK_QUORUM_USER: 'zk',
    ZK_QUORUM_PASSWORD: 'between-members-1',
    ZK_QUORUM_LOGIN: login,
  };
  return { ZK_QUORUM_TLS: tls, ...(login === 'off' ? {} : credentials) };
}

/** Returns the variables for each rollout in the manual's table for enabling TLS, SASL and the peer key together. */
function readDocumentedRollouts(): Readonly<Record<string, string>>[] {
  const manual = readFileSync(new URL('../../../../docs/authentication.md', import.meta.url), 'utf8');
  return [...manual.matchAll(/^ +\| \d +\| `(\w+)` +\| `(\w+)` +\| `(want|need)`/gm)].map(
    ([, tls = '', login = '', peerAuth = '']) => ({
      ...buildStepEnv(tls, login),
      ZK_PEER_KEY: '5f1c9e7a3b8d42f6a0c4e19b7d3f8a62',
      ZK_PEER_AUTH: peerAuth,
    }),
  );
}

/** ZooKeeper 3.4 does not support TLS. */
it.skipIf(getTestZooKeeperHome().includes('3.4'))(
  'quorum TLS, SASL and the peer key can be enabled in three rolling restarts without losing writes, and a member that skips a step refuses to start',
  async () => {
    const { ensemble, close } = await createSecureMembers({ ZK_CLIENT_TLS: 'plain' });
    const { members } = ensemble;
    const [, , third] = members;
    try {
      for (const member of members) member.start({ env: buildStepEnv('plain', 'off') });
      await waitForServingMembers(...members);
      await expect.poll(() => readMemberStateFile(third).members).toHaveLength(3);
      await stop(third);
      for (const [skippingEnv, code] of [
        [buildStepEnv('both', 'off'), 'ZK-TLS-017'],
        [buildStepEnv('plain', 'require'), 'ZK-LOGIN-003'],
      ] as const) {
        third.start({ env: skippingEnv });
        expect(await third.waitForExit()).toEqual({ status: 78, signal: null });
        expect(third.readLog()).toContain(`error ${code}`);
      }
      third.start({ env: buildStepEnv('plain', 'off') });
      await waitForServingMembers(...members);
      const rollouts = readDocumentedRollouts();
      expect(rollouts).toHaveLength(3);
      await expectNoLostWritesDuring(members, async () => {
        for (const env of rollouts)
          for (const member of members.toReversed()) {
            await restartMemberAndWait(member, { env });
            await waitForServingMembers(...members);
          }
      });
    } finally {
      await close();
    }
  },
);
