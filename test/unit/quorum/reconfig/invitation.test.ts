import { expect, it } from 'vitest';
import type { Member } from '../../../../src/config/ensemble/member.ts';
import { listOvertakenMembers, needsInvitation } from '../../../../src/quorum/reconfig/invitation.ts';
import { createPeer } from '../peer.ts';

const member = (id: number, host: string, role: Member['role'] = 'participant'): Member => ({
  id,
  host,
  role,
  serverPort: 2888,
  electionPort: 3888,
});
const pod = (id: number) => member(id, `zk-${id - 1}.zk`);
const host = (id: number) => member(id, `10.0.0.${id}`);
const observer = member(101, 'zk-observer-0.zk', 'observer');

it.each<[string, Member, Member[], Member[], Member[]]>([
  ['no gap', pod(3), [1, 2, 3, 4, 5].map(pod), [pod(1), pod(2), pod(3), observer], []],
  ['a pod that only the ordinals imply', pod(5), [1, 2, 3].map(pod), [1, 2, 3, 5].map(pod), [pod(4)]],
  ['a host in the settings', host(1), [1, 2, 3].map(host), [1, 3].map(host), [host(2)]],
  ['an address that this voter does not know', host(3), [1, 3].map(host), [1, 3].map(host), []],
  ['asked on an observer', observer, [1, 2, 3].map(pod), [pod(1), pod(3), observer], []],
])('finds the overtaken members: %s', (_, self, configured, members, expected) => {
  const committed = { version: 1n, members };
  expect(listOvertakenMembers({ self, configured, ordinalsStart: 0, committed })).toEqual(expected);
});

it('looks for no pod below the first ordinal', () => {
  const committed = { version: 1n, members: [pod(11), pod(13)] };
  expect(listOvertakenMembers({ self: pod(13), configured: [], ordinalsStart: 10, committed })).toEqual([
    pod(12),
  ]);
});

const JOINING = { quorumLogin: 'require', joinsAs: 'participant' } as const;
const ELECTING = { isElecting: true };

it.each([
  ['finds no leader', createPeer(2, JOINING, ELECTING), true],
  ['is Pending', createPeer(2), false],
  ['has not passed its startup checks', createPeer(2, JOINING), false],
  ['requires no login', createPeer(2, { ...JOINING, quorumLogin: 'both' }, ELECTING), false],
  ['was removed', createPeer(2, { ...JOINING, isRemoved: true }, ELECTING), false],
  ['is stopping', createPeer(2, JOINING, { ...ELECTING, isStopping: true }), false],
  ['takes itself for a voter', createPeer(2, { quorumLogin: 'require' }, ELECTING), false],
])('decides whether to invite a member that %s', (_, peer, expected) => {
  expect(needsInvitation(peer)).toBe(expected);
});
