import { defineListType, type ValueType } from '../setting.ts';

/** The startup checks against data loss that an operator can override once, by setting a token in ZK_CONSENT. */
export const consentKinds = [
  'empty-volume',
  'other-ensemble',
  'shrink',
  'trust-empty-snapshots',
  'downgrade',
  'other-list',
  'empty-majority',
  'second-quorum',
] as const;
export type ConsentKind = (typeof consentKinds)[number];

/**
 * An entry of ZK_CONSENT, such as `empty-volume:zk-2:1f0c9a3e`, with which an operator accepts the risk of data loss.
 */
export interface Consent {
  /** The startup check to override. */
  readonly kind: ConsentKind;
  /** The name of the pod for which the check is overridden. */
  readonly pod: string;
  /** Eight lowercase hexadecimal digits. */
  readonly token: string;
}

export function formatConsentToken({ kind, pod, token }: Consent): string {
  return `${kind}:${pod}:${token}`;
}

const TOKEN_PATTERN = /^[0-9a-f]{8}$/;

/**
 * Parses ZK_CONSENT, the list of tokens that override startup checks. A malformed token is an error. If it were
 * skipped, the operator would not learn why the override has no effect.
 */
export const consentList: ValueType<readonly Consent[]> = {
  ...defineListType('consent tokens in the form kind:pod:token', parseConsent),
  format: (consents) => consents.map(formatConsentToken).join(','),
};

function parseConsent(entry: string): Consent | undefined {
  const [kindName, pod = '', token = '', ...extraParts] = entry.toLowerCase().split(':');
  const kind = consentKinds.find((candidate) => candidate === kindName);
  if (kind === undefined || pod === '' || extraParts.length > 0 || !TOKEN_PATTERN.test(token))
    return undefined;
  return { kind, pod, token };
}
