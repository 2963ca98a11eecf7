import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { quorumSize } from '../../../../src/config/ensemble/member.ts';
import type { FindingCode } from '../../../../src/findings/catalog.ts';
import { createFinding } from '../../../../src/findings/finding.ts';
import type { Peer } from '../../../../src/quorum/peer.ts';
import {
  decideRepair,
  isRepairableCorruption,
  type RepairInput,
} from '../../../../src/quorum/startup/repair.ts';
import { createPeer } from '../peer.ts';

/** The states that a peer can be in when a member with corrupt data decides whether to repair that data. */
const STATES = [
  'serving',
  'stopping',
  'old epoch',
  'different voters',
  'served without this member',
  'waiting',
  'repairing',
  'unreachable',
] as const;
type State = (typeof STATES)[number];
const EPOCH = 5;

function buildPeer(id: number, self: number, size: number, state: State, leads: boolean): Peer {
  if (state === 'unreachable') return createPeer(id);
  const all = Array.from({ length: size }, (_, index) => index + 1);
  const known = state === 'served without this member' ? all.filter((each) => each !== self) : all;
  const status = { known, voters: state === 'different voters' ? [...all, size + 1] : all };
  if (state === 'waiting' || state === 'repairing')
    return createPeer(
      id,
      status,
      state === 'repairing'
        ? { report: { entrypoint: { waiting: { kind: 'repair', for: '', since: '', remedy: '' } } } }
        : {},
    );
  const epoch = state === 'old epoch' ? EPOCH - 1 : EPOCH;
  const zxid = `0x${((BigInt(epoch) << 32n) + 7n).toString(16)}`;
  return createPeer(id, status, {
    mode: leads ? 'leader' : 'follower',
    report: { entrypoint: {}, zookeeper: { zxid } },
    isStopping: state === 'stopping',
  });
}

/**
 * Decides whether member `id` may replace its corrupt data now. `states` has the state of each other member,
 * in id order.
 */
function decideFor(id: number, states: readonly State[], overrides: Partial<RepairInput> = {}) {
  const all = Array.from({ length: states.length + 1 }, (_, index) => index + 1);
  const leader = states.findIndex((state) => !['waiting', 'repairing', 'unreachable'].includes(state));
  const peers = all
    .filter((each) => each !== id)
    .map((each, index) => buildPeer(each, id, all.length, states[index] as State, index === leader));
  const self = { id, voters: all };
  return decideRepair({
    self: self,
    epoch: EPOCH,
    isOwnVolume: true,
    peers,
    msSinceLastRepair: undefined,
    ...overrides,
  });
}

describe('automatic repair of corrupt data by syncing from the leader', () => {
  it('a member may repair its data if all other members are serving in the same epoch with the same voters', () => {
    expect(decideFor(1, ['serving', 'serving'])).toEqual({ kind: 'repair' });
    expect(decideFor(3, ['serving', 'serving', 'serving', 'serving'])).toEqual({ kind: 'repair' });
  });

  it.each(STATES.filter((state) => state !== 'serving'))(
    'a member postpones the repair unless both of its peers are healthy and up to date (state of one peer: "%s")',
    (state) => {
      expect(decideFor(2, [state, 'serving']).kind).toBe('wait');
      // An old epoch blocks the repair only if the leader reports it. Here the second peer is a follower, and
      // a healthy follower keeps reporting a zxid from the old epoch until the first write.
      expect(decideFor(2, ['serving', state]).kind).toBe(state === 'old epoch' ? 'repair' : 'wait');
    },
  );

  it('in an ensemble of two, a member postpones the repair of its data, because the other member alone is not a quorum', () => {
    expect(decideFor(1, ['serving'])).toMatchObject({ kind: 'wait', hasQuorum: false });
  });

  it('members repair their data one at a time, lowest id first, and not while a peer is unreachable or waiting to start', () => {
    expect(decideFor(1, ['repairing', 'serving', 'serving', 'serving'])).toEqual({ kind: 'repair' });
    expect(decideFor(2, ['repairing', 'serving', 'serving', 'serving'])).toMatchObject({
      kind: 'wait',
      hasQuorum: true,
    });
    for (const other of ['unreachable', 'waiting'] as const)
      expect(decideFor(1, [other, 'serving', 'serving', 'serving']).kind).toBe('wait');
  });

  it('the repair is refused if the volume belongs to another member, the member is an observer, or the last repair was within an hour', () => {
    const healthy: readonly State[] = ['serving', 'serving'];
    expect(decideFor(1, healthy, { isOwnVolume: false }).kind).toBe('never');
    expect(decideFor(1, healthy, { msSinceLastRepair: 59 * 60_000 })).toMatchObject({
      kind: 'never',
      reason: 'the data was repaired 59 min ago and is corrupt again, so the disk may be failing',
    });
    expect(decideFor(1, healthy, { msSinceLastRepair: 61 * 60_000 }).kind).toBe('repair');
    expect(decideFor(1, healthy, { self: { id: 9, voters: [1, 2, 3] } })).toMatchObject({ kind: 'never' });
  });

  it('for any combination of peer states, at most one member repairs its data, and only while the others have a quorum', async () => {
    const anyStates = fc
      .integer({ min: 1, max: 6 })
      .chain((others) => fc.array(fc.constantFrom(...STATES), { minLength: others, maxLength: others }));
    let repaired = 0;
    await fc.assert(
      fc.property(anyStates, fc.nat(6), (states, seed) => {
        const id = (seed % (states.length + 1)) + 1;
        if (decideFor(id, states).kind !== 'repair') return;
        repaired += 1;
        const serving = states.filter((state) => state === 'serving' || state === 'old epoch').length;
        expect(serving).toBeGreaterThanOrEqual(quorumSize(states.length + 1));
        // If this member may repair its data, every other member with corrupt data must decide to wait.
        states.forEach((state, index) => {
          if (state !== 'repairing') return;
          const other = index + 1 < id ? index + 1 : index + 2;
          const statesSeenByOther = states.toSpliced(index, 1);
          statesSeenByOther.splice(other < id ? id - 2 : id - 1, 0, 'repairing');
          expect(decideFor(other, statesSeenByOther).kind).toBe('wait');
        });
      }),
      { numRuns: 20_000 },
    );
    expect(repaired).toBeGreaterThan(100);
  });
});

