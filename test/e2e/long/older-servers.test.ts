/** An intact volume of a plain ZooKeeper 3.4 to 3.7 starts without a consent token, and a damaged one does not. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import { createPlainLauncher, type Launcher } from '../../support/local-ensemble/launch.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  cutPower,
  listMemberSnapshots,
  read,
  stop,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import {
  createEntrypointLaunch,
  expectNoLostWritesDuring,
  getTestJavaHome,
  IMAGE_DEFAULTS,
  restartMemberAndWait,
  runProjectScript,
  waitForMemberLog,
  waitForServingMembers,
} from '../../support/real-members.ts';

/** The version in the image of the Kubernetes tutorial. */
const TUTORIAL_RELEASE = '3.4.10';
const RELEASES = [TUTORIAL_RELEASE, '3.5', '3.6', '3.7'];

/** The plain servers keep their transaction logs in the data directory. */
const migrated = {
  launch: ((spec) =>
    createEntrypointLaunch({ ...IMAGE_DEFAULTS, ZK_DATA_LOG_DIR: join(spec.directory, 'data') })(
      spec,
    )) satisfies Launcher,
};

async function createPlainEnsemble<Size extends number>(release: string, size: Size) {
  const zkHome = runProjectScript('fetch-zookeeper', '--release', release);
  const launch = createPlainLauncher({ zkHome, javaHome: getTestJavaHome() });
  const ensemble = await createLocalEnsemble({ size, launch });
  onTestFinished(() => ensemble.close());
  return ensemble;
}

async function startAll(members: readonly LocalMember[], overrides = {}): Promise<void> {
  for (const member of members) member.start(overrides);
  await waitForServingMembers(...members);
}

/** Leaves three servers of the tutorial running, with one znode from each epoch and without any snapshot. */
async function startTutorialEnsemble(epochCount: number) {
  const { members } = await createPlainEnsemble(TUTORIAL_RELEASE, 3);
  const paths = Array.from({ length: epochCount }, (_, index) => `/epoch-${index + 1}`);
  for (const path of paths) {
    await stop(...members);
    await startAll(members);
    await write(members[0], path, 'kept');
    // A member that is behind at the next start would get a snapshot.
    await expect.poll(() => listZxids(members)).toHaveLength(1);
  }
  // A member that is late for the very first election gets an empty snapshot.
  for (const { directory } of members)
    rmSync(join(directory, 'data/version-2/snapshot.100000000'), { force: true });
  expect(members.flatMap(listMemberSnapshots)).toEqual([]);
  return { members, paths };
}

async function listZxids(members: readonly LocalMember[]) {
  const responses = await Promise.all(members.map((member) => member.querySrvr()));
  return [...new Set(responses.map((srvr) => srvr.serving && srvr.zxid))];
}

async function expectZnodes(members: readonly LocalMember[], paths: readonly string[]): Promise<void> {
  for (const member of members) for (const path of paths) expect(await read(member, path)).toBe('kept');
}

describe.each(RELEASES)('a migration from ZooKeeper %s', (release) => {
  it('works for a single server, and can be undone', async () => {
    const [member] = (await createPlainEnsemble(release, 1)).members;
    await startAll([member]);
    await write(member, '/old', 'kept');
    await restartMemberAndWait(member, migrated);
    await write(member, '/new', 'kept');
    await restartMemberAndWait(member, migrated);
    await expectZnodes([member], ['/old', '/new']);
    await restartMemberAndWait(member);
    await expectZnodes([member], ['/old', '/new']);
  });

  it.each(['first', 'last'])(
    'loses no write if the leader is replaced %s, nor on the way back',
    async (turn) => {
      const ensemble = await createPlainEnsemble(release, 3);
      const { members } = ensemble;
      await startAll(members);
      const replaceAll = async (overrides: object) => {
        const leader = await ensemble.leader();
        const followers = members.filter((member) => member !== leader);
        for (const member of turn === 'first' ? [leader, ...followers] : [...followers, leader]) {
          await restartMemberAndWait(member, overrides);
          await waitForServingMembers(...members);
        }
      };
      await expectNoLostWritesDuring(members, () => replaceAll(migrated), 20);
      await expect.poll(async () => (await members[0].run(['status'], migrated)).stdout).toMatch(/^Healthy/);
      await expectNoLostWritesDuring(members, () => replaceAll({}), 20);
    },
  );
});

