import { readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { fetchVerboseStatus } from '../../../src/quorum/io/supervisor-client.ts';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import { formatServerAddress } from '../../support/local-ensemble/launch.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  cutPower,
  read,
  readMemberStateFile,
  stop,
  wipeMemberVolume,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import { sendSignal } from '../../support/local-ensemble/processes.ts';
import { isLongTestRun } from '../../support/long.ts';
import { putMembersOnHold, runMemberCommand } from '../../support/member-commands.ts';
import {
  createEarlierEntrypointLaunch,
  createEntrypointLaunch,
  IMAGE_DEFAULTS,
  restartMemberAndWait,
  STATIC_MEMBERSHIP,
  startMembers,
  takesSnapshotAtStart,
  waitForMemberLog,
  waitForServingMembers,
  waitForTimeline,
} from '../../support/real-members.ts';

/** With dynamic membership, empty members cannot begin a new history while the survivor is down. */
const staticLaunch = createEntrypointLaunch(STATIC_MEMBERSHIP);

const fetchStatus = ({ host, healthPort: port }: LocalMember) =>
  fetchVerboseStatus({ host, port, timeoutMs: 10_000 });
const fetchWait = async (member: LocalMember) => (await fetchStatus(member))?.entrypoint.waiting;

async function startWithOldData(launch = staticLaunch) {
  const ensemble = await startMembers({ size: 3, launch });
  onTestFinished(() => ensemble.close());
  await write(ensemble.members[0], '/old', 'kept');
  return ensemble.members;
}

/** Waits until the members have confirmed one identity, and returns it. */
async function waitForHistory(...members: readonly LocalMember[]) {
  const readRecords = () => members.map(readMemberStateFile);
  await expect.poll(() => readRecords().every((record) => record.isHistoryConfirmed)).toBe(true);
  expect(new Set(readRecords().map(({ history }) => history.id)).size).toBe(1);
  return readRecords()[0].history;
}

async function waitForToken(member: LocalMember): Promise<string> {
  const fetchToken = async () =>
    /zk-entrypoint consent (\w+)/.exec((await fetchWait(member))?.remedy ?? '')?.[1] ?? '';
  await expect.poll(fetchToken).not.toBe('');
  return fetchToken();
}

/** Replaces the volumes of the stopped members, and lets them form a quorum without data. */
async function beginNewHistory(...members: readonly [LocalMember, LocalMember]): Promise<void> {
  for (const member of members) {
    wipeMemberVolume(member);
    member.start();
  }
  for (const member of members)
    await runMemberCommand(member, 'consent', await waitForToken(member), '--allow-empty-majority');
  await waitForServingMembers(...members);
  await write(members[0], '/new', 'kept');
}

async function expectToWaitForOperator(member: LocalMember): Promise<void> {
  await expect.poll(async () => (await fetchWait(member))?.for).toMatch(/belongs to the history/);
  expect(member.jvmPid()).toBeUndefined();
}

it.runIf(takesSnapshotAtStart())(
  'a survivor waits after the other members have begun a new history, and its data can be restored',
  async () => {
    const members = await startWithOldData();
    const [survivor, second, third] = members;
    const oldHistory = await waitForHistory(...members);
    expect(oldHistory.origin).toBe('empty');
    // Only data with an epoch record remembers the conflict across the power failure below.
    await waitForTimeline(survivor);
    await stop(second, third, survivor);
    await beginNewHistory(second, third);
    expect((await waitForHistory(second, third)).id).not.toBe(oldHistory.id);

    expect(await survivor.run(['check'])).toMatchObject({
      exitCode: 78,
      stdout: expect.stringMatching(/would\s+wait/),
    });
    survivor.start();
    await expectToWaitForOperator(survivor);
    expect(await second.run(['status'])).toMatchObject({ exitCode: 1 });

    // After a power failure, the survivor must not win the election with one of the others, and must not block them.
    await cutPower(...members);
    survivor.start();
    await expect.poll(async () => (await fetchWait(survivor))?.for).toMatch(/cannot ask them/);
    expect(survivor.jvmPid()).toBeUndefined();
    second.start();
    await expectToWaitForOperator(second);
    third.start();
    await expectToWaitForOperator(survivor);
    await waitForServingMembers(second, third);
    expect(await read(third, '/new')).toBe('kept');

    const archive = join(survivor.directory, 'survivor.tar');
    await runMemberCommand(survivor, 'backup', '--to', archive);
    expect(readFileSync(archive, 'latin1')).toContain(oldHistory.id);
    await putMembersOnHold(...members);
    await runMemberCommand(survivor, 'restore', archive);
    for (const member of [second, third]) await runMemberCommand(member, 'restore', '--join');
    for (const member of members) await runMemberCommand(member, 'release');
    await waitForServingMembers(...members);
    for (const member of members) expect(await read(member, '/old')).toBe('kept');
    expect((await waitForHistory(...members)).origin).toBe('restore');
  },
);

it('a survivor that kept running is stopped when it finds another history, and its data can be discarded', async () => {
  const members = await startWithOldData();
  const [survivor, second, third] = members;
  await waitForHistory(...members);
  await cutPower(second, third);
  await expect.poll(async () => (await survivor.querySrvr()).serving).toBe(false);
  const signalSurvivor = (signal: NodeJS.Signals) =>
    survivor.processes().map(({ pid }) => sendSignal(pid, signal));
  signalSurvivor('SIGSTOP');
  await beginNewHistory(second, third);
  await waitForHistory(second, third);
  signalSurvivor('SIGCONT');
  await expectToWaitForOperator(survivor);

  await runMemberCommand(survivor, 'restore', '--join');
  await waitForServingMembers(survivor);
  expect([await read(survivor, '/old'), await read(survivor, '/new')]).toEqual(['(no-node)', 'kept']);
  await waitForHistory(...members);
});

it.runIf(takesSnapshotAtStart())(
  'a running member that is left out of a restore moves its data aside, and syncs the restored data',
  async () => {
    const members = await startWithOldData();
    const [first, second, absent] = members;
    await waitForHistory(...members);
    const archive = join(first.directory, 'backup.tar');
    await runMemberCommand(first, 'backup', '--to', archive);
    for (const { pid } of absent.processes()) sendSignal(pid, 'SIGSTOP');
    await putMembersOnHold(first, second);
    await runMemberCommand(first, 'restore', archive, '--without', absent.host);
    await runMemberCommand(second, 'restore', '--join');
    for (const member of [first, second]) await runMemberCommand(member, 'release');
    await runMemberCommand(second, 'consent', await waitForToken(second), '--allow-empty-majority');
    await waitForServingMembers(first, second);
    await write(first, '/new', 'kept');
    for (const { pid } of absent.processes()) sendSignal(pid, 'SIGCONT');
    await expect.poll(() => readMemberStateFile(absent).history?.origin).toBe('restore');
    expect(readdirSync(join(absent.directory, 'datalog/zk-entrypoint.set-aside'))).toHaveLength(1);
    await restartMemberAndWait(absent);
    expect(await read(absent, '/new')).toBe('kept');
  },
);

it('a survivor whose volume has no identity waits too', async () => {
  const members = await startWithOldData();
  const [survivor, second, third] = members;
  await stop(second, third, survivor);
  const {
    history: _,
    isHistoryConfirmed: __,
    reached: ___,
    ...earlierRecord
  } = readMemberStateFile(survivor);
  writeFileSync(join(survivor.directory, 'data/zk-entrypoint.json'), JSON.stringify(earlierRecord));
  await beginNewHistory(second, third);
  survivor.start();
  await expectToWaitForOperator(survivor);
});

it('a host that is reused for another ensemble stops no member, and a wrong clock keeps none out', async () => {
  const ensemble = await createLocalEnsemble({ size: 5, launch: staticLaunch });
  onTestFinished(() => ensemble.close());
  const [first, second, reused, ...others] = ensemble.members;
  const listOf = (...ids: number[]) => ids.flatMap((id) => ensemble.memberAddresses[id - 1] ?? []);
  const original = { memberAddresses: listOf(1, 2, 3) };
  for (const member of [first, second, reused]) member.start(original);
  await waitForServingMembers(first, second, reused);
  await write(first, '/old', 'kept');
  await waitForHistory(first, second, reused);
  const jvmPid = second.jvmPid();
  await stop(reused);
  wipeMemberVolume(reused);
  for (const [index, member] of [...others, reused].entries())
    member.start({ memberAddresses: listOf(4, 5, 3), env: { ZK_MYID: String(index + 1) } });
  await waitForServingMembers(...others, reused);
  await waitForHistory(...others, reused);
  await restartMemberAndWait(first, original);

  // Without the state file, only a clock could date the data.
  await stop(first);
  rmSync(join(first.directory, 'data/zk-entrypoint.json'));
  utimesSync(join(first.directory, 'data/version-2/currentEpoch'), 0, 0);
  first.start(original);
  await waitForServingMembers(first, second);
  expect([await read(first, '/old'), second.jvmPid()]).toEqual(['kept', jvmPid]);
});

if (isLongTestRun)
  it('a healthy majority restarts while a reused host with the same id leads another ensemble', async () => {
    const ensemble = await createLocalEnsemble({ size: 5, launch: staticLaunch });
    onTestFinished(() => ensemble.close());
    const [first, second, reused, fourth] = ensemble.members;
    const listOf = (...ids: number[]) => ids.flatMap((id) => ensemble.memberAddresses[id - 1] ?? []);
    const original = { memberAddresses: listOf(1, 2, 3) };
    for (const member of [first, second, reused]) member.start(original);
    await waitForServingMembers(first, second, reused);
    await write(first, '/old', 'kept');
    await waitForHistory(first, second, reused);
    await stop(first, second, reused);
    wipeMemberVolume(reused);
    // Among equals, the highest id leads.
    const otherList = listOf(4, 3).map(formatServerAddress);
    const ZK_ENSEMBLE = `server.1=${otherList[0]};server.3=${otherList[1]}`;
    fourth.start({ env: { ZK_ENSEMBLE, ZK_MYID: '1' } });
    reused.start({ env: { ZK_ENSEMBLE } });
    await waitForServingMembers(fourth, reused);
    await waitForHistory(fourth, reused);
    expect(await reused.querySrvr()).toMatchObject({ mode: 'leader' });

    for (const member of [first, second]) member.start(original);
    await waitForServingMembers(first, second);
    expect(await read(first, '/old')).toBe('kept');
  });

it('the volumes of a release without history ids get one', async () => {
  const members = await startWithOldData(createEarlierEntrypointLaunch('46140bbc'));
  await stop(...members);
  for (const member of members) member.start({ launch: createEntrypointLaunch(IMAGE_DEFAULTS) });
  await waitForServingMembers(...members);
  expect((await waitForHistory(...members)).origin).toBe('existing');
  for (const member of members) expect(await read(member, '/old')).toBe('kept');
});

it.runIf(takesSnapshotAtStart())('a slow peer or server is not taken for an absent one', async () => {
  // The pauses in this test must be shorter than syncLimit, which is otherwise 2.5 s.
  const members = await startWithOldData(createEntrypointLaunch({ ZK_SYNC_LIMIT: '60' }));
  const [first, second, third] = members;
  await stop(first);
  for (const peer of [second, third]) peer.kill('SIGSTOP');
  first.start();
  await waitForMemberLog(first, /waits up to 30 s to learn the state/);
  for (const peer of [second, third]) peer.kill('SIGCONT');
  await waitForServingMembers(first);

  // A follower that pauses for less than syncLimit keeps serving.
  const jvmPid = first.jvmPid() as number;
  sendSignal(jvmPid, 'SIGSTOP');
  const backup = first.run(['backup', '--to', join(first.directory, 'backup.tar')]);
  await Promise.race([backup, new Promise((resolve) => setTimeout(resolve, 3_000))]);
  sendSignal(jvmPid, 'SIGCONT');
  expect(await backup).toMatchObject({ exitCode: 0, stderr: expect.not.stringContaining('was not serving') });
});
