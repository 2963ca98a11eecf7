import { buildBackupMetrics, buildCpuMetrics, buildJvmMetrics } from '../../../src/health/metrics/jvm.ts';
import { formatMetricsResponse } from '../../../src/health/metrics/metrics.ts';
import { parsePerfData } from '../../../src/health/metrics/perf-data.ts';
import type { RequestCounters, SupervisorSnapshot } from '../../../src/health/supervisor-state.ts';
import { encodePerfData, serialCounters } from '../health/perf-data.ts';
import { readRecordedResponse } from '../health/recorded-responses.ts';
import { createRouteInput, SERVING_SUPERVISOR } from '../health/route-input.ts';

/**
 * Returns the /metrics response of a leader, including all optional metrics (limits, certificates, backups and
 * zone).
 */
export function renderFullScrape(metricNames: SupervisorSnapshot['metricNames'] = ['provider']): string {
  const overrides: Partial<SupervisorSnapshot> = {
    metricNames,
    zone: 'west-1a',
    configuredVoters: 3,
    dataVerdict: { result: 'same', basis: 'digest' },
    certificates: [
      { name: 'ssl.quorum.keyStore', expiresAtMs: SERVING_SUPERVISOR.nowMs, lifetimeMs: 3_600_000 },
    ],
    runtimeMetrics: () => [
      ...buildJvmMetrics({
        counters: parsePerfData(encodePerfData(serialCounters)),
        cpuSeconds: 1,
        residentBytes: 1,
        virtualBytes: 1,
      }),
      ...buildBackupMetrics(1, 1),
      ...buildCpuMetrics({ limit: 1, usedSeconds: 1, periods: 1, throttledPeriods: 0, throttledSeconds: 0 }),
    ],
    resources: () => ({
      volumes: (['data', 'log'] as const).map((name) => ({ name, freeBytes: 1, sizeBytes: 2, fullInMs: 3 })),
      snapshots: { count: 1, bytes: 1 },
      logs: { count: 1, bytes: 1 },
      lastPurgeMs: 1,
      setAside: 0,
      memory: { usedBytes: 1, limitBytes: 2, highBytes: 1, throttles: 1, heapLimitBytes: 1 },
    }),
    member: () => ({
      id: 1,
      instance: 'a1',
      ensemble: 'zk',
      domain: null,
      servers: ['1=zk-0:2888:3888', '2=zk-1:2888:3888', '3=zk-2:2888:3888'],
      voters: [1, 2, 3],
      volume: 'data' as const,
      known: [1, 2, 3],
      waiting: false,
    }),
  };
  const { supervisor, commandResults } = createRouteInput(overrides, {
    srvr: readRecordedResponse('3.9.6-leader-srvr'),
    // The Java extension adds the last key.
    mntr: `${readRecordedResponse('3.9.6-leader-mntr').trimEnd()}\nzk_tls_handshake_rejected\t0\n`,
  });
  const counters: RequestCounters = {
    requests: [{ labels: { probe: 'livez', result: 'ok' }, count: 1, totalMs: 1 }],
    commands: [{ labels: { word: 'mntr', ending: 'answer' }, count: 1, totalMs: 1 }],
  };
  return formatMetricsResponse({ supervisor, commandResults, counters });
}

/** Returns the series names in a scrape, including those that end in `_sum` and `_count`. */
export function listSeriesNames(scrape: string): ReadonlySet<string> {
  const lines = scrape.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
  return new Set(lines.map((line) => line.replace(/[ {].*/, '')));
}
