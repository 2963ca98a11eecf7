import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ignoredSignals } from '../../../../src/supervisor/lifecycle/signals.ts';
import { NO_WAITS, simulate } from './simulate.ts';

const SIGTERM_SENT = '>SIGTERM while stopping >wait 20000';
const WITH_WAITS = { ...NO_WAITS, stopWaitMs: 3_000, stopDelayMs: 5_000 };

it.each([
  ['exits with code 78 if startup is refused', 'refused', 'refused >end 78'],
  ['exits with code 70 after an internal error during startup', 'bug', 'bug >end 70'],
  ['exits without starting the JVM after an early SIGTERM', 'TERM, prepared', 'TERM >end 0 prepared'],
  [
    'does not start the JVM if SIGTERM arrives just as the preparation completes',
    'prepared + TERM',
    'prepared TERM >end 0',
  ],
  [
    'exits without starting the JVM if the member is put on hold first',
    'hold, prepared',
    'hold >end 0 prepared',
  ],
  [
    'ignores a request to switch to dynamic membership before the JVM has started',
    'go dynamic, prepared',
    'go dynamic prepared >spawn',
  ],
  ['exits with code 127 if java is missing', 'prepared, no java', 'prepared >spawn no java >end 127'],
  ['passes on the exit code of a JVM that fails', 'prepared, exit 3', 'prepared >spawn exit 3 >kill >end 3'],
  [
    'forwards SIGTERM to the JVM and then exits with code 0',
    'prepared, TERM, answered, exit 143',
    `prepared >spawn TERM ${SIGTERM_SENT} answered exit 143 >kill >end 0`,
  ],
  [
    'kills a JVM that does not exit within the stop timeout',
    'prepared, TERM, timer, exit 137',
    `prepared >spawn TERM ${SIGTERM_SENT} timer >kill >wait 2000 exit 137 >kill >end 137`,
  ],
  [
    'sends SIGTERM only once for repeated stop requests',
    'prepared, TERM, TERM, INT, hold',
    `prepared >spawn TERM ${SIGTERM_SENT} TERM INT hold`,
  ],
  [
    'exits with code 70 if the JVM exits with code 0 without a stop request',
    'prepared, bug, exit 0',
    'prepared >spawn bug exit 0 >kill >end 70',
  ],
  // SIGQUIT makes the JVM print a thread dump. The supervisor forwards it even during startup, so that a hung
  // JVM can be diagnosed.
  [
    'forwards SIGQUIT to a JVM that is still starting',
    'QUIT, prepared, QUIT',
    'QUIT prepared >spawn QUIT >SIGQUIT while starting',
  ],
])(
  'the supervisor starts the JVM, signals it and exits in response to lifecycle events (case: the supervisor %s)',
  async (_case, events, text) => {
    expect((await simulate(events)).text).toBe(text);
  },
);

it.each([
  [
    'skips the wait for peers if ZooKeeper has never responded',
    'TERM, timer',
    `TERM >wait 5000 timer ${SIGTERM_SENT}`,
  ],
  [
    'gives the JVM less time if leaving the ensemble took longer than the wait',
    'answered, TERM, USR1, USR1, USR1, USR1, timer, timer',
    'answered TERM >others 3000 USR1 USR1 USR1 USR1 timer >wait 5000 timer >SIGTERM while stopping >wait 18000',
  ],
  [
    'waits for the peers, then for the delay, and then sends SIGTERM',
    'answered, TERM, timer, timer',
    `answered TERM >others 3000 timer >wait 5000 timer ${SIGTERM_SENT}`,
  ],
  [
    'ends at once if the JVM exits during the delay',
    'TERM, exit 143, timer',
    'TERM >wait 5000 exit 143 >kill >end 0 timer',
  ],
])(
  'ZK_STOP_WAIT and ZK_STOP_DELAY postpone the SIGTERM to the JVM during a shutdown (case: the shutdown %s)',
  async (_case, events, text) => {
    expect((await simulate(`prepared, ${events}`, WITH_WAITS)).text).toBe(`prepared >spawn ${text}`);
  },
);

it.each([
  ['USR1', 'info preparing for 1 s, no JVM yet'],
  ['prepared, answered, USR1', 'info serving for 1 s, JVM pid 17'],
  ['prepared, TERM, USR1', 'info stopping for 1 s, JVM pid 17, requested by SIGTERM, SIGTERM not sent yet'],
  ['prepared, answered', 'info ZooKeeper is responding'],
  [
    'prepared, TERM, timer, timer, timer',
    'error the JVM has not exited after SIGKILL: it is probably blocked on disk I/O, so check its volumes and the node',
  ],
  ['prepared, bug', 'error internal error in zk-entrypoint (ZooKeeper keeps running): x is undefined'],
  ...ignoredSignals.map((signal) => [signal.slice(3), `warn ${signal} is ignored`]),
])(
  'the supervisor writes a log line for a status request (SIGUSR1), a state change, an error or an ignored signal (events: "%s"; last log line: "%s")',
  async (events, line) => {
    expect((await simulate(events, WITH_WAITS)).lines.at(-1)).toBe(line);
  },
);

it('each ignored signal is logged once, because a profiler sends many per second', async () => {
  const { lines } = await simulate('QUIT, QUIT, PROF, prepared, PROF, USR2, PROF, USR2');
  expect(lines.filter((line) => line.includes('ignored'))).toEqual([
    'warn SIGQUIT is ignored because the JVM has not started yet',
    'warn SIGPROF is ignored',
    'warn SIGUSR2 is ignored',
  ]);
});

