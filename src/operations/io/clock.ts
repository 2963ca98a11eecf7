import { setTimeout as sleep } from 'node:timers/promises';
import { InterruptedError, type Session } from '../session.ts';

/** Implements the time of a `Session`. `interruption` is aborted by Ctrl-C or SIGTERM. */
export function createClock(interruption: AbortSignal): Pick<Session, 'now' | 'sleep'> {
  return {
    // Unlike Date.now(), this clock never jumps.
    now: () => Math.round(performance.timeOrigin + performance.now()),
    async sleep(ms, signal) {
      const options = { signal: signal ? AbortSignal.any([interruption, signal]) : interruption };
      await sleep(ms, undefined, options).catch(() => {
        throw interruption.aborted ? new InterruptedError() : signal?.reason;
      });
    },
  };
}
