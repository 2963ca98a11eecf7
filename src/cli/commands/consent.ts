import { setTimeout as sleep } from 'node:timers/promises';
import type { Settings } from '../../config/settings/table.ts';
import { monotonicMs } from '../../platform/clock.ts';
import { randomHexDigits } from '../../platform/crypto.ts';
import { deriveConsent } from '../../storage/consent-token.ts';
import { consumeConsentFile, hasConsentFile, writeConsentFile } from '../../storage/io/marker-files.ts';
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

const DECISION_TIMEOUT_MS = 60_000;
/** Longer than the supervisor caches /status. */
const POLL_INTERVAL_MS = 250;

/**
 * Runs `zk-entrypoint consent`, with which an operator overrides the safety check that blocks this member's
 * startup. The waiting member logs a one-time token, and this command passes that token to the supervisor.
 * Exits with code 64 if the token does not match the member's current state, and with 69 if the supervisor refuses it.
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
  if (flags.allowEmptyMajority && consentKind !== 'empty-volume')
    throw new CliError(
      ExitCode.wrongFlags,
      'this member waits because its voter list has changed, not because it has no data; omit --allow-empty-majority',
    );
  const directory = getConsentDirectory(member);
  writeConsentFile(
    directory,
    flags.allowEmptyMajority ? deriveConsent('empty-majority', consentState).token : token,
  );
  if (config.settings.healthPort === 0) {
    print('the token was passed on; the log of this member shows whether it is accepted');
    return 0;
  }
  if (consentKind === 'empty-volume') await waitUntilAccepted(directory, config.settings);
  print('consented: the token was accepted, and startup continues within a few seconds');
  if (consentKind === 'empty-volume') print(RESTART_CLIENTS_REMEDY);
  return 0;
}

/** Waits until the supervisor has checked that the voters without data stay a minority. Throws if it has refused. */
async function waitUntilAccepted(directory: string, settings: Settings): Promise<void> {
  const deadlineMs = monotonicMs() + DECISION_TIMEOUT_MS;
  while (monotonicMs() < deadlineMs) {
    const wasRead = !hasConsentFile(directory);
    await sleep(POLL_INTERVAL_MS);
    const status = await queryLocalSupervisor(settings);
    if (status === undefined) continue;
    const { waiting, member } = status;
    if (waiting === undefined && member !== undefined) return;
    if (waiting !== undefined && wasRead && (member?.emptyVote ?? 'no') === 'no')
      throw new CliError(ExitCode.noAnswer, `the consent was refused: ${waiting.remedy}`);
  }
  const outcome =
    consumeConsentFile(directory) === undefined ? 'has not decided yet' : 'did not ask for the token';
  throw new CliError(ExitCode.noAnswer, `this member ${outcome}; its log says what it waits for`);
}
