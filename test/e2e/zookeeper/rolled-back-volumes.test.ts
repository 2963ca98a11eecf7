import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { fetchVerboseStatus } from '../../../src/quorum/io/supervisor-client.ts';
import { hasFeature } from '../../../src/zookeeper/features.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  cutPower,
  getStateFilePath,
  read,
  readMemberStateFile,
  stop,
  wipeMemberVolume,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import { sendSignal } from '../../support/local-ensemble/processes.ts';
import { isLongTestRun } from '../../support/long.ts';
import { runMemberCommand } from '../../support/member-commands.ts';
import {
  createEntrypointLaunch,
  fetchMemberFindingCodes,
  getTestZooKeeperVersion,
  restartMemberAndWait,
  STATIC_MEMBERSHIP,
  startMembers,
  waitForMemberLog,
  waitForServingMembers,
  waitForTimeline,
} from '../../support/real-members.ts';

const hasExtension = hasFeature(getTestZooKeeperVersion(), 'fitsExtension');
const signal = (member: LocalMember, name: NodeJS.Signals) =>
  member.processes().map(({ pid }) => sendSignal(pid, name));

/** Starts an ensemble, and copies the volumes of the first two members, as a VolumeSnapshot would. */
async function startAndCopy(settings = {}) {
  const launch = createEntrypointLaunch({
    ...settings,
    ZK_INIT_LIMIT: '40',
    ZK_SYNC_LIMIT: '20',
    ZK_EXTRA_CONFIG: 'preAllocSize=64',
  });
  const ensemble = await startMembers({ size: 3, launch });
  onTestFinished(() => ensemble.close());
  const { members } = ensemble;
  await write(members[0], '/old', 'kept');
  await waitForTimeline(...members);
  const copy = (from: string, to: string) => {
    for (const name of ['data', 'datalog']) cpSync(join(from, name), join(to, name), { recursive: true });
  };
  const copied = [members[0], members[1]] as const;
  for (const member of copied) {
    await read(member, '/old');
    signal(member, 'SIGSTOP');
    copy(member.directory, join(member.directory, 'copy'));
    signal(member, 'SIGCONT');
  }
  const startFromCopies = async (env = {}) => {
    for (const member of copied) {
      wipeMemberVolume(member);
      copy(join(member.directory, 'copy'), member.directory);
      member.start({ env });
    }
    await waitForServingMembers(...copied);
  };
  return { members, copied, newer: members[2], startFromCopies };
}

async function expectToWait({ host, healthPort: port }: LocalMember): Promise<void> {
  await expect
    .poll(async () => (await fetchVerboseStatus({ host, port, timeoutMs: 10_000 }))?.entrypoint.waiting?.for)
    .toMatch(/has committed writes that are missing .* rolled back/);
}

const hasLogged = (directory: string, text: string) =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((name) => /log\.[0-9a-f]+$/.test(name))
    .some((name) => readFileSync(join(directory, name)).includes(text));

it('the only newer copy waits instead of being truncated, and can then be discarded', async () => {
  const { members, copied, newer, startFromCopies } = await startAndCopy();
  await write(newer, '/newer', 'acknowledged');
  // With the extension, the member also knows what was committed if it loses its quorum before it stops.
  if (!hasExtension) await stop(newer);
  await cutPower(...copied);
  await expect.poll(async () => (await newer.querySrvr()).serving).toBe(false);
  await stop(newer);
  await startFromCopies();
  await waitForTimeline(...copied);
  expect(await newer.run(['check'])).toMatchObject({ exitCode: 78 });
  newer.start();
  await expectToWait(newer);

  // The others go on and restart beside it.
  await restartMemberAndWait(copied[0]);
  await runMemberCommand(newer, 'restore', '--join');
  await waitForServingMembers(...members);
  expect([await read(newer, '/old'), await read(newer, '/newer')]).toEqual(['kept', '(no-node)']);
  expect(hasLogged(join(newer.directory, 'datalog/zk-entrypoint.set-aside'), '/newer')).toBe(true);
  await restartMemberAndWait(newer);
});

