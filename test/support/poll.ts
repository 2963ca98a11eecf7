import { setTimeout as sleep } from 'node:timers/promises';

type Attempt<T> = T | false | null | undefined;

interface PollOptions<Fallback> {
  /** Without it, the wait has no limit. */
  readonly timeoutMs?: number;
  readonly intervalMs?: number;
  /** If true, an error counts as a failed attempt. */
  readonly retriesErrors?: boolean;
  /** Ends the wait after one more attempt, for example because the awaited process has exited. */
  readonly isHopeless?: () => boolean;
  /** Returns the result of a failed wait, or throws. By default, the wait throws its last error, or one with `describe`. */
  readonly otherwise?: () => Fallback;
  /** Returns the text that follows "gave up waiting for". */
  readonly describe?: () => string;
}

/** Calls `attempt` until it returns something other than false, null or undefined, and returns that. */
export async function poll<T, Fallback = never>(
  attempt: () => Attempt<T> | Promise<Attempt<T>>,
  options: PollOptions<Fallback> = {},
): Promise<T | Fallback> {
  const { timeoutMs = Infinity, intervalMs = 50, retriesErrors, isHopeless, otherwise, describe } = options;
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const isLastAttempt = performance.now() > deadlineMs || isHopeless?.();
    try {
      const result = await attempt();
      if (result !== false && result !== null && result !== undefined) return result;
    } catch (error) {
      if (!retriesErrors || (isLastAttempt && !describe && !otherwise)) throw error;
    }
    if (isLastAttempt && otherwise) return otherwise();
    if (isLastAttempt) throw new Error(`gave up waiting for ${describe?.() ?? attempt}`);
    await sleep(intervalMs);
  }
}

/** Retries assertions until they no longer throw, and returns their result. After the timeout, throws the last error. */
export async function retryAssertions<T>(
  check: () => T | Promise<T>,
  options: Pick<PollOptions<never>, 'timeoutMs' | 'intervalMs'>,
): Promise<T> {
  const attempt = async () => ({ result: await check() });
  return (await poll(attempt, { ...options, retriesErrors: true })).result;
}
