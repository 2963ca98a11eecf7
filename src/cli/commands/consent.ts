import { randomHexDigits } from '../../platform/crypto.ts';
import { deriveConsent } from '../../storage/consent-token.ts';
import { writeConsentFile } from '../../storage/io/marker-files.ts';
import { RESTART_CLIENTS_REMEDY } from '../../storage/overridable-errors.ts';
import { DROP_PRIVILEGES } from '../../supervisor/startup/drop-privileges.ts';
import { describeConfiguredMember, readVolumeState } from '../../supervisor/startup/observation.ts';
import { collectConsentState, getConsentDirectory } from '../../supervisor/startup/services.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import type { FlagsOf } from '../definitions.ts';
import { loadLocalConfig, requireValidConfig } from '../load-config.ts';
import { queryLocalSupervisor } from '../local-supervisor.ts';
import { print } from '../output.ts';

/**
 * The safety checks that the `consent` command can override: an empty volume, and a changed voter list. When
 * one of these checks fails, the supervisor waits for the operator's confirmation. The other safety checks
 * fail the startup instead, so no supervisor is left to receive a confirmation.
 */
const AWAITED_CONSENT_KINDS = ['empty-volume', 'other-list'] as const;

/**
 * Runs `zk-entrypoint consent`, with which an operator overrides the safety check that blocks this member's
 * startup. The waiting member logs a one-time token, and this command passes that token to the supervisor.
 * Exits with code 64 if the token does not match the member's current state.
 */
export async function consent(tokenArgument: string, flags: FlagsOf<'consent'>): Promise<number> {
  const config = requireValidConfig((await loadLocalConfig(flags, DROP_PRIVILEGES)).resolution, 'valid');
  const token = tokenArgument.toLowerCase();
  const member = describeConfiguredMember(config, randomHexDigits(16));
  const consentState = collectConsentState(member, readVolumeState(member));
  const consentKind = AWAITED_CONSENT_KINDS.find(
    (candidate) => deriveConsent(candidate, consentState).token === token,
  );
  // If the health port is disabled, the supervisor cannot be asked and is assumed to be waiting. A wrong assumption is
  // harmless, because the next startup discards an unused token.
  const isWaiting =
    config.settings.healthPort === 0 || (await queryLocalSupervisor(config.settings))?.waiting !== undefined;
  if (consentKind === undefined || !isWaiting)
    throw new CliError(
      ExitCode.wrongFlags,
      `this member is not waiting for the token "${tokenArgument}"; copy the token from the last lines of its log`,
    );
  writeConsentFile(getConsentDirectory(member), token);
  print('consented: the token was accepted, and startup continues within a few seconds');
  if (consentKind === 'empty-volume') print(RESTART_CLIENTS_REMEDY);
  return 0;
}
