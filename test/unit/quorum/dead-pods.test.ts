import { describe, expect, it } from 'vitest';
import {
  type DeadPodEvidence,
  listSuspectAddresses,
  type MemberPod,
  selectDeadPods,
} from '../../../src/quorum/dead-pods.ts';
import { parseConnectedHosts } from '../../../src/quorum/io/silent-hosts.ts';

const member = (id: number) =>
  ({ id, host: `zk-${id}`, serverPort: 2888, electionPort: 3888, role: 'participant' }) as const;
const pod = (id: number, changes: Partial<MemberPod> = {}): MemberPod => ({
  name: `zk-${id}`,
  member: member(id),
  resourceVersion: '1',
  addresses: [`10.0.0.${id}`, `fd00::${id}`],
  isInService: true,
  ...changes,
});
const follower = (id: number) => ({ member: member(id), mode: 'follower' });

const ONE_DEAD_FOLLOWER: DeadPodEvidence = {
  self: { member: member(1), mode: 'leader' },
  voters: [1, 2, 3],
  pods: [pod(2), pod(3)],
  peers: [follower(2)],
  hosts: new Map([
    ['10.0.0.2', 'acknowledging'],
    ['10.0.0.3', 'overdue'],
  ]),
  silentAddresses: ['10.0.0.3'],
};

describe('selectDeadPods', () => {
  it.each<[string, Partial<DeadPodEvidence>, string[] | 'no-quorum']>([
    ['a dead follower', {}, ['zk-3']],
    ['a predecessor, which never connected', { hosts: new Map() }, ['zk-3']],
    ['a dead observer of a single voter', { voters: [1], peers: [] }, ['zk-3']],
    ['a host that has answered a probe', { silentAddresses: [] }, []],
    ['a host that acknowledges again', { hosts: new Map([['10.0.0.3', 'acknowledging']]) }, []],
    ['a host that acknowledges on its other address', { hosts: new Map([['fd00::3', 'acknowledging']]) }, []],
    ['a replaced pod', { pods: [pod(3, { addresses: ['10.0.1.3'] })] }, []],
    ['a pod that gets no clients anyway', { pods: [pod(3, { isInService: false })] }, []],
    ['a member that no longer leads', { self: follower(1) }, 'no-quorum'],
    ['a leader that is cut off', { peers: [], silentAddresses: ['10.0.0.2', '10.0.0.3'] }, 'no-quorum'],
    ['the other follower does not serve', { peers: [{ member: member(2) }] }, 'no-quorum'],
    ['the other follower is stopping', { peers: [{ ...follower(2), isStopping: true }] }, 'no-quorum'],
    ['a quorum only with the silent member', { peers: [follower(3)] }, 'no-quorum'],
    ['an observer in place of a voter', { voters: [1, 3] }, 'no-quorum'],
  ])('%s', (_, changes, expected) => {
    const result = selectDeadPods({ ...ONE_DEAD_FOLLOWER, ...changes });
    expect(result === 'no-quorum' ? result : result.map(({ name }) => name)).toEqual(expected);
  });
});

it('suspects overdue connections, and ready pods without a connection', () => {
  const pods = [pod(2), pod(3), pod(4), pod(5, { isInService: false })];
  expect(listSuspectAddresses(ONE_DEAD_FOLLOWER.hosts, pods)).toEqual(['10.0.0.3', '10.0.0.4']);
});

it("reads from the kernel's table which hosts acknowledge the packets from a port", () => {
  const line = (remote: string, { port = '0B48', state = '01', retransmits = '00', probes = 0 } = {}) =>
    `   1: 0100000A:${port} ${remote}:0B48 ${state} 00000000:00000000 00:00000000 000000${retransmits}  1000        ${probes} 4711 1`;
  const table = [
    '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode',
    line('00000000', { state: '0A' }),
    line('0200000A'),
    line('0200000A', { retransmits: '03' }),
    line('0000000000000000FFFF00000300000A', { retransmits: '0A' }),
    line('000000FD000000000000000004000000', { probes: 2 }),
    line('0500000A', { port: '0885' }),
  ];
  expect(Object.fromEntries(parseConnectedHosts(table.join('\n'), 2888))).toEqual({
    '10.0.0.2': 'acknowledging',
    '10.0.0.3': 'overdue',
    'fd00::4': 'overdue',
  });
});
