import { parsePodListing } from '../quorum/restart/pod-listing.ts';
import { DROP_PRIVILEGES } from '../supervisor/startup/drop-privileges.ts';
import { readInitialObservation } from '../supervisor/startup/initial-observation.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';
import type { FlagsOf } from './definitions.ts';
import { loadLocalConfig, requireValidConfig } from './load-config.ts';
import { readFlagFile } from './read-flag-file.ts';

/** Reads the plugin's listing from standard input, and the configuration of the local member. */
export async function readPlanInput(flags: Pick<FlagsOf<'plan-restart'>, 'envFile'>) {
  const text = await readFlagFile('standard input', '/dev/stdin', 'a pod listing');
  const listing = parsePodListing(text);
  if (listing === undefined)
    throw new CliError(ExitCode.noAnswer, 'standard input is not a complete pod listing; use kubectl zk');
  const config = requireValidConfig((await loadLocalConfig(flags, DROP_PRIVILEGES)).resolution, 'parsed');
  return { text, listing, member: readInitialObservation(config, '').observation.member };
}
