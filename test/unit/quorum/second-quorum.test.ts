import { expect, it } from 'vitest';
import type { Peer } from '../../../src/quorum/peer.ts';
import { findRival, isReusedHost, listUnidentifiedLeaders } from '../../../src/quorum/second-quorum.ts';

const createRecord = (id: string, since: string) => ({
  history: { id, origin: 'empty' as const, since },
  isHistoryConfirmed: true,
});
const OWN = createRecord('a', '2026-01-02T00:00:00.000Z');
const NEWER = { ...createRecord('b', '2026-01-03T00:00:00.000Z'), voters: [1] };
const OLDER = { ...createRecord('c', '2026-01-01T00:00:00.000Z'), voters: [1] };

const peer = (id: number, status: object, mode?: string) =>
  ({
    member: { id },
    mode: mode === 'electing' ? undefined : mode,
    isElecting: mode === 'electing',
    status: {
      id,
      volume: 'data',
      waiting: mode === undefined,
      voters: [1, 2, 3],
      known: [],
      hasServed: false,
      ...status,
    },
  }) as unknown as Peer;
const down = (id: number) => ({ member: { id } }) as Peer;
const leader = peer(1, NEWER, 'leader');
const ally = peer(3, OWN);
const INPUT = { myid: 2, host: 'zk-2', voters: [1, 2, 3], epoch: 1, timeline: undefined, own: OWN };

it.each<[string, boolean, Peer[], number?]>([
  ['a single voter leads another history', true, [leader, ally]],
  ['a standalone server has an older one', true, [peer(1, OLDER, 'standalone'), ally]],
  ['the leader is no voter here', true, [down(1), ally, peer(4, NEWER, 'leader')]],
  ['another leftover has started, but never served', true, [leader, peer(3, OWN, 'electing')]],
  ['an observer with its data has served', true, [leader, peer(4, { ...OWN, hasServed: true }, 'electing')]],
  ['the single voter is about to lead', true, [peer(1, OLDER, 'electing'), ally]],
  ['both sides start, and the other is newer', true, [peer(1, NEWER), ally]],
  [
    'a newer single server starts with the list of three',
    true,
    [peer(1, { ...NEWER, voters: [1, 2, 3], known: [1] }), ally],
  ],
  ['an older one does', false, [peer(1, { ...OLDER, voters: [1, 2, 3], known: [1] }), ally]],
  ['the leader that it has seen is down', true, [down(1), ally], 1],
  ['that leader now follows', true, [peer(1, { ...NEWER, voters: [1, 4, 5] }, 'follower'), ally], 1],
  ['both sides start, and the other is older', false, [peer(1, OLDER), ally]],
  ['the newer side waits for this one', false, [peer(1, { ...NEWER, rivalId: 3 }), ally]],
  ['the leader that it has seen has been emptied', false, [peer(1, { volume: 'empty' }), ally], 1],
  ['that leader is no longer configured', false, [ally], 1],
  ['its own quorum runs', false, [leader, peer(3, OWN, 'follower')], 1],
  ['its own quorum waits for its restart', false, [leader, peer(3, { ...OWN, hasServed: true }, 'electing')]],
  ['a peer is merely down', false, [down(1), ally]],
  ['its own history was scaled down to one voter', false, [peer(1, { ...OWN, voters: [1] }, 'leader'), ally]],
  ['a reused host follows elsewhere', false, [peer(1, { ...NEWER, voters: [1, 2, 3] }, 'follower'), ally]],
  ['a minority with other data waits', false, [peer(1, { ...NEWER, voters: [1, 2, 3] }), ally]],
])('whether a member could form a second quorum if %s: %s', (_, expected, peers, rivalId = undefined) => {
  expect(findRival({ ...INPUT, peers }, rivalId) !== undefined).toBe(expected);
});

const slow = (extra: object) => ({ ...down(1), isTimedOut: true, ...extra }) as Peer;
const slowLeader = slow({ mode: 'leader' });
const newLeader = peer(1, { volume: 'empty' }, 'leader');

it.each<[string, boolean, Peer[], object?]>([
  ['a leader still reports an empty volume', true, [newLeader, ally]],
  ['a standalone server does', true, [peer(1, { volume: 'empty' }, 'standalone'), ally]],
  [
    'a leader has yet to confirm a new history',
    true,
    [peer(1, { ...NEWER, isHistoryConfirmed: false }, 'leader')],
  ],
  ['the supervisor of a leader times out', true, [slowLeader, ally]],
  ['that leader has a follower with this data', false, [slowLeader, peer(3, OWN, 'follower')]],
  ['the health port of a leader is blocked', false, [slow({ mode: 'leader', isHealthPortBlocked: true })]],
  ['a leader has no supervisor', false, [slow({ mode: 'leader', isTimedOut: false }), ally]],
  ['a whole node is silent', false, [slow({}), ally]],
  [
    'a leader has yet to confirm this history',
    false,
    [peer(1, { ...OWN, isHistoryConfirmed: false }, 'leader')],
  ],
  ['a leader has data without a history', false, [peer(1, {}, 'leader'), ally]],
  ['an empty peer waits', false, [peer(1, { volume: 'empty' }), ally]],
  ['this member has no history to compare', false, [newLeader], {}],
])('whether a member waits to learn more if %s: %s', (_, expected, peers, own = OWN) => {
  expect(listUnidentifiedLeaders({ ...INPUT, own, peers }, []).length > 0).toBe(expected);
});

it('keeps waiting for such a leader if its server times out too, but not once it is down', () => {
  const count = (first: Peer) =>
    listUnidentifiedLeaders({ ...INPUT, peers: [first, ally] }, [slowLeader]).length;
  expect([count(slow({})), count(down(1))]).toEqual([1, 0]);
});

it.each([
  ['its other voters are all unknown', true, ['1=x:2888:3888', '2=y:2888:3888', '3=zk-2.zk:2888:3888']],
  [
    'it knows only an observer here',
    true,
    ['1=x:2888:3888', '3=zk-2.zk:2888:3888', '4=zk-0.zk:2888:3888:observer'],
  ],
  ['it has a voter in common', false, ['1=zk-0.zk:2888:3888', '3=zk-2.zk:2888:3888', '4=x:2888:3888']],
  ['it spells that voter differently', false, ['1=ZK-0.zk.default.svc:2888:3888', '3=zk-2.zk:2888:3888']],
  ['it is a single server', false, ['3=zk-2.zk:2888:3888']],
])('whether a host counts as reused if %s: %s', (_, expected, servers) => {
  expect(isReusedHost({ id: 3, servers } as never, ['zk-0.zk', 'zk-1.zk', 'zk-2.zk'])).toBe(expected);
});
