import type { ConsentKind } from '../config/settings/types/consent-list.ts';
import { createFinding, type Finding, formatProblem } from '../findings/finding.ts';
import { extendAdvice, type PlatformAdvice } from '../util/platform-advice.ts';

/** A startup error that an operator can override once by setting a consent token in ZK_CONSENT. */
export interface OverridableError extends Pick<Finding, 'code' | 'subject' | 'problem'> {
  readonly kind: ConsentKind;
  readonly remedy: string | PlatformAdvice;
}

/**
 * Checks whether the operator has supplied a valid one-time token (ZK_CONSENT) to override a kind of startup
 * error on this member.
 */
export interface ConsentChecker {
  hasConsent(kind: ConsentKind): boolean;
  /**
   * Returns the advice, for an error message, that tells the operator which ZK_CONSENT value overrides the
   * error.
   */
  formatHint(kind: ConsentKind): string;
}

/**
 * The errors, warnings and notes to report, and the kinds of ZK_CONSENT token that have overridden an error.
 */
export interface OverrideResult {
  readonly findings: Finding[];
  readonly usedConsents: readonly ConsentKind[];
}

/**
 * Applies the operator's ZK_CONSENT tokens to startup errors. An error with a matching token becomes a note.
 * Any other error remains, and gains instructions for overriding it. If `consents` is undefined, no override
 * is accepted or offered.
 */
export function applyConsents(
  errors: readonly OverridableError[],
  consents: ConsentChecker | undefined,
): OverrideResult {
  const usedKinds = new Set<ConsentKind>();
  const findings = errors.map(({ kind, code, subject, problem, remedy }) => {
    if (!consents?.hasConsent(kind))
      return createFinding(code, {
        subject,
        problem,
        remedy: consents
          ? extendAdvice(remedy, (advice) => `${advice}, or, ${consents.formatHint(kind)}`)
          : remedy,
      });
    usedKinds.add(kind);
    return createConsentUsedFinding(kind, formatProblem({ subject, problem }));
  });
  return { findings, usedConsents: [...usedKinds] };
}

/**
 * The advice for an operator who has overridden an error and may thereby have lost writes. A server rejects
 * clients that have seen a later zxid than its own (ZooKeeperServer.processConnectRequest).
 */
export const RESTART_CLIENTS_REMEDY =
  'if writes were lost, restart the clients that ZooKeeper rejects because they have seen those writes';

/** Creates the note that tells the operator that a ZK_CONSENT token has overridden a startup error. */
export function createConsentUsedFinding(kind: ConsentKind, overriddenProblem: string): Finding {
  const mayLoseWrites = kind === 'empty-volume' || kind === 'shrink';
  return createFinding('ZK-VOLUME-029', {
    subject: 'ZK_CONSENT',
    problem: `the consent token for ${kind} was accepted (${overriddenProblem})`,
    remedy: `remove ZK_CONSENT if it is set (the token is valid only once)${mayLoseWrites ? `, and ${RESTART_CLIENTS_REMEDY}` : ''}`,
  });
}
