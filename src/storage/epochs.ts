import { epochOfZxid } from '../zookeeper/zxid.ts';
import type { DataFile, VolumeListing } from './data-files.ts';

/** The first line of each epoch file, or undefined if the file does not exist. */
export interface EpochFiles {
  readonly acceptedEpoch: string | undefined;
  readonly currentEpoch: string | undefined;
  /**
   * The first line of `currentEpoch.tmp`. ZooKeeper 3.5 and later write this file while they update the
   * epoch, and use it at startup to recover from an interrupted update.
   */
  readonly currentEpochTmp: string | undefined;
}

/**
 * Parses the content of an epoch file as ZooKeeper does, which passes its first line to Long.parseLong
 * (QuorumPeer.readLongFromFile). The value can be -1, which a server without data writes.
 */
export function parseEpoch(text: string | undefined): bigint | undefined {
  const [firstLine = ''] = text?.split(/[\r\n]/, 1) ?? [];
  if (!/^[-+]?\d{1,40}$/.test(firstLine)) return undefined;
  const epoch = BigInt(firstLine.replace('+', ''));
  return BigInt.asIntN(64, epoch) === epoch ? epoch : undefined;
}

/**
 * Returns the number in the currentEpoch file. Returns 0 if the file is invalid, or missing as it is before
 * the first quorum.
 */
export function parseCurrentEpoch({ currentEpoch }: Pick<EpochFiles, 'currentEpoch'>): number {
  const epoch = Number(parseEpoch(currentEpoch) ?? 0n);
  // Clamp the epoch, because it is saved in the state file, which accepts only safe JavaScript integers.
  return Math.max(-1, Math.min(epoch, Number.MAX_SAFE_INTEGER));
}

/**
 * Returns the highest epoch on a volume, judging by the epoch files and the names of the data files. Only the
 * lower of acceptedEpoch and currentEpoch counts, so that one corrupt file with a huge number cannot inflate
 * the result. On an intact volume, the lower one is currentEpoch.
 */
export function findHighestEpoch(files: EpochFiles, { data, log }: VolumeListing): number {
  const epochs = [files.currentEpoch, files.acceptedEpoch].flatMap((text) => parseEpoch(text) ?? []);
  const [epochFromEpochFiles = 0n] = epochs.toSorted((a, b) => Number(a - b));
  const epochsInFileNames = [...data.snapshots, ...log.logs].map(({ zxid }) => epochOfZxid(zxid));
  const [highestEpoch] = [epochFromEpochFiles, ...epochsInFileNames].sort((a, b) => Number(b - a));
  return Math.min(Number(highestEpoch), Number.MAX_SAFE_INTEGER);
}

/** Checks whether the epoch files show that no leader has ever accepted this server. An invalid file shows nothing. */
export function hasNoEpoch({ acceptedEpoch, currentEpoch, currentEpochTmp }: EpochFiles): boolean {
  return [acceptedEpoch, currentEpoch, currentEpochTmp].every(
    (text) => text === undefined || (parseEpoch(text) ?? 1n) <= 0n,
  );
}

/**
 * Callbacks that help to detect an interrupted sync with the leader. They read files, so they are called only
 * when needed.
 */
export interface SyncEvidence {
  /** Returns the epoch of the last logged transaction, or undefined if the logs do not show it reliably. */
  readLastLoggedEpoch(): bigint | undefined;
  /** Checks whether a snapshot or transaction log was modified later than the currentEpoch file. */
  isNewerThanEpochFile(file: DataFile): boolean;
}

/**
 * Detects an outdated currentEpoch file, and returns the value that the file should have. A follower logs the
 * transactions of a new epoch before it updates that file (Learner.syncWithLeader). If it is killed in
 * between, ZooKeeper refuses to start. Correcting the file is safe, because a log that has a transaction of
 * an epoch also has all earlier transactions.
 */
export function findUnrecordedEpoch(
  newestLog: DataFile | undefined,
  epochs: EpochFiles,
  evidence: SyncEvidence,
) {
  const [currentEpoch, acceptedEpoch = -1n] = [
    parseEpoch(epochs.currentEpoch),
    parseEpoch(epochs.acceptedEpoch),
  ];
  if (
    currentEpoch === undefined ||
    acceptedEpoch <= currentEpoch ||
    !newestLog ||
    !evidence.isNewerThanEpochFile(newestLog)
  )
    return undefined;
  const loggedEpoch = evidence.readLastLoggedEpoch() ?? currentEpoch;
  return currentEpoch < loggedEpoch && loggedEpoch <= acceptedEpoch ? String(loggedEpoch) : undefined;
}

/**
 * Returns the snapshots that were left by an interrupted SNAP sync (a full copy of the leader's data).
 *
 * During a SNAP sync, a member writes acceptedEpoch, the snapshot and currentEpoch in that order, and only
 * then acknowledges the sync (Learner.syncWithLeader). If the member is killed in between, its snapshot or
 * the snapshot's `.tmp` file (AtomicFileOutputStream) has a later epoch than currentEpoch. ZooKeeper then
 * exits with code 1 (QuorumPeer.loadDataBase). Without that snapshot, the member is back in its previous
 * state and syncs again.
 *
 * The sync does not count as interrupted if a transaction of the new epoch was logged. The same applies if
 * currentEpoch was modified after the snapshot, for example by hand.
 */
export function findInterruptedSyncSnapshots(
  snapshots: readonly DataFile[],
  { currentEpoch, acceptedEpoch, currentEpochTmp }: EpochFiles,
  { readLastLoggedEpoch, isNewerThanEpochFile }: SyncEvidence,
): readonly DataFile[] {
  const [parsedCurrentEpoch, parsedAcceptedEpoch] = [parseEpoch(currentEpoch), parseEpoch(acceptedEpoch)];
  // If currentEpoch.tmp exists and is not empty, ZooKeeper recovers the epoch from that file, so no repair is
  // needed.
  if (parsedCurrentEpoch === undefined || parsedAcceptedEpoch === undefined || currentEpochTmp) return [];
  const laterEpochSnapshots = snapshots.filter(({ zxid }) => epochOfZxid(zxid) > parsedCurrentEpoch);
  const areAllFromSnapSync = laterEpochSnapshots.every(
    (file) => epochOfZxid(file.zxid) <= parsedAcceptedEpoch && isNewerThanEpochFile(file),
  );
  return laterEpochSnapshots.length > 0 &&
    areAllFromSnapSync &&
    (readLastLoggedEpoch() ?? parsedAcceptedEpoch) <= parsedCurrentEpoch
    ? laterEpochSnapshots
    : [];
}
