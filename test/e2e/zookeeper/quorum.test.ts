import { randomUUID } from 'node:crypto';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { queryMemberProbe, stop, write } from '../../support/local-ensemble/member-actions.ts';
import { runMemberCommand } from '../../support/member-commands.ts';
import {
  createEntrypointLaunch,
  STATIC_MEMBERSHIP,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';

let ensemble: Awaited<ReturnType<typeof startMembers<3>>>;
beforeAll(async () => {
  // ZK_STOP_DELAY keeps a stopping member in the quorum for a few seconds, so that a test can run a second command
  // during the shutdown.
  ensemble = await startMembers({
    size: 3,
    launch: createEntrypointLaunch({ ...STATIC_MEMBERSHIP, ZK_STOP_DELAY: '4s' }),
  });
});
afterAll(() => ensemble?.close());

/**
 * Waits until the member that the `hold` command stopped is on hold, and asserts that the other members still accept a
 * write.
 */
async function expectQuorumWithout(memberOnHold: LocalMember): Promise<void> {
  await expect.poll(() => queryMemberProbe(memberOnHold, '/livez')).toMatch(/held/);
  const others = ensemble.members.filter((member) => member !== memberOnHold);
  await waitForServingMembers(...others);
  await write(others[0] as LocalMember, `/${randomUUID()}`, '');
}

afterEach(async () => {
  for (const member of ensemble.members) await runMemberCommand(member, 'release');
  await waitForServingMembers(...ensemble.members);
  await expect.poll(async () => (await ensemble.members[0].run(['status'])).exitCode).toBe(0);
});

it('a request to stop a second member for maintenance (`hold` command) is refused while the first member is still shutting down', async () => {
  const first = await ensemble.leader();
  const [second, third] = ensemble.members.filter((member) => member !== first) as [LocalMember, LocalMember];
  await runMemberCommand(third, 'hold');
  const hold = await second.run(['hold']);
  expect(hold).toMatchObject({ exitCode: 69, stderr: expect.stringContaining('--without-quorum') });
  // Poll, because the leader may have cached the status of the second member while its refused `hold` request was still
  // pending.
  const quorum = async () => JSON.parse((await first.run(['status', '--output', 'json'])).stdout).quorum;
  await expect.poll(quorum).toMatchObject({ serving: 2, survives: 0 });
  await expectQuorumWithout(third);
});

it('when all three members are asked at the same time to stop for maintenance (`hold` command), exactly one request is accepted', async () => {
  const results = await Promise.all(ensemble.members.map((member) => member.run(['hold'])));
  const exitCodes = results.map(({ exitCode }) => exitCode);
  expect(exitCodes.toSorted()).toEqual([0, 69, 69]);
  await expectQuorumWithout(ensemble.members[exitCodes.indexOf(0)] as LocalMember);
});

it('a member that runs as an observer does not count toward the quorum, even if the other members list it as a voter', async () => {
  const [first, second, third] = ensemble.members;
  const servers = ensemble.memberAddresses.map(
    ({ host, serverPort, electionPort }) => `${host}:${serverPort}:${electionPort}`,
  );
  await stop(third);
  third.start({ env: { ZK_ENSEMBLE: `${servers.join(';')}:observer`, ZK_STOP_DELAY: '0' } });
  await expect.poll(() => third.querySrvr()).toMatchObject({ mode: 'observer' });

  const status = await first.run(['status', '--output', 'json']);
  expect([status.exitCode, JSON.parse(status.stdout).quorum]).toMatchObject([
    1,
    { voters: 3, serving: 2, survives: 0 },
  ]);
  expect(await second.run(['hold'])).toMatchObject({
    exitCode: 69,
    stderr: expect.stringContaining('observer'),
  });
  await stop(third);
  third.start();
});
