import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { fetchVerboseStatus } from '../../../src/quorum/io/supervisor-client.ts';
import { pause } from '../../support/dead-nodes.ts';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import type { LocalMember, StartOverrides } from '../../support/local-ensemble/member.ts';
import {
  cutPower,
  read,
  readMemberStateFile,
  stop,
  wipeMemberVolume,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import { isLongTestRun } from '../../support/long.ts';
import { runMemberCommand } from '../../support/member-commands.ts';
import {
  createEntrypointLaunch,
  restartMemberAndWait,
  supportsDynamicMembership,
  waitForServingMembers,
  waitForTimeline,
} from '../../support/real-members.ts';

interface Layout {
  readonly membership: 'dynamic' | 'static';
  readonly size: number;
  readonly observers?: number;
  /** How many members the new installation has. */
  readonly newSize?: number;
}

const fetchWait = async ({ host, healthPort: port }: LocalMember) =>
  (await fetchVerboseStatus({ host, port, timeoutMs: 10_000 }))?.entrypoint.waiting;

const hasConfirmedHistory = (member: LocalMember) => readMemberStateFile(member).isHistoryConfirmed;

/** Uninstalls an ensemble, and installs a smaller one with empty volumes. The other volumes are left over. */
async function reinstall({ membership, size, observers = 0, newSize = 1 }: Layout) {
  const launch = createEntrypointLaunch({ ZK_MEMBERSHIP: membership });
  const ensemble = await createLocalEnsemble({ size, observers, launch });
  onTestFinished(() => ensemble.close());
  const { members } = ensemble;
  const first = members[0] as LocalMember;
  for (const member of members) member.start();
  await waitForServingMembers(...members);
  await write(first, '/old', 'kept');
  await expect.poll(() => members.every(hasConfirmedHistory)).toBe(true);
  await waitForTimeline(...members);
  await cutPower(...members);

  const newMembers = members.slice(0, newSize);
  const newList: StartOverrides = { memberAddresses: ensemble.memberAddresses.slice(0, newSize) };
  for (const member of newMembers) {
    wipeMemberVolume(member);
    member.start(newList);
  }
  await waitForServingMembers(...newMembers);
  await write(first, '/new', 'kept');
  await expect.poll(() => newMembers.every(hasConfirmedHistory)).toBe(true);
  return { first, newMembers, newList, leftovers: members.slice(newSize) };
}

/** Waits until each member reports the reason, and fails as soon as one of them starts its server instead. */
async function expectToWait(members: readonly LocalMember[], reason: RegExp): Promise<void> {
  const describeState = async (member: LocalMember) =>
    member.jvmPid() === undefined ? ((await fetchWait(member))?.for ?? '') : 'started';
  for (const member of members) {
    await expect.poll(() => describeState(member)).toMatch(new RegExp(`^started$|${reason.source}`));
    expect(await describeState(member)).toMatch(reason);
  }
}

const LAYOUTS: readonly Layout[] = [
  { membership: 'dynamic', size: 3 },
  { membership: 'static', size: 3 },
  { membership: 'dynamic', size: 4, observers: 1 },
  { membership: 'static', size: 4, observers: 1 },
  { membership: 'dynamic', size: 5 },
  { membership: 'dynamic', size: 5, newSize: 2 },
];

const layouts = LAYOUTS.filter(({ membership }) => membership === 'static' || supportsDynamicMembership());

it.each(isLongTestRun ? layouts : layouts.slice(0, 1))(
  'leftover volumes wait beside a new installation, also while it is down: %j',
  async (layout) => {
    const { first, newMembers, newList, leftovers } = await reinstall(layout);
    const second = leftovers[0] as LocalMember;
    for (const member of leftovers) member.start();
    await expectToWait(leftovers, /belongs to the history/);
    const supervisorPids = leftovers.map(({ pid }) => pid);
    for (const member of [first, second]) {
      const { exitCode, stdout } = await member.run(['status']);
      expect(stdout).toMatch(/^\w[^:]*: \d members have conflicting data/);
      expect(stdout).not.toContain('Scaling');
      expect(exitCode).not.toBe(0);
    }

    await cutPower(...newMembers, second);
    second.start();
    await expectToWait(leftovers, /does not respond/);
    for (const member of newMembers) member.start(layout.membership === 'static' ? newList : {});
    await waitForServingMembers(...newMembers);
    await expectToWait(leftovers, /belongs to the history/);
    expect(leftovers.map(({ pid }) => pid).slice(1)).toEqual(supervisorPids.slice(1));
    expect([await read(first, '/old'), await read(first, '/new')]).toEqual(['(no-node)', 'kept']);
    if (layout.membership === 'static') return;

    for (const member of leftovers) {
      await runMemberCommand(member, 'restore', '--join');
      await waitForServingMembers(member);
      expect([await read(member, '/old'), await read(member, '/new')]).toEqual(['(no-node)', 'kept']);
    }
  },
);

if (isLongTestRun)
  it('leftover volumes with a static list do not outvote a single server that starts together with them', async () => {
    const { first, leftovers } = await reinstall({ membership: 'static', size: 3 });
    await stop(first);
    first.start();
    // The leftovers can consider the single server only once its supervisor responds.
    await expect.poll(async () => (await first.run(['live'])).exitCode).toBe(0);
    for (const member of leftovers) member.start();
    await expectToWait(leftovers, /belongs to the history/);
  });

if (isLongTestRun)
  describe.runIf(supportsDynamicMembership())('leftover volumes', () => {
    it('serve their data again once the volume of the new installation is emptied', async () => {
      const { first, leftovers } = await reinstall({ membership: 'dynamic', size: 3 });
      for (const member of leftovers) member.start();
      await expectToWait(leftovers, /belongs to the history/);
      await stop(first);
      wipeMemberVolume(first);
      first.start();
      await waitForServingMembers(first, ...leftovers);
      expect(await read(first, '/old')).toBe('kept');
    });

    it('wait for a leader whose supervisor is slow to respond', async () => {
      const { first, leftovers } = await reinstall({ membership: 'dynamic', size: 3 });
      await pause([first], 'supervisor', async () => {
        for (const member of leftovers) member.start();
        // Until the leftovers have heard each other, they wait in any case.
        await sleep(10_000);
        expect(leftovers.map((member) => member.jvmPid())).toEqual([undefined, undefined]);
      });
      await expectToWait(leftovers, /belongs to the history/);
    });

    it('start with consent if the new installation is gone for good', async () => {
      const { first, leftovers } = await reinstall({ membership: 'dynamic', size: 3 });
      for (const member of leftovers) member.start();
      await expectToWait(leftovers, /belongs to the history/);
      await stop(first);
      await expectToWait(leftovers, /does not respond/);
      for (const member of leftovers) {
        const [, token = ''] =
          /zk-entrypoint consent (\w+)/.exec((await fetchWait(member))?.remedy ?? '') ?? [];
        await runMemberCommand(member, 'consent', token);
      }
      await waitForServingMembers(...leftovers);
      expect(await read(leftovers[0] as LocalMember, '/old')).toBe('kept');
    });

    it('that start together with the new installation leave only one quorum', async () => {
      const { first, leftovers } = await reinstall({ membership: 'dynamic', size: 3 });
      await stop(first);
      for (const member of [first, ...leftovers]) member.start();
      const countLeaders = async () => {
        const responses = await Promise.all([first, ...leftovers].map((member) => member.querySrvr()));
        return responses.filter((srvr) => srvr.serving && srvr.mode === 'leader').length;
      };
      await expect.poll(countLeaders).toBeGreaterThan(0);
      await expect.poll(async () => (await first.run(['status'])).stdout).toContain('conflicting data');
      expect(await countLeaders()).toBe(1);
    });

    it('keep a quorum that they formed while the new installation was down, which then waits', async () => {
      const { first, newList, leftovers } = await reinstall({ membership: 'dynamic', size: 3 });
      await stop(first);
      for (const member of leftovers) member.start();
      await waitForServingMembers(...leftovers);
      const jvmPids = leftovers.map((member) => member.jvmPid());
      first.start();
      await expectToWait([first], /belongs to the history/);

      // Without the others in its settings, it cannot know of them. Both quorums then keep running.
      await restartMemberAndWait(first, newList);
      expect((await leftovers[0]?.run(['status']))?.stdout).toMatch(/^Possible split brain.*unrelated data/s);
      expect(leftovers.map((member) => member.jvmPid())).toEqual(jvmPids);
      for (const member of leftovers) {
        await restartMemberAndWait(member);
        expect(await read(member, '/old')).toBe('kept');
      }
    });
  });
