import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { buildProcessTags } from '../../support/local-ensemble/processes.ts';

/**
 * Starts one busy-looping process per CPU core, and returns a function that kills them. Their environment
 * contains `runDirectory`, so that the cleanup of the torture run can find them.
 */
export function saturateCpus(runDirectory: string): () => void {
  const env = { ...process.env, ...buildProcessTags(runDirectory) };
  const busyProcesses = Array.from({ length: availableParallelism() }, () =>
    spawn(process.execPath, ['-e', 'for (;;);'], { env, stdio: 'ignore' }),
  );
  return () => {
    for (const child of busyProcesses) child.kill('SIGKILL');
  };
}
