import { MIB } from '../util/units.ts';

// The overheads below leave a margin over what a leader took with ZooKeeper 3.9.7 and Java 25, in 100 s of writes at full
// speed. Outside the heap, its JVM and its supervisor had at most this much anonymous memory:
// - 120 MiB with a heap of 128 MiB;
// - 154 MiB with a heap of 512 MiB and 3,000 TLS connections;
// - 127 MiB with a heap of 3 GiB and a million znodes.
// Repeat the measurement for a new version of ZooKeeper or Java.

/** The non-heap memory of the JVM under load, plus the memory of the supervisor. */
const BASE_OVERHEAD_BYTES = 130 * MIB;
/** The additional memory that Netty needs for direct buffers, classes and TLS. */
const NETTY_OVERHEAD_BYTES = 84 * MIB;
/**
 * The memory that the garbage collector needs for its own data structures, as a fraction of the heap size. The value
 * is that of G1, which needs the most.
 */
const GC_OVERHEAD_RATIO = 0.05;

/**
 * The largest share of the container's memory that the heap may use. With a larger heap, the JVM is eventually
 * OOM-killed.
 */
export const MAX_HEAP_RATIO = 0.8;

interface OverheadOptions {
  /** Whether Netty handles client connections, which it always does with TLS. */
  readonly usesNetty: boolean;
}

const computeFixedOverheadBytes = ({ usesNetty }: OverheadOptions) =>
  BASE_OVERHEAD_BYTES + (usesNetty ? NETTY_OVERHEAD_BYTES : 0);

/** Returns the smallest memory limit for a heap size, in bytes, rounded up to a whole MiB. */
export function minMemoryLimitForHeap(heapBytes: number, options: OverheadOptions): number {
  const neededBytes = Math.max(
    computeFixedOverheadBytes(options) + heapBytes * (1 + GC_OVERHEAD_RATIO),
    heapBytes / MAX_HEAP_RATIO,
  );
  return Math.ceil(neededBytes / MIB) * MIB;
}

/** Returns the largest heap size for a memory limit, in bytes, rounded down to a whole MiB. */
export function maxHeapForMemoryLimit(limitBytes: number, options: OverheadOptions): number {
  const availableHeapBytes = (limitBytes - computeFixedOverheadBytes(options)) / (1 + GC_OVERHEAD_RATIO);
  return Math.max(0, Math.floor(Math.min(MAX_HEAP_RATIO * limitBytes, availableHeapBytes) / MIB) * MIB);
}

/** The non-heap memory of a short-lived JVM. */
const TOOL_OVERHEAD_BYTES = 64 * MIB;
const MIN_TOOL_HEAP_BYTES = 32 * MIB;

interface ToolSituation {
  readonly limitBytes: number;
  readonly freeBytes: number;
  /** Undefined if no server runs in the container. */
  readonly server: (OverheadOptions & { readonly heapBytes: number }) | undefined;
  readonly loadsSnapshot: boolean;
}

/**
 * Returns the heap for one of ZooKeeper's tools, such that the server can still fill its own. Returns undefined if too
 * little is left to load a snapshot.
 */
export function chooseToolHeapBytes({
  limitBytes,
  freeBytes,
  server,
  loadsSnapshot,
}: ToolSituation): number | undefined {
  const unclaimedBytes =
    server === undefined ? freeBytes : maxHeapForMemoryLimit(limitBytes, server) - server.heapBytes;
  const heapBytes = (Math.min(freeBytes, unclaimedBytes) - TOOL_OVERHEAD_BYTES) / (1 + GC_OVERHEAD_RATIO);
  if (heapBytes >= MIN_TOOL_HEAP_BYTES) return heapBytes;
  return loadsSnapshot ? undefined : MIN_TOOL_HEAP_BYTES;
}
