import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import {
  buildTxns,
  compressSnapshot,
  encodeLog,
  encodeSnapshot,
  findTxnZxids,
  makeTestZxid,
  writeVolume,
} from '../../support/data-files.ts';
import { createStoppedMember } from '../../support/stopped-member.ts';
import { findClosedPort } from '../../support/tcp-servers.ts';

const SNAPSHOT = encodeSnapshot(buildTxns(1, 1, 4), { lastApplied: makeTestZxid(1, 4) });
const FILES = {
  'snapshot.0': encodeSnapshot([]),
  'snapshot.100000003': SNAPSHOT,
  'log.100000001': encodeLog(buildTxns(1, 1, 6), 4_096),
};

/**
 * Creates the member to restore into, stopped for maintenance with the `hold` command. Its directory contains the
 * data of another server in several forms, including plain files in `copy/` and a backup in `zk.tar`.
 */
async function createTarget(overrides: Record<string, string> = {}) {
  const source = await createStoppedMember(FILES);
  const member = await createStoppedMember({ 'snapshot.0': encodeSnapshot([]) }, overrides);
  await source.run('backup', '--to', member.archive);
  writeVolume(
    { dataDir: join(member.directory, 'copy/data'), dataLogDir: join(member.directory, 'copy/log') },
    FILES,
  );
  writeFileSync(join(member.directory, 'zk.tar.zst'), zstdCompressSync(readFileSync(member.archive)));
  writeFileSync(join(member.directory, 'snappy'), compressSnapshot(SNAPSHOT, '.snappy'));
  await member.run('hold');
  return member;
}

function countTransactions(directory: string): number {
  const paths = ['data', 'datalog'].map((name) => join(directory, name, 'version-2'));
  return new Set(
    paths.flatMap((path) =>
      readdirSync(path).flatMap((name) => findTxnZxids(readFileSync(join(path, name)))),
    ),
  ).size;
}

describe('the restore command', () => {
  it.each([
    ['an archive compressed with gzip', 'gzip < zk.tar | $ZK restore -', 6, false],
    ['an archive compressed with zstd', '$ZK restore zk.tar.zst', 6, false],
    [
      'an archive that tar packed again',
      'mkdir x && tar -xf zk.tar -C x && tar -c x | $ZK restore -',
      6,
      false,
    ],
    ['a copy of a volume', '$ZK restore copy', 6, true],
    [
      'a version-2 directory',
      'cp copy/log/version-2/* copy/data/version-2 && $ZK restore copy/data/version-2',
      6,
      true,
    ],
    ['a compressed tar file of a volume', 'tar --format=pax -cz copy | $ZK restore -', 6, true],
    ['a single snapshot', '$ZK restore - < copy/data/version-2/snapshot.100000003', 4, true],
    [
      'a snapshot compressed with gzip',
      'gzip < copy/data/version-2/snapshot.100000003 | $ZK restore -',
      4,
      true,
    ],
  ])(
    'the command restores the transactions from each supported kind of input (case: %s)',
    async (_, command, transactions, hasCaveats) => {
      const member = await createTarget();
      const { exitCode, stdout, stderr } = await member.shell(command);
      expect([exitCode, stderr]).toEqual([0, '']);
      expect([countTransactions(member.directory), stdout.includes('not verified')]).toEqual([
        transactions,
        hasCaveats,
      ]);
      expect(existsSync(join(member.directory, 'data/zk-entrypoint.import'))).toBe(false);
    },
  );

  it('the command accepts a snapshot that is compressed with snappy', async () => {
    expect((await (await createTarget()).shell('$ZK restore snappy')).stdout).toContain('zxid 0x100000004');
  });

  it.each([
    ['a truncated gzip file', 'gzip < zk.tar | head -c -9', 'valid gzip file'],
    ['a truncated zstd file', 'head -c -9 zk.tar.zst', '(zstd|truncated)'],
    ['a truncated tar file', 'tar -c copy > x && head -c 4000 x', '(valid tar file|no ZooKeeper snapshot)'],
    ['a tar file of two servers', 'cp -r copy other && tar -c copy other', 'exactly one server'],
    ['a tar file without a snapshot', 'tar -c copy/log', 'no ZooKeeper snapshot'],
    [
      'a repacked archive that was changed',
      'mkdir x && tar -xf zk.tar -C x && echo >> x/log.1* && tar -c x',
      'is corrupt',
    ],
    ['a transaction log', 'cat copy/log/version-2/*', 'without its snapshot'],
    ['a truncated snapshot', 'head -c 200 copy/data/version-2/snapshot.100000003', 'incomplete or corrupt'],
    ['other data', 'head -c 3000000 /dev/zero', 'neither an archive'],
  ])(
    'the command rejects unusable input, names the cause and changes nothing (case: %s)',
    async (_, input, message) => {
      const member = await createTarget();
      const { exitCode, stderr } = await member.shell(`(${input}) | $ZK restore -`);
      expect([exitCode, stderr]).toEqual([69, expect.stringMatching(message)]);
      expect(
        readdirSync(join(member.directory, 'data')).filter((name) => /restore|import|set-aside/.test(name)),
      ).toEqual([]);
    },
  );

  it.each([
    [
      'a znode above jute.maxbuffer',
      { dataBytes: 2_500_000 },
      '-Djute.maxbuffer=3145728',
      { JVMFLAGS: '-Djute.maxbuffer=3145728' },
    ],
    [
      'a TTL znode',
      { owner: BigInt.asIntN(64, 0xff00_0000_0000_1000n) },
      'extendedTypesEnabled',
      { ZK_EXTRA_CONFIG: 'extendedTypesEnabled=true' },
    ],
  ])(
    'data that needs a non-default ZooKeeper setting is accepted only if the member has that setting (case: %s)',
    async (_, options, message, setting) => {
      const input = gzipSync(encodeSnapshot(buildTxns(1, 1, 1), options));
      const check = async (overrides: Record<string, string>) => {
        const member = await createStoppedMember({}, overrides);
        writeFileSync(member.archive, input);
        return member.run('restore', member.archive, '--dry-run');
      };
      expect(await check({})).toMatchObject({ exitCode: 78, stderr: expect.stringContaining(message) });
      expect(await check(setting)).toMatchObject({ exitCode: 0 });
    },
  );
});

