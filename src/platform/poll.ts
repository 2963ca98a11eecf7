import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicMs } from './clock.ts';

/** Sleeps for `ms`, or until the signal is aborted. The timer does not keep the process alive. */
export async function sleepUnlessAborted(durationMs: number, signal: AbortSignal): Promise<void> {
  await sleep(durationMs, undefined, { signal, ref: false }).catch(() => undefined);
}

/**
 * Rounds a delay of whole seconds so that it ends on a whole second of the clock. Periodic tasks then wake the process
 * together, and waking up is most of what they cost.
 */
export function alignDelay(delayMs: number, nowMs = monotonicMs()): number {
  if (delayMs === 0 || delayMs % 1_000 !== 0) return delayMs;
  return Math.round((nowMs + delayMs) / 1_000) * 1_000 - nowMs;
}

/**
 * Calls `check` with exponential backoff until it returns true. Returns false if the signal is aborted first.
 */
export async function pollWithBackoff(
  signal: AbortSignal,
  { firstMs, longestMs }: { readonly firstMs: number; readonly longestMs: number },
  check: (delayMs: number) => Promise<boolean>,
): Promise<boolean> {
  for (let delayMs = firstMs; !signal.aborted; delayMs = Math.min(2 * delayMs, longestMs)) {
    if (await check(delayMs)) return true;
    await sleepUnlessAborted(delayMs, signal);
  }
  return false;
}
