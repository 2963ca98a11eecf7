import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { hasFeature } from '../../../../src/zookeeper/features.ts';
import { createLocalEnsemble, type LocalEnsemble } from '../../../support/local-ensemble/ensemble.ts';
import type { LocalMember } from '../../../support/local-ensemble/member.ts';
import {
  cutPower,
  read,
  readMemberStateFile,
  stop,
  swapVolumes,
  wipeMemberVolume,
  write,
} from '../../../support/local-ensemble/member-actions.ts';
import { sendSignal } from '../../../support/local-ensemble/processes.ts';
import {
  createEntrypointLaunch,
  createPlainZooKeeperLaunch,
  getTestZooKeeperVersion,
  IMAGE_DEFAULTS,
  takesSnapshotAtStart,
  waitForMemberLog,
  waitForServingMembers,
} from '../../../support/real-members.ts';

const LOST = '(no-node)';
const ensembles: LocalEnsemble[] = [];
afterEach(async () => {
  for (const ensemble of ensembles.splice(0)) await ensemble.close();
});

async function startPlainEnsemble<Size extends number>(size: Size, startedCount: number = size) {
  const ensemble = await createLocalEnsemble({ size, launch: createPlainZooKeeperLaunch() });
  ensembles.push(ensemble);
  const first = (ensemble.members as readonly LocalMember[]).slice(0, startedCount);
  for (const member of first)
    member.start({ memberAddresses: ensemble.memberAddresses.slice(0, startedCount) });
  await waitForServingMembers(...first);
  await write(first[0] as LocalMember, '/acknowledged', 'kept');
  return ensemble;
}

/** Freezes or resumes JVMs. To its peers, a frozen server looks like one behind a network partition. */
function signalAll(signal: 'SIGSTOP' | 'SIGCONT', ...members: readonly LocalMember[]): void {
  for (const member of members) sendSignal(member.jvmPid() ?? 0, signal);
}

/** Retries a write until it is acknowledged, because a leader election may be in progress. */
async function writeWithRetry(member: LocalMember, path: string, value: string): Promise<void> {
  const attempt = () => write(member, path, value).then(() => 'acknowledged', String);
  await expect.poll(attempt).toBe('acknowledged');
}

