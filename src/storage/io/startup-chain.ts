import { statSync } from 'node:fs';
import { join } from 'node:path';
import { tryOrUndefined } from '../../platform/errors.ts';
import { readChunks } from '../../platform/fs/read.ts';
import { epochOfZxid, maxZxid } from '../../zookeeper/zxid.ts';
import type { DataDirListing, DataFile, VolumeListing } from '../data-files.ts';
import { parseCurrentEpoch } from '../epochs.ts';
import { findIgnoredTransactions, type IgnoredTransactions } from '../ignored-transactions.ts';
import type { ChainGap } from '../log-gaps.ts';
import { inspectLogsOnly, type LogsOnly } from '../logs-only.ts';
import { NO_REACH, type Reach, wasNeverNeeded } from '../reach.ts';
import {
  FIRST_EPOCH_ZXID,
  findRecoveryChain,
  mayComeFromLeader,
  type ReadableTxnLog,
  selectLogsAfterSnapshot,
} from '../recovery-chain.ts';
import { readEpochs } from './read-data-files.ts';

/**
 * Finds transactions that are missing from the logs, which ZooKeeper would not notice when it replays them.
 * The replay starts from `baseSnapshot`, or from the oldest log if there is no snapshot. The newest log is
 * read only as far as `reach`; the rest is left to `scanNewestLog`. Unreadable files are left to other startup
 * checks.
 */
export function findStartupGap(
  listing: VolumeListing,
  baseSnapshot: Pick<DataFile, 'zxid'> | undefined,
  isSoleMember: boolean,
  reach = NO_REACH,
): ChainGap | undefined {
  // ZooKeeper could not load these snapshots.
  const newerSnapshots = listing.data.snapshots.filter(
    (file) =>
      baseSnapshot !== undefined &&
      file.zxid > maxZxid(baseSnapshot.zxid, FIRST_EPOCH_ZXID) &&
      mayComeFromLeader(file, isSoleMember) &&
      (file.zxid <= (reach.recordedFrom ?? 0n) || !wasNeverNeeded(file.zxid, reach)),
  );
  const gap = scanChain(listing, baseSnapshot, newerSnapshots, reach);
  // If the files themselves show a gap, report that one, because it names the file.
  const fileReach = { ...reach, zxids: [], end: undefined };
  return gap && (scanChain(listing, baseSnapshot, newerSnapshots, fileReach) ?? gap);
}

function scanChain(
  { data, log }: VolumeListing,
  baseSnapshot: Pick<DataFile, 'zxid'> | undefined,
  newerSnapshots: readonly DataFile[],
  reach: Reach,
): ChainGap | undefined {
  const [newestLog] = log.logs;
  const reachedZxid = maxZxid(reach.end ?? 0n, ...reach.zxids);
  // A volume with a recorded reach but no snapshot needs all its logs.
  const baseZxid = baseSnapshot?.zxid ?? (reachedZxid > 0n ? 0n : (log.logs.at(-1)?.zxid ?? 1n) - 1n);
  const endZxid = maxZxid(newestLog?.zxid ?? 0n, reachedZxid, ...newerSnapshots.map(({ zxid }) => zxid));
  const logFiles = selectLogsAfterSnapshot(log.logs, baseZxid);
  const gap = tryOrUndefined(() =>
    scanChainUnlessUnchanged(
      [
        baseZxid,
        reach.zxids,
        reach.end,
        reach.recordedFrom,
        ...(reach.parents ?? []),
        ...newerSnapshots.map(({ name }) => name),
        ...fingerprintFiles(log, logFiles, newerSnapshots.length > 0 || reachedZxid > 0n),
      ],
      () => {
        const logs = openLogs(log, logFiles);
        const laterSnapshots = newerSnapshots.map((file) => ({ file }));
        const { recordedFrom } = reach;
        return findRecoveryChain(logs, { base: baseZxid, laterSnapshots, reach, recordedFrom, endZxid }).gap;
      },
    ),
  );
  return gap === undefined || isHarmlessGap(gap, { data, log }) ? undefined : gap;
}

