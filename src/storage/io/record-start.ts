import { epochOfZxid } from '../../zookeeper/zxid.ts';
import type { VolumeListing } from '../data-files.ts';
import { type Reach, readReach } from '../reach.ts';
import type { StateFileData } from '../state-file.ts';
import { findNewestCompleteSnapshot } from './read-data-files.ts';

/**
 * Returns the zxid from which the state file has recorded the volume without a break (see `Reach.recordedFrom`). A new
 * record begins at the newest complete snapshot, because the startup checks cover only the logs after it. `loadedZxid`
 * names the snapshot that ZooKeeper loads, which is an older one if the newest is corrupt.
 */
export function findRecordStart(
  listing: VolumeListing,
  stateData: StateFileData | undefined,
  loadedZxid: bigint | undefined,
): bigint {
  const newestZxid = findNewestCompleteSnapshot(listing.data)?.file.zxid ?? 0n;
  const { zxids, end, syncedAfter, recordedFrom } = readReach(stateData);
  const lastZxid = zxids.at(-1);
  if (recordedFrom === undefined || lastZxid === undefined) return newestZxid;
  // Only another image can have written a snapshot since the recorded exit.
  if (end !== undefined && newestZxid > (syncedAfter ?? newestZxid)) return newestZxid;
  // A corrupt snapshot must not begin a new record here, because a crash of this member leaves the same traces.
  const baseZxid = loadedZxid ?? newestZxid;
  return hasMissedEpoch(listing, lastZxid, baseZxid) ? baseZxid : recordedFrom;
}

/** Returns the record against which the logs are checked if ZooKeeper falls back to the snapshot `loadedZxid`. */
export function readReachForFallback(
  listing: VolumeListing,
  stateData: StateFileData | undefined,
  loadedZxid: bigint,
): Reach {
  const reach = { ...readReach(stateData), recordedFrom: findRecordStart(listing, stateData, loadedZxid) };
  const lastZxid = reach.zxids.at(-1) ?? 0n;
  const newestZxid = findNewestCompleteSnapshot(listing.data)?.file.zxid ?? 0n;
  // Another image would not have announced its syncs, so the logs must lead through the corrupt snapshots.
  return hasMissedEpoch(listing, lastZxid, newestZxid) ? { ...reach, syncedAfter: lastZxid } : reach;
}

/**
 * Checks whether the record ends before both a snapshot and the epoch of the newest log. Either the member has crashed
 * before it could record them, or another image has run on the volume.
 */
function hasMissedEpoch({ log }: VolumeListing, lastRecordedZxid: bigint, snapshotZxid: bigint): boolean {
  return (
    snapshotZxid > lastRecordedZxid && epochOfZxid(log.logs[0]?.zxid ?? 0n) > epochOfZxid(lastRecordedZxid)
  );
}
