import { cpSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { archiveName, createBackupJob, readBackupTime } from '../../support/backup-job.ts';
import {
  listMemberLogs,
  listMemberSnapshots,
  read,
  stop,
  wipeMemberVolume,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import { runMemberCommand } from '../../support/member-commands.ts';
import {
  createEntrypointLaunch,
  getTestZooKeeperHome,
  startMembers,
  takesSnapshotAtStart,
  waitForServingMembers,
} from '../../support/real-members.ts';

const launch = createEntrypointLaunch({ ZK_BACKUP_SCHEDULED: 'true' });
const listArchives = (files: readonly string[]) => files.filter((name) => !name.endsWith('.kept'));

it.runIf(takesSnapshotAtStart())(
  'after the volume is lost, the job deletes nothing and fails until the data is restored or confirmed',
  async () => {
    const ensemble = await startMembers({ size: 1, launch });
    onTestFinished(() => ensemble.close());
    const [member] = ensemble.members;
    const job = createBackupJob(ensemble, launch);
    const loseVolume = async (env = {}) => {
      await stop(member);
      wipeMemberVolume(member);
      member.start({ env });
    };
    await write(member, '/real', 'data');
    expect(await job.backUp(1)).toMatchObject({ exitCode: 0, files: [archiveName(1)] });
    const storedAt = await readBackupTime(ensemble);
    const manual = join(member.directory, 'manual.tar');
    await runMemberCommand(member, 'backup', '--to', manual);
    const verify = (variables: string) =>
      job.runPrintedCommand(`zk-0 env ${variables} zk-entrypoint backup --verify ${manual}`);
    expect(await verify('ZK_BACKUP_SCHEDULED=false')).toMatchObject({ exitCode: 0 });
    expect([storedAt > 0, await readBackupTime(ensemble)]).toEqual([true, storedAt]);
    // This is how a user's own job updates the metric.
    expect(await verify('')).toMatchObject({ exitCode: 0 });
    expect(await readBackupTime(ensemble)).toBeGreaterThan(storedAt);

    // Another job started an hour before this one, and is still uploading.
    const upload = 'zk-2026-01-01T031700Z-0123abcd.tar.partial';
    writeFileSync(join(job.archiveDir, upload), '');
    const later = await job.backUp(1, { ARCHIVE_NAME: 'zk-2026-01-01T041700Z.tar', KEEP: '2' });
    expect(later).toMatchObject({ exitCode: 0, files: expect.arrayContaining([upload]) });
    rmSync(join(job.archiveDir, 'zk-2026-01-01T041700Z.tar'));

    // A deliberate restore needs no confirmation.
    await loseVolume({ ZK_RESTORE_FROM: 'upload' });
    expect((await job.restore('latest')).output).toContain(
      `the ensemble serves the data of ${archiveName(1)}`,
    );
    expect(await read(member, '/real')).toBe('data');
    expect(await job.backUp(2, { KEEP: '1' })).toMatchObject({
      exitCode: 0,
      files: [archiveName(1), archiveName(2)],
    });

    await loseVolume();
    await waitForServingMembers(member);
    await write(member, '/new', '');
    const refused = await job.backUp(3, { KEEP: '1' });
    expect(refused).toMatchObject({ exitCode: 1, files: [archiveName(1), archiveName(2)] });
    expect(await readBackupTime(ensemble)).toBeNaN();
    expect(await job.runPrintedCommand(`${refused.output}0`)).toMatchObject({ exitCode: 78 });
    expect(await job.runPrintedCommand(refused.output)).toMatchObject({ exitCode: 0 });
    for (const day of [4, 5]) {
      const { exitCode, files } = await job.backUp(day, { KEEP: '1' });
      expect([exitCode, listArchives(files)]).toEqual([
        0,
        [archiveName(1), archiveName(2), archiveName(day)],
      ]);
    }
  },
);

it.runIf(takesSnapshotAtStart())(
  'other users cannot read snapshots, transaction logs or the archives of the job, but the group can',
  async () => {
    const umask = process.umask(0o022);
    onTestFinished(() => void process.umask(umask));
    const ensemble = await startMembers({ size: 1, launch });
    onTestFinished(() => ensemble.close());
    const [member] = ensemble.members;
    await write(member, '/private', '');
    const job = createBackupJob(ensemble, launch);
    expect(await job.backUp(1)).toMatchObject({ exitCode: 0 });
    const paths = [
      listMemberLogs(member)[0],
      join(job.archiveDir, archiveName(1)),
      ...listMemberSnapshots(member),
    ];
    expect(paths.map((path) => statSync(path as string).mode & 0o777)).toEqual(paths.map(() => 0o640));
  },
);

it('the job refuses volumes that were rolled back, although a new epoch has raised the zxid', async () => {
  const ensemble = await startMembers({ size: 3, launch });
  onTestFinished(() => ensemble.close());
  const { members } = ensemble;
  const job = createBackupJob(ensemble, launch);
  const restartAll = async (change: (directory: string, member: (typeof members)[0]) => void) => {
    await stop(...members);
    for (const member of members) change(member.directory, member);
    for (const member of members) member.start();
    await waitForServingMembers(...members);
  };
  const copyVolume = (from: string, to: string) => {
    for (const name of ['data', 'datalog']) cpSync(join(from, name), join(to, name), { recursive: true });
  };
  await write(members[0], '/first', '');
  expect(await job.backUp(1)).toMatchObject({ exitCode: 0 });
  await restartAll((directory) => copyVolume(directory, join(directory, 'copy')));
  for (const path of ['/second', '/third']) await write(members[0], path, '');
  expect(await job.backUp(2)).toMatchObject({ exitCode: 0 });

  await restartAll((directory, member) => {
    wipeMemberVolume(member);
    copyVolume(join(directory, 'copy'), directory);
  });
  await restartAll(() => {});
  // After a SNAP sync, the logs of the first member no longer show the rollback, but its timeline does.
  await stop(members[0]);
  wipeMemberVolume(members[0]);
  members[0].start();
  await waitForServingMembers(...members);
  await write(members[0], '/fourth', '');
  const { exitCode, output } = await job.backUp(3, { KEEP: '1' });
  expect([exitCode, output]).toEqual([1, expect.stringContaining('emptied or rolled back')]);
  expect(output).toContain('lacks the stored transactions');
  expect(readdirSync(job.archiveDir).toSorted()).toEqual([archiveName(1), archiveName(2)]);

  // The confirmation counts although the next run asks another member first.
  const withoutFirst = await job.backUp(3, { KEEP: '1', BEFORE_EXEC: '[ $pod != zk-0 ] || exit 1' });
  // On ZooKeeper 3.4, zk-1 has no snapshot, so the job asks zk-2.
  const askedPod = getTestZooKeeperHome().includes('zookeeper-3.4') ? 'zk-2' : 'zk-1';
  expect(withoutFirst.output).toContain(`${askedPod} -- zk-entrypoint backup --confirm`);
  expect(await job.runPrintedCommand(withoutFirst.output)).toMatchObject({ exitCode: 0 });
  const confirmed = await job.backUp(4, { KEEP: '1' });
  expect(listArchives(confirmed.files), confirmed.output).toEqual([1, 2, 4].map(archiveName));

  // If no member's logs can tell, the job still takes a backup.
  await write(members[0], '/fifth', '');
  for (const member of members) {
    await stop(member);
    wipeMemberVolume(member);
    member.start();
    await waitForServingMembers(...members);
  }
  const unproven = await job.backUp(5);
  expect([unproven.exitCode, unproven.output.match(/do not reach back/g)?.length]).toEqual([0, 3]);
});
