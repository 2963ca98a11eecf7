import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { readTxnLog } from '../../../src/storage/io/read-data-files.ts';
import { FILE_HEADER_BYTES } from '../../../src/storage/snapshot-header.ts';
import { hasFeature } from '../../../src/zookeeper/features.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  cutPower,
  forgetReach,
  getStateFilePath,
  listMemberLogs,
  listMemberSnapshots,
  read,
  readMemberStateFile,
  stop,
  write,
  writeToLog,
} from '../../support/local-ensemble/member-actions.ts';
import { runMemberCommand } from '../../support/member-commands.ts';
import {
  createEntrypointLaunch,
  getTestZooKeeperVersion,
  restartMemberAndWait,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';

const REFUSED = { status: 78, signal: null };

/** Asserts that `check` predicts a refusal and that `start` refuses. Returns the consent token, if one is offered. */
async function expectRefusal(member: LocalMember, code: string): Promise<string | undefined> {
  const { exitCode, stdout } = await member.run(['check']);
  expect([exitCode, stdout]).toEqual([78, expect.stringContaining(`error ${code}`)]);
  const logOffset = member.readLog().length;
  member.start();
  expect(await member.waitForExit()).toEqual(REFUSED);
  const log = member.readLog().slice(logOffset);
  expect(log).toContain(code);
  return /ZK_CONSENT=([\w:.@/-]+\w)/.exec(log)?.[1];
}

async function expectBackupRefusal(member: LocalMember): Promise<void> {
  const { exitCode, stderr } = await member.run(['backup', '--to', join(member.directory, 'refused.tar')]);
  expect([exitCode, stderr]).toEqual([69, expect.stringContaining('are missing')]);
}

describe.runIf(hasFeature(getTestZooKeeperVersion(), 'snapshotAtStart'))('a standalone server', () => {
  let ensemble: Awaited<ReturnType<typeof startMembers<1>>>;
  beforeAll(async () => {
    ensemble = await startMembers({ size: 1, launch: createEntrypointLaunch() });
    await write(ensemble.members[0], '/early', 'kept');
    await restartMemberAndWait(ensemble.members[0]);
  });
  afterAll(() => ensemble?.close());

  it('refuses to start without its newest log after a clean stop, and starts once the log is back', async () => {
    const [member] = ensemble.members;
    const log = await writeToLog(member, '/before-stop');
    await stop(member);
    renameSync(log, join(member.directory, 'moved'));
    await expectRefusal(member, 'ZK-VOLUME-054');
    await expectBackupRefusal(member);
    renameSync(join(member.directory, 'moved'), log);
    member.start();
    await waitForServingMembers(member);
    expect(await read(member, '/before-stop')).toBe('kept');
  });

  it('notices a log that was removed while it ran, and starts without it only with consent', async () => {
    const [member] = ensemble.members;
    rmSync(await writeToLog(member, '/removed'));
    await write(member, '/after-removal', 'lost');
    await stop(member);
    const token = await expectRefusal(member, 'ZK-VOLUME-054');
    member.start({ env: { ZK_CONSENT: token ?? '' } });
    await waitForServingMembers(member);
    await restartMemberAndWait(member);
    expect(await read(member, '/early')).toBe('kept');
  });

  it('records its reach while it runs, so that a log is also missed after a power failure', async () => {
    const [member] = ensemble.members;
    const log = await writeToLog(member, '/before-crash');
    const readRecordedZxid = () => Number.parseInt(readMemberStateFile(member).reached?.zxids.at(-1), 16);
    await expect.poll(readRecordedZxid).toBeGreaterThanOrEqual(Number.parseInt(log.replace(/.*\./, ''), 16));
    await cutPower(member);
    await runMemberCommand(member, 'check');
    rmSync(log);
    await expectRefusal(member, 'ZK-VOLUME-054');
  });

  it('asks for consent when it is migrated with a snapshot but no transaction log', async () => {
    const [member] = ensemble.members;
    for (const path of [getStateFilePath(member), ...listMemberLogs(member)]) rmSync(path);
    const token = await expectRefusal(member, 'ZK-VOLUME-070');
    member.start({ env: { ZK_CONSENT: token ?? '' } });
    await waitForServingMembers(member);
    expect(await read(member, '/early')).toBe('kept');
  });
});

describe.runIf(hasFeature(getTestZooKeeperVersion(), 'autocreate'))(
  'a member without the log of a whole epoch',
  () => {
    let ensemble: Awaited<ReturnType<typeof startMembers<3>>>;
    let recordedState: string;
    beforeAll(async () => {
      ensemble = await startMembers({ size: 3, launch: createEntrypointLaunch() });
      const { members } = ensemble;
      const [first] = members;
      const restartAll = async () => {
        await cutPower(...members.slice(1));
        await stop(first);
        for (const member of members) member.start();
        await waitForServingMembers(...members);
      };
      await writeToLog(first, '/first-epoch');
      await restartAll();
      const log = await writeToLog(first, '/second-epoch');
      await restartAll();
      await writeToLog(first, '/third-epoch');
      await stop(first);
      rmSync(log);
      // A leader writes a snapshot when it is elected, which would make the log unnecessary.
      for (const path of listMemberSnapshots(first)) if (!/snapshot\.(0|1\w{8})$/.test(path)) rmSync(path);
      recordedState = readFileSync(getStateFilePath(first), 'utf8');
    });
    afterAll(() => ensemble?.close());

    it('is refused by check, start and backup', async () => {
      const [first] = ensemble.members;
      expect(await expectRefusal(first, 'ZK-VOLUME-054')).toBeUndefined();
      await expectBackupRefusal(first);
    });

    it('is stopped by the digests if an earlier version wrote the volume', async () => {
      const [first] = ensemble.members;
      forgetReach(first, JSON.parse(recordedState));
      first.start();
      expect(await first.waitForExit()).toEqual(REFUSED);
      expect(first.readLog()).toMatch(/ZK-VOLUME-072 .*does not match the digest/);
      // The leader may be the member with the wrong data, so there is no automatic repair.
      first.start({ env: { ZK_REPAIR: 'quorum' } });
      expect(await first.waitForExit()).toEqual(REFUSED);
      expect((await first.run(['check'])).exitCode).toBe(78);
      await expectBackupRefusal(first);
    });

    it('starts with the remedy for that error', async () => {
      const [first] = ensemble.members;
      const overrides = { env: { ZK_EXTRA_CONFIG: 'digest.enabled=false' } };
      expect((await first.run(['check'], overrides)).exitCode).toBe(0);
      first.start(overrides);
      await waitForServingMembers(first);
      expect(await read(first, '/third-epoch')).toBe('kept');
      await stop(first);
    });

    it('is repaired from the quorum, and restarts afterwards', async () => {
      const [first] = ensemble.members;
      writeFileSync(getStateFilePath(first), recordedState);
      first.start({ env: { ZK_REPAIR: 'quorum' } });
      await waitForServingMembers(first);
      await restartMemberAndWait(first);
      expect(await read(first, '/second-epoch')).toBe('kept');
    });
  },
);

it.runIf(hasFeature(getTestZooKeeperVersion(), 'autocreate'))(
  'a member that has logged the first transactions of an epoch twice is not taken for one with a gap',
  async () => {
    const ensemble = await startMembers({ size: 3, launch: createEntrypointLaunch() });
    onTestFinished(() => ensemble.close());
    const { members } = ensemble;
    const [first] = members;
    await writeToLog(first, '/first-epoch');
    await stop(...members);
    for (const member of members) member.start();
    await waitForServingMembers(...members);
    const log = await writeToLog(first, '/second-epoch');
    await stop(first);
    let end = 0;
    readTxnLog(log, (record) => {
      end = record.end;
    });
    const bytes = readFileSync(log).subarray(0, end);
    writeFileSync(log, Buffer.concat([bytes, bytes.subarray(FILE_HEADER_BYTES)]));
    forgetReach(first);

    first.start();
    await waitForServingMembers(first);
    expect(await read(first, '/second-epoch')).toBe('kept');
    expect(first.readLog()).toContain('First digest mismatch');
    expect(first.readLog()).not.toContain('ZK-VOLUME-072');
  },
);
