import { getErrorMessage } from '../../platform/errors.ts';
import { alignDelay, pollWithBackoff, sleepUnlessAborted } from '../../platform/poll.ts';
import { formatTimeSpan } from '../../util/units.ts';
import type { SupervisorScope } from '../scope.ts';

const RETRY_BACKOFF = { firstMs: 5_000, longestMs: 300_000 } as const;

/** Runs background tasks until the supervisor exits. A task that fails is logged and restarted, and never affects the server. */
export class TaskRunner {
  readonly #scope: SupervisorScope;

  constructor(scope: SupervisorScope) {
    this.#scope = scope;
  }

  /** Runs a task until it completes, retrying with exponential backoff. Never rejects. */
  async run(name: string, task: () => unknown): Promise<void> {
    const { log, signal } = this.#scope;
    await pollWithBackoff(signal, RETRY_BACKOFF, async (retryDelayMs) => {
      try {
        await task();
        return true;
      } catch (error) {
        if (!signal.aborted)
          log.write(
            'warn',
            `the background task "${name}" failed: ${getErrorMessage(error)}; ZooKeeper keeps running, and the task is retried in ${formatTimeSpan(retryDelayMs)}`,
          );
        return false;
      }
    });
  }

  /**
   * Runs a task immediately, and again after each interval. If the interval is a function, it is evaluated after each
   * run. Never rejects.
   */
  runPeriodically(name: string, intervalMs: number | (() => number), task: () => unknown): Promise<void> {
    const { signal } = this.#scope;
    return this.run(name, async () => {
      while (!signal.aborted) {
        await task();
        await sleepUnlessAborted(
          alignDelay(typeof intervalMs === 'number' ? intervalMs : intervalMs()),
          signal,
        );
      }
    });
  }
}
