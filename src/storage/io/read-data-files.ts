import { rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { tryOrUndefined } from '../../platform/errors.ts';
import {
  type OpenFile,
  readChunks,
  readHeadAndTail,
  tryReadText,
  withChunkedFile,
} from '../../platform/fs/read.ts';
import { readHeadAndTailAsync } from '../../platform/fs/read-async.ts';
import { epochOfZxid } from '../../zookeeper/zxid.ts';
import type { DataDirListing, DataFile, VolumeListing } from '../data-files.ts';
import {
  type EpochFiles,
  findInterruptedSyncSnapshots,
  findUnrecordedEpoch,
  parseCurrentEpoch,
  type SyncEvidence,
} from '../epochs.ts';
import {
  type DataFileHeadAndTail,
  FILE_HEADER_BYTES,
  isSkippedByZooKeeper,
  SNAPSHOT_END_MARKER_BYTES,
} from '../snapshot-header.ts';
import { SnapshotScanner, showsEndOfTree, TREE_END_BYTES } from '../snapshot-scanner.ts';
import { hasValidChecksum, isAllZeros, type LogRecord, parseLog } from '../txn-log.ts';
import type { LockedVolume } from './volume-lock.ts';

/**
 * Reads the first and last bytes of a snapshot. Returns undefined if the file cannot be read, because a
 * separate startup check reports that problem.
 */
function readSnapshotHeadAndTail(directory: string, file: DataFile): DataFileHeadAndTail | undefined {
  const path = join(directory, file.name);
  return tryOrUndefined(() => ({
    file,
    path,
    ...readHeadAndTail(path, { head: FILE_HEADER_BYTES, tail: SNAPSHOT_END_MARKER_BYTES }),
  }));
}

/** Checks whether ZooKeeper would try to load a snapshot, without blocking the supervisor. */
export async function looksCompleteAsync(directory: string, file: DataFile): Promise<boolean> {
  return (await classifySnapshot(directory, file)) === 'complete';
}

/** Like `looksCompleteAsync`, but tells a read error from a file that was not written to its end. */
export async function classifySnapshot(
  directory: string,
  file: DataFile,
): Promise<'complete' | 'unfinished' | 'unreadable'> {
  const headAndTail = await readHeadAndTailAsync(join(directory, file.name), {
    head: FILE_HEADER_BYTES,
    tail: SNAPSHOT_END_MARKER_BYTES,
  });
  if (headAndTail === undefined) return 'unreadable';
  return isSkippedByZooKeeper({ file, ...headAndTail }) ? 'unfinished' : 'complete';
}

/** Checks whether a snapshot is sealed although its tree ends early. It is read only if its last bytes suggest that. */
function endsEarly({ file, path }: DataFileHeadAndTail): boolean {
  if (
    file.compression !== 'plain' ||
    showsEndOfTree(readHeadAndTail(path, { head: 0, tail: TREE_END_BYTES }).tail)
  )
    return false;
  const scanner = new SnapshotScanner(0);
  for (const chunk of readChunks(path)) scanner.write(chunk);
  return scanner.endsEarly();
}

/** Finds the newest snapshot that ZooKeeper would try to load (FileSnap.findNValidSnapshots), unless it must fail. */
export function findNewestCompleteSnapshot({
  path,
  snapshots,
}: DataDirListing): DataFileHeadAndTail | undefined {
  for (const file of snapshots) {
    const headAndTail = readSnapshotHeadAndTail(path, file);
    if (headAndTail === undefined || isSkippedByZooKeeper(headAndTail)) continue;
    if (!tryOrUndefined(() => endsEarly(headAndTail))) return headAndTail;
  }
  return undefined;
}

/**
 * Checks whether the member's last sync with the leader was interrupted. Returns the values that the epoch
 * files will have after startup has repaired them. `unfinished` lists the snapshots that the interrupted sync
 * left behind.
 */
export function inspectLastSync({ data, log }: VolumeListing) {
  const readModifiedMs = ({ path }: DataDirListing, name: string) =>
    statSync(join(path, name), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const readEpochModifiedMs = () => readModifiedMs(data, 'currentEpoch');
  const [newestLog] = log.logs;
  const evidence: SyncEvidence = {
    isNewerThanEpochFile: (file) =>
      file === newestLog
        ? readModifiedMs(log, file.name) > readEpochModifiedMs()
        : readModifiedMs(data, file.name) >= readEpochModifiedMs(),
    readLastLoggedEpoch: () => {
      if (newestLog === undefined) return -1n;
      let lastZxid = -1n;
      let areRecordsIntact = true;
      const logEnding = readTxnLog(join(log.path, newestLog.name), (record) => {
        lastZxid = record.zxid;
        areRecordsIntact &&= hasValidChecksum(record);
      });
      // An empty newest log proves nothing if the epoch in its file name is above currentEpoch. The previous
      // log, which is not read here, may then have transactions of that later epoch.
      const isLastEpochKnown =
        lastZxid >= 0n || epochOfZxid(newestLog.zxid) <= parseCurrentEpoch(storedEpochs);
      return logEnding !== undefined && logEnding !== 'bad-header' && areRecordsIntact && isLastEpochKnown
        ? epochOfZxid(lastZxid)
        : undefined;
    },
  };
  const storedEpochs = readEpochs(data.path);
  const unrecordedEpoch = findUnrecordedEpoch(newestLog, storedEpochs, evidence);
  const epochs = { ...storedEpochs, currentEpoch: unrecordedEpoch ?? storedEpochs.currentEpoch };
  return {
    epochs,
    unrecordedEpoch,
    unfinished: findInterruptedSyncSnapshots(data.snapshots, epochs, evidence),
  };
}

/**
 * Parses a whole transaction log. Returns undefined if the file cannot be read, because a separate startup
 * check reports that problem.
 */
export function readTxnLog(path: string, onRecord: (record: LogRecord) => void) {
  return tryOrUndefined(() => parseLog(readChunks(path), onRecord));
}

export function readEpochs(directory: string): EpochFiles {
  return {
    acceptedEpoch: readFirstLine(join(directory, 'acceptedEpoch')),
    currentEpoch: readFirstLine(join(directory, 'currentEpoch')),
    currentEpochTmp: readFirstLine(join(directory, 'currentEpoch.tmp')),
  };
}

/**
 * Deletes epoch files that contain -1, the value that a non-voting server writes. With these files and no
 * data, ZooKeeper would refuse to start (QuorumPeer.loadDataBase: "the current epoch is older than the last
 * zxid"). Files with any other value are kept, because they record which leader's epoch this member has
 * accepted.
 */
export function deletePlaceholderEpochs({ dataDir }: LockedVolume): void {
  for (const name of ['currentEpoch', 'acceptedEpoch']) {
    const path = join(dataDir, 'version-2', name);
    if (readFirstLine(path)?.trim() === '-1') rmSync(path);
  }
}

/**
 * Deletes the newest transaction log if it has no header, and returns its path. Such a log contains no
 * transactions. It results from a power failure, which can leave a new log too short or filled only with
 * zeros.
 */
export function deleteHeaderlessLog(
  { dataLogDir }: LockedVolume,
  { logs: [newestLog] }: DataDirListing,
): string | undefined {
  if (newestLog === undefined) return undefined;
  const path = join(dataLogDir, 'version-2', newestLog.name);
  const lacksHeader = tryOrUndefined(() =>
    withChunkedFile(path, (openedLog) => openedLog.bytes < FILE_HEADER_BYTES || containsOnlyZeros(openedLog)),
  );
  if (lacksHeader !== true) return undefined;
  rmSync(path);
  return path;
}

function containsOnlyZeros({ chunks }: OpenFile): boolean {
  for (const chunk of chunks()) if (!isAllZeros(chunk)) return false;
  return true;
}

function readFirstLine(path: string): string | undefined {
  const text = tryReadText(path, 'latin1');
  return text?.split(/\r\n|\n|\r/, 1)[0];
}
