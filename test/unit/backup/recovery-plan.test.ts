import { expect, it } from 'vitest';
import { decideRecovery, explainOutdatedRecovery } from '../../../src/backup/recovery-plan.ts';
import type { MemberReport, SurvivingData } from '../../../src/backup/restore-protocol.ts';
import type { History } from '../../../src/storage/history.ts';

const EMPTY: SurvivingData = { isServing: false };
const upTo = (zxid: string, more: Partial<SurvivingData> = {}): SurvivingData => ({
  ...EMPTY,
  last: { zxid, time: 'T' },
  ...more,
});
const inHistory = (id: string, origin: History['origin'], year = id === 'a' ? 2025 : 2026) => ({
  history: { id, origin, since: `${year}-01-01` },
});

const mark = { zxid: '0x9', basis: 'digest', detail: 'another digest' } as const;

/** Describes the decision for members 1, 2 and so on. `undefined` is a member that is left out. */
function decide(voterCount: number, data: readonly (SurvivingData | undefined)[]): string {
  const members = data.map((_, index) => ({
    id: index + 1,
    host: `zk-${index}.zk`,
    role: index < voterCount ? 'participant' : 'observer',
  }));
  const reports = data.flatMap((surviving, index) =>
    surviving ? { id: index + 1, pod: `zk-${index}`, members, surviving } : [],
  );
  const decision = decideRecovery(reports as unknown as MemberReport[]);
  return decision.kind === 'refuse' ? `refused: ${decision.problem}` : decision.lines.join('\n');
}

it.each<[string, number, (SurvivingData | undefined)[], RegExp]>([
  ['one survivor', 3, [EMPTY, upTo('10'), EMPTY], /from zk-1.*May be lost/s],
  ['the zxid is compared as a number', 5, [upTo('9'), upTo('10'), EMPTY, EMPTY, EMPTY], /from zk-1/],
  ['an observer is ahead', 3, [upTo('9'), EMPTY, EMPTY, upTo('a')], /from zk-3.*May be lost/s],
  ['half of the voters survive', 4, [upTo('9'), upTo('9'), EMPTY, EMPTY], /No acknowledged write is lost/],
  ['a member is left out', 3, [upTo('9'), EMPTY, undefined], /zk-2 is left out and may have newer data/],
  [
    'a member is corrupt',
    3,
    [{ ...EMPTY, problem: 'a gap' }, upTo('9'), EMPTY],
    /zk-0 has unusable data: a gap/,
  ],
  ['a quorum serves', 3, [{ isServing: true }, EMPTY, EMPTY], /^refused: zk-0 is serving/],
  ['a majority has data', 3, [upTo('9'), upTo('9'), EMPTY], /^refused: 2 of 3 voters/],
  ['a restore was interrupted', 3, [upTo('9'), upTo('a', { isInQuarantine: true }), EMPTY], /from zk-1/],
  [
    'the newest copy is marked',
    4,
    [upTo('a', { mark }), upTo('9'), EMPTY, EMPTY],
    /from zk-1.*known to be wrong.*May be lost/s,
  ],
  ['the only copy is marked', 3, [upTo('a', { mark }), EMPTY, EMPTY], /^refused: .*known to be wrong/],
  [
    'the copy with the higher zxid was rolled back',
    4,
    [
      upTo('100000009', { timeline: { committed: '100000009', epochs: [] } }),
      upTo('200000001', { timeline: { epochs: [{ epoch: 2, id: 'x', parent: '100000005' }] } }),
      EMPTY,
      EMPTY,
    ],
    /^refused: .*different paths/,
  ],
  ['no data is left', 3, [EMPTY, EMPTY, EMPTY], /^refused: no member/],
  [
    'two histories',
    4,
    [upTo('9', inHistory('a', 'empty')), upTo('a', inHistory('b', 'empty')), EMPTY, EMPTY],
    /^refused: .*unrelated/,
  ],
  [
    'a history began after a restore',
    4,
    [upTo('9', inHistory('a', 'empty', 2027)), upTo('a', inHistory('b', 'restore')), EMPTY, EMPTY],
    /^refused: .*unrelated/,
  ],
  [
    'a member missed a restore',
    4,
    [upTo('9', inHistory('a', 'empty')), upTo('a', inHistory('b', 'restore')), EMPTY, EMPTY],
    /from zk-1/,
  ],
])('the recovery plan (case: %s)', (_case, voterCount, data, expected) => {
  expect(decide(voterCount, data)).toMatch(expected);
});

it.each<[string, SurvivingData, string | undefined]>([
  ['is still empty', EMPTY, undefined],
  ['has the chosen data', upTo('100000009'), undefined],
  ['has newer data that is marked', upTo('10000000a', { mark }), undefined],
  ['serves', { isServing: true }, 'a quorum has formed'],
  ['was in a quorum that has ended again', upTo('200000001'), 'has received writes'],
])('a recovery goes on only while its data is the newest (a member %s)', (_, data, problem) => {
  expect(explainOutdatedRecovery(data, '100000009')).toEqual(problem && expect.stringContaining(problem));
});
