import { expect, it, onTestFinished } from 'vitest';
import { GREEDY_REQUESTS } from '../../support/greedy-requests.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { findMissingWrites } from '../../support/local-ensemble/writer.ts';
import { PipeliningClient } from '../../support/pipelining-client.ts';
import { request } from '../../support/raw-client.ts';
import { buildTestExtension, waitForMemberLog, waitForServingMembers } from '../../support/real-members.ts';
import {
  fetchEnsembleStatus,
  fetchHealthText,
  hangVolume,
  startHangableMembers,
  startWriter,
} from '../../support/stalled-members.ts';
import { hasExtension } from '../../support/tls-server.ts';

it('a leader with a hung volume is named, does not count for a hold, and gives way to writes', async () => {
  buildTestExtension();
  const ensemble = await startHangableMembers(3, {
    env: { ZK_BACKUP_SCHEDULED: 'true', ZK_READINESS: 'serving' },
  });
  const leader = await ensemble.leader();
  const followers = ensemble.members.filter((member) => member !== leader);
  const follower = followers[0] as LocalMember;
  const pids = ensemble.members.map((member) => member.jvmPid());
  await expect.poll(() => fetchEnsembleStatus(follower)).toMatchObject({ exitCode: 0 });

  const recover = hangVolume(leader);
  await expect
    .poll(() => fetchHealthText(leader, '/metrics'))
    .toMatch(/volume_stalled_seconds\{volume="log"\} [1-9]/);
  const { exitCode, quorum, members } = await fetchEnsembleStatus(follower);
  expect({ exitCode, ...quorum }).toMatchObject({ exitCode: 1, serving: 2, survives: 0 });
  expect(members[leader.id - 1]?.problems[0]).toContain(`${leader.directory}/datalog has completed`);
  expect(await follower.run(['hold'])).toMatchObject({
    exitCode: 69,
    stderr: expect.stringContaining(`${leader.host} has a stalled volume`),
  });
  expect(await fetchHealthText(leader, '/livez')).toMatch(/^ok\n/);
  await expect.poll(() => fetchHealthText(leader, '/readyz')).toMatch(/^serving: the volume is stalled/);

  const writer = await startWriter(followers);
  if (members[leader.id - 1]?.extension) {
    await waitForMemberLog(leader, 'this leader gives way');
    await expect.poll(() => ensemble.leader().catch(() => leader)).not.toBe(leader);
  }
  const count = writer.acknowledgedCount;
  await expect.poll(() => writer.acknowledgedCount).toBeGreaterThan(count);

  recover();
  await waitForServingMembers(leader);
  const { acknowledged } = await writer.end();
  await expect.poll(() => fetchEnsembleStatus(follower)).toMatchObject({ exitCode: 0 });
  expect(await findMissingWrites(leader, '/written', acknowledged)).toEqual([]);
  expect(ensemble.members.map((member) => member.jvmPid())).toEqual(pids);
});

it.runIf(hasExtension)(
  'a leader with a hung volume gives way once large writes have filled its queue for the log',
  async () => {
    const ensemble = await startHangableMembers(3, { env: { ZK_READINESS: 'serving' } });
    const leader = await ensemble.leader();
    const { host, port } = ensemble.members.find((member) => member !== leader) as LocalMember;
    const client = await PipeliningClient.open({ host, port });
    onTestFinished(() => client.close());
    await client.send(request.create('/written'));
    const recover = hangVolume(leader);
    void client.sendMany(100, GREEDY_REQUESTS.largeWrite);
    await expect.poll(() => ensemble.leader().catch(() => leader)).not.toBe(leader);
    recover();
    await waitForServingMembers(...ensemble.members);
  },
);
