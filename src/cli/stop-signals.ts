const STOP_SIGNALS = ['SIGTERM', 'SIGINT', 'SIGHUP'] as const;

/** Runs `action`, and then `cleanUp`, even if a signal ends the process. */
export async function withStopHandler<T>(cleanUp: () => void, action: () => Promise<T>): Promise<T> {
  const stop = (signal: NodeJS.Signals) => {
    cleanUp();
    process.kill(process.pid, signal);
  };
  for (const signal of STOP_SIGNALS) process.once(signal, stop);
  try {
    return await action();
  } finally {
    cleanUp();
    for (const signal of STOP_SIGNALS) process.off(signal, stop);
  }
}
