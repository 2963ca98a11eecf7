import type { MemberStatus } from '../../../src/quorum/member-status.ts';
import type { Peer } from '../../../src/quorum/peer.ts';

/**
 * Creates a fake peer with the given server id. Id 1 gets the host name `zk-0`, id 2 gets `zk-1`, and so on.
 * If `status` is omitted, the peer is unreachable.
 */
export function createPeer(id: number, status?: Partial<MemberStatus>, overrides: Partial<Peer> = {}): Peer {
  const address = { host: `zk-${id - 1}`, serverPort: 2888, electionPort: 3888 };
  const fullStatus =
    status && ({ id, instance: `of ${id}`, volume: 'empty', known: [], ...status } as MemberStatus);
  const noStatusReason = status === undefined ? 'is unreachable' : '';
  return {
    member: { id, ...address, role: 'participant' },
    status: fullStatus,
    noStatusReason: noStatusReason,
    ...overrides,
  };
}
