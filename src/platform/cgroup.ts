import { existsSync } from 'node:fs';
import { totalmem } from 'node:os';
import { basename, join } from 'node:path';
import type { CpuStats, MemoryLimits, OomKillBaseline } from '../util/resources.ts';
import { parseNamedNumber, tryReadText } from './fs/read.ts';

const CGROUP_ROOT = '/sys/fs/cgroup';

/** Matches the kubelet's cgroups that hold many pods. Their limits describe the node, not this container. */
const NODE_CGROUP_PATTERN = /^(.*kubepods(-burstable|-besteffort)?(\.slice)?|burstable|besteffort)$/;

/**
 * Lists the directories of this process's cgroup and of its ancestors, innermost first. `controller` selects a cgroup
 * v1 hierarchy, and is empty for v2. A container usually sees its own cgroup as the root. In the host's cgroup
 * namespace, /proc/self/cgroup gives the path (cgroups(7)).
 */
function listOwnCgroups(root: string, controller: string, membership: string): string[] {
  const entries = membership.split('\n').map((line) => /^\d+:([^:]*):(.*)$/.exec(line) ?? []);
  const [, , path = ''] = entries.find(([, names]) => names?.split(',').includes(controller)) ?? [];
  const names = path.split('/').filter((name) => name !== '');
  const hierarchy = join(root, controller);
  if (names.includes('..') || !existsSync(join(hierarchy, ...names))) return [hierarchy];
  const directories = names.map((_, index) => join(hierarchy, ...names.slice(0, index + 1)));
  return [...directories.toReversed().filter((path) => !NODE_CGROUP_PATTERN.test(basename(path))), hierarchy];
}

function readOwnMembership(): string {
  return tryReadText('/proc/self/cgroup') ?? '';
}

/** Returns the directories of this process's cgroup: one for v2, and one for each v1 controller that is used. */
function findOwnCgroup(root: string): Record<'v2' | 'memory' | 'cpu', string> {
  const membership = readOwnMembership();
  const find = (controller: string) => listOwnCgroups(root, controller, membership)[0] ?? root;
  return { v2: find(''), memory: find('memory'), cpu: find('cpu') };
}

/** Reads a file that contains one number. Returns undefined for a missing file, and for `max` (no limit). */
function readNumberFile(path: string): number | undefined {
  return parseNamedNumber('', tryReadText(path));
}

/**
 * Returns the cgroup v1 or v2 memory limit (Kubernetes, "About cgroup v2"), or the size of the machine's
 * memory if that is smaller.
 */
export function readMemoryLimits(root = CGROUP_ROOT, membership = readOwnMembership()): MemoryLimits {
  const machineBytes = totalmem();
  const readLimits = (controller: string, name: string) =>
    listOwnCgroups(root, controller, membership).map((directory) => readNumberFile(`${directory}/${name}`));
  const limits = [...readLimits('', 'memory.max'), ...readLimits('memory', 'memory.limit_in_bytes')];
  const memoryBytes = Math.min(...limits.map((limit) => limit ?? machineBytes), machineBytes);
  // Above memory.high, the kernel throttles the container instead of killing it. Only cgroup v2 has this
  // threshold (Kubernetes, "Memory QoS with cgroup v2").
  const highBytes = Math.min(...readLimits('', 'memory.high').map((limit) => limit ?? memoryBytes));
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
  return readUsageWithout(['inactive_file'], root);
}

/** Returns how much more the container can allocate, or undefined if it has no memory limit. The page cache counts as free. */
export function readFreeMemoryBytes(root = CGROUP_ROOT): number | undefined {
  const { memoryBytes, memorySource } = readMemoryLimits(root);
  const usedBytes =
    memorySource === 'limit' ? readUsageWithout(['inactive_file', 'active_file'], root) : undefined;
  return usedBytes === undefined ? undefined : Math.max(0, memoryBytes - usedBytes);
}

/** Returns the memory usage minus these fields of memory.stat. */
function readUsageWithout(fields: readonly string[], root: string): number | undefined {
  const { v2, memory } = findOwnCgroup(root);
  const usageBytes =
    readNumberFile(`${v2}/memory.current`) ?? readNumberFile(`${memory}/memory.usage_in_bytes`);
  const memoryStatText = tryReadText(`${v2}/memory.stat`) ?? tryReadText(`${memory}/memory.stat`);
  const cacheBytes = fields.reduce(
    (sum, field) => sum + (parseNamedNumber(`(?:total_)?${field}`, memoryStatText) ?? 0),
    0,
  );
  return usageBytes === undefined ? undefined : Math.max(0, usageBytes - cacheBytes);
}

/**
 * Returns the number of OOM kills in this container's cgroup, or undefined if the kernel does not report it.
 */
export function countOomKills(root = CGROUP_ROOT): number | undefined {
  const { v2, memory } = findOwnCgroup(root);
  const readCounter = (path: string) => parseNamedNumber('oom_kill', tryReadText(path));
  return readCounter(`${v2}/memory.events`) ?? readCounter(`${memory}/memory.oom_control`);
}

/**
 * Returns how often the kernel has throttled this container for exceeding memory.high, or undefined without
 * cgroup v2.
 */
export function countMemoryThrottles(root = CGROUP_ROOT): number | undefined {
  return parseNamedNumber('high', tryReadText(`${findOwnCgroup(root).v2}/memory.events`));
}

/**
 * Returns the CPU limit, usage and throttling counters. cgroup v2 counts in microseconds and v1 in
 * nanoseconds (admin-guide/cgroup-v2.rst, scheduler/sched-bwc.rst).
 */
export function readCpuStats(root = CGROUP_ROOT): CpuStats {
  const { v2, cpu } = findOwnCgroup(root);
  const cgroupV2StatText = tryReadText(`${v2}/cpu.stat`);
  const cpuStatText = cgroupV2StatText ?? tryReadText(`${cpu}/cpu.stat`);
  const limitFiles =
    cgroupV2StatText === undefined
      ? [`${cpu}/cpu.cfs_quota_us`, `${cpu}/cpu.cfs_period_us`]
      : [`${v2}/cpu.max`];
  // The quota and the period are in microseconds. Without a limit, the quota is `max` or -1.
  const [, quotaMicros, periodMicros] =
    /^(\d+)\s+(\d+)\s*$/.exec(limitFiles.map((path) => tryReadText(path)).join('')) ?? [];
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
