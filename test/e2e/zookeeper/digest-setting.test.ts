/** ZooKeeper 3.9 ends a snapshot with two optional sections, and by itself cannot load it after digest.enabled has changed. */
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { isKeySupportedBy } from '../../../src/zookeeper/config-keys.ts';
import { read, stop, write } from '../../support/local-ensemble/member-actions.ts';
import {
  buildTestExtension,
  createEntrypointLaunch,
  getTestZooKeeperVersion,
  restartMemberAndWait,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';

const OFF = { ZK_EXTRA_CONFIG: 'digest.enabled=false' };
const OFF_WITH_ZXID = { ZK_EXTRA_CONFIG: 'digest.enabled=false\nserializeLastProcessedZxid.enabled=true' };

async function startWithData(env: Readonly<Record<string, string>>) {
  const { members, close } = await startMembers({ size: 1, launch: createEntrypointLaunch(env) });
  onTestFinished(close);
  await write(members[0], '/kept', 'data');
  return members[0];
}

describe.runIf(isKeySupportedBy(getTestZooKeeperVersion(), 'serializeLastProcessedZxid.enabled'))(
  'a change of digest.enabled',
  () => {
    beforeAll(buildTestExtension);

    it('with the extension, the newest snapshot loads in both directions', async () => {
      const member = await startWithData({ ZK_MEMBERSHIP: 'dynamic' });
      for (const env of [OFF_WITH_ZXID, {}]) {
        await restartMemberAndWait(member, { env });
        expect(await read(member, '/kept')).toBe('data');
      }
      expect(member.readLog()).toContain('zookeeper.digest.enabled = false');
      expect(member.readLog()).not.toContain('problem reading snap file');
    });

    it('without it, a snapshot that does not load is explained, and the remedy works', async () => {
      const member = await startWithData(OFF_WITH_ZXID);
      await stop(member);
      member.start({ env: { ZK_EXTRA_CONFIG: '' } });
      expect((await member.waitForExit()).status).toBe(78);
      expect(member.readLogTail()).toMatch(/Cause: ZK-VOLUME-076 .*digest.enabled=false/);
      expect((await member.run(['check'], { env: OFF })).exitCode).toBe(0);

      member.start({ env: OFF });
      await waitForServingMembers(member);
      await restartMemberAndWait(member, { env: { ZK_EXTRA_CONFIG: '' } });
      expect(await read(member, '/kept')).toBe('data');
    });
  },
);
