import { describe, expect, it } from 'vitest';
import { parseMntr, removePerNamespaceLines } from '../../../../src/zookeeper/four-letter/mntr.ts';
import { readRecordedResponse } from '../../health/recorded-responses.ts';

describe('parsing a mntr response', () => {
  it.each([
    ['3.4.13-leader-mntr', 22],
    ['3.8.0-leader-mntr', 512],
    ['3.9.6-leader-mntr', 512],
  ])('every line of a recorded mntr response is parsed (recording: %s)', (name, lines) => {
    expect(parseMntr(readRecordedResponse(name)).size).toBe(
      readRecordedResponse(name).trimEnd().split('\n').length,
    );
    expect(parseMntr(readRecordedResponse(name)).size).toBeGreaterThan(lines * 0.9);
  });

  it.each([
    ['a number', 'zk_znode_count', '25'],
    ['a value with spaces', 'zk_peer_state', 'leading - broadcast'],
    ['the version', 'zk_version', '3.8.0-${mvngit.commit.id}, built on 2024-12-29 17:54 UTC'],
  ])('the parser returns a metric value unchanged (case: %s)', (_what, key, value) => {
    expect(parseMntr(readRecordedResponse('3.8.0-leader-mntr')).get(key)).toBe(value);
  });

  it.each([
    ['a server without a quorum', readRecordedResponse('3.9.6-no-quorum-mntr')],
    ['a whitelist rejection', readRecordedResponse('3.9.6-refused-mntr')],
    ['an empty response', ''],
    ['a key without a value', 'zk_znode_count\n'],
    ['a key of another program', 'redis_version\t7\n'],
    ['a key that is only the prefix', 'zk_\t7\n__proto__\t1\n'],
  ])(
    'the parser returns no values for a response that contains no ZooKeeper metrics (case: %s)',
    (_what, text) => {
      expect([...parseMntr(text)]).toEqual([]);
    },
  );

  it('metric names from PrometheusMetricsProvider are converted to the names that the default provider uses', () => {
    const providerLines = [
      ['fsynctime{quantile="0.5"}', '1.0'],
      ['fsynctime_count', '4.0'],
      ['fsynctime_sum', '1.2E7'],
      ['node_created_watch_count{quantile="0.5"}', 'NaN'],
      ['node_created_watch_count_count', '0.0'],
      ['write_per_namespace{key="a",quantile="0.5"}', '5.0'],
      ['write_per_namespace_sum{key="a"}', '5.0'],
      ['learner_handler_qp_time_ms{key="1",quantile="0.9"}', '21.0'],
      ['quota_count_limit_per_namespace{key="a"}', '2.0'],
      ['znode_count', '7.0'],
      ['avg_latency', '0.25'],
    ];
    const text = providerLines.map(([key, value]) => `zk_${key}\t${value}\n`).join('');
    expect(Object.fromEntries(parseMntr(text))).toEqual({
      zk_p50_fsynctime: '1',
      zk_cnt_fsynctime: '4',
      zk_sum_fsynctime: '12000000',
      zk_p50_node_created_watch_count: 'NaN',
      zk_cnt_node_created_watch_count: '0',
      zk_p50_a_write_per_namespace: '5',
      zk_sum_a_write_per_namespace: '5',
      zk_p90_1_learner_handler_qp_time_ms: '21',
      zk_a_quota_count_limit_per_namespace: '2',
      zk_znode_count: '7',
      zk_avg_latency: '0.25',
    });
  });

  it('removePerNamespaceLines removes the per-namespace metrics and keeps all other lines', () => {
    const text = 'zk_znode_count\t7\nzk_cnt_a_read_per_namespace\t1\nzk_watch_count\t2\n';
    expect(removePerNamespaceLines(text)).toBe('zk_znode_count\t7\nzk_watch_count\t2\n');
  });
});
