import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { monotonicMs } from '../../platform/clock.ts';
import { readTextAsync } from '../../platform/fs/read-async.ts';
import { queryLocalSrvr } from '../../quorum/io/local-server.ts';
import type { DataDirListing, VolumeListing } from '../../storage/data-files.ts';
import { parseCurrentEpoch } from '../../storage/epochs.ts';
import { flushSnapshot, LogFollower } from '../../storage/io/durable-zxids.ts';
import { listVolumeAsync } from '../../storage/io/list-data-files.ts';
import { looksCompleteAsync } from '../../storage/io/read-data-files.ts';
import { enqueueVolumeTask } from '../../storage/io/volume-queue.ts';
import { compactZxids, coversZxid, formatReach, type Reach, readReach } from '../../storage/reach.ts';
import { FIRST_EPOCH_ZXID, mayComeFromLeader } from '../../storage/recovery-chain.ts';
import { epochOfZxid, isEpochStart, makeZxid, maxZxid, parseZxid } from '../../zookeeper/zxid.ts';
import type { MemberContext } from '../context.ts';
import { isExtensionActive, isSoleMember } from '../observation.ts';

/** How often the data directories are listed. A new log or snapshot is recorded at once, before it can get lost. */
export const REACH_POLL_INTERVAL_MS = 1_000;
/** How often the reach is recorded while the server only appends to a log. */
const RECORD_INTERVAL_MS = 10_000;
/** The time limit for `srvr`. It is short, because a frozen server would otherwise delay its shutdown. */
const STOP_QUERY_TIMEOUT_MS = 500;

/**
 * Records in the state file how far the volume has reached (see storage/reach.ts). It only adds to the record, so a file
 * that is removed while the server runs is still noticed at the next start.
 */
export class ReachRecorder {
  readonly #context: Pick<MemberContext, 'signal' | 'state' | 'stateFile'>;
  readonly #logFollower = new LogFollower();
  /** The zxids that the server has reported as committed. A member of a quorum can apply one before it logs it. */
  #appliedZxids: readonly bigint[] = [];
  /** The last of them, or a later one that was reported in another way. */
  #committedZxid: bigint | undefined;
  #isStandalone = false;
  #syncCount = 0;
  #firstSnapshot: 'unflushed' | 'flushed' | 'final' = 'unflushed';
  #lastRecord = { fileNames: '', committedZxid: -1n, atMs: 0 };

  constructor(context: Pick<MemberContext, 'signal' | 'state' | 'stateFile'>) {
    this.#context = context;
  }

