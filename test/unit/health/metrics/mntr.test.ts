import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readSettings } from '../../../../src/config/settings/read.ts';
import { formatExposition } from '../../../../src/health/metrics/exposition.ts';
import { formatMetricsResponse } from '../../../../src/health/metrics/metrics.ts';
import {
  buildConventionalMetrics,
  buildExporterMetrics,
  buildProviderMetrics,
} from '../../../../src/health/metrics/mntr.ts';
import { parseMntr } from '../../../../src/zookeeper/four-letter/mntr.ts';
import { readRecordedResponse } from '../recorded-responses.ts';
import { createRouteInput } from '../route-input.ts';

const leader = parseMntr(readRecordedResponse('3.9.6-leader-mntr'));
const listSeriesNames = (families: readonly { name: string; samples: readonly { suffix?: string }[] }[]) =>
  new Set(families.flatMap(({ name, samples }) => samples.map(({ suffix = '' }) => name + suffix)));

const formatSamples = (families: Parameters<typeof formatExposition>[0]) =>
  formatExposition(families)
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'));

/**
 * The non-JVM metric names that two public dashboards query: Grafana dashboard 10465 and that of the ClickHouse
 * operator.
 */
const DASHBOARD_NAMES = readFileSync(
  join(import.meta.dirname, '../../../fixtures/metrics/dashboard-names.txt'),
  'utf8',
)
  .trim()
  .split(/\s/);

/** The name and type of each non-JVM metric that the Prometheus provider of ZooKeeper 3.9 exported on a leader. */
const PROVIDER_TYPES = readFileSync(
  join(import.meta.dirname, '../../../fixtures/metrics/provider-types.txt'),
  'utf8',
)
  .split(/^(?=\w+:$)/m)
  .flatMap((part) => {
    const [type = '', ...all] = part.trim().split(/:?\s+/);
    return all.map((name) => [name, type] as const);
  });

describe("metrics that are named as in ZooKeeper's built-in Prometheus provider", () => {
  it('every metric that common Grafana dashboards query is exported, unless mntr does not report its value', () => {
    const exported = listSeriesNames(buildProviderMetrics(leader));
    const missing = DASHBOARD_NAMES.filter((name) => !exported.has(name));
    // These metrics are expected to be missing: mntr lists a per-learner or per-namespace metric only once it
    // has a value.
    const perKeyMetrics = ['ack_latency', 'ack_latency_sum', 'read_per_namespace_sum'];
    // These metrics are expected to be missing: the dashboards query their quantiles, which mntr does not report.
    const quantiles = [
      'dbinittime',
      'election_time',
      'fsynctime',
      'snapshottime',
      'startup_snap_load_time',
      'startup_txns_loaded',
      'sync_process_time',
      'sync_processor_batch_size',
      'sync_processor_queue_size',
    ];
    expect(missing).toEqual([...perKeyMetrics, ...quantiles].toSorted());
    expect(DASHBOARD_NAMES.length).toBeGreaterThan(130);
  });

  it("each metric has the same type as in ZooKeeper's Prometheus provider", () => {
    const types = new Map(buildProviderMetrics(leader).map(({ name, type }) => [name, type]));
    const common = PROVIDER_TYPES.filter(([name = '']) => types.has(name));
    expect(common.filter(([name = '', type]) => types.get(name) !== type)).toEqual([]);
    expect([...types.keys()].filter((name) => !PROVIDER_TYPES.some(([known]) => known === name))).toEqual([]);
    expect(common.length).toBeGreaterThan(145);
  });

  it.each([
    ['a gauge', 'zk_avg_latency\t0.25', ['avg_latency 0.25']],
    // A zk_max_* key is usually the maximum of a summary, but zk_max_file_descriptor_count is a plain gauge.
    [
      'a gauge whose name starts with max_',
      'zk_max_file_descriptor_count\t1024',
      ['max_file_descriptor_count 1024'],
    ],
    [
      'a summary',
      'zk_sum_fsynctime\t12\nzk_cnt_fsynctime\t4\nzk_avg_fsynctime\t3.0\nzk_p99_fsynctime\t9',
      ['fsynctime_sum 12', 'fsynctime_count 4', 'fsynctime{quantile="0.99"} 9'],
    ],
    [
      'a per-learner summary',
      'zk_sum_2_learner_handler_qp_size\t5',
      ['learner_handler_qp_size_sum{key="2"} 5'],
    ],
    [
      'a median without observations',
      'zk_p50_readlatency\t0\nzk_cnt_readlatency\t0',
      ['readlatency{quantile="0.5"} NaN', 'readlatency_count 0'],
    ],
    [
      'a JVM metric',
      'zk_jvm_threads_state{state="RUNNABLE"}\t12.0',
      ['jvm_threads_state{state="RUNNABLE"} 12'],
    ],
    // A namespace is a top-level znode, which clients can name freely. It must go into a label, never into a
    // metric name.
    [
      'a namespace with special characters',
      'zk_a b\t1\nzk_"x"\t2\nzk_sum_evil"ns_read_per_namespace\t4',
      ['read_per_namespace_sum{key="evil\\"ns"} 4'],
    ],
    [
      'a quota',
      'zk_avg_b_quota_count_limit_per_namespace\t5',
      ['quota_count_limit_per_namespace{key="avg_b"} 5'],
    ],
  ])(
    "an mntr entry is converted to the series that ZooKeeper's Prometheus provider would export (case: %s)",
    (_, mntr, expected) => {
      expect(formatSamples(buildProviderMetrics(parseMntr(`${mntr}\n`)))).toEqual(expected);
    },
  );

  it('a namespace quota is also exported as a zookeeper_* metric, with the namespace as a label', () => {
    const mntr = parseMntr('zk_9 c_quota_count_limit_per_namespace\t5\n');
    expect(formatSamples(buildConventionalMetrics(mntr))).toEqual([
      'zookeeper_namespace_quota_znodes{namespace="9 c"} 5',
    ]);
  });
});

