/** Reads the contents and the history of the data for the `inspect` command. It changes nothing, and takes no lock. */
import { join } from 'node:path';
import { describeErrno, isNotFoundError } from '../../platform/errors.ts';
import { type OpenFile, openChunkedFile } from '../../platform/fs/read.ts';
import { CommitLogMeter } from '../../zookeeper/commit-log.ts';
import { epochOfZxid, formatZxid, isEpochStart, makeZxid, maxZxid } from '../../zookeeper/zxid.ts';
import { ChangeHistory, EphemeralOwners, type HistoryOptions } from '../contents/change-history.ts';
import { ChangedZnodes } from '../contents/changed-znodes.ts';
import type { HistoryReport } from '../contents/history-text.ts';
import type { ContentsReport, Coverage } from '../contents/summary-text.ts';
import { type SummaryOptions, TreeSummarizer } from '../contents/tree-summary.ts';
import { TreeWalker } from '../contents/tree-walker.ts';
import type { DataDirListing, DataFile, VolumeListing } from '../data-files.ts';
import { type ChainGap, describeGap } from '../log-gaps.ts';
import type { Reach } from '../reach.ts';
import { findConsistentZxid, findRecoveryChain, type RecoveryChainOptions } from '../recovery-chain.ts';
import { FILE_HEADER_BYTES, isSkippedByZooKeeper, SNAPSHOT_END_MARKER_BYTES } from '../snapshot-header.ts';
import type { LogRecord } from '../txn-log.ts';
import { scanSnapshot } from './scan-snapshot.ts';

export interface DataSource {
  readonly listing: VolumeListing;
  readonly reach: Reach;
  /** What is already known to be wrong with the files. */
  readonly problems: readonly string[];
  /** Called before each chunk of a file. It can throw to stop reading. */
  onChunk(): void;
}

interface OpenDataFile extends OpenFile {
  readonly file: DataFile;
}

/** A compressed snapshot that cannot be read counts as unfinished, not as corrupt, for this long after its last write. */
const RECENT_WRITE_MS = 60_000;

/** Summarizes the newest readable snapshot together with its logs. `report` is undefined if the path does not exist. */
export function readContents(
  source: DataSource,
  options: SummaryOptions,
): Promise<Coverage & { readonly report: ContentsReport | undefined }> {
  return withOpenFiles(source, async (files) => {
    // A crash leaves an unfinished snapshot, which is no damage if an older one exists.
    const finished = files.snapshots.filter(isFinished);
    const candidates = finished.length > 0 ? finished : [files.snapshots[0]];
    for (const [index, snapshot] of candidates.entries()) {
      const { isReadable, problems, report } = await replay(files, snapshot, source.reach, options);
      const isLast = index === candidates.length - 1;
      if (!isReadable && snapshot !== undefined) {
        const isBeingWritten =
          snapshot.file.compression !== 'plain' && Date.now() - snapshot.writtenMs < RECENT_WRITE_MS;
        const consequence = isLast ? 'znodes are missing' : 'an older snapshot was read';
        if (isLast || !isBeingWritten)
          files.problems.push(`${snapshot.file.name} is incomplete or corrupt, so ${consequence}`);
      }
      if (!isReadable && !isLast) continue;
      const coverage = toCoverage([...files.problems, ...problems]);
      return { ...coverage, report: report && { ...coverage, ...report } };
    }
    throw new Error('no snapshot was tried');
  });
}

