import { describe, expect, it } from 'vitest';
import { listRequiredCommands, respondToRequest } from '../../../src/health/routes.ts';
import type { RouteInput, SupervisorSnapshot } from '../../../src/health/supervisor-state.ts';
import { readRecordedResponse } from './recorded-responses.ts';
import { createRouteInput, SERVING_SUPERVISOR } from './route-input.ts';

const leader = readRecordedResponse('3.8.0-leader-srvr');
const noQuorumSrvr = readRecordedResponse('3.9.6-no-quorum-srvr');
const healthy = createRouteInput(
  {},
  { ruok: 'imok', srvr: leader, mntr: readRecordedResponse('3.8.0-leader-mntr') },
);
const stopping = createRouteInput({ phase: 'stopping' }, { ruok: 'imok' });
const requiresQuorum = createRouteInput({ readiness: 'serving' }, { srvr: noQuorumSrvr });
const quorumLost = createRouteInput(
  { withoutQuorumSinceMs: SERVING_SUPERVISOR.nowMs - 5_000 },
  { ruok: 'imok' },
);

function get(url: string, state: RouteInput = healthy) {
  return respondToRequest({ method: 'GET', url }, state);
}

describe('the HTTP health endpoints', () => {
  it.each<[string, RouteInput, number, string]>([
    ['/livez', healthy, 200, 'ok\n'],
    ['/readyz', healthy, 200, 'ok\n'],
    ['/startupz', healthy, 200, 'ok\n'],
    ['/ruok', healthy, 200, 'ok\n'],
    ['/livez?verbosely', healthy, 200, 'ok\n'],
    ['/livez?verbose', healthy, 200, '[+]jvm ok\n[+]ruok ok\nlivez check passed\n'],
    [
      '/readyz?a=b&verbose=1',
      healthy,
      200,
      '[+]not-stopping ok\n[+]jvm ok\n[+]ruok ok\nreadyz check passed\n',
    ],
    ['/livez', stopping, 200, 'ok\n'],
    ['/ruok', stopping, 503, 'not-stopping: '],
    ['/readyz', stopping, 503, 'not-stopping: '],
    ['/readyz', requiresQuorum, 503, 'serving: '],
    ['/readyz?verbose', requiresQuorum, 503, '[+]not-stopping ok\n[+]jvm ok\n[-]serving failed: '],
    [
      '/ruok',
      createRouteInput({ readiness: 'serving' }, { ruok: 'imok', srvr: noQuorumSrvr }),
      200,
      'ok\nwithout a quorum',
    ],
    ['/livez', quorumLost, 200, 'ok\nwithout a quorum for 5 s'],
    ['/', healthy, 404, 'the web page is disabled because ZK_HEALTH_PAGE'],
    ...[
      '',
      '/livez/',
      '/LIVEZ',
      '//livez',
      '/livez/ruok',
      '/healthz',
      '/constructor',
      'http://x/livez',
      '*',
    ].map((url): [string, RouteInput, number, string] => [url, healthy, 404, 'not found\n']),
  ])(
    'each path returns the status code and text that match the member\'s state, for both GET and HEAD (path "%s", case %#)',
    (url, state, status, bodyPrefix) => {
      const response = get(url, state);
      expect(response).toMatchObject({ status, contentType: 'text/plain; charset=utf-8' });
      expect(response.body.slice(0, bodyPrefix.length)).toBe(bodyPrefix);
      expect(respondToRequest({ method: 'HEAD', url }, state)).toEqual(response);
    },
  );

  it.each(['POST', 'PUT', 'DELETE', 'OPTIONS', 'TRACE', ''])(
    'a method other than GET and HEAD is rejected with 405 and an Allow header (method: "%s")',
    (method) => {
      const expected = { status: 405, headers: { Allow: 'GET, HEAD' } };
      expect(respondToRequest({ method, url: '/livez' }, healthy)).toMatchObject(expected);
      expect(listRequiredCommands({ method, url: '/livez' }, SERVING_SUPERVISOR)).toEqual([]);
    },
  );

  it('/metrics is served in the Prometheus text format', () => {
    expect(get('/metrics')).toMatchObject({
      status: 200,
      contentType: 'text/plain; version=0.0.4; charset=utf-8',
    });
    expect(get('/metrics').body).toContain('zookeeper_mode{mode="leader"} 1\n');
  });

  it('a response never repeats any part of the requested URL', () => {
    for (const url of ['/SECRET', '/status?SECRET', '/readyz?verbose=SECRET'])
      expect(JSON.stringify(get(url))).not.toContain('SECRET');
  });
});

