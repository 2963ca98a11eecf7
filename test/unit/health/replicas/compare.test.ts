import { describe, expect, it } from 'vitest';
import { compareReplicas } from '../../../../src/health/replicas/compare.ts';
import type { Replica } from '../../../../src/health/replicas/evidence.ts';
import type { ReplicaSample } from '../../../../src/quorum/replica-sample.ts';

type Member = Partial<ReplicaSample> & {
  readonly mode?: string;
  readonly version?: string;
  readonly mark?: Replica['mark'];
};

/** The first member is the leader. */
function toReplicas(members: readonly Member[]): Replica[] {
  return members.map(({ mode, version = '3.9.6', mark, ...sample }, key) => ({
    key,
    mark,
    votes: mode !== 'observer',
    mode: mode ?? (key === 0 ? 'leader' : 'follower'),
    version,
    sample: { zxid: '0x100000105', digests: [], ...sample },
  }));
}

/** Compares the same samples twice, and describes each member's verdict in a word. */
function compareTwice(members: readonly Member[], voterCount = 3): string {
  const replicas = toReplicas(members);
  const { verdicts } = compareReplicas(replicas, voterCount, compareReplicas(replicas, voterCount).suspects);
  return [...verdicts.values()]
    .map((verdict) => (verdict.result === 'different' && verdict.isOdd ? 'odd' : verdict.result))
    .join(' ');
}

const count = (nodeCount: number, rest: Member = {}): Member => ({ nodeCount, ...rest });
const digest = (value: string, rest: Member = {}): Member => ({ digests: [['0x100000100', value]], ...rest });
const size = (bytes: number, hasMismatch = false) => count(9, { size: { bytes, hasMismatch } });
const elected = (follower: number) => count(9, { zxid: '0x200000000', learners: { follower, observer: 0 } });
const passed = count(9, { checks: { from: '0x100000001' } });
const failed = count(9, { checks: { from: '0x100000001', failedAt: '0x100000090' } });
const watchedLate = count(9, { checks: { from: '0x100000101' } });
const afterSync = { doubtfulUpTo: '0x100000105' };

describe('compareReplicas', () => {
  it.each<[string, Member[], string]>([
    ['equal counts', [count(9), count(9), count(9)], 'same same same'],
    ['a follower that lacks a znode', [count(9), count(8), count(9)], 'same odd same'],
    ['a leader that lacks znodes', [count(5), count(9), count(9)], 'odd same same'],
    [
      'a wrong value of the right size, beside a leader of another size',
      [size(133), size(271, true), size(271)],
      'different different same',
    ],
    ['three different counts', [count(7), count(8), count(9)], 'different different different'],
    ['a difference while a member is down', [count(9), count(8)], 'different different'],
    [
      'an observer that sides with one voter',
      [count(9), count(8), count(9, { mode: 'observer' })],
      'different different different',
    ],
    ['an odd observer', [count(9), count(9), count(8, { mode: 'observer' })], 'same same odd'],
    ['a member that is behind', [count(9), count(9), count(8, { zxid: '0x100000104' })], 'same same unknown'],
    ['the only member that serves', [count(9)], 'unknown'],
    ['an idle ensemble after an election', [elected(2), count(9), count(9)], 'same same same'],
    ['an odd member after an election', [elected(2), count(8), count(9)], 'same odd same'],
    [
      'a follower of the previous leader',
      [elected(1), count(9, { zxid: '0x200000000' }), count(8)],
      'same same unknown',
    ],
    [
      '3.4 without /zookeeper/config',
      [count(9), count(9), count(8, { version: '3.4.13' })],
      'same same same',
    ],
    ['3.4 without more znodes', [count(9), count(9), count(7, { version: '3.4.13' })], 'same same odd'],
    ['equal digests under writes', [digest('1'), digest('1', { zxid: '0x100000170' })], 'same same'],
    [
      'another digest with an equal count',
      [digest('1', count(9)), digest('2', count(9)), digest('1', count(9))],
      'same odd same',
    ],
    [
      'a digest from a snapshot sync',
      [digest('1', count(9)), digest('2', count(9, afterSync)), digest('1')],
      'same unknown same',
    ],
    [
      'a doubtful digest that two members share',
      [digest('1', afterSync), digest('2'), digest('1', afterSync)],
      'same odd same',
    ],
    ['failed checks on one follower', [passed, failed, passed], 'same odd same'],
    ['failed checks on both followers', [passed, failed, failed], 'different different different'],
    [
      'failed checks that the other follower may have missed',
      [passed, failed, watchedLate],
      'different different same',
    ],
    ['failed checks on the leader too', [failed, failed, passed], 'same same same'],
    ['failed checks before equal digests', [digest('1', passed), digest('1', failed)], 'same same'],
    ['another size alone', [size(100), size(130), size(100)], 'same same same'],
    ['a mismatch at startup alone', [size(100), size(100, true), size(100)], 'same same same'],
    ['another size after a mismatch at startup', [size(100), size(130, true), size(100)], 'same odd same'],
  ])('judges %s', (_, members, expected) => {
    expect(compareTwice(members)).toBe(expected);
  });

  it('names two odd members of five, but not if only two of the five agree', () => {
    expect(compareTwice([count(8), count(8), count(9), count(9), count(9)], 5)).toBe(
      'odd odd same same same',
    );
    expect(compareTwice([count(8), count(9), count(9)], 5)).toBe('different different different');
  });

  it('does not report a difference that one round has shown, and forgets it once the members agree', () => {
    const torn = toReplicas([count(9), count(8)]);
    const first = compareReplicas(torn, 3);
    expect([first.isFinal, first.verdicts.get(1)?.result]).toEqual([false, 'unknown']);
    const second = compareReplicas(toReplicas([count(9), count(9)]), 3, first.suspects);
    expect([second.isFinal, second.suspects.size]).toEqual([true, 0]);
  });
});

