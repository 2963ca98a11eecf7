import type { CpuStats, OptionalNumbers } from '../../util/resources.ts';
import { defineMetrics, type MetricFamily, type MetricSample, toSummarySamples } from './exposition.ts';
import type { JvmCounters } from './perf-data.ts';

/** The HotSpot performance counters of a JVM, and its process statistics from /proc. */
export interface JvmStats
  extends OptionalNumbers<'cpuSeconds' | 'residentBytes' | 'virtualBytes' | 'openFiles' | 'maxFiles'> {
  /**
   * HotSpot's performance counters. They are undefined if the JVM writes no counter file (`-XX:-UsePerfData`,
   * `-XX:+PerfDisableSharedMem`) or another user owns the file.
   */
  readonly counters?: JvmCounters | undefined;
}

/**
 * Builds the JVM metrics under the names that ZooKeeper's Prometheus provider uses (DefaultExports of the Prometheus
 * Java client). HotSpot's counters cover the heap, memory pools, garbage collections, threads and classes. They do not
 * cover thread states, deadlocks, code heaps or buffer pools. HotSpot updates the Metaspace size only at a garbage
 * collection.
 */
export function buildJvmMetrics({ counters = new Map(), ...processStats }: JvmStats): MetricFamily[] {
  const readCounter = (name: string) => readNumber(counters, name);
  const loadedClassCount =
    readCounter('java.cls.loadedClasses') + readCounter('java.cls.sharedLoadedClasses');
  const unloadedClassCount =
    readCounter('java.cls.unloadedClasses') + readCounter('java.cls.sharedUnloadedClasses');
  const labels = { area: 'heap' };
  const maxHeapBytes = readMaxHeap(counters);
  // Use the moment when the JVM finished initializing as its start time, as Java's RuntimeMXBean does.
  const startTimeSeconds = readCounter('sun.rt.vmInitDoneTime') / 1_000;
  return defineMetrics({
    jvm_memory_bytes_used: [[{ labels, value: sumUsedHeap(counters) }], 'Used bytes of a JVM memory area.'],
    jvm_memory_bytes_max: [[{ labels, value: maxHeapBytes }], 'Maximum bytes of a JVM memory area.'],
    jvm_memory_pool_bytes_used: [buildPoolSamples(counters), 'Used bytes of a JVM memory pool.'],
    jvm_threads_current: [readCounter('java.threads.live'), 'Live threads.'],
    jvm_threads_daemon: [readCounter('java.threads.daemon'), 'Live daemon threads.'],
    jvm_threads_peak: [
      readCounter('java.threads.livePeak'),
      'Peak number of live threads since the JVM started.',
    ],
    jvm_threads_started_total: [readCounter('java.threads.started'), 'Threads started.'],
    jvm_classes_loaded: [loadedClassCount - unloadedClassCount, 'Classes currently loaded.'],
    jvm_classes_loaded_total: [loadedClassCount, 'Classes loaded since the JVM started.'],
    jvm_classes_unloaded_total: [unloadedClassCount, 'Classes unloaded since the JVM started.'],
    process_cpu_seconds_total: [processStats.cpuSeconds, 'CPU time that the JVM has used, in seconds.'],
    process_resident_memory_bytes: [processStats.residentBytes, 'Resident memory of the JVM.'],
    process_virtual_memory_bytes: [processStats.virtualBytes, 'Virtual memory of the JVM.'],
    process_start_time_seconds: [startTimeSeconds, 'When the JVM started, in Unix time.'],
    process_open_fds: [processStats.openFiles, 'File descriptors that the JVM has open.'],
    process_max_fds: [processStats.maxFiles, 'Maximum number of open file descriptors of the JVM.'],
    jvm_gc_collection_seconds: [buildGcSamples(counters), 'Number and duration of garbage collections.'],
  });
}

/** Returns the figures of the heap for /status. One that the counters lack is undefined. */
export function readHeapUsage(counters: JvmCounters = new Map()) {
  const readCounter = (name: string) => readNumber(counters, `sun.gc.${name}`);
  const toKnown = (bytes: number | undefined) => (Number.isFinite(bytes) ? bytes : undefined);
  // Collector 1 does the full collections of Serial, Parallel and G1. The old generation then has no garbage, until
  // a young collection promotes some.
  const isAfterFullGc =
    /^(Copy|Serial|PSScavenge|Parallel|G1)/.test(String(counters.get('sun.gc.collector.0.name'))) &&
    readCounter('collector.1.lastExitTime') > readCounter('collector.0.lastExitTime');
  return {
    heapUsedBytes: toKnown(sumUsedHeap(counters)),
    heapMaxBytes: toKnown(readMaxHeap(counters)),
    heapAfterFullGcBytes: isAfterFullGc ? toKnown(readCounter('generation.1.space.0.used')) : undefined,
  };
}

