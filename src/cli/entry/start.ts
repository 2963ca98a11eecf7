import { execInitIfPid1 } from '../../platform/process/init.ts';
import { start } from '../commands/start.ts';

// Do not rename the exports `run` and `exit`, because the bin/zk-entrypoint script calls them.
export { exitImmediately as exit } from '../../platform/process/exit.ts';

/**
 * Runs the `start` command without loading the full CLI, which reduces the memory usage of the supervisor. If
 * there are flags, it returns undefined, and the caller then runs the full CLI.
 */
export function run(args: readonly string[]): Promise<number> | undefined {
  return args.length === 1 ? start({}, execInitIfPid1()) : undefined;
}
