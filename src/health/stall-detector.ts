/** Decides from periodic readings whether a server's volumes are stalled, and whether its writes commit. */

import type { StallReport } from '../quorum/stall-report.ts';
import type { DataDirs } from '../storage/data-files.ts';
import { escapeControlChars } from '../util/escape.ts';
import type { SrvrResult } from '../zookeeper/four-letter/responses.ts';
import { counterOfZxid } from '../zookeeper/zxid.ts';

export const STALL_CHECK_INTERVAL_MS = 2_000;
/**
 * A stall is counted in checks, not by the clock. Time in which the container was paused or got no CPU then counts as
 * one check at most.
 */
const CHECKS_UNTIL_STALLED = 5;
/** How many checks must see the others commit without a stalled leader before it gives way. */
const CHECKS_UNTIL_STEP_DOWN = 5;

/** What one check has observed. */
export interface StallReading {
  /** For each directory, the number of checks for which the supervisor's own write has been pending. */
  readonly pendingChecks: ReadonlyMap<string, number>;
  /** A value that changes whenever the server writes to its transaction log. */
  readonly logVersion: string | undefined;
  readonly srvr: SrvrResult;
}

type Mntr = ReadonlyMap<string, string>;

/** A queue in ZooKeeper, of which `mntr` counts what has entered and what has left. */
class Backlog {
  /** The number of checks that have seen an entry wait while none has left. */
  checks = 0;
  #first: { readonly entered: number; readonly left: number } | undefined;

