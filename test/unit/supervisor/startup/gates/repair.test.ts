import { expect, it } from 'vitest';
import { createFinding } from '../../../../../src/findings/finding.ts';
import { predictRepair } from '../../../../../src/supervisor/startup/gates/repair.ts';
import { createPeer } from '../../../quorum/peer.ts';
import { createMember, createObservation, createVolume } from '../member.ts';

const corruption = [
  createFinding('ZK-VOLUME-005', {
    subject: 'snapshot.1',
    problem: 'the file is truncated',
    remedy: 'restore it',
  }),
];

it.each([
  ['passes if the other members form a quorum', '3.9.6', true, ['note ZK-VOLUME-053']],
  ['fails while the other members are down', '3.9.6', false, ['error ZK-VOLUME-005', 'note ZK-VOLUME-053']],
  [
    'fails if the state file records a later epoch than that of the leader',
    '3.9.6',
    true,
    ['error ZK-VOLUME-005', 'note ZK-VOLUME-053'],
    { zxids: ['500000007'], consents: 0 },
  ],
  [
    'fails if ZooKeeper is too old for a repair',
    '3.4.13',
    true,
    ['error ZK-VOLUME-005', 'note ZK-VOLUME-053'],
  ],
])(
  'with ZK_REPAIR=quorum, the "check" command accepts corrupt data only if a sync from the other members could repair it (case: the command %s)',
  async (_case, version, arePeersServing, expected, reached = undefined) => {
    const member = await createMember({ ZK_REPAIR: 'quorum' }, version);
    const { ensembleName, voters } = member;
    const status = {
      ensemble: ensembleName.name,
      domain: ensembleName.domain,
      servers: [],
      voters,
      volume: 'data',
      known: voters,
    } as const;
    const responses = arePeersServing
      ? [
          createPeer(2, status, {
            mode: 'leader',
            report: { entrypoint: {}, zookeeper: { zxid: '0x100000005' } },
          }),
          createPeer(3, status, {
            mode: 'follower',
            report: { entrypoint: {}, zookeeper: { zxid: '0x100000005' } },
          }),
        ]
      : [createPeer(2), createPeer(3)];
    const volume = createVolume(member, { record: { id: 1, members: voters, reached } });
    const findings = predictRepair(createObservation(member, volume, responses), corruption);
    expect(findings.map(({ severity, code }) => `${severity} ${code}`)).toEqual(expected);
  },
);
