import { existsSync, readdirSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  cutPower,
  getStateFilePath,
  read,
  stop,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import { isLongTestRun } from '../../support/long.ts';
import { runMemberCommand } from '../../support/member-commands.ts';
import {
  createEntrypointLaunch,
  STATIC_MEMBERSHIP,
  startMembers,
  takesSnapshotAtStart,
  waitForServingMembers,
  waitForTimeline,
} from '../../support/real-members.ts';

const getSnapshotPath = ({ directory }: LocalMember, zxid: string) =>
  join(directory, 'data/version-2', `snapshot.${zxid}`);

const cutInHalf = (path: string) => truncateSync(path, Math.floor(statSync(path).size / 2));

async function startWithData(env: Record<string, string> = {}) {
  const ensemble = await startMembers({
    size: 3,
    launch: createEntrypointLaunch({ ...STATIC_MEMBERSHIP, ...env }),
  });
  onTestFinished(() => ensemble.close());
  await write(ensemble.members[0], '/data', 'kept');
  for (const member of ensemble.members) expect(await read(member, '/data')).toBe('kept');
  await waitForTimeline(...ensemble.members);
  return ensemble;
}

async function expectToStart(...members: readonly LocalMember[]): Promise<void> {
  for (const member of members) {
    await runMemberCommand(member, 'check');
    await runMemberCommand(member, 'backup', '--to', join(member.directory, `${Date.now()}.tar`));
  }
  for (const member of members) member.start();
  await waitForServingMembers(...members);
}

/** On a full disk, the state file cannot be written either, so it lacks the epoch. */
const STATE_FILES = ['lacks the epoch', ...(isLongTestRun ? ['records the epoch'] : [])];

it.runIf(takesSnapshotAtStart()).each(STATE_FILES)(
  'two successive leaders start and back up with a snapshot that they left unfinished, if the state file %s',
  async (stateFile) => {
    const ensemble = await startWithData();
    await stop(...ensemble.members);
    const stateFiles = new Map(ensemble.members.map((it) => [it, readFileSync(getStateFilePath(it))]));
    let running: readonly LocalMember[] = ensemble.members;
    const leaders: LocalMember[] = [];
    for (const epoch of [2, 3]) {
      for (const member of running) member.start();
      await waitForServingMembers(...running);
      await waitForTimeline(...running);
      const leader = await ensemble.leader();
      await cutPower(...running);
      // A leader names a snapshot after its epoch until it has committed a transaction.
      const directory = join(leader.directory, 'data/version-2');
      const [complete = ''] = readdirSync(directory).filter((name) => name.startsWith('snapshot.1'));
      const path = getSnapshotPath(leader, `${epoch}00000000`);
      writeFileSync(path, readFileSync(join(directory, complete)));
      cutInHalf(path);
      if (stateFile === 'lacks the epoch') {
        const { reached } = JSON.parse(String(stateFiles.get(leader)));
        const current = JSON.parse(readFileSync(getStateFilePath(leader), 'utf8'));
        writeFileSync(getStateFilePath(leader), JSON.stringify({ ...current, reached }));
      }
      leaders.push(leader);
      running = running.filter((member) => member !== leader);
    }
    await expectToStart(...leaders);
    for (const member of leaders) expect(await read(member, '/data')).toBe('kept');

    // The unfinished files stay until they are purged, with the logs of later epochs after them.
    await write(leaders[0] as LocalMember, '/later', 'kept');
    await stop(...leaders);
    await expectToStart(...leaders);
  },
);

if (isLongTestRun)
  it.runIf(takesSnapshotAtStart()).each(['true', 'false'])(
    'a member refuses to start without a snapshot that it received from the leader just before a power failure (extension: %s)',
    async (extension) => {
      const ensemble = await startWithData({
        ZK_EXTENSION: extension,
        JVMFLAGS: '-Dzookeeper.forceSnapshotSync=true',
      });
      const [receiver, ...others] = ensemble.members;
      await stop(receiver);
      await waitForServingMembers(...others);
      await write(others[0], '/missed', 'kept');
      await stop(...others);
      for (const member of others) member.start();
      await waitForServingMembers(...others);
      const epoch = readFileSync(join(others[0].directory, 'data/version-2/currentEpoch'), 'utf8');
      const path = getSnapshotPath(receiver, `${epoch}00000000`);
      const epochPath = join(receiver.directory, 'data/version-2/currentEpoch');
      receiver.start();
      await expect
        .poll(() => existsSync(path) && readFileSync(epochPath, 'utf8') === epoch, { interval: 5 })
        .toBe(true);
      await cutPower(receiver);
      cutInHalf(path);
      expect(await receiver.run(['backup', '--to', join(receiver.directory, 'backup.tar')])).toMatchObject({
        stderr: expect.stringContaining('SNAP sync'),
      });
      receiver.start();
      expect((await receiver.waitForExit()).status).toBe(78);
      expect(receiver.readLog()).toContain('ZK-VOLUME-005');
    },
  );