describe('automatic repair of corrupt data when a peer lies', () => {
  it('one peer that falsely claims to be serving cannot trigger a data repair while the ensemble has no quorum', async () => {
    const anyServing = fc
      .integer({ min: 2, max: 6 })
      .chain((others) => fc.array(fc.boolean(), { minLength: others, maxLength: others }));
    let repaired = 0;
    await fc.assert(
      fc.property(anyServing, fc.nat(6), fc.nat(5), (serving, seed, liar) => {
        const size = serving.length + 1;
        // An honest peer can be serving only if enough peers are up to form a quorum without the member that
        // needs the repair.
        const isQuorum = serving.filter(Boolean).length >= quorumSize(size);
        const reportedStates = serving.map((serves, index): State => {
          if (index === liar % serving.length) return 'serving';
          return serves && isQuorum ? 'serving' : 'unreachable';
        });
        if (decideFor((seed % size) + 1, reportedStates).kind !== 'repair') return;
        repaired += 1;
        expect(isQuorum).toBe(true);
      }),
      { numRuns: 20_000 },
    );
    expect(repaired).toBeGreaterThan(100);
  });
});

it.each<[string, FindingCode, string | undefined]>([
  ['the loss of all usable snapshots', 'ZK-VOLUME-005', undefined],
  ['a missing snapshot on a volume written by ZooKeeper 3.9', 'ZK-VOLUME-004', '3.9.6'],
])(
  'a volume that has lost its snapshots is classified as repairable by a sync from the leader (case: %s)',
  (_case, code, zookeeper) => {
    const corruption = createFinding(code, { subject: '', problem: '', remedy: '' });
    expect(isRepairableCorruption(corruption, zookeeper === undefined ? undefined : { zookeeper })).toBe(
      true,
    );
  },
);

it.each<[string, FindingCode, string | undefined]>([
  ['a volume that belongs to another member', 'ZK-VOLUME-001', undefined],
  ['a data directory that cannot be listed', 'ZK-FILE-001', undefined],
  // ZooKeeper cannot read a transaction that exceeds jute.maxbuffer, but the data itself is intact.
  ['a transaction that is larger than jute.maxbuffer', 'ZK-VOLUME-057', undefined],
  // ZooKeeper 3.4 writes no snapshot at startup, so an intact volume may have only transaction logs.
  ['a missing snapshot on a volume written by ZooKeeper 3.4', 'ZK-VOLUME-004', '3.4.13'],
])(
  'a volume problem other than corruption does not qualify for automatic repair (case: %s)',
  (_case, code, zookeeper) => {
    const corruption = createFinding(code, { subject: '', problem: '', remedy: '' });
    expect(isRepairableCorruption(corruption, zookeeper === undefined ? undefined : { zookeeper })).toBe(
      false,
    );
  },
);
