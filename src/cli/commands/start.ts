import { startThreadPool } from '../../platform/process/thread-pool.ts';
import { type ConfigLoader, runSupervisor } from '../../supervisor/run.ts';
import { CHOWN_AND_DROP_PRIVILEGES } from '../../supervisor/startup/drop-privileges.ts';
import { ExitCode } from '../../util/exit-codes.ts';
import type { FlagsOf } from '../definitions.ts';
import { buildResolveOptions, resolveInProcess } from '../load-config.ts';
import { createLocalMachine } from '../machine.ts';

/**
 * Hung volumes can block five threads: the two queues of volume-queue.ts, the disk space check and two probes. The
 * others remain for DNS lookups and the log.
 */
const THREAD_POOL_SIZE = 8;

/**
 * Runs `zk-entrypoint start`, and returns the exit code of the container. `initWarning` is a warning to log
 * if there is a problem with the container's init process (PID 1).
 */
export function start(flags: FlagsOf<'start'>, initWarning: string | undefined): Promise<number> {
  // If Node exits early because its event loop is empty, the exit code must not be 0.
  process.exitCode = ExitCode.bug;
  startThreadPool(THREAD_POOL_SIZE);
  const loadConfig: ConfigLoader = async (waiting) =>
    resolveInProcess(
      createLocalMachine(),
      { ...(await buildResolveOptions(flags)), versionAssumption: { kind: 'nothing' } },
      { waitForVolumes: (directories) => waiting.waitForVolumes(directories), ...CHOWN_AND_DROP_PRIVILEGES },
    );
  return runSupervisor(loadConfig, initWarning);
}
