import { MIB } from '../util/units.ts';
import {
  type DataFile,
  DISCARDED_PREFIX,
  MAX_QUARANTINED_COPIES,
  parseDataDirListing,
  UNUSABLE_SNAPSHOT_PREFIX,
  type VolumeListing,
} from './data-files.ts';

export interface FreeSpace {
  readonly freeBytes: number;
  readonly sizeBytes: number;
  /** The number of free inodes, or undefined if the file system does not report it. */
  readonly freeEntries?: number | undefined;
}

export interface FreeSpaceSample extends FreeSpace {
  readonly atMs: number;
}

/**
 * How scarce the free disk space is. At `low`, old snapshots and logs are purged ahead of schedule. At
 * `full`, the server is about to fail, so the reserve file (a placeholder that occupies spare space) is
 * deleted.
 */
export type DiskPressure = 'ample' | 'low' | 'full';

const MIN_FREE_INODES = 32;

/**
 * Classifies the free space of a volume. The thresholds are capped for large volumes and large snapshots.
 * - `low`: there is no room for two snapshots, or less than 10% is free.
 * - `full`: there is no room for one snapshot, less than 2% is free, or inodes are running out.
 *
 * `snapshotBytes` is the size of the newest snapshot, or 0 if there is none.
 */
export function classifyDiskPressure(space: FreeSpace & { readonly snapshotBytes: number }): DiskPressure {
  const { freeBytes, sizeBytes, freeEntries = MIN_FREE_INODES, snapshotBytes } = space;
  const fullThresholdBytes = Math.max(
    MIB,
    Math.min(sizeBytes / 50, 64 * MIB),
    Math.min(snapshotBytes, sizeBytes / 8),
  );
  const lowThresholdBytes = Math.max(
    Math.min(sizeBytes / 10, 1_024 * MIB),
    Math.min(2 * snapshotBytes, sizeBytes / 4),
  );
  if (freeBytes < fullThresholdBytes || freeEntries < MIN_FREE_INODES) return 'full';
  return freeBytes < Math.max(fullThresholdBytes, lowThresholdBytes) ? 'low' : 'ample';
}

/**
 * Returns the size of a member's reserve file, a placeholder that is deleted to free space when the volume is
 * full. The base size is 5% of the volume, but at most 64 MiB. A configured base size is limited to an eighth
 * of the volume.
 *
 * Members get different sizes, so that disks that fill at the same rate do not fail together and break the
 * quorum. `memberIndex` is the member's position in id order. Each position, up to the fifth, adds 50% of the
 * base size.
 */
export function computeReserveBytes(
  volumeSizeBytes: number,
  memberIndex: number,
  configuredBytes?: number,
): number {
  const baseBytes = Math.min(
    configuredBytes ?? Math.min(volumeSizeBytes / 20, 64 * MIB),
    volumeSizeBytes / 8,
  );
  return Math.floor((baseBytes * (2 + Math.min(memberIndex, 4))) / 2 / 4_096) * 4_096;
}

const CHECK_INTERVAL_MS = { min: 500, max: 10_000 };
/** A burst of writes can begin right after a check, so even an idle volume is assumed to fill at 64 MiB/s. */
const MIN_BYTES_PER_MS = (64 * MIB) / 1_000;
const RECENT_SAMPLE_COUNT = 20;

/** Returns the time in which writes at the highest recent rate would use a quarter of the free space. */
export function chooseCheckIntervalMs(samples: readonly FreeSpaceSample[]): number {
  const { min, max } = CHECK_INTERVAL_MS;
  // The rate is unknown until there are two samples.
  if (samples.length < 2) return min;
  const rates = samples.slice(-RECENT_SAMPLE_COUNT).map(({ atMs, freeBytes }, index, recent) => {
    const previous = recent[index - 1];
    return previous && atMs > previous.atMs ? (previous.freeBytes - freeBytes) / (atMs - previous.atMs) : 0;
  });
  const intervalMs = (samples.at(-1)?.freeBytes ?? 0) / 4 / Math.max(MIN_BYTES_PER_MS, ...rates);
  return Math.round(Math.min(max, Math.max(min, intervalMs)));
}

const MIN_SAMPLE_SPAN_MS = 60_000;

/**
 * Estimates the time until the volume is full from samples of its free space. Returns undefined if usage is
 * not growing or the samples span less than a minute. The largest jump in usage is ignored, because writing
 * one snapshot or the reserve file is not a trend.
 */
export function estimateTimeUntilFullMs(samples: readonly FreeSpaceSample[]): number | undefined {
  const [firstSample, lastSample] = [samples[0], samples.at(-1)];
  if (
    firstSample === undefined ||
    lastSample === undefined ||
    lastSample.atMs - firstSample.atMs < MIN_SAMPLE_SPAN_MS
  )
    return undefined;
  const usageIncreasesBytes = samples
    .slice(1)
    .map(({ freeBytes }, index) => (samples[index]?.freeBytes ?? 0) - freeBytes);
  const growthBytes = firstSample.freeBytes - lastSample.freeBytes - Math.max(0, ...usageIncreasesBytes);
  return growthBytes <= 0
    ? undefined
    : Math.round((lastSample.freeBytes * (lastSample.atMs - firstSample.atMs)) / growthBytes);
}

/** ZooKeeper always retains at least this many snapshots (PurgeTxnLog.purge). */
const MIN_RETAINED_SNAPSHOTS = 3;

/**
 * Returns the paths that ZooKeeper's own purge would delete (PurgeTxnLog.purgeOlderSnapshots,
 * FileTxnLog.getLogFiles). The newest `retainCount` complete snapshots are kept, together with the
 * transaction logs that they need. All older files are returned.
 */
export function selectPurgeableFiles(
  { data, log }: VolumeListing,
  completeSnapshots: readonly DataFile[],
  retainCount: number,
) {
  const oldestRetainedZxid = completeSnapshots
    .slice(0, Math.max(MIN_RETAINED_SNAPSHOTS, retainCount))
    .at(-1)?.zxid;
  // Delete nothing if there are fewer than three complete snapshots. This is more cautious than ZooKeeper's
  // own purge.
  if (oldestRetainedZxid === undefined || completeSnapshots.length < MIN_RETAINED_SNAPSHOTS)
    return { snapshots: [], logs: [] };
  // Find the oldest log to keep: the newest one that starts at or before the oldest retained snapshot. The
  // logs are sorted newest first.
  const firstRetainedLogZxid = log.logs.find(({ zxid }) => zxid <= oldestRetainedZxid)?.zxid ?? 0n;
  const listOlderPaths = (files: readonly DataFile[], limitZxid: bigint, path: string) =>
    files
      .filter(({ zxid }) => zxid < oldestRetainedZxid && zxid < limitZxid)
      .map(({ name }) => `${path}/${name}`);
  const unusableNames = data.names.filter((name) => name.startsWith(UNUSABLE_SNAPSHOT_PREFIX));
  const discardedNames = data.names
    .filter((name) => name.startsWith(DISCARDED_PREFIX))
    .map((name) => name.slice(DISCARDED_PREFIX.length));
  const oldDiscarded = parseDataDirListing(data.path, discardedNames).snapshots.slice(MAX_QUARANTINED_COPIES);
  return {
    snapshots: [
      ...listOlderPaths(data.snapshots, oldestRetainedZxid, data.path),
      ...unusableNames.map((name) => `${data.path}/${name}`),
      ...oldDiscarded.map(({ name }) => `${data.path}/${DISCARDED_PREFIX}${name}`),
    ],
    logs: listOlderPaths(log.logs, firstRetainedLogZxid, log.path),
  };
}
