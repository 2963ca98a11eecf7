/** ZooKeeper silently loads an older snapshot if it cannot read the newer ones. It may then vote only with complete logs. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { listDataDir } from '../../../src/storage/io/list-data-files.ts';
import { STATE_FILE_NAME } from '../../../src/storage/state-file.ts';
import { hasFeature } from '../../../src/zookeeper/features.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  getStateFilePath,
  listMemberSnapshots,
  read,
  readMemberStateFile,
  stop,
  write,
  writeToLog,
} from '../../support/local-ensemble/member-actions.ts';
import { isLongTestRun } from '../../support/long.ts';
import {
  createEntrypointLaunch,
  getTestJavaHome,
  getTestZooKeeperHome,
  getTestZooKeeperVersion,
  restartMemberAndWait,
  startMembers,
  waitForMemberLog,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { createTempDirectory } from '../../support/run-program.ts';

/** ZooKeeper logs this before it sends its first vote (FastLeaderElection.lookForLeader). */
const ELECTION = 'New election';
const EXTENSION_JAR = 'extension/zk-entrypoint.jar';
const HAS_EXTENSION = existsSync(`${getTestZooKeeperHome()}/${EXTENSION_JAR}`);

/** Damages an intact snapshot, or repairs one that it has damaged. */
function flipBit(path: string): void {
  const bytes = readFileSync(path);
  const offset = bytes.indexOf('acknowledged');
  bytes[offset + 13] = (bytes[offset + 13] as number) ^ 1;
  writeFileSync(path, bytes);
}

/** Leaves the second member behind, and gives the third a snapshot from a sync and later ones of its own. */
async function createSyncedMember(hasDigests: boolean) {
  const launch = createEntrypointLaunch({
    JVMFLAGS: '-Dzookeeper.forceSnapshotSync=true',
    ZK_EXTRA_CONFIG: `digest.enabled=${hasDigests}`,
    ZK_HEAP_SIZE: '512m',
    ZK_LOG_LEVEL: 'INFO',
    ZK_PURGE_INTERVAL: '0',
  });
  const ensemble = await startMembers({ size: 3, launch });
  onTestFinished(() => ensemble.close());
  const [first, second, third] = ensemble.members;
  await stop(third);
  await waitForServingMembers(first, second);
  await write(first, '/missed', 'acknowledged write');
  // Digests reveal the gap too, but verifying large snapshots then takes longer than an election.
  for (let index = 0; hasDigests && index < 100; index += 1)
    await write(first, `/large-${index}`, 'x'.repeat(1_000_000));
  // ZooKeeper itself notices a gap within an epoch, so the sync begins a new one.
  await stop(first, second);
  first.start();
  third.start({ env: { ZK_EXTENSION: 'false', JVMFLAGS: '-Dzookeeper.snapCount=10' } });
  await waitForServingMembers(first, third);
  for (let index = 0; index < 5; index += 1) await write(third, `/later-${index}`, 'kept');
  await expect.poll(() => listSnapshotsSinceSync(third).length).toBeGreaterThan(1);
  await expect
    .poll(() =>
      readFileSync(listSnapshotsSinceSync(third)[1] ?? '')
        .subarray(-2)
        .toString(),
    )
    .toBe('\u0001/');
  await stop(first, third);
  expect(listMemberSnapshots(third).length).toBeGreaterThan(listSnapshotsSinceSync(third).length);
  return ensemble.members;
}

/** Oldest first. */
function listSnapshotsSinceSync({ directory }: LocalMember): string[] {
  const { path, snapshots } = listDataDir(`${directory}/data`);
  const paths = snapshots.toReversed().map(({ name }) => `${path}/${name}`);
  return paths.filter((snapshot) => readFileSync(snapshot).includes('acknowledged'));
}

/** Returns the variables of an installation whose extension fails only once the JVM runs, if there is an extension. */
function listBrokenInstallations(): Record<string, string>[] {
  if (!HAS_EXTENSION) return [];
  const home = `${createTempDirectory()}/zookeeper`;
  cpSync(getTestZooKeeperHome(), home, {
    recursive: true,
    dereference: true,
    filter: (path) => !path.endsWith('.aot'),
  });
  const script = `mkdir -p zkentrypoint/database; echo invalid >zkentrypoint/database/TrackedDatabase.class
    '${getTestJavaHome()}/bin/java' -m jdk.jartool/sun.tools.jar.Main uf ${EXTENSION_JAR} zkentrypoint
    sha256sum lib/zookeeper-3*.jar ${EXTENSION_JAR} >extension/SHA256SUMS`;
  execFileSync('sh', ['-ec', script], { cwd: home });
  return [{ ZK_HOME: home }];
}

