import { readdirSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parseDataDirListing } from '../../../src/storage/data-files.ts';
import { readTxnLog } from '../../../src/storage/io/read-data-files.ts';
import { FILE_HEADER_BYTES } from '../../../src/storage/snapshot-header.ts';
import type { LogRecord } from '../../../src/storage/txn-log.ts';
import { createEntrypointLauncher } from '../../support/local-ensemble/launch.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  forgetReach,
  listMemberSnapshots,
  read,
  stop,
  wipeMemberVolume,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import { putMembersOnHold, runMemberCommand } from '../../support/member-commands.ts';
import {
  createEntrypointLaunch,
  getTestJavaHome,
  runProjectScript,
  STATIC_MEMBERSHIP,
  startMembers,
  waitForMemberLog,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { LAUNCHER_PATH } from '../../support/run-program.ts';
import { createSeededRandom } from '../../torture/plan/random.ts';
import { createQueueNode, ModelWriter, predictNextSequenceNumber, readServerTree } from './model-writer.ts';

const BACKUP_COUNT = Number(process.env['ZK_ENTRYPOINT_BACKUPS'] ?? 50);

/**
 * Restores an archive by hand: stops all members with `hold`, runs `restore` on the first member and `restore --join`
 * on the others, and starts all members again with `release`.
 */
async function restore(
  archive: string,
  first: LocalMember,
  ...others: readonly LocalMember[]
): Promise<void> {
  await putMembersOnHold(first, ...others);
  await runMemberCommand(first, 'restore', archive);
  for (const other of others) await runMemberCommand(other, 'restore', '--join');
  for (const member of [first, ...others]) await runMemberCommand(member, 'release');
  await waitForServingMembers(first, ...others);
}

it(`${BACKUP_COUNT} backups taken at random times under writes each restore the exact tree at their last zxid, including stats and quotas`, async () => {
  const seed = Date.now() % 1_000_000;
  const random = createSeededRandom(seed);
  // A low snapCount makes ZooKeeper write many fuzzy snapshots while the tree changes.
  const launch = createEntrypointLaunch({ JVMFLAGS: '-Dzookeeper.snapCount=400 -XX:+UseSerialGC' });
  const source = await startMembers({ size: 3, launch });
  onTestFinished(() => source.close());
  const [first, , third] = source.members;
  const model = await ModelWriter.start(first, random);
  const archives: { path: string; zxid: bigint }[] = [];
  for (let number = 0; number < BACKUP_COUNT; number += 1) {
    await sleep(random() * 300);
    const path = join(source.directory, `${number}.tar`);
    const output = await runMemberCommand(number % 2 === 0 ? third : first, 'backup', '--to', path);
    archives.push({ path, zxid: BigInt(`0x${/zxid ([0-9a-f]+)/.exec(output)?.[1]}`) });
  }
  await model.stop();
  expect(new Set(archives.map(({ zxid }) => zxid)).size).toBe(BACKUP_COUNT);

  const target = await startMembers({ size: 1, launch: createEntrypointLaunch() });
  onTestFinished(() => target.close());
  const [member] = target.members;
  for (const { path, zxid } of archives) {
    await restore(path, member);
    const expected = model.treeAt(zxid);
    const { tree, quotaCount } = await readServerTree(member);
    const context = `seed ${seed}, ${path}`;
    expect(tree, context).toEqual(expected);
    expect([quotaCount, await createQueueNode(member)], context).toEqual([
      expected.size,
      predictNextSequenceNumber(expected),
    ]);
  }
});

it('a backup of a truncated transaction log ends at the last complete transaction, and `restore --at` can return to the time of any transaction', async () => {
  const source = await startMembers({ size: 1, launch: createEntrypointLaunch() });
  onTestFinished(() => source.close());
  const [member] = source.members;
  const model = await ModelWriter.start(member, createSeededRandom(1));
  await expect.poll(() => model.transactionCount, { interval: 1 }).toBeGreaterThan(40);
  await model.stop();
  await stop(member);
  const [log = ''] = listTransactionLogs(member);
  const records = readRecords(log);
  const completeArchive = join(source.directory, 'whole.tar');
  await runMemberCommand(member, 'backup', '--to', completeArchive);
  expect(records.length).toBeGreaterThan(40);
  // A log that ends before the recorded reach has lost writes, and lost-files.test.ts tests that refusal.
  forgetReach(member);
  for (let index = records.length - 1; index >= 0; index -= 1) {
    const record = records[index] as RecordPosition;
    const previous = records[index - 1] ?? { zxid: 0n, end: FILE_HEADER_BYTES };
    const insideRecord = previous.end + 1 + (index % (record.end - previous.end - 1));
    for (const [length, last] of [
      [record.end, record],
      [insideRecord, previous],
    ] as const) {
      truncateSync(log, length);
      const output = await runMemberCommand(member, 'backup', '--to', join(source.directory, 'cut.tar'));
      expect(output, `truncated to ${length} bytes`).toContain(`(zxid ${last.zxid.toString(16)})`);
    }
  }

  const target = await startMembers({ size: 1, launch: createEntrypointLaunch() });
  onTestFinished(() => target.close());
  const [restored] = target.members;
  await putMembersOnHold(restored);
  for (const [index, { timeMs }] of records.entries()) {
    // Find the last record with this timestamp, because several records can share one and the restore includes all of
    // them.
    const last = records.findLast((record) => record.timeMs <= timeMs) as RecordPosition;
    await runMemberCommand(restored, 'restore', completeArchive, '--at', new Date(timeMs).toISOString());
    // Expect the original transactions up to the restore point, followed by one new log file that starts a new epoch.
    const zxidsOf = (list: readonly RecordPosition[]) => list.map(({ zxid }) => zxid);
    const [history = [], appended = [], ...otherLogs] = listTransactionLogs(restored).map((log) =>
      zxidsOf(readRecords(log)),
    );
    expect([history, otherLogs]).toEqual([zxidsOf(records).filter((zxid) => zxid <= last.zxid), []]);
    expect(appended[0]).toBeGreaterThan(2n ** 32n);
    if (index % 12 !== 11) continue;
    await runMemberCommand(restored, 'release');
    await waitForServingMembers(restored);
    expect((await readServerTree(restored)).tree, last.zxid.toString(16)).toEqual(model.treeAt(last.zxid));
    await putMembersOnHold(restored);
  }
});

type RecordPosition = Pick<LogRecord, 'zxid' | 'timeMs' | 'end'>;

/** Returns the paths of a member's transaction logs, oldest first. */
function listTransactionLogs({ directory }: LocalMember): string[] {
  const path = join(directory, 'datalog/version-2');
  return parseDataDirListing(path, readdirSync(path))
    .logs.toReversed()
    .map(({ name }) => join(path, name));
}

function readRecords(log: string): RecordPosition[] {
  const records: RecordPosition[] = [];
  readTxnLog(log, ({ zxid, timeMs, end }) => void records.push({ zxid, timeMs, end }));
  return records;
}

describe('a backup of a three-member ensemble', () => {
  let source: Awaited<ReturnType<typeof startMembers<3>>>;
  beforeAll(async () => {
    source = await startMembers({ size: 3, launch: createEntrypointLaunch(STATIC_MEMBERSHIP) });
    await write(source.members[0], '/written', 'before');
  });
  afterAll(() => source?.close());

  it('the backup can be restored into a five-member ensemble', async () => {
    const archive = join(source.directory, 'three.tar');
    await runMemberCommand(source.members[1], 'backup', '--to', archive);
    const five = await startMembers({ size: 5, launch: createEntrypointLaunch(STATIC_MEMBERSHIP) });
    onTestFinished(() => five.close());
    await restore(archive, ...five.members);
    for (const member of five.members) expect(await read(member, '/written')).toBe('before');
  });

  it('an ensemble with dynamic membership keeps its own server list when the backup is restored into it', async () => {
    const archive = join(source.directory, 'static.tar');
    await runMemberCommand(source.members[1], 'backup', '--to', archive);
    const launch = createEntrypointLaunch({ ZK_MEMBERSHIP: 'dynamic' });
    const dynamic = await startMembers({ size: 4, launch });
    onTestFinished(() => dynamic.close());
    const [first, second, third, fourth] = dynamic.members;
    await runMemberCommand(first, 'scale', '3');
    await stop(fourth);
    await restore(archive, second, first, third);
    for (const { id } of [first, second, third])
      expect(await read(first, '/zookeeper/config')).toContain(
        `server.${id}=127.0.0.${id}:${dynamic.memberAddresses[0]?.serverPort}`,
      );
    expect(await read(first, '/zookeeper/config')).not.toContain('server.4');
    // A new pod with an empty volume can still join after the restore.
    wipeMemberVolume(fourth);
    fourth.start({ env: { POD_UID: 'new' } });
    await expect.poll(() => read(first, '/zookeeper/config')).toContain('server.4');

    const dynamicArchive = join(source.directory, 'dynamic.tar');
    await runMemberCommand(third, 'backup', '--to', dynamicArchive);
    const standalone = await startMembers({ size: 1, launch: createEntrypointLaunch() });
    onTestFinished(() => standalone.close());
    await restore(dynamicArchive, standalone.members[0]);
    expect(await read(standalone.members[0], '/written')).toBe('before');
    await write(standalone.members[0], '/afterwards', 'works');
  });

  it('if two members were left out of the restore and still serve the old data, the restored member waits instead of syncing from them', async () => {
    const [first, ...others] = source.members;
    const archive = join(source.directory, 'forgotten.tar');
    await runMemberCommand(first, 'backup', '--to', archive);
    await write(first, '/since', 'written after the backup');
    await stop(...others);
    await putMembersOnHold(first);
    await runMemberCommand(first, 'restore', archive, '--without', ...others.map(({ host }) => host));
    await stop(first);
    await runMemberCommand(first, 'release');
    for (const other of others) other.start();
    await waitForServingMembers(...others);
    first.start();
    await waitForMemberLog(first, /others serve the data from before the restore, with .* as leader/);
    expect(first.jvmPid()).toBeUndefined();
    // Follow the advice in the log message: make the other two members discard their old data with `restore --join`.
    await putMembersOnHold(...source.members);
    for (const other of others) await runMemberCommand(other, 'restore', '--join');
    for (const member of source.members) await runMemberCommand(member, 'release');
    await waitForServingMembers(...source.members);
    for (const member of source.members) expect(await read(member, '/since')).toBe('(no-node)');
  });
});

it.each(['3.4', '3.8'])(
  'a backup from an older ZooKeeper version can be restored into the ZooKeeper version under test (older version: %s)',
  async (release) => {
    const installation = {
      zkHome: runProjectScript('fetch-zookeeper', '--release', release),
      javaHome: getTestJavaHome(),
      program: LAUNCHER_PATH,
    };
    // Use three members and back up one that has a snapshot. In ZooKeeper 3.4, a leader or a standalone server writes
    // its first snapshot only after many writes.
    const source = await startMembers({ size: 3, launch: createEntrypointLauncher(installation) });
    onTestFinished(() => source.close());
    await write(source.members[0], '/written', 'before');
    const member = source.members.find(
      (candidate) => listMemberSnapshots(candidate).length > 0,
    ) as LocalMember;
    const archive = join(source.directory, 'old.tar');
    await runMemberCommand(member, 'backup', '--to', archive);
    const target = await startMembers({ size: 1, launch: createEntrypointLaunch() });
    onTestFinished(() => target.close());
    await restore(archive, target.members[0]);
    expect(await read(target.members[0], '/written')).toBe('before');
    await write(target.members[0], '/afterwards', 'works');
  },
);
