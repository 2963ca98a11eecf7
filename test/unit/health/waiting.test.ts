import { describe, expect, it } from 'vitest';
import { respondToRequest } from '../../../src/health/routes.ts';
import type {
  LabeledCounter,
  SupervisorPhase,
  SupervisorSnapshot,
  WaitingStatus,
} from '../../../src/health/supervisor-state.ts';
import { createRouteInput } from './route-input.ts';

const WAITING: WaitingStatus = {
  message: 'this member waits until zk-1 serves',
  sinceMs: 0,
  remedy: 'start zk-1',
};
const waitingState: Partial<SupervisorSnapshot> = {
  phase: 'preparing',
  jvmRunning: false,
  hasSeenImok: false,
  waiting: WAITING,
};

const get = (url: string, overrides: Partial<SupervisorSnapshot> = {}) =>
  respondToRequest({ method: 'GET', url }, createRouteInput({ ...waitingState, ...overrides }));

describe('a member that is waiting to start its JVM', () => {
  it.each(['/livez', '/readyz', '/startupz', '/ruok'])(
    'a waiting member passes its probes, and the response says what it is waiting for (probe: %s)',
    (url) => {
      expect(get(url)).toMatchObject({ status: 200, body: `ok\n${WAITING.message}\n` });
      expect(get(`${url}?verbose`).body).toContain(`\n${WAITING.message}\n${url.slice(1)} check passed`);
    },
  );

  it('with ZK_READINESS=serving, a waiting member fails /readyz but passes the other probes', () => {
    const serving = { readiness: 'serving' } as const;
    expect(get('/readyz', serving)).toMatchObject({
      status: 503,
      body: `serving: ${WAITING.message}\n`,
    });
    for (const url of ['/livez', '/startupz', '/ruok']) expect(get(url, serving).status).toBe(200);
  });

  it('/status says why the member is waiting, since when, and what the user can do', () => {
    expect(JSON.parse(get('/status').body).entrypoint.waiting).toEqual({
      for: WAITING.message,
      since: '1970-01-01T00:00:00.000Z',
      remedy: 'start zk-1',
    });
  });

  // A waiting member counts as ready. If the waiting status is never cleared, it must not keep the member ready
  // while ZooKeeper starts or stops.
  it.each<[SupervisorPhase, number]>([
    ['starting', 503],
    ['stopping', 503],
    ['stopped', 503],
  ])(
    'once the member has moved on to starting or stopping, a stale waiting status does not make it ready (phase: %s)',
    (phase, status) => {
      expect(get('/readyz', { phase }).status).toBe(status);
    },
  );

  // The Kubernetes ZooKeeper tutorial uses /ruok for both liveness and readiness, so /ruok has two jobs. It must pass
  // during a slow first start, to avoid a restart. In a rolling update, it must fail until ZooKeeper answers `imok`.
  const jvmStarting = { phase: 'starting', jvmRunning: true } as const;
  it.each<[string, Partial<SupervisorSnapshot>, readonly ['ruok' | 'readyz', boolean] | undefined, number]>([
    [
      'passes /ruok before the JVM starts if the member bootstraps the ensemble',
      { waiting: undefined, isBootstrapping: true },
      undefined,
      200,
    ],
    [
      'passes /ruok during JVM startup if the member bootstraps the ensemble',
      { ...jvmStarting, isBootstrapping: true },
      undefined,
      200,
    ],
    [
      'passes /ruok during JVM startup if that probe passed while the member was waiting',
      jvmStarting,
      ['ruok', true],
      200,
    ],
    [
      'fails /ruok during JVM startup if that probe has only failed so far',
      jvmStarting,
      ['ruok', false],
      503,
    ],
    ['fails /ruok during JVM startup if only /readyz has passed', jvmStarting, ['readyz', true], 503],
    ['fails /ruok during JVM startup if that probe was never requested before', jvmStarting, undefined, 503],
    ['fails /ruok if the JVM has exited', { phase: 'starting', isBootstrapping: true }, ['ruok', true], 503],
    [
      'fails /ruok after startup if ZooKeeper does not respond with imok',
      { ...jvmStarting, phase: 'serving', isBootstrapping: true },
      ['ruok', true],
      503,
    ],
    [
      'fails /ruok during shutdown',
      { ...jvmStarting, phase: 'stopping', isBootstrapping: true },
      ['ruok', true],
      503,
    ],
    [
      'fails /ruok if the server list has changed',
      { waiting: { ...WAITING, isReady: false } },
      ['ruok', true],
      503,
    ],
  ])(
    'while the JVM starts, /ruok passes only if the member is creating a new ensemble or /ruok has passed before (case: the member %s)',
    (_case, overrides, earlierRequest, status) => {
      const state = createRouteInput({ ...waitingState, ...overrides });
      const [probe, ok] = earlierRequest ?? [];
      const result = ok ? 'ok' : 'failed';
      const requests: LabeledCounter[] = probe ? [{ labels: { probe, result }, count: 1, totalMs: 1 }] : [];
      const counters = { ...state.counters, requests };
      expect(respondToRequest({ method: 'GET', url: '/ruok' }, { ...state, counters }).status).toBe(status);
    },
  );

  it('a member that is still preparing its startup, rather than waiting for something, passes only the liveness probe', () => {
    expect(get('/readyz', { waiting: undefined }).status).toBe(503);
    expect(get('/startupz', { waiting: undefined }).status).toBe(503);
    expect(get('/livez', { waiting: undefined })).toMatchObject({ status: 200, body: 'ok\n' });
  });
});
