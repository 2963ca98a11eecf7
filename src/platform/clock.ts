/** Returns the time of a monotonic clock, for measuring durations. */
export function monotonicMs(): number {
  return performance.now();
}

/** Waits for a promise, and returns `fallback` if it does not settle in time. The timer is always cleared. */
export async function withTimeout<T, Fallback>(
  timeoutMs: number,
  pendingResult: Promise<T>,
  fallback: Fallback,
): Promise<T | Fallback> {
  const { promise: timeoutPromise, resolve } = Promise.withResolvers<Fallback>();
  const timer = setTimeout(() => resolve(fallback), timeoutMs);
  try {
    return await Promise.race([pendingResult, timeoutPromise]);
  } finally {
    clearTimeout(timer);
  }
}
