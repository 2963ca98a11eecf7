import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describeErrno, errorCode } from '../../platform/errors.ts';
import { type OpenFile, openChunkedFile, readChunks } from '../../platform/fs/read.ts';
import type { DataCopy } from '../../storage/data-copy.ts';
import type { DataDirListing, DataFile, VolumeListing } from '../../storage/data-files.ts';
import { findHighestEpoch } from '../../storage/epochs.ts';
import { readEpochs } from '../../storage/io/read-data-files.ts';
import { scanSnapshot } from '../../storage/io/scan-snapshot.ts';
import { describeGap, type LaterSnapshot } from '../../storage/log-gaps.ts';
import { NO_REACH, type Reach, wasNeverNeeded } from '../../storage/reach.ts';
import {
  findConsistentZxid,
  findRecoveryChain,
  mayComeFromLeader,
  type RecoveryChain,
  selectLogsAfterSnapshot,
} from '../../storage/recovery-chain.ts';
import type { Period } from '../../storage/replay-times.ts';
import { FILE_HEADER_BYTES } from '../../storage/snapshot-header.ts';
import type { SnapshotSummary } from '../../storage/snapshot-scanner.ts';
import { parseLog } from '../../storage/txn-log.ts';
import { epochOfZxid, formatZxid, isEpochStart, makeZxid } from '../../zookeeper/zxid.ts';
import type { Manifest } from '../archive.ts';
import { explainReplacedTime, formatPeriods, listRestorablePeriods } from '../periods.ts';
import { findEarliestTime, formatTime } from './verify.ts';

const USE_OTHER_MEMBER = 'take the backup on another member';

/** Thrown when the data on this member's volume cannot be backed up at the moment. */
export class BackupRefusedError extends Error {
  readonly problem: string;

  constructor(problem: string, remedy = USE_OTHER_MEMBER) {
    super(remedy === '' ? problem : `${problem}; ${remedy}`);
    this.problem = problem;
  }
}

export interface BackupSourceOptions {
  listFiles(): VolumeListing;
  /** True if the ensemble has no other member. */
  readonly isSoleMember: boolean;
  /** Returns how far the volume once reached, according to its state file. */
  readReach?(): Reach;
  /** Returns the last zxid that the local server has committed, or undefined if it is not serving. */
  queryCommittedZxid(): Promise<bigint | undefined>;
  /**
   * The time given with `backup --since`. The archive must allow a restore to that time and to any later
   * time.
   */
  readonly sinceMs?: number | undefined;
  /** Ends the archive at this time, or at the first gap in the logs. A later gap then does not matter. */
  readonly until?: number | 'gap' | undefined;
  /** How long to wait for the server to write its committed transactions to the transaction log. */
  readonly logWaitMs?: number;
}

/** The files to put into an archive. They stay open, so they remain readable if they are purged. */
export interface BackupSource {
  readonly contents: Pick<
    Manifest,
    'epoch' | 'epochEnds' | 'first' | 'last' | 'takenAt' | 'isCommitted' | 'isPartial' | 'files'
  >;
  /** The timeline and the mark, if the files are not the member's current data. */
  readonly record?: Pick<DataCopy, 'timeline' | 'mark'>;
  /** Reads one of the files in chunks. Reading a chunk overwrites the buffer of the previous chunk. */
  read(name: string): Iterable<Uint8Array>;
  close(): void;
}

/**
 * How long a backup waits for committed transactions to appear in the transaction log. A follower can apply a
 * committed transaction before it has written it to its own log.
 */
const LOG_WAIT_MS = 10_000;
const LOG_POLL_MS = 100;
const MAX_ATTEMPTS = 4;

/**
 * Selects and opens the files for a backup: a snapshot, and the logs of the committed transactions after it.
 * This works whether or not ZooKeeper is running.
 * @throws BackupRefusedError
 */
export async function openBackupSource(options: BackupSourceOptions): Promise<BackupSource> {
  for (let attempt = 1; ; attempt += 1) {
    const openFiles = new OpenFiles();
    try {
      return await selectBackupFiles(options, openFiles);
    } catch (error) {
      openFiles.closeAll();
      if (errorCode(error) === undefined) throw error;
      // On ENOENT, select the files again: a purge has deleted a file since the directory was listed.
      if (errorCode(error) !== 'ENOENT' || attempt === MAX_ATTEMPTS)
        throw new BackupRefusedError(`the volume cannot be read: ${describeErrno(error)}`);
    }
  }
}

