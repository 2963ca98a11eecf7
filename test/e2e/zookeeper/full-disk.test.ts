import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { isKeySupportedBy } from '../../../src/zookeeper/config-keys.ts';
import { connectToMember } from '../../../src/zookeeper/io/client.ts';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { openMemberSession, stop } from '../../support/local-ensemble/member-actions.ts';
import {
  createEntrypointLaunch,
  getTestZooKeeperVersion,
  waitForMemberLog,
  waitForServingMembers,
} from '../../support/real-members.ts';

const MIB = 1_048_576;
const VOLUME_MIB = 64;
const VALUE = 'x'.repeat(100_000);

const volumePath = ({ directory }: { readonly directory: string }) => join(directory, 'volume');
const reserveFilePath = (member: LocalMember) => join(volumePath(member), 'data/zk-entrypoint.reserve');
const fillerFilePath = (member: LocalMember) => join(volumePath(member), 'filler');

/** Uses up space on the member's volume, as another program might. */
const fillVolume = (member: LocalMember, bytes: number) =>
  appendFileSync(fillerFilePath(member), Buffer.alloc(bytes));

/** These tests share three members with small tmpfs volumes and run in order. Mounting requires root. */
describe.runIf(process.getuid?.() === 0)('a member whose volume fills up', () => {
  let ensemble: Awaited<ReturnType<typeof createLocalEnsemble<3>>>;
  const acknowledged = new Map<string, string>();

  beforeAll(async () => {
    ensemble = await createLocalEnsemble({
      size: 3,
      launch: (spec) =>
        createEntrypointLaunch({
          ZK_DATA_DIR: join(volumePath(spec), 'data'),
          ZK_DATA_LOG_DIR: join(volumePath(spec), 'datalog'),
          ZK_PURGE_INTERVAL: '0',
          // Before ZooKeeper 3.6, a transaction log has no size limit and could fill the volume. A low snapCount makes
          // ZooKeeper start new log files often.
          ...(isKeySupportedBy(getTestZooKeeperVersion(), 'txnLogSizeLimitInKb')
            ? {}
            : { ZK_EXTRA_CONFIG: 'snapCount=50' }),
        })(spec),
    });
    for (const member of ensemble.members) {
      mkdirSync(volumePath(member));
      const size = `size=${VOLUME_MIB}m`;
      execFileSync('mount', ['-t', 'tmpfs', '-o', size, 'tmpfs', volumePath(member)]);
      member.start();
    }
    await waitForServingMembers(...ensemble.members);
  });
  afterAll(async () => {
    for (const member of ensemble?.members ?? []) execFileSync('umount', ['-l', volumePath(member)]);
    await ensemble?.close();
  });

  /** Overwrites a few znodes repeatedly until `mib` MiB of writes have been acknowledged. */
  async function overwrite(members: readonly LocalMember[], mib: number): Promise<void> {
    const deadline = Date.now() + 400_000;
    let written = 0;
    for (let attempt = 0; written < mib * MIB; attempt += 1) {
      if (Date.now() > deadline) throw new Error('timed out because no member accepts writes');
      const { host, port } = members[attempt % members.length] as LocalMember;
      const session = await connectToMember({ host, port, timeoutMs: 10_000 });
      if (session.kind === 'failed') continue;
      while (written < mib * MIB) {
        const [path, value] = [`/node-${written % 7}`, `${written} ${VALUE}`];
        if (!acknowledged.has(path)) await session.create({ path, value: '', ephemeral: false });
        if ((await session.set(path, value)).kind !== 'done') break;
        acknowledged.set(path, value);
        written += VALUE.length;
      }
      await session.close();
    }
  }

  async function expectAcknowledgedWrites(member: LocalMember): Promise<void> {
    const session = await openMemberSession(member);
    await session.sync('/');
    for (const [path, value] of acknowledged)
      expect(await session.get(path)).toEqual({ kind: 'done', value });
    await session.close();
  }

  it('the member frees space to start by deleting a placeholder file that it keeps for emergencies, and recreates the file once there is room', async () => {
    const [, second] = ensemble.members;
    await expect.poll(() => existsSync(reserveFilePath(second))).toBe(true);
    await stop(second);
    const { bavail, bsize } = statfsSync(volumePath(second));
    fillVolume(second, bavail * bsize - 4_096);
    second.start();
    await waitForServingMembers(second);
    expect(existsSync(reserveFilePath(second))).toBe(false);
    rmSync(fillerFilePath(second));
    await expect.poll(() => existsSync(reserveFilePath(second))).toBe(true);
  });

  it('a member exits when it cannot write to its transaction log, and has every acknowledged write after it restarts', async () => {
    const [first, , third] = ensemble.members;
    await waitForServingMembers(...ensemble.members);
    await expect.poll(() => existsSync(reserveFilePath(third))).toBe(true);
    expect(() => fillVolume(third, VOLUME_MIB * MIB)).toThrow('ENOSPC');
    // The supervisor deletes the reserve file of a full volume. Use up that space too, because the writes below would
    // fit into it.
    await waitForMemberLog(third, 'its reserve file was deleted');
    expect(() => fillVolume(third, VOLUME_MIB * MIB)).toThrow('ENOSPC');
    await overwrite([first], 4);
    // The exit code is 10 if ZooKeeper fails to write a snapshot and exits by itself. Otherwise the supervisor kills
    // the JVM, which gives 137.
    expect([10, 137]).toContain((await third.waitForExit()).status);
    rmSync(fillerFilePath(third));
    third.start();
    await waitForServingMembers(third);
    await expectAcknowledgedWrites(third);
  });

  it('a member starts again after an unfinished snapshot has left no space to record its exit', async () => {
    const [first, second, third] = ensemble.members;
    await overwrite([third], 0.2);
    const srvr = await third.querySrvr();
    await stop(...ensemble.members);
    rmSync(reserveFilePath(third), { force: true });
    for (const member of [first, second]) member.start();
    // Without the extension, any new snapshot may have come from the leader until the exit is recorded.
    third.start({ env: { ZK_EXTENSION: 'false', ZK_DISK_RESERVE: '0' } });
    await waitForServingMembers(...ensemble.members);
    await overwrite([third], 0.2);
    const jvmPid = third.jvmPid() as number;
    process.kill(jvmPid, 'SIGSTOP');
    // Like the start of an epoch that is not in the timeline yet, this zxid lies between two epochs of the log.
    const unloggedZxid = BigInt((srvr.serving && srvr.zxid) || 0) + 100n;
    const snapshotPath = join(volumePath(third), `data/version-2/snapshot.${unloggedZxid.toString(16)}`);
    writeFileSync(snapshotPath, `ZKSN\0\0\0\u0002${VALUE}`, 'latin1');
    expect(() => fillVolume(third, VOLUME_MIB * MIB)).toThrow('ENOSPC');
    process.kill(jvmPid, 'SIGKILL');
    await third.waitForExit();

    rmSync(fillerFilePath(third));
    third.start();
    await waitForServingMembers(third);
    await expectAcknowledgedWrites(third);
  });

  it('members purge old snapshots and logs in time, so they can accept more writes than fit on their volumes without losing any', async () => {
    let isFinished = false;
    // Restart members as the kubelet would, because a member exits if there is no space for a snapshot.
    const restartOnExit = async (member: LocalMember) => {
      while (!isFinished) await member.exited.then(() => isFinished || member.start());
    };
    for (const member of ensemble.members) void restartOnExit(member);
    await overwrite(ensemble.members, 1.5 * VOLUME_MIB);
    await waitForServingMembers(...ensemble.members);
    isFinished = true;
    for (const member of ensemble.members) await expectAcknowledgedWrites(member);
  });
});
