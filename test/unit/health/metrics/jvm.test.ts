import { describe, expect, it } from 'vitest';
import { formatExposition } from '../../../../src/health/metrics/exposition.ts';
import { buildCpuMetrics, buildJvmMetrics } from '../../../../src/health/metrics/jvm.ts';
import { parsePerfData } from '../../../../src/health/metrics/perf-data.ts';
import java25 from '../../../fixtures/metrics/java-25-counters.json' with { type: 'json' };
import { encodePerfData, serialCounters } from '../perf-data.ts';

const formatJvmSamples = (counters: Readonly<Record<string, number | string>>) =>
  formatExposition(buildJvmMetrics({ counters: parsePerfData(encodePerfData(counters)) }))
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'));

describe('parsing the file in which the JVM publishes its performance counters (hsperfdata)', () => {
  it('the parser returns every counter in the file', () => {
    const counters = parsePerfData(encodePerfData(serialCounters));
    expect(Object.fromEntries(counters ?? [])).toEqual(serialCounters);
  });

  it.each([
    ['an empty file', Buffer.alloc(0)],
    ['a file in another format', Buffer.alloc(4_096, 'x')],
    ['a file that the JVM is still initializing', encodePerfData(serialCounters, { accessible: 0 })],
    ['an unsupported format version', encodePerfData(serialCounters, { major: 1 })],
  ])('the parser returns undefined for a file that it cannot use (case: %s)', (_case, bytes) => {
    expect(parsePerfData(bytes)).toBeUndefined();
  });

  it('the parser returns the complete entries of a truncated file', () => {
    const complete = encodePerfData(serialCounters);
    const truncated = parsePerfData(complete.subarray(0, 300));
    expect(truncated?.size).toBeGreaterThan(1);
    expect(truncated?.size).toBeLessThan(Object.keys(serialCounters).length);
  });
});

describe('JVM metrics', () => {
  it("the metrics of a JVM with the serial garbage collector have the same names as in ZooKeeper's Prometheus provider", () => {
    expect(formatJvmSamples(serialCounters)).toEqual([
      'jvm_memory_bytes_used{area="heap"} 6766584',
      'jvm_memory_bytes_max{area="heap"} 129761280',
      'jvm_memory_pool_bytes_used{pool="Eden Space"} 1774504',
      'jvm_memory_pool_bytes_used{pool="Survivor Space"} 1024',
      'jvm_memory_pool_bytes_used{pool="Tenured Gen"} 4991056',
      'jvm_memory_pool_bytes_used{pool="Metaspace"} 9560248',
      'jvm_memory_pool_bytes_used{pool="Compressed Class Space"} 1147296',
      'jvm_threads_current 6',
      'jvm_threads_daemon 5',
      'jvm_threads_peak 7',
      'jvm_threads_started_total 9',
      'jvm_classes_loaded 2493',
      'jvm_classes_loaded_total 2496',
      'jvm_classes_unloaded_total 3',
      'jvm_gc_collection_seconds_sum{gc="Copy"} 0.054988594',
      'jvm_gc_collection_seconds_count{gc="Copy"} 6',
      'jvm_gc_collection_seconds_sum{gc="MarkSweepCompact"} 0.021741959',
      'jvm_gc_collection_seconds_count{gc="MarkSweepCompact"} 2',
    ]);
  });

  it('only process metrics are exported if the JVM has no performance counter file', () => {
    const stats = { cpuSeconds: 1.5, residentBytes: 4_096, virtualBytes: 8_192 };
    const series = formatExposition(buildJvmMetrics(stats)).match(/^[^#].*/gm);
    expect(series).toEqual([
      'process_cpu_seconds_total 1.5',
      'process_resident_memory_bytes 4096',
      'process_virtual_memory_bytes 8192',
    ]);
  });

  it('each container CPU metric is exported if its value is known, and omitted otherwise', () => {
    const cpu = { limit: 0.5, periods: 100, throttledPeriods: 7, throttledSeconds: 1.25, usedSeconds: 9 };
    expect(formatExposition(buildCpuMetrics(cpu)).match(/^[^#].*/gm)).toEqual([
      'zk_entrypoint_cpu_limit 0.5',
      'zk_entrypoint_cpu_seconds_total 9',
      'zk_entrypoint_cpu_periods_total 100',
      'zk_entrypoint_cpu_throttled_periods_total 7',
      'zk_entrypoint_cpu_throttled_seconds_total 1.25',
    ]);
    expect(formatExposition(buildCpuMetrics({}))).toBe('');
  });
});

/**
 * For each garbage collector, the fixture has the performance counters of a Java 25 JVM and the MXBean values
 * read at the same moment.
 */
describe('JVM metrics on Java 25', () => {
  it.each(Object.entries(java25))(
    'the exported memory and garbage collection metrics match what the JVM reports through its MXBeans (garbage collector: %s)',
    (collector, recorded) => {
      const families = buildJvmMetrics({ counters: new Map(Object.entries(recorded.counters)) });
      const getSamples = (name: string) => families.find((family) => family.name === name)?.samples ?? [];
      const [used, ...others] = getSamples('jvm_memory_bytes_used');
      expect(used?.value).toBeGreaterThan(1_000_000);
      expect(others).toEqual([]);
      const pools = getSamples('jvm_memory_pool_bytes_used').map(({ labels }) => labels?.['pool']);
      expect(pools.toSorted()).toEqual(recorded.pools);
      // No maximum heap metric is expected for the parallel collector, because its counters do not reveal that value.
      const expectedMax = collector === 'Parallel' ? [] : [recorded.maxMemory];
      expect(getSamples('jvm_memory_bytes_max').map(({ value }) => value)).toEqual(expectedMax);
      const counts = getSamples('jvm_gc_collection_seconds').filter(({ suffix }) => suffix === '_count');
      // Two kinds of MXBean are skipped. Concurrent GC cycles have no performance counter, and Shenandoah's counter
      // mixes pauses with cycles.
      const expectedCounts = Object.entries(recorded.collections).filter(
        ([bean]) => !/Cycles|Shenandoah/.test(bean),
      );
      expect(new Map(counts.map(({ labels, value }) => [labels?.['gc'], value]))).toEqual(
        new Map(expectedCounts),
      );
    },
  );
});
