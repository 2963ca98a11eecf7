import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { evaluateLiveness, evaluateReadiness, evaluateStartup } from '../../../src/health/probes.ts';
import { type ProbeInput, SUPERVISOR_PHASES } from '../../../src/health/supervisor-state.ts';
import type { RuokResult, SrvrResult } from '../../../src/zookeeper/four-letter/responses.ts';

const imok: RuokResult = { ok: true };
const frozen: RuokResult = { ok: false, alive: false, message: 'no answer' };
const closesConnections: RuokResult = { ok: false, alive: true, message: 'closed' };
const leader: SrvrResult = { serving: true, mode: 'leader' };
const readOnly: SrvrResult = { serving: true, mode: 'read-only' };
const noQuorum: SrvrResult = { serving: false, cause: 'no-quorum', message: 'without a quorum' };

const healthy: ProbeInput = {
  phase: 'serving',
  jvmRunning: true,
  hasSeenImok: true,
  readiness: 'ruok',
  nowMs: 100_000,
  ruok: imok,
  srvr: leader,
};

const starting = {
  phase: 'starting',
  hasSeenImok: false,
  ruok: frozen,
  srvr: undefined,
} satisfies Partial<ProbeInput>;
const preparing = {
  phase: 'preparing',
  jvmRunning: false,
  hasSeenImok: false,
  ruok: undefined,
} satisfies Partial<ProbeInput>;

/**
 * Asserts that exactly the probes named in `expected` (such as `live started`) pass, and that each failure
 * gives a reason.
 */
function expectPassingProbes(state: Partial<ProbeInput>, expected: string): void {
  const input = { ...healthy, ...state };
  const verdicts = {
    live: evaluateLiveness(input),
    started: evaluateStartup(input),
    ready: evaluateReadiness(input),
  };
  const passed = Object.entries(verdicts).filter(([, { ok }]) => ok);
  expect(passed.map(([probe]) => probe).join(' ')).toBe(expected);
  const allChecks = Object.values(verdicts).flatMap(({ checks }) => checks);
  for (const { name, problem = 'passes' } of allChecks)
    expect(`${name} ${problem}`).toMatch(/^[a-z-]+ \w.+$/);
}

describe('probe evaluation', () => {
  it.each<[string, Partial<ProbeInput>]>([
    ['ZooKeeper is the leader', {}],
    ['ZooKeeper is serving and ZK_READINESS is "serving"', { readiness: 'serving' }],
    ['ZooKeeper is serving but closes probe connections', { ruok: closesConnections }],
    ['ZooKeeper is starting and closes probe connections', { ...starting, ruok: closesConnections }],
    ['ZooKeeper responds with imok for the first time', { ...starting, ruok: imok }],
    ['ZooKeeper has no quorum', { srvr: noQuorum }],
  ])('the liveness, startup and readiness probes all pass when %s', (_case, state) =>
    expectPassingProbes(state, 'live started ready'),
  );

  it.each<[string, Partial<ProbeInput>]>([
    [
      'ZooKeeper has started without quorum and ZK_READINESS is "serving"',
      { ...starting, ruok: imok, readiness: 'serving', srvr: noQuorum },
    ],
    ['ZooKeeper has no quorum and ZK_READINESS is "serving"', { srvr: noQuorum, readiness: 'serving' }],
    ['ZooKeeper is read-only and ZK_READINESS is "serving"', { srvr: readOnly, readiness: 'serving' }],
    ['the TLS port is not open yet', { findUnopenedTlsPort: () => 2281 }],
    ['the member is shutting down', { phase: 'stopping' }],
    ['ZooKeeper no longer responds during shutdown', { phase: 'stopping', ruok: frozen, srvr: noQuorum }],
  ])('the readiness probe fails, but the liveness and startup probes pass, when %s', (_case, state) =>
    expectPassingProbes(state, 'live started'),
  );

  it.each<[string, Partial<ProbeInput>]>([
    ['the supervisor has not started the JVM yet', preparing],
    ['ZooKeeper is starting and has not responded yet', starting],
    ['ZooKeeper is starting and was not queried', { ...starting, ruok: undefined }],
  ])('the liveness probe passes, but the startup and readiness probes fail, when %s', (_case, state) =>
    expectPassingProbes(state, 'live'),
  );

  it.each<[string, Partial<ProbeInput>]>([
    ['ZooKeeper has started but was not queried', { ruok: undefined, srvr: undefined }],
    ['ZooKeeper is frozen', { ruok: frozen }],
    ['the JVM has exited after startup', { jvmRunning: false }],
    ['the JVM has exited during shutdown', { phase: 'stopping', jvmRunning: false }],
    ['the member has stopped', { phase: 'stopped', jvmRunning: false }],
  ])('the startup probe passes, but the liveness and readiness probes fail, when %s', (_case, state) =>
    expectPassingProbes(state, 'started'),
  );

  it.each<[string, Partial<ProbeInput>]>([
    ['the JVM has exited during startup', { ...starting, jvmRunning: false }],
  ])('the liveness, startup and readiness probes all fail when %s', (_case, state) =>
    expectPassingProbes(state, ''),
  );

  it('the liveness probe passes without quorum, and its response says for how long there has been no quorum', () => {
    const { ok, notes } = evaluateLiveness({ ...healthy, srvr: undefined, withoutQuorumSinceMs: 57_600 });
    expect(ok).toBe(true);
    expect(notes).toEqual([expect.stringMatching(/^without a quorum for 42 s: /)]);
  });

  it('a probe response mentions a lost quorum even if it is not known yet when the quorum was lost', () => {
    expect(evaluateReadiness({ ...healthy, srvr: noQuorum }).notes).toEqual([
      expect.stringMatching(/^without a quorum: /),
    ]);
    expect(evaluateLiveness({ ...healthy, srvr: leader }).notes).toEqual([]);
  });

  const anyInput = fc.record<ProbeInput>({
    phase: fc.constantFrom(...SUPERVISOR_PHASES),
    jvmRunning: fc.boolean(),
    hasSeenImok: fc.boolean(),
    readiness: fc.constantFrom('ruok' as const, 'serving' as const),
    nowMs: fc.constant(1_000),
    ruok: fc.constantFrom(imok, frozen, undefined),
    srvr: fc.constantFrom(leader, readOnly, noQuorum, undefined),
    withoutQuorumSinceMs: fc.constantFrom(undefined, 500),
  });

  it('the result of the liveness probe never depends on whether there is a quorum', async () => {
    await fc.assert(
      fc.property(anyInput, fc.constantFrom(leader, noQuorum, undefined), (state, srvr) => {
        return (
          evaluateLiveness(state).ok ===
          evaluateLiveness({ ...state, srvr, withoutQuorumSinceMs: undefined }).ok
        );
      }),
    );
  });

  it('the readiness probe never passes during shutdown or without a running JVM', async () => {
    await fc.assert(
      fc.property(anyInput, (state) => {
        const mustNotBeReady = state.phase === 'stopping' || state.phase === 'stopped' || !state.jvmRunning;
        return !(mustNotBeReady && evaluateReadiness(state).ok);
      }),
    );
  });
});

