import { describe, expect, it } from 'vitest';
import type { Peer } from '../../../../src/quorum/peer.ts';
import {
  awaitsPromotion,
  describeReconfigRejection,
  planFollowing,
  planNextRemoval,
  planPromotion,
} from '../../../../src/quorum/reconfig/next-change.ts';
import { createPeer } from '../peer.ts';
import { createConfiguration } from './model.ts';

const three = createConfiguration([1, 2, 3], 10n);
const serverLine = (id: number) => `server.${id}=zk-${id}:2888:3888:participant`;

describe('the reconfig that adds a joining member', () => {
  const self = { id: 4, host: 'zk-4', serverPort: 2888, electionPort: 3888, role: 'participant' } as const;

  it('the reconfig adds the member to the current configuration as a voter, and is skipped if the member is already a voter', () => {
    const change = { members: [1, 2, 3, 4].map(serverLine), expectedVersion: 10n };
    expect(planPromotion(three, self)).toEqual(change);
    expect(planPromotion(three, { ...self, id: 2 })).toBeUndefined();
  });

  it.each([
    ['a new voter that still observes', self, 'observer', true],
    ['a new voter whose server is reconnecting', self, undefined, true],
    ['a new voter that already follows', self, 'follower', false],
    ['a new observer', { ...self, role: 'observer' }, 'observer', false],
    ['a member that is already in the configuration', { ...self, id: 2 }, 'observer', false],
  ] as const)(
    'only a new voter must become a non-voting follower first (%s)',
    (_name, member, mode, expected) => {
      expect(planFollowing(three, member, mode) !== undefined).toBe(expected);
    },
  );

  it('an observer is removed before it is added as a voter', () => {
    const committed = { ...three, members: [...three.members, { ...self, role: 'observer' } as const] };
    expect(planFollowing(committed, self, 'observer')?.members).toEqual([1, 2, 3].map(serverLine));
    expect(awaitsPromotion(committed, { myid: 4, targetRole: 'participant' })).toBe(true);
    expect(awaitsPromotion(committed, { myid: 4, targetRole: 'observer' })).toBe(false);
    expect(awaitsPromotion(committed, { myid: 3, targetRole: 'participant' })).toBe(false);
  });

  it('the reconfig promotes an observer that is now configured as a voter, but never demotes a voter to an observer', () => {
    const [voter, observer] = [{ ...self, id: 1 }, { ...self, id: 1, role: 'observer' } as const];
    const members = three.members.map((each) => (each.id === 1 ? observer : each));
    expect(planPromotion({ ...three, members }, voter)).toBeDefined();
    expect(planPromotion({ ...three, members }, observer)).toBeUndefined();
    expect(planPromotion(three, observer)).toBeUndefined();
  });
});

it.each<[string, number[], number[], object]>([
  [
    'removes the highest id first',
    [1, 2, 3, 4, 5],
    [1, 2, 3],
    { change: { members: [1, 2, 3, 4].map(serverLine) } },
  ],
  ['waits while too few of the remaining voters are synced', [1, 2, 3, 4, 5], [1, 2], { kind: 'wait' }],
  ['is done when no member is left to remove', [1, 2, 3], [1, 2, 3], { kind: 'done' }],
  ['never removes the last voter', [4], [4], { kind: 'wait' }],
])(
  'a scale-down removes one member at a time, and only while the remaining voters keep a quorum (case: it %s)',
  (_, voters, synced, next) => {
    const peers = synced.map((id) => createPeer(id, { voters }, { mode: 'follower' }));
    expect(planNextRemoval(createConfiguration(voters, 10n), peers, (id) => id <= 3)).toMatchObject(next);
  },
);

it('a scale-down postpones removing a member while one of the voters needed for the new quorum is shutting down', () => {
  const peers = [1, 2, 3].map((id) =>
    createPeer(id, { voters: [1, 2, 3] }, { mode: 'follower', isStopping: id === 2 }),
  );
  const expected = { kind: 'wait', reason: expect.stringContaining('zk-1 is stopping') };
  expect(planNextRemoval(three, peers, (id) => id <= 2)).toMatchObject(expected);
});

it('a rejected reconfig is retried only if the error is temporary', () => {
  const retryable = [-14, -103, -102, -4].map((code) => describeReconfigRejection(code)?.isRetryable);
  expect(retryable).toEqual([true, true, false, undefined]);
});

describe('a scale-down of members whose data differs', () => {
  const mark = { zxid: '0x90', basis: 'digest', detail: 'another digest' } as const;

  it.each([
    ['the only remaining voter', 3, 1, [1], 'wait'],
    ['the only remaining voter of five, before the first removal', 5, 1, [1], 'wait'],
    ['one of two remaining voters', 3, 2, [2], 'wait'],
    ['two of three remaining voters', 5, 3, [1, 2], 'wait'],
    ['one of three remaining voters', 5, 3, [1], 'change'],
    ['a member that leaves first', 3, 1, [3], 'change'],
    ['a member that leaves second', 3, 1, [2], 'change'],
  ])('with a mark on %s', (_, size, replicas, marked, kind) => {
    const voters = Array.from({ length: size }, (_, index) => index + 1);
    const peers = voters.map((id) =>
      createPeer(
        id,
        { voters },
        { mode: 'follower', report: { entrypoint: {}, dataMark: marked.includes(id) ? mark : undefined } },
      ),
    );
    const reason = expect.stringMatching(/zk-\d has data that is marked as wrong/);
    expect(planNextRemoval(createConfiguration(voters, 10n), peers, (id) => id <= replicas)).toMatchObject(
      kind === 'wait' ? { kind, reason } : { kind },
    );
  });

  it.each<[string, Partial<Peer>, string]>([
    ['has not answered in time', { isTimedOut: true }, 'wait'],
    ['is behind a firewall', { isTimedOut: true, isHealthPortBlocked: true }, 'change'],
    ['is not zk-entrypoint', {}, 'change'],
  ])('if the supervisor of the only remaining voter %s', (_, fields, kind) => {
    const peers = [
      createPeer(1, undefined, { mode: 'follower', ...fields }),
      ...[2, 3].map((id) => createPeer(id, { voters: [1, 2, 3] }, { mode: 'follower' })),
    ];
    expect(planNextRemoval(three, peers, (id) => id === 1).kind).toBe(kind);
  });

  it.each([
    ['empty', 'wait'],
    ['restore', 'change'],
  ] as const)(
    'with the only copy of an earlier history, if that of the others began as %s',
    (origin, kind) => {
      const earlier = { id: 'a'.repeat(16), origin: 'empty', since: '2026-01-01T00:00:00.000Z' } as const;
      const history = { id: 'b'.repeat(16), origin, since: '2026-02-01T00:00:00.000Z' };
      const peers = [
        ...[1, 2].map((id) =>
          createPeer(id, { volume: 'data', voters: [1, 2, 3], history }, { mode: 'follower' }),
        ),
        createPeer(3, { volume: 'data', history: earlier, waiting: true }),
      ];
      expect(planNextRemoval(three, peers, (id) => id <= 2).kind).toBe(kind);
    },
  );
});
