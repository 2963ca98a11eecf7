import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { archiveName, createBackupJob, readBackupTime } from '../../support/backup-job.ts';
import { read, stop, wipeMemberVolume, write } from '../../support/local-ensemble/member-actions.ts';
import { putMembersOnHold, runMemberCommand } from '../../support/member-commands.ts';
import {
  createEarlierEntrypointLaunch,
  createEntrypointLaunch,
  runProjectScript,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { LATEST_RELEASE, readReleasedFile } from '../../support/releases.ts';
import { writeShellScript } from '../../support/run-program.ts';
import { findFreePortString } from '../../support/supervised-process.ts';

const SCHEDULED = { ZK_BACKUP_SCHEDULED: 'true' };
const EARLIER_COMMIT = '46140bbc';
const JOB_SCRIPT = 'chart/files/job.sh';
const launch = createEntrypointLaunch(SCHEDULED);

let ensemble: Awaited<ReturnType<typeof startMembers<1>>>;
let job: ReturnType<typeof createBackupJob>;
let rclone: string;

beforeAll(async () => {
  rclone = runProjectScript('fetch-tool', 'rclone');
  ensemble = await startMembers({ size: 1, launch });
  await write(ensemble.members[0], '/written', 'before');
});
afterAll(() => ensemble?.close());
beforeEach(() => {
  job = createBackupJob(ensemble, launch);
});

/** Returns the job's exit code, followed by the file names in the archive directory. */
async function runJob(day: number, variables: Readonly<Record<string, string>> = {}) {
  const { exitCode, files } = await job.backUp(day, { PATH: dirname(rclone), ...variables });
  return [exitCode, ...files];
}

function writeEarlierScript(commit = EARLIER_COMMIT): string {
  const path = join(ensemble.directory, 'earlier-job.sh');
  writeFileSync(path, readReleasedFile(commit, JOB_SCRIPT));
  return path;
}

it.each(['a directory', 'a remote'])(
  'the backup job keeps the last verified archives, and a metric reports the time of the newest (storage: %s)',
  async (kind) => {
    const storage = { KEEP: '2', ...(kind === 'a remote' && { REMOTE: `:local:${job.archiveDir}` }) };
    expect(await runJob(1, storage)).toEqual([0, archiveName(1)]);
    const first = await readBackupTime(ensemble);
    expect(first).toBeGreaterThan(Date.now() / 1_000 - 600);
    expect(await runJob(2, { ...storage, KEEP: '1', TRUNCATE: '1' })).toEqual([1, archiveName(1)]);
    expect(await readBackupTime(ensemble)).toBe(first);
    expect(await runJob(3, storage)).toEqual([0, archiveName(1), archiveName(3)]);
    expect(await runJob(4, storage)).toEqual([0, archiveName(3), archiveName(4)]);
    expect(await readBackupTime(ensemble)).toBeGreaterThan(first);
  },
);

it('the cleanup of the backup job deletes partial archives, but keeps unrelated files and the new archive, even if the clock was set back', async () => {
  for (const name of [`${archiveName(1)}.partial`, archiveName(9), 'zk-manual.tar'])
    writeFileSync(join(job.archiveDir, name), '');
  expect(await runJob(2, { KEEP: '1' })).toEqual([0, archiveName(2), 'zk-manual.tar']);
});

it.each(['0', '', '7d'])(
  'the backup job fails and deletes nothing if KEEP, the number of archives to keep, is not a positive integer (case: %j)',
  async (KEEP) => {
    writeFileSync(join(job.archiveDir, archiveName(1)), '');
    expect(await runJob(2, { KEEP })).toEqual([1, archiveName(1)]);
  },
);

it('the backup job does not replace a good archive with the stale data of a member that is not serving', async () => {
  const [member] = ensemble.members;
  expect(await runJob(1)).toEqual([0, archiveName(1)]);
  await putMembersOnHold(member);
  expect(await runJob(2, { KEEP: '1' })).toEqual([1, archiveName(1)]);
  await runMemberCommand(member, 'release');
  await waitForServingMembers(member);
});

it('users can replace how the backup job stores, reads and prunes archives by setting shell commands in the SAVE, LOAD and TIDY variables', async () => {
  const custom = { SAVE: 'cat > "$DIRECTORY/own-$FILE"', LOAD: 'cat "$DIRECTORY/own-$FILE"' };
  expect(await runJob(1, custom)).toEqual([0, `own-${archiveName(1)}`]);
  const storedAt = await readBackupTime(ensemble);
  expect((await runJob(1, { ...custom, TIDY: 'false' }))[0]).toBe(1);
  expect(await readBackupTime(ensemble)).toBe(storedAt);
  const TIDY = 'cd "$DIRECTORY"; rm own-*; mv partial "$FILE"';
  expect(await runJob(2, { TIDY })).toEqual([0, archiveName(2)]);
  expect(await readBackupTime(ensemble)).toBeGreaterThan(storedAt);
});

it('a job that is killed at any step leaves a complete archive, and the next job cleans up', async () => {
  expect(await runJob(1)).toEqual([0, archiveName(1)]);
  for (const [index, step] of ['check', '--to', 'verify', 'publish', 'record'].entries()) {
    const BEFORE_EXEC = `if [ "$3" = ${step} ]; then kill -KILL "$JOB_PID"; exit 1; fi`;
    const script = writeShellScript(
      join(ensemble.directory, 'killable.sh'),
      `export JOB_PID=$$; exec sh ${join(import.meta.dirname, '../../../chart/files/job.sh')} "$@"`,
    );
    const { exitCode, files } = await job.backUp(index + 2, { KEEP: '1', BEFORE_EXEC }, script);
    expect([step, exitCode, files[0]]).toEqual([step, undefined, archiveName(1)]);
  }
  expect(await runJob(9, { KEEP: '1' })).toEqual([0, archiveName(9)]);
});

it('two ensembles that share a directory and a schedule keep their own archives, and latest does not guess between them', async () => {
  const other = await startMembers({ size: 1, launch });
  onTestFinished(() => other.close());
  const [member] = other.members;
  await write(member, '/other', 'data');
  const otherJob = createBackupJob(other, launch, job.archiveDir);
  for (const day of [1, 2]) {
    const results = await Promise.all([job, otherJob].map((each) => each.backUp(day, { KEEP: '1' })));
    for (const { exitCode, output } of results) expect(exitCode, output).toBe(0);
  }
  expect(readdirSync(job.archiveDir)).toEqual(
    Array(2).fill(expect.stringMatching(/^zk-2026-01-02T.*\.tar$/)),
  );
  expect((await runJob(3, { KEEP: '1' })).length).toBe(3);

  await stop(member);
  wipeMemberVolume(member);
  member.start({ env: { ZK_RESTORE_FROM: 'upload' } });
  const elsewhere = createEntrypointLaunch({ ZK_ENSEMBLE: 'localhost:2888:3888' });
  expect(await createBackupJob(other, elsewhere, job.archiveDir).restore('latest')).toMatchObject({
    exitCode: 1,
    output: expect.stringContaining('archives of several ensembles'),
  });
  expect(await otherJob.restore('latest')).toMatchObject({ exitCode: 0 });
  expect(await read(member, '/other')).toBe('data');
});

it.each([LATEST_RELEASE])('the job of %s still updates the metric', async (commit) => {
  const before = (await readBackupTime(ensemble)) || 0;
  expect(await job.backUp(1, {}, writeEarlierScript(commit))).toMatchObject({ exitCode: 0 });
  expect(await readBackupTime(ensemble)).toBeGreaterThan(before);
});

it('the job backs up a member of the latest release', async () => {
  const releaseLaunch = createEarlierEntrypointLaunch(LATEST_RELEASE, SCHEDULED);
  const released = await startMembers({ size: 1, launch: releaseLaunch });
  onTestFinished(() => released.close());
  const releaseJob = createBackupJob(released, releaseLaunch);
  for (const day of [1, 2])
    expect(await releaseJob.backUp(day, { KEEP: '1' })).toMatchObject({
      exitCode: 0,
      files: [archiveName(day)],
    });
});

it('archives of an earlier version are protected too', async () => {
  const earlierLaunch = createEarlierEntrypointLaunch(EARLIER_COMMIT, SCHEDULED);
  const earlier = await startMembers({ size: 1, launch: earlierLaunch });
  onTestFinished(() => earlier.close());
  const [member] = earlier.members;
  const earlierJob = createBackupJob(earlier, earlierLaunch);
  const { archiveDir } = earlierJob;
  await write(member, '/real', 'data');
  expect(await earlierJob.backUp(1, {}, writeEarlierScript())).toMatchObject({ exitCode: 0 });
  const good = [archiveName(1), archiveName(2)];
  expect(await earlierJob.backUp(2, {}, writeEarlierScript())).toMatchObject({ exitCode: 0, files: good });

  await stop(member);
  wipeMemberVolume(member);
  member.start();
  await waitForServingMembers(member);
  // The emptied ensemble overtakes the stored zxid, and the earlier job stores it.
  for (const path of ['/a', '/b', '/c']) await write(member, path, '');
  expect(await earlierJob.backUp(4, {}, writeEarlierScript())).toMatchObject({ exitCode: 0 });

  await stop(member);
  member.start({ launch });
  await waitForServingMembers(member);
  const upgradedJob = createBackupJob(earlier, launch, archiveDir);
  expect(await upgradedJob.backUp(5, { KEEP: '1' })).toMatchObject({
    exitCode: 1,
    files: [...good, archiveName(4)],
  });
  await stop(member);
  wipeMemberVolume(member);
  member.start({ launch, env: { ZK_RESTORE_FROM: 'upload' } });
  expect((await upgradedJob.restore('latest')).output).toContain(`serves the data of ${archiveName(2)}`);
});

it('the job fails and names the directory if its volume hangs', async () => {
  // Opening a named pipe blocks, like any access to a hung volume.
  execFileSync('mkfifo', [join(job.archiveDir, archiveName(1))]);
  const { exitCode, output } = await job.backUp(2, { STORAGE_TIMEOUT: '3' });
  expect([exitCode, output]).toEqual([
    69,
    expect.stringContaining(`in the storage ${job.archiveDir}: no progress`),
  ]);
});

describe('with an S3 server', () => {
  const REMOTE = 'store:bucket/zk';
  type Fault = 'none' | 'freeze' | 'freeze uploads' | 'deny copies' | 'slow';

  /** Starts `rclone serve s3` behind a proxy that injects the fault. */
  async function useS3(fault: Fault) {
    const root = mkdtempSync(join(ensemble.directory, 's3-'));
    mkdirSync(join(root, 'bucket/zk'), { recursive: true });
    job = createBackupJob(ensemble, launch, join(root, 'bucket/zk'));
    const port = await findFreePortString();
    const server = execa(rclone, ['serve', 's3', `--addr=127.0.0.1:${port}`, root], { reject: false });
    const proxy = createServer({ requestTimeout: 0 }, async (incoming, outgoing) => {
      const { method, url: path, headers } = incoming;
      if (fault === 'freeze' || (fault === 'freeze uploads' && method === 'PUT')) return;
      if (fault === 'deny copies' && headers['x-amz-copy-source']) return void outgoing.writeHead(403).end();
      const upstream = request({ host: '127.0.0.1', port, method, path, headers }, (response) => {
        response.pipe(outgoing.writeHead(response.statusCode ?? 500, response.headers));
      }).on('error', () => outgoing.destroy());
      for await (const chunk of incoming) {
        upstream.write(chunk);
        // All parts together move at about 1 MB per second.
        if (fault === 'slow') await sleep(chunk.length / 250);
      }
      upstream.end();
    });
    await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
    const close = () => proxy.close().closeAllConnections();
    onTestFinished(() => {
      close();
      server.kill();
    });
    await expect.poll(() => fetch(`http://127.0.0.1:${port}`).then(Boolean, () => false)).toBe(true);
    const variables = {
      PATH: dirname(rclone),
      REMOTE,
      RCLONE_CONFIG: '/dev/null',
      RCLONE_CONFIG_STORE_TYPE: 's3',
      RCLONE_CONFIG_STORE_PROVIDER: 'Other',
      RCLONE_CONFIG_STORE_NO_CHECK_BUCKET: 'true',
      RCLONE_CONFIG_STORE_ENDPOINT: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
      RCLONE_CONFIG_STORE_ACCESS_KEY_ID: 'key',
      RCLONE_CONFIG_STORE_SECRET_ACCESS_KEY: 'secret',
    };
    return { variables, close };
  }

  const lastLine = (output: string) => output.split('\n').at(-1);

  it('the metric stays unchanged if the archive cannot get its final name', async () => {
    const { variables } = await useS3('deny copies');
    const before = await readBackupTime(ensemble);
    const { exitCode, output } = await job.backUp(1, variables);
    expect([exitCode, lastLine(output)]).toEqual([
      1,
      expect.stringMatching(/cannot rename .* store:bucket\/zk/),
    ]);
    expect(await readBackupTime(ensemble)).toBe(before);
  });

  it('the job names the storage if it refuses connections', async () => {
    const { variables, close } = await useS3('none');
    close();
    const { exitCode, output } = await job.backUp(1, variables);
    expect([exitCode, lastLine(output)]).toEqual([
      1,
      expect.stringContaining(`list the files in the storage ${REMOTE}`),
    ]);
  });

  it.each([
    ['freeze', /cannot list the files in the storage store:bucket\/zk: no progress/],
    ['freeze uploads', /cannot write \S+ in the storage store:bucket\/zk: no progress/],
  ] as const)(
    'the job gives up and names the storage if it stops responding (case: %s)',
    async (fault, message) => {
      const { variables } = await useS3(fault);
      const { exitCode, output } = await job.backUp(1, { ...variables, STORAGE_TIMEOUT: '15' });
      expect([exitCode, lastLine(output)]).toEqual([69, expect.stringMatching(message)]);
    },
  );

  it('an upload may take longer than the timeout while it makes progress', async () => {
    for (let index = 0; index < 60; index += 1)
      await write(ensemble.members[0], `/large-${index}`, randomBytes(400_000).toString('hex'));
    const { variables } = await useS3('slow');
    expect(await runJob(1, { ...variables, STORAGE_TIMEOUT: '30' })).toEqual([0, archiveName(1)]);
  });
});
