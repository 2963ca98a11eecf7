import { expect, it } from 'vitest';
import { isRestoreOvertaken, isSource, mayLoseWrites } from '../../../src/backup/join-risk.ts';

it.each([
  ['one of two voters joins the other', [1, 2], [2], false],
  ['one of five voters joins three others', [1, 2, 3, 4, 5], [2, 3, 4], false],
  ['one of five voters joins two others', [1, 2, 3, 4, 5], [2, 3], true],
  ['one of three voters joins another and an observer', [1, 2, 3], [2, 101], true],
  ['an observer joins one of three voters', [2, 3, 4], [2], false],
])('if no member serves and %s', (_, voters, peerIds, isRisky) => {
  const local = { id: 1, voters, data: { restored: 0, isDifferent: false, epoch: 1 } };
  const peers = peerIds.map((id) => ({ entrypoint: {}, member: { id, volume: 'data' } }));
  expect(mayLoseWrites(local, peers as never)).toBe(isRisky);
});

const onHold = (myid: number, restored: number, unservedSince?: string) => ({
  entrypoint: {
    myid,
    waiting: { kind: 'held', hasData: true, data: { restored, isDifferent: true, unservedSince } },
  },
});
const serving = (myid: number, mode: string) => ({ entrypoint: { myid }, zookeeper: { mode } });
const restoredMember = (unservedSince?: string) => ({
  id: 1,
  voters: [1, 2, 3],
  data: { restored: 2_000, epoch: 2_000, isDifferent: true, unservedSince },
});

it.each([
  ['a voter on hold', onHold(2, 1_000), true],
  ['an observer on hold', onHold(101, 1_000), false],
  ['a former observer that has restored an archive', onHold(101, 3_000, '2027-01-01T00:00:00Z'), true],
  ['an observer that serves, and so has a leader', serving(101, 'observer'), true],
])('whether a member can get its data from %s', (_, peer, expected) => {
  expect(isSource(peer as never, restoredMember())).toBe(expected);
});

it.each([
  ['a peer serves', serving(2, 'leader'), true],
  ['a peer has the same restore', onHold(2, 2_000), false],
  ['a peer has a later restore', onHold(2, 3_000), true],
  ['a peer has an earlier restore', onHold(2, 1_000), false],
  ['a peer was never restored', onHold(2, 0), false],
])('whether a restored member may give up its data if %s', (_, peer, expected) => {
  expect(isRestoreOvertaken(restoredMember('2027-01-01T00:00:00Z'), [peer as never])).toBe(expected);
  expect(isRestoreOvertaken(restoredMember(), [peer as never])).toBe(false);
});
