import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { LOG_HEADER, writeVolume } from '../../support/data-files.ts';
import { buildStandaloneEnv, createTempDirectory, runEntrypoint } from '../../support/run-program.ts';
import { encodeOperation, encodeOperations, encodeTree, op } from '../../support/transactions.ts';

const SNAPSHOT = encodeTree([['/app'], ['/app/config', 'secret'], ['/app/lock', '', 9n], ['/apple', 'x']]);
const LOG = encodeOperations(1, [op.setData('/app/config', 'secret 2'), op.create('/app/new', 'abc')]);

function writeData(files: Readonly<Record<string, Buffer>>): string {
  const directory = createTempDirectory();
  writeVolume({ dataDir: join(directory, 'data'), dataLogDir: join(directory, 'log') }, files);
  return directory;
}

const inspect = (source: string, ...args: string[]) => runEntrypoint(['inspect', '--from', source, ...args]);

async function inspectAsJson(source: string, ...args: string[]) {
  const { exitCode, stdout } = await inspect(source, ...args, '--output=json');
  return { exitCode, ...JSON.parse(stdout) };
}

const flipByte = (bytes: Buffer, offset: number) => Buffer.from(bytes).fill(0x7e, offset, offset + 1);

describe('inspect', () => {
  it('reads the volume of a stopped member without changing it, and uses its jute.maxbuffer', async () => {
    const env = buildStandaloneEnv(createTempDirectory(), { JVMFLAGS: '-Djute.maxbuffer=9' });
    const dirs = { dataDir: String(env['ZK_DATA_DIR']), dataLogDir: String(env['ZK_DATA_LOG_DIR']) };
    writeVolume(dirs, { 'snapshot.0': SNAPSHOT, 'log.1': LOG });
    const listFiles = () => Object.values(dirs).map((path) => readdirSync(path, { recursive: true }));
    const before = listFiles();
    const { exitCode, stdout } = await runEntrypoint(['inspect', '/app/'], env);
    expect(exitCode).toBe(0);
    expect(stdout).toContain('4 znodes (1 ephemeral), 11 bytes of data');
    expect(stdout).toMatch(/88% +8 bytes +value +\/app\/config/);
    expect(stdout).not.toMatch(/secret|apple/);
    expect(listFiles()).toEqual(before);
  });

  it.each([
    ['the log directory', 'ZK_DATA_LOG_DIR', false],
    ['the log directory, in a temporary pod', 'ZK_DATA_LOG_DIR', true],
    ['the data directory, in a temporary pod', 'ZK_DATA_DIR', true],
  ])('finds %s if only the command of the container had set it', async (_, variable, hasVolumes) => {
    const volume = createTempDirectory();
    const env = buildStandaloneEnv(volume);
    const dirs = { dataDir: String(env['ZK_DATA_DIR']), dataLogDir: String(env['ZK_DATA_LOG_DIR']) };
    writeVolume(dirs, { 'snapshot.0': SNAPSHOT, 'log.1': LOG });
    const state = {
      ...{ format: 1, ensemble: { name: 'zk', domain: null }, id: 1, role: 'participant', members: [1] },
      ...{
        firstStart: '',
        lastCleanStop: null,
        zookeeper: '3.9.6',
        dataLogDir: dirs.dataLogDir,
        consents: [],
      },
    };
    writeFileSync(join(dirs.dataDir, 'zk-entrypoint.json'), JSON.stringify(state));
    const { exitCode, stdout } = await runEntrypoint(['inspect'], {
      ...env,
      [variable]: join(volume, 'default'),
      ...(hasVolumes && { KUBECTL_ZK_CONTEXT: JSON.stringify({ volumes: [volume] }) }),
    });
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining('snapshot.0 and 2 transactions')]);
  });

  it('adds up a name that many siblings have, but not one that a single parent dominates', async () => {
    const withChildren = (path: string, count: number): [string][] => [
      [path],
      ...Array.from({ length: count }, (_, index): [string] => [`${path}/n${index}`]),
    ];
    const tables = Array.from({ length: 100 }, (_, index): [string][] => [
      [`/tables/t${index}`],
      ...withChildren(`/tables/t${index}/block_numbers`, 20),
      ...withChildren(`/tables/t${index}/log`, index === 7 ? 900 : 1),
    ]);
    const directory = writeData({
      'snapshot.0': encodeTree([['/tables'], ...tables.flat()]),
      'log.1': LOG_HEADER,
    });
    const { stdout } = await inspect(directory);
    expect(stdout).toMatch(/MATCHES +PATH\n.* 2,100 .* 100 +\/tables\/\*\/block_numbers\n\n/);
  });

  it('shortens the paths of a deep chain so that they differ', async () => {
    const chain = Array.from({ length: 2_000 }, (_, depth): [string] => ['/level'.repeat(depth + 1)]);
    const { stdout } = await inspect(writeData({ 'snapshot.0': encodeTree(chain), 'log.1': LOG_HEADER }));
    expect(stdout.replaceAll('\n    ', '')).toContain('/level (depth 1,999)');
    expect(stdout.split('\n').length).toBeLessThan(70);
  });

  it('reads a compressed tar file, also from standard input, and a truncated one in part', async () => {
    const directory = writeData({ 'snapshot.0': SNAPSHOT, 'log.1': LOG });
    const tar = join(createTempDirectory(), 'data.tar');
    execFileSync('tar', ['-cf', tar, '-C', directory, 'data', 'log']);
    const input = execFileSync('gzip', ['-c', tar]);
    expect((await runEntrypoint(['inspect', '--from', '-'], {}, { input })).stdout).toContain('6 znodes');
    const bytes = readFileSync(tar);
    writeFileSync(tar, bytes.subarray(0, bytes.indexOf('/app/new')));
    expect(await inspectAsJson(tar)).toMatchObject({ exitCode: 1, isPartial: true, znodes: 5 });
  });

  it.each<[string, Record<string, Buffer>, RegExp]>([
    [
      'a missing log',
      { 'log.1': LOG, 'log.9': encodeOperations(9, [op.create('/x')]) },
      /between zxid 0x2 and zxid 0x9/,
    ],
    ['a corrupt transaction', { 'log.1': flipByte(LOG, LOG.indexOf('abc')) }, /wrong checksum/],
    [
      'a corrupt snapshot',
      { 'snapshot.0': flipByte(SNAPSHOT, SNAPSHOT.indexOf('secret')), 'log.1': LOG },
      /snapshot\.0 is incomplete or corrupt/,
    ],
    [
      'a corrupt newer snapshot',
      { 'snapshot.2': flipByte(SNAPSHOT, 99), 'log.1': LOG },
      /an older snapshot was read/,
    ],
    ['a snapshot without logs', {}, /no transaction logs/],
  ])('marks the result as partial (case: %s)', async (_, files, reason) => {
    const { exitCode, stdout } = await inspect(writeData({ 'snapshot.0': SNAPSHOT, ...files }));
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(/^PARTIAL RESULT: /);
    expect(stdout.replaceAll('\n  ', ' ')).toMatch(reason);
    expect(stdout).toContain('/app/config');
  });

  it('is complete after a crash that left an unfinished snapshot and an unfinished record', async () => {
    const log = Buffer.concat([
      LOG,
      encodeOperation(op.create('/torn'), 3).subarray(0, 50),
      Buffer.alloc(4_096),
    ]);
    const directory = writeData({
      'snapshot.0': SNAPSHOT,
      'snapshot.2': SNAPSHOT.subarray(0, 200),
      'log.1': log,
    });
    expect(await inspectAsJson(directory)).toMatchObject({ exitCode: 0, isPartial: false, znodes: 6 });
  });

  it('escapes control characters, and keeps long paths within 80 columns', async () => {
    const paths = ['/a\u001b[2J\u202e\n', `/${'long'.repeat(60)}`];
    const directory = writeData({
      'snapshot.0': SNAPSHOT,
      'log.1': encodeOperations(
        1,
        paths.map((path) => op.create(path, '\u001b'.repeat(99))),
      ),
    });
    for (const args of [[], ['--history', '--values']]) {
      const stdout = (await inspect(directory, ...args)).stdout.replace(directory, 'data');
      expect(stdout).toContain('/a\\x1b[2J\\u{202e}\\n');
      expect(stdout.split('\n').filter((line) => line.length > 80 || /\p{C}/u.test(line))).toEqual([]);
    }
  });

  it.each([
    [['/gone'], 69, /\/gone does not exist; add --history/],
    [['app'], 64, /znode path/],
    [['--values'], 64, /needs --history/],
  ])('explains why there is no result (arguments: %j)', async (args, exitCode, message) => {
    const result = await inspect(writeData({ 'snapshot.0': SNAPSHOT, 'log.1': LOG }), ...args);
    expect(result).toMatchObject({ exitCode, stdout: '', stderr: expect.stringMatching(message) });
  });
});

