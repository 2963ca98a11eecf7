import { describe, expect, it } from 'vitest';
import {
  type VolumeIdentityInput,
  validateVolumeIdentity,
} from '../../../../src/quorum/startup/volume-identity.ts';
import type { StateFileData } from '../../../../src/storage/state-file.ts';

const stateFile = (overrides: Partial<StateFileData>): VolumeIdentityInput['stateFileResult'] => ({
  kind: 'valid',
  stateData: {
    format: 1,
    ensemble: { name: 'zk', domain: null },
    id: 1,
    role: 'participant',
    members: [1, 2, 3],
    firstStart: '2026-01-02T03:04:05.678Z',
    lastCleanStop: null,
    zookeeper: '3.9.6',
    dataLogDir: '/log',
    consents: [],
    ...overrides,
  },
});

/**
 * Validates a state file on behalf of member 1 of a three-member ensemble. By default, the volume has data
 * from serving clients.
 */
function validate(
  stateFileResult: VolumeIdentityInput['stateFileResult'],
  overrides: Partial<VolumeIdentityInput> = {},
) {
  return validateVolumeIdentity({
    path: '/data/zk-entrypoint.json',
    stateFileResult,
    id: 1,
    ensemble: { name: 'zk', domain: null },
    voters: [1, 2, 3],
    hasPeers: true,
    data: 'served',
    epoch: 1,
    consents: { hasConsent: () => false, formatHint: (kind) => `consent ${kind}` },
    ...overrides,
  });
}

describe('checking at startup that a volume belongs to this member', () => {
  it('a cloned volume that still has the host names of the original ensemble is refused, even if the user confirms the risk', () => {
    const { findings, usedConsents } = validate(stateFile({ ensemble: { name: 'payments', domain: null } }), {
      formerHost: 'payments-0.payments',
      consents: { hasConsent: () => true, formatHint: (kind) => `consent ${kind}` },
    });
    expect(usedConsents).toEqual([]);
    expect(findings).toMatchObject([
      { code: 'ZK-VOLUME-021', remedy: expect.stringMatching(/Move to another namespace/) },
    ]);
    expect(findings[0]?.remedy).not.toContain('consent');
  });

  it.each<[string, VolumeIdentityInput['stateFileResult'], string[], Partial<VolumeIdentityInput>?]>([
    ['accepts the volume of this member', stateFile({}), []],
    ['refuses the volume of another member', stateFile({ id: 2 }), ['error ZK-VOLUME-001']],
    [
      'refuses the volume of another ensemble',
      stateFile({ ensemble: { name: 'payments', domain: null } }),
      ['error ZK-VOLUME-021'],
    ],
    ['accepts a volume without a state file', { kind: 'absent' }, []],
    [
      'warns if a volume has ensemble data but no state file, and the server would start standalone',
      { kind: 'absent' },
      ['warning ZK-VOLUME-026'],
      { voters: [1], hasPeers: false },
    ],
    [
      'accepts a standalone volume without a state file',
      { kind: 'absent' },
      [],
      { hasPeers: false, epoch: 0 },
    ],
    [
      'refuses an unreadable state file',
      { kind: 'unreadable', problem: 'is empty' },
      ['error ZK-VOLUME-023'],
    ],
    [
      'refuses a server list that drops most of the previous voters',
      stateFile({ members: [1, 4, 5, 6, 7] }),
      ['error ZK-VOLUME-025'],
    ],
    [
      'warns about a scale-down whose old and new quorums may not overlap',
      stateFile({ members: [1, 2, 3, 4, 5] }),
      ['warning ZK-VOLUME-026'],
    ],
    [
      'refuses a standalone server that has lost its data',
      stateFile({ members: [1] }),
      ['error ZK-VOLUME-027'],
      { voters: [1], data: 'empty', hasPeers: false },
    ],
  ])(
    'the member id, ensemble name and voters recorded on the volume are compared with the current settings (case: the check %s)',
    (_, disk, codes, overrides) => {
      expect(validate(disk, overrides).findings.map(({ severity, code }) => `${severity} ${code}`)).toEqual(
        codes,
      );
    },
  );

  it.each<[string, VolumeIdentityInput['stateFileResult'], Partial<VolumeIdentityInput>?]>([
    ['other-ensemble', stateFile({ ensemble: { name: 'payments', domain: null } })],
    ['shrink', stateFile({ members: [1, 4, 5, 6, 7] })],
    ['empty-volume', stateFile({ members: [1] }), { voters: [1], data: 'empty', hasPeers: false }],
  ])(
    'a volume that would be refused is accepted if the user confirms the risk with a ZK_CONSENT token (risk: "%s")',
    (kind, disk, overrides) => {
      const consents: VolumeIdentityInput['consents'] = {
        hasConsent: (requested) => requested === kind,
        formatHint: () => '',
      };
      const { findings, usedConsents } = validate(disk, { ...overrides, consents });
      expect([findings.map(({ code }) => code), usedConsents]).toEqual([['ZK-VOLUME-029'], [kind]]);
      expect(findings[0]?.remedy.includes('restart the clients')).toBe(kind !== 'other-ensemble');
    },
  );
});
