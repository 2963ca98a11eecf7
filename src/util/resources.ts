/** The memory that is available to the container. */
export interface MemoryLimits {
  /**
   * The memory limit of the container in bytes. If the container has no limit, this is the amount of memory
   * that is assumed to be available (see config/heap-size.ts).
   */
  readonly memoryBytes: number;
  /** Whether `memoryBytes` is a container limit or the memory of the machine. */
  readonly memorySource: 'limit' | 'machine';
  /**
   * The memory usage above which the kernel throttles the container (memory.high). It is set only if it is
   * below the memory limit.
   */
  readonly highBytes?: number;
}

/** The CPU limit, usage and throttling counters of the container (cpu.stat and cpu.max of its cgroup). */
export type CpuStats = OptionalNumbers<
  'limit' | 'usedSeconds' | 'periods' | 'throttledPeriods' | 'throttledSeconds'
>;

/**
 * The number of OOM kills on the node when a container started. The next container uses it to find out
 * whether its predecessor was OOM-killed, by comparing it with the node's current count.
 *
 * An OOM kill leaves no direct record. The kernel kills all processes of the container at once
 * (memory.oom.group), including the supervisor, and the counters of the cgroup are lost.
 */
export interface OomKillBaseline {
  /**
   * The boot id of the node. The OOM kill count restarts at every boot, so only counts with the same boot id
   * can be compared.
   */
  readonly boot: string;
  readonly oomKills: number;
  readonly limitBytes?: number | undefined;
}

/** An object with optional numeric fields of the given names. */
export type OptionalNumbers<Name extends string> = Readonly<Partial<Record<Name, number | undefined>>>;