describe.runIf(hasFeature(getTestZooKeeperVersion(), 'digestsInFiles'))('damaged snapshots', () => {
  it.each(isLongTestRun ? [false, true] : [false])(
    'a member votes only if its logs are complete after the snapshot that it falls back to (digests: %s)',
    async (hasDigests) => {
      const [, second, third] = await createSyncedMember(hasDigests);
      const [synced = '', ...own] = listSnapshotsSinceSync(third);
      for (const path of [synced, ...own]) flipBit(path);
      second.start();
      await waitForMemberLog(second, /starting ZooKeeper[\s\S]*starting ZooKeeper/);

      // As on a migrated volume, there is no record. One made from these files would vouch for them at the next start.
      const stateFile = `${third.directory}/data/${STATE_FILE_NAME}`;
      const readState = () => JSON.parse(readFileSync(stateFile, 'utf8'));
      const recorded = readFileSync(stateFile);
      writeFileSync(stateFile, JSON.stringify({ ...readState(), reached: undefined }));
      third.start();
      expect((await third.waitForExit()).status).toBe(78);
      expect(readState().reached?.zxids ?? []).toEqual([]);
      writeFileSync(stateFile, recorded);

      for (const env of [{}, { ZK_EXTENSION: 'false' }, ...listBrokenInstallations()]) {
        const logOffset = third.readLog().length;
        const readLog = () => third.readLog().slice(logOffset);
        third.start({ env });
        await expect.poll(() => third.pid === undefined || readLog().includes(ELECTION)).toBe(true);
        expect(readLog().includes(ELECTION), 'has voted').toBe(false);
        expect((await third.waitForExit()).status).toBe(78);
        expect(readLog()).toMatch(/ZK-VOLUME-005 .*an older snapshot cannot safely replace it/);
      }

      // The logs after the snapshot from the sync are complete, so the later snapshots are not needed.
      flipBit(synced);
      const logOffset = third.readLog().length;
      third.start();
      await waitForServingMembers(second, third);
      expect(third.readLog().slice(logOffset)).toContain(ELECTION);
      for (const member of [second, third]) {
        expect(await read(member, '/missed')).toBe('acknowledged write');
        expect(await read(member, '/later-4')).toBe('kept');
      }
    },
  );
});

async function startSingleMember(env: Record<string, string>): Promise<LocalMember> {
  const ensemble = await startMembers({ size: 1, launch: createEntrypointLaunch(env) });
  onTestFinished(() => ensemble.close());
  return ensemble.members[0];
}

/** Without the extension, every start writes a snapshot. Returns its path. */
async function restartWithSnapshot(member: LocalMember): Promise<string> {
  await stop(member);
  member.start({ env: { ZK_EXTENSION: 'false' } });
  await waitForServingMembers(member);
  const { path, snapshots } = listDataDir(`${member.directory}/data`);
  return `${path}/${snapshots[0]?.name}`;
}

describe.runIf(HAS_EXTENSION)('a snapshot that fails its checksum', () => {
  /** The position of ephemeralOwner in the stat that follows the value and the ACL id of a znode. */
  const OWNER_OFFSET = 52;

  it.each([
    ['a leader with the extension', 'dynamic', () => ({})],
    ['a leader whose extension fails to load', 'dynamic', () => ({ ...listBrokenInstallations()[0] })],
    ['a standalone server', 'static', () => ({})],
  ])('does not make %s delete persistent znodes', async (_server, membership, createVariables) => {
    const member = await startSingleMember({
      ZK_MEMBERSHIP: membership,
      JVMFLAGS: '-Dznode.container.checkIntervalMs=50 -Dznode.container.maxNeverUsedIntervalMs=1',
    });
    const owners = { ephemeral: 1n, container: 1n << 63n };
    for (const name of Object.keys(owners)) await write(member, `/${name}`, `acknowledged ${name}`);
    const snapshot = await restartWithSnapshot(member);
    await stop(member);

    const bytes = readFileSync(snapshot);
    for (const [name, owner] of Object.entries(owners)) {
      const value = `acknowledged ${name}`;
      bytes.writeBigUInt64BE(owner, bytes.indexOf(value) + value.length + OWNER_OFFSET);
    }
    writeFileSync(snapshot, bytes);

    member.start({ env: createVariables() });
    await waitForServingMembers(member);
    // Give ZooKeeper the chance to delete empty containers.
    await setTimeout(1_000);
    await restartMemberAndWait(member);
    for (const name of Object.keys(owners))
      expect.soft(await read(member, `/${name}`)).toBe(`acknowledged ${name}`);
  });

  it('is kept, and stops a member whose log of an epoch was lost before its record began', async () => {
    const member = await startSingleMember({ ZK_MEMBERSHIP: 'dynamic', ZK_LOG_LEVEL: 'INFO' });
    await write(member, '/early', 'acknowledged write');
    await restartWithSnapshot(member);
    const lostLog = await writeToLog(member, '/lost');
    const lostSnapshot = await restartWithSnapshot(member);
    await write(member, '/late', 'kept');
    const snapshot = await restartWithSnapshot(member);
    await stop(member);
    for (const path of [lostLog, lostSnapshot]) rmSync(path);
    flipBit(snapshot);
    const corruptBytes = readFileSync(snapshot);

    // The last two starts find the snapshot already renamed.
    for (const extension of ['true', 'false', 'false', 'true']) {
      // This is the record of an earlier version, after another image has lost the log. It does not say where it began.
      const { begun, ...state } = readMemberStateFile(member);
      if (existsSync(snapshot)) {
        const reached = {
          ...state.reached,
          zxids: state.reached.zxids.filter((zxid: string) => !/^2.{8}$/.test(zxid)),
        };
        writeFileSync(
          getStateFilePath(member),
          JSON.stringify({ ...state, reached, begun: { ...begun, recordedFrom: undefined } }),
        );
      }
      const logOffset = member.readLog().length;
      member.start({ env: { ZK_EXTENSION: extension } });
      await expect
        .poll(async () => member.pid === undefined || (await member.querySrvr()).serving)
        .toBe(true);
      expect(member.readLog().slice(logOffset), `ZK_EXTENSION=${extension}`).toContain('ZK-VOLUME-072');
      expect((await member.waitForExit()).status).toBe(78);
      if (extension === 'true' && existsSync(snapshot))
        expect(member.readLog().slice(logOffset)).not.toContain(ELECTION);
    }
    expect(readFileSync(`${snapshot}.corrupt.gz`)).toEqual(corruptBytes);
  });
});