  /**
   * The counters cover the life of the JVM, and entries can get lost at an election. Unless `areTotalsExact`, only an
   * entry that has arrived since the first sample therefore proves a backlog.
   */
  update(entered: number, left: number, areTotalsExact: boolean): void {
    if (this.#first?.left !== left) this.reset();
    this.#first ??= { entered, left };
    const isWaiting = entered > left && (areTotalsExact || entered > this.#first.entered);
    this.checks = isWaiting ? this.checks + 1 : 0;
  }

  reset(): void {
    this.checks = 0;
    this.#first = undefined;
  }
}

/** Call `observe` at each check, and then `observeMntr` if `needsMntr` is true. */
export class StallDetector {
  readonly #directories: DataDirs;
  readonly #logQueue = new Backlog();
  readonly #proposals = new Backlog();
  #reading: StallReading | undefined;
  #lastServing: Extract<SrvrResult, { serving: true }> | undefined;
  /** True if the log or the zxid has changed since the last `mntr`. */
  #isUnexplained = false;
  #hasLoggedDuringProbe = false;
  #checksWithoutLogging = 0;
  /** How many of the supervisor's writes in a row have completed while the server was not serving. */
  #completedProbes = 0;
  #waitingChecks = 0;
  #bypassedChecks = 0;
  #hasCommitted = false;
  #isBusy = false;

  constructor(directories: DataDirs) {
    this.#directories = directories;
  }

  observe(reading: StallReading): void {
    const { srvr, logVersion } = reading;
    const previous = this.#lastServing;
    const hasLogged = logVersion !== this.#reading?.logVersion;
    this.#reading = reading;
    this.#hasCommitted = srvr.serving && previous !== undefined && srvr.zxid !== previous.zxid;
    if (hasLogged) this.#logQueue.reset();
    // With forceSync=no, the log advances while the supervisor's fsync is pending. One change does not show that,
    // because a write can reach the page cache before its own fsync hangs.
    const isProbePending = (reading.pendingChecks.get(this.#directories.dataLogDir) ?? 0) > 0;
    this.#checksWithoutLogging = hasLogged && this.#hasLoggedDuringProbe ? 0 : this.#checksWithoutLogging + 1;
    this.#hasLoggedDuringProbe = isProbePending && (hasLogged || this.#hasLoggedDuringProbe);
    if (!srvr.serving) {
      this.#isUnexplained ||= hasLogged;
      // Without `mntr`, only the supervisor's own writes can show that the volume has recovered.
      this.#completedProbes = isProbePending ? 0 : this.#completedProbes + 1;
      if (this.#completedProbes >= CHECKS_UNTIL_STALLED) this.#logQueue.reset();
      // A server that does not respond may be paused, which says nothing about its queues.
      if (srvr.cause !== 'no-quorum') return;
      // The leader drops a follower that does not acknowledge. Its queue is then still there, but `mntr` is not.
      // A single sample may just have fallen into an fsync.
      if (this.#logQueue.checks >= 2) this.#logQueue.checks += 1;
      this.#proposals.reset();
      this.#waitingChecks = 0;
      this.#bypassedChecks = 0;
      this.#lastServing = undefined;
      return;
    }
    this.#lastServing = srvr;
    this.#completedProbes = 0;
    if (this.#hasCommitted) this.#proposals.reset();
    this.#isUnexplained ||= hasLogged || this.#hasCommitted || previous === undefined;
    const isLearner = srvr.mode === 'follower' || srvr.mode === 'observer';
    const isWaiting = (srvr.outstanding ?? 0) >= Math.max(1, previous?.outstanding ?? 0);
    this.#waitingChecks = isLearner && isWaiting && !this.#hasCommitted ? this.#waitingChecks + 1 : 0;
    const isStalledLeader =
      srvr.mode === 'leader' && this.#countStalledChecks(this.#directories.dataLogDir) > 0;
    this.#bypassedChecks = isStalledLeader ? this.#bypassedChecks + Number(this.#hasCommitted) : 0;
    this.#isBusy = hasLogged && this.#hasCommitted;
  }

  /** `mntr` is expensive, so it is not sent to an idle server, nor to one that both logs and commits. */
  get needsMntr(): boolean {
    if (this.#reading?.srvr.serving !== true || this.#isBusy) return false;
    const isSuspected = this.#logQueue.checks + this.#proposals.checks > 0;
    return this.#isUnexplained || isSuspected || this.#countStalledChecks(this.#directories.dataLogDir) > 0;
  }

  observeMntr(mntr: Mntr): void {
    const { mode, zxid = '0', outstanding = 0 } = this.#lastServing ?? {};
    const read = (name: string) => Number(mntr.get(`zk_${name}`) ?? 0);
    this.#isUnexplained = false;
    const elections = read('cnt_election_time');
    if (mode === 'leader') {
      // `commit_count` omits reconfigs (Leader.commitAndActivate), but the zxid counts every commit of this epoch.
      const isFirstTerm = elections - read('cnt_follower_sync_time') <= 1;
      const proposals = read('proposal_count');
      this.#proposals.update(
        proposals,
        read('commit_count'),
        isFirstTerm && proposals > counterOfZxid(BigInt(zxid)),
      );
    }
    // `srst` and dropped samples leave the totals of the log apart for good, so alone they do not prove a backlog.
    const isWriteWaiting = mode === 'standalone' ? outstanding > 0 : this.#proposals.checks > 0;
    // SyncRequestProcessor counts a request when it queues and takes it, and a batch before and after its fsync.
    this.#logQueue.update(
      read('sync_processor_request_queued') + read('cnt_sync_processor_batch_size'),
      read('cnt_sync_processor_queue_time_ms') + read('cnt_sync_processor_queue_flush_time_ms'),
      isWriteWaiting && elections <= 1,
    );
  }

  /** Undefined while nothing is stalled. */
  get report(): StallReport | undefined {
    const { dataDir, dataLogDir } = this.#directories;
    const volumes = [...new Set([dataDir, dataLogDir])].flatMap((path) => {
      const seconds = toStalledSeconds(this.#countStalledChecks(path));
      if (seconds === undefined) return [];
      const name = path === dataDir ? ('data' as const) : ('log' as const);
      return [{ name, path: escapeControlChars(path, 1_000), hasLog: path === dataLogDir, seconds }];
    });
    const commitSeconds = toStalledSeconds(this.#proposals.checks);
    const waitingSeconds = toStalledSeconds(this.#waitingChecks);
    return (volumes[0] ?? commitSeconds ?? waitingSeconds) === undefined
      ? undefined
      : { volumes, commitSeconds, waitingSeconds };
  }

  /**
   * True if this server is a stalled leader whose followers commit without it. Each of those writes stays in its heap
   * until it is logged (SyncRequestProcessor), so it would end in an OutOfMemoryError.
   */
  get isBypassedLeader(): boolean {
    return this.#hasCommitted && this.#bypassedChecks >= CHECKS_UNTIL_STEP_DOWN;
  }

  /** Returns 0 unless the directory has been without progress for long enough to count as stalled. */
  #countStalledChecks(path: string): number {
    const pendingChecks = this.#reading?.pendingChecks.get(path) ?? 0;
    const checks =
      path === this.#directories.dataLogDir
        ? Math.max(Math.min(pendingChecks, this.#checksWithoutLogging), this.#logQueue.checks)
        : pendingChecks;
    return checks >= CHECKS_UNTIL_STALLED ? checks : 0;
  }
}

function toStalledSeconds(checks: number): number | undefined {
  return checks >= CHECKS_UNTIL_STALLED ? (checks * STALL_CHECK_INTERVAL_MS) / 1_000 : undefined;
}