it('the supervisor restarts the JVM to switch to dynamic membership, unless the JVM fails or SIGTERM arrives in the meantime', async () => {
  const restartsAfter = async (events: string) =>
    (await simulate(`prepared, answered, go dynamic, ${events}`)).ending?.reason.startsAgain;
  expect(await Promise.all(['exit 143', 'TERM, exit 143', 'exit 1'].map(restartsAfter))).toEqual([
    true,
    undefined,
    undefined,
  ]);
});

/**
 * The behaviors that the supervisor must never show. A trace is the text that lists the events and actions of
 * one simulated run, and no trace may match the `never` pattern. To prove that the pattern can match at all,
 * the test also corrupts valid traces by replacing `from` with `to`.
 */
const FORBIDDEN_BEHAVIORS: Readonly<Record<string, readonly [never: RegExp, from: RegExp, to: string]>> = {
  'starts two JVMs': [/>spawn.*>spawn/, />kill/, '>kill >spawn'],
  'sends SIGTERM twice': [/>SIGTERM.*>SIGTERM/, /(>SIGTERM.*TERM)/, '$1 >SIGTERM'],
  'performs the same shutdown wait twice': [/>(\w+ \d+) .*>\1\b/, />wait 5000/, '>wait 5000 >wait 5000'],
  'acts after it has exited': [/>end \d+ .*>/, /$/, ' >kill'],
  'starts a JVM after a stop request': [
    /(?<!>SIG)(?:TERM|INT|HUP|hold|bug)\b.*>spawn/,
    />end 0 prepared/,
    'prepared >spawn',
  ],
  'reports readiness while it sends SIGTERM': [
    />SIGTERM while (?!stopping)/,
    /while stopping/,
    'while serving',
  ],
  'kills the JVM without sending SIGTERM first': [/^(?:(?!>SIGTERM|exit).)*>kill/, />SIGTERM/, '>SIGQUIT'],
  'exits while the JVM is still running': [/>spawn(?:(?!exit).)*>end/, /exit/, '>end 0 exit'],
  'leaves child processes of the JVM running': [/exit (?:(?!>kill).)*>end/, />kill >end/, '>end'],
};

const anyEvent = fc.oneof(
  fc.constantFrom('prepared', 'refused', 'answered', 'timer', 'hold', 'go dynamic', 'bug'),
  fc.constantFrom('TERM', 'INT', 'HUP', 'QUIT', 'USR1', 'USR2'),
  fc.constantFrom(0, 130, 137, 143, 1, 3, 255).map((status) => `exit ${status}`),
);
/**
 * Generates random sequences of events. Each begins with the first few events of a normal run, so that the
 * random events also occur while the server is serving or stopping.
 */
const anyOrder = fc
  .tuple(fc.nat(6), fc.array(fc.tuple(anyEvent, fc.constantFrom(', ', ', ', ' + ')), { maxLength: 25 }))
  .map(([prefixLength, events]) =>
    [
      ...['prepared', 'answered', 'TERM', 'timer', 'timer', 'timer']
        .slice(0, prefixLength)
        .map((event) => `${event}, `),
      ...events.flat(),
    ].join(''),
  );
const anyBudgets = fc.record({
  stopWaitMs: fc.constantFrom(0, 3_000),
  stopDelayMs: fc.constantFrom(0, 5_000),
  stopTimeoutMs: fc.constantFrom(0, 20_000),
});

describe('the lifecycle of the supervisor under random sequences of events', async () => {
  const orders = await fc.sample(fc.tuple(anyOrder, anyBudgets), { numRuns: 5_000, seed: 1 });
  const runs = await Promise.all(orders.map(([events, budgets]) => simulate(events, budgets)));
  const traces = runs.map(({ text }) => text);

  it.each(Object.entries(FORBIDDEN_BEHAVIORS))(
    'the supervisor never performs a forbidden action (case: it never %s)',
    (_, [never, from, to]) => {
      expect(traces.filter((text) => never.test(text))).toEqual([]);
      expect(traces.some((text) => never.test(text.replace(from, to)))).toBe(true);
    },
  );

  it('the supervisor reports why it exited once it has stopped, and never earlier', () => {
    for (const { phase, ending } of runs) expect(phase === 'stopped').toBe(Boolean(ending?.reason.summary));
  });

  it('the supervisor passes on the JVM’s exit code, but exits with 0 after a requested stop and with 70 if the JVM unexpectedly returns 0', () => {
    for (const text of traces) {
      const [, before = '', status, containerCode] =
        />spawn(.*?exit (\d+).*?>kill) >end (\d+)/.exec(text) ?? [];
      const isCleanStop = /TERM|INT|HUP|hold|go dynamic/.test(before) && /^(0|130|143)$/.test(status ?? '');
      expect([text, containerCode]).toEqual([text, isCleanStop ? '0' : status === '0' ? '70' : status]);
    }
  });

  it('the supervisor completes a shutdown after SIGTERM, whatever events came before', async () => {
    const stoppedRuns = orders.map(([events, budgets]) =>
      simulate(`${events}TERM, timer, timer, timer, exit 137`, budgets),
    );
    for (const { text, ending } of await Promise.all(stoppedRuns))
      expect([text, ending]).toEqual([text, expect.anything()]);
  });
});