describe('probing a ZooKeeper server that closes connections', () => {
  it('the liveness and readiness probes still pass, with an explanatory note, if ZooKeeper closes the connection without answering ruok', () => {
    const state = { ...healthy, ruok: closesConnections };
    expect(evaluateLiveness(state)).toMatchObject({ ok: true, notes: ['alive, but closed'] });
    expect(evaluateReadiness(state)).toMatchObject({ ok: true, notes: ['alive, but closed'] });
  });
});

describe('probing a ZooKeeper server that is syncing with the leader', () => {
  const activity = { phase: 'receiving', seconds: 9, attempt: 1, description: 'syncing for 9 s' } as const;
  const syncing = { ...healthy, srvr: noQuorum, withoutQuorumSinceMs: 0, activity };

  it('during the sync, the probe responses report the sync progress instead of a missing quorum', () => {
    expect(evaluateLiveness(syncing)).toMatchObject({ ok: true, notes: ['syncing for 9 s'] });
    const readiness = evaluateReadiness({ ...syncing, readiness: 'serving' });
    expect(readiness.ok).toBe(false);
    expect(readiness.checks).toContainEqual({ name: 'serving', problem: 'syncing for 9 s' });
  });

  it('once the server is serving, the readiness response no longer mentions the earlier sync', () => {
    expect(evaluateReadiness({ ...healthy, readiness: 'serving', activity })).toMatchObject({
      ok: true,
      notes: [],
    });
  });
});

it('a stalled member is unready only if a sound member serves', () => {
  const stall: ProbeInput['stall'] = { volumes: [{ name: 'log', path: '/log', hasLog: true, seconds: 10 }] };
  const isReady = (hasSoundPeer: boolean) =>
    evaluateReadiness({ ...healthy, readiness: 'serving', stall, hasSoundPeer }).ok;
  expect([isReady(true), isReady(false)]).toEqual([false, true]);
});

// With ruok, a StatefulSet may be OrderedReady, and then does not scale down past a pod that is not Ready.
it.each([
  ['serving', true, false, false],
  ['ruok', true, false, true],
  ['ruok', true, true, false],
  ['ruok', false, true, true],
] as const)(
  'with ZK_READINESS=%s, the readiness of a member (removed: %s, pod kept: %s) is %s',
  (readiness, isRemoved, isPodKept, ok) => {
    expect(evaluateReadiness({ ...healthy, readiness, isRemoved, isPodKept }).ok).toBe(ok);
  },
);
