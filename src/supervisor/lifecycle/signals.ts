/** The signals that request a shutdown. SIGHUP is sent when a terminal closes. */
export const stopSignals = ['SIGTERM', 'SIGINT', 'SIGHUP'] as const;
export type StopSignal = (typeof stopSignals)[number];

/**
 * The signals that the supervisor catches and ignores, because by default they would terminate or stop the process
 * (signal(7)). SIGKILL and SIGSTOP cannot be caught. Signals that indicate a crash are left out, and so are real-time
 * signals, for which Node has no names.
 */
export const ignoredSignals = [
  'SIGUSR2',
  'SIGALRM',
  'SIGVTALRM',
  'SIGPROF',
  'SIGXCPU',
  'SIGXFSZ',
  'SIGIO',
  'SIGPWR',
  'SIGSTKFLT',
  'SIGTTIN',
  'SIGTTOU',
] as const;
export const caughtSignals = [...stopSignals, 'SIGQUIT', 'SIGUSR1', ...ignoredSignals] as const;
export type CaughtSignal = (typeof caughtSignals)[number];

export function isStopSignal(signal: CaughtSignal): signal is StopSignal {
  return stopSignals.some((stopSignal) => stopSignal === signal);
}
