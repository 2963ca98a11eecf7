import { expect, it } from 'vitest';
import { planRollOut, type RollOutInput } from '../../../src/controller/plan-roll-out.ts';

const VOTERS = ['zk-0', 'zk-1', 'zk-2'];
const [FIRST, SECOND] = ['zk-observer-100', 'zk-observer-101'] as const;

/** Describes an ensemble whose two observers are scaled down, but still have their pods. */
function scaleObservers(replicas: number, { down = '', terminating = '' }) {
  const createSet = (name: string, spec: object) => ({
    metadata: { name, annotations: {} },
    spec,
    status: {},
  });
  const voters = createSet('zk', { replicas: 3, ordinals: { start: 0 } });
  const sets = [voters, createSet('zk-observer', { replicas, ordinals: { start: 100 } })];
  const names = [...VOTERS, FIRST, SECOND];
  const pods = names.map((name) => ({
    metadata: { name, deletionTimestamp: name === terminating ? 'now' : '' },
  }));
  const members = names.map((pod) => ({
    pod,
    set: pod.replace(/-\d+$/, ''),
    role: VOTERS.includes(pod) ? 'voter' : 'observer',
    serves: pod !== down,
  }));
  return {
    release: { voters, sets, pausedSets: [], ensemble: { pods } },
    membership: { hasQuorum: true, isStatic: false, members },
    history: [],
  } as unknown as RollOutInput;
}

it.each([
  ['that a scale-down is about to delete', scaleObservers(1, {}), [...VOTERS, FIRST]],
  ['of a StatefulSet that is scaled to 0', scaleObservers(0, { terminating: FIRST }), VOTERS],
  ['that is terminating', scaleObservers(1, { terminating: FIRST }), VOTERS],
  ['whose server is down', scaleObservers(1, { down: FIRST }), VOTERS],
])('members are not removed through a pod %s', (_, input, names) => {
  expect(planRollOut(input)).toMatchObject({
    kind: 'remove-members',
    group: 'zk-observer',
    through: names.map((name) => ({ metadata: { name } })),
  });
});
