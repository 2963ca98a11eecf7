import { type Consent, type ConsentKind, formatConsentToken } from '../config/settings/types/consent-list.ts';
import type { ConsentChecker } from './overridable-errors.ts';

/**
 * The inputs from which a consent token is derived. An operator sets that token in ZK_CONSENT to override a
 * startup error once. Any change to these inputs invalidates the token.
 */
export interface ConsentState {
  /** The pod name. It is part of the token, so that a token for zk-1 is not valid for zk-2. */
  readonly pod: string;
  readonly id: number;
  readonly ensemble: string;
  /** The content of the state file, or an empty string if there is none. */
  readonly stateFileText: string;
  /**
   * An id that distinguishes the data volume from any other volume that is later mounted at the same path.
   */
  readonly volumeId: string;
  digest(text: string): string;
}

/**
 * Derives the one-time token with which an operator can override startup errors of the given kind. It is
 * valid only for the given state of the member and its volume.
 */
export function deriveConsent(kind: ConsentKind, state: ConsentState): Consent {
  const { pod, id, ensemble, stateFileText, volumeId } = state;
  const token = state.digest(JSON.stringify([kind, pod, id, ensemble, stateFileText, volumeId]));
  return { kind, pod: pod.toLowerCase(), token };
}

export function includesConsent(suppliedTokens: readonly Consent[], requiredToken: Consent): boolean {
  return suppliedTokens.some((consent) => formatConsentToken(consent) === formatConsentToken(requiredToken));
}

/**
 * Creates a checker that compares the override tokens from the operator (ZK_CONSENT) with the tokens that are
 * valid for the current state of the volume.
 */
export function createConsentChecker(
  state: ConsentState,
  suppliedTokens: readonly Consent[],
): ConsentChecker {
  return {
    hasConsent: (kind) => includesConsent(suppliedTokens, deriveConsent(kind, state)),
    formatHint: (kind) => formatConsentHint(deriveConsent(kind, state)),
  };
}

/**
 * Returns the advice, for an error message, that tells the operator which ZK_CONSENT value overrides the
 * error.
 */
export function formatConsentHint(consent: Consent, purpose = 'to continue anyway'): string {
  return `${purpose}, this time only, set ZK_CONSENT=${formatConsentToken(consent)}`;
}