/**
 * Checks the newest transaction log for a corrupt record that is followed by valid transactions. ZooKeeper
 * would silently ignore those transactions. Transactions that `baseSnapshot` already contains do not count.
 */
export function scanNewestLog(
  log: DataDirListing,
  baseSnapshot: DataFile | undefined,
): IgnoredTransactions | undefined {
  const [newestLog] = log.logs;
  if (newestLog === undefined) return undefined;
  const baseZxid = baseSnapshot?.zxid ?? 0n;
  const path = join(log.path, newestLog.name);
  const readLogChunks = () => readChunks(path);
  return tryOrUndefined(() =>
    scanNewestLogUnlessUnchanged([baseZxid, ...fingerprintFiles(log, [newestLog], true)], () =>
      findIgnoredTransactions(
        { file: newestLog, chunks: readLogChunks },
        baseZxid,
        statSync(path).blocks * 512,
      ),
    ),
  );
}

let lastLogsOnlyScan: { readonly key: string; readonly result: LogsOnly | undefined } | undefined;

/** Reads all logs of a volume that has no snapshot, unless they are unchanged since the last call. */
export function scanLogsOnly(log: DataDirListing, currentEpoch: number): LogsOnly | undefined {
  return tryOrUndefined(() => {
    const key = [currentEpoch, ...fingerprintFiles(log, log.logs, true)].join('\n');
    if (lastLogsOnlyScan?.key !== key)
      lastLogsOnlyScan = { key, result: inspectLogsOnly(openLogs(log, log.logs), currentEpoch) };
    return lastLogsOnlyScan.result;
  });
}

function openLogs({ path }: DataDirListing, files: readonly DataFile[]): ReadableTxnLog[] {
  return files.map((file) => ({ file, chunks: () => readChunks(join(path, file.name)) }));
}

/**
 * Checks whether transactions are missing only at the end of the logs, and were never recorded as durable. The
 * member is then merely behind, and gets them from the leader.
 */
function isHarmlessGap(gap: ChainGap, { data, log }: VolumeListing): boolean {
  if (gap.kind === 'ends-early') return true;
  if (gap.kind !== 'unreached-snapshot' || !gap.isAtEnd) return false;
  // It is normal for the logs to end shortly before a snapshot of the same epoch. A leader applies a
  // transaction once a quorum of followers has logged it. If the leader is then killed, its snapshot can have
  // a transaction that its own log lacks.
  const { zxid } = gap.file;
  // But a member that has since entered a later epoch would win an election against those that have the transactions.
  if (parseCurrentEpoch(readEpochs(data.path)) > epochOfZxid(zxid)) return false;
  return epochOfZxid(gap.after) === epochOfZxid(zxid) && log.logs.some((file) => file.zxid <= zxid);
}

/**
 * Returns a cache key that changes when the transaction logs change. The newest log keeps growing while a
 * server runs. Its size and change time are therefore included only if the scan reads all of it
 * (`isNewestLogReadInFull`).
 */
function fingerprintFiles(
  { path }: DataDirListing,
  files: readonly DataFile[],
  isNewestLogReadInFull: boolean,
): string[] {
  return files.map(({ name }, index) => {
    const { ino, size, ctimeMs } = statSync(join(path, name));
    const isReadInFull = index > 0 || isNewestLogReadInFull;
    return [path, name, ino, ...(isReadInFull ? [size, ctimeMs] : [])].join(' ');
  });
}

/**
 * Creates a cache for a scan of the transaction logs. The returned function skips the scan if an earlier scan
 * with the same key found no problem. A member that waits to start inspects its volume every second, and
 * should not reread unchanged logs each time.
 */
function createScanCache<Problem>() {
  let lastProblemFreeKey: string | undefined;
  return (keyParts: readonly unknown[], scan: () => Problem | undefined): Problem | undefined => {
    const key = keyParts.join('\n');
    if (key === lastProblemFreeKey) return undefined;
    const problem = scan();
    if (problem === undefined) lastProblemFreeKey = key;
    return problem;
  };
}

const scanChainUnlessUnchanged = createScanCache<ChainGap>();
const scanNewestLogUnlessUnchanged = createScanCache<IgnoredTransactions>();
