import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream, existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { hasFeature } from '../../../src/zookeeper/features.ts';
import { fetchToolOrSkip } from '../../support/helm.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  listMemberSnapshots,
  read,
  stop,
  wipeMemberVolume,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import { findMissingWrites, Writer } from '../../support/local-ensemble/writer.ts';
import { putMembersOnHold, runMemberCommand } from '../../support/member-commands.ts';
import {
  createEntrypointLaunch,
  getTestZooKeeperVersion,
  restartMemberAndWait,
  startMembers,
  takesSnapshotAtStart,
  waitForMemberLog,
  waitForServingMembers,
} from '../../support/real-members.ts';

describe('backup and manual restore', () => {
  let ensemble: Awaited<ReturnType<typeof startMembers<3>>>;
  beforeAll(async () => {
    ensemble = await startMembers({ size: 3, launch: createEntrypointLaunch() });
  });
  afterAll(() => ensemble?.close());

  it('restoring a backup that was taken under load gives every member the writes from before the backup, and discards later writes', async () => {
    const { members } = ensemble;
    const [first, second, third] = members;
    const archive = join(first.directory, 'zk.tar');
    await write(first, '/written', '');
    const writer = new Writer(members, '/written', { pauseMs: 2 });
    await expect.poll(() => writer.acknowledgedCount).toBeGreaterThan(200);
    const writesBeforeBackup = writer.acknowledgedCount;
    expect(await runMemberCommand(third, 'backup', '--to', archive)).toContain('can be restored');
    const writesAfterBackup = writer.acknowledgedCount;
    await expect.poll(() => writer.acknowledgedCount).toBeGreaterThan(writesAfterBackup + 200);
    const { acknowledged } = await writer.end();
    expect(await runMemberCommand(first, 'backup', '--list', archive)).toMatch(
      /, members 1=.*\nrestorable .*\nlog\./s,
    );
    expect(execFileSync('tar', ['-tf', archive], { encoding: 'utf8' })).toMatch(/^manifest.json\nsnapshot\./);

    await putMembersOnHold(...members);
    await runMemberCommand(first, 'restore', archive);
    for (const other of [second, third]) await runMemberCommand(other, 'restore', '--join');
    for (const member of members) await runMemberCommand(member, 'release');
    await waitForServingMembers(...members);
    for (const member of members) {
      const missing = await findMissingWrites(member, '/written', acknowledged);
      expect(missing.every((number) => number >= writesBeforeBackup)).toBe(true);
      expect(missing).toEqual(acknowledged.slice(acknowledged.length - missing.length));
      expect(missing.length).toBeGreaterThanOrEqual(200);
    }
    await write(second, '/afterwards', 'works');
  });

  it('when two members that were left out of a restore come back, they wait instead of overwriting the restored data with their old data', async () => {
    const [first, second, third] = ensemble.members;
    const archive = join(first.directory, 'zk.tar');
    await runMemberCommand(first, 'backup', '--to', archive);
    await write(first, '/lost', 'written after the backup');
    await stop(second, third);
    await putMembersOnHold(first);
    const refused = await first.run(['restore', archive]);
    expect([refused.exitCode, refused.stderr]).toEqual([69, expect.stringContaining('is unreachable')]);
    const excludedHosts = [second, third].map(({ host }) => host);
    await runMemberCommand(first, 'restore', archive, '--without', ...excludedHosts);
    await runMemberCommand(first, 'release');
    await expect.poll(() => first.jvmPid()).toBeDefined();
    for (const other of [second, third]) other.start();
    for (const other of [second, third])
      await waitForMemberLog(
        other,
        /was restored from a backup, but this member still has the data from before/,
      );
    expect([second.jvmPid(), third.jvmPid()]).toEqual([undefined, undefined]);
    for (const other of [second, third]) await runMemberCommand(other, 'restore', '--join');
    await waitForServingMembers(...ensemble.members);
    expect(first.readLog()).not.toContain('a conflict with another history');
    expect(await read(third, '/lost')).toBe('(no-node)');
    expect(await read(third, '/afterwards')).toBe('works');
  });

  it.runIf(takesSnapshotAtStart())(
    'the `restore` command changes nothing if the archive is truncated, or if ZooKeeper is started while the archive is being read',
    async () => {
      const standalone = await startMembers({ size: 1, launch: createEntrypointLaunch() });
      onTestFinished(() => standalone.close());
      const [member] = standalone.members;
      const [archive, pipe] = ['zk.tar', 'pipe'].map((name) => join(member.directory, name)) as [
        string,
        string,
      ];
      await runMemberCommand(member, 'backup', '--to', archive);
      execFileSync('mkfifo', [pipe]);
      for (const [missingBytes, message] of [
        [0, 'is still running'],
        [1, 'end-of-archive marker is missing'],
      ] as const) {
        await putMembersOnHold(member);
        const restoring = member.run(['restore', pipe]);
        const pipeStream = createWriteStream(pipe);
        const bytes = readFileSync(archive);
        pipeStream.write(bytes.subarray(0, 512));
        // Opening a FIFO blocks until it has a reader, so also watch for a command that exits without opening it.
        const earlyExit = await Promise.race([once(pipeStream, 'open').then(() => undefined), restoring]);
        expect(earlyExit, 'the command exited before it opened the archive').toBeUndefined();
        await runMemberCommand(member, 'release');
        await waitForServingMembers(member);
        pipeStream.end(bytes.subarray(512, bytes.length - missingBytes));
        expect(await restoring).toMatchObject({ exitCode: 69, stderr: expect.stringContaining(message) });
        expect(existsSync(join(member.directory, 'data/zk-entrypoint.restore'))).toBe(false);
      }
      await write(member, '/afterwards', 'works');
    },
  );

  it('a standalone server can be restored to a point in time, and its zxid does not go backwards', async () => {
    const [first, , third] = ensemble.members;
    const archive = join(first.directory, 'zk.tar');
    const restorePoint = new Date();
    await expect.poll(() => new Date()).not.toEqual(restorePoint);
    await write(first, '/later', 'a mistake');
    await runMemberCommand(third, 'backup', '--to', archive);
    const { zxid: lastZxid } = (await third.querySrvr()) as { zxid: string };
    const standalone = await startMembers({ size: 1, launch: createEntrypointLaunch() });
    onTestFinished(() => standalone.close());
    const [member] = standalone.members;
    await putMembersOnHold(member);
    await runMemberCommand(member, 'restore', archive, '--at', restorePoint.toISOString());
    // `restore --join` discards the local data in order to sync from a peer. A standalone server has no peer, so the
    // command must be refused.
    const refused = await member.run(['restore', '--join']);
    expect([refused.exitCode, refused.stderr]).toEqual([78, expect.stringContaining('the only member')]);
    await runMemberCommand(member, 'release');
    await waitForServingMembers(member);
    expect([await read(member, '/afterwards'), await read(member, '/later')]).toEqual(['works', '(no-node)']);
    const { zxid } = (await member.querySrvr()) as { zxid: string };
    expect(BigInt(zxid)).toBeGreaterThan(BigInt(lastZxid));
    await write(member, '/alone', 'works');
  });
});