describe('volumes of the tutorial without a snapshot', () => {
  it.each([1, 3])(
    'start together after %d epochs, also if the first start is cut short',
    async (epochCount) => {
      const { members, paths } = await startTutorialEnsemble(epochCount);
      await stop(...members);
      for (const member of members) member.start(migrated);
      await waitForMemberLog(members[0], 'replays them from an empty snapshot');
      await cutPower(members[0]);
      members[0].start(migrated);
      await waitForServingMembers(...members);
      await expectZnodes(members, paths);
    },
  );

  it('start if a rolling update replaces the second pod before the first has joined', async () => {
    const { members, paths } = await startTutorialEnsemble(2);
    const [, second, third] = members;
    await stop(second, third);
    third.start(migrated);
    await waitForMemberLog(third, 'waits until a quorum serves, or until other voters confirm them');
    expect(third.jvmPid()).toBeUndefined();
    expect((await third.run(['ready'], migrated)).exitCode).toBe(0);
    expect((await third.run(['check'], migrated)).stdout).toContain('would wait');
    second.start(migrated);
    await waitForServingMembers(...members);
    await expectZnodes(members, paths);
  });

  it('start alone with the consent token that the wait names', async () => {
    const { members, paths } = await startTutorialEnsemble(2);
    const [first, second, third] = members;
    await stop(...members);
    first.start(migrated);
    const advice = /zk-entrypoint consent (\w+)/;
    await waitForMemberLog(first, advice);
    const [, token = ''] = advice.exec(first.readLog()) ?? [];
    expect(await first.run(['consent', token], migrated)).toMatchObject({ exitCode: 0 });
    await expect.poll(() => first.jvmPid()).toBeDefined();
    // The others are still plain servers, so they confirm nothing.
    await startAll([second, third]);
    await waitForServingMembers(...members);
    await expectZnodes(members, paths);
  });

  it('get their data from a serving quorum if their logs prove too little', async () => {
    const { members, paths } = await startTutorialEnsemble(2);
    await restartMemberAndWait(members[0], migrated);
    expect(members[0].readLog()).toContain('this member syncs from the leader');
    await expectZnodes(members, paths);
  });

  it('start if no client has ever connected', async () => {
    const { members } = await createPlainEnsemble(TUTORIAL_RELEASE, 3);
    await startAll(members);
    for (const member of members) {
      await restartMemberAndWait(member, migrated);
      await waitForServingMembers(...members);
    }
    await write(members[0], '/new', 'kept');
    await expectZnodes(members, ['/new']);
  });

  it.each([
    ['is refused once a new znode shows the loss', true],
    ['does not start if no new znode shows the loss', false],
  ])('a majority that lost the snapshot of a standalone server %s', async (_, writesAgain) => {
    const { members, memberAddresses } = await createPlainEnsemble(TUTORIAL_RELEASE, 3);
    const [first, ...others] = members;
    await startAll([first], { memberAddresses: memberAddresses.slice(0, 1) });
    await write(first, '/standalone', 'kept');
    await stop(first);
    // The first server must take part in the first election, or the other two would form an empty ensemble.
    await startAll([first, others[0]]);
    await startAll([others[1]]);
    if (writesAgain) await write(first, '/later', 'kept');
    await expectZnodes(members, ['/standalone']);
    await stop(...members);
    for (const path of others.flatMap(listMemberSnapshots)) rmSync(path);

    for (const member of others) member.start(migrated);
    for (const member of others) {
      if (writesAgain) expect(await member.waitForExit()).toMatchObject({ status: 78 });
      await waitForMemberLog(member, writesAgain ? 'ZK-VOLUME-004' : 'waits until a quorum serves');
    }
    if (writesAgain) return;
    first.start(migrated);
    await waitForMemberLog(first, /ZK-VOLUME-080|waits until a quorum serves/);
    expect(others.map((member) => member.jvmPid())).toEqual([undefined, undefined]);
  });
});
