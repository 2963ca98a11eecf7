import { describe, expect, it } from 'vitest';
import { consentKinds } from '../../../src/config/settings/types/consent-list.ts';
import { computeShortDigest } from '../../../src/platform/crypto.ts';
import {
  type ConsentState,
  createConsentChecker,
  deriveConsent,
  formatConsentHint,
} from '../../../src/storage/consent-token.ts';
import { applyConsents } from '../../../src/storage/overridable-errors.ts';

const state: ConsentState = {
  pod: 'zk-2',
  id: 3,
  ensemble: 'zk (zk-headless.default)',
  stateFileText: '{"format":1}\n',
  volumeId: '131:1700000000000',
  digest: computeShortDigest,
};
const token = (overrides: Partial<ConsentState> = {}, kind: (typeof consentKinds)[number] = 'empty-volume') =>
  deriveConsent(kind, { ...state, ...overrides }).token;

describe('the ZK_CONSENT token with which a user overrides a startup error', () => {
  it.each<[string, Partial<ConsentState>]>([
    ['another pod', { pod: 'zk-1' }],
    ['another id', { id: 2 }],
    ['another ensemble', { ensemble: 'zk (other)' }],
    ['a modified state file', { stateFileText: '{"format":1,"consents":[]}\n' }],
    ['another volume', { volumeId: '132:1700000000000' }],
  ])('the token changes if the member or the state of its volume changes (case: %s)', (_, overrides) => {
    expect(token(overrides)).not.toBe(token());
  });

  it('the token is deterministic, and differs for each type of error', () => {
    expect(token()).toBe(token());
    expect(new Set(consentKinds.map((kind) => token({}, kind))).size).toBe(consentKinds.length);
  });

  it('the token is printed in the form that ZK_CONSENT accepts', () => {
    expect(formatConsentHint(deriveConsent('shrink', state))).toMatch(/ZK_CONSENT=shrink:zk-2:[0-9a-f]{8}$/);
  });
});

describe('overriding startup errors with ZK_CONSENT tokens', () => {
  const supplied = [deriveConsent('downgrade', state), { ...deriveConsent('shrink', state), pod: 'zk-1' }];

  it('a token overrides only the type of error that it was issued for, and only on the pod that it names', () => {
    const errors = (['trust-empty-snapshots', 'shrink', 'downgrade', 'downgrade'] as const).map(
      (kind) =>
        ({ kind, code: 'ZK-VOLUME-014', subject: '/data', problem: 'is newer', remedy: 'wait' }) as const,
    );
    const { findings, usedConsents } = applyConsents(errors, createConsentChecker(state, supplied));
    expect(findings.map(({ code }) => code)).toEqual([
      'ZK-VOLUME-014',
      'ZK-VOLUME-014',
      'ZK-VOLUME-029',
      'ZK-VOLUME-029',
    ]);
    expect(usedConsents).toEqual(['downgrade']);
    expect(findings[0]?.remedy).toMatch(/^wait, or, to continue anyway/);
  });

  it('an error message does not suggest a ZK_CONSENT token where overriding errors is disabled', () => {
    const errors = {
      kind: 'shrink',
      code: 'ZK-VOLUME-025',
      subject: '/d',
      problem: 'p',
      remedy: 'r',
    } as const;
    expect(applyConsents([errors], undefined)).toMatchObject({
      findings: [{ remedy: 'r' }],
      usedConsents: [],
    });
  });

  it('a token is no longer accepted once zk-entrypoint’s state file on the volume has changed', () => {
    expect(createConsentChecker({ ...state, stateFileText: '' }, supplied).hasConsent('downgrade')).toBe(
      false,
    );
  });
});
