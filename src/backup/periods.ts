/** Describes the points in time to which data can be restored. */

import type { RecoveryChain } from '../storage/recovery-chain.ts';
import type { Period } from '../storage/replay-times.ts';

const formatTime = (timeMs: number) => new Date(timeMs).toISOString();

/** Returns the parts of a period whose state the chain has, which excludes what a restore has replaced. */
export function listRestorablePeriods(
  { fromMs, toMs }: Period,
  { replacedPeriods }: RecoveryChain,
): Period[] {
  const starts = [fromMs, ...replacedPeriods.map((replaced) => Math.max(fromMs, replaced.toMs))];
  return starts
    .map((startMs, index) => ({
      fromMs: startMs,
      toMs: Math.min(toMs, replacedPeriods[index]?.fromMs ?? toMs),
    }))
    .filter((period) => period.fromMs <= period.toMs);
}

export function formatPeriods(periods: readonly Period[]): string {
  return periods.map(({ fromMs, toMs }) => `${formatTime(fromMs)} to ${formatTime(toMs)}`).join(', and ');
}

/** Explains that a restore has replaced the state at this time. Returns undefined if none has. */
export function explainReplacedTime({ replacedPeriods }: RecoveryChain, timeMs: number): string | undefined {
  const period = replacedPeriods.find(({ fromMs, toMs }) => fromMs < timeMs && timeMs < toMs);
  if (period === undefined) return undefined;
  const keptData = period.fromMs === 0 ? 'older data' : `data that ends at ${formatTime(period.fromMs)}`;
  return `the restore at ${formatTime(period.toMs)} replaced the state at ${formatTime(timeMs)} with ${keptData}; use a backup from before that restore, or undo it with restore --undo and take a new backup`;
}
