import { describe, expect, it } from 'vitest';
import type { MemberStatus } from '../../../../src/quorum/member-status.ts';
import {
  type BootstrapInput,
  decideBootstrap,
  hasVotesForQuorum,
} from '../../../../src/quorum/startup/bootstrap.ts';
import { createPeer } from '../peer.ts';

type ReportedStatus = Partial<MemberStatus> | undefined;
const emptyVolume = (voters: readonly number[]): ReportedStatus => ({ voters });
const withData = (known: readonly number[], voters = known): ReportedStatus => ({
  known,
  volume: 'data',
  voters,
});
const unreachable: ReportedStatus = undefined;

function buildInput(
  myid: number,
  voters: number[],
  statuses: Record<number, ReportedStatus>,
  overrides: Partial<BootstrapInput> = {},
): BootstrapInput {
  const peers = Object.entries(statuses).map(([id, status]) => createPeer(Number(id), status));
  return { myid, voters, lastServedVoters: [], peers, ...overrides };
}
const THREE = [1, 2, 3];
const FIVE = [1, 2, 3, 4, 5];
const OLD_MEMBER = withData(THREE, FIVE);

describe('a starting member without data', () => {
  it.each([
    ['the lowest id', 1],
    ['the second-lowest id', 2],
  ] as const)(
    'when all three members are new, the two with the lowest ids create the ensemble (case: the member has %s)',
    (_title, myid) => {
      const peers = Object.fromEntries(
        THREE.filter((id) => id !== myid).map((id) => [id, emptyVolume(THREE)]),
      );
      expect(decideBootstrap(buildInput(myid, THREE, peers)).kind).toBe('create');
    },
  );

  it.each([['the highest id', 3]] as const)(
    'when all three members are new, the member with %s waits for the other two to create the ensemble',
    (_title, myid) => {
      const peers = Object.fromEntries(
        THREE.filter((id) => id !== myid).map((id) => [id, emptyVolume(THREE)]),
      );
      expect(decideBootstrap(buildInput(myid, THREE, peers)).kind).toBe('wait');
    },
  );

  it.each([
    ['a voter is unreachable', buildInput(1, THREE, { 2: emptyVolume(THREE), 3: unreachable })],
    ['a voter was not queried', buildInput(1, THREE, { 2: emptyVolume(THREE) })],
    [
      'an empty peer has a different voter set',
      buildInput(1, THREE, { 2: emptyVolume(THREE), 3: emptyVolume(FIVE) }),
    ],
    [
      'it and another member have both lost their data',
      buildInput(2, THREE, { 1: withData(THREE), 3: emptyVolume(THREE) }),
    ],
    [
      'no volume has data but its own state file shows that it has served',
      buildInput(1, THREE, { 2: emptyVolume(THREE), 3: emptyVolume(THREE) }, { lastServedVoters: THREE }),
    ],
    [
      'no volume has data but the state file of a peer shows that it has served',
      buildInput(1, THREE, { 2: { ...emptyVolume(THREE), known: THREE }, 3: emptyVolume(THREE) }),
    ],
    [
      'it is the third member in a scale-up from one to three',
      buildInput(3, THREE, { 1: withData([1], THREE), 2: emptyVolume(THREE) }),
    ],
    [
      'it is a new member in a scale-up from three to five',
      buildInput(4, FIVE, {
        1: withData(THREE),
        2: withData(THREE),
        3: withData(THREE),
        5: emptyVolume(FIVE),
      }),
    ],
  ])(
    'the member waits if its vote could elect a leader that lacks existing data (case: %s)',
    (_title, input) => {
      expect(decideBootstrap(input).kind).toBe('wait');
    },
  );

  it('in a scale-up from one member to three, the second member may vote although it has no data', () => {
    expect(decideBootstrap(buildInput(2, THREE, { 1: withData([1]), 3: emptyVolume(THREE) }))).toEqual({
      kind: 'create',
    });
  });

  it('the member joins the ensemble without waiting if a quorum is already serving, or if the member is an observer', () => {
    const waiting = buildInput(2, THREE, { 1: withData(THREE), 3: unreachable }, { lastServedVoters: THREE });
    const peers = waiting.peers.map((each) => ({ ...each, mode: 'follower' }));
    expect(decideBootstrap({ ...waiting, peers }).kind).toBe('join');
    expect(decideBootstrap({ ...waiting, myid: 4 }).kind).toBe('join');
  });

  // In these cases, ZooKeeper does not count the vote of the server without data (`hasNoVote`). That server
  // cannot help to elect a leader, so it can safely start at the same time as the other members.
  it.each([
    [
      'joins at once as the last member of a new ensemble',
      buildInput(3, THREE, { 1: emptyVolume(THREE), 2: emptyVolume(THREE) }),
      'join',
    ],
    [
      'joins at once after a scale-up',
      buildInput(4, FIVE, { 1: OLD_MEMBER, 2: OLD_MEMBER, 3: OLD_MEMBER, 5: emptyVolume(FIVE) }),
      'join',
    ],
    [
      'bootstraps as one of the lowest ids of a new ensemble',
      buildInput(1, THREE, { 2: emptyVolume(THREE), 3: emptyVolume(THREE) }),
      'create',
    ],
    [
      'still waits after losing its data',
      buildInput(3, THREE, { 1: withData(THREE), 2: emptyVolume(THREE) }),
      'wait',
    ],
    [
      'still waits for an unreachable peer',
      buildInput(3, THREE, { 1: emptyVolume(THREE), 2: unreachable }),
      'wait',
    ],
  ])(
    'when ZooKeeper does not count the member’s vote, the member waits only if data may have been lost (case: the member %s)',
    (_title, input, kind) => {
      expect(decideBootstrap({ ...input, hasNoVote: true }).kind).toBe(kind);
    },
  );

  it('a member that has to wait reports which peers are unreachable and whether it has lost its data', () => {
    const input = buildInput(2, THREE, { 1: withData(THREE), 3: unreachable });
    const message = expect.stringContaining('zk-2 is unreachable');
    expect(decideBootstrap(input)).toEqual({ kind: 'wait', hasLostData: false, message: message });
    expect(decideBootstrap({ ...input, lastServedVoters: THREE })).toEqual({
      kind: 'wait',
      hasLostData: true,
      message: message,
    });
  });
});

