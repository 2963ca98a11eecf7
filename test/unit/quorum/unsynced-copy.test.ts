import { expect, it } from 'vitest';
import type { JoinInput } from '../../../src/quorum/join.ts';
import { findServerThatMayLack } from '../../../src/quorum/unsynced-copy.ts';
import type { Timeline } from '../../../src/storage/timeline.ts';
import { createPeer } from './peer.ts';

const epochAfter = (epoch: number, parent: string) => ({ epoch, id: `0000000${epoch}`, parent });
const FIRST_EPOCH = epochAfter(1, '0');

/** This member has logged 0x100000009, and has seen 0x100000005 committed. */
it.each<
  [string, { epochs?: Timeline['epochs']; epoch?: number; mode?: string; own?: Partial<Timeline> }, boolean]
>([
  ['the leader has discarded it', { epochs: [epochAfter(2, '100000008')] }, true],
  ['the leader does not say where the epoch ended', { epochs: [epochAfter(3, '200000004')], epoch: 3 }, true],
  [
    'only a follower answers, which lacks it',
    { epochs: [epochAfter(2, '100000008')], mode: 'follower' },
    true,
  ],
  [
    'only a follower answers, which has it',
    { epochs: [epochAfter(2, '100000009')], mode: 'follower' },
    false,
  ],
  ['the leader cannot be asked', {}, true],
  ['the leader has kept it', { epochs: [epochAfter(2, '100000009')] }, false],
  ['the leader is still in that epoch', { epochs: [], epoch: 1 }, false],
  ['this member has seen it committed', { own: { committed: '100000009' } }, false],
  ['there is no quorum', { epochs: [epochAfter(2, '100000008')], mode: 'read-only' }, false],
  [
    'the leader lacks committed writes, of which this is the only copy',
    { epochs: [epochAfter(2, '100000002')] },
    false,
  ],
  ['this member remembers such a conflict', { own: { hasConflict: true } }, false],
])(
  'whether the last write of a stopped member is in doubt if %s',
  (_, { epochs, epoch = 2, mode = 'leader', own }, isInDoubt) => {
    const peer = createPeer(2, epochs && { volume: 'data', timeline: { epochs: [FIRST_EPOCH, ...epochs] } }, {
      mode,
      leaderZxid: `0x${epoch}00000020`,
    });
    const input: JoinInput = {
      myid: 1,
      host: 'zk-0',
      voters: [1, 2, 3],
      own: {},
      peers: [peer],
      epoch: 1,
      timeline: { epochs: [FIRST_EPOCH], committed: '100000005', ...own },
    };
    expect(findServerThatMayLack(0x1_0000_0009n, input)).toBe(isInDoubt ? peer : undefined);
  },
);
