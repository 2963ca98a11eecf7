import { createHash } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { readSettings } from '../../../src/config/settings/read.ts';
import type { MemberResponses, MemberTarget } from '../../../src/health/ensemble/member-summary.ts';
import type { LocalEnsembleConfig } from '../../../src/health/ensemble/members.ts';
import { cacheWithTtl, createHealthHandler } from '../../../src/health/request-handler.ts';
import { RequestCounters } from '../../../src/health/supervisor-state.ts';
import type { MemberStatus } from '../../../src/quorum/member-status.ts';
import type { Status } from '../../../src/quorum/status-schema.ts';
import { createWebPageHandler } from '../../../src/supervisor/web-page-handler.ts';
import type { FourLetterCommand } from '../../../src/zookeeper/four-letter/query-result.ts';
import { createWaitingMember, follower } from '../../unit/health/ensemble/members.ts';
import { readRecordedResponse } from '../../unit/health/recorded-responses.ts';
import { createCommandResult, SERVING_SUPERVISOR } from '../../unit/health/route-input.ts';

const member = (id: number) => ({
  id,
  host: `zk-${id - 1}.zk`,
  serverPort: 2888,
  electionPort: 3888,
  role: 'participant' as const,
});
const members = [1, 2, 3].map(member);
const config: LocalEnsembleConfig = {
  settings: readSettings({ variables: {}, files: new Map() }).settings,
  ensemble: { myid: 1, self: member(1), name: 'zk-0', members },
};

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'], now: 1_700_000_060_000 });
});
afterEach(() => {
  vi.useRealTimers();
});

/**
 * Creates the HTTP request handler of a member's health port. The result also records the four-letter commands that the
 * handler sends to ZooKeeper and the peers that it queries.
 */
function createEndpoint(
  page: 'on' | 'off' = 'on',
  peers: (member: MemberTarget) => Partial<MemberResponses> = () => follower,
) {
  let nowMs = 0;
  const clock = () => nowMs;
  const commands: string[] = [];
  const queriedPeers: string[] = [];
  const queryPeer = async (peer: MemberTarget) => {
    queriedPeers.push(peer.name);
    return { address: '10.0.0.9', ...peers(peer) };
  };
  const pageHandler = createWebPageHandler(config, queryPeer, clock);
  const queryServer = async (word: FourLetterCommand) => {
    commands.push(word);
    return createCommandResult(word === 'ruok' ? 'imok' : readRecordedResponse(`3.9.6-leader-${word}`));
  };
  const handleRequest = createHealthHandler({
    getSupervisorState: () => ({ ...SERVING_SUPERVISOR, myid: 1 }),
    queryZooKeeper: cacheWithTtl(queryServer, 500, clock),
    counters: new RequestCounters(),
    clock,
    renderPage: page === 'on' ? pageHandler : undefined,
  });
  const get = (url: string, method = 'GET') => handleRequest({ method, url });
  return { get, commands, queriedPeers, advanceClock: (ms: number) => (nowMs += ms) };
}

describe('the status page on the health port', () => {
  it('the page shows the status of all members', async () => {
    const { get, queriedPeers } = createEndpoint();
    const { status, contentType, body } = await get('/');
    expect([status, contentType]).toEqual([200, 'text/html; charset=utf-8']);
    expect(body).toContain('Healthy: 3 of 3 voters are serving; the ensemble tolerates 1 failure');
    // Only the two other members are queried over the network, and not the member that serves the page.
    expect(queriedPeers).toEqual(['zk-1.zk', 'zk-2.zk']);
  });

  it('the page has a Content-Security-Policy that allows only its own stylesheet', async () => {
    const { headers = {}, body } = await createEndpoint().get('/');
    const style = /<style>([\s\S]*)<\/style>/.exec(body)?.[1] ?? '';
    const hash = createHash('sha256').update(style).digest('base64');
    expect(headers['Content-Security-Policy']).toBe(
      `default-src 'none'; style-src 'sha256-${hash}'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'`,
    );
    expect(body).not.toContain(' style=');
  });

  it('the page does not refresh automatically if the URL has the query parameter "still"', async () => {
    const { get } = createEndpoint();
    expect((await get('/')).body).toContain('http-equiv="refresh"');
    expect((await get('/?still')).body).not.toContain('http-equiv');
  });

  it('the page accepts GET and HEAD, but rejects POST', async () => {
    const { get, queriedPeers } = createEndpoint();
    expect(await get('/', 'POST')).toMatchObject({ status: 405 });
    expect(queriedPeers).toEqual([]);
    expect((await get('/', 'HEAD')).status).toBe(200);
  });

  it('a flood of page requests causes only a limited number of queries to ZooKeeper and to the peers', async () => {
    const flood = async (url: string) => {
      const { get, commands, queriedPeers, advanceClock } = createEndpoint();
      for (let request = 0; request < 10_000; request += 1) {
        await get(url);
        advanceClock(1);
      }
      return { commands: commands.length, queriedPeers: queriedPeers.length };
    };
    const page = await flood('/');
    expect(page.commands).toBeLessThanOrEqual((await flood('/status?verbose')).commands);
    expect(page).toEqual({ commands: 60, queriedPeers: 10 });
  });

  it('rendering the page queries only the configured members, even if a peer’s response names another host', async () => {
    const committed = { version: 'ffff', servers: ['server.9=evil.example:2888:3888:participant;2181'] };
    const report = { ...(createWaitingMember(2).report as Status) };
    const forgedReport = { ...report, member: { ...(report.member as MemberStatus), committed } };
    const { get, queriedPeers, advanceClock } = createEndpoint('on', () => ({
      ...follower,
      report: forgedReport,
    }));
    for (let request = 0; request < 3; request += 1) {
      await get('/');
      advanceClock(3_000);
    }
    expect([...new Set(queriedPeers)]).toEqual(['zk-1.zk', 'zk-2.zk']);
  });
});
