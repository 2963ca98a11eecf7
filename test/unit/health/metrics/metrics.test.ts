import { describe, expect, it } from 'vitest';
import type { SerializedDynamicConfig } from '../../../../src/config/ensemble/dynamic-config.ts';
import { formatMetricsResponse } from '../../../../src/health/metrics/metrics.ts';
import type { MemberStatus } from '../../../../src/quorum/member-status.ts';
import { listRecordedResponses, readRecordedResponse } from '../recorded-responses.ts';
import { createRouteInput } from '../route-input.ts';

function renderMetrics(mntr: string): string {
  return formatMetricsResponse(createRouteInput({}, { mntr }));
}

function listSeries(text: string): string[] {
  return text.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
}

/**
 * Returns the malformed lines and duplicate series in a /metrics response. The tests in test/unit/monitoring also
 * validate the response with promtool.
 */
function findFormatErrors(text: string): string[] {
  const names = listSeries(text).map((line) => line.slice(0, line.lastIndexOf(' ')));
  const malformed = text.split('\n').filter((line) => line !== '' && !LINE.test(line));
  return [...malformed, ...names.filter((name, index) => names.indexOf(name) !== index)];
}

const NAME = '[a-z][a-z0-9_]*';
const LABEL = `[a-z]+="(?:[^"\\\\]|\\\\["\\\\n])*"`;
const LINE = new RegExp(
  `^(?:# HELP ${NAME} .+|# TYPE ${NAME} (?:gauge|counter|summary|untyped)|${NAME}(?:\\{${LABEL}(?:,${LABEL})*\\})? -?[0-9.e+-]+)$`,
);

const UNUSUAL_MNTR = [
  'zk_version\t"\\ \n',
  'zk_server_state\tlea"der\\\n',
  'zk_peer_state\té\ud800\n',
  'zk_avg_a"b\\c d_read_per_namespace\t1.0\nzk_sum_a"b\\c d_read_per_namespace\t1\nzk_cnt_a"b\\c d_read_per_namespace\t1\n',
  'zk_Ünknown key\t1\nzk_.\t1\nzk_constructor\t1\nzk_sum___proto__\t1\nzk_cnt___proto__\t1\n',
  'zk_x\t1\nzk_X\t2\nzk_x_count\t3\nzk_sum_x\t4\nzk_cnt_x\t5\nzk_x_sum\t6\n',
  'zk_learners\t1\nzk_followers\t2\nzk_znode_count\t-1\nzk_uptime\tNaN\nzk_watch_count\t0x10\n',
].join('');

describe('the metric zk_entrypoint_voters_wished', () => {
  const identity = {
    id: 1,
    instance: 'x',
    ensemble: null,
    domain: null,
    servers: ['1=a:1:2', '2=b:1:2', '3=c:1:2'],
  };
  const memberStatus: MemberStatus = {
    ...identity,
    voters: [1, 2, 3],
    volume: 'data',
    known: [1, 2, 3],
    waiting: false,
  };
  const fiveServers = [1, 2, 3, 4, 5].map((id) => `server.${id}=zk-${id}:2888:3888:participant;2181`);

  it.each<[string, SerializedDynamicConfig | null, number]>([
    ['the static server list', null, 3],
    [
      'the committed configuration, regardless of the settings of the pod',
      { version: 'a', servers: fiveServers },
      5,
    ],
  ])(
    'the metric reports how many voters the ensemble should have (case: the number comes from %s)',
    (_case, committed, voters) => {
      const text = formatMetricsResponse(
        createRouteInput({ configuredVoters: 3, member: () => ({ ...memberStatus, committed }) }),
      );
      expect(listSeries(text)).toContain(`zk_entrypoint_voters_wished ${voters}`);
      expect(listSeries(text)).toContain(`zk_entrypoint_members{role="voter"} ${voters}`);
    },
  );
});

