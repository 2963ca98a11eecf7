/** Diagnoses a server that failed to load its data, and remembers the failure for the next start. */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { ResolvedConfig } from '../../config/resolve.ts';
import { createFinding, type Finding, resolveFindingCode } from '../../findings/finding.ts';
import type { DataDirListing, DataFile } from '../../storage/data-files.ts';
import { listVolume } from '../../storage/io/list-data-files.ts';
import { findNewestCompleteSnapshot, readTxnLog } from '../../storage/io/read-data-files.ts';
import { findStartupGap } from '../../storage/io/startup-chain.ts';
import { diagnoseLoadError, NO_VALID_SNAPSHOT_MESSAGE } from '../../storage/load-errors.ts';
import { createGapFinding } from '../../storage/snapshot-findings.ts';
import type { SavedLoadError } from '../../storage/state-file.ts';
import { hasValidChecksum } from '../../storage/txn-log.ts';
import { formatZooKeeperVersion } from '../../zookeeper/version.ts';
import { isSoleMember, type Observation } from './observation.ts';

/** Matches the error that ZooKeeper logs when its data tree does not match the digest stored with a transaction. */
export const DIGEST_MISMATCH_PATTERN = /^First digest mismatch/m;

/**
 * Returns a finding with the cause and a remedy if ZooKeeper's error log shows that the server could not load its data.
 */
export async function diagnoseLoadFailure(
  { volume }: Observation,
  errorLog: string,
): Promise<Finding | undefined> {
  const dataDir = volume.contents.listing.data;
  const txnLogDir = volume.contents.listing.log;
  // Verifying a snapshot takes seconds, so the newest snapshot is verified only if ZooKeeper has logged that it found
  // no valid snapshot.
  const newestSnapshot = errorLog.includes(NO_VALID_SNAPSHOT_MESSAGE)
    ? findNewestCompleteSnapshot(dataDir)
    : undefined;
  const isSnapshotValid =
    newestSnapshot !== undefined && (await verifySnapshot(dataDir, newestSnapshot.file)) === true;
  return diagnoseLoadError(errorLog, {
    data: dataDir.path,
    log: txnLogDir.path,
    hasIntactRecord: (length) =>
      txnLogDir.logs.some(({ name }) => hasIntactRecord(join(txnLogDir.path, name), length)),
    hasIntactSnapshot: () => isSnapshotValid,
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
 * Detects that ZooKeeper lost transactions while loading its data. If the newest snapshot is unreadable, ZooKeeper
 * falls back to an older one. Transactions are then lost if the transaction logs do not reach back to the older
 * snapshot. ZooKeeper keeps running in that case, but it logs a digest mismatch (DataTree.compareDigest) before it
 * votes.
 */
export async function detectUnsafeSnapshotFallback(
  { volume, member }: Observation,
  errorLog: string,
): Promise<Finding | undefined> {
  const directories = volume.contents.listing;
  const [newestSnapshot, olderSnapshot] = directories.data.snapshots.filter(
    ({ name }) => !name.endsWith('.tmp'),
  );
  if (newestSnapshot === undefined || olderSnapshot === undefined || !DIGEST_MISMATCH_PATTERN.test(errorLog))
    return undefined;
  const transactionGap = findStartupGap(
    directories,
    olderSnapshot,
    isSoleMember(member, volume.stateFileResult, volume.membership),
  );
  if (transactionGap === undefined || (await verifySnapshot(directories.data, newestSnapshot)) !== false)
    return undefined;
  return createGapFinding(directories, transactionGap);
}

/** Verifies the checksum of a snapshot. The decompressors are imported on demand, because a healthy start never needs them. */
async function verifySnapshot({ path }: DataDirListing, file: DataFile): Promise<boolean | undefined> {
  const { isSnapshotIntact } = await import('../../storage/io/scan-snapshot.ts');
  return isSnapshotIntact(join(path, file.name), file);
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
 * files, the ZooKeeper version or jute.maxbuffer have changed since then, because loading may now succeed.
 */
export function getRecordedLoadFailure({ member, volume }: Observation): Finding[] {
  const failure = volume.stateData?.refused;
  const code = resolveFindingCode(failure?.code ?? '');
  if (failure === undefined || code === undefined || failure.state !== computeDataFingerprint(member.config))
    return [];
  return [createFinding(code, failure)];
}

/**
 * Returns a string that changes whenever a data file, the ZooKeeper version or jute.maxbuffer changes. File changes are
 * detected by ctime, which changes even if a file is copied back with its original modification time.
 */
function computeDataFingerprint({ settings, distribution, plan }: ResolvedConfig): string {
  const { data, log } = listVolume(settings, distribution.version);
  const paths = [data, log].flatMap(({ path, names }) => [path, ...names.map((name) => join(path, name))]);
  const changeTimesMs = paths.map((path) => statSync(path, { throwIfNoEntry: false })?.ctimeMs ?? 0);
  const maxBufferFlags = plan.java.args.filter((flag) => flag.includes('jute.maxbuffer'));
  return [Math.max(...changeTimesMs), formatZooKeeperVersion(distribution.version), ...maxBufferFlags].join(
    ' ',
  );
}
