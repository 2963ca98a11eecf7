/** Large writes, and the pacing of snapshots. */
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { hasFeature } from '../../../src/zookeeper/features.ts';
import { pause } from '../../support/dead-nodes.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  cutPower,
  listMemberSnapshots,
  openMemberSession,
  read,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import { isLongTestRun } from '../../support/long.ts';
import {
  buildTestExtension,
  createEntrypointLaunch,
  getTestZooKeeperVersion,
  restartMemberAndWait,
  STATIC_MEMBERSHIP,
  startMembers,
  waitForMemberLog,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { readTree } from '../../torture/checker/read-tree.ts';

const hasExtension = hasFeature(getTestZooKeeperVersion(), 'fitsExtension');

beforeAll(buildTestExtension);

async function start<Size extends number>(size: Size, env: Readonly<Record<string, string>>) {
  const ensemble = await startMembers({ size, launch: createEntrypointLaunch(env) });
  onTestFinished(() => ensemble.close());
  return ensemble;
}

/** Rewrites the root znode, and returns the number of writes that were acknowledged before the first failure. */
async function rewrite(member: LocalMember, count: number, bytes = 0): Promise<number> {
  const session = await openMemberSession(member);
  let done = 0;
  while (done < count && (await session.set('/', String(done).padEnd(bytes))).kind === 'done') done += 1;
  await session.close();
  return done;
}

const properties = (values: Readonly<Record<string, number>>) =>
  Object.entries(values)
    .map(([name, value]) => `-D${name}=${value}`)
    .join(' ');

describe('a large znode that is rewritten often', () => {
  it.runIf(hasExtension)('does not exhaust the heap of an ensemble in which a member restarts', async () => {
    // The long run has the chart's heap and the default garbage collector.
    const [count, env] = isLongTestRun ? [5_000, { ZK_HEAP_SIZE: '512m', JVMFLAGS: '' }] : [240, {}];
    const ensemble = await start(3, { ZK_HEAP_SIZE: '128m', ZK_TICK_TIME: '2000', ...env });
    const leader = await ensemble.leader();
    const follower = ensemble.members.find((member) => member !== leader) as LocalMember;
    expect(await rewrite(leader, count / 4, 900_000)).toBe(count / 4);
    const [done] = await Promise.all([
      rewrite(leader, 0.75 * count, 900_000),
      restartMemberAndWait(follower),
    ]);
    expect(done).toBe(0.75 * count);
    await write(leader, '/last', 'write');
    const [first, ...others] = await Promise.all(
      ensemble.members.map((member) => readTree(member, ['/last'])),
    );
    expect(others).toEqual([first, first]);
    for (const member of ensemble.members) {
      expect(Number(await read(member, '/'))).toBe(done - 1);
      expect(member.readLog()).not.toMatch(/OutOfMemoryError|digest.* not match/i);
    }
  });

  it('is named when it exhausts the heap of a server without the extension, and the advised heap suffices', async () => {
    const { members } = await start(1, { ZK_HEAP_SIZE: '64m', ZK_EXTENSION: 'false' });
    const [member] = members;
    expect(await rewrite(member, 600, 150_000)).toBeLessThan(600);
    await member.waitForExit();
    const message = member.readLogTail();
    expect(message).toContain('caches its recent transactions');
    expect((await member.run(['inspect'])).stdout).toContain('Recent writes are large');
    const [, heap = ''] = /raise ZK_HEAP_SIZE to (\d+m)/.exec(message) ?? [];
    member.start({ env: { ZK_HEAP_SIZE: heap } });
    await waitForServingMembers(member);
    expect(await rewrite(member, 600, 150_000)).toBe(600);
    await rewrite(member, 500);
    expect((await member.run(['inspect'])).stdout).not.toContain('Recent writes');
  });
});

describe.runIf(hasExtension)('a snapshot that is due', () => {
  const LONG_PAUSE = { 'zookeeper.snapCount': 50, 'zkentrypoint.snapshotPauseFactor': 1e7 };
  const startSoleLeader = async (flags: Readonly<Record<string, number>>, config = '') => {
    const ZK_EXTRA_CONFIG = `preAllocSize=8\n${config}`;
    const env = { ZK_MEMBERSHIP: 'dynamic', ZK_EXTRA_CONFIG, SERVER_JVMFLAGS: properties(flags) };
    const [member] = (await start(1, env)).members;
    const before = listMemberSnapshots(member).length;
    return { member, countNew: () => listMemberSnapshots(member).length - before };
  };

  it('is put off while the last one is recent, until the log has reached its bound', async () => {
    const { member, countNew } = await startSoleLeader({
      ...LONG_PAUSE,
      'zkentrypoint.pacedLogBytes': 500_000,
    });
    await rewrite(member, 200);
    expect(countNew()).toBe(0);
    expect(readdirSync(join(member.directory, 'datalog/version-2')).length).toBeGreaterThan(3);
    await cutPower(member);
    member.start();
    await waitForServingMembers(member);
    expect(await read(member, '/')).toBe('199');
    const afterRestart = countNew();
    await rewrite(member, 1_000);
    await expect.poll(countNew).toBeGreaterThan(afterRestart);
  });

  it('is written once snapSizeLimitInKb is reached', async () => {
    const flags = { ...LONG_PAUSE, 'zkentrypoint.pacedLogBytes': 1e9 };
    const { member, countNew } = await startSoleLeader(flags, 'snapSizeLimitInKb=256');
    await rewrite(member, 300, 1_000);
    await expect.poll(countNew).toBeGreaterThan(0);
  });

  it('is written at the snapCount that the user has set, however large the data', async () => {
    const { member, countNew } = await startSoleLeader(LONG_PAUSE);
    for (const name of 'abcd') await write(member, `/${name}`, 'x'.repeat(900_000));
    await restartMemberAndWait(member);
    const before = countNew();
    await rewrite(member, 120);
    await expect.poll(countNew).toBeGreaterThan(before);
    expect(member.readLog()).not.toContain('Putting off');
  });
});

describe.runIf(hasExtension)('a new leader with a long log', () => {
  const LONG_LOG = {
    ...STATIC_MEMBERSHIP,
    ZK_TICK_TIME: '2000',
    SERVER_JVMFLAGS: properties({ 'zkentrypoint.smallDataBytes': 0, 'zkentrypoint.shortLogCount': 0 }),
  };

  it('keeps a write that it had logged but not committed, without reading the log', async () => {
    const ensemble = await start(2, LONG_LOG);
    const leader = await ensemble.leader();
    const follower = ensemble.members.find((member) => member !== leader) as LocalMember;
    const session = await openMemberSession(leader);
    const logDir = join(leader.directory, 'datalog/version-2');
    const isLogged = () =>
      readdirSync(logDir).some((name) => readFileSync(join(logDir, name)).includes('/pending'));
    const logOffset = leader.readLog().length;
    await pause([follower], 'JVM', async () => {
      void session.create({ path: '/pending', value: 'kept', ephemeral: false });
      await expect.poll(isLogged).toBe(true);
      await cutPower(follower);
    });
    follower.start();
    await waitForServingMembers(follower);
    for (const member of ensemble.members) expect(await read(member, '/pending')).toBe('kept');
    expect(leader.readLog().slice(logOffset)).toContain('Leading without a new snapshot');
    expect(leader.readLog().slice(logOffset)).not.toContain('txns loaded in');
  });

  it('serves first, and writes a snapshot once it has found that its logs were deleted', async () => {
    const ensemble = await start(2, LONG_LOG);
    const leader = await ensemble.leader();
    const follower = ensemble.members.find((member) => member !== leader) as LocalMember;
    await write(leader, '/kept', 'data');
    const logDir = join(leader.directory, 'datalog/version-2');
    for (const name of readdirSync(logDir)) rmSync(join(logDir, name));
    const snapshots = listMemberSnapshots(leader).length;
    await restartMemberAndWait(follower);
    await waitForMemberLog(leader, 'Leading without a new snapshot');
    await expect
      .poll(() => rewrite(leader, 1).then(() => listMemberSnapshots(leader).length))
      .toBeGreaterThan(snapshots);
  });
});