describe('ZooKeeper metrics', () => {
  it.each([
    ['3.4.13-leader', 'zookeeper_mode{mode="leader"} 1'],
    ['3.4.13-leader', 'zookeeper_mode{mode="follower"} 0'],
    ['3.4.13-leader', 'zookeeper_learners 2'],
    ['3.4.13-leader', 'zookeeper_packets_received_total 5'],
    ['3.4.13-leader', 'zookeeper_request_latency_seconds_avg 0'],
    [
      '3.8.0-leader',
      'zookeeper_info{version="3.8.0",build="3.8.0-${mvngit.commit.id}, built on 2024-12-29 17:54 UTC"} 1',
    ],
    ['3.8.0-leader', 'zookeeper_peer_state{state="leading - broadcast"} 1'],
    ['3.8.0-leader', 'zookeeper_learners 2'],
    ['3.8.0-leader', 'zookeeper_znodes 25'],
    ['3.8.0-leader', 'zookeeper_uptime_seconds 1.869'],
    ['3.8.0-leader', 'zookeeper_commits_total 22'],
    ['3.8.0-leader', 'zookeeper_approximate_data_bytes 302'],
    ['3.8.0-leader', 'zookeeper_proposal_size_bytes_max 91'],
    ['3.8.0-leader', 'zookeeper_fsync_time_seconds_sum 0.008'],
    ['3.8.0-leader', 'zookeeper_fsync_time_seconds_count 22'],
    ['3.8.0-leader', 'zookeeper_propagation_latency_seconds{quantile="0.95"} 0.018'],
    ['3.8.0-leader', 'zookeeper_learner_handler_qp_time_seconds_sum{learner="1"} 0.002'],
    ['3.8.0-leader', 'zookeeper_namespace_write_bytes_sum{namespace="zookeeper"} 155'],
    ['3.9.6-standalone', 'zookeeper_mode{mode="standalone"} 1'],
    ['3.9.6-standalone', 'zookeeper_up 1'],
    ['3.9.6-read-only', 'zookeeper_mode{mode="read-only"} 1'],
    ['3.9.6-no-quorum', 'zookeeper_up 0'],
    ['3.9.6-no-quorum', 'zookeeper_mode{mode="leader"} 0'],
    ['3.9.6-refused', 'zookeeper_up 0'],
  ])(
    'the mntr output of a real ZooKeeper server is converted to Prometheus metrics (recording: %s; expected line: %s)',
    (name, line) => {
      expect(listSeries(renderMetrics(readRecordedResponse(`${name}-mntr`)))).toContain(line);
    },
  );

  it.each(listRecordedResponses('mntr'))(
    'the metrics converted from real mntr output are well formed, have a type, and contain no duplicates (recording: %s)',
    (name) => {
      expect(findFormatErrors(renderMetrics(readRecordedResponse(name)))).toEqual([]);
      expect(renderMetrics(readRecordedResponse(name))).not.toContain('untyped');
    },
  );

  it.each([
    ['a plain key', 'zk_new_thing\t7\n', 'zookeeper_new_thing 7'],
    ['a count', 'zk_new_count\t7\n', 'zookeeper_new 7'],
    ['a duration', 'zk_new_time_ms\t7\n', 'zookeeper_new_time_seconds 0.007'],
    ['a single statistic', 'zk_max_new_latency\t7\n', 'zookeeper_new_latency_seconds_max 0.007'],
    ['a Java double in scientific notation', 'zk_new_ratio\t1.0E-4\n', 'zookeeper_new_ratio 0.0001'],
    ['a mode', 'zk_server_state\twitness\n', 'zookeeper_mode{mode="witness"} 1'],
  ])(
    'an unknown mntr entry from a future ZooKeeper version is still exported as a metric (case: %s)',
    (_case, mntr, line) => {
      expect(listSeries(renderMetrics(mntr))).toContain(line);
    },
  );

  it('the test helper that validates the Prometheus text format detects malformed and duplicate lines', () => {
    expect(findFormatErrors('a 1\na 1\n')).toEqual(['a']);
    expect(findFormatErrors('a{b="\\x"} 1\nA 1\na{b="""} 1\n')).toHaveLength(3);
  });

  it('the metrics stay well formed if mntr has keys and values with special characters', () => {
    expect(findFormatErrors(renderMetrics(UNUSUAL_MNTR))).toEqual([]);
  });
});

describe('supervisor metrics', () => {
  const text = formatMetricsResponse({
    ...createRouteInput({
      withoutQuorumSinceMs: 1_700_000_018_000,
      certificates: [{ name: 'ssl.keyStore', expiresAtMs: 1_800_000_000_000, lifetimeMs: 3_600_000 }],
      findings: [{ code: 'X', severity: 'warning', subject: 's', problem: 'p', remedy: 'r' }],
    }),
    counters: {
      requests: [{ labels: { probe: 'livez', result: 'ok' }, count: 3, totalMs: 6 }],
      commands: [{ labels: { word: 'ruok', ending: 'timeout' }, count: 1, totalMs: 3_000 }],
    },
  });

  it.each([
    'zk_entrypoint_info{version="1.2.3",config="c0ffee"} 1',
    'zk_entrypoint_state{state="serving"} 1',
    'zk_entrypoint_state{state="stopping"} 0',
    'zk_entrypoint_jvm_running 1',
    'zk_entrypoint_jvm_starts_total 1',
    'zk_entrypoint_start_time_seconds 1700000000',
    'zk_entrypoint_time_to_imok_seconds 0.42',
    'zk_entrypoint_without_quorum_seconds 42',
    'zk_entrypoint_findings{severity="warning"} 1',
    'zk_entrypoint_findings{severity="error"} 0',
    'zk_entrypoint_certificate_expiry_timestamp_seconds{certificate="ssl.keyStore"} 1800000000',
    'zk_entrypoint_certificate_lifetime_seconds{certificate="ssl.keyStore"} 3600',
    'zk_entrypoint_request_duration_seconds_count{probe="livez",result="ok"} 3',
    'zk_entrypoint_request_duration_seconds_sum{probe="livez",result="ok"} 0.006',
    'zk_entrypoint_exchange_duration_seconds_count{word="ruok",ending="timeout"} 1',
    'zookeeper_up 0',
  ])('/metrics exports the state and the counters of the supervisor (expected line: %s)', (line) => {
    expect(listSeries(text)).toContain(line);
  });

  it('the metrics of the supervisor are valid in the Prometheus text format', () => {
    expect(findFormatErrors(text)).toEqual([]);
  });
});