export type HeapUsage = ReturnType<typeof readHeapUsage>;

function readMaxHeap(counters: JvmCounters): number | undefined {
  const readMaxCapacity = (part: string) => readNumber(counters, `sun.gc.generation.${part}.maxCapacity`);
  const collector = detectGarbageCollector(counters);
  return collector && (collector.computeMaxHeapBytes?.(readMaxCapacity) ?? readMaxCapacity('1'));
}

/**
 * Returns a numeric counter, or NaN if it is missing. Any sum that includes a missing counter is therefore NaN too,
 * and `defineMetrics` omits that metric.
 */
function readNumber(counters: JvmCounters, name: string): number {
  const value = counters.get(name);
  return typeof value === 'number' ? value : Number.NaN;
}

/**
 * Sums the used bytes of all heap spaces. A garbage collector has up to two generations with up to three spaces each.
 */
function sumUsedHeap(counters: JvmCounters): number {
  const usedBytesPerSpace = ['0.space.0', '0.space.1', '0.space.2', '1.space.0']
    .map((space) => readNumber(counters, `sun.gc.generation.${space}.used`))
    .filter((bytes) => !Number.isNaN(bytes));
  return usedBytesPerSpace.length === 0 ? Number.NaN : sumNumbers(usedBytesPerSpace);
}

function sumNumbers(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0);
}

interface GarbageCollector {
  /**
   * Matches the garbage collector's name in HotSpot's performance counters. Where a pattern has two alternatives,
   * Java 8 and 11 use the shorter name.
   */
  readonly namePattern: RegExp;
  /** Maps each MemoryPoolMXBean name to the heap spaces that make up the pool. */
  readonly pools: Readonly<Record<string, readonly string[]>>;
  /**
   * Computes `Runtime.maxMemory` from the maximum capacities of the generations and spaces. If this method is absent,
   * the capacity of the old generation is used.
   */
  computeMaxHeapBytes?(getMaxCapacity: (part: string) => number): number;
}

const GARBAGE_COLLECTORS: readonly GarbageCollector[] = [
  {
    namePattern: /^(?:Serial young|Copy$)/,
    pools: {
      'Eden Space': ['0.space.0'],
      'Survivor Space': ['0.space.1', '0.space.2'],
      'Tenured Gen': ['1.space.0'],
    },
    // One of the two survivor spaces is always empty, so it does not count toward the maximum heap size.
    computeMaxHeapBytes: (getMaxCapacity) =>
      getMaxCapacity('0') + getMaxCapacity('1') - getMaxCapacity('0.space.1'),
  },
  {
    namePattern: /^(?:Parallel young|PSScavenge$)/,
    pools: {
      'PS Eden Space': ['0.space.0'],
      'PS Survivor Space': ['0.space.1', '0.space.2'],
      'PS Old Gen': ['1.space.0'],
    },
    // The maximum heap size cannot be derived, because the parallel collector resizes its spaces adaptively.
    computeMaxHeapBytes: () => Number.NaN,
  },
  {
    namePattern: /^G1 /,
    pools: {
      'G1 Eden Space': ['0.space.0'],
      'G1 Survivor Space': ['0.space.2'],
      'G1 Old Gen': ['1.space.0'],
    },
    // Older HotSpot versions add 8 bytes of padding to each G1 size in the counters, so that no size is 0
    // (pad_capacity in G1MonitoringSupport). Round down to a multiple of 1024 to remove the padding.
    computeMaxHeapBytes: (getMaxCapacity) => getMaxCapacity('1') - (getMaxCapacity('1') % 1_024),
  },
  { namePattern: /^Shenandoah /, pools: { Shenandoah: ['1.space.0'] } },
  { namePattern: /^Z concurrent cycle pauses$/, pools: { ZHeap: ['1.space.0'] } },
  // This entry is generational ZGC, which is optional in Java 21 and the only ZGC since Java 24. Each generation can
  // grow to the whole heap, so the old generation's capacity is the maximum heap size.
  {
    namePattern: /^ZGC minor collection pauses$/,
    pools: { 'ZGC Young Generation': ['0.space.0'], 'ZGC Old Generation': ['1.space.0'] },
  },
];

function detectGarbageCollector(counters: JvmCounters): GarbageCollector | undefined {
  const names = [0, 1, 2].map((index) => String(counters.get(`sun.gc.collector.${index}.name`)));
  return GARBAGE_COLLECTORS.find(({ namePattern }) => names.some((name) => namePattern.test(name)));
}

