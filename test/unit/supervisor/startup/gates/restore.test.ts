import { expect, it } from 'vitest';
import type { Peer } from '../../../../../src/quorum/peer.ts';
import type { Observation } from '../../../../../src/supervisor/observation.ts';
import {
  createRestoreGate,
  wasLeftOutOfRestore,
} from '../../../../../src/supervisor/startup/gates/restore.ts';
import { createPeer } from '../../../quorum/peer.ts';

const OLD_EPOCH = 7;
const RESTORE_EPOCH = 1_000;
const MEMBER = {
  config: { platform: 'kubernetes' },
  voters: [1, 2, 3],
  instance: 'self',
  ensembleName: { name: 'zk', domain: null },
};
const PASSES = 'passes';
const WAITS_WITH_OLD_DATA = expect.stringContaining('this member still has the data from before the restore');
const WAITS_FOR_OLD_PEERS = expect.stringContaining('the others serve the data from before the restore');

const createPeerInEpoch = (mode: string, epoch: number, volume: 'data' | 'empty' = 'data') =>
  createPeer(
    2,
    { volume },
    { mode, report: { entrypoint: {}, zookeeper: { zxid: `0x${epoch.toString(16)}00000000` } } },
  );

/**
 * Creates a member whose data is from the given epoch. Its state file records that the ensemble was restored
 * from a backup.
 */
function observeMember(epoch: number, data = 'served', state: object = {}): Observation {
  const directory = { snapshots: [], logs: [] };
  const contents = { epochs: { currentEpoch: `${epoch}` }, listing: { data: directory, log: directory } };
  const stateData = {
    restored: RESTORE_EPOCH,
    restore: { epoch: RESTORE_EPOCH, hasServed: false },
    ...state,
  };
  return { member: MEMBER, volume: { contents, data, epoch, stateData } } as unknown as Observation;
}

/**
 * Runs the startup check that keeps restored data and older data apart, once for each list of peer responses.
 * For each run, the result has either PASSES or the message that explains why the member waits.
 */
async function runGate(observation: Observation, ...rounds: readonly (readonly Peer[])[]): Promise<string[]> {
  const gate = createRestoreGate(() => undefined);
  const outcomes = [];
  for (const responses of rounds) {
    const result = await gate({ ...observation, responses }, 0);
    if (result.kind === 'wait') outcomes.push(result.wait.message);
    else outcomes.push(result.kind === 'pass' ? PASSES : result.kind);
  }
  return outcomes;
}

it('after a backup is restored, a member that still has the old data waits, but a member with an empty volume starts', async () => {
  expect(await runGate(observeMember(OLD_EPOCH), [])).toEqual([WAITS_WITH_OLD_DATA]);
  expect(await runGate(observeMember(OLD_EPOCH, 'empty'), [])).toEqual([PASSES]);
});

it('a member that was restored from a backup waits while its peers still have the old data, even if they lose their leader', async () => {
  const leader = createPeerInEpoch('leader', OLD_EPOCH);
  const follower = createPeerInEpoch('follower', OLD_EPOCH);
  const restored = observeMember(RESTORE_EPOCH);
  expect(await runGate(restored, [follower, leader], [follower])).toEqual([
    WAITS_FOR_OLD_PEERS,
    WAITS_FOR_OLD_PEERS,
  ]);
  expect(await runGate(restored, [leader], [createPeerInEpoch('-', 0, 'empty')])).toEqual([
    WAITS_FOR_OLD_PEERS,
    PASSES,
  ]);
});

it('a member that was restored from a backup starts without waiting if the leader already has the restored data', async () => {
  // Until the first write, a follower reports the last zxid of the restored backup, which has the old epoch.
  const peers = [createPeerInEpoch('follower', OLD_EPOCH), createPeerInEpoch('leader', RESTORE_EPOCH + 1)];
  expect(await runGate(observeMember(RESTORE_EPOCH), peers)).toEqual([PASSES]);
});

it('a member ignores a restore that a member of another ensemble reports', async () => {
  const neverRestored = observeMember(OLD_EPOCH, 'served', { restored: undefined, restore: undefined });
  const createRestoredPeer = (ensemble: string) => createPeer(2, { ensemble, restored: RESTORE_EPOCH });
  expect(await runGate(neverRestored, [createRestoredPeer('other')], [createRestoredPeer('zk')])).toEqual([
    PASSES,
    WAITS_WITH_OLD_DATA,
  ]);
});

it('a member ignores a restore epoch that an earlier version heard from a peer and saved in the state file', async () => {
  expect(await runGate(observeMember(OLD_EPOCH, 'served', { restore: undefined }), [])).toEqual([PASSES]);
});

it('a member that has switched to restored data waits only for the members that take part in the restore', async () => {
  const observePlanFor = (members: number[]) =>
    observeMember(RESTORE_EPOCH, 'served', { restoreId: 'a', restore: { epoch: RESTORE_EPOCH, members } });
  const running = createPeer(2, { ensemble: 'zk', domain: null, volume: 'data', waiting: false });
  expect(await runGate(observePlanFor([1, 3]), [running])).toEqual([PASSES]);
  expect(await runGate(observePlanFor([1, 2]), [running])).toEqual([
    expect.stringContaining('switch as well'),
  ]);
});

it('a member with old data keeps waiting while the restored peer is slow to answer, but not once it is gone', async () => {
  const neverRestored = observeMember(OLD_EPOCH, 'served', { restored: undefined, restore: undefined });
  const restored = createPeer(2, { ensemble: 'zk', domain: null, restored: RESTORE_EPOCH });
  const slow = createPeer(2, undefined, { isTimedOut: true });
  expect(await runGate(neverRestored, [restored], [slow], [slow], [createPeer(2)])).toEqual([
    WAITS_WITH_OLD_DATA,
    WAITS_WITH_OLD_DATA,
    WAITS_WITH_OLD_DATA,
    PASSES,
  ]);
});

it('a member ignores the restore of a peer that has seen the others serve without it, also once that peer is on hold', async () => {
  const neverRestored = observeMember(OLD_EPOCH, 'served', { restored: undefined, restore: undefined });
  const report = { entrypoint: { waiting: { kind: 'diverged' } } } as never;
  const diverged = createPeer(2, { ensemble: 'zk', domain: null, restored: RESTORE_EPOCH }, { report });
  const onHold = createPeer(2, undefined, { isOnHold: true });
  expect(await runGate(neverRestored, [diverged], [onHold])).toEqual([PASSES, PASSES]);
});

it('a member gives up its data for a restore only when a quorum serves the restored data', () => {
  const { member, volume } = observeMember(OLD_EPOCH, 'served', { id: 1, ensemble: MEMBER.ensembleName });
  const status = {
    volume: 'data',
    ensemble: 'zk',
    domain: null,
    voters: MEMBER.voters,
    restoreId: 'a',
    restored: RESTORE_EPOCH,
  } as const;
  const observe = (state: Partial<Peer>) =>
    ({
      member: { ...member, config: { ensemble: { myid: 1 } } },
      volume,
      responses: [2, 3].map((id) => createPeer(id, status, state)),
    }) as unknown as Observation;
  expect([{}, { mode: 'follower' }].map((state) => wasLeftOutOfRestore(observe(state)))).toEqual([
    false,
    true,
  ]);
});
