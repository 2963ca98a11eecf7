import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { HistoryRecord } from '../../../src/quorum/history.ts';
import {
  decideOnRunningServer,
  findConflict,
  isConflictUnsettled,
  type JoinInput,
  mustWaitToStart,
} from '../../../src/quorum/join.ts';
import type { Peer } from '../../../src/quorum/peer.ts';
import type { History } from '../../../src/storage/history.ts';
import { addEpochs, type EpochRecord, isAbandonedBy, type Timeline } from '../../../src/storage/timeline.ts';

const SINCE = '2026-01-01T00:00:00.000Z';
const named = (id: string, origin: History['origin'] = 'empty'): History => ({ id, origin, since: SINCE });
const confirmed = (id: string): HistoryRecord => ({ history: named(id), isHistoryConfirmed: true });
const proposed = (id: string): HistoryRecord => ({ history: named(id), isHistoryConfirmed: false });
const restoredIn = (epoch: number, since = '2026-02-01T00:00:00.000Z') => ({
  history: { id: `00000000${epoch.toString(16).padStart(8, '0')}`, origin: 'restore' as const, since },
  isHistoryConfirmed: true,
  restored: epoch,
});
const NONE = { isHistoryConfirmed: false };
const OTHER_LIST = { servers: ['1=d:2888:3888', '2=e:2888:3888', '3=zk-3:2888:3888'] };

const peer = (id: number, status: object, mode?: string, zxid?: string) =>
  ({
    member: { id, host: `zk-${id}` },
    mode,
    report: { entrypoint: {}, zookeeper: { zxid } },
    status: { id, volume: 'data', waiting: false, servers: ['1=zk-1:2888:3888'], ...status },
  }) as unknown as Peer;
const waiting = (id: number, status: object) => peer(id, { ...status, waiting: true });
const serving = (status: object, zxid?: string) => [
  peer(2, status, 'leader', zxid),
  peer(3, status, 'follower', zxid),
];
const join = (own: HistoryRecord, peers: Peer[], extra: Partial<JoinInput> = {}): JoinInput => ({
  myid: 1,
  host: 'zk-1',
  voters: [1, 2, 3],
  epoch: 2,
  timeline: undefined,
  own,
  peers,
  ...extra,
});

function waits(input: JoinInput): boolean {
  const conflict = findConflict(input);
  return conflict !== undefined && mustWaitToStart(input, conflict);
}

function decide(input: JoinInput, mode?: string): string {
  const conflict = findConflict(input);
  return conflict === undefined ? 'keep' : decideOnRunningServer(input, conflict, mode);
}

const [A, B] = [confirmed('a'), confirmed('b')];

describe('whether a member with data waits for another history', () => {
  it.each<[string, boolean, HistoryRecord, Peer[]]>([
    ['the others serve another history', true, A, serving(B)],
    ['they have not confirmed it yet', true, A, serving(proposed('b'))],
    [
      'they serve it, but still report empty volumes',
      true,
      A,
      serving({ ...proposed('b'), volume: 'empty' }),
    ],
    ['it could form a quorum with one of them', true, A, [waiting(2, B)]],
    ['a running survivor could win the election', true, B, [waiting(2, B), peer(3, A)]],
    ['the survivor waits', false, B, [waiting(2, B), waiting(3, A)]],
    ['its own history has a leader', false, B, [peer(2, B, 'leader'), peer(3, A)]],
    [
      'one peer has an unused proposal',
      false,
      A,
      [peer(2, proposed('b'), 'leader'), peer(3, NONE, 'follower')],
    ],
    ['its own identity is provisional', false, proposed('a'), [peer(2, B, 'leader')]],
    ['the peers report no history', false, A, serving({})],
    ['only an observer differs', false, A, [peer(101, B)]],
    [
      'a reused host leads another ensemble',
      false,
      A,
      [peer(2, A), peer(3, { ...B, ...OTHER_LIST }, 'leader')],
    ],
    ['it follows there', false, A, [waiting(2, A), peer(3, { ...B, ...OTHER_LIST }, 'follower')]],
    ['it has no quorum there', false, A, [waiting(2, A), peer(3, { ...B, ...OTHER_LIST })]],
    ['a peer was left out of its restore', false, restoredIn(1_000), [peer(2, A)]],
    [
      'a peer began a history after its restore',
      true,
      restoredIn(1_000, '2025-12-01T00:00:00Z'),
      [peer(2, A)],
    ],
    ['the clocks misorder two restores', false, restoredIn(2_000, SINCE), [peer(2, restoredIn(1_000))]],
    [
      'all others wait with data from before its restore',
      true,
      restoredIn(1_000),
      [waiting(2, A), waiting(3, A)],
    ],
  ])('%s: %s', (_, expected, own, peers) => {
    expect(waits(join(own, peers))).toBe(expected);
  });

  it('data of a version without identities conflicts only with a history that began empty after its last quorum', () => {
    const check = (origin: History['origin'], offsetMs: number) =>
      waits(
        join({}, serving({ ...B, history: named('b', origin) }), {
          lastJoinedMs: Date.parse(SINCE) + offsetMs,
        }),
      );
    expect([check('empty', -1), check('empty', 1), check('existing', -1)]).toEqual([true, false, false]);
  });

  it('the volume of an earlier installation is called another history, although its epoch is higher', () => {
    expect(findConflict(join(A, serving(B, '0x100000005')))?.kind).toBe('history');
  });
});

