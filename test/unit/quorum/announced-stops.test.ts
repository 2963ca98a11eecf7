import { expect, it } from 'vitest';
import { AnnouncedStops } from '../../../src/quorum/announced-stops.ts';
import type { Peer } from '../../../src/quorum/peer.ts';
import { markApprovedStops } from '../../../src/quorum/safe-stop.ts';

const stop = { id: 2, instance: 'before' };

it('an announcement ends when its own command withdraws it, or when it expires', () => {
  let nowMs = 0;
  const stops = new AnnouncedStops(() => nowMs);
  stops.set('killed hold', 'hold');
  for (const command of ['killed restart', 'refused restart']) stops.set(command, stop);
  stops.set('refused restart', undefined);
  expect([stops.isHoldPending, stops.approved]).toEqual([true, [stop]]);
  nowMs = 10_000;
  expect([stops.isHoldPending, stops.approved]).toEqual([false, [stop]]);
  nowMs = 30_000;
  expect(stops.approved).toBeUndefined();
});

it.each([
  ['the approved pod', 'before', 3, true],
  ['the pod that has replaced it', 'after', 3, false],
  ['the pod that the caller stops itself', 'before', 2, false],
])(
  'an approval by another member counts only for the pod that it names (%s)',
  (_, instance, ownId, isStopping) => {
    const peers = [
      { status: { id: 1, approvedStops: [stop] } },
      { status: { id: 2, instance } },
    ] as unknown as Peer[];
    expect(markApprovedStops(peers, ownId).map((peer) => peer.isStopping === true)).toEqual([
      false,
      isStopping,
    ]);
  },
);