function buildPoolSamples(counters: JvmCounters): MetricSample[] {
  const readUsedBytes = (name: string) => readNumber(counters, `sun.gc.${name}.used`);
  const sumUsedBytes = (spaces: readonly string[]) =>
    sumNumbers(spaces.map((space) => readUsedBytes(`generation.${space}`)));
  const heapPools = Object.entries(detectGarbageCollector(counters)?.pools ?? {});
  return [
    ...heapPools.map(([pool, spaces]) => ({ labels: { pool }, value: sumUsedBytes(spaces) })),
    { labels: { pool: 'Metaspace' }, value: readUsedBytes('metaspace') },
    { labels: { pool: 'Compressed Class Space' }, value: readUsedBytes('compressedclassspace') },
  ];
}

/** The name of the GarbageCollectorMXBean for G1's concurrent cycles, which exists only since Java 20 (JDK-8297247). */
const G1_CONCURRENT_BEAN = 'G1 Concurrent GC';

/** Maps collector names in the counters to GarbageCollectorMXBean names. Collectors without a bean are omitted. */
const GC_BEAN_NAMES: readonly (readonly [RegExp, string])[] = [
  [/^(Serial young collection pauses|Copy)$/, 'Copy'],
  [/^(Serial full collection pauses|MSC)$/, 'MarkSweepCompact'],
  [/^(Parallel young collection pauses|PSScavenge)$/, 'PS Scavenge'],
  [/^(Parallel full collection pauses|PSParallelCompact)$/, 'PS MarkSweep'],
  [/^G1 (young collection pauses|incremental collections)$/, 'G1 Young Generation'],
  [/^G1 (full collection pauses|stop-the-world full collections)$/, 'G1 Old Generation'],
  [/^Z concurrent cycle pauses$/, 'ZGC Pauses'],
  [/^ZGC minor collection pauses$/, 'ZGC Minor Pauses'],
  [/^ZGC major collection pauses$/, 'ZGC Major Pauses'],
  [/^G1 concurrent cycle pauses$/, G1_CONCURRENT_BEAN],
];

function buildGcSamples(counters: JvmCounters): MetricSample[] {
  const timerTicksPerSecond = readNumber(counters, 'sun.os.hrt.frequency');
  const isJava20OrLater = Number(counters.get('java.property.java.vm.specification.version')) >= 20;
  return [0, 1, 2].flatMap((index): MetricSample[] => {
    const readCollectorCounter = (field: string) =>
      readNumber(counters, `sun.gc.collector.${index}.${field}`);
    const name = String(counters.get(`sun.gc.collector.${index}.name`));
    const [, gc] = GC_BEAN_NAMES.find(([namePattern]) => namePattern.test(name)) ?? [];
    const seconds = readCollectorCounter('time') / timerTicksPerSecond;
    const isExportable =
      gc !== undefined && (isJava20OrLater || gc !== G1_CONCURRENT_BEAN) && Number.isFinite(seconds);
    return isExportable ? toSummarySamples({ gc }, seconds, readCollectorCounter('invocations')) : [];
  });
}

/**
 * Builds the CPU metrics of the container. These metrics reveal CPU throttling, which pauses the JVM like a garbage
 * collection but appears in no JVM counter.
 */
export function buildCpuMetrics(cpu: CpuStats): MetricFamily[] {
  return defineMetrics({
    zk_entrypoint_cpu_limit: [cpu.limit, 'CPU limit of the container, in cores.'],
    zk_entrypoint_cpu_seconds_total: [cpu.usedSeconds, 'CPU time that the container has used.'],
    zk_entrypoint_cpu_periods_total: [cpu.periods, 'CFS periods in which the container was runnable.'],
    zk_entrypoint_cpu_throttled_periods_total: [
      cpu.throttledPeriods,
      'CFS periods in which the container was throttled.',
    ],
    zk_entrypoint_cpu_throttled_seconds_total: [
      cpu.throttledSeconds,
      'Total time for which the container was throttled.',
    ],
  });
}

/**
 * Builds the backup metrics. `lastBackupAtMs` is the time of the newest archive that the backup job has stored
 * from this member. Without a schedule, an archive that `backup --verify` has verified here counts too.
 */
export function buildBackupMetrics(
  lastBackupAtMs: number | undefined,
  expectedSinceMs: number | undefined,
): MetricFamily[] {
  return defineMetrics({
    zk_entrypoint_backup_timestamp_seconds: [
      lastBackupAtMs && lastBackupAtMs / 1_000,
      'Creation time of the newest backup verified on this member, in Unix time.',
    ],
    zk_entrypoint_backup_expected_since_timestamp_seconds: [
      expectedSinceMs && expectedSinceMs / 1_000,
      'When this member first had data to back up, in Unix time. Present only with ZK_BACKUP_SCHEDULED.',
    ],
  });
}
