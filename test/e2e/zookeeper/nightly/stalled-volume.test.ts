import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { GREEDY_REQUESTS } from '../../../support/greedy-requests.ts';
import type { LocalMember } from '../../../support/local-ensemble/member.ts';
import { cutPower, listMemberLogs } from '../../../support/local-ensemble/member-actions.ts';
import { findMissingWrites } from '../../../support/local-ensemble/writer.ts';
import { countFailures, PipeliningClient } from '../../../support/pipelining-client.ts';
import { request } from '../../../support/raw-client.ts';
import {
  buildTestExtension,
  waitForMemberLog,
  waitForServingMembers,
} from '../../../support/real-members.ts';
import {
  fetchEnsembleStatus,
  fetchHealthText,
  hangVolume,
  startHangableMembers,
  startWriter,
} from '../../../support/stalled-members.ts';
import { hasExtension, isEarly39, readCounter } from '../../../support/tls-server.ts';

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
    const names = Array.from({ length: 60 }, (_, index) => String(index));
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

it.runIf(hasExtension)(
  'a leader with a hung volume gives way if a write lacks only the acknowledgement of a restarted follower',
  async () => {
    const ensemble = await startHangableMembers(3, { pathPrefix: 'datalog/version-2/log' });
    const leader = await ensemble.leader();
    const [healthy, restarted] = ensemble.members.filter((member) => member !== leader) as [
      LocalMember,
      LocalMember,
    ];
    const client = await open(healthy);
    await client.send(request.create('/first'));
    const isLogged = (path: string) => () =>
      listMemberLogs(restarted).some((file) => readFileSync(file).includes(path));
    await expect.poll(isLogged('/first')).toBe(true);
    await sleep(500);
    const [recoverLeader, recoverFollower] = [hangVolume(leader), hangVolume(restarted)];
    onTestFinished(recoverLeader);
    void client.send(request.create('/pending'));
    await expect.poll(isLogged('/pending')).toBe(true);
    await cutPower(restarted);
    recoverFollower();
    restarted.start();
    await waitForServingMembers(restarted);
    expect(await (await open(restarted)).send(request.exists('/pending'))).toMatchObject({ error: 0 });
    expect(restarted.readLog().match(/the leader lacks the transactions/g)?.length ?? 0).toBeLessThan(2);
  },
);

// In 3.9.0 to 3.9.3, a snapshot holds the server's monitor, so ZooKeeper blocks before the extension can step down.
it.runIf(hasExtension && !isEarly39)(
  'a leader that has stopped does not keep its followers while its snapshot hangs',
  async () => {
    const ensemble = await startHangableMembers(3, {
      pathPrefix: 'data/version-2/snapshot',
      // A leader stops when the zxids of its epoch run out, here after 500 writes.
      env: { ZK_EXTRA_CONFIG: `snapCount=100\ntestingonly.initialZxid=${2 ** 32 - 500}` },
    });
    const leader = await ensemble.leader();
    const followers = ensemble.members.filter((member) => member !== leader);
    const client = await open(leader);
    await client.send(request.create('/written'));
    onTestFinished(hangVolume(leader));
    await client.sendMany(300, request.setData('/written', 'x'));
    // The leader waits for its snapshot only if it has uncommitted transactions.
    const pids = followers.map((member) => member.jvmPid() as number);
    for (const pid of pids) process.kill(pid, 'SIGSTOP');
    try {
      void client.sendMany(300, request.setData('/written', 'y'));
      await waitForMemberLog(leader, 'Waiting for the snapshot in progress');
      // Followers that notice at different times must not keep sending each other back to that leader.
      process.kill(pids[0] as number, 'SIGCONT');
      await expect.poll(() => followers[0]?.querySrvr()).toMatchObject({ cause: 'no-quorum' });
      await sleep(500);
    } finally {
      for (const pid of pids) process.kill(pid, 'SIGCONT');
    }
    const query = () => Promise.all(followers.map((member) => member.querySrvr()));
    await expect.poll(query).toContainEqual(expect.objectContaining({ mode: 'leader' }));
    for (const follower of followers)
      expect(follower.readLog().match(/Peer state changed: following$/gm)?.length).toBeLessThan(6);
  },
);

it.runIf(hasExtension)(
  "a paused follower does not hold up large writes for the tutorial's syncLimit",
  async () => {
    const ensemble = await startHangableMembers(3, { env: { ZK_SYNC_LIMIT: '2000' } });
    const leader = await ensemble.leader();
    const client = await open(leader);
    await client.send(request.create('/written'));
    const pid = ensemble.members.find((member) => member !== leader)?.jvmPid() as number;
    process.kill(pid, 'SIGSTOP');
    onTestFinished(() => void process.kill(pid, 'SIGCONT'));
    const replies = client.sendMany(200, GREEDY_REQUESTS.largeWrite);
    await waitForMemberLog(leader, 'Disconnecting the member');
    expect(countFailures(await replies)).toBe(0);
  },
);