describe('metrics that are named as in third-party ZooKeeper exporters', () => {
  const render = (mntr: string, hasResponded = true) =>
    formatSamples(buildExporterMetrics(parseMntr(mntr), hasResponded));

  it('each mntr value is exported under its mntr name, along with zk_up, zk_ruok and zk_server_leader, which common alerts use', () => {
    expect(render('zk_version\t3.9.6-x\nzk_server_state\tleader\nzk_znode_count\t7\n')).toEqual([
      'zk_up 1',
      'zk_ruok 1',
      'zk_server_leader 1',
      'zk_server_state{state="leader"} 1',
      'zk_version{version="3.9.6-x"} 1',
      'zk_znode_count 7',
    ]);
    expect(render('zk_server_state\tfollower\n')).toContain('zk_server_leader 0');
  });

  it.each([
    ['has no quorum', readRecordedResponse('3.9.6-no-quorum-mntr'), true, ['zk_up 0', 'zk_ruok 1']],
    ['does not respond', '', false, ['zk_up 0', 'zk_ruok 0']],
  ])(
    'zk_up is 0 for a server that is not serving, and zk_ruok shows whether the server responds (case: the server %s)',
    (_case, mntr, hasResponded, lines) => {
      expect(render(mntr, hasResponded)).toEqual(lines);
    },
  );
});

describe('ZK_METRIC_NAMES', () => {
  const responses = { mntr: readRecordedResponse('3.9.6-leader-mntr') };
  const render = (metricNames: Parameters<typeof createRouteInput>[0]['metricNames'] & object) =>
    formatMetricsResponse(createRouteInput({ metricNames }, responses));

  it('ZK_METRIC_NAMES selects one or several naming schemes for the exported metrics', () => {
    expect(render(['provider'])).toMatch(/^znode_count /m);
    expect(render(['provider'])).not.toMatch(/^zookeeper_znodes /m);
    const all = render(['provider', 'prometheus', 'exporter']);
    for (const name of ['znode_count', 'zookeeper_znodes', 'zk_znode_count'])
      expect(all).toMatch(new RegExp(`^${name} `, 'm'));
  });

  it('the zookeeper_* names are exported by default, because existing alert rules use them', () => {
    const { settings } = readSettings({ variables: {}, files: new Map() });
    for (const name of ['zookeeper_znodes', 'zookeeper_watches_bytes'])
      expect(render(settings.metricNames)).toMatch(new RegExp(`^${name} `, 'm'));
  });

  it('zookeeper_up is exported whichever naming scheme is selected', () => {
    for (const name of ['provider', 'prometheus', 'exporter'] as const)
      expect(render([name])).toMatch(/^zookeeper_up 1$/m);
  });
});
