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

describe('a ZK_CONSENT token, which overrides one startup error', () => {
  it.each<[string, Partial<ConsentState>]>([
    ['another pod', { pod: 'zk-1' }],
    ['another id', { id: 2 }],
    ['another ensemble', { ensemble: 'zk (other)' }],
    ['a modified state file', { stateFileText: '{"format":1,"consents":[]}\n' }],
    ['another volume', { volumeId: '132:1700000000000' }],
  ])('the token is different for a different member or volume state (case: %s)', (_, overrides) => {
    expect(token(overrides)).not.toBe(token());
  });

  it('the same member and volume state always give the same token, and each kind of error has its own token', () => {
    expect(token()).toBe(token());
    expect(new Set(consentKinds.map((kind) => token({}, kind))).size).toBe(consentKinds.length);
  });

  it('the token is printed in the form that ZK_CONSENT accepts', () => {
    expect(formatConsentHint(deriveConsent('shrink', state))).toMatch(/ZK_CONSENT=shrink:zk-2:[0-9a-f]{8}$/);
  });
});

describe('the tokens supplied in ZK_CONSENT', () => {
  const supplied = [deriveConsent('downgrade', state), { ...deriveConsent('shrink', state), pod: 'zk-1' }];

  it('a token overrides only errors of its own kind, and only on the pod that it names', () => {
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

  it('an error message does not suggest ZK_CONSENT if the caller does not allow errors to be overridden', () => {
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

  it('a token becomes invalid when the state file changes', () => {
    expect(createConsentChecker({ ...state, stateFileText: '' }, supplied).hasConsent('downgrade')).toBe(
      false,
    );
  });
});
