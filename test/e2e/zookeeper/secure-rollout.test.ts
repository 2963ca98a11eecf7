import { expect, it } from 'vitest';
import { readMemberStateFile, stop } from '../../../scripts/lib/local-ensemble/member-actions.ts';
import {
  expectNoLostWritesDuring,
  getTestZooKeeperHome,
  restartMemberAndWait,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { createSecureMembers } from '../../support/secure-members.ts';

/** Returns the environment variables for one step of the rollout of quorum TLS and quorum SASL. */
function buildStepEnv(tls: string, login: string): Readonly<Record<string, string>> {
  const credentials = {
    ZK_QUORUM_USER: 'zk',
    ZK_QUORUM_PASSWORD: 'between-members-1',
    ZK_QUORUM_LOGIN: login,
  };
  return { ZK_QUORUM_TLS: tls, ...(login === 'off' ? {} : credentials) };
}

/** ZooKeeper 3.4 does not support TLS. */
it.skipIf(getTestZooKeeperHome().includes('3.4'))(
  'quorum TLS and SASL can be enabled in three rolling restarts without losing writes, and a member that skips a step refuses to start',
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
      await expectNoLostWritesDuring(members, async () => {
        for (const env of [
          buildStepEnv('accept', 'accept'),
          buildStepEnv('both', 'both'),
          buildStepEnv('tls', 'require'),
        ])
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
