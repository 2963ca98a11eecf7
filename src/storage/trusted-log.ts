import { makeZxid, maxZxid } from '../zookeeper/zxid.ts';
import type { VolumeContents } from './snapshot-findings.ts';
import type { StateFileData } from './state-file.ts';

/**
 * Returns the oldest zxid from which the Java extension may sync a follower from the transaction logs that exist at
 * startup. That is the start of the recovery chain, but never before the last restore: a follower with an older zxid
 * may have data that the restore has replaced.
 *
 * Returns undefined if the chain has a gap, or if there is no state file to tell of a restore. The extension then
 * trusts only what the server logs from now on.
 */
export function findTrustedLogStart(
  { listing, hasSnapshot, gap }: Pick<VolumeContents, 'listing' | 'hasSnapshot' | 'gap'>,
  stateData: Pick<StateFileData, 'restored'> | undefined,
): bigint | undefined {
  if (!hasSnapshot || gap !== undefined || stateData === undefined) return undefined;
  const snapshotZxids = listing.data.snapshots.map(({ zxid }) => zxid);
  return maxZxid(makeZxid(stateData.restored ?? 0, 0), ...snapshotZxids);
}
