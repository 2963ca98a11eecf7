/**
 * If ZooKeeper cannot read a snapshot, it silently loads an older one, and replays whatever logs follow it
 * (FileSnap.deserialize). It must not vote if those logs have a gap, as they do after every SNAP sync.
 */
import { getMaxRecordBytes } from '../../config/max-record-size.ts';
import { createFinding, type Finding } from '../../findings/finding.ts';
import { findNewestCompleteSnapshot } from '../../storage/io/read-data-files.ts';
import { readReachForFallback } from '../../storage/io/record-start.ts';
import type { VerifiedSnapshots } from '../../storage/io/scan-snapshot.ts';
import { findStartupGap } from '../../storage/io/startup-chain.ts';
import { adviseResyncOrRestore, explainIntactSnapshot } from '../../storage/load-errors.ts';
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
 * them, `errorLog` can reveal a gap that the files do not show. `mayLackEnd` leaves a lost end of the logs to the volume
 * checks, because an operator can accept it.
 */
export async function checkFallback(
  { member, volume }: MemberVolume,
  loadedZxid: bigint,
  errorLog = '',
  mayLackEnd = false,
): Promise<Finding | undefined> {
  const { listing } = volume.contents;
  const skipped = findNewestCompleteSnapshot(listing.data)?.file;
  const isSole = isSoleMember(member, volume.stateFileResult, volume.membership);
  const reach = readReachForFallback(listing, volume.stateData, loadedZxid);
  const gap = findStartupGap(listing, { zxid: loadedZxid }, isSole, reach);
  if (gap === undefined) return detectLostTransactions({ volume }, errorLog, loadedZxid);
  const knownGap = volume.contents.gap;
  if (mayLackEnd && knownGap !== undefined && isLostEnd(gap) && gap.after >= knownGap.after) return undefined;
  if (skipped === undefined || skipped.zxid <= loadedZxid) return createGapFinding(listing, gap);
  const summary = await summarizeSnapshot(listing.data, skipped);
  return summary === undefined
    ? createDamagedSnapshotFinding(listing, skipped, gap)
    : explainIntactSnapshot(listing.data.path, summary, getMaxRecordBytes(member.config.input));
}

/** Finds the snapshot that ZooKeeper will load. The decompressors are imported on demand. */
export async function verifyMemberSnapshots({ member, volume }: MemberVolume): Promise<VerifiedSnapshots> {
  const { data } = volume.contents.listing;
  if (data.snapshots.length === 0) return { intact: undefined, corrupt: [] };
  const { verifySnapshots } = await import('../../storage/io/scan-snapshot.ts');
  return verifySnapshots(data, getMaxRecordBytes(member.config.input));
}

/** Reports a gap in the logs after the snapshot that ZooKeeper will load, if that is not the newest. */
export async function predictFallback(
  observation: MemberVolume,
  snapshots?: VerifiedSnapshots,
): Promise<Finding | undefined> {
  const { listing, gap, accessError } = observation.volume.contents;
  if (accessError !== undefined || (gap !== undefined && !isLostEnd(gap))) return undefined;
  // The volume checks have covered the logs after this snapshot.
  const newest = findNewestCompleteSnapshot(listing.data)?.file;
  const oldest = listing.data.snapshots.at(-1);
  if (newest === undefined || oldest === undefined || newest === oldest) return undefined;
  const { intact } = snapshots ?? (await verifyMemberSnapshots(observation));
  const file = intact?.file ?? oldest;
  return file === newest ? undefined : checkFallback(observation, file.zxid, '', true);
}

/** Like `predictFallback`, but also reports a volume without an intact snapshot, on which ZooKeeper exits by itself. */
export async function predictLoad(observation: MemberVolume): Promise<Finding | undefined> {
  const { listing, accessError } = observation.volume.contents;
  if (accessError !== undefined) return undefined;
  const snapshots = await verifyMemberSnapshots(observation);
  const finding = await predictFallback(observation, snapshots);
  if (finding !== undefined || snapshots.intact !== undefined || snapshots.corrupt.length === 0)
    return finding;
  return createFinding('ZK-VOLUME-005', {
    subject: listing.data.path,
    problem: `ZooKeeper can load none of the snapshots (corrupt: ${snapshots.corrupt.map(({ name }) => name).join(', ')})`,
    remedy: adviseResyncOrRestore(),
  });
}