describe('the four-letter commands that each health endpoint sends to ZooKeeper', () => {
  it.each<[string, Partial<SupervisorSnapshot>]>([
    ['/livez', { phase: 'starting', hasSeenImok: false }],
    ['/livez', { phase: 'stopping' }],
    ['/livez', { jvmRunning: false }],
    ['/readyz', { phase: 'stopping' }],
    ['/readyz', { phase: 'preparing', jvmRunning: false }],
    ['/startupz', {}],
    ['/', {}],
    ['/nothing', {}],
  ])(
    "no command is sent if the HTTP response does not depend on ZooKeeper's answer (path: %s; supervisor state: %j)",
    (url, state) => {
      expect(
        listRequiredCommands({ method: 'GET', url }, { ...SERVING_SUPERVISOR, ...state }).join(' '),
      ).toBe('');
    },
  );

  it.each<[string, Partial<SupervisorSnapshot>]>([
    ['/readyz', {}],
    ['/startupz', { phase: 'starting', hasSeenImok: false }],
  ])('a request for %s sends only the ruok command to ZooKeeper (supervisor state: %j)', (url, state) => {
    expect(listRequiredCommands({ method: 'GET', url }, { ...SERVING_SUPERVISOR, ...state }).join(' ')).toBe(
      'ruok',
    );
  });

  it.each<[string, Partial<SupervisorSnapshot>]>([['/readyz', { readiness: 'serving' }]])(
    'a request for %s sends only the srvr command to ZooKeeper (supervisor state: %j)',
    (url, state) => {
      expect(
        listRequiredCommands({ method: 'GET', url }, { ...SERVING_SUPERVISOR, ...state }).join(' '),
      ).toBe('srvr');
    },
  );

  it.each<[string, Partial<SupervisorSnapshot>]>([
    ['/livez', {}],
    ['/status', {}],
  ])('a request for %s sends the ruok and srvr commands to ZooKeeper', (url, state) => {
    expect(listRequiredCommands({ method: 'GET', url }, { ...SERVING_SUPERVISOR, ...state }).join(' ')).toBe(
      'ruok srvr',
    );
  });

  it.each<[string, Partial<SupervisorSnapshot>]>([['/metrics', {}]])(
    'a request for %s sends the mntr and srvr commands to ZooKeeper',
    (url, state) => {
      expect(
        listRequiredCommands({ method: 'GET', url }, { ...SERVING_SUPERVISOR, ...state }).join(' '),
      ).toBe('mntr srvr');
    },
  );

  it.each<[string, Partial<SupervisorSnapshot>]>([['/status?verbose', {}]])(
    'a request for %s sends the ruok, srvr and mntr commands to ZooKeeper',
    (url, state) => {
      expect(
        listRequiredCommands({ method: 'GET', url }, { ...SERVING_SUPERVISOR, ...state }).join(' '),
      ).toBe('ruok srvr mntr');
    },
  );
});

describe('the /status route', () => {
  function getStatus(state: RouteInput): unknown {
    const { status: code, contentType, body } = get('/status', state);
    expect({ code, contentType }).toEqual({ code: 200, contentType: 'application/json; charset=utf-8' });
    return JSON.parse(body);
  }

  it('/status of a serving member describes the supervisor, the ZooKeeper server and the probe results', () => {
    expect(getStatus(healthy)).toEqual({
      contents: { znodes: 25, dataBytes: 302, watches: 0 },
      info: {},
      entrypoint: {
        myid: null,
        pendingStop: null,
        version: '1.2.3',
        state: 'serving',
        startedAt: '2023-11-14T22:13:20.000Z',
        uptimeSeconds: 60,
        jvmStarts: 1,
        timeToImokSeconds: 0.42,
        configFingerprint: 'c0ffee',
        waiting: null,
      },
      member: null,
      zookeeper: {
        version: '3.8.0',
        mode: 'leader',
        zxid: '0x100000016',
        connections: 1,
        outstanding: 0,
        latencyMs: { min: 0, avg: 0, max: 0 },
        nodeCount: 25,
        jvmUptimeSeconds: 59,
        withoutQuorumSeconds: null,
        activity: null,
      },
      resources: null,
      probes: {
        live: { ok: true, reasons: [] },
        ready: { ok: true, reasons: [] },
        startup: { ok: true, reasons: [] },
      },
      findings: [],
      survey: {
        clientPort: null,
        problem: null,
        cause: null,
        synced: true,
        uptimeSeconds: 1,
        rejectedConnections: 0,
      },
    });
  });

  it('/status reports how long the member has been without quorum, and lists its diagnostic messages', () => {
    const finding = { code: 'ZK-X-001', severity: 'note', subject: 's', problem: 'p', remedy: 'r' } as const;
    const state = {
      ...SERVING_SUPERVISOR,
      findings: [finding],
      withoutQuorumSinceMs: SERVING_SUPERVISOR.nowMs - 5_000,
    };
    expect(getStatus(createRouteInput(state, { ruok: 'imok', srvr: noQuorumSrvr }))).toMatchObject({
      zookeeper: { version: '3.9.6', mode: null, withoutQuorumSeconds: 5 },
      probes: { live: { ok: true, reasons: [expect.stringContaining('without a quorum for 5 s')] } },
      findings: [finding],
    });
  });
});
