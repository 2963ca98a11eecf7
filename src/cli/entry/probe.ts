import { duration } from '../../config/settings/types/numbers.ts';
import { probe } from '../commands/probe.ts';

// Do not rename the exports `run` and `exit`, because the bin/zk-entrypoint script calls them.
export { exitImmediately as exit } from '../../platform/process/exit.ts';

/**
 * Runs the `live` or `ready` command without loading the full CLI. Only the --timeout flag is supported here.
 * For any other arguments it returns undefined, and the caller then runs the full CLI.
 */
export function run(args: readonly string[]): Promise<number> | undefined {
  const [commandName, flag, flagValue, ...extraArgs] = args;
  if ((commandName !== 'live' && commandName !== 'ready') || extraArgs.length > 0) return undefined;
  if (flag === undefined) return probe(commandName);
  const parsedTimeout =
    flag === '--timeout' && flagValue !== undefined ? duration.parse(flagValue) : undefined;
  return parsedTimeout?.ok ? probe(commandName, parsedTimeout.value) : undefined;
}
