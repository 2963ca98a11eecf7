import { fileURLToPath } from 'node:url';
import type { Violation } from './checker/violation.ts';
import type { ReportOptions } from './machine/workspace.ts';
import type { FaultRound } from './plan/plan.ts';
import { elasticTorture, torture } from './run.ts';

/**
 * A wrapper around zk-entrypoint that has a deliberate bug. The torture test must report the expected
 * violation when it injects the given faults.
 */
interface BrokenBuild {
  readonly name: string;
  readonly expectedViolation: Violation['guarantee'];
  /** The faults to inject. If undefined, the test scales the ensemble up and down with random faults. */
  readonly rounds?: readonly FaultRound[];
  readonly isHealthy?: true;
}

const ALL_MEMBER_INDEXES = [0, 1, 2];

const brokenBuilds: readonly BrokenBuild[] = [
  {
    name: 'loses-writes',
    expectedViolation: 'lost write',
    rounds: ALL_MEMBER_INDEXES.map(() => [
      { kind: 'all members KILL', members: ALL_MEMBER_INDEXES, durationMs: 200 },
    ]),
  },
  {
    name: 'leaks-jvm',
    expectedViolation: 'resource leak',
    rounds: [[{ kind: 'supervisor TERM', members: [1], durationMs: 200 }]],
  },
  {
    name: 'shares-volumes',
    expectedViolation: 'not refused',
    rounds: [[{ kind: 'second server on the volume', members: [1], durationMs: 200 }]],
  },
  {
    name: 'restarts-needlessly',
    expectedViolation: 'unexpected restart',
    rounds: [[0, 1].map((member) => ({ kind: 'jvm STOP', members: [member], durationMs: 6_000 }))],
  },
  {
    name: 'refuses-restarts',
    expectedViolation: 'refused',
    rounds: [[{ kind: 'all members TERM', members: ALL_MEMBER_INDEXES, durationMs: 200 }]],
    isHealthy: true,
  },
  {
    name: 'two-leaders',
    expectedViolation: 'stale read',
    rounds: [[{ kind: 'leader cut off from its peers', members: [], durationMs: 9_000 }]],
  },
  { name: 'joiner-votes', expectedViolation: 'not converged' },
  { name: 'renders-members', expectedViolation: 'not converged' },
];

/**
 * The time that members get to agree on the membership after a resize. A build without bugs needs less time,
 * even on a busy machine.
 */
const MEMBERSHIP_AGREEMENT_TIMEOUT_MS = 40_000;

/**
 * Checks that the torture test detects bugs. Returns exit code 0 if each broken build causes the expected violation.
 */
export async function runSelfTest({ seed, print }: { seed: number } & ReportOptions): Promise<number> {
  let missedCount = 0;
  for (const { name, expectedViolation, rounds, isHealthy = false } of brokenBuilds) {
    print(`testing the broken build ${name}`);
    const program = fileURLToPath(new URL(`broken/${name}`, import.meta.url));
    const options = { seed, program, print, alwaysCleanUp: true } as const;
    const { violations } = await (rounds === undefined
      ? elasticTorture({ ...options, faults: 12, convergeTimeoutMs: MEMBERSHIP_AGREEMENT_TIMEOUT_MS })
      : torture({
          ...options,
          members: 3,
          rounds,
          isHealthy,
        }));
    const matchingViolation = violations.find((violation) => violation.guarantee === expectedViolation);
    print(
      matchingViolation === undefined
        ? `MISSED: ${name}`
        : `caught: ${expectedViolation}: ${matchingViolation.text}`,
    );
    for (const { guarantee: otherGuarantee, text } of matchingViolation === undefined ? violations : [])
      print(`  ${otherGuarantee}: ${text}`);
    if (matchingViolation === undefined) missedCount += 1;
  }
  print(`${brokenBuilds.length - missedCount} of ${brokenBuilds.length} broken builds caught`);
  return missedCount === 0 ? 0 : 1;
}
