import { expect, it } from 'vitest';
import { mayLoseWrites } from '../../../src/backup/join-risk.ts';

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