describe('volumes that were rolled back', () => {
  const epoch = (number: number, id: string, parent: string): EpochRecord => ({ epoch: number, id, parent });
  const first = epoch(1, 'x', '0');
  const at = (committed: string, ...epochs: EpochRecord[]): Timeline => ({
    committed,
    epochs: [first, ...epochs],
  });

  it.each<[string, string | undefined, Timeline, Timeline]>([
    ['the leader is ahead', undefined, at('100000005'), at('200000009', epoch(2, 'y', '100000007'))],
    ['its record is behind', undefined, at('200000009', epoch(2, 'y', '100000007')), at('100000005')],
    [
      'an epoch had no writes',
      undefined,
      at('100000007', epoch(2, 'y', '100000007')),
      at('0', epoch(3, 'z', '100000007')),
    ],
    ['an epoch was not recorded', undefined, at('200000003'), at('300000001', epoch(3, 'z', '200000003'))],
    [
      'a server went on standalone',
      undefined,
      at('100000500', epoch(2, 'y', '100000007')),
      at('100000007', epoch(2, 'y', '100000007')),
    ],
    [
      'this member has just synced from it',
      undefined,
      at('100000500'),
      at('100000500', epoch(2, 'y', '100000007')),
    ],
    [
      'it uses an earlier epoch again',
      'peer-rolled-back',
      at('300000001', epoch(2, 'y', '100000007'), epoch(3, 'w', '100000007')),
      at('200000009', epoch(2, 'z', '100000007')),
    ],
    [
      'its epoch ends earlier',
      'peer-rolled-back',
      at('100000908'),
      at('1000005df', epoch(2, 'y', '1000005df')),
    ],
    [
      'it skips a whole epoch',
      'peer-rolled-back',
      at('200000003'),
      at('300000009', epoch(3, 'z', '100000007')),
    ],
    [
      'it uses the same epoch again',
      'peer-rolled-back',
      at('200000028', epoch(2, 'y', '100000007')),
      at('200000bb8', epoch(2, 'z', '100000007')),
    ],
    ['this member went on from a copy', 'rolled-back', at('0', epoch(2, 'y', '100000005')), at('100000009')],
  ])('%s: %s', (_, kind, timeline, other) => {
    const input = join(A, serving({ ...A, timeline: other }), { timeline });
    expect([findConflict(input)?.kind, waits(input)]).toEqual([kind, kind !== undefined]);
  });

  it('a conflict that was found outlasts any number of elections, but a member that was only down joins', () => {
    const found = { ...at('100000009'), hasConflict: true };
    let other = at('0', epoch(2, 'y', '100000005'));
    const check = (timeline: Timeline) => waits(join(A, serving({ ...A, timeline: other }), { timeline }));
    for (let number = 3; number < 100; number += 1) {
      other = addEpochs(other, [epoch(number, `id${number}`, `${(number - 1).toString(16)}00000001`)]);
      expect(check(found)).toBe(true);
    }
    expect(check(at('100000009'))).toBe(false);
    // The operator has put the right volumes back.
    other = at('0', epoch(2, 'z', '100000009'));
    expect(check(found)).toBe(false);
  });

  it('a remembered conflict keeps its direction', () => {
    const timeline = { ...at('0', epoch(2, 'y', '100000005')), hasConflict: true, isRolledBack: true };
    const other = { epochs: [epoch(90, 'z', '5900000001')] };
    expect(findConflict(join(A, serving({ ...A, timeline: other }), { timeline }))?.kind).toBe('rolled-back');
  });

  it.each([
    ['500000005', undefined],
    ['500000003', 'peer-rolled-back'],
    ['2800000001', 'peer-rolled-back'],
  ])('data without an epoch record that remembers a conflict meets an epoch after %s: %s', (parent, kind) => {
    const timeline = { committed: '500000005', epochs: [], hasConflict: true };
    const other = { epochs: [epoch(41, 'z', parent)] };
    expect(findConflict(join(A, serving({ ...A, timeline: other }), { timeline }))?.kind).toBe(kind);
  });

  it('a member that has found a conflict does not start until it hears a majority', () => {
    const check = (timeline: Timeline, peers: Peer[]) => isConflictUnsettled(join(A, peers, { timeline }));
    const found = { ...at('100000009'), hasConflict: true };
    expect([check(found, []), check(found, [waiting(2, A)]), check(at('0'), [])]).toEqual([
      true,
      false,
      false,
    ]);
  });

  it('the majority starts beside the newer member only while that member waits', () => {
    const timeline = at('200000001', epoch(2, 'y', '100000005'));
    const newer = { ...A, timeline: at('100000009') };
    const check = (third: Peer) => waits(join(A, [waiting(2, { ...A, timeline }), third], { timeline }));
    expect([check(waiting(3, newer)), check(peer(3, newer))]).toEqual([false, true]);
  });

  it('a quorum in an older epoch shows a rollback even without timelines, but a lone leader does not', () => {
    const peers = serving({}, '0x100000005');
    const inputs = [peers, peers.slice(0, 1), serving({}, '0x200000000')].map((it) => join({}, it));
    expect(inputs.map(waits)).toEqual([true, false, false]);
  });

  it('no two views of one history conflict, whatever they have missed', async () => {
    const epochs = fc.array(fc.record({ writes: fc.nat(3), hasSnapshot: fc.boolean() }), {
      minLength: 1,
      maxLength: 40,
    });
    const view = fc.record({
      position: fc.nat(),
      recorded: fc.iterator(fc.boolean(), { minLength: Infinity }),
    });
    await fc.assert(
      fc.property(epochs, view, view, (plan, firstView, secondView) => {
        let last = 0n;
        const states: { committed: bigint; records: EpochRecord[] }[] = [];
        const records: EpochRecord[] = [];
        for (const [index, { writes, hasSnapshot }] of plan.entries()) {
          const start = BigInt(index + 1) << 32n;
          records.push(epoch(index + 1, `id${index}`, last.toString(16)));
          for (let counter = 0; counter <= writes; counter += 1) {
            if (counter > 0 || hasSnapshot) last = start + BigInt(counter);
            states.push({ committed: last, records: [...records] });
          }
        }
        const [one, other] = [firstView, secondView].map(({ position, recorded }) => {
          const { committed, records: known } = states[position % states.length] as (typeof states)[number];
          return addEpochs(
            { committed: committed.toString(16), epochs: [] },
            known.filter(() => recorded.next().value),
          );
        });
        expect(isAbandonedBy(one, other)).toBe(false);
      }),
    );
  });
});

