import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import { createKubectlZk } from '../../support/local-ensemble/kubectl.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { read, stop, wipeMemberVolume, write } from '../../support/local-ensemble/member-actions.ts';
import { isLongTestRun } from '../../support/long.ts';
import { runMemberCommand } from '../../support/member-commands.ts';
import {
  createEntrypointLaunch,
  startMembers,
  supportsDynamicMembership,
  waitForMemberLog,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { connectClient } from '../../support/zookeeper-client.ts';

const readAll = (members: readonly LocalMember[], path: string) =>
  Promise.all(members.map((member) => read(member, path)));
const isStaged = ({ directory }: LocalMember) => existsSync(join(directory, 'data/zk-entrypoint.restore'));

describe.runIf(supportsDynamicMembership())('`kubectl zk restore`', () => {
  const launch = createEntrypointLaunch({ ZK_MEMBERSHIP: 'dynamic' });
  let ensemble: Awaited<ReturnType<typeof startMembers<3>>>;
  let kubectlZk: ReturnType<typeof createKubectlZk>;
  let archive: string;
  const runRestore = async (...args: string[]) => {
    const { exitCode, output } = await kubectlZk(['restore', ...args]);
    expect(exitCode, output).toBe(0);
    return output;
  };

  beforeAll(async () => {
    ensemble = await startMembers({ size: 3, launch });
    kubectlZk = createKubectlZk(ensemble, launch);
    archive = join(ensemble.directory, 'zk.tar');
    await write(ensemble.members[0], '/before', 'backup');
  });
  afterAll(() => ensemble?.close());

  it('a restore brings back the data of the backup, expires client sessions, and can be undone with --undo', async () => {
    const { members } = ensemble;
    const [first] = members;
    const client = await connectClient(ensemble.connectString);
    await client.createEphemeral('/lock');
    await runMemberCommand(first, 'backup', '--to', archive);
    await client.remove('/lock');
    await write(first, '/after', 'backup');
    const pids = members.map(({ pid }) => pid);

    await runRestore(archive);
    expect(await readAll(members, '/before')).toEqual(['backup', 'backup', 'backup']);
    for (const path of ['/after', '/lock'])
      expect(await readAll(members, path)).toEqual(['(no-node)', '(no-node)', '(no-node)']);
    await expect.poll(() => client.isExpired).toBe(true);
    expect(BigInt(((await first.querySrvr()) as { zxid: string }).zxid)).toBeLessThan(2n ** 53n);
    expect(
      members.map(({ pid }) => pid),
      'no container restarted',
    ).toEqual(pids);
    for (const member of members) {
      const [, logAfterRestore] = member.readLog().split('a restore replaced');
      expect(logAfterRestore).toBeDefined();
      expect(logAfterRestore, 'no SNAP sync is needed').not.toContain('Getting a snapshot');
    }

    await runRestore('--undo');
    expect(await readAll(members, '/after')).toEqual(['backup', 'backup', 'backup']);
    await runRestore('--delete-quarantine');
    expect(readdirSync(join(first.directory, 'data/zk-entrypoint.set-aside'))).toEqual([]);
    expect(await kubectlZk(['restore', '--undo'])).toMatchObject({ exitCode: 69 });
  });

  it('ZooKeeper is not restarted by a dry run, by invalid arguments, or by a restore that fails before it replaces the data', async () => {
    const jvmPids = ensemble.members.map((member) => member.jvmPid());
    expect(await runRestore(archive, '--dry-run')).toContain('Members:   zk-0, zk-1, zk-2');
    for (const [flags, failAt, exitCode, message] of [
      [['--at', '2026-12-25T18.45Z'], 'never', 64, 'not a valid time'],
      [['--at', '2001-01-01T00:00Z'], 'never', 69, 'begins at'],
      [['--without', 'zk-7'], 'never', 78, 'not a member'],
      [['--without', '127.0.0.3'], 'never', 78, 'its ZooKeeper is running'],
      [[], 'zk-2 *', 78, 'add --without'],
      [[], 'zk-2 restore-step stage*', 1, 'connection lost'],
    ] as const) {
      const result = await kubectlZk(['restore', archive, ...flags], failAt);
      expect(result).toEqual({
        exitCode,
        output: expect.stringMatching(new RegExp(`${message}.*nothing was changed`, 's')),
      });
    }
    expect(ensemble.members.map(isStaged)).toEqual([false, false, false]);
    expect(ensemble.members.map((member) => member.jvmPid())).toEqual(jvmPids);
  });

  it.each([
    'zk-[12] restore-step switch*',
    ...(isLongTestRun ? ['zk-2 restore-step switch*', '* restore-step verify*'] : []),
  ])(
    'a restore that lost its connection to a pod completes when it is run again (interrupted command: %s)',
    async (failAt) => {
      const { members } = ensemble;
      await write(members[0], '/interrupted', failAt);
      expect(await kubectlZk(['restore', archive], failAt)).toEqual({
        exitCode: 1,
        output: expect.stringContaining('run the same command again'),
      });
      expect(await runRestore(archive)).toContain('complete an interrupted restore');
      expect(await readAll(members, '/interrupted')).toEqual(['(no-node)', '(no-node)', '(no-node)']);
      expect(members.map(isStaged)).toEqual([false, false, false]);
    },
  );

  const switchOnlyFirstMember = async () =>
    expect(await kubectlZk(['restore', archive], 'zk-[12] restore-step switch*')).toMatchObject({
      exitCode: 1,
    });

  it('--undo after a partial switch keeps the writes that the other members have acknowledged since, however often it is run', async () => {
    const { members } = ensemble;
    const [first, ...others] = members;
    const logOffset = first.readLog().length;
    await switchOnlyFirstMember();
    await expect.poll(() => first.readLog().slice(logOffset)).toContain('to switch as well');
    await waitForServingMembers(...others);
    await write(others[0], '/during', 'acknowledged');
    const jvmPids = others.map((member) => member.jvmPid());
    const refused = await kubectlZk(['restore', archive], 'zk-2 *');
    expect(refused).toEqual({
      exitCode: 78,
      output: expect.stringContaining('an earlier restore is unfinished'),
    });

    for (const outcome of ['Restore canceled', 'already canceled']) {
      const output = await runRestore('--undo');
      expect(await readAll(members, '/during')).toEqual(['acknowledged', 'acknowledged', 'acknowledged']);
      expect(output).toContain(outcome);
    }
    expect(others.map((member) => member.jvmPid())).toEqual(jvmPids);
  });

  it('--undo skips the data of an interrupted restore that never served', async () => {
    const { members } = ensemble;
    const laterArchive = join(ensemble.directory, 'later.tar');
    await write(members[0], '/later', 'backup');
    await runMemberCommand(members[0], 'backup', '--to', laterArchive);
    await write(members[0], '/live', 'served');
    await switchOnlyFirstMember();
    await runRestore(laterArchive);
    await runRestore('--undo');
    expect(await readAll(members, '/live')).toEqual(['served', 'served', 'served']);
  });

  it('a repeated restore replaces the data again, or says that it has not', async () => {
    const { members } = ensemble;
    const unconfirmed = await kubectlZk(['restore', archive], '* restore-step finish*');
    expect(unconfirmed).toEqual({
      exitCode: 69,
      output: expect.stringContaining('run the same command again'),
    });
    const readStatus = async () => (await kubectlZk(['status'])).output;
    await expect.poll(readStatus).toMatch(/^A restore began at .*Its data is being served/m);
    await write(members[0], '/junk', 'kept');
    const resumed = await kubectlZk(['restore', archive], 'zk-[02] restore-step finish*');
    expect(resumed).toEqual({ exitCode: 0, output: expect.stringContaining('nothing was replaced') });
    expect(resumed.output).not.toMatch(/Restore complete|stops serving/);
    expect(await readStatus()).toMatch(/^(?!.*A restore began).*Members/s);
    expect(await read(members[0], '/junk')).toBe('kept');

    expect(await runRestore(archive)).toContain('Restore complete');
    expect(await readAll(members, '/junk')).toEqual(['(no-node)', '(no-node)', '(no-node)']);
  });

  it('a restore is refused if an excluded member returns while the data is staged', async () => {
    const [first, , third] = ensemble.members;
    await write(first, '/returned', 'kept');
    await stop(third);
    const gate = join(ensemble.directory, 'continue');
    const options = { pause: { at: 'zk-1 restore-step stage*', until: gate } };
    const restoring = createKubectlZk(
      ensemble,
      launch,
      options,
    )(['restore', archive, '--without', third.host, '--timeout', '60s']);
    await expect.poll(() => isStaged(first)).toBe(true);
    third.start();
    await waitForServingMembers(third);
    writeFileSync(gate, '');
    expect(await restoring).toEqual({
      exitCode: 78,
      output: expect.stringMatching(/its ZooKeeper is running.*nothing was changed/s),
    });
    expect(await readAll(ensemble.members, '/returned')).toEqual(['kept', 'kept', 'kept']);
  });

  it('an ensemble that has lost two of its three volumes can be restored', async () => {
    const [, ...lost] = ensemble.members;
    await stop(...lost);
    for (const member of lost) {
      wipeMemberVolume(member);
      member.start();
    }
    for (const member of lost)
      await expect.poll(async () => (await member.run(['live'])).stdout).toMatch(/wait/);
    await runRestore(archive);
    expect(await readAll(ensemble.members, '/before')).toEqual(['backup', 'backup', 'backup']);
  });

  it('ZK_RESTORE_FROM loads an archive into a new ensemble, but does not load it again when a member later loses its volume', async () => {
    execFileSync('gzip', ['-k', archive]);
    const fresh = await startMembers({
      size: 3,
      launch: createEntrypointLaunch({ ZK_RESTORE_FROM: `${archive}.gz` }),
    });
    onTestFinished(() => fresh.close());
    const [first, second] = fresh.members;
    expect(await readAll(fresh.members, '/before')).toEqual(['backup', 'backup', 'backup']);
    for (const list of await readAll(fresh.members, '/zookeeper/config'))
      expect(list).toContain(`127.0.0.1:${fresh.memberAddresses[0]?.serverPort}`);
    await write(second, '/since', 'bootstrap');
    await stop(first);
    wipeMemberVolume(first);
    const logOffset = first.readLog().length;
    first.start();
    await waitForServingMembers(first);
    expect(await read(first, '/since')).toBe('bootstrap');
    expect(first.readLog().slice(logOffset)).not.toContain('restoring');
  });

  it('with ZK_RESTORE_FROM=upload, a new member waits until a complete archive is uploaded, and rejects further uploads', async () => {
    const launchWaiting = createEntrypointLaunch({ ZK_RESTORE_FROM: 'upload' });
    const fresh = await createLocalEnsemble({ size: 1, launch: launchWaiting });
    onTestFinished(() => fresh.close());
    const [member] = fresh.members;
    const { file, env } = launchWaiting({
      id: 1,
      directory: member.directory,
      memberAddresses: fresh.memberAddresses,
    });
    const upload = (input: Uint8Array) =>
      execa(file, ['restore-step', 'upload'], { env, extendEnv: false, reject: false, input });
    const wantsUpload = async () => (await member.run(['restore-step', 'wants-upload'])).exitCode === 0;
    const archiveBytes = readFileSync(archive);
    member.start();
    await expect.poll(wantsUpload).toBe(true);

    for (const [input, message] of [
      [Buffer.alloc(0), 'is empty'],
      [archiveBytes.subarray(0, 2_000), 'is truncated'],
      [Buffer.alloc(5_000_000), 'neither an archive'],
    ] as const)
      expect(await upload(input)).toMatchObject({ exitCode: 69, stderr: expect.stringContaining(message) });
    expect(member.jvmPid()).toBeUndefined();

    expect(await upload(archiveBytes)).toMatchObject({ exitCode: 0 });
    await waitForServingMembers(member);
    expect([await read(member, '/before'), await wantsUpload()]).toEqual(['backup', false]);
    expect(await upload(archiveBytes)).toMatchObject({
      exitCode: 69,
      stderr: expect.stringContaining('is not waiting for an archive'),
    });
  });

  it('if the archive in ZK_RESTORE_FROM cannot be read, no member starts with an empty database', async () => {
    const fresh = await createLocalEnsemble({
      size: 3,
      launch: createEntrypointLaunch({ ZK_RESTORE_FROM: `${archive}.missing` }),
    });
    onTestFinished(() => fresh.close());
    const [first, ...others] = fresh.members;
    for (const member of fresh.members) member.start();
    expect(await first.waitForExit()).toMatchObject({ status: 78 });
    await waitForMemberLog(first, 'ZK-VOLUME-058');
    for (const member of others) await waitForMemberLog(member, 'waits to restore');
    expect(others.map((member) => member.jvmPid())).toEqual([undefined, undefined]);
  });
});
