import { expect, it } from 'vitest';
import type { Peer } from '../../../../src/quorum/peer.ts';
import {
  decideMissingSnapshot,
  type MissingSnapshotInput,
} from '../../../../src/quorum/startup/missing-snapshot.ts';
import { createPeer } from '../peer.ts';

const LOGS = { isComplete: false, startsEmpty: true, epochEnds: [0x100000005n, 0x300000002n] };
const INPUT = { myid: 1, voters: [1, 2, 3], logs: LOGS, epoch: 3, maySync: true };
const SESSIONS_ONLY = { logs: { ...LOGS, startsEmpty: false } };

const down = (id: number) => createPeer(id);
const logged = (id: number, ...loggedEpochEnds: string[]) =>
  createPeer(id, { voters: [1, 2, 3], loggedEpochEnds });
const plain = (id: number, mode: string, leaderZxid?: string): Peer => ({
  ...createPeer(id),
  mode,
  leaderZxid,
});
const quorum = [plain(2, 'leader', '0x300000009'), plain(3, 'follower')];

it.each<[string, string, Peer[], Partial<MissingSnapshotInput>?]>([
  ['the logs are provably complete', 'replay', [down(2), down(3)], { logs: { ...LOGS, isComplete: true } }],
  ['another voter has the same logs', 'replay', [logged(2, '100000005', '300000002'), down(3)]],
  ['that voter is ahead in the last epoch', 'replay', [logged(2, '100000005', '300000009'), down(3)]],
  ['that voter is behind', 'replay', [logged(2, '100000003'), down(3)]],
  ['that voter has more of an earlier epoch', 'wait', [logged(2, '100000006', '300000002'), down(3)]],
  ['that voter has an epoch that this member lacks', 'wait', [logged(2, '100000005', '200000001'), down(3)]],
  ['only an observer agrees', 'wait', [down(2), down(3), logged(4, '100000005')]],
  ['two of five voters agree', 'wait', [logged(2, '100000005')], { voters: [1, 2, 3, 4, 5] }],
  ['this member is the only voter', 'wait', [down(2)], { voters: [1] }],
  ['the other voter has a snapshot', 'wait', [createPeer(2, { volume: 'data' }), down(3)]],
  [
    'all voters have logged only sessions',
    'wait',
    [logged(2, '100000005'), logged(3, '100000005')],
    SESSIONS_ONLY,
  ],
  [
    'one voter agrees, but another has committed more',
    'wait',
    [logged(2, '100000005'), logged(3, '100000006', '300000002')],
  ],
  [
    'one voter agrees, and another stopped with an uncommitted write',
    'replay',
    [logged(2, '100000005'), logged(3, '100000006')],
  ],
  ['plain servers form a quorum', 'sync', quorum],
  ['their leader has an older epoch', 'wait', [plain(2, 'leader', '0x200000009'), plain(3, 'follower')]],
  ['they have no leader', 'wait', [plain(2, 'follower'), plain(3, 'follower')]],
  ['one of them is standalone', 'wait', [plain(2, 'leader', '0x300000009'), plain(3, 'standalone')]],
  ['a member without data would vote', 'wait', quorum, { maySync: false }],
])('the decision for a volume without a snapshot if %s: %s', (_, expected, peers, changes = {}) => {
  expect(decideMissingSnapshot({ ...INPUT, peers, ...changes }).kind).toBe(expected);
});
