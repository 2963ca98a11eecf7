import { expect, it } from 'vitest';
import type { Member } from '../../../../src/config/ensemble/member.ts';
import type { Peer } from '../../../../src/quorum/peer.ts';
import { MemberState } from '../../../../src/supervisor/member-state.ts';
import { queryPeersWithRetry, refreshObservation } from '../../../../src/supervisor/startup/observe-peers.ts';
import { createMember, createObservation, createVolume } from './member.ts';

const peers = [1, 2, 3].map((id) => ({ id, host: `zk-${id}` }) as Member);
const unreachable = (member: Member): Peer => ({ member, noStatusReason: 'is unreachable' });

/**
 * Queries three fake peers as a starting member does. `respondFirst` answers the first query, and
 * `respondToRetry` answers the retry.
 */
async function runQuery(respondFirst: (member: Member) => Peer, respondToRetry: (member: Member) => Peer) {
  const queries: string[] = [];
  const responses = await queryPeersWithRetry(peers, async (members, timeoutMs) => {
    queries.push(`${members.map(({ id }) => id).join()} within ${timeoutMs}`);
    return members.map(queries.length === 1 ? respondFirst : respondToRetry);
  });
  return { queries, modes: responses.map(({ mode }) => mode) };
}

it('at startup, the query to a peer is not retried if it failed for a reason other than a timeout', async () => {
  const { queries } = await runQuery(unreachable, unreachable);
  expect(queries).toEqual(['1,2,3 within 300']);
});

it('at startup, only the peers that timed out are queried again, and the responses of the others are kept', async () => {
  const { queries, modes } = await runQuery(
    (member) =>
      member.id === 2
        ? { ...unreachable(member), isTimedOut: true }
        : { ...unreachable(member), mode: 'follower' },
    (member) => ({ ...unreachable(member), mode: 'leader' }),
  );
  expect(queries).toEqual(['1,2,3 within 300', '2 within 2000']);
  expect(modes).toEqual(['follower', 'leader', 'follower']);
});

it('if startup had to wait for a hung volume, the member queries its peers again because their earlier responses may be stale', async () => {
  const modes = ['leader', 'follower'];
  const volumeHangs = [true, false];
  const member = await createMember();
  const state = new MemberState(createObservation(member, createVolume(member)));
  await refreshObservation(state, {
    queryPeers: async () => [{ member: peers[1], mode: modes.shift() }],
    waiting: { waitForVolumes: async () => volumeHangs.shift() },
    readVolume: () => state.volume,
  } as unknown as Parameters<typeof refreshObservation>[1]);
  expect(state.observation.responses).toMatchObject([{ mode: 'follower' }]);
});
