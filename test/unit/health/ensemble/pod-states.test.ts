import { expect, it } from 'vitest';
import type { MemberSummary } from '../../../../src/health/ensemble/member-summary.ts';
import { describeScaling, summarizeMembership } from '../../../../src/health/ensemble/membership.ts';
import { parsePodStates } from '../../../../src/health/ensemble/pod-states.ts';

/** Summarizes an ensemble of three voters in which zk-2 does not respond. */
function summarize(pods: string, third: Partial<MemberSummary> = {}) {
  const members = [1, 2, 3].map((id) => {
    const name = third.name?.replace('3', `${id}`) ?? `zk-${id - 1}.zk.db.svc.cluster.local`;
    const state = { id, name, hasAnswered: id < 3, serves: id < 3 };
    return { ...state, ...(id === 3 && third) } as MemberSummary;
  });
  return summarizeMembership(
    { version: '1', voters: [1, 2, 3], observers: [] },
    members,
    [],
    parsePodStates(pods),
  );
}

it.each<[string, string, Partial<MemberSummary>, boolean]>([
  ['the plugin has listed its pod', 'zk-0=ready zk-2=unready', {}, false],
  ['its pod refuses the connection', '', { address: '10.0.0.3', outOfReach: false }, false],
  ['its pod is not listed', 'zk-0=ready zk-1=unready', {}, true],
  ['its cached address is unreachable', '', { address: '10.0.0.3', outOfReach: true }, true],
  ['it is a host outside Kubernetes', '', { name: 'zk3.example.com', address: '10.0.0.3' }, true],
])(
  'a silent member gets the advice to scale only if it may have no pod (case: %s)',
  (_case, pods, third, hasAdvice) => {
    const { silent, sentences } = summarize(pods, third);
    expect([silent.length, sentences.join().includes('scale')]).toEqual([1, hasAdvice]);
  },
);

it.each([
  [
    'zk-0=ready zk-2=unready zk-3=unready zk-4=unready zk-5=failing',
    'Scaling is in progress: zk-3, zk-4 are being added.',
  ],
  ['zk-0=ready zk-2=unready zk-3=terminating', undefined],
  ['other-0=unready', undefined],
  ['zk-0=ready \x1b[2J=unready zk-3=later', undefined],
])(
  'only a pod that is starting and is not a member yet counts as a scale-up (pods: %j)',
  (pods, sentence) => {
    expect(describeScaling(summarize(pods), [])).toBe(sentence);
  },
);

it.each([
  [true, 'Scaling is in progress: zk-2 is being removed.'],
  [false, 'A scale-down is incomplete: zk-2 is no longer in the ensemble, but still running.'],
])('a scale-down is in progress only while the removed member stops (stops: %s)', (stops, sentence) => {
  const members = [{ name: 'zk-2', removed: true, stops } as MemberSummary];
  expect(describeScaling({ starting: [], joining: [], removed: ['zk-2'] }, members)).toBe(sentence);
});

it('the advice to scale is a complete command, with the namespace and a serving pod', () => {
  const advice = summarize('').sentences.at(-1) ?? '';
  expect(advice).toMatch(/ kubectl exec -n db zk-0 -- zk-entrypoint scale 2 zk$/);
});
