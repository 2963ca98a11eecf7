import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Peer } from '../../../src/quorum/peer.ts';
import { decideHold, mayStop } from '../../../src/quorum/safe-stop.ts';
import { createPeer } from './peer.ts';

const STATES: Readonly<Record<string, Partial<Peer>>> = {
  serves: { mode: 'follower' },
  leads: { mode: 'leader' },
  observes: { mode: 'observer' },
  elects: { isElecting: true },
  down: {},
  /**
   * The peer was asked to shut down. It keeps its server running until the other members have a quorum
   * without it.
   */
  waits: { mode: 'follower', isStopping: true, report: { entrypoint: { pendingStop: 'shutdown' } } },
  /** The peer has finished waiting for the other members and is about to stop its server. */
  stops: { mode: 'follower', isStopping: true },
  holds: { mode: 'follower', isStopping: true, report: { entrypoint: { pendingStop: 'hold' } } },
  'elects-and-holds': { isElecting: true, isStopping: true, report: { entrypoint: { pendingStop: 'hold' } } },
};

interface LocalState {
  readonly leads?: boolean;
  readonly serves?: boolean;
  readonly voters?: readonly number[];
}

/**
 * Builds the input that member `myid` uses to decide whether it may stop. `others` gives the id and state of
 * each peer, as in `2 serves, 3 down`.
 */
function input(
  myid: number,
  others: string,
  { leads: isLeader = false, serves = true, voters = [1, 2, 3] }: LocalState = {},
) {
  const peers = others.split(', ').map((description) => {
    const [id, state = ''] = description.split(' ');
    return createPeer(Number(id), { voters }, STATES[state]);
  });
  return { myid, isLeader, isServing: serves, voters, peers };
}

const FIVE = [1, 2, 3, 4, 5];

describe('a member that was asked to shut down', () => {
  it.each<[string, number, string, LocalState?]>([
    ['the other voters have quorum without this member', 1, '2 serves, 3 leads'],
    ['it has the lower id of two stopping members', 1, '2 waits, 3 serves'],
    // In the cases below, the member stops at once because delaying the stop would not preserve a quorum.
    ['the ensemble has only two voters', 1, '2 serves', { voters: [1, 2] }],
    ['all other members are stopping too', 1, '2 waits, 3 stops'],
    ['all other members are down', 1, '2 down, 3 down'],
    ['it is an observer', 9, '1 serves'],
  ])(
    'the member stops ZooKeeper at once, unless a delay would help the other members keep their quorum (case: %s)',
    (_, myid, others, local) => {
      expect(mayStop(input(myid, others, local))).toBe(true);
    },
  );

  it.each<[string, number, string, LocalState?]>([
    ['another of the three voters is down', 1, '2 serves, 3 down'],
    ['a configured voter runs as an observer', 1, '2 leads, 3 observes'],
    ['it has the higher id of two stopping members', 2, '1 waits, 3 serves'],
    ['it is the leader and a follower is stopping too', 1, '2 waits, 3 serves', { leads: true }],
    ['a member with a higher id has already decided to stop', 1, '2 stops, 3 serves'],
    ['another member is being put on hold', 1, '2 holds, 3 serves'],
  ])(
    'the member keeps ZooKeeper running while the other members need it for a quorum (case: %s)',
    (_, myid, others, local) => {
      expect(mayStop(input(myid, others, local))).toBe(false);
    },
  );

  it('if several members shut down together, at least one stops without waiting, and the members that stay up keep their quorum', async () => {
    const anyStopping = fc.subarray(FIVE, { minLength: 1 });
    const property = fc.property(anyStopping, fc.constantFrom(...FIVE), (stopping, leader) => {
      const peers = FIVE.map((id) =>
        createPeer(
          id,
          { voters: FIVE },
          { ...(stopping.includes(id) && STATES['waits']), mode: id === leader ? 'leader' : 'follower' },
        ),
      );
      const proceeding = stopping.filter((myid) =>
        mayStop({ myid, isLeader: myid === leader, voters: FIVE, peers }),
      );
      return (
        proceeding.length > 0 && (stopping.length === FIVE.length || FIVE.length - proceeding.length >= 3)
      );
    });
    await fc.assert(property);
  });
});

