/** Lets a gate accept the token with which an operator ends its wait. */

import type { ConsentKind } from '../../../config/settings/types/consent-list.ts';
import { deriveConsent, formatConsentHint, includesConsent } from '../../../storage/consent-token.ts';
import { createConsentUsedFinding } from '../../../storage/overridable-errors.ts';
import type { Observation } from '../../observation.ts';
import type { AwaitedConsentKind } from '../consent-requests.ts';
import type { StartupServices } from '../services.ts';

/** Returns the first kind for which ZK_CONSENT or the `consent` command has supplied the token. */
export function findGivenConsent(
  kinds: readonly ConsentKind[],
  { member, volume }: Observation,
  services: StartupServices,
): ConsentKind | undefined {
  const token = services.consents.takeToken();
  return kinds.find((kind) => {
    const consent = deriveConsent(kind, services.getConsentState(volume));
    return token === consent.token || includesConsent(member.config.settings.consents, consent);
  });
}

/** Reports that an operator has overridden a safety check, and adds the consent to the observation. */
export function recordConsent(
  kind: ConsentKind,
  effectDescription: string,
  observation: Observation,
  services: StartupServices,
): Observation {
  const consent = deriveConsent(kind, services.getConsentState(observation.volume));
  const findings = [createConsentUsedFinding(kind, effectDescription)];
  // The notice that the token was used stays as long as ZK_CONSENT has a token for this pod, to remind the user to
  // remove it. A token from the `consent` command needs no reminder.
  const isConfigured = observation.member.config.settings.consents.some(({ pod }) => pod === consent.pod);
  services.findingStore.recordCheck(kind, findings, () => (isConfigured ? findings : []));
  services.consents.answer();
  return { ...observation, usedConsents: [...observation.usedConsents, consent] };
}

/** Names both ways to give a token, so it takes only the kinds that the `consent` command accepts. */
export function formatConsentAdvice(
  kind: AwaitedConsentKind,
  { volume }: Observation,
  services: StartupServices,
  purpose?: string,
): string {
  const consent = deriveConsent(kind, services.getConsentState(volume));
  return `${formatConsentHint(consent, purpose)}, or run in this container: zk-entrypoint consent ${consent.token}`;
}
