import { withTimeout } from '../../src/platform/clock.ts';

const TIMED_OUT = Symbol('timed out');

/**
 * Waits for a promise, and throws if it does not settle in time. `describeWait` is called after the timeout, and its
 * text follows the words "waiting for" in the error message.
 */
export async function waitOrThrow<T>(
  pendingResult: Promise<T>,
  timeoutMs: number,
  describeWait: () => string,
): Promise<T> {
  const result = await withTimeout(timeoutMs, pendingResult, TIMED_OUT);
  if (result === TIMED_OUT)
    throw new Error(`timed out after ${timeoutMs / 1_000} s waiting for ${describeWait()}`);
  return result;
}
