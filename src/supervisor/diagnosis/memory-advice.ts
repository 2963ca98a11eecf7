import type { Platform } from '../../util/mounts.ts';
import { getMemoryLimitFieldName, selectPlatformAdvice } from '../../util/platform-advice.ts';
import { MIB } from '../../util/units.ts';
import { HEAP_TO_COMMIT_LOG_RATIO } from '../../zookeeper/commit-log.ts';
import { maxHeapForMemoryLimit, minMemoryLimitForHeap } from '../../zookeeper/memory-overhead.ts';

/** What is known about the container and the configuration when the JVM exits. Every field is optional. */
export interface JvmExitContext {
  readonly platform?: Platform | undefined;
  /** The memory limit of the container. It is undefined if there is no limit. */
  readonly memoryLimitBytes?: number | undefined;
  readonly heapBytes?: number | undefined;
  /** Whether the server uses Netty for client connections. Netty needs more memory outside the heap. */
  readonly usesNetty?: boolean | undefined;
  /** The flags of the JVM, including those from variables such as JAVA_TOOL_OPTIONS. */
  readonly jvmFlags?: readonly string[] | undefined;
  /** The variables that load the Java agents which may have caused `reportedError`. */
  readonly agentVariables?: readonly string[] | undefined;
  /** The size of the newest snapshot. */
  readonly snapshotBytes?: number | undefined;
  /** The size that the cache of recent transactions reaches. It is undefined if the extension bounds that cache. */
  readonly commitLogBytes?: number | undefined;
  /**
   * Whether the cgroup counted an OOM kill (oom_kill in memory.events). It is undefined if that cannot be
   * read.
   */
  readonly oomKilled?: boolean | undefined;
  /** The error that ZooKeeper (zookeeper-errors.ts) or Java (zookeeper/jvm-errors.ts) reported. */
  readonly reportedError?: string | undefined;
  /** Whether the server had responded to `ruok` before it exited. */
  readonly hasResponded?: boolean | undefined;
}

/** The heap sizes and memory limits in the advice are rounded up to a multiple of this size. */
const ROUNDING_STEP_BYTES = 64 * MIB;
/**
 * The heap size that the data needs, as a multiple of the snapshot size. The data tree takes about three times the
 * snapshot size, and the rest is for requests in progress and syncing members.
 */
const HEAP_TO_SNAPSHOT_RATIO = 5;
/**
 * When it is unknown how much memory is missing, the advice is to multiply the heap size or the memory limit by this
 * factor.
 */
const GROWTH_FACTOR = 1.5;

/**
 * Returns the remedy for an OOM kill: a sufficient memory limit, or a heap size that fits the current limit.
 */
export function adviseAfterOomKill(context: JvmExitContext): string {
  const { memoryLimitBytes: limitBytes, heapBytes, usesNetty = false, snapshotBytes = 0 } = context;
  if (limitBytes === undefined || heapBytes === undefined)
    return `raise ${getMemoryLimitFieldName(context.platform)}: threads, buffers and TLS need memory in addition to the heap`;
  const requiredLimitBytes = minMemoryLimitForHeap(heapBytes, { usesNetty });
  const maxHeapBytes = maxHeapForMemoryLimit(limitBytes, { usesNetty });
  // Lowering the heap size is advised only if the data would still fit in the smaller heap.
  const doesDataFitMaxHeap =
    maxHeapBytes >= Math.max(ROUNDING_STEP_BYTES, HEAP_TO_SNAPSHOT_RATIO * snapshotBytes);
  if (requiredLimitBytes <= limitBytes)
    return `raise ${getMemoryLimitFieldName(context.platform)} to ${roundUpToStep(limitBytes * GROWTH_FACTOR) / MIB}Mi: the heap would fit, so look for what else uses memory (exec sessions, agents, files in ${selectPlatformAdvice(context.platform, { kubernetes: 'an emptyDir in memory', docker: 'a tmpfs' })})`;
  const advice = `raise ${getMemoryLimitFieldName(context.platform)} to ${roundUpToStep(requiredLimitBytes) / MIB}Mi`;
  return doesDataFitMaxHeap && heapBytes > maxHeapBytes
    ? `lower ZK_HEAP_SIZE to at most ${maxHeapBytes / MIB}m, or ${advice}`
    : advice;
}

/** Returns the remedy for an exhausted heap: a larger heap size, and the memory limit that it needs. */
export function adviseAfterHeapExhaustion(context: JvmExitContext): string {
  const { memoryLimitBytes: limitBytes, heapBytes, usesNetty = false, snapshotBytes = 0 } = context;
  if (heapBytes === undefined) return 'raise ZK_HEAP_SIZE and the memory limit with it';
  const advisedHeapBytes = roundUpToStep(
    Math.max(
      GROWTH_FACTOR * heapBytes,
      HEAP_TO_SNAPSHOT_RATIO * snapshotBytes + HEAP_TO_COMMIT_LOG_RATIO * (context.commitLogBytes ?? 0),
    ),
  );
  const advisedLimitBytes = roundUpToStep(minMemoryLimitForHeap(advisedHeapBytes, { usesNetty }));
  const advice = `raise ZK_HEAP_SIZE to ${advisedHeapBytes / MIB}m`;
  return limitBytes !== undefined && advisedLimitBytes > limitBytes
    ? `${advice} and ${getMemoryLimitFieldName(context.platform)} to ${advisedLimitBytes / MIB}Mi`
    : advice;
}

function roundUpToStep(bytes: number): number {
  return Math.ceil(bytes / ROUNDING_STEP_BYTES) * ROUNDING_STEP_BYTES;
}
