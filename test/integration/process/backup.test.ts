import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { DATA_MARK_NAME } from '../../../src/storage/data-mark.ts';
import {
  buildTxns,
  encodeLog,
  encodeSnapshot,
  findTxnZxids,
  makeTestZxid,
  writeVolume,
} from '../../support/data-files.ts';
import { createStoppedMember, getDataDirectories } from '../../support/stopped-member.ts';
import { startContainer } from '../../support/supervised-process.ts';

type Files = Record<string, Buffer | string>;

const HEALTHY: Files = {
  'snapshot.0': encodeSnapshot([]),
  'log.100000001': encodeLog(buildTxns(1, 1, 5), 99),
};

describe('the backup command', () => {
  it('an unusable certificate does not prevent a backup, but another invalid setting does', async () => {
    const member = await createStoppedMember(HEALTHY);
    for (const name of ['ca.crt', 'tls.crt', 'tls.key'])
      writeFileSync(join(member.directory, name), 'truncated');
    const tls = `ZK_CLIENT_TLS=both ZK_TLS_DIR=${member.directory}`;
    expect((await member.shell(`${tls} $ZK check 2>&1`)).stdout).toContain('error ZK-TLS-');
    expect(await member.shell(`${tls} $ZK backup --to - | $ZK backup --verify -`)).toMatchObject({
      exitCode: 0,
    });
    expect(
      await member.shell(`${tls} ZK_EXTRA_CONFIG=dataDir=/elsewhere $ZK backup --to zk.tar`),
    ).toMatchObject({ exitCode: 78 });
  });

  it('a slow reader of standard output receives the whole archive', async () => {
    const member = await createStoppedMember({
      'snapshot.100000001': encodeSnapshot(buildTxns(1, 1, 1), { dataBytes: 21_000 }),
    });
    expect(await member.shell('$ZK backup --to - | (sleep 2; cat) > zk.tar')).toMatchObject({ exitCode: 0 });
    expect(await member.run('backup', '--verify', member.archive)).toMatchObject({ exitCode: 0 });
  });

  it('other users cannot read an archive that the shell has opened', async () => {
    const member = await createStoppedMember(HEALTHY);
    expect(await member.shell('umask 022; $ZK backup --to - > zk.tar')).toMatchObject({ exitCode: 0 });
    expect(statSync(member.archive).mode & 0o777).toBe(0o640);
  });

  it.each(['| true', '> /dev/full'])(
    'the command exits with 73 if it cannot write the archive to standard output (redirection: %s)',
    async (redirection) => {
      const member = await createStoppedMember({
        'snapshot.100000001': encodeSnapshot(buildTxns(1, 1, 1), { dataBytes: 900_000 }),
      });
      const { exitCode, stderr } = await member.shell(`$ZK backup --to - ${redirection}`);
      expect([exitCode, stderr.includes('can be restored')]).toEqual([73, false]);
    },
  );

  it.each(['backup --to -', 'backup --to /dev/stdout', 'backup --verify -'])(
    'the command refuses to write an archive to a terminal or to read one from a terminal (case: %s)',
    async (args) => {
      const { exitCode, stdout } = await (await createStoppedMember(HEALTHY)).shell(
        `script -qec "$ZK ${args}" /dev/null`,
      );
      expect([exitCode, stdout]).toEqual([64, expect.stringContaining('without -t')]);
    },
  );

  it('backup --verify explains the damage if an archive had its line endings converted or was concatenated with another archive', async () => {
    const member = await createStoppedMember(HEALTHY);
    await member.run('backup', '--to', member.archive);
    const verify = async (input: string) => (await member.shell(`${input} | $ZK backup --verify -`)).stderr;
    expect(await verify("sed 's/$/\\r/' zk.tar")).toContain('line endings were converted');
    expect(await verify('cat zk.tar zk.tar')).toContain('more than one archive');
  });

  it('the backup succeeds if the newest transaction log is empty, as it can be after a power failure', async () => {
    const member = await createStoppedMember({ ...HEALTHY, 'log.100000006': '' });
    expect(await member.run('backup', '--to', member.archive)).toMatchObject({ exitCode: 0 });
  });

  it('the transaction log in the archive omits the transactions that the snapshot already contains', async () => {
    const snapshot = encodeSnapshot(buildTxns(1, 1, 4), { lastApplied: makeTestZxid(1, 4) });
    const member = await createStoppedMember({ ...HEALTHY, 'snapshot.100000004': snapshot });
    await member.run('backup', '--to', member.archive);
    const { stdout } = await execa('tar', ['-xOf', member.archive, 'log.100000005'], { encoding: 'buffer' });
    expect(findTxnZxids(Buffer.from(stdout))).toEqual([makeTestZxid(1, 5)]);
  });

  it('backup --since fails and writes no archive if the transaction logs have a gap in the requested period', async () => {
    const synced = encodeSnapshot(buildTxns(1, 1, 9));
    const member = await createStoppedMember({
      ...HEALTHY,
      'snapshot.100000009': synced,
      'log.200000001': encodeLog(buildTxns(2, 1, 2)),
    });
    const { exitCode, stderr } = await member.run(
      'backup',
      '--to',
      member.archive,
      '--since',
      '2026-01-31 03:01:02Z',
    );
    expect([exitCode, stderr]).toEqual([
      69,
      expect.stringMatching(/is 2026-01-31T03:01:02.000Z.*do not reach snapshot.100000009.*use --since/s),
    ]);
    expect(readdirSync(member.directory).filter((name) => name.startsWith('zk.tar'))).toEqual([]);
  });

  it.each(['01.12.2026', '2026-02-30'])(
    'the command exits with 64 if the --since date is ambiguous or does not exist (case: %s)',
    async (time) => {
      const member = await createStoppedMember(HEALTHY);
      expect(await member.run('backup', '--to', member.archive, '--since', time)).toMatchObject({
        exitCode: 64,
      });
    },
  );
});

