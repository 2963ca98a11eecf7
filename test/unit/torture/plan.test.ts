import { describe, expect, it } from 'vitest';
import { randomFaults } from '../../torture/faults/all.ts';
import { planRandomFaults } from '../../torture/plan/plan.ts';

const plan = (seed: number, memberCount = 3) =>
  planRandomFaults({ seed, faultCount: 200, memberCount, kinds: randomFaults });

describe('the random plan of faults for the fault-injection test', () => {
  it('the plan is the same for the same seed', () => expect(plan(7)).toEqual(plan(7)));

  it('a plan with as many faults as there are fault types contains each type exactly once', () => {
    const names = randomFaults.map(({ name }) => name);
    for (let seed = 0; seed < 50; seed += 1) {
      const rounds = planRandomFaults({
        seed,
        faultCount: names.length,
        memberCount: 3,
        kinds: randomFaults,
      });
      expect(
        rounds
          .flat()
          .map(({ kind }) => kind)
          .toSorted(),
      ).toEqual(names.toSorted());
    }
  });

  it('the plan never injects two faults into the same member in one round', () => {
    for (const round of plan(7, 5)) {
      const targets = round.flatMap(({ members }) => members);
      expect(new Set(targets).size).toBe(targets.length);
    }
  });

  it('the plan injects several faults at the same time only if all of them are marked as safe to combine', () => {
    const overlapping = plan(7).filter((round) => round.length > 1);
    const exclusiveKinds = randomFaults.filter((fault) => !fault.canOverlap).map(({ name }) => name);
    expect(overlapping.length).toBeGreaterThan(10);
    for (const { kind } of overlapping.flat()) expect(exclusiveKinds).not.toContain(kind);
  });
});