describe('the "hold" command, which stops a server for maintenance', () => {
  const electing = { serves: false };

  it.each<[string, number, string, LocalState?]>([
    ['the other voters have quorum without this member', 1, '2 serves, 3 leads'],
    ['this member is the only voter', 1, '101 observes', { voters: [1] }],
    [
      'five voters keep quorum with two members on hold',
      2,
      '1 holds, 3 leads, 4 serves, 5 serves',
      { voters: FIVE },
    ],
    ['a running election does not need the vote of this member', 1, '2 elects, 3 elects', electing],
    ['there is no quorum even with this member', 1, '2 down, 3 down', electing],
  ])(
    'the command stops the server if the other members do not need it for a quorum (case: %s)',
    (_, myid, others, local) => {
      expect(decideHold(input(myid, others, local)).kind).toBe('hold');
    },
  );

  it.each<[string, number, string, LocalState?]>([
    ['another of the three voters has lost the leader', 1, '2 leads, 3 elects'],
    ['a member with a higher id is being put on hold too', 1, '2 holds, 3 leads'],
  ])(
    'the command waits before it decides if another voter is about to rejoin or stop (case: %s)',
    (_, myid, others, local) => {
      expect(decideHold(input(myid, others, local)).kind).toBe('wait');
    },
  );

  it.each<[string, number, string, LocalState?]>([
    ['another of the three voters is down', 1, '2 leads, 3 down'],
    ['another of the three voters is stopping', 1, '2 leads, 3 stops'],
    ['another of the three voters is waiting to shut down', 1, '2 leads, 3 waits'],
    ['no other member can be reached', 1, '2 down, 3 down'],
    ['the ensemble has only two voters', 1, '2 leads', { voters: [1, 2] }],
    ['a member with a lower id is being put on hold too', 2, '1 holds, 3 leads'],
    ['a running election needs the vote of this member', 1, '2 elects, 3 down', electing],
    [
      'all three members run it during an election and this one has the highest id',
      3,
      '1 elects-and-holds, 2 elects-and-holds',
      electing,
    ],
  ])(
    'the command refuses to stop the server if the other members need it for a quorum (case: %s)',
    (_, myid, others, local) => {
      expect(decideHold(input(myid, others, local)).kind).toBe('refuse');
    },
  );

  it('if the command runs on several members at once, it stops as many servers as possible without losing quorum', async () => {
    const schedules = fc.array(fc.constantFrom(...FIVE), { maxLength: 120, size: 'max' });
    const requests = fc.subarray(FIVE, { minLength: 1 });
    const property = fc.property(requests, fc.constantFrom(...FIVE), schedules, (ids, leader, schedule) => {
      const states = new Map(FIVE.map((id) => [id, 'serves']));
      /**
       * Simulates one run of the `hold` command, which stops a server for maintenance. The generator yields
       * after each step, so that the test can interleave several runs.
       */
      function* runHold(myid: number) {
        states.set(myid, 'holds');
        for (let kind = 'wait'; kind === 'wait';) {
          const peers: Peer[] = [];
          for (const id of FIVE.filter((each) => each !== myid)) {
            yield;
            const mode = id === leader ? 'leader' : 'follower';
            peers.push(createPeer(id, { voters: FIVE }, { ...STATES[states.get(id) ?? ''], mode }));
          }
          yield;
          ({ kind } = decideHold({ myid, isLeader: myid === leader, isServing: true, voters: FIVE, peers }));
          if (kind !== 'wait') states.set(myid, kind === 'hold' ? 'stops' : 'serves');
        }
      }
      const commands = new Map(ids.map((id) => [id, runHold(id)]));
      for (const id of [...schedule, ...Array.from({ length: 40 }, () => FIVE).flat()])
        commands.get(id)?.next();
      expect([...states.values()]).not.toContain('holds');
      expect([...states.values()].filter((state) => state === 'stops')).toHaveLength(Math.min(2, ids.length));
    });
    await fc.assert(property);
  });
});
