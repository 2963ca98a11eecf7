/** With the extension, the release e327f2b3 ignored these keys, so its files have digests and the paths of closed sessions. */
import { expect, it, onTestFinished } from 'vitest';
import { isKeySupportedBy } from '../../../src/zookeeper/config-keys.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  openMemberSession,
  read,
  stop,
  wipeMemberVolume,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import {
  buildTestExtension,
  createEarlierEntrypointLaunch,
  createEntrypointLaunch,
  expectNoLostWritesDuring,
  getTestZooKeeperVersion,
  IMAGE_DEFAULTS,
  restartMemberAndWait,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { LATEST_RELEASE } from '../../support/releases.ts';

async function closeSessionWithEphemerals(member: LocalMember): Promise<void> {
  const session = await openMemberSession(member);
  for (const path of ['/lock-1', '/lock-2']) await session.create({ path, value: '', ephemeral: true });
  await session.close();
}

it
  .runIf(isKeySupportedBy(getTestZooKeeperVersion(), 'serializeLastProcessedZxid.enabled'))
  .each(['digest.enabled', 'closeSessionTxn.enabled', 'serializeLastProcessedZxid.enabled'])(
  'its volumes open with %s=false, and survive a rollback to the latest release, with snapshots sent between the two',
  async (key) => {
    buildTestExtension();
    const env = { ...IMAGE_DEFAULTS, ZK_EXTRA_CONFIG: `${key}=false` };
    const [earlier, current] = [createEarlierEntrypointLaunch('e327f2b3', env), createEntrypointLaunch(env)];
    const { members, close } = await startMembers({ size: 3, launch: earlier });
    onTestFinished(close);
    const [first, ...others] = members;
    await write(first, '/kept', 'data');

    await closeSessionWithEphemerals(first);
    await stop(...members);
    for (const member of members) member.start({ launch: current });
    await waitForServingMembers(...members);

    for (const launch of [createEarlierEntrypointLaunch(LATEST_RELEASE, env), current]) {
      await expectNoLostWritesDuring(members, async () => {
        await stop(first);
        wipeMemberVolume(first);
        first.start({ launch });
        await waitForServingMembers(...members);
        for (const member of others) {
          await closeSessionWithEphemerals(first);
          await restartMemberAndWait(member, { launch });
          await waitForServingMembers(...members);
        }
        await closeSessionWithEphemerals(first);
      });
      for (const member of members)
        expect([await read(member, '/kept'), await read(member, '/lock-1')]).toEqual(['data', '(no-node)']);
    }
    for (const member of members) {
      expect(member.readLog()).toContain(`zookeeper.${key} = false`);
      expect(member.readLog()).not.toMatch(/problem reading snap file|ZK-VOLUME-0(57|7\d)/);
    }
  },
);
