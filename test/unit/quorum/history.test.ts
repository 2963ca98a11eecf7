import { describe, expect, it } from 'vitest';
import { createSeededRandom } from '../../../scripts/torture/plan/random.ts';
import {
  agreeOnHistory,
  findHistoryConflict,
  type HistoryConflict,
  type HistoryFactory,
  type HistoryInput,
  type HistoryRecord,
  mustStopForHistory,
  mustWaitForHistory,
  recordEmptyStart,
} from '../../../src/quorum/history.ts';
import { listTimedOutVoters, type Peer } from '../../../src/quorum/peer.ts';
import type { History } from '../../../src/storage/history.ts';

const SINCE = '2026-01-01T00:00:00.000Z';
const named = (id: string, origin: History['origin'] = 'empty'): History => ({ id, origin, since: SINCE });
const confirmed = (id: string): HistoryRecord => ({ history: named(id), isHistoryConfirmed: true });
const proposed = (id: string): HistoryRecord => ({ history: named(id), isHistoryConfirmed: false });
const NONE = { isHistoryConfirmed: false };

const peer = (id: number, status: object, mode?: string) =>
  ({
    member: { id, host: `zk-${id}` },
    mode,
    status: { id, volume: 'data', waiting: false, ...status },
  }) as Peer;
const asFirstOfThree = (own: HistoryRecord, ...peers: Peer[]): HistoryInput => ({
  myid: 1,
  voters: [1, 2, 3],
  own,
  peers,
});

function waits(input: HistoryInput, lastJoinedMs?: number): boolean {
  const conflict = findHistoryConflict(input, lastJoinedMs);
  return conflict !== undefined && mustWaitForHistory(input, conflict);
}

describe('whether a member with data waits for another history', () => {
  const waitingPeer = (id: number, record: HistoryRecord) => peer(id, { ...record, waiting: true });
  it.each<[string, boolean, HistoryRecord, Peer[]]>([
    [
      'the others serve another history',
      true,
      confirmed('a'),
      [peer(2, confirmed('b'), 'leader'), peer(3, confirmed('b'), 'follower')],
    ],
    [
      'they have not confirmed it yet',
      true,
      confirmed('a'),
      [peer(2, proposed('b'), 'leader'), peer(3, proposed('b'), 'follower')],
    ],
    [
      'they serve it, but still report empty volumes',
      true,
      confirmed('a'),
      [
        peer(2, { ...proposed('b'), volume: 'empty' }, 'leader'),
        peer(3, { ...proposed('b'), volume: 'empty' }, 'follower'),
      ],
    ],
    ['it could form a quorum with one of them', true, confirmed('a'), [waitingPeer(2, confirmed('b'))]],
    [
      'a running survivor could win the election',
      true,
      confirmed('b'),
      [waitingPeer(2, confirmed('b')), peer(3, confirmed('a'))],
    ],
    [
      'the survivor waits',
      false,
      confirmed('b'),
      [waitingPeer(2, confirmed('b')), waitingPeer(3, confirmed('a'))],
    ],
    [
      'its own history has a leader',
      false,
      confirmed('b'),
      [peer(2, confirmed('b'), 'leader'), peer(3, confirmed('a'))],
    ],
    [
      'one peer has an unused proposal',
      false,
      confirmed('a'),
      [peer(2, proposed('b'), 'leader'), peer(3, NONE, 'follower')],
    ],
    ['its own identity is provisional', false, proposed('a'), [peer(2, confirmed('b'), 'leader')]],
    [
      'the peers run an earlier version',
      false,
      confirmed('a'),
      [peer(2, {}, 'leader'), peer(3, {}, 'follower')],
    ],
    ['only an observer differs', false, confirmed('a'), [peer(101, confirmed('b'))]],
  ])('%s: %s', (_, expected, own, peers) => {
    expect(waits(asFirstOfThree(own, ...peers))).toBe(expected);
  });

  it('a restored server keeps running while all members with older data wait, but does not start beside them', () => {
    const restored = {
      history: { ...named('r', 'restore'), since: '2026-02-01T00:00:00.000Z' },
      isHistoryConfirmed: true,
    };
    const withThird = (third: Peer) => asFirstOfThree(restored, waitingPeer(2, confirmed('a')), third);
    const stops = (input: HistoryInput) =>
      mustStopForHistory(restored, findHistoryConflict(input, 0) as HistoryConflict);
    const [allWait, oneRuns] = [
      withThird(waitingPeer(3, confirmed('a'))),
      withThird(peer(3, confirmed('a'))),
    ];
    expect([stops(allWait), stops(oneRuns), waits(allWait)]).toEqual([false, true, true]);
  });

  it('restored data does not wait for a member that was left out of the restore, but for a later history', () => {
    const restoredAt = (since: string) => ({
      history: { ...named('r', 'restore'), since },
      isHistoryConfirmed: true,
    });
    const check = (since: string) => waits(asFirstOfThree(restoredAt(since), peer(2, confirmed('a'))));
    expect([check('2026-02-01T00:00:00Z'), check('2025-12-01T00:00:00Z')]).toEqual([false, true]);
  });

  it('data without an identity conflicts only with a history that began empty after the member last joined a quorum', () => {
    const check = (origin: History['origin'], offsetMs: number) =>
      waits(
        asFirstOfThree({}, peer(2, { ...confirmed('b'), history: named('b', origin) }, 'leader')),
        Date.parse(SINCE) + offsetMs,
      );
    expect([check('empty', -1), check('empty', 1), check('existing', -1)]).toEqual([true, false, false]);
  });
});