describe('a volume that a running server is using', () => {
  async function startFirstServer() {
    const first = startContainer(
      { serve: true },
      {},
      { prepare: (directory) => writeVolume(getDataDirectories(directory), HEALTHY) },
    );
    await first.waitUntilResponding();
    const { dataDir, dataLogDir } = getDataDirectories(first.directory);
    return { dataDir, sameVolume: { ZK_DATA_DIR: dataDir, ZK_DATA_LOG_DIR: dataLogDir } };
  }

  it('the `restore` command refuses to run in a second container that mounts the same volume', async () => {
    const source = await createStoppedMember(HEALTHY);
    await source.run('backup', '--to', source.archive);
    const { dataDir, sameVolume } = await startFirstServer();
    const second = startContainer({}, sameVolume);
    await second.waitUntilBlockedOn(/used by another server/);
    for (const args of [['--join'], [source.archive]])
      expect(await second.run('restore', ...args)).toMatchObject({
        exitCode: 69,
        stderr: expect.stringContaining('holds the lock'),
      });
    expect(readdirSync(dataDir).filter((name) => /restore|set-aside/.test(name))).toEqual([]);
  });

  it('a second container that fails to start does not delete the files of an unfinished restore from the volume', async () => {
    const { dataDir, sameVolume } = await startFirstServer();
    writeVolume(
      { dataDir: join(dataDir, 'zk-entrypoint.restore'), dataLogDir: dataDir },
      { 'snapshot.5': 'staged' },
    );
    const second = startContainer({}, { ...sameVolume, ZK_EXTRA_CONFIG: 'dataDir=/elsewhere' });
    expect(await second.waitForExit()).toMatchObject({ exitCode: 78 });
    expect(existsSync(join(dataDir, 'zk-entrypoint.restore/version-2/snapshot.5'))).toBe(true);
  });
});

describe('the restore command', () => {
  it('restore --at drops every transaction after the first one past the given time, even if later transactions have earlier timestamps', async () => {
    const behind = buildTxns(2, 1, 3).map((txn) => ({ ...txn, timeMs: txn.timeMs - 60_000 }));
    const member = await createStoppedMember({ ...HEALTHY, 'log.200000001': encodeLog(behind) });
    await member.run('backup', '--to', member.archive);
    writeFileSync(join(member.directory, 'data/zk-entrypoint.hold'), '');
    const { exitCode, stdout } = await member.run('restore', member.archive, '--at', '2026-01-31T03:01:03Z');
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining('zxid 0x100000003')]);
    const logs = join(member.directory, 'datalog/version-2');
    const restored = readdirSync(logs).flatMap((name) => findTxnZxids(readFileSync(join(logs, name))));
    expect(restored).toEqual(buildTxns(1, 1, 3).map(({ zxid }) => zxid));
  });

  it('restore --join, which empties a member so that it syncs from its peers, is refused on a standalone server and keeps the data', async () => {
    const member = await createStoppedMember(HEALTHY);
    writeFileSync(join(member.directory, 'data/zk-entrypoint.hold'), '');
    expect(await member.run('restore', '--join')).toMatchObject({ exitCode: 78 });
    expect(existsSync(join(member.directory, 'data/version-2/snapshot.0'))).toBe(true);
  });
});

it('the backup job is refused by a member whose data is marked, so that it tries the next one', async () => {
  const check = async (files: Files) =>
    (await createStoppedMember(files)).shell('echo end | $ZK backup-step check');
  const mark = JSON.stringify({ zxid: '0x100000005', basis: 'digest', detail: 'another digest' });
  expect(await check(HEALTHY)).toMatchObject({ exitCode: 0, stdout: 'end' });
  expect(await check({ ...HEALTHY, [DATA_MARK_NAME]: mark })).toMatchObject({
    exitCode: 69,
    stdout: '',
    stderr: expect.stringContaining('its data is known to be wrong (another digest)'),
  });
  // With a custom save command, this is the only step that the job runs.
  const marked = await createStoppedMember({ ...HEALTHY, [DATA_MARK_NAME]: mark });
  expect(await marked.shell('$ZK backup --to - | $ZK backup-step verify')).toMatchObject({
    exitCode: 69,
    stderr: expect.stringContaining('cannot back up this member: its data is known to be wrong'),
  });
});
