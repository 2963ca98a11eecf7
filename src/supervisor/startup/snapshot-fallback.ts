/**
 * If ZooKeeper cannot read a snapshot, it silently loads an older one, and replays whatever logs follow it
 * (FileSnap.deserialize). It must not vote if those logs have a gap, as they do after every SNAP sync.
 */
import { getMaxRecordBytes } from '../../config/max-record-size.ts';
import type { Finding } from '../../findings/finding.ts';
import { findNewestCompleteSnapshot } from '../../storage/io/read-data-files.ts';
import { findRecordStart } from '../../storage/io/record-start.ts';
import { findStartupGap } from '../../storage/io/startup-chain.ts';
import { explainIntactSnapshot } from '../../storage/load-errors.ts';
import { readReach } from '../../storage/reach.ts';
import {
  createDamagedSnapshotFinding,
  createGapFinding,
  isLostEnd,
} from '../../storage/snapshot-findings.ts';
import { isSoleMember, type Observation } from '../observation.ts';
import { detectLostTransactions, summarizeSnapshot } from './load-failure.ts';

type MemberVolume = Pick<Observation, 'member' | 'volume'>;

/**
 * Reports a gap in the logs after the snapshot `loadedZxid`, to which ZooKeeper falls back. If it has already replayed
 * them, `errorLog` can reveal a gap that the files do not show.
 */
export async function checkFallback(
  { member, volume }: MemberVolume,
  loadedZxid: bigint,
  errorLog = '',
): Promise<Finding | undefined> {
  const { listing } = volume.contents;
  const skipped = findNewestCompleteSnapshot(listing.data)?.file;
  const isSole = isSoleMember(member, volume.stateFileResult, volume.membership);
  const recordedFrom = findRecordStart(listing, volume.stateData);
  const gap = findStartupGap(listing, { zxid: loadedZxid }, isSole, {
    ...readReach(volume.stateData),
    recordedFrom,
  });
  if (gap === undefined) return detectLostTransactions({ volume }, errorLog, loadedZxid);
  if (skipped === undefined || skipped.zxid <= loadedZxid) return createGapFinding(listing, gap);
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
  const oldest = snapshots.at(-1);
  if (newest === undefined || oldest === undefined || newest === oldest) return undefined;
  const { findIntactSnapshot } = await import('../../storage/io/scan-snapshot.ts');
  const candidates = { ...listing.data, snapshots: snapshots.slice(snapshots.indexOf(newest)) };
  const intact = await findIntactSnapshot(candidates, getMaxRecordBytes(observation.member.config.input));
  const file = intact?.file ?? oldest;
  return file === newest ? undefined : checkFallback(observation, file.zxid);
}