describe('the votes for the first quorum', () => {
  it.each([
    ['waits', createPeer(2, { waiting: true }), false],
    ['has just started its checks', createPeer(2, { waiting: false }), false],
    ['checks a consent', createPeer(2, { waiting: true, emptyVote: 'pending' }), false],
    ['is down', createPeer(2), false],
    ['does not answer in time', createPeer(2, undefined, { isTimedOut: true }), false],
    ['runs ZooKeeper without a vote', createPeer(2, { emptyVote: 'no' }, { isElecting: true }), false],
    ['is an observer', createPeer(4, { volume: 'data' }, { isElecting: true }), false],
    ['has data, but has not finished its checks', createPeer(2, { volume: 'data' }), false],
    ['has decided to vote', createPeer(2, { emptyVote: 'yes' }), true],
    ['has a high id, but has consent to vote', createPeer(3, { emptyVote: 'yes' }), true],
    ['has data, and runs ZooKeeper', createPeer(3, { volume: 'data' }, { isElecting: true }), true],
    ['is electing, and reports no status', createPeer(2, undefined, { isElecting: true }), true],
    ['is read-only, and reports no status', createPeer(2, undefined, { mode: 'read-only' }), true],
  ])('a voting member of three and a peer that %s', (_state, peer, isEnough) => {
    expect(hasVotesForQuorum(THREE, [peer], true)).toBe(isEnough);
  });

  it('a member without a vote does not count itself', () => {
    const [first, second] = [createPeer(1, { emptyVote: 'yes' }), createPeer(2, { emptyVote: 'yes' })];
    expect(hasVotesForQuorum(THREE, [first], false)).toBe(false);
    expect(hasVotesForQuorum(THREE, [first, second], false)).toBe(true);
  });

  it('a serving quorum is enough, even if this member hears only part of it', () => {
    expect(hasVotesForQuorum(FIVE, [createPeer(2, undefined, { mode: 'leader' })], false)).toBe(true);
  });
});
