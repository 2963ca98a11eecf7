import { createHash } from 'node:crypto';
import { type DataFile, parseDataDirListing } from '../../storage/data-files.ts';
import { openSnapshotSink } from '../../storage/io/scan-snapshot.ts';
import { describeGap } from '../../storage/log-gaps.ts';
import {
  findConsistentZxid,
  type RecoveryChain,
  RecoveryChainBuilder,
} from '../../storage/recovery-chain.ts';
import type { SnapshotSummary } from '../../storage/snapshot-scanner.ts';
import { parseZxid } from '../../zookeeper/zxid.ts';
import {
  type ArchiveBytes,
  type ArchiveVisitor,
  type FileSink,
  InvalidArchiveError,
  type Manifest,
  unpackArchive,
} from '../archive.ts';
import { ArchiveContents } from '../archive-contents.ts';
import { explainReplacedTime } from '../periods.ts';

/**
 * An archive that has correct checksums and no missing transactions between its snapshot and its last zxid.
 */
export interface VerifiedArchive {
  readonly manifest: Manifest;
  /** A hash that identifies the restored data. Two archives that restore the same data have the same id. */
  readonly id: string;
  readonly chain: RecoveryChain;
  readonly contents: ArchiveContents;
  /** The earliest time to which the archive can be restored. */
  readonly earliestMs: number;
  /** The latest time to which the archive can be restored. */
  readonly latestMs: number;
}

export interface VerifyOptions extends ArchiveVisitor {
  /**
   * The time to restore to (`restore --at`). If set, missing or corrupt transactions after that time are not
   * errors.
   */
  readonly atMs?: number | undefined;
}

/**
 * Reads a whole archive and checks that it can be restored. The snapshot and the transaction logs are
 * inspected directly, because earlier versions of zk-entrypoint wrote archives with missing transactions that
 * the manifest does not reveal.
 * @throws InvalidArchiveError
 */
export async function verifyArchive(
  source: ArchiveBytes,
  { atMs, onManifest, onFile }: VerifyOptions = {},
): Promise<VerifiedArchive> {
  let verifier: DataFileVerifier | undefined;
  const { manifest, checksums } = await unpackArchive(source, {
    async onManifest(parsedManifest) {
      verifier = new DataFileVerifier(parsedManifest, atMs);
      await onManifest?.(parsedManifest);
    },
    onFile(file) {
      const sinks = [verifier?.openFile(file.name), onFile?.(file)];
      return {
        async write(chunk) {
          for (const sink of sinks) await sink?.write(chunk);
        },
        async end() {
          for (const sink of sinks) await sink?.end();
        },
      };
    },
  });
  const result = (verifier as DataFileVerifier).finish();
  const id = createHash('sha256')
    .update([...checksums, result.chain.lastZxid].join())
    .digest('hex')
    .slice(0, 32);
  return { manifest, id, ...result };
}

/**
 * Returns the earliest time to which a snapshot and its transaction logs can be restored. That is the time of
 * the last transaction in the snapshot.
 *
 * If the snapshot came from the leader (SNAP sync), no local log records the time of that transaction. An
 * upper bound is then used: the time at which the snapshot was written (`writtenMs`) or the time of the next
 * logged transaction, whichever is earlier.
 */
export function findEarliestTime(chain: RecoveryChain, summary: SnapshotSummary, writtenMs: number): number {
  const timeMs = chain.firstTimeMs ?? Math.min(writtenMs, chain.nextTimeMs ?? writtenMs);
  return Math.max(Math.ceil(timeMs), summary.latestZnodeTimeMs);
}

class DataFileVerifier {
  readonly #manifest: Manifest;
  readonly #atMs: number | undefined;
  readonly #snapshot: DataFile;
  readonly #logs: readonly DataFile[];
  #snapshotSummary: SnapshotSummary | undefined;
  #contents: ArchiveContents | undefined;
  #chainBuilder: RecoveryChainBuilder | undefined;

  constructor(manifest: Manifest, atMs: number | undefined) {
    const names = manifest.files.map(({ name }) => name);
    const { snapshots, logs } = parseDataDirListing('', names);
    const [snapshot] = snapshots;
    const expectedNames = [snapshot, ...logs.toReversed()].map((file) => file?.name);
    if (snapshot === undefined || expectedNames.join() !== names.join())
      throw new InvalidArchiveError('must contain one snapshot, followed by its transaction logs in order');
    this.#manifest = manifest;
    this.#atMs = atMs;
    this.#snapshot = snapshot;
    this.#logs = logs;
  }