it('a member that starts empty proposes an identity only if its empty database can become the data of the ensemble', () => {
  const start = (isBootstrapping: boolean, ...peers: Peer[]) =>
    recordEmptyStart(asFirstOfThree(confirmed('lost'), ...peers), { isBootstrapping, instance: 'i' }, () =>
      named('new'),
    ).history?.id;
  expect(start(true)).toBe('new');
  expect(start(true, peer(2, { ...proposed('b'), volume: 'empty' }))).toBe('b');
  expect(start(true, { ...peer(2, confirmed('a')), isElecting: true })).toBeUndefined();
  expect(start(false)).toBeUndefined();
});

it('a proposal is dropped if a member with older data wins the election, although another follower still reports it', () => {
  const input = asFirstOfThree(
    proposed('b'),
    peer(2, NONE, 'leader'),
    peer(3, { ...proposed('b'), volume: 'empty' }, 'follower'),
  );
  expect(agreeOnHistory(input, false, () => named('new'))).toEqual(NONE);
});

it.each([
  ['a bootstrap', 3],
  ['a bootstrap', 5],
  ['an upgrade', 3],
  ['an upgrade', 5],
])('after %s of %i members, crashes never make a member wait, and all members agree', (scenario, size) => {
  const random = createSeededRandom(size);
  const voters = Array.from({ length: size }, (_, index) => index + 1);

  const create: HistoryFactory = (origin) => named(String(random()), origin);
  for (let run = 0; run < 300; run += 1) {
    const isFounder = (id: number) => scenario === 'a bootstrap' && id <= (size + 1) / 2;
    const records = new Map<number, HistoryRecord>(
      voters.map((id) => [id, isFounder(id) ? proposed('first') : NONE]),
    );
    const runQuorum = (ids: number[], stepChance: number) => {
      const leader = ids[Math.floor(random() * ids.length)];
      for (const myid of [...ids, ...ids, ...ids].filter(() => random() < stepChance)) {
        const visibleIds = ids.filter((id) => id !== myid && random() < stepChance + 0.5);
        const peers = visibleIds.map((id) =>
          peer(id, records.get(id) ?? {}, id === leader ? 'leader' : 'follower'),
        );
        const input = { myid, voters, own: records.get(myid) ?? {}, peers };
        expect(findHistoryConflict(input, undefined)).toBeUndefined();
        records.set(myid, agreeOnHistory(input, myid === leader, create));
      }
    };
    for (let epoch = 0; epoch < 8; epoch += 1) {
      const running = voters.filter(() => random() < 0.8);
      if (running.length > size / 2) runQuorum(running, 0.2);
    }
    for (let round = 0; round < 3; round += 1) runQuorum(voters, 1);
    expect(
      new Set([...records.values()].map((it) => `${it.history?.id} ${it.isHistoryConfirmed}`)).size,
    ).toBe(1);
    expect(records.get(1)?.isHistoryConfirmed).toBe(true);
  }
});

it('a timeout delays the startup only while the member has not heard a majority', () => {
  const slow = (id: number, extra = {}) => ({ member: { id }, isTimedOut: true, ...extra }) as Peer;
  const count = (...peers: Peer[]) => listTimedOutVoters(1, [1, 2, 3], peers).length;
  expect([
    count(slow(2), slow(3)),
    count(slow(2), peer(3, {})),
    count(slow(2, { isHealthPortBlocked: true })),
  ]).toEqual([2, 0, 0]);
});