describe('backup and restore safeguards in a three-member ensemble', () => {
  it.runIf(takesSnapshotAtStart())(
    '`backup --since` is refused on a member whose transaction logs have a gap because it caught up from a snapshot',
    async () => {
      // With the extension, the member would catch up from the leader's log.
      const ensemble = await startMembers({
        size: 3,
        launch: createEntrypointLaunch({ ZK_EXTENSION: 'false' }),
      });
      onTestFinished(() => ensemble.close());
      const oldLeader = await ensemble.leader();
      const others = ensemble.members.filter((member) => member !== oldLeader);
      const [other] = others as [LocalMember];
      await write(oldLeader, '/written', '');
      const since = new Date().toISOString();
      await stop(oldLeader);
      await waitForServingMembers(...others);
      const writer = new Writer(others, '/written', { pauseMs: 0 });
      // Write more than the 500 transactions that the leader keeps in memory, so that the stopped member must catch up
      // from a snapshot.
      await expect.poll(() => writer.acknowledgedCount).toBeGreaterThan(700);
      const { acknowledged } = await writer.end();
      oldLeader.start();
      await waitForServingMembers(oldLeader);
      await write(oldLeader, '/after-sync', '');
      const archive = join(ensemble.directory, 'zk.tar');
      const refused = await oldLeader.run(['backup', '--to', archive, '--since', since]);
      expect([refused.exitCode, refused.stderr]).toEqual([69, expect.stringContaining('SNAP sync')]);
      await runMemberCommand(other, 'backup', '--to', archive, '--since', since);

      await runMemberCommand(oldLeader, 'backup', '--to', archive);
      await putMembersOnHold(...ensemble.members);
      const tooEarly = await other.run(['restore', archive, '--at', since]);
      expect([tooEarly.exitCode, tooEarly.stderr]).toEqual([69, expect.stringContaining('begins at')]);
      await runMemberCommand(other, 'restore', archive);
      for (const member of ensemble.members)
        if (member !== other) await runMemberCommand(member, 'restore', '--join');
      for (const member of ensemble.members) await runMemberCommand(member, 'release');
      await waitForServingMembers(...ensemble.members);
      expect(await findMissingWrites(oldLeader, '/written', acknowledged)).toEqual([]);
    },
  );

  it('`restore --join`, which discards the data of a member, is refused until a member is restored, and on the last member that has data', async () => {
    const ensemble = await startMembers({ size: 3, launch: createEntrypointLaunch() });
    onTestFinished(() => ensemble.close());
    const [first, second, third] = ensemble.members;
    await write(first, '/kept', 'data');
    await putMembersOnHold(...ensemble.members);
    const archive = join(ensemble.directory, 'zk.tar');
    await runMemberCommand(third, 'backup', '--to', archive);
    const expectJoinRefused = async (member: LocalMember, message: string) =>
      expect(await member.run(['restore', '--join'])).toMatchObject({
        exitCode: 78,
        stderr: expect.stringContaining(message),
      });
    await expectJoinRefused(first, 'no voter has been restored');
    await runMemberCommand(third, 'restore', archive);
    for (const member of [first, second]) await runMemberCommand(member, 'restore', '--join');
    await expectJoinRefused(third, 'may need the data of this member');
    await stop(third);
    wipeMemberVolume(third);
    third.start();
    for (const member of [first, second]) await runMemberCommand(member, 'release');
    for (const member of ensemble.members)
      await waitForMemberLog(member, /waits for restored data, but no member has any/);
    expect(ensemble.members.map((member) => member.jvmPid())).toEqual([undefined, undefined, undefined]);
  });
});

