/** Starts the volume of a plain standalone server as a member of three. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  cutPower,
  read,
  readMemberStateFile,
  stop,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import { isLongTestRun } from '../../support/long.ts';
import {
  createEarlierEntrypointLaunch,
  createEntrypointLaunch,
  createPlainZooKeeperLaunch,
  NO_QUORUM_PASSWORD,
  supportsDynamicMembership,
  waitForMemberLog,
  waitForServingMembers,
} from '../../support/real-members.ts';

const MEMBERSHIPS = supportsDynamicMembership() ? ['dynamic', 'static'] : ['static'];

async function createSingleServer(membership: string) {
  const launch = createEntrypointLaunch(NO_QUORUM_PASSWORD);
  const getEnv = (directory: string) => ({
    ZK_MEMBERSHIP: membership,
    ZK_DATA_LOG_DIR: join(directory, 'data'),
  });
  const ensemble = await createLocalEnsemble({
    size: 3,
    launch: (spec) => {
      const command = launch(spec);
      return { ...command, env: { ...command.env, ...getEnv(spec.directory) } };
    },
  });
  onTestFinished(ensemble.close);
  const [first] = ensemble.members;
  const alone = { memberAddresses: ensemble.memberAddresses.slice(0, 1) };
  first.start({ ...alone, launch: createPlainZooKeeperLaunch() });
  await waitForServingMembers(first);
  await write(first, '/kept', 'yes');
  await cutPower(first);
  return { members: ensemble.members, alone, getEnv };
}

const readStatus = async (member: LocalMember) => (await member.run(['status'])).stdout;

async function expectOneEnsemble(members: readonly [LocalMember, LocalMember, LocalMember]): Promise<void> {
  await waitForServingMembers(...members);
  await expect.poll(() => readStatus(members[0])).toMatch(/^Healthy.*3 of 3 voters/);
  await write(members[2], '/added', 'yes');
  for (const member of members)
    for (const path of ['/kept', '/added']) await expect.poll(() => read(member, path)).toBe('yes');
}

describe.each(MEMBERSHIPS)('the data of a single server, with %s membership', (membership) => {
  it('waits for a missing member, and grows once all members run', async () => {
    const { members, alone } = await createSingleServer(membership);
    const [first, second, third] = members;
    for (const member of [first, second]) member.start();
    await expect.poll(() => readStatus(first)).toMatch(/data of a single server[\s\S]*replicaCount: 1/);
    expect((await first.querySrvr()).serving).toBe(false);

    // Its server has been started with the list of three, which must not keep it from going back to one.
    if (membership === 'static') {
      await stop(first, second);
      first.start(alone);
      await waitForServingMembers(first);
      expect(await read(first, '/kept')).toBe('yes');
      await stop(first);
      for (const member of [first, second]) member.start();
    }
    third.start();
    await expectOneEnsemble(members);
    expect(first.readLog().includes('starts as the only voter')).toBe(membership === 'dynamic');
  });

  if (isLongTestRun || membership === 'dynamic')
    it('forms one ensemble if it was copied to two volumes', async () => {
      const { members } = await createSingleServer(membership);
      const [first, second, third] = members;
      cpSync(join(first.directory, 'data/version-2'), join(third.directory, 'data/version-2'), {
        recursive: true,
      });
      for (const member of [first, second]) member.start();
      await expect.poll(() => readStatus(first)).toContain('data of a single server');
      third.start();
      await expectOneEnsemble(members);
      expect([first, third].some((member) => readMemberStateFile(member).hasOtherCopies)).toBe(true);
      for (const member of members)
        expect(member.readLog()).not.toMatch(/starts as the only voter|ZK-PEER-007/);
    });

  if (isLongTestRun)
    it.each(['one', 'three'])(
      'serves as %s after an earlier release has waited for a quorum with it',
      async (size) => {
        const { members, alone, getEnv } = await createSingleServer(membership);
        const [first] = members;
        const launch = createEarlierEntrypointLaunch('945e3505');
        for (const member of members) member.start({ launch, env: getEnv(member.directory) });
        await waitForMemberLog(first, 'LOOKING');
        await stop(...members);
        if (size === 'three') {
          for (const member of members) member.start();
          return expectOneEnsemble(members);
        }
        first.start(alone);
        await waitForServingMembers(first);
        expect(await read(first, '/kept')).toBe('yes');
      },
    );
});