async function selectBackupFiles(options: BackupSourceOptions, openFiles: OpenFiles): Promise<BackupSource> {
  const { sinceMs, until } = options;
  const untilMs = until === 'gap' ? undefined : until;
  const startMs = sinceMs ?? untilMs;
  const { data, log } = options.listFiles();
  const firstTooNewZxid = startMs === undefined ? undefined : findFirstLogAfter(startMs, log);
  const snapshots = listFinishedSnapshots(data);
  // Snapshots that are certainly too new are skipped without being read. The oldest one may have the whole history.
  const candidates = snapshots.filter(
    (file) => firstTooNewZxid === undefined || file.zxid < firstTooNewZxid || file === snapshots.at(-1),
  );
  for (const file of candidates) {
    const base = await openBaseSnapshot(data, file, openFiles);
    if (base === undefined) continue;
    const result = await readChainFromSnapshot(base, options, openFiles);
    const { chain } = result;
    const earliestMs = findEarliestTime(chain, base.summary, base.open.writtenMs);
    // If the snapshot predates the first write to any znode, the backup has the ensemble's whole history. Any
    // --since time is then accepted, because no older data exists.
    const hasWholeHistory = base.summary.znodeZxids.length === 0 && file.zxid <= makeZxid(1, 0);
    if (earliestMs > ((hasWholeHistory ? untilMs : startMs) ?? earliestMs)) continue;
    if (chain.gap === undefined) {
      const replacedTime = untilMs === undefined ? undefined : explainReplacedTime(chain, untilMs);
      if (replacedTime !== undefined) throw new BackupRefusedError(replacedTime, '');
      return createBackupSource(
        base,
        result,
        { earliestMs, endMs: chain.isCutByTime ? untilMs : undefined },
        openFiles,
      );
    }
    const endMs = findEndBeforeGap(chain);
    const coversStart = endMs >= Math.max(earliestMs, startMs ?? 0);
    // A SNAP sync does not truncate the logs, so they can end with proposals that were never committed.
    if (until === 'gap' && coversStart)
      return createBackupSource(base, { ...result, isCommitted: false }, { earliestMs, endMs }, openFiles);
    if (startMs === undefined) throw new BackupRefusedError(describeGap(chain.gap));
    throw new BackupRefusedError(
      `${describeGap(chain.gap)}; the data covers ${formatPeriods(await listPeriods(options, openFiles)) || 'no time'}`,
      `${USE_OTHER_MEMBER}, or use --since and --until within ${coversStart ? `one period, such as --until ${formatTime(endMs)}` : 'one period'}`,
    );
  }
  const periods = startMs === undefined ? [] : await listPeriods(options, openFiles);
  if (periods.length === 0)
    throw new BackupRefusedError(
      'the volume has no complete snapshot on which to base the backup',
      `${USE_OTHER_MEMBER}, or try again later`,
    );
  throw new BackupRefusedError(
    `the oldest snapshot cannot reach back to that time; the data covers ${formatPeriods(periods)}`,
    `${USE_OTHER_MEMBER}, or use a later time (raise ZK_SNAP_RETAIN_COUNT to keep more snapshots)`,
  );
}

const listFinishedSnapshots = ({ snapshots }: DataDirListing) =>
  snapshots.filter(({ name }) => !name.endsWith('.tmp'));

/** Returns the last time whose state a chain with a gap has. The first missing transaction may share the last millisecond. */
function findEndBeforeGap({ lastZxid, firstZxid, latestTimeMs }: RecoveryChain): number {
  return lastZxid >= firstZxid ? latestTimeMs - 1 : -1;
}

/** Returns undefined if the snapshot is incomplete or corrupt. */
async function openBaseSnapshot(
  directory: DataDirListing,
  file: DataFile,
  openFiles: OpenFiles,
): Promise<BaseSnapshot | undefined> {
  const open = openFiles.open(directory, file);
  const summary = await scanSnapshot(file, open.chunks(0, open.bytes));
  return summary && { file, open, summary };
}

