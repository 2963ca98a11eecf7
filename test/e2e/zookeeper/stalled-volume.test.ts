import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { GREEDY_REQUESTS } from '../../support/greedy-requests.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { cutPower } from '../../support/local-ensemble/member-actions.ts';
import { findMissingWrites } from '../../support/local-ensemble/writer.ts';
import { countFailures, PipeliningClient } from '../../support/pipelining-client.ts';
import { request } from '../../support/raw-client.ts';
import { buildTestExtension, waitForMemberLog, waitForServingMembers } from '../../support/real-members.ts';
import {
  fetchEnsembleStatus,
  fetchHealthText,
  hangVolume,
  startHangableMembers,
  startWriter,
} from '../../support/stalled-members.ts';
import { hasExtension, readCounter } from '../../support/tls-server.ts';

async function open({ host, port }: LocalMember): Promise<PipeliningClient> {
  const client = await PipeliningClient.open({ host, port });
  onTestFinished(() => client.close());
  return client;
}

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
  'a leader with a hung volume gives way once large writes have filled its queue for the log, and loses none',
  async () => {
    const ensemble = await startHangableMembers(3, { env: { ZK_READINESS: 'serving' } });
    const leader = await ensemble.leader();
    const client = await open(ensemble.members.find((member) => member !== leader) as LocalMember);
    await client.send(request.create('/written'));
    const recover = hangVolume(leader);
    const names = Array.from({ length: 40 }, (_, index) => String(index));
    const data = 'x'.repeat(400_000);
    const replies = Promise.all(names.map((name) => client.send(request.create(`/written/${name}`, data))));
    await expect.poll(() => ensemble.leader().catch(() => leader)).not.toBe(leader);
    recover();
    await waitForServingMembers(...ensemble.members);
    // Once its log has a write of the next epoch, no sync would bring back a write that is missing before it.
    await (await open(leader)).send(request.create('/later'));
    await cutPower(leader);
    leader.start();
    await waitForServingMembers(leader);
    const acknowledged = (await replies).flatMap(({ error }, index) => (error === 0 ? [names[index]] : []));
    const reader = await open(leader);
    const checks = await Promise.all(
      acknowledged.map((name) => reader.send(request.exists(`/written/${name}`))),
    );
    expect(acknowledged).not.toEqual([]);
    expect(countFailures(checks)).toBe(0);
  },
);

it.runIf(hasExtension)(
  'a member has initLimit to store a snapshot, also during a burst of large writes',
  async () => {
    const ensemble = await startHangableMembers(3, {
      pathPrefix: 'data/version-2/snapshot',
      env: { ZK_INIT_LIMIT: '200', ZK_EXTRA_CONFIG: 'forceSnapshotSync=true' },
    });
    const leader = await ensemble.leader();
    const slow = ensemble.members.find((member) => member !== leader) as LocalMember;
    const client = await open(leader);
    await client.send(request.create('/written'));
    const pid = slow.jvmPid() as number;
    process.kill(pid, 'SIGSTOP');
    await expect.poll(() => readCounter(leader, 'learners')).toBe(1);
    const recover = hangVolume(slow);
    process.kill(pid, 'SIGCONT');
    await expect.poll(() => readCounter(leader, 'learners')).toBe(2);
    const replies = client.sendMany(200, GREEDY_REQUESTS.largeWrite);
    // This is several times syncLimit.
    await sleep(10_000);
    recover();
    expect(countFailures(await replies)).toBe(0);
    await waitForServingMembers(slow);
    expect(leader.readLog()).not.toMatch(/Disconnecting the member/);
  },
);
