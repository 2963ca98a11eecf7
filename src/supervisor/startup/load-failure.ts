/** Diagnoses a server that failed to load its data, and remembers the failure for the next start. */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { getMaxRecordBytes } from '../../config/max-record-size.ts';
import { getUserValue } from '../../config/render/entry.ts';
import type { ResolvedConfig } from '../../config/resolve.ts';
import { createFinding, type Finding, resolveFindingCode } from '../../findings/finding.ts';
import type { DataDirListing, DataFile } from '../../storage/data-files.ts';
import { findHighestEpoch } from '../../storage/epochs.ts';
import { listVolume } from '../../storage/io/list-data-files.ts';
import { findNewestCompleteSnapshot, readTxnLog } from '../../storage/io/read-data-files.ts';
import { diagnoseLoadError, NO_VALID_SNAPSHOT_MESSAGE } from '../../storage/load-errors.ts';
import { listServedEpochs, readReach } from '../../storage/reach.ts';
import { findConsistentZxid } from '../../storage/recovery-chain.ts';
import type { SnapshotSummary } from '../../storage/snapshot-scanner.ts';
import type { SavedLoadError, StateFileData } from '../../storage/state-file.ts';
import { hasValidChecksum } from '../../storage/txn-log.ts';
import { formatZooKeeperVersion } from '../../zookeeper/version.ts';
import { epochOfZxid, formatZxid, isEpochStart, makeZxid } from '../../zookeeper/zxid.ts';
import { buildReadLimitFlags } from '../jvm/read-limit.ts';
import type { Observation, VolumeState } from '../observation.ts';

/**
 * Matches the error that ZooKeeper logs when its data tree does not match the digest stored with a transaction. The third
 * field of the transaction's header is its zxid.
 */
export const DIGEST_MISMATCH_PATTERN = /^First digest mismatch on txn: -?\d+,-?\d+,(\d+),/m;

/**
 * Returns a finding with the cause and a remedy if ZooKeeper's error log shows that the server could not load its data.
 */
export async function diagnoseLoadFailure(
  { member, volume }: Observation,
  errorLog: string,
): Promise<Finding | undefined> {
  const dataDir = volume.contents.listing.data;
  const txnLogDir = volume.contents.listing.log;
  // Verifying a snapshot takes seconds, so the newest snapshot is verified only if ZooKeeper has logged that it found
  // no valid snapshot.
  const newestSnapshot = errorLog.includes(NO_VALID_SNAPSHOT_MESSAGE)
    ? findNewestCompleteSnapshot(dataDir)
    : undefined;
  return diagnoseLoadError(errorLog, {
    data: dataDir.path,
    log: txnLogDir.path,
    hasIntactRecord: (length) =>
      txnLogDir.logs.some(({ name }) => hasIntactRecord(join(txnLogDir.path, name), length)),
    intactSnapshot: newestSnapshot && (await summarizeSnapshot(dataDir, newestSnapshot.file)),
    maxRecordBytes: getMaxRecordBytes(member.config.input),
  });
}

/** Checks whether a transaction log contains a record of the given length with a valid checksum. */
function hasIntactRecord(path: string, length: number): boolean {
  let isRecordFound = false;
  readTxnLog(path, (record) => {
    isRecordFound ||= record.bytes.length === length && hasValidChecksum(record);
  });
  return isRecordFound;
}

/**
 * Detects that ZooKeeper lost transactions while it loaded its data. It keeps running in that case, but logs a digest
 * mismatch (DataTree.compareDigest) before it votes. A mismatch alone proves nothing, because a snapshot from a SNAP sync
 * under writes causes one too. It counts where the startup checks are blind: at the start of an epoch.
 * `loadedZxid` names the loaded snapshot after a fallback.
 */
export async function detectLostTransactions(
  { volume }: Pick<Observation, 'volume'>,
  errorLog: string,
  loadedZxid?: bigint,
): Promise<Finding | undefined> {
  // After a reload, the log may still have the mismatch of an earlier load.
  const [, zxid] = [...errorLog.matchAll(new RegExp(DIGEST_MISMATCH_PATTERN, 'gm'))].at(-1) ?? [];
  if (zxid === undefined) return undefined;
  const { data } = volume.contents.listing;
  const snapshots = data.snapshots.filter((file) => file.zxid <= (loadedZxid ?? file.zxid));
  const snapshot = findNewestCompleteSnapshot({ ...data, snapshots })?.file;
  return snapshot && checkEpochStart(volume, snapshot, BigInt(zxid));
}

