import {
  copyFileSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { QUARANTINE_DIR } from '../../../src/storage/io/quarantine.ts';
import { hasFeature } from '../../../src/zookeeper/features.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  cutPower,
  listMemberSnapshots,
  openMemberSession,
  queryMemberProbe,
  read,
  stop,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import {
  createEntrypointLaunch,
  expectNoLostWritesDuring,
  getTestZooKeeperVersion,
  startMembers,
  waitForMemberLog,
  waitForServingMembers,
} from '../../support/real-members.ts';

const quarantinePath = ({ directory }: LocalMember) => join(directory, 'data', QUARANTINE_DIR);
const versionDirPath = ({ directory }: LocalMember, name: 'data' | 'datalog') =>
  join(directory, name, 'version-2');

/** Returns the path of the member's newest transaction log. */
function findNewestTxnLog(member: LocalMember): string {
  const names = readdirSync(versionDirPath(member, 'datalog')).filter((name) => name.startsWith('log.'));
  const parseZxid = (name: string) => Number.parseInt(name.slice('log.'.length), 16);
  const newest = names.toSorted((one, other) => parseZxid(one) - parseZxid(other)).at(-1) as string;
  return join(versionDirPath(member, 'datalog'), newest);
}

/**
 * Waits until the member has written the creation of a znode to its newest transaction log. A write is acknowledged as
 * soon as a quorum has logged it, and that quorum may not include this member.
 */
async function waitUntilLogged(member: LocalMember, path: string): Promise<void> {
  const isLogged = () => readFileSync(findNewestTxnLog(member)).includes(path);
  await expect.poll(isLogged, { message: `${member.name} has not logged ${path}`, interval: 250 }).toBe(true);
}

/**
 * Enough writes to force a sync from a snapshot, because the leader keeps only 500 transactions in memory
 * (zookeeper.commitLogCount).
 */
const WRITES_FOR_SNAP_SYNC = 600;

async function createManyZnodes(member: LocalMember, parent: string): Promise<void> {
  const session = await openMemberSession(member);
  const create = (path: string) => session.create({ path, value: 'kept', ephemeral: false });
  const results = [await create(parent)];
  results.push(
    ...(await Promise.all(
      Array.from({ length: WRITES_FOR_SNAP_SYNC }, (_, index) => create(`${parent}/${index}`)),
    )),
  );
  await session.close();
  expect(results.filter(({ kind }) => kind === 'failed')).toEqual([]);
}

function flipBit(path: string): void {
  const bytes = readFileSync(path);
  const offset = bytes.indexOf('kept');
  bytes[offset] = (bytes[offset] as number) ^ 1;
  writeFileSync(path, bytes);
}

/**
 * Deletes the corrupt data that earlier repairs moved aside. A member repairs itself at most once per hour, and that
 * data would count as a recent repair.
 */
function clearQuarantine(members: readonly LocalMember[]): void {
  for (const { directory } of members)
    for (const name of ['data', 'datalog'])
      rmSync(join(directory, name, QUARANTINE_DIR), { recursive: true, force: true });
}

/**
 * These tests share one ensemble and repeatedly corrupt the data of its third member. Automatic repair needs ZooKeeper
 * 3.6 or later, because in earlier versions an empty member cannot join without voting.
 */
describe.runIf(hasFeature(getTestZooKeeperVersion(), 'autocreate'))('a member with corrupt data', () => {
  let ensemble: Awaited<ReturnType<typeof startMembers<3>>>;
  beforeAll(async () => {
    ensemble = await startMembers({ size: 3, launch: createEntrypointLaunch({ ZK_REPAIR: 'quorum' }) });
    for (const path of ['/early', '/later']) await write(ensemble.members[0], path, 'kept');
  });
  afterAll(() => ensemble?.close());
  beforeEach(() => clearQuarantine(ensemble.members));

  it('a member whose snapshots are truncated fetches the data again from the other members while clients keep writing', async () => {
    const { members } = ensemble;
    const [, , third] = members;
    await expectNoLostWritesDuring(members, async () => {
      await stop(third);
      for (const path of listMemberSnapshots(third)) truncateSync(path, 40);
      third.start();
      await waitForServingMembers(third);
    });
    expect(third.readLog()).toMatch(/warning ZK-VOLUME-052 [^\n]*ZK-VOLUME-005/);
    expect(readdirSync(quarantinePath(third))).toHaveLength(1);
  });

  it('when a flipped bit in the transaction log makes ZooKeeper exit, the member fetches the data from its peers at its next start', async () => {
    const [first, , third] = ensemble.members;
    await write(first, '/flipped', 'a value that flips');
    // Write more transactions after the one that will be corrupted. A corrupt last record would look like a harmless
    // interrupted write.
    for (const path of ['/after', '/last']) await write(first, path, 'kept');
    await waitUntilLogged(third, '/last');
    await stop(third);
    const log = findNewestTxnLog(third);
    const bytes = readFileSync(log);
    const offset = bytes.indexOf('a value that flips');
    bytes[offset] = (bytes[offset] as number) ^ 1;
    writeFileSync(log, bytes);
    third.start();
    expect((await third.waitForExit()).status).not.toBe(0);
    third.start();
    await waitForServingMembers(third);
    expect(third.readLog()).toContain('ZK-VOLUME-051');
    expect(await read(third, '/flipped')).toBe('a value that flips');
  });

  it('while the other members have no quorum, the member postpones replacing its corrupt data and keeps passing the liveness probe', async () => {
    const [, second, third] = ensemble.members;
    await cutPower(second);
    await stop(third);
    writeFileSync(join(versionDirPath(third, 'data'), 'currentEpoch'), '');
    // The first start fails when ZooKeeper reads the empty currentEpoch file. zk-entrypoint attempts the repair at the
    // second start.
    third.start();
    expect(await third.waitForExit()).toEqual({ status: 78, signal: null });
    third.start();
    await waitForMemberLog(third, /cannot be quarantined yet.* if they have lost data too: \S/);
    expect(await queryMemberProbe(third, '/livez')).toMatch(/^200 /);
    expect([existsSync(quarantinePath(third)), third.jvmPid()]).toEqual([false, undefined]);
    second.start();
    await waitForServingMembers(...ensemble.members);
    expect(existsSync(quarantinePath(third))).toBe(true);
  });

  it('a member whose currentEpoch is corrupted to a higher number is repaired, and not taken for the only one with new data', async () => {
    const [, , third] = ensemble.members;
    await stop(third);
    await waitForServingMembers(...ensemble.members.slice(0, 2));
    writeFileSync(join(versionDirPath(third, 'data'), 'currentEpoch'), '500');
    third.start();
    expect((await third.waitForExit()).status).not.toBe(0);
    third.start();
    await waitForServingMembers(third);
    expect(await read(third, '/early')).toBe('kept');
  });

  it('a member syncs again if it was killed after it saved a snapshot from the leader but before it updated currentEpoch', async () => {
    const [first, second, third] = ensemble.members;
    await stop(third);
    await cutPower(second);
    second.start();
    await waitForServingMembers(first, second);
    await write(first, '/meanwhile', 'kept');
    // Recreate the files of a follower that was killed during a sync: acceptedEpoch and the snapshot are new, but
    // currentEpoch is still old.
    const epoch = readFileSync(join(versionDirPath(first, 'data'), 'acceptedEpoch'), 'utf8');
    writeFileSync(join(versionDirPath(third, 'data'), 'acceptedEpoch'), epoch);
    const [peerSnapshot = ''] = [first, second].flatMap(listMemberSnapshots);
    copyFileSync(peerSnapshot, join(versionDirPath(third, 'data'), `snapshot.${epoch.trim()}00000001`));
    third.start();
    await waitForServingMembers(third);
    expect(third.readLog()).toContain('renamed an unusable snapshot');
    for (const path of ['/early', '/later', '/meanwhile']) expect(await read(third, path)).toBe('kept');
  });

  it('with ZK_REPAIR=off, the member refuses to start and leaves its corrupt data in place', async () => {
    const [, , third] = ensemble.members;
    await stop(third);
    writeFileSync(join(versionDirPath(third, 'data'), 'currentEpoch'), 'x');
    third.start({ env: { ZK_REPAIR: 'off' } });
    expect(await third.waitForExit()).toEqual({ status: 78, signal: null });
    expect(third.readLog()).toContain('note ZK-VOLUME-053');
    expect(existsSync(quarantinePath(third))).toBe(false);
  });
});

/**
 * A member that has missed too many transactions receives a snapshot from the leader (SNAP sync), which leaves a gap in
 * its transaction logs. If that snapshot is damaged later, loading an older snapshot would lose the writes in the gap.
 */
describe.runIf(hasFeature(getTestZooKeeperVersion(), 'autocreate'))(
  'a member that caught up by receiving a snapshot from the leader (SNAP sync)',
  () => {
    let ensemble: Awaited<ReturnType<typeof startMembers<3>>>;
    beforeAll(async () => {
      // With the extension, the member would catch up from the leader's log.
      const launch = createEntrypointLaunch({ ZK_REPAIR: 'quorum', ZK_EXTENSION: 'false' });
      ensemble = await startMembers({ size: 3, launch });
    });
    afterAll(() => ensemble?.close());
    beforeEach(() => clearQuarantine(ensemble.members));

    it.each([
      ['is truncated', (path: string) => truncateSync(path, 200)],
      ['has a flipped bit', flipBit],
    ])(
      'if that snapshot is damaged later, the member syncs from its peers again instead of loading an older snapshot (case: the snapshot %s)',
      async (label, damage) => {
        const [first, second, third] = ensemble.members;
        const oldSnapshots = listMemberSnapshots(third);
        await stop(third);
        await createManyZnodes(first, `/${label}`);
        // Restart a member to force a new epoch. This is the dangerous case, because ZooKeeper does not notice a log
        // gap that spans two epochs.
        await stop(second);
        second.start();
        await waitForServingMembers(first, second);
        third.start();
        await waitForServingMembers(third);
        await write(first, `/${label}/last`, 'kept');
        // The transaction logs have a gap only once they contain a transaction from after the snapshot.
        await waitUntilLogged(third, `/${label}/last`);
        await stop(third);
        const [syncedSnapshot = '', ...others] = listMemberSnapshots(third).filter(
          (path) => !oldSnapshots.includes(path),
        );
        expect([oldSnapshots, others]).toEqual([[expect.any(String)], []]);
        damage(syncedSnapshot);
        const logOffset = third.readLog().length;
        third.start();
        await waitForServingMembers(third);
        expect(third.readLog().slice(logOffset)).toMatch(
          /warning ZK-VOLUME-052 [^\n]*ZK-VOLUME-005 [^\n]*cannot be read, and an older/,
        );
        for (const path of [`/${label}`, `/${label}/0`, `/${label}/last`])
          expect(await read(third, path)).toBe('kept');
      },
    );
  },
);