describe('what becomes of a running server', () => {
  it.each<[string, string, JoinInput, string?]>([
    ['the others serve another history', 'stop', join(A, serving(B))],
    ['they wait for it', 'stop', join(A, [waiting(2, B), waiting(3, B)])],
    ['it has joined them', 'stop', join(A, serving(B)), 'follower'],
    ['it leads', 'keep', join(A, [peer(2, B), peer(3, B)]), 'leader'],
    ['one peer leads another history', 'keep', join(A, [peer(2, A), peer(3, B, 'leader')])],
    [
      'that peer differs from its quorum',
      'keep',
      join(A, [peer(2, A, 'leader'), peer(3, B, 'leader')]),
      'follower',
    ],
    ['it observes a single voter', 'keep', join(A, [peer(2, B, 'leader')], { voters: [2] })],
    ['the others serve a later restore', 'resync', join(A, serving(restoredIn(1_000)))],
    [
      'that restore is still switching members',
      'keep',
      join(
        A,
        [2, 3].map((id) => waiting(id, restoredIn(1_000))),
      ),
    ],
    [
      'the others wait for its restore',
      'keep',
      join(restoredIn(1_000), [waiting(2, A), waiting(3, A)], { epoch: 1_000 }),
    ],
    ['one of them runs', 'stop', join(restoredIn(1_000), [waiting(2, A), peer(3, A)], { epoch: 1_000 })],
  ])('%s: %s', (_, expected, input, mode = undefined) => {
    expect(decide(input, mode)).toBe(expected);
  });
});
