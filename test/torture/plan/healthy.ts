import type { ScriptedRun } from '../run.ts';

/**
 * Builds a sequence in which faults are injected one at a time. A step is either the name of a fault that
 * affects all members, or a pair of the name and one member's index.
 */
function buildRounds(...steps: readonly (string | readonly [string, number])[]): ScriptedRun['rounds'] {
  return steps.map((step) => {
    const [kind, ...memberIndexes] = typeof step === 'string' ? [step, 0, 1, 2, 3, 4] : step;
    return [{ kind, members: memberIndexes, durationMs: 200 }];
  });
}

const HEALTHY_PLAN_DEFAULTS = { members: 5, present: 1, isHealthy: true } as const;

/**
 * Sequences of normal operations, such as scaling, restarts and upgrades, during which no member may refuse
 * to start. Each sequence begins with a single member.
 */
export const healthyPlans: readonly ScriptedRun[] = [
  {
    ...HEALTHY_PLAN_DEFAULTS,
    rounds: buildRounds(
      'all stopped, then 3 members',
      'all members TERM',
      'all members KILL',
      'all members KILL',
      ['volume lost', 1],
      'all stopped, then 5 members',
      'all stopped, then 3 members',
      'grown to 4 while zk-0 is away',
      'upgraded',
    ),
  },
  {
    ...HEALTHY_PLAN_DEFAULTS,
    rounds: buildRounds(...[2, 3, 4, 5, 4, 3].map((size) => `rolled to ${size} members`)),
  },
];
