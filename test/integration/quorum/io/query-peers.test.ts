import { describe, expect, it } from 'vitest';
import type { Member } from '../../../../src/config/ensemble/member.ts';
import { queryPeers } from '../../../../src/quorum/io/query-peers.ts';
import type { Peer } from '../../../../src/quorum/peer.ts';
import { findClosedPort, startRespondingServer, startTcpServer } from '../../../support/tcp-servers.ts';

const peer = { id: 2, host: '127.0.0.1' } as Member;
const NO_KEY = { peerKey: undefined, peerAuth: undefined };

async function queryPeer(ports: { healthPort: number; clientPort: number }, timeoutMs = 150) {
  const [result] = await queryPeers([peer], { ...ports, ...NO_KEY }, timeoutMs);
  return result;
}

/** The smallest valid value for the `member` field of a peer's /status response. */
const MEMBER_STATUS = {
  id: 2,
  instance: 'x',
  ensemble: null,
  domain: null,
  servers: [],
  voters: [],
  volume: 'data',
  known: [],
  waiting: false,
};

describe('querying the status of another member', () => {
  it('the query is reported as timed out if the member accepts the connection but never responds', async () => {
    await using busy = await startTcpServer(() => undefined);
    const [unresponsive, closed] = [busy.port, await findClosedPort()];
    expect((await queryPeer({ healthPort: unresponsive, clientPort: closed }))?.isTimedOut).toBe(true);
    expect((await queryPeer({ healthPort: closed, clientPort: unresponsive }))?.isTimedOut).toBe(true);
    expect((await queryPeer({ healthPort: 0, clientPort: unresponsive }))?.isTimedOut).toBe(true);
  });

  it('a member that never responds is reported as timed out even if the caller’s event loop was blocked while connecting', async () => {
    await using busy = await startTcpServer(() => undefined);
    // Continue in a setImmediate callback. From there, the event loop handles the expired timeout before it notices the
    // established connection.
    await new Promise((resolve) => setImmediate(resolve));
    const result = queryPeer({ healthPort: 0, clientPort: busy.port }, 50);
    // Block the event loop for longer than the query's timeout. Meanwhile, the kernel establishes the connection.
    process.nextTick(() => {
      const untilMs = performance.now() + 200;
      while (performance.now() < untilMs);
    });
    expect((await result)?.isTimedOut).toBe(true);
  });

  it('a connection that is closed without a response may come from a proxy', async () => {
    await using proxy = await startTcpServer((socket) => socket.end());
    const result = await queryPeer({ healthPort: proxy.port, clientPort: proxy.port }, 60_000);
    expect(result?.noStatusReason).toContain('may be down behind a proxy');
  });

  it('the query is not reported as timed out if the member refuses the connection', async () => {
    const closed = await findClosedPort();
    const result = await queryPeer({ healthPort: closed, clientPort: closed }, 60_000);
    expect(result?.noStatusReason).toMatch(/^does not listen on port/);
    expect(result?.isTimedOut).toBeUndefined();
  });

  it('the query is reported as timed out if the member’s ZooKeeper responds, but its supervisor does not', async () => {
    await using busy = await startTcpServer(() => undefined);
    await using server = await startRespondingServer(() => 'Zookeeper version: 3.9.6\nMode: follower\n');
    const result = await queryPeer({ healthPort: busy.port, clientPort: server.port }, 3_000);
    expect(result).toMatchObject({ mode: 'follower', isTimedOut: true });
  });

  it.each<[string, object, Partial<Record<keyof Peer, unknown>>]>([
    [
      'returns the committed configuration that the peer reports',
      { member: { ...MEMBER_STATUS, committed: { version: '10', servers: ['server.4=d:1:2:observer;3'] } } },
      { noStatusReason: /^$/, status: { id: 2 }, committed: { version: 16n, members: [{ id: 4 }] } },
    ],
    [
      'treats configuration version 0 as not committed',
      { member: { ...MEMBER_STATUS, committed: { version: '0', servers: ['server.4=d:1:2'] } } },
      { status: { id: 2 }, committed: undefined },
    ],
    [
      'explains that a peer sent no member status',
      {},
      { status: undefined, noStatusReason: /^does not report the data / },
    ],
    [
      'explains that a peer is still starting',
      { entrypoint: { state: 'preparing' } },
      { status: undefined, noStatusReason: /^is starting/ },
    ],
  ])('the query parses the member’s /status response (case: the query %s)', async (_, status, expected) => {
    const body = JSON.stringify({
      entrypoint: { state: 'serving' },
      zookeeper: { mode: 'leader' },
      ...status,
    });
    const head = `HTTP/1.1 200 OK\r\nserver: zk-entrypoint\r\ncontent-length: ${body.length}\r\n\r\n`;
    await using supervisor = await startRespondingServer(() => head + body);
    const result = await queryPeer(
      { healthPort: supervisor.port, clientPort: await findClosedPort() },
      60_000,
    );
    const { noStatusReason: reasonPattern, ...rest } = expected;
    expect(result).toMatchObject({ mode: 'leader', ...rest });
    expect(result?.isStopping).toBe(false);
    if (reasonPattern !== undefined) expect(result?.noStatusReason).toMatch(reasonPattern as RegExp);
  });
});
