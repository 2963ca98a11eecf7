import { MIB } from '../util/units.ts';
import type { Machine } from './machine.ts';

const HUGE_PAGE_MODE_FILE = '/sys/kernel/mm/transparent_hugepage/enabled';
/**
 * Huge pages helped with a heap of 3 GiB, but not with 512 MiB (docs/performance.md). The threshold applies to the heap
 * instead of the data on the volume, because an empty member receives its data after the JVM has started.
 */
const MIN_HEAP_BYTES = 1_024 * MIB;
/** Matches the JVM flags that configure large pages, and the flags that load an options file, which may do so. */
const LARGE_PAGE_FLAG_PATTERN = /^-XX:([+-]Use(TransparentHugePages|LargePages)$|(Flags|VMOptionsFile)=)/;

/**
 * Decides whether the JVM should request transparent huge pages, which make it load large data faster. The request has
 * an effect only if the kernel is in `madvise` mode. In `always` mode the heap gets huge pages anyway, and in `never`
 * mode the JVM prints a warning. Outside Linux, the JVM rejects the flag.
 */
export function shouldRequestHugePages(
  machine: Machine,
  heapBytes: number,
  userJvmFlags: readonly string[],
): boolean {
  if (userJvmFlags.some((flag) => LARGE_PAGE_FLAG_PATTERN.test(flag))) return false;
  if (heapBytes < MIN_HEAP_BYTES) return false;
  const mode = machine.readText(HUGE_PAGE_MODE_FILE);
  return mode.ok && mode.text.includes('[madvise]');
}
