import { waitForReplacement } from '../backup/io/request-replacement.ts';
import type { LocalMember } from '../backup/local-member.ts';
import { DROP_PRIVILEGES } from '../supervisor/startup/drop-privileges.ts';
import { describeLocalMember } from '../supervisor/startup/gates/restore.ts';
import { readInitialObservation } from '../supervisor/startup/initial-observation.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';
import { type ConfigFlags, loadLocalConfig, requireValidConfig } from './load-config.ts';
import { findSupervisorUser } from './supervisor-process.ts';

/**
 * Loads the configuration and the stored state of the member in this container. If the command runs as root,
 * it switches to ZooKeeper's user, because the restored files must belong to that user.
 */
export async function loadLocalMember(
  flags: ConfigFlags,
  { waitsForReplacement = false } = {},
): Promise<LocalMember> {
  const { resolution } = await loadLocalConfig(flags, DROP_PRIVILEGES);
  const serverUid = findSupervisorUser(resolution.settings.confDir)?.uid;
  // The supervisor would neither take this command's requests, nor be able to use its files.
  if (serverUid !== undefined && serverUid !== process.geteuid?.())
    throw new CliError(
      ExitCode.noAnswer,
      `the server runs as uid ${serverUid}, but this command as uid ${process.geteuid?.()}; run it as the server's user`,
    );
  const config = requireValidConfig(resolution, 'valid');
  if (waitsForReplacement) await waitForReplacement(config.settings);
  return describeLocalMember(readInitialObservation(config, '').observation, config, resolution);
}
