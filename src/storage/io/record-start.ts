import { epochOfZxid } from '../../zookeeper/zxid.ts';
import type { VolumeListing } from '../data-files.ts';
import { readReach } from '../reach.ts';
import type { StateFileData } from '../state-file.ts';
import { findNewestCompleteSnapshot } from './read-data-files.ts';

/**
 * Returns the zxid from which the state file has recorded the volume without a break (see `Reach.recordedFrom`). A new
 * record begins at the newest complete snapshot, because the startup checks cover only the logs after it.
 */
export function findRecordStart(listing: VolumeListing, stateData: StateFileData | undefined): bigint {
  const newestZxid = findNewestCompleteSnapshot(listing.data)?.file.zxid ?? 0n;
  const { zxids, end, syncedAfter, recordedFrom } = readReach(stateData);
  const lastZxid = zxids.at(-1);
  if (recordedFrom === undefined || lastZxid === undefined) return newestZxid;
  // Both are signs that another image has run on the volume. The second also works if the exit was not recorded.
  const isNewSinceExit = end !== undefined && newestZxid > (syncedAfter ?? newestZxid);
  const hasMissedEpoch =
    newestZxid > lastZxid && epochOfZxid(listing.log.logs[0]?.zxid ?? 0n) > epochOfZxid(lastZxid);
  return isNewSinceExit || hasMissedEpoch ? newestZxid : recordedFrom;
}