  openFile(name: string): FileSink | undefined {
    const log = this.#logs.find((file) => file.name === name);
    if (log !== undefined) return this.#chainBuilder?.openLog(log);
    const sink = openSnapshotSink(this.#snapshot, Date.parse(this.#manifest.takenAt));
    return { write: sink.write, end: async () => this.#startLogVerification(await sink.end()) };
  }

  #startLogVerification(summary: SnapshotSummary | undefined): void {
    if (summary === undefined) return;
    const snapshotZxid = this.#snapshot.zxid;
    const endZxid = parseZxid(this.#manifest.last.zxid);
    const contents = new ArchiveContents(snapshotZxid, summary);
    this.#snapshotSummary = summary;
    this.#contents = contents;
    this.#chainBuilder = new RecoveryChainBuilder({
      base: snapshotZxid,
      consistentFrom: findConsistentZxid(snapshotZxid, summary, endZxid),
      reach: { zxids: (this.#manifest.epochEnds ?? []).map(parseZxid) },
      endZxid,
      endTimeMs: this.#atMs,
      checkContents: true,
      onTransaction: (record) => contents.addTransaction(record),
    });
  }

  /**
   * Returns the result of the verification, or throws if the snapshot or the transaction logs have a problem.
   * Call this method after verifying the archive's checksums, so that damage in transit is not reported as
   * corrupt ZooKeeper data.
   */
  finish(): Omit<VerifiedArchive, 'manifest' | 'id'> {
    if (
      this.#chainBuilder === undefined ||
      this.#snapshotSummary === undefined ||
      this.#contents === undefined
    )
      throw new InvalidArchiveError(`cannot be restored: ${this.#snapshot.name} is incomplete or corrupt`);
    const chain = this.#chainBuilder.finish();
    const { first, takenAt, isCommitted, isPartial } = this.#manifest;
    const takenAtMs = Date.parse(takenAt);
    // Trust the manifest's `first.time` only if `first.zxid` equals the earliest restorable zxid that the
    // files show. Earlier versions of zk-entrypoint could record an older transaction as `first`.
    const writtenMs = parseZxid(first.zxid) === chain.firstZxid ? Date.parse(first.time) : takenAtMs;
    const earliestMs = findEarliestTime(chain, this.#snapshotSummary, writtenMs);
    if (chain.gap !== undefined) {
      const canRestoreBeforeGap = chain.lastZxid >= chain.firstZxid && chain.latestTimeMs > earliestMs;
      const hint = canRestoreBeforeGap
        ? `; restore --at can still restore a time before ${formatTime(chain.latestTimeMs)}`
        : '';
      throw new InvalidArchiveError(`cannot be restored: ${describeGap(chain.gap)}${hint}`);
    }
    // If the server was serving during the backup, the archive has every transaction that was committed by
    // then. The archive can then be restored to any time up to the backup, even a time after its last
    // transaction.
    const latestMs = Math.max(
      earliestMs,
      isPartial ? 0 : chain.latestTimeMs,
      (isCommitted || isPartial) && !chain.endsWithRestore ? takenAtMs : 0,
    );
    const atMs = this.#atMs;
    if (atMs !== undefined && atMs < earliestMs)
      throw new InvalidArchiveError(
        `begins at ${formatTime(earliestMs)}, so ${formatTime(atMs)} is too early to restore; use an earlier backup`,
      );
    if (atMs !== undefined && atMs > latestMs && !chain.isCutByTime)
      throw new InvalidArchiveError(
        `ends at ${formatTime(latestMs)}, so ${formatTime(atMs)} is too late to restore; use a later backup, or omit --at`,
      );
    const replacedTime = atMs === undefined ? undefined : explainReplacedTime(chain, atMs);
    if (replacedTime !== undefined)
      throw new InvalidArchiveError(`cannot be restored to that time: ${replacedTime}`);
    return { chain, contents: this.#contents, earliestMs, latestMs };
  }
}

export function formatTime(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
