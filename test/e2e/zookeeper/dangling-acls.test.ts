import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { listDataDir } from '../../../src/storage/io/list-data-files.ts';
import { repairDanglingAcls } from '../../../src/storage/io/repair-acls.ts';
import { verifySnapshots } from '../../../src/storage/io/scan-snapshot.ts';
import { isAtLeast } from '../../../src/zookeeper/version.ts';
import { compressSnapshot, writeDataFile, writeVolume } from '../../support/data-files.ts';
import { useJavaProgram } from '../../support/java-programs.ts';
import { read } from '../../support/local-ensemble/member-actions.ts';
import { putMembersOnHold, runMemberCommand } from '../../support/member-commands.ts';
import {
  createEntrypointLaunch,
  getTestZooKeeperVersion,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { createTempDirectory } from '../../support/run-program.ts';
import { encodeOperations, encodeTree, op } from '../../support/transactions.ts';

const SEEDS = 40;

describe.runIf(isAtLeast(getTestZooKeeperVersion(), '3.8.0'))('a snapshot that lacks ACLs', () => {
  const run = useJavaProgram('database.FuzzySnapshots');

  it('loads with the right ACL on every znode, with the extension or after the repair', async () => {
    const root = createTempDirectory();
    const directories = Array.from({ length: SEEDS }, (_, seed) => join(root, String(seed)));
    const allRight = directories.map(() => 'right');
    await run(['write', ...directories]);
    expect(await run(['extended', ...directories])).toEqual(allRight);
    for (const [seed, directory] of directories.entries()) {
      const { path, snapshots } = listDataDir(directory);
      const snapshot = join(path, snapshots[0]?.name ?? '');
      if (seed % 2 === 1) {
        writeDataFile(`${snapshot}.gz`, compressSnapshot(readFileSync(snapshot), '.gz'));
        rmSync(snapshot);
      }
      const listing = listDataDir(directory);
      await repairDanglingAcls({ data: listing, log: listing }, (await verifySnapshots(listing)).intact);
    }
    expect(await run(['plain', ...directories])).toEqual(allRight);
  });

  it.each([
    ['a standalone server', {}],
    ['a server with the extension', { ZK_MEMBERSHIP: 'dynamic' }],
  ])('is backed up, restored and served by %s, which closes a znode whose ACL is lost', async (_, env) => {
    const source = createTempDirectory();
    writeVolume(
      { dataDir: source, dataLogDir: source },
      {
        'snapshot.1': encodeTree([
          ['/deleted', '', 0n, 2],
          ['/lost', 'secret', 0n, 2],
          ['/new', 'old', 0n, 3],
          ['/zookeeper'],
          ['/zookeeper/config'],
          ['/zookeeper/quota'],
        ]),
        'log.2': encodeOperations(2, [
          op.setData('/new', 'public'),
          op.delete('/deleted'),
          op.delete('/new'),
          op.create('/new', 'public'),
        ]),
      },
    );
    const ensemble = await startMembers({ size: 1, launch: createEntrypointLaunch(env) });
    onTestFinished(() => ensemble.close());
    const [member] = ensemble.members;
    const warning = 'the ACL of 1 znode is lost (/lost)';
    expect(await runMemberCommand(member, 'backup', '--verify', source)).toContain(warning);
    await putMembersOnHold(member);
    const restored = await runMemberCommand(member, 'restore', source);
    expect(restored).toContain(warning);
    await runMemberCommand(member, 'release');
    await waitForServingMembers(member);
    expect(await read(member, '/new')).toBe('public');
    expect(await read(member, '/deleted')).toBe('(no-node)');
    expect(await read(member, '/lost')).toBe('(not-allowed)');
    expect(member.readLog()).toMatch(/ACL of .*\/lost/);
  });
});
