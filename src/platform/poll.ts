import { setTimeout as sleep } from 'node:timers/promises';

/** Sleeps for `ms`, or until the signal is aborted. The timer does not keep the process alive. */
export async function sleepUnlessAborted(durationMs: number, signal: AbortSignal): Promise<void> {
  await sleep(durationMs, undefined, { signal, ref: false }).catch(() => undefined);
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
