/** A leader that is elected again applies its uncommitted writes, and saves them in a snapshot (ZOOKEEPER-1558). */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { DISCARDED_PREFIX } from '../../../src/storage/data-files.ts';
import {
  hasDeadNodeWatch,
  lacksPacketFilter,
  startNetworkedMembers,
  waitForNewLeader,
} from '../../support/dead-nodes.ts';
import { createKubectlZk } from '../../support/local-ensemble/kubectl.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  listMemberSnapshots,
  openMemberSession,
  read,
  stop,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import {
  createEarlierEntrypointLaunch,
  createEntrypointLaunch,
  restartMemberAndWait,
  STATIC_MEMBERSHIP,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { LATEST_RELEASE } from '../../support/releases.ts';

/**
 * After any write, the leader sends a snapshot instead of a TRUNC. The expiry of a session would be one, and so would the
 * session in which a supervisor checks the membership.
 */
const NO_WRITES = {
  ...STATIC_MEMBERSHIP,
  ZK_MIN_SESSION_TIMEOUT: '600000',
  ZK_MAX_SESSION_TIMEOUT: '600000',
};

function listSnapshotsWithDiscardedWrite(member: LocalMember): string[] {
  return listMemberSnapshots(member).filter(
    (path) => /^snapshot\.[0-9a-f]+$/.test(basename(path)) && readFileSync(path).includes('/discarded'),
  );
}

/** Lists the copies of that write under a name that the purge spares. */
function listKeptCopies({ directory }: LocalMember): string[] {
  const path = join(directory, 'data/version-2');
  return readdirSync(path).filter(
    (name) => name.startsWith(DISCARDED_PREFIX) && readFileSync(join(path, name)).includes('/discarded'),
  );
}

/** Ends with the old leader cut off, and the other two serving without its last write. */
async function discardWriteOfReelectedLeader(variables: Record<string, string> = {}) {
  const ensemble = await startNetworkedMembers(3, createEntrypointLaunch({ ...NO_WRITES, ...variables }));
  onTestFinished(() => ensemble.close());
  const old = await ensemble.leader();
  const [first, second] = ensemble.members.filter((member) => member !== old) as [LocalMember, LocalMember];
  await write(old, '/kept', 'acknowledged');
  const session = await openMemberSession(old);
  for (const member of [first, second]) await read(member, '/kept');
  ensemble.cut([first], [second]);
  const fromQuorumPort = `-p tcp -s ${old.host} --sport ${ensemble.memberAddresses[0]?.serverPort} -j DROP`;
  for (const member of [first, second]) ensemble.filter(member, fromQuorumPort);
  expect(await session.create({ path: '/discarded', value: '', ephemeral: false })).toMatchObject({
    kind: 'failed',
  });
  await expect.poll(() => listSnapshotsWithDiscardedWrite(old)).toHaveLength(1);
  ensemble.isolate(old);
  ensemble.join([first], [second]);
  await waitForNewLeader([first, second]);
  const srvr = await first.querySrvr();
  const [leader, follower] = srvr.serving && srvr.mode === 'leader' ? [first, second] : [second, first];
  return { ensemble, old, leader, follower };
}

async function expectLeadersData(member: LocalMember): Promise<void> {
  expect([await read(member, '/kept'), await read(member, '/discarded')]).toEqual([
    'acknowledged',
    '(no-node)',
  ]);
}

describe.skipIf(lacksPacketFilter || !hasDeadNodeWatch)('a former leader with a discarded write', () => {
  it('serves what the others do after it is told to truncate its log', async () => {
    const { ensemble, old } = await discardWriteOfReelectedLeader();
    ensemble.heal();
    await waitForServingMembers(old);
    expect(old.readLog()).toContain('Truncating log');
    await expectLeadersData(old);
    expect(listSnapshotsWithDiscardedWrite(old)).toEqual([]);
    await restartMemberAndWait(old);
    await expectLeadersData(old);
    expect(listKeptCopies(old)).toHaveLength(1);
  });

  it('completes a quorum whose leader has an older zxid than that write, and starts again, also after a rollback', async () => {
    const { ensemble, old, leader } = await discardWriteOfReelectedLeader();
    // The exit records the snapshot in the state file.
    await stop(old, leader);
    ensemble.heal();
    old.start();
    await waitForServingMembers(old);
    expect(old.readLog()).toContain('Truncating log');
    await expectLeadersData(old);
    expect(listSnapshotsWithDiscardedWrite(old)).toEqual([]);

    await stop(old);
    expect(await old.run(['check'])).toMatchObject({ exitCode: 0 });
    const earlierLaunch = createEarlierEntrypointLaunch(LATEST_RELEASE, NO_WRITES);
    old.start({
      launch(spec) {
        const { file, args, env } = earlierLaunch(spec);
        const [nsenter = '', ...wrappedArgs] = ensemble.network.wrapCommand(spec.id, [file, ...args]);
        return { file: nsenter, args: wrappedArgs, env };
      },
    });
    await waitForServingMembers(old);
    await expectLeadersData(old);
  });

  it('is not backed up while the others serve without that write', async () => {
    const { ensemble, old, leader, follower } = await discardWriteOfReelectedLeader();
    const backUp = (member: LocalMember) => member.run(['backup', '--to', join(member.directory, 'zk.tar')]);
    await expect.poll(async () => (await old.querySrvr()).serving).toBe(false);
    const kubectlZk = createKubectlZk(ensemble, ensemble.launch, {
      stdoutFile: join(old.directory, 'out.tar'),
    });
    expect(await kubectlZk(['backup', old.name])).toMatchObject({
      exitCode: 69,
      output: expect.stringContaining('is cut off'),
    });
    await stop(old);
    ensemble.heal();
    ensemble.cut([old], [leader]);
    expect(await backUp(old)).toMatchObject({ exitCode: 69, stderr: expect.stringContaining(follower.host) });
    ensemble.heal();
    expect(await backUp(old)).toMatchObject({ exitCode: 69, stderr: expect.stringContaining(leader.host) });
    await stop(leader, follower);
    expect(await backUp(old)).toMatchObject({ exitCode: 0 });
  });

  it('sets its snapshot aside if the others have written since, so that it gets no TRUNC', async () => {
    const { ensemble, old, leader } = await discardWriteOfReelectedLeader();
    await write(leader, '/later', '');
    ensemble.heal();
    await waitForServingMembers(old);
    await expectLeadersData(old);
    await expect.poll(() => listSnapshotsWithDiscardedWrite(old), { timeout: 30_000 }).toEqual([]);
    expect(listKeptCopies(old)).toHaveLength(1);
  });

  it('is named by status if it runs without the extension, even if only one other member serves', async () => {
    const { ensemble, old, leader, follower } = await discardWriteOfReelectedLeader({
      ZK_EXTENSION: 'false',
    });
    await stop(leader);
    ensemble.heal();
    await waitForServingMembers(old, follower);
    const readStatus = async () => (await follower.run(['status'])).stdout.replaceAll(/\s+/g, ' ');
    await expect.poll(readStatus).toContain(`${old.host} The member's data differs from the majority's`);
    const status = await readStatus();
    expect(status).toContain('To replace it with the data of the majority');
    expect(status).not.toContain('restore');
  });
});
