import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const DEFAULT_WATCHDOG_SCRIPT = new URL('watchdog.ts', import.meta.url);

/**
 * Starts a watchdog process. If the current process dies, the watchdog kills the ensemble's processes and
 * removes `directory`. Returns a function that ends the watchdog, to be called after a normal cleanup.
 */
export function startWatchdog(
  directory: string,
  watchdogScript = DEFAULT_WATCHDOG_SCRIPT,
  ...args: readonly string[]
): () => void {
  const watchdog = spawn(process.execPath, [fileURLToPath(watchdogScript), directory, ...args], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  watchdog.unref();
  // An ensemble may be closed twice, so the returned function must tolerate a second call.
  return () => {
    if (!watchdog.stdin.writableEnded) watchdog.stdin.end('done');
  };
}