async function replay(
  files: OpenDataFiles,
  snapshot: OpenDataFile | undefined,
  reach: Reach,
  options: SummaryOptions,
) {
  const base = snapshot?.file.zxid ?? 0n;
  const changes = new ChangedZnodes();
  try {
    const problems: string[] = [];
    let transactions = 0;
    const commitLog = new CommitLogMeter();
    const { gap, lastZxid, lastTimeMs } = readChain(files, base, reach, (record) => {
      transactions += 1;
      commitLog.add(record.bytes.length);
      if (!changes.apply(record.bytes)) problems[0] ??= describeUnknownFormat(record);
    });
    if (gap !== undefined) problems.push(describeGap(gap));
    const summarizer = new TreeSummarizer(options);
    const walker = new TreeWalker(changes, summarizer);
    const summary = snapshot && (await scanSnapshot(snapshot.file, snapshot.chunks(), walker));
    // ZooKeeper 3.4 writes no snapshot of the znodes that it starts with.
    if (snapshot === undefined)
      for (const path of ['', '/zookeeper', '/zookeeper/quota']) {
        walker.visitPath(Buffer.from(path), 0, path.length, 0);
        walker.visitOwner(undefined, 0);
      }
    walker.finish();
    const needed = summary === undefined ? base : findConsistentZxid(base, summary, lastZxid);
    if (gap === undefined && files.logs.length > 0 && needed > lastZxid)
      problems.push(describeGap({ kind: 'ends-early', after: lastZxid, needed }));
    const tree = summarizer.summarize();
    const report = tree && {
      snapshot: snapshot?.file.name ?? null,
      transactions,
      commitLog: { bytes: commitLog.bytes, projectedBytes: Math.round(commitLog.projectedBytes) },
      zxid: formatZxid(lastZxid),
      time: formatTime(lastTimeMs),
      maxBufferBytes: options.maxBufferBytes,
      maxRecordBytes: options.maxRecordBytes ?? null,
      ...tree,
    };
    return { isReadable: snapshot === undefined || summary !== undefined, problems, report };
  } finally {
    changes.release();
  }
}

/** Lists the changes of a subtree in all retained logs. It continues after each gap. */
export function readHistory(source: DataSource, options: HistoryOptions): Promise<HistoryReport> {
  return withOpenFiles(source, async (files) => {
    const history = new ChangeHistory(options);
    let report = collectHistory(files, source.reach, history, options.path);
    if (history.needsOwners) {
      const owners = await readEphemeralOwners(files.snapshots.findLast(isFinished), history);
      report = collectHistory(files, source.reach, new ChangeHistory(options, owners), options.path);
    }
    const change = report.largestDeletions[0] ?? report.series.at(-1)?.first[0];
    const restorePoint = change && {
      restoreAt: change.restoreAt,
      isCovered: leadsTo(files, source.reach, BigInt(change.zxid)),
    };
    return { ...report, restorePoint: restorePoint ?? null };
  });
}

/** Checks whether the logs lead from a snapshot to a transaction. */
function leadsTo(files: OpenDataFiles, reach: Reach, zxid: bigint): boolean {
  const snapshot = files.snapshots.find((candidate) => candidate.file.zxid < zxid && isFinished(candidate));
  return (
    snapshot !== undefined && readChain(files, snapshot.file.zxid, reach, () => {}, zxid).lastZxid >= zxid
  );
}

/** Returns the first zxid after a gap, unless the log is damaged. A running server keeps writing to the same file. */
function findGapEnd(gap: ChainGap): bigint | undefined {
  if (gap.kind === 'missing-transactions') return gap.next;
  if (gap.kind === 'unreached-snapshot') return gap.file.zxid + 1n;
  if (gap.kind === 'lost-transactions') return gap.needed + 1n;
  return gap.kind === 'digest-mismatch' ? makeZxid(Number(epochOfZxid(gap.after)) + 1, 1) : undefined;
}

function collectHistory(
  files: OpenDataFiles,
  reach: Reach,
  history: ChangeHistory,
  path: string,
): Omit<HistoryReport, 'restorePoint'> {
  const problems = [...files.problems];
  const logStarts = files.logs.map(({ file }) => file.zxid);
  let [firstTimeMs, lastTimeMs]: (number | undefined)[] = [];
  let unknownFormat: string | undefined;
  for (let start = logStarts.at(-1); start !== undefined;) {
    const { gap } = readChain(files, start - 1n, reach, (record) => {
      firstTimeMs ??= record.timeMs;
      lastTimeMs = record.timeMs;
      if (!history.add(record)) unknownFormat ??= describeUnknownFormat(record);
    });
    if (gap === undefined) break;
    problems.push(describeGap(gap));
    const readUpTo = maxZxid(gap.after, start);
    const nextLog = logStarts.findLast((zxid) => zxid > readUpTo);
    const gapEnd = findGapEnd(gap) ?? 0n;
    start = gapEnd > readUpTo && gapEnd < (nextLog ?? gapEnd + 1n) ? gapEnd : nextLog;
  }
  const { total, entries, series, deletions } = history;
  return {
    ...toCoverage([...problems, ...(unknownFormat === undefined ? [] : [unknownFormat])]),
    path,
    from: formatTime(firstTimeMs),
    to: formatTime(lastTimeMs),
    total,
    changes: entries,
    lastDeletion: deletions.last ?? null,
    largestDeletions: deletions.largest,
    series,
  };
}