/** Reports a first digest mismatch at `zxid` if it shows that the transactions before an epoch are missing. */
async function checkEpochStart(
  volume: VolumeState,
  snapshot: DataFile,
  zxid: bigint,
): Promise<Finding | undefined> {
  const { listing, epochs } = volume.contents;
  const epoch = epochOfZxid(zxid);
  // An epoch that the volume did not have at startup belongs to a sync, not to the load.
  const isInLoad = epoch <= findHighestEpoch(epochs, listing);
  if (!isEpochStart(zxid - 1n) || !isInLoad || epochOfZxid(snapshot.zxid) >= epoch) return undefined;
  // If the recorded reach covers this change of epoch, the logs are complete, and the leader's digest is the wrong one.
  // A fallback can replay logs from before the record began, which nothing has verified.
  const { recordedFrom = 0n } = readReach(volume.stateData);
  // Restored data has no reach yet, but its archive was verified against that of its source.
  const restore = volume.stateData?.restore;
  const recordedEpochs = [
    ...(zxid > recordedFrom ? listServedEpochs(volume.stateData) : []),
    ...((restore && epoch <= restore.epoch && restore.verifiedEpochs) || []).map(BigInt),
  ];
  // A record that stops in the previous epoch does not show where that epoch ended.
  const isCovered = recordedEpochs.some((it) => it < epoch) && recordedEpochs.some((it) => it >= epoch);
  if (isCovered || isLoggedTwice(listing.log, zxid)) return undefined;
  // Unless an earlier transaction has matched, the snapshot may just be fuzzy and already contain this one.
  if (!listing.log.logs.some((log) => log.zxid > snapshot.zxid && log.zxid < zxid)) {
    const summary = await summarizeSnapshot(listing.data, snapshot);
    if (summary === undefined || findConsistentZxid(snapshot.zxid, summary, makeZxid(epoch + 1n, 0)) >= zxid)
      return undefined;
  }
  // This finding is not repaired automatically, because the leader of that epoch may be the member with the wrong data.
  return createFinding('ZK-VOLUME-072', {
    subject: listing.log.path,
    problem: `the data does not match the digest of zxid ${formatZxid(zxid)}, so transactions before it are missing, either here or on the leader of that epoch`,
    remedy:
      'first check with a client that the other members have all data; if they do, let this member join with an empty volume; if not, add digest.enabled=false to ZK_EXTRA_CONFIG to start with the data as it is, and zk-entrypoint status compares the members',
  });
}

/**
 * A follower whose sync fails halfway can log the same transactions again (ZOOKEEPER-4394). Replaying them twice is
 * harmless, but their digests do not match the second time.
 */
function isLoggedTwice({ path, logs }: DataDirListing, zxid: bigint): boolean {
  let count = 0;
  for (const { name } of logs.filter((log) => log.zxid <= zxid))
    readTxnLog(join(path, name), (record) => {
      if (record.zxid === zxid) count += 1;
    });
  return count > 1;
}

/** Verifies a snapshot. The decompressors are imported on demand, because most starts do not need them. */
export async function summarizeSnapshot(
  { path }: DataDirListing,
  file: DataFile,
): Promise<SnapshotSummary | undefined> {
  const { summarizeSnapshotFile } = await import('../../storage/io/scan-snapshot.ts');
  return summarizeSnapshotFile(path, file);
}

/** Creates the state file entry that tells the next start that ZooKeeper could not load its data, and why. */
export function createLoadFailureRecord(
  { code, subject, problem, remedy }: Finding,
  config: ResolvedConfig,
): SavedLoadError {
  return { code, subject, problem, remedy, state: computeDataFingerprint(config) };
}

/**
 * Returns the error with which ZooKeeper failed to load its data at the previous start. Returns nothing if the data
 * files, the ZooKeeper version or a setting that affects loading have changed since then, because loading may now succeed.
 */
export function getRecordedLoadFailure(
  config: ResolvedConfig,
  stateData: StateFileData | undefined,
): Finding[] {
  const failure = stateData?.refused;
  const code = resolveFindingCode(failure?.code ?? '');
  if (failure === undefined || code === undefined || failure.state !== computeDataFingerprint(config))
    return [];
  return [createFinding(code, failure)];
}

/** The zoo.cfg keys that decide how ZooKeeper parses its files. */
const FORMAT_KEYS = [
  'digest.enabled',
  'serializeLastProcessedZxid.enabled',
  'closeSessionTxn.enabled',
  'jute.maxbuffer.extrasize',
];

/**
 * Returns a string that changes whenever a data file, the ZooKeeper version or a setting that affects loading changes.
 * File changes are detected by ctime, which changes even if a file is copied back with its original modification time.
 */
function computeDataFingerprint(config: ResolvedConfig): string {
  const { settings, distribution, plan, input } = config;
  const { data, log } = listVolume(settings, distribution.version);
  const paths = [data, log].flatMap(({ path, names }) => [path, ...names.map((name) => join(path, name))]);
  const changeTimesMs = paths.map((path) => statSync(path, { throwIfNoEntry: false })?.ctimeMs ?? 0);
  const maxBufferFlags = [...buildReadLimitFlags(config), ...plan.java.args].filter((flag) =>
    flag.includes('jute.maxbuffer'),
  );
  const formatValues = FORMAT_KEYS.flatMap((key) => {
    const value = getUserValue(key, input);
    return value === undefined ? [] : [`${key}=${value}`];
  });
  const version = formatZooKeeperVersion(distribution.version);
  return [Math.max(...changeTimesMs), version, ...maxBufferFlags, ...formatValues].join(' ');
}
