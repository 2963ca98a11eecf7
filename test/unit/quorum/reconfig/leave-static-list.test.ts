import { describe, expect, it } from 'vitest';
import type { Ensemble, Member } from '../../../../src/config/ensemble/member.ts';
import type { MemberStatus } from '../../../../src/quorum/member-status.ts';
import type { Peer } from '../../../../src/quorum/peer.ts';
import {
  decideStaticListStart,
  formatStaticMemberIds,
  getPreviousStaticEnsemble,
  maySwitchToDynamicConfig,
} from '../../../../src/quorum/reconfig/leave-static-list.ts';
import { createPeer } from '../peer.ts';
import { createConfiguration } from './model.ts';

const THREE = ['1=a:2888:3888', '2=b:2888:3888', '3=c:2888:3888'];
const oldVersionStatus: Partial<MemberStatus> = { volume: 'data', servers: THREE, voters: [1, 2, 3, 4, 5] };
const serving = { mode: 'follower' };
const committed = createConfiguration([1, 2, 3], 10n);
/**
 * The peer states that the test cases in this file refer to by name:
 * - `silent`: the peer is unreachable.
 * - `plain`: the peer runs ZooKeeper without zk-entrypoint.
 * - `old`: the peer runs a zk-entrypoint version without dynamic membership.
 * - `listed`: the peer supports reconfig but still uses the static server list.
 * - `soon`: the peer is about to restart with dynamic configuration.
 * - `now`: the peer already runs with dynamic configuration.
 * - `kept`: the peer has ZK_MEMBERSHIP=static, although it has stored a dynamic configuration.
 */
const PEERS: Readonly<
  Record<string, readonly [status?: Partial<MemberStatus> | undefined, overrides?: Partial<Peer>]>
> = {
  silent: [],
  plain: [undefined, serving],
  old: [oldVersionStatus, serving],
  listed: [{ ...oldVersionStatus, changes: 'later' }, serving],
  soon: [{ ...oldVersionStatus, changes: 'soon' }, serving],
  now: [{ ...oldVersionStatus, changes: 'now' }, serving],
  // This peer runs the first zk-entrypoint version that supported dynamic membership. The status of that
  // version has no `changes` field.
  committed: [oldVersionStatus, { ...serving, committed }],
  kept: [
    { ...oldVersionStatus, changes: 'never' },
    { ...serving, committed },
  ],
  empty: [{ ...oldVersionStatus, changes: 'later', volume: 'empty' }],
  down: [{ ...oldVersionStatus, changes: 'soon' }],
  stopping: [
    { ...oldVersionStatus, changes: 'soon' },
    { ...serving, isStopping: true },
  ],
  'committed-down': [oldVersionStatus, { committed }],
  'other-list': [{ ...oldVersionStatus, servers: THREE.slice(0, 2) }, serving],
};

/**
 * Parses a list of peers such as `2 soon, 3 leads old`. Each entry has a server id, the word `leads` if the
 * peer is the leader, and a key of PEERS.
 */
const parsePeers = (text: string) =>
  text.split(', ').map((description) => {
    const [id, ...states] = description.split(' ');
    const [status, overrides] = PEERS[states.at(-1) ?? ''] ?? [];
    return createPeer(Number(id), status, {
      ...overrides,
      ...(states[0] === 'leads' ? { mode: 'leader' } : {}),
    });
  });

const inputFor = (volume: 'fresh' | 'static' | 'committed') => ({
  myid: 1,
  localConfig: volume === 'committed' ? committed : undefined,
  hasNeverServed: volume === 'fresh',
});

it.each<[string, 'fresh' | 'static' | 'committed', string]>([
  ['its peers run a version without dynamic membership', 'static', '2 old, 3 leads old'],
  ['its peers support reconfig but none was requested', 'static', '2 listed, 3 leads listed'],
  ['it has data from a static ensemble and no peer responds', 'static', '2 silent, 3 silent'],
  ['its volume is empty and its peers use the static list', 'fresh', '2 listed, 3 leads old'],
  ['a reconfig was requested but the leader does not support it', 'static', '2 soon, 3 leads old'],
  [
    'it has a committed configuration but the leader has a static list with the same members',
    'committed',
    '2 old, 3 leads old',
  ],
])(
  'despite ZK_MEMBERSHIP=dynamic, a member starts with the static server list if its peers may still be using that list (case: %s)',
  (_case, volume, peers) => {
    expect(decideStaticListStart({ ...inputFor(volume), members: [1, 2, 3], peers: parsePeers(peers) })).toBe(
      'static-list',
    );
  },
);

it.each<[string, 'fresh' | 'static' | 'committed', string]>([
  ['all members have empty volumes', 'fresh', '2 empty, 3 empty'],
  ['a reconfig was requested and all peers support it', 'static', '2 soon, 3 leads soon'],
  ['one peer has already switched', 'static', '2 now, 3 leads soon'],
  ['a reconfig was requested and the only responding peer supports it', 'static', '2 silent, 3 leads soon'],
  ['the leader has a committed configuration', 'static', '2 old, 3 leads committed'],
  [
    'a follower has a committed configuration and all peers support reconfig',
    'static',
    '2 listed, 3 committed',
  ],
  [
    'it has a committed configuration and the leader has a static list with other members',
    'committed',
    '2 old, 3 leads other-list',
  ],
  ['it has a committed configuration and there is no leader', 'committed', '2 old, 3 silent'],
])(
  'a member with ZK_MEMBERSHIP=dynamic starts with dynamic configuration unless its peers still need the static server list (case: %s)',
  (_case, volume, peers) => {
    expect(decideStaticListStart({ ...inputFor(volume), members: [1, 2, 3], peers: parsePeers(peers) })).toBe(
      'no',
    );
  },
);

