import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { hasFeature } from '../../../../src/zookeeper/features.ts';
import { isMemberAdmitted } from '../../../support/access-attempts.ts';
import {
  createEntrypointLaunch,
  getTestZooKeeperVersion,
  restartMemberAndWait,
  startMembers,
} from '../../../support/real-members.ts';

it.runIf(hasFeature(getTestZooKeeperVersion(), 'fitsExtension'))(
  'a member joins while other connections to its leader are silent or slow to log in',
  async () => {
    const user = { name: 'member', password: 'k3Jx9-wq7Lm2' };
    // No connection times out during the test.
    const env = { ZK_QUORUM_USER: user.name, ZK_QUORUM_PASSWORD: user.password, ZK_INIT_LIMIT: '2400' };
    const ensemble = await startMembers({ size: 3, launch: createEntrypointLaunch(env) });
    onTestFinished(() => ensemble.close());
    const { host, id } = await ensemble.leader();
    const follower = ensemble.members[id === 1 ? 1 : 0];
    const port = ensemble.memberAddresses[id - 1]?.serverPort ?? 0;
    const options = { host, port, timeoutMs: 0, credentials: { user } };

    const isSlowLoginAdmitted = await isMemberAdmitted(options, async () => {
      for (const bytes of ['', '', '', 'x']) {
        const socket = connect({ host, port }).on('error', () => {});
        onTestFinished(() => void socket.destroy());
        await once(socket, 'connect');
        socket.write(bytes);
      }
      await restartMemberAndWait(follower);
    });
    expect(isSlowLoginAdmitted).toBe(true);
    for (const credentials of [{}, { user: { ...user, password: 'wrong' } }])
      expect(await isMemberAdmitted({ ...options, credentials })).toBe(false);
  },
);
