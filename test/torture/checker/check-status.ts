import type { EnsembleStatus } from '../../../src/health/ensemble/ensemble-status.ts';
import type { Violation } from './violation.ts';

/** What `status --output json` said. */
export interface StatusClaim {
  readonly isHealthy: boolean;
  /** The members that were said to hold different data, each with the evidence. */
  readonly differences: readonly string[];
}

export function parseStatusClaim(exitCode: number | undefined, stdout: string): StatusClaim {
  const { members } = JSON.parse(stdout) as EnsembleStatus;
  return {
    isHealthy: exitCode === 0,
    differences: members.flatMap(({ name, data }) =>
      data?.result === 'different' ? [`${name}: ${data.detail}`] : [],
    ),
  };
}

/** Checks what `status` said against the trees that were read from the members afterwards. */
export function checkStatusClaim(
  { isHealthy, differences }: StatusClaim,
  doTreesDiffer: boolean,
): Violation[] {
  if (doTreesDiffer)
    return isHealthy
      ? [{ guarantee: 'wrong status', text: 'status says Healthy, but the trees differ' }]
      : [];
  const text = `status reports a difference, but the trees are identical: ${differences.join('; ')}`;
  return differences.length === 0 ? [] : [{ guarantee: 'wrong status', text }];
}
