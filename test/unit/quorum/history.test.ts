import { expect, it } from 'vitest';
import {
  agreeOnHistory,
  type HistoryFactory,
  type HistoryInput,
  type HistoryRecord,
  recordEmptyStart,
} from '../../../src/quorum/history.ts';
import { findConflict } from '../../../src/quorum/join.ts';
import { listTimedOutVoters, type Peer } from '../../../src/quorum/peer.ts';
import type { History } from '../../../src/storage/history.ts';
import { createSeededRandom } from '../../torture/plan/random.ts';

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
        expect(findConflict({ ...input, host: '', epoch: 0, timeline: undefined })).toBeUndefined();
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
