import type { MemberReport } from '../../../src/backup/restore-protocol.ts';
import type { Member } from '../../../src/config/ensemble/member.ts';

export const GIB = 2 ** 30;
export const memberOf = (id: number, role: Member['role'] = 'participant'): Member => ({
  id,
  host: `zk-${id - 1}.zk`,
  serverPort: 2888,
  electionPort: 3888,
  role,
});
export const THREE_VOTERS = [1, 2, 3].map((id) => memberOf(id));

export function reportOf(id: number, overrides: Partial<MemberReport> = {}): MemberReport {
  return {
    pod: `zk-${id - 1}`,
    id,
    fingerprint: `volume-${id}`,
    ensemble: { name: 'zk', domain: 'zk' },
    members: THREE_VOTERS,
    zookeeper: '3.9.6',
    heapBytes: GIB,
    maxRecordBytes: 2_000_000,
    hasExtendedTypes: false,
    dataVolume: { freeBytes: GIB, sizeBytes: GIB },
    snapshotBytes: 0,
    hasData: true,
    epoch: 7,
    isOnHold: false,
    hasHealthPort: true,
    quarantines: [],
    ...overrides,
  };
}
