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
import type { LocalMember } from '../../../scripts/lib/local-ensemble/member.ts';
import {
  cutPower,
  listMemberSnapshots,
  openMemberSession,
  queryMemberProbe,
  read,
  stop,
  write,
} from '../../../scripts/lib/local-ensemble/member-actions.ts';
import { QUARANTINE_DIR } from '../../../src/storage/io/marker-files.ts';
import { hasFeature } from '../../../src/zookeeper/features.ts';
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

/** More transactions than the leader keeps in memory for a DIFF sync (zookeeper.commitLogCount, default 500). */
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

/** Removes quarantined data, so that the limit of one repair per hour does not block the next test. */
function clearQuarantine(members: readonly LocalMember[]): void {
  for (const { directory } of members)
    for (const name of ['data', 'datalog'])
      rmSync(join(directory, name, QUARANTINE_DIR), { recursive: true, force: true });
}

/**
 * These tests share one ensemble and repeatedly corrupt the data of its third member. Repair needs ZooKeeper 3.6,
 * because in earlier versions an empty member cannot join without voting.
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

  it('when a flipped bit in the transaction log makes ZooKeeper exit, the member fetches the data again at its next start', async () => {
    const [first, , third] = ensemble.members;
    await write(first, '/flipped', 'a value that flips');
    // Valid records must follow the corrupt one, or it would look like an interrupted last write.
    for (const path of ['/after', '/last']) await write(first, path, 'kept');
    await stop(third);
    const log = findNewestTxnLog(third);
    const bytes = readFileSync(log);
    const offset = bytes.indexOf('a value that flips');
    bytes[offset] = (bytes[offset] as number) ^ 1;
    writeFileSync(log, bytes);
    third.start();
    expect((await third.exited).status).not.toBe(0);
    third.start();
    await waitForServingMembers(third);
    expect(third.readLog()).toContain('ZK-VOLUME-051');
    expect(await read(third, '/flipped')).toBe('a value that flips');
  });

  it('while the other members have no quorum, the member postpones the repair, keeps its data and passes the liveness probe', async () => {
    const [, second, third] = ensemble.members;
    await cutPower(second);
    await stop(third);
    writeFileSync(join(versionDirPath(third, 'data'), 'currentEpoch'), '');
    // ZooKeeper detects this corruption, and the next startup repairs it.
    third.start();
    expect(await third.exited).toEqual({ status: 78, signal: null });
    third.start();
    await waitForMemberLog(third, /cannot be quarantined yet.* if they have lost data too: \S/);
    expect(await queryMemberProbe(third, '/livez')).toMatch(/^200 /);
    expect([existsSync(quarantinePath(third)), third.jvmPid()]).toEqual([false, undefined]);
    second.start();
    await waitForServingMembers(...ensemble.members);
    expect(existsSync(quarantinePath(third))).toBe(true);
  });

  it('a member syncs again if it was killed after it saved a snapshot from the leader but before it updated currentEpoch', async () => {
    const [first, second, third] = ensemble.members;
    await stop(third);
    await cutPower(second);
    second.start();
    await waitForServingMembers(first, second);
    await write(first, '/meanwhile', 'kept');
    // Before it acknowledges a sync, a learner has written acceptedEpoch and the snapshot, but not currentEpoch.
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
    expect(await third.exited).toEqual({ status: 78, signal: null });
    expect(third.readLog()).toContain('note ZK-VOLUME-053');
    expect(existsSync(quarantinePath(third))).toBe(false);
  });
});

/**
 * A member that has missed too many transactions receives a snapshot (SNAP sync). Its own transaction logs then
 * have a gap, so its older snapshots cannot replace that one.
 */
describe.runIf(hasFeature(getTestZooKeeperVersion(), 'autocreate'))(
  'a member that caught up by receiving a snapshot from the leader (SNAP sync)',
  () => {
    let ensemble: Awaited<ReturnType<typeof startMembers<3>>>;
    beforeAll(async () => {
      ensemble = await startMembers({ size: 3, launch: createEntrypointLaunch({ ZK_REPAIR: 'quorum' }) });
    });
    afterAll(() => ensemble?.close());
    beforeEach(() => clearQuarantine(ensemble.members));

    it.each([
      ['is truncated', (path: string) => truncateSync(path, 200)],
      ['has a flipped bit', flipBit],
    ])(
      'if the received snapshot is damaged later, the member fetches the data again instead of loading an older snapshot (case: the snapshot %s)',
      async (label, damage) => {
        const [first, second, third] = ensemble.members;
        const oldSnapshots = listMemberSnapshots(third);
        await stop(third);
        await createManyZnodes(first, `/${label}`);
        // Force a new epoch, because ZooKeeper cannot detect missing transactions across epochs.
        await stop(second);
        second.start();
        await waitForServingMembers(first, second);
        third.start();
        await waitForServingMembers(third);
        await write(first, `/${label}/last`, 'kept');
        await stop(third);
        const [syncedSnapshot = '', ...others] = listMemberSnapshots(third).filter(
          (path) => !oldSnapshots.includes(path),
        );
        expect([oldSnapshots, others]).toEqual([[expect.any(String)], []]);
        damage(syncedSnapshot);
        const logOffset = third.readLog().length;
        third.start();
        if (damage === flipBit) {
          // Only ZooKeeper reads the whole snapshot, so it fails once and the next startup repairs the data.
          expect(await third.exited).toEqual({ status: 78, signal: null });
          third.start();
        }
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