// Each test shows a failure of plain ZooKeeper that zk-entrypoint prevents. The title ends with the error code of the
// check that prevents it.
describe('failures of plain ZooKeeper that the safety checks of zk-entrypoint prevent', () => {
  it('an acknowledged write is lost when two of three members start with empty volumes and form a quorum (prevented by ZK-VOLUME-028)', async () => {
    const [one, two, three] = (await startPlainEnsemble(3)).members;
    await stop(one, two, three);
    for (const member of [two, three]) {
      wipeMemberVolume(member);
      member.start();
    }
    await waitForServingMembers(two, three);
    expect(await read(two, '/acknowledged')).toBe(LOST);
  });

  it('an acknowledged write is lost when a member starts on a volume copied from a member that missed the write (prevented by ZK-VOLUME-001)', async () => {
    const ensemble = await startPlainEnsemble(3);
    const leader = await ensemble.leader();
    const [cloned, lagging] = ensemble.members.filter((member) => member !== leader) as [
      LocalMember,
      LocalMember,
    ];
    await stop(lagging);
    await write(leader, '/later', 'kept');
    await stop(cloned, leader);
    wipeMemberVolume(cloned);
    cpSync(join(lagging.directory, 'data'), join(cloned.directory, 'data'), { recursive: true });
    for (const member of [cloned, lagging]) member.start();
    await waitForServingMembers(cloned, lagging);
    expect(await read(cloned, '/later')).toBe(LOST);
    // The launcher has rewritten myid, as the script in the Kubernetes tutorial does, so nothing shows that the volume
    // came from another member.
    expect(readFileSync(join(cloned.directory, 'data/myid'), 'utf8').trim()).toBe(String(cloned.id));
  });

  it('an acknowledged write is lost when a member starts on a volume that comes from another ensemble and has a higher epoch (prevented by ZK-VOLUME-021)', async () => {
    const [one, two, three] = (await startPlainEnsemble(3)).members;
    const other = (await startPlainEnsemble(3)).members;
    for (let election = 0; election < 2; election += 1) {
      await stop(...other);
      for (const member of other) member.start();
      await waitForServingMembers(...other);
    }
    await write(one, '/orders', 'kept');
    await stop(one, two, three, ...other);
    swapVolumes(one, other[0]);
    // Start the third member last, so that the first election includes the member with the other ensemble's volume.
    // Otherwise the two intact members could elect a leader on their own.
    for (const member of [one, two]) member.start();
    await waitForServingMembers(one, two);
    three.start();
    await waitForServingMembers(three);
    for (const member of [one, two, three]) expect(await read(member, '/orders')).toBe(LOST);
  });

  it('two separate quorums accept conflicting writes when the server list grows from three to five in one step (prevented by ZK-PEER-008)', async () => {
    const { members, memberAddresses } = await startPlainEnsemble(5, 3);
    const [one, two, three, four, five] = members;
    for (const member of [four, five]) member.start({ memberAddresses });
    await waitForServingMembers(four, five);
    await stop(three);
    three.start({ memberAddresses });
    await waitForServingMembers(...members);
    signalAll('SIGSTOP', one, two);
    await waitForServingMembers(three, four, five);
    await writeWithRetry(three, '/split', 'by the list of five');
    signalAll('SIGSTOP', three, four, five);
    signalAll('SIGCONT', one, two);
    await waitForServingMembers(one, two);
    await writeWithRetry(one, '/split', 'by the list of three');
  });

  it('three members accept conflicting writes when each has only itself in its server list (prevented by ZK-VOLUME-025)', async () => {
    const { members, memberAddresses } = await startPlainEnsemble(3);
    await stop(...members);
    for (const member of members)
      member.start({ memberAddresses: memberAddresses.filter(({ id }) => id === member.id) });
    await waitForServingMembers(...members);
    for (const member of members) await write(member, '/split', member.name);
    const split = await Promise.all(members.map((member) => read(member, '/split')));
    expect(split).toEqual(['zk-0', 'zk-1', 'zk-2']);
  });

  it.runIf(takesSnapshotAtStart())(
    'an acknowledged write is lost when two servers use the same volume (prevented by ZK-VOLUME-031)',
    async () => {
      const { members, memberAddresses } = await startPlainEnsemble(2, 1);
      const [first, second] = members;
      const launch = createPlainZooKeeperLaunch();
      second.start({
        launch: (spec) =>
          launch({
            ...spec,
            id: 1,
            directory: first.directory,
            memberAddresses: [{ ...spec.memberAddresses[1], id: 1 }] as never,
          }),
      });
      await waitForServingMembers(second);
      for (const name of ['a', 'b', 'c', 'd']) await write(first, `/first-${name}`, 'x');
      // Restart the first server so that it writes a snapshot. That snapshot has a higher zxid than the second server's
      // next write, so recovery will skip that write.
      await stop(first);
      first.start({ memberAddresses: memberAddresses.slice(0, 1) });
      await waitForServingMembers(first);
      await write(second, '/second', 'x');
      await stop(first, second);
      first.start({ memberAddresses: memberAddresses.slice(0, 1) });
      await waitForServingMembers(first);
      expect(await read(first, '/second')).toBe(LOST);
    },
  );

  // This test needs ZooKeeper 3.6 or later. With older versions, a member never creates an empty database while another
  // member has data.
  it.runIf(hasFeature(getTestZooKeeperVersion(), 'autocreate'))(
    'the data loss that ZK-VOLUME-028 prevents is real: an acknowledged write is lost if the server list grows and then shrinks before the new members have synced',
    async () => {
      const ensemble = await createLocalEnsemble({ size: 4, launch: createEntrypointLaunch(IMAGE_DEFAULTS) });
      ensembles.push(ensemble);
      const [one, two, three, four] = ensemble.members;
      one.start({ memberAddresses: ensemble.memberAddresses.slice(0, 1) });
      await waitForServingMembers(one);
      await write(one, '/acknowledged', 'kept');
      await expect.poll(() => readMemberStateFile(one).members).toEqual([1]);
      for (const member of [two, three, four]) member.start();
      for (const member of [two, three])
        await waitForMemberLog(member, /bootstraps an empty database[\s\S]*ZooKeeper is responding/);
      await cutPower(two, three, four);
      for (const member of [two, three])
        member.start({
          memberAddresses: ensemble.memberAddresses.slice(0, 3),
          launch: createPlainZooKeeperLaunch(),
        });
      await waitForServingMembers(two, three);
      expect(await read(two, '/acknowledged')).toBe(LOST);
    },
  );
});