it.each([
  'restore - --at never',
  'restore - --unknown',
  'restore -',
  'restore-step plan --at never',
  'restore-step stage',
  'restore-step upload',
  'backup --verify -',
  'check --manifest=- --unknown',
])(
  'a command that fails still reads all of its standard input, so that the sender gets no broken pipe (case: %s)',
  async (command) => {
    const member = await createStoppedMember({});
    const { stdout } = await member.shell(
      `head -c 5000000 /dev/zero | $ZK ${command}; echo "\${PIPESTATUS[@]}"`,
    );
    expect(stdout).toMatch(/^0 (64|69)$/);
  },
);

describe('a quarantine whose logs are in another directory', () => {
  const QUARANTINE = 'data/zk-entrypoint.set-aside/$(ls data/zk-entrypoint.set-aside | tail -n 1)';

  it('is restored with them, and a copy without them is refused', async () => {
    const member = await createTarget();
    await member.shell('$ZK restore zk.tar && $ZK restore snappy');
    for (const command of [
      `cp -r ${QUARANTINE} saved && $ZK restore saved`,
      'tar -c -C saved . | $ZK restore -',
    ]) {
      const { exitCode, stderr } = await member.shell(command);
      expect.soft([exitCode, stderr]).toEqual([69, expect.stringContaining('without its transaction logs')]);
    }
    expect(await member.shell('$ZK restore saved/snapshot.* --dry-run')).toMatchObject({ exitCode: 0 });
    expect(await member.shell(`$ZK restore ${QUARANTINE}/`)).toMatchObject({ exitCode: 0, stderr: '' });
    expect(countTransactions(member.directory)).toBe(6);
  });
});

it('a manual restore names the health port of members that do not answer, and says that it could not compare', async () => {
  const port = await findClosedPort();
  const member = await createTarget({
    ZK_ENSEMBLE: 'server.1=127.0.0.1 server.2=127.0.0.2 server.3=127.0.0.3',
    ZK_REPLICAS: '',
    ZK_MYID: '1',
    ZK_HEALTH_PORT: String(port),
  });
  const warning = `127.0.0.2, 127.0.0.3 did not answer on the health port ${port}`;
  expect
    .soft(await member.shell('$ZK restore zk.tar --dry-run'))
    .toMatchObject({ exitCode: 0, stdout: expect.stringContaining(warning) });
  const { stdout } = await member.shell('$ZK restore zk.tar --without 127.0.0.2,127.0.0.3');
  expect(stdout).toContain(`${warning}, so this restore could not be compared`);
});
