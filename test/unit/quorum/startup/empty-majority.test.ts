import { expect, it } from 'vitest';
import type { Peer } from '../../../../src/quorum/peer.ts';
import { decideEmptyVote } from '../../../../src/quorum/startup/empty-majority.ts';
import { createPeer } from '../peer.ts';

const PEERS = {
  data: (id: number) => createPeer(id, { volume: 'data' }),
  down: (id: number) => createPeer(id),
  slow: (id: number) => createPeer(id, undefined, { isTimedOut: true }),
  'no status': (id: number) => createPeer(id, undefined, { isElecting: true }),
  waiting: (id: number) => createPeer(id, { waiting: true }),
  pending: (id: number) => createPeer(id, { waiting: true, emptyVote: 'pending' }),
  voting: (id: number) => createPeer(id, { waiting: false, emptyVote: 'yes' }),
  joining: (id: number) => createPeer(id, { waiting: false, emptyVote: 'no' }),
  'started without reporting its vote': (id: number) => createPeer(id, { waiting: false }),
} satisfies Record<string, (id: number) => Peer>;

it.each<[(keyof typeof PEERS | 'self')[], string[], string]>([
  [['data', 'self', 'waiting'], [], 'allow'],
  [['data', 'self', 'down'], [], 'allow'],
  [['data', 'self', 'joining'], [], 'allow'],
  [['data', 'self', 'voting'], [], 'refuse'],
  [['down', 'self', 'started without reporting its vote'], [], 'refuse'],
  [['down', 'self', 'slow'], [], 'refuse'],
  [['down', 'self', 'no status'], [], 'refuse'],
  [['down', 'self', 'pending'], [], 'retry'],
  [['down', 'pending', 'self'], [], 'refuse'],
  [['down', 'self', 'down'], ['zk-1', 'zk-2'], 'refuse'],
  [['data', 'self', 'waiting'], ['zk-1', 'zk-2'], 'allow'],
  [['self'], [], 'refuse'],
  [['data', 'self'], [], 'allow'],
  [['data', 'voting', 'self', 'waiting'], [], 'allow'],
  [['data', 'voting', 'self', 'waiting', 'waiting'], [], 'allow'],
  [['data', 'voting', 'self', 'pending', 'waiting'], [], 'retry'],
  [['data', 'voting', 'self', 'waiting', 'voting'], [], 'refuse'],
])('with the voters %j and ZK_CONSENT for %j, the decision is %s', (states, consentedPods, expected) => {
  const voters = states.map((_, index) => index + 1);
  const peers = states.flatMap((state, index) => (state === 'self' ? [] : PEERS[state](index + 1)));
  const myid = states.indexOf('self') + 1;
  expect(decideEmptyVote({ myid, voters, peers, consentedPods }).kind).toBe(expected);
});
