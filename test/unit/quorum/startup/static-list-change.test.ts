import { describe, expect, it } from 'vitest';
import type { Peer } from '../../../../src/quorum/peer.ts';
import {
  decideVoterChange,
  type VoterChangeInput,
} from '../../../../src/quorum/startup/static-list-change.ts';
import type { VoterSet } from '../../../../src/quorum/voter-sets.ts';
import { createPeer } from '../peer.ts';

const parseVoters = (digits: string): VoterSet => [...digits].map(Number);

/**
 * Parses a list of peers such as `1 serves 123, 2 waits 12345 after 123, 4 silent`. In this example:
 * - Peer 1 is serving with the voters 1, 2 and 3.
 * - Peer 2 is waiting to start with the voters 1 to 5, and last served with the voters 1 to 3.
 * - Peer 4 is unreachable.
 */
function parsePeers(text: string): Peer[] {
  return text
    .split(', ')
    .filter(Boolean)
    .map((description) => {
      const [id, state, list = '', , served = state === 'serves' ? list : ''] = description.split(' ');
      if (state === 'silent') return createPeer(Number(id));
      const mode = state === 'serves' ? 'follower' : undefined;
      return createPeer(Number(id), { voters: parseVoters(list), known: parseVoters(served) }, { mode });
    });
}

/**
 * Decides whether a member starts, waits or refuses to start. The description `3: 12345 was 123 told 1234`
 * means that member 3 is configured with the voters 1 to 5 and last started with the voters 1 to 3. Since
 * that start, it has reported the voters 1 to 4 to its peers without running with them.
 */
function decideFor(member: string, peers: string, overrides: Partial<VoterChangeInput> = {}) {
  const [, id, list = '', , previous, , announced] =
    /^(\d): (\d+)( was (\d+))?( told (\d+))?$/.exec(member) ?? [];
  const lastStartVoters = previous === undefined ? undefined : parseVoters(previous);
  const announcedVoterSets = announced === undefined ? [] : [parseVoters(announced)];
  const input = {
    myid: Number(id),
    voters: parseVoters(list),
    lastStartVoters: lastStartVoters,
    announcedVoterSets: announcedVoterSets,
    lastServedVoters: lastStartVoters ?? [],
  };
  return decideVoterChange({ ...input, peers: parsePeers(peers), ...overrides });
}

/**
 * These cases test decideVoterChange with individual examples. rolling-model.test.ts tests the same function
 * with random sequences of events.
 */
describe('starting a member with a static server list', () => {
  it.each<[string, string, string, string]>([
    [
      'starts with an unchanged list, whatever a single peer reports',
      '3: 123 was 123',
      '1 serves 1, 2 silent',
      'start',
    ],
    ['starts with an unchanged list in a different order', '3: 312 was 123', '', 'start'],
    [
      'refuses to start with an unchanged list if a quorum is serving with an incompatible one',
      '3: 123 was 123',
      '1 serves 12345, 2 serves 12345, 4 serves 12345',
      'refuse',
    ],
    ['starts for the first time even if no peer responds', '3: 123', '', 'start'],
    [
      'starts after a change from three to four voters while no peer responds',
      '3: 1234 was 123',
      '',
      'start',
    ],
    [
      'starts after a change from five to four voters while no peer responds',
      '3: 1234 was 12345',
      '',
      'start',
    ],
    ['waits after a change from four to five voters while no peer responds', '3: 12345 was 1234', '', 'wait'],
    [
      'starts after a change from four to five voters if all peers serve with one of the two lists',
      '3: 12345 was 1234',
      '1 serves 1234, 2 serves 1234, 4 serves 12345, 5 serves 12345',
      'start',
    ],
    ['waits after a change from three to five voters while no peer responds', '3: 12345 was 123', '', 'wait'],
    [
      'refuses to start after a change from three to five voters while the old quorum is serving',
      '3: 12345 was 123',
      '1 serves 123, 2 serves 123',
      'refuse',
    ],
    [
      'refuses to start as a new fifth member while two of the three old voters are serving',
      '5: 12345',
      '1 silent, 2 serves 123, 3 serves 123',
      'refuse',
    ],
    [
      'starts after a change from three to five voters if all members were stopped',
      '3: 12345 was 123',
      '1 waits 12345 after 123, 2 waits 12345 after 123, 4 waits 12345, 5 waits 12345',
      'start',
    ],
    [
      'starts after a change from five to three voters if all were stopped and the removed ones are unreachable',
      '3: 123 was 12345',
      '1 waits 123 after 12345, 2 waits 123 after 12345, 4 silent, 5 silent',
      'start',
    ],
    [
      'waits after a change from two voters to one while the removed voter is unreachable',
      '1: 1 was 12',
      '2 silent',
      'wait',
    ],
    [
      'refuses to start with a list that replaces a server id while the other members serve with the old list',
      '4: 124',
      '1 serves 123, 2 serves 123',
      'refuse',
    ],
    [
      'starts with a list that replaces a server id if all members were stopped',
      '1: 124 was 123',
      '2 waits 124 after 123, 4 waits 124, 3 silent',
      'start',
    ],
    [
      'waits after rolling back a change that it has reported to its peers, while no peer responds',
      '3: 123 was 123 told 12345',
      '',
      'wait',
    ],
    [
      'starts after rolling back a change that it has reported to its peers, if all peers serve with the old list',
      '3: 123 was 123 told 12345',
      '1 serves 123, 2 serves 123',
      'start',
    ],
  ])(
    'a member starts only if its server list cannot lead to two separate quorums (case: the member %s)',
    (_, member, peers, kind) => {
      expect(decideFor(member, peers).kind).toBe(kind);
    },
  );

  it('a member waits instead of refusing to start if only a minority of the voters report an incompatible server list', () => {
    const served = { lastServedVoters: parseVoters('12345') };
    expect(decideFor('3: 12345', '1 serves 12, 2 serves 12', served).kind).toBe('wait');
  });

  it('an observer is allowed to start even if the voters in its server list have changed', () => {
    expect(decideFor('3: 12 was 123', '1 serves 123, 2 serves 123').kind).toBe('start');
  });
});

describe('the message for a member that cannot start with its changed server list', () => {
  it.each<[string, string, string, string, string[]]>([
    [
      'names the serving members and the next safe voter set',
      '3: 12345 was 123',
      '1 serves 123, 2 serves 123',
      'ZK-PEER-008',
      ['zk-0, zk-1', '(next: the voters 1, 2, 3, 4)'],
    ],
    [
      'names the unreachable members and those that still have the old list',
      '3: 12345 was 123',
      '1 silent, 2 waits 123, 4 waits 12345, 5 waits 12345',
      'ZK-PEER-009',
      ['zk-0 is unreachable', 'zk-1 still', '(next: the voters 1, 2, 3, 4)'],
    ],
    [
      'tells the user to finish the previous rollout first',
      '3: 12345 was 1234',
      '1 silent, 2 serves 1234, 4 serves 1234, 5 waits 12345',
      'ZK-PEER-009',
      ['zk-0 is unreachable', 'finish the rollout of the voters 1, 2, 3, 4 first'],
    ],
  ])(
    'the message says which members block the startup and what to do next (case: it %s)',
    (_, member, peers, code, fragments) => {
      const decision = decideFor(member, peers);
      const found = decision.kind === 'start' ? undefined : decision.finding;
      expect(found?.code).toBe(code);
      for (const fragment of fragments) expect(`${found?.problem} ${found?.remedy}`).toContain(fragment);
    },
  );
});
