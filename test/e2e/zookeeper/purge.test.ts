/** A snapshot or transaction log is deleted only when a newer snapshot has been verified and flushed to disk. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { listDataDir } from '../../../src/storage/io/list-data-files.ts';
import { hasFeature } from '../../../src/zookeeper/features.ts';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  cutPower,
  openMemberSession,
  read,
  stop,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import {
  createEarlierEntrypointLaunch,
  createEntrypointLaunch,
  getTestZooKeeperVersion,
  restartMemberAndWait,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { LATEST_RELEASE } from '../../support/releases.ts';
import { runSystemCommand } from '../../torture/machine/command.ts';
import { Volume } from '../../torture/machine/volume.ts';

/** Newest first. */
function listSnapshots({ directory }: LocalMember): string[] {
  const { path, snapshots } = listDataDir(join(directory, 'data'));
  return snapshots.map(({ name }) => join(path, name));
}

/** Returns false if the server has exited instead. */
async function startsServing(member: LocalMember): Promise<boolean> {
  await expect.poll(async () => member.pid === undefined || (await member.querySrvr()).serving).toBe(true);
  return member.pid !== undefined;
}

it.runIf(process.getuid?.() === 0)('a single server survives four restarts and a power loss', async () => {
  const ensemble = await createLocalEnsemble({
    size: 1,
    launch: (spec) =>
      createEntrypointLaunch({
        ZK_DATA_DIR: join(spec.directory, 'disk/volume/data'),
        ZK_DATA_LOG_DIR: join(spec.directory, 'disk/volume/log'),
        ZK_DISK_RESERVE: '0',
      })(spec),
  });
  const [member] = ensemble.members;
  const volume = new Volume({ directory: member.directory, name: 'disk', isMounted: true });
  onTestFinished(async () => {
    runSystemCommand('umount', '-l', volume.path);
    await ensemble.close();
  });
  member.start();
  await waitForServingMembers(member);
  for (let restart = 0; restart < 4; restart += 1) {
    await write(member, `/before-${restart}`, 'kept');
    await restartMemberAndWait(member);
  }
  await cutPower(member);
  volume.cutPower();
  volume.repair();

  member.start();
  expect(await startsServing(member), member.readLogTail()).toBe(true);
  for (const restart of [0, 3]) expect(await read(member, `/before-${restart}`)).toBe('kept');
  expect(member.readLog()).toContain('purge by zk-entrypoint every 24 h');
  expect(member.readLog()).not.toContain('Purge task');
  expect(readFileSync(join(member.directory, 'conf/zoo.cfg'), 'utf8')).toMatch(
    /^# zk-entrypoint purges instead of ZooKeeper: every 24h, .*\nautopurge.purgeInterval=0$/m,
  );
});

it.runIf(process.getuid?.() === 0)(
  'space is freed in time even if verifying a snapshot is slow',
  async () => {
    const ensemble = await createLocalEnsemble({
      size: 1,
      launch(spec) {
        const { file, args, env } = createEntrypointLaunch({
          ZK_DATA_DIR: join(spec.directory, 'volume/data'),
          ZK_DATA_LOG_DIR: join(spec.directory, 'volume/log'),
          ZK_EXTRA_CONFIG: 'snapCount=50',
          // ZooKeeper 3.4 runs out of the usual test heap, because it caches the last 500 of these large writes.
          ZK_HEAP_SIZE: '256m',
        })(spec);
        const slowReads = new URL('../../support/slow-snapshot-reads.mjs', import.meta.url);
        return { file: process.execPath, args: [`--import=${slowReads}`, '--', file, ...args], env };
      },
    });
    const [member] = ensemble.members;
    const volumePath = join(member.directory, 'volume');
    mkdirSync(volumePath);
    runSystemCommand('mount', '-t', 'tmpfs', '-o', 'size=128m', 'tmpfs', volumePath);
    onTestFinished(async () => {
      runSystemCommand('umount', '-l', volumePath);
      await ensemble.close();
    });
    member.start();
    await waitForServingMembers(member);
    await write(member, '/data', '');

    // At up to 7 MB/s, the last tenth of the volume fills faster than a snapshot is verified.
    const session = await openMemberSession(member);
    for (let count = 0; count < 1_500; count += 1) {
      const [result] = await Promise.all([session.set('/data', 'x'.repeat(100_000)), setTimeout(15)]);
      expect(result.kind, result.kind === 'done' ? '' : member.readLogTail()).toBe('done');
    }
    await session.close();
    expect(member.readLog()).toContain('disk space is low: purged');
  },
);

describe.runIf(hasFeature(getTestZooKeeperVersion(), 'digestsInFiles'))('a leader with the extension', () => {
  /** Writes until the server has finished that many more snapshots. */
  async function writeSnapshots(member: LocalMember, count: number): Promise<void> {
    const known = listSnapshots(member);
    const countNew = () => listSnapshots(member).filter((path) => !known.includes(path)).length;
    for (let index = 0; countNew() < count; index += 1)
      await write(member, `/filler-${known[0]?.split('.').at(-1)}-${index}`, '');
    await expect
      .poll(() => readFileSync(listSnapshots(member)[0] ?? '', 'latin1').endsWith('\u0001/'))
      .toBe(true);
  }

  it('keeps the intact snapshot behind three corrupt ones, also after a rollback, and purges it later', async () => {
    const variables = {
      ZK_MEMBERSHIP: 'dynamic',
      JVMFLAGS: '-Dzookeeper.snapCount=20',
      ZK_LOG_LEVEL: 'INFO',
    };
    const ensemble = await startMembers({ size: 1, launch: createEntrypointLaunch(variables) });
    onTestFinished(() => ensemble.close());
    const [member] = ensemble.members;
    await write(member, '/data', 'acknowledged');
    await writeSnapshots(member, 4);
    await stop(member);
    const snapshots = listSnapshots(member);
    for (const path of snapshots.slice(0, 3))
      writeFileSync(path, readFileSync(path, 'latin1').replace('acknowledged', 'acknowledgee'), 'latin1');

    expect((await member.run(['check'])).exitCode).toBe(0);
    member.start();
    expect(await startsServing(member), member.readLogTail()).toBe(true);
    expect(await read(member, '/data')).toBe('acknowledged');
    expect(listSnapshots(member)).toContain(snapshots[3]);

    await stop(member);
    member.start({ launch: createEarlierEntrypointLaunch(LATEST_RELEASE, variables) });
    await waitForServingMembers(member);
    expect(await read(member, '/data')).toBe('acknowledged');
    await stop(member);

    const logOffset = member.readLog().length;
    member.start({ env: { ZK_PURGE_INTERVAL: '1s' } });
    await waitForServingMembers(member);
    await writeSnapshots(member, 3);
    await expect.poll(() => listSnapshots(member).length).toBe(3);
    expect(member.readLog().slice(logOffset)).toMatch(/purged \d+ snapshots? and/);
    expect(readFileSync(join(member.directory, 'conf/zoo.cfg'), 'utf8')).toMatch(
      /^autopurge.purgeInterval=0$/m,
    );
    await restartMemberAndWait(member);
    expect(await read(member, '/data')).toBe('acknowledged');
  });
});
