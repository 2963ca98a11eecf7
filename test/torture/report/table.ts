import { formatMarkdownTable } from '../../../scripts/lib/markdown-table.ts';
import { median } from '../../benchmark/statistics.ts';
import { EXIT_REFUSED, type InjectedFault } from '../checker/check-exits.ts';
import { knownFaults } from '../faults/all.ts';
import type { TortureResult } from './outcome.ts';

const COLUMN_HEADERS = [
  'fault',
  'count',
  'recovery: median',
  'worst',
  'write outage: median',
  'longest',
  'refused starts',
];

/** Formats a Markdown table with one row for each kind of fault that was injected. */
export function formatFaultTable({ faults, exits, acknowledgedAtMs }: TortureResult): string {
  const sortedAckTimesMs = acknowledgedAtMs.toSorted((a, b) => a - b);
  const rows = knownFaults.flatMap(({ name }) => {
    const faultsOfKind = faults.filter(({ kind }) => kind === name);
    if (faultsOfKind.length === 0) return [];
    const recoveryTimesMs = faultsOfKind.map(({ readyMs }) => readyMs ?? Number.POSITIVE_INFINITY);
    const outagesMs = faultsOfKind.map((fault) => findLongestOutageMs(sortedAckTimesMs, fault));
    const refusedStartups = exits.filter(
      ({ exitCode, member, atMs }) =>
        exitCode === EXIT_REFUSED &&
        faultsOfKind.some(
          ({ members, fromMs, toMs }) => members.includes(member) && fromMs <= atMs && atMs <= toMs,
        ),
    );
    const durationsMs = [
      median(recoveryTimesMs),
      Math.max(...recoveryTimesMs),
      median(outagesMs),
      Math.max(...outagesMs),
    ];
    const durationCells = durationsMs.map((ms) => `${(ms / 1_000).toFixed(1)} s`);
    return [[name, String(faultsOfKind.length), ...durationCells, String(refusedStartups.length)]];
  });
  return formatMarkdownTable([COLUMN_HEADERS, ...rows], { numbersFrom: 1 });
}

/**
 * Returns the longest time without an acknowledged write. The period examined starts at the last write before
 * the fault, and ends when all members were ready again.
 */
function findLongestOutageMs(sortedAckTimesMs: readonly number[], { fromMs, toMs }: InjectedFault): number {
  const lastAckBeforeFaultMs = sortedAckTimesMs.findLast((time) => time < fromMs) ?? fromMs;
  const ackTimesDuringFaultMs = sortedAckTimesMs.filter((time) => time >= fromMs && time <= toMs);
  return Math.max(
    ...[...ackTimesDuringFaultMs, toMs].map(
      (time, index) => time - (ackTimesDuringFaultMs[index - 1] ?? lastAckBeforeFaultMs),
    ),
  );
}
