import { totalmem } from 'node:os';
import type { CpuStats, MemoryLimits, OomKillBaseline } from '../util/resources.ts';
import { parseNamedNumber, tryReadText } from './fs/read.ts';

const CGROUP_ROOT = '/sys/fs/cgroup';

/** Reads a file that contains one number. Returns undefined for a missing file, and for `max` (no limit). */
function readNumberFile(path: string): number | undefined {
  return parseNamedNumber('', tryReadText(path));
}

/**
 * Returns the cgroup v1 or v2 memory limit (Kubernetes, "About cgroup v2"), or the size of the machine's
 * memory if that is smaller.
 */
export function readMemoryLimits(root = CGROUP_ROOT): MemoryLimits {
  const machineBytes = totalmem();
  const limits = [`${root}/memory.max`, `${root}/memory/memory.limit_in_bytes`].map(readNumberFile);
  const memoryBytes = Math.min(...limits.map((limit) => limit ?? machineBytes), machineBytes);
  // Above memory.high, the kernel throttles the container instead of killing it. Only cgroup v2 has this
  // threshold (Kubernetes, "Memory QoS with cgroup v2").
  const highBytes = readNumberFile(`${root}/memory.high`) ?? memoryBytes;
  return {
    memoryBytes,
    memorySource: memoryBytes < machineBytes ? 'limit' : 'machine',
    ...(highBytes < memoryBytes ? { highBytes } : {}),
  };
}

/**
 * Returns the working set in bytes, as the kubelet computes it: memory usage minus the inactive page cache.
 */
export function readWorkingSetBytes(root = CGROUP_ROOT): number | undefined {
  const usageBytes =
    readNumberFile(`${root}/memory.current`) ?? readNumberFile(`${root}/memory/memory.usage_in_bytes`);
  const memoryStatText = tryReadText(`${root}/memory.stat`) ?? tryReadText(`${root}/memory/memory.stat`);
  const inactiveFileBytes = parseNamedNumber('(?:total_)?inactive_file', memoryStatText) ?? 0;
  return usageBytes === undefined ? undefined : Math.max(0, usageBytes - inactiveFileBytes);
}

/**
 * Returns the number of OOM kills in this container's cgroup, or undefined if the kernel does not report it.
 */
export function countOomKills(root = CGROUP_ROOT): number | undefined {
  const readCounter = (path: string) => parseNamedNumber('oom_kill', tryReadText(path));
  return readCounter(`${root}/memory.events`) ?? readCounter(`${root}/memory/memory.oom_control`);
}

/**
 * Returns how often the kernel has throttled this container for exceeding memory.high, or undefined without
 * cgroup v2.
 */
export function countMemoryThrottles(root = CGROUP_ROOT): number | undefined {
  return parseNamedNumber('high', tryReadText(`${root}/memory.events`));
}

/**
 * Returns the CPU limit, usage and throttling counters. cgroup v2 counts in microseconds and v1 in
 * nanoseconds (admin-guide/cgroup-v2.rst, scheduler/sched-bwc.rst).
 */
export function readCpuStats(root = CGROUP_ROOT): CpuStats {
  const cgroupV2StatText = tryReadText(`${root}/cpu.stat`);
  const cpuStatText = cgroupV2StatText ?? tryReadText(`${root}/cpu/cpu.stat`);
  const limitFiles =
    cgroupV2StatText === undefined ? ['cpu/cpu.cfs_quota_us', 'cpu/cpu.cfs_period_us'] : ['cpu.max'];
  // The quota and the period are in microseconds. Without a limit, the quota is `max` or -1.
  const [, quotaMicros, periodMicros] =
    /^(\d+)\s+(\d+)\s*$/.exec(limitFiles.map((name) => tryReadText(`${root}/${name}`)).join('')) ?? [];
  const limitCores =
    quotaMicros === undefined || Number(periodMicros) === 0
      ? undefined
      : Number(quotaMicros) / Number(periodMicros);
  const readCounter = (name: string, divisor = 1) => {
    const value = parseNamedNumber(name, cpuStatText);
    return value === undefined ? undefined : value / divisor;
  };
  return {
    limit: limitCores,
    usedSeconds: readCounter('usage_usec', 1e6),
    // Omit the throttling counters if the container has no CPU limit. Reporting 0 would wrongly suggest that
    // a limit exists and is never reached.
    ...(limitCores === undefined
      ? {}
      : {
          periods: readCounter('nr_periods'),
          throttledPeriods: readCounter('nr_throttled'),
          throttledSeconds: readCounter('throttled_usec', 1e6) ?? readCounter('throttled_time', 1e9),
        }),
  };
}

/**
 * Reads the values that `wasOomKilled` compares: the node's boot id, its number of OOM kills since boot
 * (proc_vmstat(5)), and the container's memory limit. Returns undefined if the kernel does not report the
 * first two.
 */
export function readOomKillBaseline(procDir = '/proc'): OomKillBaseline | undefined {
  const bootId = tryReadText(`${procDir}/sys/kernel/random/boot_id`)?.trim();
  const oomKills = parseNamedNumber('oom_kill', tryReadText(`${procDir}/vmstat`));
  if (bootId === undefined || oomKills === undefined) return undefined;
  const { memoryBytes, memorySource } = readMemoryLimits();
  return { boot: bootId, oomKills, ...(memorySource === 'limit' ? { limitBytes: memoryBytes } : {}) };
}

/**
 * Guesses whether the previous container was OOM-killed, for use when it left no record of how it exited.
 * Returns true if the node has had an OOM kill since that container started, unless the memory limit has
 * since been raised.
 */
export function wasOomKilled(
  { boot, oomKills, limitBytes }: OomKillBaseline,
  current: OomKillBaseline | undefined,
): boolean {
  if (current?.boot !== boot || current.oomKills <= oomKills || limitBytes === undefined) return false;
  return (current.limitBytes ?? Number.POSITIVE_INFINITY) <= limitBytes;
}