describe('a member whose data was confirmed to differ', () => {
  const mark = { zxid: '0x100000090', basis: 'digest', detail: 'another digest' } as const;
  const [right, wrong] = [digest('1'), digest('2')];
  const marked = digest('2', { mark });

  it.each<[string, Member[], string, number?]>([
    ['stays odd', [marked, right, right], 'odd same same'],
    ['stays odd without evidence', [count(9, { mark }), count(9), count(9)], 'odd same same'],
    [
      'stays odd if the equal digests are older than its mark',
      [digest('1', { mark: { ...mark, zxid: '0x100000101' } }), right, right],
      'odd same same',
    ],
    ['stays odd while another member is down', [marked, right], 'odd unknown'],
    ['makes a member odd that has synced from it', [marked, wrong, right], 'odd odd unknown'],
    ['is not cleared by its own copy', [marked, wrong], 'odd unknown'],
    [
      'is not cleared by a majority of copies',
      [marked, wrong, wrong, wrong, right],
      'odd odd odd odd unknown',
      5,
    ],
    [
      'does not outvote the member whose checks fail under it',
      [{ ...passed, mark }, passed, failed],
      'odd different different',
    ],
    [
      'does not taint a member that only has as many znodes',
      [count(9, { mark }), count(9), count(8)],
      'odd different different',
    ],
    [
      'is cleared although an observer differs',
      [digest('1', { mark }), right, right, digest('2', { mode: 'observer' })],
      'same same same odd',
    ],
    ['is cleared by a newer digest of the majority', [digest('1', { mark }), right, right], 'same same same'],
    [
      'is cleared by the count if there are no digests',
      [count(9, { mark: { ...mark, basis: 'znode-count' } }), count(9), count(9)],
      'same same same',
    ],
  ])('%s', (_name, members, expected, voterCount = 3) => {
    expect(compareTwice(members, voterCount)).toBe(expected);
  });

  it('is told apart from its copies', () => {
    const replicas = toReplicas([marked, wrong, right]);
    const { verdicts } = compareReplicas(replicas, 3, compareReplicas(replicas, 3).suspects);
    expect([...verdicts.values()].map((verdict) => 'isCopy' in verdict)).toEqual([false, true, false]);
  });
});

it.each([
  ['0x100000105', 'same unknown same'],
  ['0x100000100', 'same same same'],
])('a digest mismatch up to %s counts only if no common digest follows it', (mismatchUpTo, expected) => {
  expect(compareTwice([digest('1'), digest('1', { mismatchUpTo }), digest('1')])).toBe(expected);
});
