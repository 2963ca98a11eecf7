import type { Finding } from './finding.ts';

const SORT_RANK_BY_SEVERITY: Readonly<Record<Finding['severity'], number>> = {
  error: 0,
  warning: 1,
  note: 2,
};

/** Returns the errors first, then the warnings, then the notes. Findings with the same severity keep their order. */
export function sortBySeverity<T extends Pick<Finding, 'severity'>>(findings: readonly T[]): T[] {
  return findings.toSorted((a, b) => SORT_RANK_BY_SEVERITY[a.severity] - SORT_RANK_BY_SEVERITY[b.severity]);
}
