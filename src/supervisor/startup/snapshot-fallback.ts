/**
 * If ZooKeeper cannot read a snapshot, it silently loads an older one, and replays whatever logs follow it
 * (FileSnap.deserialize). It must not vote if those logs have a gap, as they do after every SNAP sync.
 */
import { getMaxRecordBytes } from '../../config/max-record-size.ts';
import type { Finding } from '../../findings/finding.ts';
import type { DataFile, VolumeListing } from '../../storage/data-files.ts';
import { findNewestCompleteSnapshot } from '../../storage/io/read-data-files.ts';
import { findStartupGap } from '../../storage/io/startup-chain.ts';
import { explainIntactSnapshot } from '../../storage/load-errors.ts';
import { type Reach, readReach } from '../../storage/reach.ts';
import type { ChainGap } from '../../storage/recovery-chain.ts';
import {
  createDamagedSnapshotFinding,
  createGapFinding,
  isLostEnd,
} from '../../storage/snapshot-findings.ts';
import { isSoleMember, type Observation } from '../observation.ts';
import { summarizeSnapshot } from './load-failure.ts';

type MemberVolume = Pick<Observation, 'member' | 'volume'>;

/** Reports a gap in the logs after the snapshot `loadedZxid`, to which ZooKeeper falls back. */
export async function checkFallback(
  { member, volume }: MemberVolume,
  loadedZxid: bigint,
): Promise<Finding | undefined> {
  const { listing } = volume.contents;
  const skipped = findNewestCompleteSnapshot(listing.data)?.file;
  const isSole = isSoleMember(member, volume.stateFileResult, volume.membership);
  const reach = includeUnrecordedSync(readReach(volume.stateData), listing, skipped);
  const recordedGap = findStartupGap(listing, { zxid: loadedZxid }, isSole, reach);
  if (skipped === undefined || skipped.zxid <= loadedZxid)
    return recordedGap && createGapFinding(listing, recordedGap);
  const gap = recordedGap ?? findUnrecordedGap(listing, loadedZxid, isSole, reach);
  if (gap === undefined) return undefined;
  const summary = await summarizeSnapshot(listing.data, skipped);
  return summary === undefined
    ? createDamagedSnapshotFinding(listing, skipped, gap)
    : explainIntactSnapshot(listing.data.path, summary, getMaxRecordBytes(member.config.input));
}

/**
 * Like `checkFallback`, but reads the snapshots to find the one that ZooKeeper will load. That takes time, so a start
 * needs it only without the Java extension, which names that snapshot.
 */
export async function predictFallback(observation: MemberVolume): Promise<Finding | undefined> {
  const { listing, gap, accessError } = observation.volume.contents;
  if (accessError !== undefined || (gap !== undefined && !isLostEnd(gap))) return undefined;
  // The volume checks have covered the logs after this snapshot.
  const newest = findNewestCompleteSnapshot(listing.data)?.file;
  const { snapshots } = listing.data;
  if (newest === undefined || newest === snapshots.at(-1)) return undefined;
  const maxRecordBytes = getMaxRecordBytes(observation.member.config.input);
  for (const file of snapshots.slice(snapshots.indexOf(newest))) {
    const summary = await summarizeSnapshot(listing.data, file);
    const isReadable = summary !== undefined && summary.largestZnodeBytes <= maxRecordBytes;
    if (isReadable || file === snapshots.at(-1))
      return file === newest ? undefined : checkFallback(observation, file.zxid);
  }
  return undefined;
}

/**
 * The record is outdated if a snapshot and then a log were begun after it, as when another image has run on the volume.
 * The snapshots since then may have come from the leader. `newest` is the last one that looks complete.
 */
function includeUnrecordedSync(
  reach: Reach,
  { data, log }: VolumeListing,
  newest: DataFile | undefined,
): Reach {
  const recordedZxid = reach.zxids.at(-1) ?? 0n;
  const isOutdated = data.snapshots.some(
    ({ zxid }) => zxid > recordedZxid && zxid <= (newest?.zxid ?? 0n) && zxid < (log.logs[0]?.zxid ?? 0n),
  );
  return isOutdated ? { ...reach, syncedAfter: reach.syncedAfter ?? recordedZxid } : reach;
}

/**
 * A fallback can go back to before the record began, as on a migrated volume. A gap that the files show before the newest log
 * therefore counts, unless the record confirms that an epoch has ended there.
 */
function findUnrecordedGap(
  { data, log }: VolumeListing,
  loadedZxid: bigint,
  isSole: boolean,
  reach: Reach,
): ChainGap | undefined {
  const snapshots = data.snapshots.filter(({ zxid }) => zxid < (log.logs[0]?.zxid ?? 0n));
  const withoutRecord = { ...reach, zxids: [], end: undefined };
  const gap = findStartupGap(
    { data: { ...data, snapshots }, log },
    { zxid: loadedZxid },
    isSole,
    withoutRecord,
  );
  // The record also lists the loaded snapshot, which says nothing about the end of its epoch.
  const epochEnds = reach.zxids.slice(0, -1).filter((zxid) => zxid > loadedZxid);
  return gap === undefined || epochEnds.includes(gap.after) ? undefined : gap;
}