describe('inspect --history', () => {
  const describeChange = ({ zxid, operation, path, partOf = '' }: Record<string, string>) =>
    `${zxid} ${operation} ${path} ${partOf}`.trim();

  it('lists the changes in a multi and those by a closed session, also across a gap', async () => {
    const directory = writeData({
      'snapshot.0': SNAPSHOT,
      'log.1': Buffer.concat([
        encodeOperations(1, [
          op.multi([op.setData('/apple', 'y'), op.setData('/app/config', 'secret 2')]),
          op.multi([op.delete('/app/config'), op.error()]),
          op.create('/app/e', '', true),
          op.closeSession(['/app/e']),
        ]),
        encodeOperation(op.closeSession(), 5, 9n),
      ]),
      'log.9': encodeOperations(9, [op.setAcl('/app')]),
    });
    const report = await inspectAsJson(directory, '/app', '--history');
    expect(report).toMatchObject({ exitCode: 1, isPartial: true, lastDeletion: null });
    expect(report.changes.map(describeChange)).toEqual([
      '0x1 setData /app/config multi',
      '0x3 create /app/e',
      '0x4 delete /app/e closeSession',
      '0x5 delete /app/lock closeSession',
      '0x9 setACL /app',
    ]);
    expect(JSON.stringify(report)).not.toContain('secret');
    expect((await inspectAsJson(directory, '/app/config', '--history', '--values')).changes[0].value).toBe(
      'secret 2',
    );
  });

  it('gives the time before the start of a recursive delete, although another session writes in between', async () => {
    const deleteBatch = (batch: number) =>
      op.multi(Array.from({ length: 100 }, (_, index) => op.delete(`/app/n${batch}-${index}`)));
    const log = Buffer.concat([
      LOG_HEADER,
      encodeOperation(op.setData('/app', ''), 1),
      encodeOperation(deleteBatch(1), 2),
      encodeOperation(op.setData('/app', ''), 3, 8n),
      encodeOperation(deleteBatch(2), 4),
      encodeOperation(op.delete('/app'), 5),
    ]);
    const { stdout } = await inspect(
      writeData({ 'snapshot.0': SNAPSHOT, 'log.1': log }),
      '/app',
      '--history',
    );
    expect(stdout).toMatch(/201 +2026-01-31T03:00:01.999Z +0x7 +\/app\n.*kubectl zk restore .*01.999Z$/s);
    expect(stdout.split('\n').length).toBeLessThan(30);
  });

  it.each([
    ['locks', (index: number) => [op.create(`/app/l${index}`, '', true), op.delete(`/app/l${index}`)]],
    ['temporary znodes', (index: number) => [op.create(`/app/t${index}`), op.delete(`/app/t${index}`)]],
  ])('advises the time before a mass deletion, although many %s follow', async (_, createTraffic) => {
    const operations = [
      op.create('/app/x'),
      op.delete('/app/data/a'),
      op.create('/app/lock2', '', true),
      op.delete('/app/data/b'),
      op.delete('/app/lock2'),
      op.delete('/app/data'),
      ...Array.from({ length: 50 }, (_, index) => createTraffic(index)).flat(),
    ];
    const directory = writeData({ 'snapshot.0': SNAPSHOT, 'log.1': encodeOperations(1, operations) });
    const { largestDeletions, restorePoint } = await inspectAsJson(directory, '--history');
    const restoreAt = '2026-01-31T03:00:01.999Z';
    expect(largestDeletions[0]).toMatchObject({ znodes: 3, path: '/app/data', restoreAt });
    expect(restorePoint).toEqual({ restoreAt, isCovered: true });
  });

  it('reads on in the same log after a snapshot sync', async () => {
    const log = Buffer.concat([
      LOG,
      encodeOperation(op.create('/app/late'), 901),
      encodeOperation(op.delete('/app/config'), 902),
    ]);
    const directory = writeData({ 'snapshot.0': SNAPSHOT, 'snapshot.384': SNAPSHOT, 'log.1': log });
    expect(await inspectAsJson(directory, '--history')).toMatchObject({
      isPartial: true,
      total: 4,
      largestDeletions: [{ zxid: '0x386' }],
      restorePoint: { isCovered: true },
    });
  });

  it('offers no restore if every snapshot is newer than the deletion', async () => {
    const log = encodeOperations(1, [op.create('/x'), op.delete('/x'), op.create('/y')]);
    const { stdout } = await inspect(writeData({ 'snapshot.3': SNAPSHOT, 'log.1': log }), '--history');
    expect(stdout).toContain('do not reach back');
    expect(stdout).not.toContain('kubectl');
  });
});
