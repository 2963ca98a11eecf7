import type { FindingStore } from '../../findings/store.ts';
import { describeErrno } from '../../platform/errors.ts';
import { throttleLog } from '../../platform/logging/throttle.ts';
import type { WaitReporter } from '../startup/waiting.ts';

const RECHECK_INTERVAL_MS = 15_000;

interface RecheckOptions {
  isStarting(): boolean;
  /**
   * Resolves when the volumes respond. It is awaited before each round of checks, because their synchronous reads would
   * block the supervisor if a volume hangs.
   */
  waitForVolumes(): Promise<unknown>;
}

/**
 * Periodically repeats the startup checks that found a problem, and stops reporting each problem whose cause is gone.
 * Returns when the startup is complete and none of these problems remains.
 */
export async function recheckFindings(
  findingStore: FindingStore,
  waiting: Pick<WaitReporter, 'warn' | 'signal' | 'pause'>,
  { isStarting, waitForVolumes }: RecheckOptions,
): Promise<void> {
  const warnOnce = throttleLog((problem) => waiting.warn(problem), Number.POSITIVE_INFINITY);
  let hasFindings = true;
  while (hasFindings || isStarting()) {
    await waiting.pause(RECHECK_INTERVAL_MS);
    if (waiting.signal.aborted) return;
    await waitForVolumes();
    hasFindings = await findingStore.repeatChecks().catch((error) => {
      warnOnce(`the problems found at startup could not be checked again: ${describeErrno(error)}`);
      return true;
    });
  }
}