/** Lists the periods that the volume can restore, oldest first. */
async function listPeriods(options: BackupSourceOptions, openFiles: OpenFiles): Promise<Period[]> {
  const { data } = options.listFiles();
  const periods: Period[] = [];
  let reachedZxid = -1n;
  for (const file of listFinishedSnapshots(data).toReversed()) {
    const base = file.zxid > reachedZxid ? await openBaseSnapshot(data, file, openFiles) : undefined;
    if (base === undefined) continue;
    const wholeChain = { ...options, until: undefined, logWaitMs: 0 };
    const { chain, isCommitted, takenAtMs } = await readChainFromSnapshot(base, wholeChain, openFiles);
    const fromMs = findEarliestTime(chain, base.summary, base.open.writtenMs);
    const endMs = Math.max(fromMs, chain.latestTimeMs, isCommitted ? takenAtMs : 0);
    const toMs = chain.gap === undefined ? endMs : findEndBeforeGap(chain);
    periods.push(...listRestorablePeriods({ fromMs, toMs }, chain));
    if (chain.gap === undefined) break;
    reachedZxid = chain.lastZxid;
  }
  return periods;
}

/** Returns the first zxid of the oldest transaction log that starts after the given time. */
function findFirstLogAfter(timeMs: number, directory: DataDirListing): bigint | undefined {
  return directory.logs.findLast((file) => {
    let startsLater = false;
    parseLog(readChunks(join(directory.path, file.name)), (record) => {
      startsLater = record.timeMs > timeMs;
      return false;
    });
    return startsLater;
  })?.zxid;
}

/**
 * Returns the zxid that the data on the volume had reached at a time, by replaying the logs from the newest snapshot
 * before `beforeZxid`. Returns undefined if that snapshot is purged, or if the logs have a gap.
 */
export async function findZxidAt(
  { listFiles, isSoleMember, readReach }: BackupSourceOptions,
  timeMs: number,
  beforeZxid: bigint,
): Promise<bigint | undefined> {
  const reach = readReach?.();
  const { data, log } = listFiles();
  const base = data.snapshots.find(({ zxid }) => zxid < beforeZxid);
  if (base === undefined) return undefined;
  const logs = log.logs.map((file) => ({ file, chunks: () => readChunks(join(log.path, file.name)) }));
  const laterSnapshots = await readLaterSnapshots(base, data, isSoleMember, reach);
  const chain = findRecoveryChain(logs, { base: base.zxid, laterSnapshots, reach, endTimeMs: timeMs });
  return chain.gap === undefined ? chain.lastZxid : undefined;
}

/** The snapshot from which a backup starts. */
interface BaseSnapshot {
  readonly file: DataFile;
  readonly open: OpenFile;
  readonly summary: SnapshotSummary;
}

/**
 * The transactions that follow the base snapshot (`chain`), and the state of the volume when they were read.
 */
interface ChainOnVolume {
  readonly reach: Reach | undefined;
  readonly chain: RecoveryChain;
  readonly listing: VolumeListing;
  readonly epoch: number;
  readonly isCommitted: boolean;
  readonly takenAtMs: number;
}

async function readChainFromSnapshot(
  base: BaseSnapshot,
  options: BackupSourceOptions,
  openFiles: OpenFiles,
): Promise<ChainOnVolume> {
  const takenAtMs = Date.now();
  // Read the reach first, because a running server extends it.
  const reach = options.readReach?.();
  // Ask the server for its last committed zxid. The backup must end there, because a transaction log also
  // holds proposals that may never be committed. Asking only after the snapshot has been read ensures that
  // the backup covers all writes that happened while ZooKeeper wrote the snapshot.
  const committedZxid = await options.queryCommittedZxid();
  if (committedZxid !== undefined && committedZxid < base.file.zxid)
    throw new BackupRefusedError(
      `${base.file.name} is newer than the running server's last committed zxid ${formatZxid(committedZxid)}`,
    );
  const deadlineMs = takenAtMs + (options.logWaitMs ?? LOG_WAIT_MS);
  for (;;) {
    // List the files again, because the last committed transaction may be in a log that did not exist at the
    // first listing. ZooKeeper starts a new log with each snapshot (SyncRequestProcessor).
    const listing = options.listFiles();
    const epoch = findHighestEpoch(readEpochs(listing.data.path), listing);
    const logs = selectLogsAfterSnapshot(listing.log.logs, base.file.zxid).map((file) => ({
      file,
      chunks: openFiles.open(listing.log, file).chunks,
    }));
    const chain = findRecoveryChain(logs, {
      base: base.file.zxid,
      consistentFrom: findConsistentZxid(
        base.file.zxid,
        base.summary,
        committedZxid ?? makeZxid(epoch + 1, 0),
      ),
      laterSnapshots: await readLaterSnapshots(base.file, listing.data, options.isSoleMember, reach),
      reach,
      endZxid: committedZxid,
      endTimeMs: options.until === 'gap' ? undefined : options.until,
      checkContents: true,
    });
    const { gap } = chain;
    const areLogsBehindServer =
      gap?.kind === 'ends-early' || (gap !== undefined && 'isAtEnd' in gap && gap.isAtEnd);
    if (!areLogsBehindServer || committedZxid === undefined || Date.now() >= deadlineMs)
      return { chain, listing, epoch, reach, isCommitted: committedZxid !== undefined, takenAtMs };
    await sleep(LOG_POLL_MS);
  }
}

