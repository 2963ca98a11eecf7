/** Derives from the extension's counter whether a server has recently held back clients for lack of heap. */

export const SLOWING_WINDOW_MS = 300_000;
/** Less than this, over all connections, is a burst that the flow control has absorbed. */
const REPORTED_SLOWING_MS = 10_000;
const COUNTER_KEY = 'zk_clients_slowed_ms';

/** The value of the counter at some time. */
export interface SlowingSample {
  readonly atMs: number;
  readonly totalMs: number;
}

type Mntr = ReadonlyMap<string, string>;

/** Adds the counter in `mntr` to the samples, and drops those from before the window or a reset of the counter. */
export function addSlowingSample(
  samples: readonly SlowingSample[],
  mntr: Mntr,
  nowMs: number,
): SlowingSample[] {
  const totalMs = Number(mntr.get(COUNTER_KEY));
  const recent = samples.filter(({ atMs }) => nowMs - atMs <= SLOWING_WINDOW_MS);
  if (Number.isNaN(totalMs)) return recent;
  return [...recent.filter((sample) => sample.totalMs <= totalMs), { atMs: nowMs, totalMs }];
}

/** Returns the seconds of slowing within the window, or undefined if they are too few to report. */
export function measureRecentSlowing(
  earlierSamples: readonly SlowingSample[],
  mntr: Mntr,
  nowMs: number,
): number | undefined {
  const samples = addSlowingSample(earlierSamples, mntr, nowMs);
  const slowedMs = (samples.at(-1)?.totalMs ?? 0) - (samples[0]?.totalMs ?? 0);
  return slowedMs >= REPORTED_SLOWING_MS ? Math.floor(slowedMs / 1_000) : undefined;
}
