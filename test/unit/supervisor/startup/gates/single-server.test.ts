import { describe, expect, it } from 'vitest';
import type { MemberStatus } from '../../../../../src/quorum/member-status.ts';
import type { Peer } from '../../../../../src/quorum/peer.ts';
import { getLastServedVoters } from '../../../../../src/supervisor/observation.ts';
import { chooseStartMode } from '../../../../../src/supervisor/startup/gates/membership.ts';
import { checkVoterSet } from '../../../../../src/supervisor/startup/gates/vote.ts';
import { createPeer } from '../../../quorum/peer.ts';
import { createMember, createObservation, createVolume } from '../member.ts';

type VolumeOptions = NonNullable<Parameters<typeof createVolume>[1]>;

const STANDALONE = { fileNames: ['snapshot.0', 'log.1'] };
/** What a start with three members leaves in the state file of an earlier release. */
const TRIED_THREE = { ...STANDALONE, record: { members: [1, 2, 3], begun: { voters: [1, 2, 3], epoch: 0 } } };

const undecided = (id: number, status: Partial<MemberStatus> = {}, overrides: Partial<Peer> = {}) =>
  createPeer(
    id,
    {
      ensemble: null,
      domain: null,
      changes: 'later',
      voters: [1, 2, 3],
      servers: ['1=a', '2=b', '3=c'],
      ...status,
    },
    overrides,
  );
const withCopy = (id: number, status: Partial<MemberStatus> = {}) =>
  undecided(id, { volume: 'data', known: [id], hasStandaloneData: true, ...status });

async function choose(volume: VolumeOptions, peers: readonly Peer[]): Promise<string> {
  const member = await createMember({ ZK_MEMBERSHIP: 'dynamic' });
  const mode = chooseStartMode(
    createObservation(member, createVolume(member, volume), peers),
    member.config.ensemble,
  );
  if (mode.kind === 'wait') return mode.reason;
  return mode.kind === 'bootstrap' && mode.isAlone ? 'alone' : mode.kind;
}

describe('a member with the data of a standalone server', () => {
  it.each<[string, Peer[], string]>([
    ['both are empty', [undecided(2), undecided(3)], 'alone'],
    ['one is unreachable', [undecided(2), createPeer(3)], 'single-server-data'],
    ['one was not queried', [undecided(2)], 'single-server-data'],
    ['one is on hold', [undecided(2), createPeer(3, undefined, { isOnHold: true })], 'single-server-data'],
    ['one has a copy', [withCopy(2), createPeer(3)], 'static-list'],
    ['one has lost its data', [undecided(2, { known: [1, 2, 3] }), undecided(3)], 'static-list'],
    ['one has static membership', [undecided(2, { changes: undefined }), undecided(3)], 'static-list'],
    [
      'one has chosen the list of three',
      [undecided(2, { committed: { version: '0', servers: [] } }), undecided(3)],
      'static-list',
    ],
    [
      'one elects without zk-entrypoint',
      [undecided(2), createPeer(3, undefined, { isElecting: true })],
      'static-list',
    ],
    ['an unlisted member has data', [undecided(2), undecided(3), withCopy(4)], 'static-list'],
  ])('chooses its start from the peers, if %s', async (_, peers, expected) => {
    for (const volume of [STANDALONE, TRIED_THREE]) expect(await choose(volume, peers)).toBe(expected);
  });

  it.each<[string, VolumeOptions]>([
    ['a log of a later epoch', { fileNames: ['snapshot.5', 'log.100000001'] }],
    ['an accepted epoch', { ...STANDALONE, epochFiles: { acceptedEpoch: '1', currentEpoch: '0' } }],
    ['an invalid epoch file', { ...STANDALONE, epochFiles: { acceptedEpoch: '', currentEpoch: '0' } }],
    ['an epoch in the state file', { ...STANDALONE, record: { begun: { voters: [1, 2, 3], epoch: 2 } } }],
    ['a restore', { ...STANDALONE, record: { restored: 0 } }],
  ])('is not recognized as one if its volume has %s', async (_, volume) => {
    expect(await choose(volume, [undecided(2), undecided(3)])).toBe('static-list');
  });

  it.each<[string, Peer[], string]>([
    ['are gone', [createPeer(2), createPeer(3)], 'start'],
    ['are empty', [undecided(2), undecided(3)], 'start'],
    ['have data', [withCopy(2), createPeer(3)], 'wait'],
  ])(
    'after a start as one of three, decides whether it can go back to one if the others %s',
    async (_, peers, expected) => {
      const member = await createMember({ ZK_REPLICAS: '1' });
      const observation = createObservation(member, createVolume(member, TRIED_THREE), peers);
      expect([getLastServedVoters(observation), checkVoterSet(observation).kind]).toEqual([[1], expected]);
    },
  );

  it('does not go back to one if the others had copies and are now silent', async () => {
    const member = await createMember({ ZK_REPLICAS: '1' });
    const volume = createVolume(member, {
      ...TRIED_THREE,
      record: { ...TRIED_THREE.record, hasOtherCopies: true },
    });
    expect(checkVoterSet(createObservation(member, volume, [createPeer(2), createPeer(3)])).kind).toBe(
      'wait',
    );
  });
});

describe('an empty member', () => {
  it.each<[string, Peer[], string]>([
    ['has not chosen', [withCopy(2), undecided(3)], 'single-server-peer'],
    [
      'is starting alone',
      [undecided(2, { volume: 'data', changes: 'now', voters: [2] }), undecided(3)],
      'single-server-peer',
    ],
    ['has static membership', [withCopy(2, { changes: undefined }), undecided(3)], 'static-list'],
    [
      'is left out of a quorum',
      [withCopy(2), undecided(3, { volume: 'data' }, { mode: 'follower' })],
      'static-list',
    ],
  ])('waits only for a single server that may become the only voter (it %s)', async (_, peers, expected) => {
    expect(await choose({ fileNames: [] }, peers)).toBe(expected);
  });
});
