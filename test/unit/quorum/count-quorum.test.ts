import { expect, it } from 'vitest';
import { countQuorum, countQuorumWithout, formatQuorum } from '../../../src/quorum/count-quorum.ts';
import { type Peer, verifyPeerIdentity } from '../../../src/quorum/peer.ts';
import { createPeer } from './peer.ts';

const THREE = [1, 2, 3];
const follower = (id: number, voters = THREE, overrides: Partial<Peer> = {}) =>
  createPeer(id, { voters, ensemble: 'zk', domain: null }, { mode: 'follower', ...overrides });
const self = { instance: 'ours', ensembleName: { name: 'zk', domain: null } };

it.each<[string, Peer]>([
  ['is stopping', follower(3, THREE, { isStopping: true })],
  ['is on hold', follower(3, THREE, { isOnHold: true })],
  ['runs as an observer', follower(3, THREE, { mode: 'observer' })],
  ['runs in standalone mode', follower(3, THREE, { mode: 'standalone' })],
  ['runs in read-only mode', follower(3, THREE, { mode: 'read-only' })],
  ['is waiting for a leader election', follower(3, THREE, { mode: undefined, isElecting: true })],
  ['has not joined as a voter yet', follower(3, [1, 2])],
  [
    'was removed from the ensemble',
    createPeer(3, { voters: [1, 2], isRemoved: true, ensemble: null }, { mode: 'follower' }),
  ],
  ['answers as member 2', createPeer(3, { id: 2, voters: THREE }, { mode: 'follower' })],
  [
    'belongs to the ensemble other',
    createPeer(3, { voters: THREE, ensemble: 'other', domain: null }, { mode: 'leader' }),
  ],
  ['is unreachable', createPeer(3)],
])(
  'a voter is not counted toward the quorum unless it is currently serving as a voter of this ensemble (case: the voter %s)',
  (reason, third) => {
    const peers = [follower(2), third].map((response) => verifyPeerIdentity(response, self));
    const quorum = countQuorumWithout(1, THREE, peers);
    expect(quorum).toMatchObject({ available: [2], margin: -1 });
    expect(formatQuorum(quorum)).toBe(`1 of 3 voters available, 2 needed; zk-2 ${reason}`);
  },
);

it('a server that runs without zk-entrypoint is counted toward the quorum if it reports that it is the leader', () => {
  expect(
    countQuorumWithout(1, THREE, [follower(2), createPeer(3, undefined, { mode: 'leader' })]).margin,
  ).toBe(0);
});

it('the quorum count ignores duplicate responses and members that are not in the server list', () => {
  const peers = [follower(2), follower(2), follower(4, [1, 2, 3, 4])];
  expect(countQuorum(THREE, peers)).toMatchObject({ available: [2], margin: -1 });
});

it('the member that is about to stop is not counted toward the quorum', () => {
  expect(countQuorumWithout(1, THREE, [follower(1), follower(2)]).available).toEqual([2]);
});

it('if a rolling update has already added a voter on the peers, the quorum size is calculated from their larger server list', () => {
  const four = [1, 2, 3, 4];
  const quorum = countQuorumWithout(1, THREE, [follower(2, four), follower(3, four)]);
  expect(formatQuorum(quorum)).toBe('2 of 4 voters available, 3 needed; member 4 could not be queried');
});
