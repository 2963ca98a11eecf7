import { describe, expect, it } from 'vitest';
import type { MemberStatus } from '../../../../src/quorum/member-status.ts';
import type { Peer } from '../../../../src/quorum/peer.ts';
import { type BootstrapInput, decideBootstrap } from '../../../../src/quorum/startup/bootstrap.ts';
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
      mayStart: true,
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

describe('a new ensemble whose members can be queried only until they start ZooKeeper', () => {
  const EMPTY = { voters: THREE };
  const decide = (myid: number, peers: readonly Peer[], changes: Partial<BootstrapInput> = {}) =>
    decideBootstrap({
      myid,
      voters: THREE,
      peers,
      lastServedVoters: [],
      hasNoVote: true,
      isStatusOnClientPort: true,
      ...changes,
    });

  it.each([
    ['waits', createPeer(2, { ...EMPTY, waiting: true }), false],
    ['checks a consent', createPeer(2, { ...EMPTY, emptyVote: 'pending' }), false],
    ['has decided to vote', createPeer(2, { ...EMPTY, emptyVote: 'yes' }), true],
    ['runs ZooKeeper', createPeer(2, EMPTY, { isElecting: true }), true],
  ])(
    'a member starts only after the other voter of the first quorum has decided (case: it %s)',
    (_state, peer, mayStart) => {
      expect(decide(1, [peer, createPeer(3, EMPTY)])).toEqual({ kind: 'create', mayStart });
      expect(decide(3, [createPeer(1, { ...EMPTY, emptyVote: 'yes' }), peer]).kind).toBe(
        mayStart ? 'join' : 'wait',
      );
    },
  );

  it('a member with data must have started too, because a changed server list makes it query all voters', () => {
    const status = { ...EMPTY, volume: 'data', known: [1] } as const;
    expect(decide(2, [createPeer(1, status), createPeer(3, EMPTY)])).toMatchObject({ mayStart: false });
    expect(decide(2, [createPeer(1, status, { isElecting: true }), createPeer(3, EMPTY)])).toMatchObject({
      mayStart: true,
    });
  });

  const electing = createPeer(2, undefined, { isElecting: true });
  it.each<[string, Peer, Partial<BootstrapInput>, string]>([
    ['resumes it while a peer is electing', electing, {}, 'create'],
    ['resumes it while a peer is read-only', createPeer(2, undefined, { mode: 'read-only' }), {}, 'create'],
    ['waits for a peer that is down', createPeer(2), {}, 'wait'],
    ['waits for a peer that runs alone', createPeer(2, undefined, { mode: 'standalone' }), {}, 'wait'],
    ['waits if a peer has served', createPeer(2, { ...EMPTY, volume: 'data', known: THREE }), {}, 'wait'],
    ['waits if it has served since', electing, { lastServedVoters: THREE }, 'wait'],
    ['waits during a restore', electing, { isRestoring: true }, 'wait'],
    ['waits if that record is gone', electing, { isBootstrapRecorded: false }, 'wait'],
  ])('a member that has recorded its decision %s', (_case, peer, changes, kind) => {
    expect(decide(1, [peer, createPeer(3, EMPTY)], { isBootstrapRecorded: true, ...changes }).kind).toBe(
      kind,
    );
  });
});