it('a member keeps waiting after the record of the conflict has left the timeline of the others', async () => {
  const { copied, newer, startFromCopies } = await startAndCopy();
  await write(newer, '/newer', 'acknowledged');
  await stop(newer);
  await cutPower(...copied);
  await startFromCopies();
  await waitForTimeline(...copied);
  newer.start();
  await expectToWait(newer);

  for (let election = 0; election < (isLongTestRun ? 34 : 1); election += 1) {
    await write(copied[0], `/other-${election}`, '');
    await cutPower(copied[0]);
    copied[0].start();
    await waitForServingMembers(...copied);
    await waitForTimeline(...copied);
  }
  await stop(newer);
  await cutPower(...copied);
  // The short run drops the older records itself.
  for (const member of isLongTestRun ? [] : copied) {
    const state = readMemberStateFile(member);
    state.reached.timeline.epochs = state.reached.timeline.epochs.slice(-1);
    writeFileSync(getStateFilePath(member), JSON.stringify(state));
  }

  newer.start();
  await waitForMemberLog(newer, 'cannot ask them whether that has changed');
  for (const member of copied) member.start();
  await waitForServingMembers(...copied);
  await expectToWait(newer);
  expect(newer.jvmPid()).toBeUndefined();
  await runMemberCommand(newer, 'restore', '--join');
  await waitForServingMembers(newer);
  expect(hasLogged(join(newer.directory, 'datalog/zk-entrypoint.set-aside'), '/newer')).toBe(true);
});

it.runIf(hasExtension)(
  'a running member does not follow a leader that has used its epoch again',
  async () => {
    const { members, copied, newer, startFromCopies } = await startAndCopy();
    await cutPower(...members);
    for (const member of members) member.start();
    await waitForServingMembers(...members);
    await waitForTimeline(...members);
    await write(newer, '/newer', 'acknowledged');
    const { zxid } = (await newer.querySrvr()) as { zxid: string };
    const readCommitted = () => BigInt(`0x${readMemberStateFile(newer).reached.timeline.committed ?? 0}`);
    await expect.poll(readCommitted).toBeGreaterThanOrEqual(BigInt(zxid));
    signal(newer, 'SIGSTOP');
    await cutPower(...copied);
    await startFromCopies();
    for (const index of [1, 2, 3]) await write(copied[0], `/other-${index}`, '');
    await waitForTimeline(...copied);
    signal(newer, 'SIGCONT');
    await expectToWait(newer);
    const logs = join(newer.directory, 'datalog');
    expect([hasLogged(logs, '/newer'), hasLogged(logs, '/other-')]).toEqual([true, false]);
  },
);

it.runIf(hasExtension)('a leader that cannot be asked truncates nothing that is not copied', async () => {
  const { copied, newer, startFromCopies } = await startAndCopy(STATIC_MEMBERSHIP);
  const stateBefore = join(newer.directory, 'state-before.json');
  const statePath = join(newer.directory, 'data/zk-entrypoint.json');
  cpSync(statePath, stateBefore);
  await write(newer, '/newer', 'acknowledged');
  await stop(newer);
  await cutPower(...copied);
  await startFromCopies({ ZK_HEALTH_PORT: '0' });
  newer.start();
  await waitForMemberLog(newer, /would discard the committed transactions/);
  await expect.poll(() => fetchMemberFindingCodes(newer)).toContain('ZK-PEER-016');
  expect(await newer.querySrvr()).toMatchObject({ serving: false });

  // After a power failure, the state file may not show yet that the last writes were committed.
  await cutPower(newer);
  cpSync(stateBefore, statePath);
  newer.start();
  await waitForServingMembers(newer);
  expect(await read(newer, '/newer')).toBe('(no-node)');
  expect(hasLogged(join(newer.directory, 'datalog/zk-entrypoint.set-aside'), '/newer')).toBe(true);
});
