import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Member } from '../../../../src/config/ensemble/member.ts';
import {
  createRemainingMemberFilter,
  findScaleDowns,
  formatScaleCommand,
  isScaledAway,
  type ScaleTarget,
} from '../../../../src/quorum/reconfig/scaling.ts';

const member = (id: number, host: string, role: Member['role'] = 'participant'): Member => ({
  id,
  host,
  role,
  serverPort: 2888,
  electionPort: 3888,
});
const voter = (ordinal: number) => member(ordinal + 1, `zk-${ordinal}.zk`);
const observer = (ordinal: number) => member(ordinal + 1, `zk-observer-${ordinal}.zk`, 'observer');
const PODS = [voter(0), voter(1), voter(2), observer(100), observer(101)];
const HOSTS = PODS.map(({ id, role }) => member(id, `10.0.0.${id}`, role));

const listRemaining = (target: ScaleTarget, self: Member, members = PODS) =>
  members
    .map(({ id }) => id)
    .filter(createRemainingMemberFilter(target, { self, ordinalsStart: 0, members }));

it.each([
  [{ replicas: 1 }, observer(100), [1, 2, 3, 101]],
  [{ replicas: 0 }, observer(101), [1, 2, 3]],
  [{ replicas: 1, group: 'zk-observer' }, voter(0), [1, 2, 3, 101]],
  [{ replicas: 2, group: 'zk' }, observer(100), [1, 2, 101, 102]],
  [{ replicas: 0, group: 'other' }, voter(0), [1, 2, 3, 101, 102]],
  [{ replicas: 1, group: 'observers' }, voter(0), [1, 2, 3, 101]],
])('observers whose ordinals start at 100 scale separately from the voters (%j)', (target, self, ids) => {
  expect(listRemaining(target, self)).toEqual(ids);
});

it('a deleted StatefulSet takes observers out of the ensemble, but no voter', () => {
  const size = (replicas: number, ordinalsStart = 0) => ({ replicas, ordinalsStart });
  expect([observer(100), voter(0)].map((pod) => isScaledAway(pod, size(0)))).toEqual([true, false]);
  expect([observer(100), observer(101)].map((pod) => isScaledAway(pod, size(1, 100)))).toEqual([false, true]);
});

it.each([
  [PODS, [102], ['scale 1 zk-observer']],
  [PODS, [3, 101, 102], ['scale 2 zk', 'scale 0 zk-observer']],
  [PODS, [2, 101], []],
  [HOSTS, [3, 102], ['scale 2', 'scale 1 observers']],
])('the advice for members that are gone is a complete command (case %#)', (members, gone, commands) => {
  expect(
    findScaleDowns(members[0] as Member, members, (id) => gone.includes(id)).map(formatScaleCommand),
  ).toEqual(commands);
});

it('an advised command removes only members that are gone, in whichever member it runs', async () => {
  // Another cluster can have a StatefulSet with the same name.
  const all = [...PODS, member(11, 'zk-0.other'), member(12, 'zk-1.other'), member(20, '10.0.0.20')];
  const goneIds = fc.subarray(all.map(({ id }) => id));
  const property = fc.property(fc.subarray(all), goneIds, (members, gone) => {
    for (const self of members)
      for (const target of findScaleDowns(self, members, (id) => gone.includes(id))) {
        const remaining = listRemaining(target, self, members);
        const removed = members.map(({ id }) => id).filter((id) => !remaining.includes(id));
        expect(removed).not.toEqual([]);
        expect(gone).toEqual(expect.arrayContaining(removed));
      }
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});