it('a new member waits until its peers have switched from the static server list to dynamic configuration', () => {
  const input = { ...inputFor('fresh'), myid: 4, members: [1, 2, 3, 4] };
  expect(decideStaticListStart({ ...input, peers: parsePeers('1 now, 2 soon, 3 leads soon') })).toBe('wait');
  expect(decideStaticListStart({ ...input, peers: parsePeers('1 now, 2 soon, 3 leads committed') })).toBe(
    'no',
  );
});

it('a single server with ZK_MEMBERSHIP=dynamic starts with dynamic configuration without waiting', () => {
  expect(decideStaticListStart({ ...inputFor('static'), members: [1], peers: [] })).toBe('no');
});

it.each<[string, number, string, Partial<Parameters<typeof maySwitchToDynamicConfig>[0]>?]>([
  ['it is the follower with the lowest id', 1, '2 leads soon, 3 soon'],
  ['all followers with lower ids have switched', 3, '1 now, 2 leads soon'],
  ['it is the leader and all followers have switched', 2, '1 now, 3 now', { isLeader: true }],
  [
    'one of five voters is permanently gone, and the rest keep quorum',
    1,
    '2 leads soon, 3 soon, 4 soon',
    { voters: [1, 2, 3, 4, 5] },
  ],
  ['there are two voters and the other one is serving', 1, '2 leads soon', { voters: [1, 2] }],
  [
    'it is not serving and a peer has a committed configuration',
    3,
    '1 committed-down, 2 soon',
    { isServing: false },
  ],
])(
  'members restart one at a time to switch to dynamic configuration, and a member proceeds when its turn comes (case: %s)',
  (_case, myid, peers, overrides) => {
    const input = { myid, isLeader: false, isServing: true, voters: [1, 2, 3], peers: parsePeers(peers) };
    expect(maySwitchToDynamicConfig({ ...input, ...overrides })).toBe(true);
  },
);

it.each<[string, number, string, Partial<Parameters<typeof maySwitchToDynamicConfig>[0]>?]>([
  ['a follower with a lower id has not switched yet', 3, '1 soon, 2 leads soon'],
  ['it is the leader and a follower has not switched yet', 2, '1 now, 3 soon', { isLeader: true }],
  ['a peer is unreachable', 1, '2 leads soon, 3 silent'],
  ['a peer runs a version without dynamic membership', 1, '2 leads soon, 3 old'],
  ['a peer is not serving', 1, '2 leads soon, 3 down'],
  ['a peer is stopping', 1, '2 leads soon, 3 stopping'],
  ['one of three voters is permanently gone, so the rest would have no quorum', 1, '2 leads soon'],
  ['it is not serving and no peer has a committed configuration', 3, '1 soon, 2 soon', { isServing: false }],
])(
  'a member delays the restart that enables dynamic configuration if a peer is not ready or must restart first (case: %s)',
  (_case, myid, peers, overrides) => {
    const input = { myid, isLeader: false, isServing: true, voters: [1, 2, 3], peers: parsePeers(peers) };
    expect(maySwitchToDynamicConfig({ ...input, ...overrides })).toBe(false);
  },
);

it('a peer blocks a reconfig only if it has data and cannot switch to dynamic membership', () => {
  const all = '1 old, 2 kept, 3 listed, 4 committed, 5 empty, 6 plain, 7 silent';
  expect(formatStaticMemberIds(parsePeers(all))).toBe('1, 2');
});

describe('reconstructing the static server list that a member last used', () => {
  const member = (id: number, host = `zk-${id - 1}.zk`): Member => {
    return { id, host, serverPort: 2888, electionPort: 3888, role: 'participant' };
  };
  const desired = (...ids: readonly number[]): Ensemble => {
    return { myid: 1, name: 'zk-0', self: member(1), members: ids.map((id) => member(id)) };
  };

  const stateFile = (voters: number[], hosts = {}) => ({ members: [], begun: { voters, epoch: 1, hosts } });

  it.each<[string, number[], number[] | undefined, number[]]>([
    [
      'has the voters from the state file if the settings have added members since',
      [1, 2, 3, 4, 5],
      [1, 2, 3],
      [1, 2, 3],
    ],
    ['has the members from the settings if there is no state file', [1, 2, 3], undefined, [1, 2, 3]],
    [
      'has the members from the settings if the state file does not list this member as a voter',
      [1, 2],
      [2, 3],
      [1, 2],
    ],
  ])(
    'the previous server list is taken from the state file, or from the settings as a fallback (case: the list %s)',
    (_case, settings, voters, expected) => {
      const list = getPreviousStaticEnsemble(desired(...settings), voters && stateFile(voters));
      expect(list.members.map(({ id }) => id)).toEqual(expected);
    },
  );

  it('if the settings no longer list a voter, its host name comes from the state file on the volume', () => {
    const hosts = { 1: 'zk-0.zk', 2: 'zk-1.zk', 3: 'other.zk' };
    const list = getPreviousStaticEnsemble(desired(1), stateFile([1, 2, 3], hosts));
    expect(list.members).toContainEqual(member(3, 'other.zk'));
  });
});