async function readLaterSnapshots(
  baseSnapshot: DataFile,
  directory: DataDirListing,
  isSoleMember: boolean,
  reach = NO_REACH,
): Promise<LaterSnapshot[]> {
  const laterSnapshots: LaterSnapshot[] = [];
  for (const file of directory.snapshots) {
    if (file.zxid <= baseSnapshot.zxid || !mayComeFromLeader(file, isSoleMember)) continue;
    const mayBeLeftOver = wasNeverNeeded(file.zxid, reach);
    const summary =
      isEpochStart(file.zxid) || mayBeLeftOver
        ? await scanSnapshot(file, readChunks(join(directory.path, file.name)))
        : undefined;
    if (summary !== undefined || !mayBeLeftOver)
      laterSnapshots.push({ file, lastApplied: summary?.lastApplied });
  }
  return laterSnapshots;
}

function createBackupSource(
  base: BaseSnapshot,
  { chain, listing, epoch, reach, isCommitted, takenAtMs }: ChainOnVolume,
  { earliestMs, endMs }: { readonly earliestMs: number; readonly endMs: number | undefined },
  openFiles: OpenFiles,
): BackupSource {
  const snapshot = {
    name: base.file.name,
    bytes: base.open.bytes,
    read: () => base.open.chunks(0, base.open.bytes),
  };
  // Archive only the part of each log that is newer than the snapshot. Rename the log after the first
  // transaction of that part, because ZooKeeper expects a log's name to hold its first zxid.
  const logs = chain.segments.map(({ file, firstZxid, start, end }) => ({
    name: `log.${firstZxid.toString(16)}`,
    bytes: FILE_HEADER_BYTES + end - start,
    *read() {
      const openedLog = openFiles.open(listing.log, file);
      yield* openedLog.chunks(0, FILE_HEADER_BYTES);
      yield* openedLog.chunks(start, end);
    },
  }));
  const archiveEntries = [snapshot, ...logs];
  const epochEnds = (reach?.zxids ?? []).filter(
    (zxid) =>
      zxid >= base.file.zxid &&
      zxid < chain.lastZxid &&
      !isEpochStart(zxid) &&
      epochOfZxid(zxid) < epochOfZxid(chain.lastZxid),
  );
  return {
    contents: {
      epoch: Math.max(epoch, Number(epochOfZxid(chain.lastZxid))),
      first: { zxid: chain.firstZxid.toString(16), time: formatTime(earliestMs) },
      last: { zxid: chain.lastZxid.toString(16), time: formatTime(chain.lastTimeMs ?? earliestMs) },
      takenAt: formatTime(endMs ?? takenAtMs),
      isCommitted,
      ...(epochEnds.length > 0 && { epochEnds: epochEnds.map((zxid) => zxid.toString(16)) }),
      ...(endMs !== undefined && { isPartial: true }),
      files: archiveEntries.map(({ name, bytes }) => ({ name, bytes })),
    },
    read: (name) => archiveEntries.find((entry) => entry.name === name)?.read() ?? [],
    close: () => openFiles.closeAll(),
  };
}

class OpenFiles {
  readonly #files = new Map<string, OpenFile>();

  /** Opens a file, and keeps it open until `closeAll`. */
  open({ path: directory }: DataDirListing, { name }: DataFile): OpenFile {
    const path = join(directory, name);
    const file = this.#files.get(path) ?? openChunkedFile(path);
    this.#files.set(path, file);
    return file;
  }

  closeAll(): void {
    for (const file of this.#files.values()) file.close();
    this.#files.clear();
  }
}