async function readEphemeralOwners(
  snapshot: OpenDataFile | undefined,
  history: ChangeHistory,
): Promise<EphemeralOwners> {
  const owners = new EphemeralOwners();
  const decoder = new TextDecoder();
  let path: string | undefined;
  if (snapshot !== undefined)
    await scanSnapshot(snapshot.file, snapshot.chunks(), {
      visitPath(bytes, start, end) {
        path = history.includes(bytes, start, end) ? decoder.decode(bytes.subarray(start, end)) : undefined;
      },
      visitOwner(owner) {
        if (path !== undefined && owner !== undefined) owners.add(path, owner);
      },
    });
  return owners;
}

/** Passes each transaction after `base` to `onTransaction` once, up to the first gap. */
function readChain(
  { snapshots, logs }: OpenDataFiles,
  base: bigint,
  reach: Reach,
  onTransaction: (record: LogRecord) => void,
  endZxid?: bigint,
) {
  let lastZxid = base;
  const options: RecoveryChainOptions = {
    base,
    endZxid,
    reach,
    laterSnapshots: snapshots.filter((snapshot) => !isEpochStart(snapshot.file.zxid) && isFinished(snapshot)),
    checkContents: true,
    onTransaction(record) {
      if (record.zxid <= lastZxid) return;
      lastZxid = record.zxid;
      onTransaction(record);
    },
  };
  return findRecoveryChain(logs, options);
}

interface OpenDataFiles {
  readonly snapshots: readonly OpenDataFile[];
  readonly logs: readonly OpenDataFile[];
  readonly problems: string[];
}

/** Opens all files first, so that a purge cannot delete one that is still needed. */
async function withOpenFiles<T>(source: DataSource, use: (files: OpenDataFiles) => Promise<T>): Promise<T> {
  const problems = [...source.problems];
  const open = ({ path }: DataDirListing, file: DataFile): OpenDataFile[] => {
    try {
      const opened = openChunkedFile(join(path, file.name));
      function* chunks(start?: number, end?: number): Generator<Uint8Array> {
        try {
          for (const chunk of opened.chunks(start, end)) {
            source.onChunk();
            yield chunk;
          }
        } catch (error) {
          if (!(error instanceof Error && 'syscall' in error)) throw error;
          problems.push(`${file.name} ${describeErrno(error)}`);
        }
      }
      return [{ ...opened, file, chunks }];
    } catch (error) {
      if (!isNotFoundError(error)) problems.push(`${file.name} ${describeErrno(error)}`);
      return [];
    }
  };
  const { data, log } = source.listing;
  const snapshots = data.snapshots.flatMap((file) => open(data, file));
  const logs = log.logs.flatMap((file) => open(log, file));
  try {
    return await use({ snapshots, logs, problems });
  } finally {
    for (const { close } of [...snapshots, ...logs]) close();
  }
}

function isFinished({ file, bytes, chunks }: OpenDataFile): boolean {
  const [head = new Uint8Array()] = chunks(0, FILE_HEADER_BYTES);
  const [tail = new Uint8Array()] = chunks(Math.max(0, bytes - SNAPSHOT_END_MARKER_BYTES), bytes);
  return !isSkippedByZooKeeper({ file, bytes, head, tail });
}

function toCoverage(problems: readonly string[]): Coverage {
  return { isPartial: problems.length > 0, problems: [...new Set(problems)] };
}

function describeUnknownFormat({ zxid }: LogRecord): string {
  return `transactions of an unknown format were skipped, starting at zxid ${formatZxid(zxid)}`;
}

function formatTime(timeMs: number | undefined): string | null {
  return timeMs === undefined ? null : new Date(timeMs).toISOString();
}