  /**
   * Updates the record if that is due. It neither reads nor writes a file while the server is idle.
   * @throws the error of the failed system call
   */
  async poll(): Promise<void> {
    const { signal, state, stateFile } = this.#context;
    const { data, log } = await this.#listVolume();
    const fileNames = [...data.snapshots, ...log.logs].map(({ name }) => name).join();
    const hasSameFiles = fileNames === this.#lastRecord.fileNames;
    await this.#flushFirstSnapshot({ data, log });
    if (hasSameFiles && monotonicMs() - this.#lastRecord.atMs < RECORD_INTERVAL_MS) return;
    const syncCount = this.#syncCount;
    const committedZxid = await this.#queryCommittedZxid();
    if (committedZxid === undefined || signal.aborted) return;
    this.#lastRecord = { ...this.#lastRecord, atMs: monotonicMs() };
    if (hasSameFiles && committedZxid === this.#lastRecord.committedZxid) return;
    const reach = await this.#measure(committedZxid);
    const { stateData } = state.volume;
    // The volume lock may already be released if the supervisor is exiting.
    if (signal.aborted || stateData === undefined) return;
    if (!isDeepStrictEqual(formatReach(reach, stateData).reached ?? stateData.reached, stateData.reached))
      // The record would erase the notice of a sync that has begun since the query.
      await stateFile.update((current) => (syncCount === this.#syncCount ? formatReach(reach, current) : {}));
    // Measure again next time if the log was behind the server, or if the state file could not be written.
    const isRecorded =
      isEpochStart(committedZxid) || readReach(state.volume.stateData).zxids.includes(committedZxid);
    this.#lastRecord = { fileNames, committedZxid: isRecorded ? committedZxid : -1n, atMs: monotonicMs() };
  }

  /**
   * A volume needs one snapshot on disk, and ZooKeeper does not flush the first. Until there is a log, each new leader
   * rewrites it in place (ZooKeeperServer.loadData).
   */
  async #flushFirstSnapshot({ data, log }: VolumeListing): Promise<void> {
    const state = log.logs.length > 0 ? 'final' : 'flushed';
    if (this.#firstSnapshot === state) return;
    // The server may be writing the newest one.
    for (const file of data.snapshots.slice(0, 2))
      if (await flushSnapshot(data, file).catch(() => false)) this.#firstSnapshot = state;
  }

  /** Remembers a zxid that the server has seen committed, for the next record. */
  noteCommitted(zxid: bigint): void {
    if (!isEpochStart(zxid)) this.#committedZxid = maxZxid(zxid, this.#committedZxid ?? 0n);
  }

  /** Records that a SNAP sync is about to write a snapshot, in case the power fails before the next record. */
  expectSnapshot(): Promise<void> {
    const { signal, state, stateFile } = this.#context;
    const syncedAfter = (state.volume.contents.listing.data.snapshots[0]?.zxid ?? 0n).toString(16);
    if (signal.aborted) return Promise.resolve();
    this.#syncCount += 1;
    // The notice of an earlier sync covers this one too.
    return stateFile.update(({ begun }) =>
      begun ? { begun: { ...begun, syncedAfter: begun.syncedAfter ?? syncedAfter } } : {},
    );
  }

  /** An exit records the newest snapshot even if it has uncommitted transactions, which the leader is about to discard. */
  async expectTruncation(lastKeptZxid: bigint): Promise<void> {
    const { signal, stateFile } = this.#context;
    if (signal.aborted) return;
    const lower = (zxid: bigint) => (zxid > lastKeptZxid && !isEpochStart(zxid) ? lastKeptZxid : zxid);
    await stateFile.update(({ reached }) =>
      reached
        ? { reached: { ...reached, zxids: reached.zxids.map((zxid) => lower(parseZxid(zxid)).toString(16)) } }
        : {},
    );
  }

  /** Asks the server for its last zxid before it is stopped, in case it is writing to a log that has been removed. */
  async prepareStop(): Promise<void> {
    await this.#queryCommittedZxid(STOP_QUERY_TIMEOUT_MS);
  }

  /**
   * Returns the reach of the volume after the server has exited.
   * @throws the error of the failed system call
   */
  measureAfterExit(): Promise<Reach> {
    return this.#measure(undefined);
  }

  /**
   * Returns the last zxid before an epoch that this server leads. A new leader writes a snapshot unless its log is
   * complete, so the files have that zxid. Returns undefined if a purge may have removed them.
   * @throws the error of the failed system call
   */
  async findLastZxidBefore(epoch: number): Promise<bigint | undefined> {
    const start = makeZxid(epoch, 0);
    const { data, log } = await this.#listVolume();
    const snapshotZxids: bigint[] = [];
    for (const file of data.snapshots.filter(({ name, zxid }) => zxid < start && !name.endsWith('.tmp'))) {
      if (snapshotZxids.length > 0) break;
      // The server has not loaded an unfinished snapshot.
      if (await enqueueVolumeTask('read', () => looksCompleteAsync(data.path, file)))
        snapshotZxids.push(file.zxid);
    }
    if (snapshotZxids.length === 0 && data.snapshots.length > 0) return undefined;
    const recordedZxids = readReach(this.#context.state.volume.stateData).zxids;
    const from = maxZxid(0n, ...snapshotZxids, ...recordedZxids.filter((zxid) => zxid < start));
    const epochEnds = await this.#logFollower.readEpochEnds(log, from, start);
    return maxZxid(from, ...epochEnds.filter((zxid) => zxid < start));
  }

  /** @throws the error of the failed system call */
  async readCurrentEpoch(): Promise<number> {
    const path = join(this.#context.state.volume.contents.listing.data.path, 'currentEpoch');
    const currentEpoch = await enqueueVolumeTask('read', () => readTextAsync(path));
    return parseCurrentEpoch({ currentEpoch: currentEpoch.trim() });
  }

  /** Adds what is durable on the volume to the recorded reach. `committedZxid` is undefined if the server has exited. */
  async #measure(committedZxid: bigint | undefined): Promise<Reach> {
    const appliedZxids = this.#appliedZxids;
    const { data, log } = await this.#listVolume();
    const recordedZxids = readReach(this.#context.state.volume.stateData).zxids;
    const from = recordedZxids.at(-1) ?? data.snapshots[0]?.zxid ?? 0n;
    const epochEnds = await this.#logFollower.readEpochEnds(log, from, committedZxid);
    const lastLoggedZxid = epochEnds.at(-1);
    const hasExited = committedZxid === undefined;
    const zxids = compactZxids([
      ...recordedZxids,
      // After an exit, the last epoch may end in uncommitted transactions. Its leader has settled the earlier epochs.
      ...(hasExited ? epochEnds.slice(0, -1) : epochEnds),
      // A standalone server logs each transaction before it applies it.
      ...appliedZxids.filter((zxid) => this.#isStandalone || zxid <= (lastLoggedZxid ?? 0n)),
    ]);
    const snapshotZxids = await this.#findUnloggedSnapshots(data, zxids);
    // Without the extension, a sync can begin at any time without notice.
    const syncedAfter = isExtensionActive(this.#context.state.observation) ? undefined : 0n;
    return {
      zxids: compactZxids([...zxids, ...snapshotZxids], data.snapshots.at(-1)?.zxid),
      end: hasExited ? lastLoggedZxid : undefined,
      committed: this.#committedZxid,
      // After an exit, another image may run on the volume.
      syncedAfter: hasExited ? (data.snapshots[0]?.zxid ?? 0n) : syncedAfter,
    };
  }

  /** Returns the zxids of the snapshots that may have transactions that `zxids` do not cover, as after a SNAP sync. */
  async #findUnloggedSnapshots(data: DataDirListing, zxids: readonly bigint[]): Promise<bigint[]> {
    const { member, volume } = this.#context.state;
    const isSole = isSoleMember(member, volume.stateFileResult, volume.membership);
    const epoch = await this.readCurrentEpoch();
    const snapshotZxids: bigint[] = [];
    for (const file of data.snapshots) {
      const { zxid } = file;
      // A snapshot of a later epoch belongs to an unfinished sync, which the next start would discard.
      if (coversZxid(zxids, zxid) || epochOfZxid(zxid) > epoch || zxid === FIRST_EPOCH_ZXID) continue;
      if (mayComeFromLeader(file, isSole) && (await flushSnapshot(data, file))) snapshotZxids.push(zxid);
    }
    return snapshotZxids;
  }

  async #queryCommittedZxid(timeoutMs?: number): Promise<bigint | undefined> {
    const { settings } = this.#context.state.member.config;
    const srvr = await queryLocalSrvr(settings, timeoutMs);
    // A server in read-only mode may have applied proposals that were never committed.
    if (!srvr.serving || srvr.mode === 'read-only' || srvr.zxid === undefined) return undefined;
    const zxid = BigInt.asIntN(64, BigInt(srvr.zxid));
    this.#isStandalone = srvr.mode === 'standalone';
    this.noteCommitted(zxid);
    if (!isEpochStart(zxid)) this.#appliedZxids = compactZxids([...this.#appliedZxids, zxid]);
    return zxid;
  }

  #listVolume(): Promise<VolumeListing> {
    const { settings, distribution } = this.#context.state.member.config;
    return enqueueVolumeTask('read', () => listVolumeAsync(settings, distribution.version));
  }
}
