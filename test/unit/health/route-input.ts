import type { RouteInput, SupervisorSnapshot } from '../../../src/health/supervisor-state.ts';
import type { RequestResult } from '../../../src/util/request-result.ts';
import type { FourLetterCommand } from '../../../src/zookeeper/four-letter/query-result.ts';

/** The supervisor state of a healthy member that started a minute ago and is serving clients. */
export const SERVING_SUPERVISOR: SupervisorSnapshot = {
  phase: 'serving',
  jvmRunning: true,
  hasSeenImok: true,
  readiness: 'ruok',
  metricNames: ['prometheus'],
  nowMs: 1_700_000_060_000,
  startedAtMs: 1_700_000_000_000,
  entrypointVersion: '1.2.3',
  zookeeperVersion: '3.9.6',
  configFingerprint: 'c0ffee',
  jvmStarts: 1,
  jvmStartedAtMs: 1_700_000_000_500,
  timeToImokMs: 420,
  findings: [],
};

/** Returns the result of a successful four-letter command, with `text` as ZooKeeper's response. */
export function createCommandResult(text: string): RequestResult {
  return { kind: 'answer', text, tookMs: 1.5 };
}

/**
 * Builds the input for an HTTP route handler. `overrides` changes the default state of a healthy supervisor, and
 * `responses` gives ZooKeeper's response to each four-letter command.
 */
export function createRouteInput(
  overrides: Partial<SupervisorSnapshot>,
  responses: Partial<Record<FourLetterCommand, string>> = {},
): RouteInput {
  const exchanges = Object.entries(responses).map(([command, text]) => [command, createCommandResult(text)]);
  return {
    supervisor: { ...SERVING_SUPERVISOR, ...overrides },
    commandResults: Object.fromEntries(exchanges),
    counters: { requests: [], commands: [] },
  };
}
