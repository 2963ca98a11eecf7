import type { ExitReason, JvmExit } from '../../../../src/supervisor/lifecycle/exit-reason.ts';
import {
  Lifecycle,
  type LifecycleResult,
  type StopTimeouts,
} from '../../../../src/supervisor/lifecycle/lifecycle.ts';
import type { CaughtSignal } from '../../../../src/supervisor/lifecycle/signals.ts';

export const NO_WAITS: StopTimeouts = { stopWaitMs: 0, stopDelayMs: 0, stopTimeoutMs: 20_000 };

/** The result of a simulated run. */
interface SimulationResult {
  /**
   * The events of the run and the supervisor's actions, in order. Each action starts with `>`, as in
   * `prepared >spawn exit 3 >kill >end 3`.
   */
  readonly text: string;
  /** The lines that the supervisor logged, each prefixed with its log level. */
  readonly lines: readonly string[];
  readonly ending: LifecycleResult | undefined;
  readonly phase: string;
}

/**
 * Runs the supervisor's lifecycle with a fake JVM and a fake clock. `events` is a script such as `prepared,
 * answered, TERM, timer, exit 143`. Events that are separated by a comma happen one second apart. Events that
 * are joined by `+` happen in the same turn of the event loop. The `timer` event ends the oldest pending
 * wait.
 */
export async function simulate(events: string, budgets = NO_WAITS): Promise<SimulationResult> {
  const [text, lines]: [string[], string[]] = [[], []];
  let nowMs = 0;
  const prepared = Promise.withResolvers<StopTimeouts | ExitReason>();
  const ended = Promise.withResolvers<JvmExit | ExitReason>();
  const waits: (() => void)[] = [];
  const fakeWait = (what: string) => (ms: number) => {
    text.push(`>${what} ${ms}`);
    return new Promise<void>((resolve) => waits.push(resolve));
  };
  const lifecycle: Lifecycle = new Lifecycle({
    nowMs: () => nowMs,
    sleep: fakeWait('wait'),
    waitForPeers: fakeWait('others'),
    log: (level, message) => lines.push(`${level} ${message}`),
    prepare: () => prepared.promise,
    spawn() {
      text.push('>spawn');
      const send = (signal: string) => text.push(`>${signal} while ${lifecycle.phase}`);
      return { pid: 17, exited: ended.promise, send, killGroup: () => text.push('>kill') };
    },
  });
  let ending: LifecycleResult | undefined;
  void lifecycle.run().then((outcome) => {
    ending = outcome;
    text.push(`>end ${outcome.reason.exitCode}`);
  });
  const handlers: Readonly<Record<string, () => void>> = {
    prepared: () => prepared.resolve(budgets),
    refused: () => prepared.resolve({ summary: 'refused to start', exitCode: 78 }),
    'no java': () => ended.resolve({ summary: 'cannot execute java (ENOENT)', exitCode: 127 }),
    answered: () => lifecycle.recordFirstResponse(),
    timer: () => waits.shift()?.(),
    hold: () => lifecycle.stop('hold'),
    'go dynamic': () => lifecycle.stop('members'),
    bug: () => lifecycle.handleInternalError('x is undefined'),
  };
  for (const [, event = '', status, separator] of events.matchAll(/((?:exit (\d+)|[\w ])+?)(, | \+ |$)/g)) {
    // Skip the events that come from the JVM (an exit, a failed launch or a response) if no JVM has been
    // started yet.
    if (lifecycle.jvm === undefined && (status !== undefined || /^(no java|answered)$/.test(event))) continue;
    nowMs += 1_000;
    text.push(event);
    if (status !== undefined) ended.resolve({ exitCode: Number(status) });
    else (handlers[event] ?? (() => lifecycle.handleSignal(`SIG${event}` as CaughtSignal)))();
    if (separator !== ' + ') await new Promise(setImmediate);
  }
  await new Promise(setImmediate);
  return { text: text.join(' '), lines, ending, phase: lifecycle.phase };
}
