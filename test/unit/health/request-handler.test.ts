import { describe, expect, it } from 'vitest';
import {
  cacheWithTtl,
  createHealthHandler,
  type HealthHandlerDeps,
} from '../../../src/health/request-handler.ts';
import {
  type LabeledCounter,
  RequestCounters,
  type SupervisorSnapshot,
} from '../../../src/health/supervisor-state.ts';
import { createCommandResult, SERVING_SUPERVISOR } from './route-input.ts';

function createHandler(getSupervisorState: () => SupervisorSnapshot = () => SERVING_SUPERVISOR) {
  const queries: string[] = [];
  const counters = new RequestCounters();
  let nowMs = 0;
  const handle = createHealthHandler({
    getSupervisorState,
    counters,
    queryZooKeeper: async (command) => {
      queries.push(command);
      nowMs += 2;
      return createCommandResult(command === 'ruok' ? 'imok' : '');
    },
    clock: () => nowMs,
  });
  return { handle, queries, counters };
}

describe('the HTTP handler of the health endpoints', () => {
  it('the handler sends ZooKeeper only the four-letter commands that the requested route needs', async () => {
    const { handle, queries } = createHandler();
    expect(await handle({ method: 'GET', url: '/livez' })).toMatchObject({ status: 200 });
    await handle({ method: 'GET', url: '/livez' });
    await handle({ method: 'GET', url: '/nothing' });
    expect(queries).toEqual(['ruok', 'srvr', 'ruok', 'srvr']);
  });

  it('after the quorum is lost, the next liveness response says so', async () => {
    let since: number | undefined;
    const { handle } = createHandler(() => ({ ...SERVING_SUPERVISOR, withoutQuorumSinceMs: since }));
    expect((await handle({ method: 'GET', url: '/livez' })).body).toBe('ok\n');
    since = SERVING_SUPERVISOR.nowMs - 3_000;
    expect((await handle({ method: 'GET', url: '/livez' })).body).toMatch(/^ok\nwithout a quorum for 3 s/);
  });

  it('the readiness probe fails if shutdown begins while ZooKeeper is being queried', async () => {
    let calls = 0;
    const { handle } = createHandler(() => ({
      ...SERVING_SUPERVISOR,
      phase: calls++ === 0 ? 'serving' : 'stopping',
    }));
    expect(await handle({ method: 'GET', url: '/readyz' })).toMatchObject({ status: 503 });
  });

  it('the handler counts requests by route and result, and counts all unknown paths as "other"', async () => {
    const { handle, counters } = createHandler();
    for (const url of ['/livez', '/livez?verbose', '/a', '/b']) await handle({ method: 'GET', url });
    expect(counters.requests).toEqual([
      { labels: { probe: 'livez', result: 'ok' }, count: 2, totalMs: 8 },
      { labels: { probe: 'other', result: 'failed' }, count: 2, totalMs: 0 },
    ] satisfies LabeledCounter[]);
  });
});

describe('the first response of ZooKeeper', () => {
  function createStartingServer() {
    let state: SupervisorSnapshot = { ...SERVING_SUPERVISOR, phase: 'starting', hasSeenImok: false };
    const handle = createHealthHandler({
      getSupervisorState: () => state,
      counters: new RequestCounters(),
      queryZooKeeper: async () =>
        state.hasSeenImok ? createCommandResult('imok') : { kind: 'refused', tookMs: 0 },
      clock: () => 0,
    });
    const startResponding = () => {
      state = SERVING_SUPERVISOR;
    };
    return { get: (url: string) => handle({ method: 'GET', url }), startResponding };
  }

  it.each(['/ruok', '/readyz'])('lets a request for %s pass that was already in progress', async (path) => {
    const { get, startResponding } = createStartingServer();
    const response = get(path);
    startResponding();
    expect(await response).toMatchObject({ status: 200 });
  });

  it('shows in /status at once', async () => {
    const { get, startResponding } = createStartingServer();
    expect(JSON.parse((await get('/status')).body).entrypoint.state).toBe('starting');
    startResponding();
    expect(JSON.parse((await get('/status')).body).entrypoint.state).toBe('serving');
  });
});

describe('the cache for ZooKeeper responses', () => {
  /** Creates a cache for which the test controls the clock and decides when a query completes. */
  function createCache() {
    const queries: string[] = [];
    const clock = { nowMs: 0 };
    const pendingResult = Promise.withResolvers<string>();
    const load = (key: string) => {
      queries.push(key);
      return pendingResult.promise;
    };
    return { getCached: cacheWithTtl(load, 500, () => clock.nowMs), queries, clock, pendingResult };
  }

  it('concurrent callers share one pending query, however long it takes', async () => {
    const { getCached, queries, clock, pendingResult } = createCache();
    const first = getCached('ruok');
    clock.nowMs = 10_000;
    const results = Promise.all([first, getCached('ruok'), getCached('srvr')]);
    pendingResult.resolve('imok');
    expect(await results).toEqual(['imok', 'imok', 'imok']);
    expect(queries).toEqual(['ruok', 'srvr']);
  });

  it('a cached value is reused until its TTL of 500 ms has expired', async () => {
    const { getCached, queries, clock, pendingResult } = createCache();
    pendingResult.resolve('imok');
    await getCached('ruok');
    clock.nowMs = 499;
    await getCached('ruok');
    expect(queries).toHaveLength(1);
    clock.nowMs = 500;
    await getCached('ruok');
    expect(queries).toHaveLength(2);
  });

  it('10,000 requests for /metrics within one second cause only two mntr and two srvr queries to ZooKeeper', async () => {
    const clock = { nowMs: 0 };
    const commands: string[] = [];
    const sendCommand = async (command: string) => {
      commands.push(command);
      return createCommandResult('');
    };
    const queryZooKeeper = cacheWithTtl(sendCommand, 500, () => clock.nowMs);
    const sources: HealthHandlerDeps = {
      getSupervisorState: () => SERVING_SUPERVISOR,
      queryZooKeeper,
      counters: new RequestCounters(),
      clock: () => clock.nowMs,
    };
    const scrape = createHealthHandler(sources);
    while (clock.nowMs < 1_000) {
      await scrape({ method: 'GET', url: '/metrics' });
      clock.nowMs += 0.1;
    }
    expect(commands.toSorted()).toEqual(['mntr', 'mntr', 'srvr', 'srvr']);
  });
});