describe.each(['gz', 'snappy'])('a server with compressed snapshots (method: %s)', (method) => {
  // Debian's ZooKeeper needs native libraries for snappy.
  const libraries = method === 'snappy' ? fetchToolOrSkip('snappy') : undefined;

  it.runIf(libraries !== '' && hasFeature(getTestZooKeeperVersion(), 'readsPackedSnapshots'))(
    'a server with a large znode can be backed up, and reports that jute.maxbuffer is too small if it restarts with the default limit',
    async () => {
      const config = {
        ZK_EXTRA_CONFIG: `snapshot.compression.method=${method}`,
        ...(libraries && { LD_LIBRARY_PATH: `${libraries}:${libraries}/jni` }),
      };
      const largeBuffer = { env: { JVMFLAGS: '-Djute.maxbuffer=8388608' } };
      const ensemble = await startMembers({
        size: 1,
        launch: createEntrypointLaunch({ ...config, ...largeBuffer.env }),
      });
      onTestFinished(() => ensemble.close());
      const [member] = ensemble.members;
      await write(member, '/large', 'x'.repeat(2_500_000));
      await restartMemberAndWait(member);
      const [newest] = listMemberSnapshots(member).filter((path) => !path.includes('snapshot.0.'));
      expect(newest).toMatch(new RegExp(`\\.${method}$`));
      expect(await runMemberCommand(member, 'backup', '--to', join(ensemble.directory, 'zk.tar'))).toMatch(
        /can be restored; .*-Djute.maxbuffer=3145728/,
      );
      await stop(member);
      // Remove the initial snapshot, as a purge would, so that the server cannot fall back to it.
      rmSync(join(member.directory, `data/version-2/snapshot.0.${method}`));
      member.start({ env: { JVMFLAGS: '' } });
      expect(await member.waitForExit()).toMatchObject({ status: 78 });
      await waitForMemberLog(member, 'ZK-VOLUME-057');
    },
  );
});
