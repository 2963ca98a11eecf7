import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { write } from '../../../scripts/lib/local-ensemble/member-actions.ts';
import { putMembersOnHold, runMemberCommand } from '../../support/member-commands.ts';
import {
  createEntrypointLaunch,
  runProjectScript,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';

const JOB = join(import.meta.dirname, '../../../image/kubernetes/components/backup/job.sh');

let ensemble: Awaited<ReturnType<typeof startMembers<1>>>;
let archiveDir: string;
let binDir: string;

beforeAll(async () => {
  const launch = createEntrypointLaunch({ ZK_BACKUP_SCHEDULED: 'true' });
  ensemble = await startMembers({ size: 1, launch });
  const [member] = ensemble.members;
  await write(member, '/written', 'before');
  [archiveDir, binDir] = [join(ensemble.directory, 'backups'), join(ensemble.directory, 'bin')];
  mkdirSync(binDir);
  const { file, env } = launch({
    id: 1,
    directory: member.directory,
    memberAddresses: ensemble.memberAddresses,
  });
  const variables = Object.entries(env).map(([name, value]) => `'${name}=${value}'`);
  writeFileSync(join(binDir, 'zk-entrypoint'), `#!/bin/sh\nexec ${file} "$@"\n`, { mode: 0o755 });
  // This fake kubectl reports every pod as Ready, as ZK_READINESS=ruok would. If $TRUNCATE is set, it cuts the archive
  // short but still exits with code 0.
  const kubectl = `#!/bin/sh
if [ "$1" = get ]; then printf True; exit; fi
while [ "$1" != -- ]; do shift; done
shift
in_pod() { env -i ${variables.join(' ')} "PATH=$PATH" "$@"; }
if [ -n "$TRUNCATE" ] && [ "$3" = --to ]; then in_pod "$@" | head -c 2000; else in_pod "$@"; fi
`;
  writeFileSync(join(binDir, 'kubectl'), kubectl, { mode: 0o755 });
});
afterAll(() => ensemble?.close());
beforeEach(() => {
  rmSync(archiveDir, { recursive: true, force: true });
  mkdirSync(archiveDir);
});

const archiveName = (day: number) => `zk-2026-01-0${day}T031700Z.tar`;

/**
 * Runs the backup job as if it were the given day in January. Returns the job's exit code, followed by the file names
 * in the archive directory.
 */
function runJob(day: number, variables: Readonly<Record<string, string>> = {}) {
  writeFileSync(join(binDir, 'date'), `#!/bin/sh\necho ${archiveName(day)}\n`, { mode: 0o755 });
  const PATH = [binDir, process.env['PATH'], join(runProjectScript('fetch-tool', 'rclone'), '..')].join(':');
  const env = { PATH, DIRECTORY: archiveDir, KEEP: '7', ...variables };
  return [spawnSync('sh', [JOB, 'backup', 'zk-0'], { env }).status, ...readdirSync(archiveDir).toSorted()];
}

async function readBackupTime(): Promise<number> {
  const [{ host, healthPort }] = ensemble.members;
  const text = await (await fetch(`http://${host}:${healthPort}/metrics`)).text();
  return Number(/^zk_entrypoint_backup_timestamp_seconds (\S+)$/m.exec(text)?.[1]);
}

it.each(['a directory', 'a remote'])(
  'the backup job keeps the last seven verified archives, and a metric reports the time of the newest (storage: %s)',
  async (kind) => {
    const storage = kind === 'a remote' ? { REMOTE: `:local:${archiveDir}` } : {};
    expect(runJob(1, storage)).toEqual([0, archiveName(1)]);
    const first = await readBackupTime();
    expect(first).toBeGreaterThan(Date.now() / 1_000 - 600);
    expect(runJob(2, { ...storage, KEEP: '1', TRUNCATE: '1' })).toEqual([1, archiveName(1)]);
    expect(await readBackupTime()).toBe(first);
    for (const day of [3, 4, 5, 6, 7, 8]) expect(runJob(day, storage)[0]).toBe(0);
    expect(runJob(9, storage)).toEqual([0, ...[3, 4, 5, 6, 7, 8, 9].map(archiveName)]);
    expect(await readBackupTime()).toBeGreaterThan(first);
  },
);

it('the cleanup of the backup job deletes partial archives, but keeps unrelated files and the new archive, even if the clock was set back', () => {
  for (const name of [`${archiveName(1)}.partial`, archiveName(9), 'zk-manual.tar'])
    writeFileSync(join(archiveDir, name), '');
  expect(runJob(2, { KEEP: '1' })).toEqual([0, archiveName(2), 'zk-manual.tar']);
});

it.each(['0', '', '7d'])(
  'the backup job fails and deletes nothing if KEEP, the number of archives to keep, is not a positive integer (case: %j)',
  (KEEP) => {
    writeFileSync(join(archiveDir, archiveName(1)), '');
    expect(runJob(2, { KEEP })).toEqual([1, archiveName(1)]);
  },
);

it('the backup job does not replace a good archive with the stale data of a member that is not serving', async () => {
  const [member] = ensemble.members;
  expect(runJob(1)).toEqual([0, archiveName(1)]);
  await putMembersOnHold(member);
  expect(runJob(2, { KEEP: '1' })).toEqual([1, archiveName(1)]);
  await runMemberCommand(member, 'release');
  await waitForServingMembers(member);
});

it('users can replace how the backup job stores, reads and prunes archives by setting shell commands in the SAVE, LOAD and TIDY variables', () => {
  const custom = { SAVE: 'cat > "$DIRECTORY/own-$FILE"', LOAD: 'cat "$DIRECTORY/own-$FILE"' };
  expect(runJob(1, custom)).toEqual([0, `own-${archiveName(1)}`]);
  expect(runJob(2, { TIDY: 'cd "$DIRECTORY"; rm own-*; mv partial "$FILE"' })).toEqual([0, archiveName(2)]);
});
