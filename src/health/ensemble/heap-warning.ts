import { estimateHeapBytes } from '../../storage/contents/tree-summary.ts';
import type { Platform } from '../../util/mounts.ts';
import { getEnsembleProgram } from '../../util/platform-advice.ts';
import { formatCount } from '../../util/text-table.ts';
import { formatSize, MIB } from '../../util/units.ts';
import {
  HEAP_TO_COMMIT_LOG_RATIO,
  MIN_COMMIT_LOG_COUNT,
  NOTABLE_COMMIT_LOG_SHARE,
} from '../../zookeeper/commit-log.ts';
import type { MemberDetails } from './member-details.ts';

/**
 * The serial collector, which small heaps use, runs only full collections once the live data exceeds its old generation
 * of two thirds of the heap. The sizes in docs/performance.md stay below half of the heap.
 */
const WARNING_SHARE = 0.6;
/**
 * A watch has its own copy of the path, two map entries and a set of watchers (WatchManager). A class histogram shows 280
 * to 340 bytes for paths of 20 to 60 characters. Watches that share their path take less, but leaked ones rarely do.
 */
const WATCH_BYTES = 330;

/**
 * Warns if the live data nears the heap size. The heap in use cannot tell that, because it includes garbage. The counts
 * give an estimate, and a recent full collection also reveals what they omit, such as the commit log.
 */
export function describeHeapPressure(
  members: readonly {
    readonly name: string;
    readonly extension?: boolean | undefined;
    readonly details: Pick<MemberDetails, 'contents' | 'resources'> | undefined;
  }[],
  platform?: Platform,
): string[] {
  const program = getEnsembleProgram(platform);
  const full = members.filter(({ details }) => details?.contents?.isHeapFull).map(({ name }) => name);
  const fix = `Fix: run ${program} inspect to see which znodes have grown, or ${program} top for the watches, and delete what is not needed or raise the heap.`;
  if (full.length > 0)
    return [
      `The data leaves almost no room in the heap of ${full.join(', ')}, so large requests, and writes during a sync, have to wait. ZooKeeper exits when its heap is full.`,
      fix,
    ];
  const [fullest] = members
    .flatMap(({ name, extension, details }) => {
      if (!details?.contents || !details.resources) return [];
      const { znodes, dataBytes, watches, heapAfterFullGcBytes = 0, heapMaxBytes } = details.contents;
      const heapBytes = heapMaxBytes ?? details.resources.memory.heapLimitBytes;
      const estimatedBytes = estimateHeapBytes({ znodes, dataBytes, pathBytes: 0 }) + WATCH_BYTES * watches;
      return {
        name,
        znodes,
        dataBytes,
        watches,
        heapBytes,
        // Each cached transaction takes twice its size.
        isCacheLikely:
          extension !== true &&
          heapAfterFullGcBytes - estimatedBytes > 2 * NOTABLE_COMMIT_LOG_SHARE * heapBytes,
        sufficientBytes: 2 * estimatedBytes + HEAP_TO_COMMIT_LOG_RATIO * MIN_COMMIT_LOG_COUNT * MIB,
        share: Math.max(estimatedBytes, heapAfterFullGcBytes) / heapBytes,
      };
    })
    .sort((a, b) => b.share - a.share);
  if (fullest === undefined || fullest.share < WARNING_SHARE) return [];
  const { name, znodes, dataBytes, watches, heapBytes, share, isCacheLikely, sufficientBytes } = fullest;
  return [
    `Live data fills about ${Math.min(99, Math.floor(100 * share))}% of the heap of ${name} (${formatSize(heapBytes)}): ${formatCount(znodes)} znodes with ${formatSize(dataBytes)}, and ${formatCount(watches)} watches. ZooKeeper exits when its heap is full.`,
    isCacheLikely && sufficientBytes > heapBytes
      ? `The znodes and watches explain only part of that. The likely cause is large writes, because ZooKeeper caches its last ${MIN_COMMIT_LOG_COUNT} transactions whatever their size. Fix: run ${program} inspect to see the heap that they need. ${formatSize(sufficientBytes)} suffices for writes of up to 1 MiB.`
      : fix,
  ];
}
