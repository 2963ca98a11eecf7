import { expect, it } from 'vitest';
import { hasSoundPeer, mayTurnClientsAway } from '../../../../src/health/replicas/readiness.ts';
import type { Peer } from '../../../../src/quorum/peer.ts';
import { createPeer } from '../../quorum/peer.ts';

const sound = { serves: true, votes: true, stops: false };
const down = { ...sound, serves: false };
const marked = { ...sound, dataMark: { zxid: '0x1', basis: 'digest', detail: 'another digest' } } as const;

it.each([
  ['both others serve', [sound, sound], true, true],
  ['an observer is down', [sound, sound, { ...down, votes: false }], true, true],
  ['a voter is down', [sound, down], true, false],
  ['the only other serving member is marked too', [marked, down], false, false],
  ['no other member serves', [down, down], false, false],
  ['there is no other member', [], false, false],
])('whether a marked member fails readiness if %s', (_name, others, withServing, withRuok) => {
  expect(mayTurnClientsAway(others, 'serving')).toBe(withServing);
  expect(mayTurnClientsAway(others, 'ruok')).toBe(withRuok);
});

it.each<[string, Partial<Peer>, boolean]>([
  ['serves', {}, true],
  ['is down', { mode: undefined }, false],
  ['is marked', { report: { entrypoint: {}, dataMark: marked.dataMark } }, false],
  [
    'is stalled too',
    {
      report: {
        entrypoint: {},
        stall: { volumes: [{ name: 'log', path: '/log', hasLog: true, seconds: 10 }] },
      },
    },
    false,
  ],
])('whether the clients of a stalled member can go to a peer that %s', (_name, peer, expected) => {
  expect(hasSoundPeer([{ ...createPeer(2), mode: 'follower', ...peer }])).toBe(expected);
});
