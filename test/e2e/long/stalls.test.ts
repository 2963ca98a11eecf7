import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { openMemberSession, stop } from '../../support/local-ensemble/member-actions.ts';
import { sendSignal } from '../../support/local-ensemble/processes.ts';
import type { Writer } from '../../support/local-ensemble/writer.ts';
import { waitForMemberLog } from '../../support/real-members.ts';
import {
  fetchEnsembleStatus,
  fetchHealthText,
  hangVolume,
  startHangableMembers,
  startWriter,
} from '../../support/stalled-members.ts';

/** Only the transaction logs hang, so the supervisor's own write succeeds. */
const ONLY_THE_LOG = { pathPrefix: 'datalog/version-2/log.' };
/** A leader without a quorum also gives up after the longest session timeout. */
const LONG_SYNC_LIMIT = { env: { ZK_SYNC_LIMIT: '2000', ZK_MAX_SESSION_TIMEOUT: '600000' } };
const LONGER_THAN_A_STALL_MS = 16_000;

async function expectWritesToResume(writer: Writer, member: LocalMember): Promise<void> {
  const count = writer.acknowledgedCount;
  await expect.poll(() => writer.acknowledgedCount).toBeGreaterThan(count);
  await expect.poll(async () => (await fetchEnsembleStatus(member)).quorum.exists).toBe(true);
}

async function expectBlockedWrites(member: LocalMember, cause: string): Promise<void> {
  await expect
    .poll(() => fetchEnsembleStatus(member), { interval: 2_000 })
    .toMatchObject({
      exitCode: 69,
      quorum: { sentence: expect.stringContaining(`no write can commit: ${cause}`) },
    });
}

function signalAll(members: readonly LocalMember[], signal: NodeJS.Signals): void {
  for (const { pid } of members.flatMap((member) => member.processes())) sendSignal(pid, signal);
}

it('a single server whose fsync hangs cannot commit', async () => {
  const [server] = (await startHangableMembers(1, ONLY_THE_LOG)).members;
  const writer = await startWriter([server]);
  const recover = hangVolume(server);
  await expectBlockedWrites(server, 'a volume is stalled');
  expect(await fetchHealthText(server, '/metrics')).toMatch(/^zk_entrypoint_writes_blocked_seconds [1-9]/m);
  recover();
  await expectWritesToResume(writer, server);
});

it('a leader whose fsync hangs while a follower is down reports blocked writes, and stays', async () => {
  const ensemble = await startHangableMembers(3, ONLY_THE_LOG);
  const leader = await ensemble.leader();
  const [follower, other] = ensemble.members.filter((member) => member !== leader) as [
    LocalMember,
    LocalMember,
  ];
  const writer = await startWriter([follower]);
  await stop(other);
  const recover = hangVolume(leader);
  await expectBlockedWrites(follower, 'a volume is stalled');
  await waitForMemberLog(leader, 'writes are pending, and none has committed');
  recover();
  await expectWritesToResume(writer, follower);
  expect(leader.readLog()).not.toContain('gives way');
});

it('when all volumes hang together, nothing restarts and writes resume', async () => {
  const { members } = await startHangableMembers(3);
  const writer = await startWriter(members);
  const pids = members.map((member) => member.jvmPid());
  const recoveries = members.map(hangVolume);
  for (const member of members) await waitForMemberLog(member, 'the volume is stalled');
  await sleep(LONGER_THAN_A_STALL_MS);
  for (const member of members) expect(await fetchHealthText(member, '/ruok')).toMatch(/^ok\n/);
  for (const recover of recoveries) recover();
  await expectWritesToResume(writer, members[0]);
  expect(members.map((member) => member.jvmPid())).toEqual(pids);
  expect(members.map((member) => member.readLog()).join()).not.toContain('gives way');
});

it('paused voters block writes, but neither a pause nor a slow disk is taken for a stall', async () => {
  const ensemble = await startHangableMembers(3, LONG_SYNC_LIMIT);
  const leader = await ensemble.leader();
  const followers = ensemble.members.filter((member) => member !== leader);
  const writer = await startWriter(followers);
  signalAll([leader], 'SIGSTOP');
  await expectBlockedWrites(followers[0] as LocalMember, 'no leader responds');
  signalAll([leader], 'SIGCONT');
  await expectWritesToResume(writer, leader);

  signalAll(followers, 'SIGSTOP');
  const session = openMemberSession(leader).catch(() => undefined);
  await expectBlockedWrites(leader, 'the leader gets too few acknowledgements');
  signalAll(followers, 'SIGCONT');
  await (await session)?.close();
  await expectWritesToResume(writer, leader);

  for (let round = 0; round < 4; round += 1) {
    const recoveries = ensemble.members.map(hangVolume);
    await sleep(LONGER_THAN_A_STALL_MS / 4);
    for (const recover of recoveries) recover();
    await expectWritesToResume(writer, leader);
  }
  expect(ensemble.members.map((member) => member.readLog()).join()).not.toContain('the volume is stalled');
});
