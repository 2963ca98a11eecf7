import { cleanUpWorkspace } from './workspace.ts';

// This watchdog cleans up after a torture run that was killed. Stdin is a pipe from the run's process, and
// closes whenever that process exits, even on SIGKILL. A run that has cleaned up by itself writes to the pipe
// first, and the watchdog then does nothing.
const [directory, runId] = process.argv.slice(2);
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {});
let hasRunCleanedUp = false;
process.stdin.on('data', () => {
  hasRunCleanedUp = true;
});
process.stdin.once('close', () => {
  if (directory !== undefined && !hasRunCleanedUp)
    void cleanUpWorkspace({ directory, runId: Number(runId) }, { keep: false });
});
