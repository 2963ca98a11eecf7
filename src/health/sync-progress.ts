/**
 * Tracks the progress of a server that is loading its data or syncing with the leader. ZooKeeper's four-letter commands
 * do not report that progress.
 */
import { createFinding, type Finding } from '../findings/finding.ts';
import { formatSize, formatTimeSpan, MIB } from '../util/units.ts';

/** The data file and the quorum socket that the JVM has open at one moment. */
export interface JvmSample {
  /**
   * The data file that the JVM is reading or writing, and the JVM's position in that file. `use` is `loading` for a
   * file that is read, `writing` for the server's own snapshot, and `storing` for a snapshot from the leader.
   */
  readonly file?:
    | { readonly use: 'loading' | 'writing' | 'storing'; readonly name: string; readonly position: number }
    | undefined;
  /**
   * The connection to the leader, or the leader's listening socket. Every election creates a new socket, so the
   * socket's inode identifies one sync attempt.
   */
  readonly socket?:
    | { readonly role: 'learner' | 'leader'; readonly inode: string; readonly isConnected: boolean }
    | undefined;
  /** The total number of bytes that the JVM has read from files and sockets. */
  readonly bytesRead: number;
}

const PHASE_DESCRIPTIONS = {
  loading: 'loading its data from the volume',
  writing: 'writing a snapshot',
  receiving: 'syncing with the leader',
  storing: 'storing the snapshot that it received from the leader',
  leading: 'waiting as the new leader for its followers to sync',
} as const;

/**
 * The progress of a server that is loading or syncing its data and is not serving yet. The field names are part of
 * /status.
 */
export interface SyncActivity {
  readonly phase: keyof typeof PHASE_DESCRIPTIONS;
  /** How long this phase has lasted. */
  readonly seconds: number;
  /** How many bytes the server has read, received or written in this phase. */
  readonly bytes?: number | undefined;
  readonly totalBytes?: number | undefined;
  /** The number of the current attempt to sync, starting at 1. The count starts over once the server is serving. */
  readonly attempt: number;
  readonly description: string;
}

export interface SyncLimits {
  readonly initLimitTicks: number;
  readonly tickTimeMs: number;
  /** The snapshots that the server may load at startup. */
  readonly snapshots: readonly { readonly name: string; readonly bytes: number }[];
}

/**
 * The initLimit of a member that started with little data. By default, zk-entrypoint raises initLimit at startup if
 * the snapshot is large. The leader may therefore still use this low value while this member uses a higher one.
 */
const USUAL_INIT_LIMIT_TICKS = 10;
/**
 * A loading or syncing phase is reported only after it has lasted this long. Shorter phases occur in every election
 * and do not indicate a problem.
 */
const MIN_REPORTED_PHASE_DURATION_MS = 1_000;

interface SyncAttempt {
  readonly inode: string;
  readonly startMs: number;
  readonly bytesReadAtStart: number;
  durationMs: number;
  /**
   * True if the sync attempt transferred at least 1 MiB. An attempt that transferred less was mostly waiting, so a
   * higher initLimit would not help it.
   */
  hasTransferredData: boolean;
}

/**
 * Tracks a server's sync with the leader from periodic samples of the JVM's open files and sockets. It determines the
 * current phase, the bytes transferred and the number of attempts.
 */
export class SyncProgress {
  readonly #limits: SyncLimits;
  #currentPhase:
    | (Pick<SyncActivity, 'phase' | 'bytes' | 'totalBytes'> & { startMs: number; lastMs: number })
    | undefined;
  #attempt: SyncAttempt | undefined;
  #abortedAttempts: SyncAttempt[] = [];

  constructor(limits: SyncLimits) {
    this.#limits = limits;
  }

  /** Updates the progress from a new sample of the JVM. Call this only while the server is not serving. */
  update({ file, socket, bytesRead }: JvmSample, nowMs: number): void {
    if (this.#attempt !== undefined && this.#attempt.inode !== socket?.inode) {
      if (this.#attempt.hasTransferredData) this.#abortedAttempts.push(this.#attempt);
      this.#attempt = undefined;
      this.#currentPhase = undefined;
    }
    const phase = file?.use ?? toNetworkPhase(socket);
    let bytes = file?.position;
    if (socket !== undefined) {
      this.#attempt ??= {
        inode: socket.inode,
        startMs: nowMs,
        bytesReadAtStart: bytesRead,
        durationMs: 0,
        hasTransferredData: false,
      };
      if (phase === 'receiving') bytes = bytesRead - this.#attempt.bytesReadAtStart;
      this.#attempt.durationMs = nowMs - this.#attempt.startMs;
      this.#attempt.hasTransferredData ||= (bytes ?? 0) >= MIB;
    }
    const snapshot = this.#limits.snapshots.find(({ name }) => name === file?.name);
    const totalBytes = phase === 'loading' ? snapshot?.bytes : undefined;
    const startMs = this.#currentPhase?.phase === phase ? this.#currentPhase?.startMs : undefined;
    this.#currentPhase = phase && { phase, bytes, totalBytes, startMs: startMs ?? nowMs, lastMs: nowMs };
  }

  /** Clears the progress and the recorded sync attempts. Call this once the server is serving. */
  reset(): void {
    this.#currentPhase = undefined;
    this.#attempt = undefined;
    this.#abortedAttempts = [];
  }

  get activity(): SyncActivity | undefined {
    if (this.#currentPhase === undefined) return undefined;
    const { startMs, lastMs, ...progress } = this.#currentPhase;
    if (lastMs - startMs < MIN_REPORTED_PHASE_DURATION_MS) return undefined;
    const activity = {
      ...progress,
      seconds: Math.floor((lastMs - startMs) / 1_000),
      attempt: this.#abortedAttempts.length + 1,
    };
    return { ...activity, description: describeActivity(activity) };
  }

  /**
   * Returns a warning if a sync with the leader has used half of initLimit, or was probably aborted for exceeding
   * initLimit.
   */
  checkInitLimit(): Finding[] {
    const { initLimitTicks, tickTimeMs } = this.#limits;
    const initLimitMs = initLimitTicks * tickTimeMs;
    const shortestInitLimitMs = Math.min(initLimitTicks, USUAL_INIT_LIMIT_TICKS) * tickTimeMs;
    const wasLongSyncAborted = this.#abortedAttempts.some(
      ({ durationMs }) => durationMs >= shortestInitLimitMs / 2,
    );
    const isNearLimit =
      this.#attempt?.hasTransferredData === true && this.#attempt.durationMs >= initLimitMs / 2;
    if (!wasLongSyncAborted && !isNearLimit) return [];
    return [
      createFinding('ZK-TIMING-008', {
        subject: 'ZK_INIT_LIMIT',
        problem: wasLongSyncAborted
          ? "a long sync was aborted and has to start over, which happens when it exceeds the leader's initLimit"
          : `a sync took more than half of initLimit (${initLimitTicks} ticks, ${formatTimeSpan(initLimitMs)})`,
        remedy: `set ZK_INIT_LIMIT to ${3 * initLimitTicks} on all members, or give them a faster volume or more CPU`,
      }),
    ];
  }
}

function toNetworkPhase(socket: JvmSample['socket']): SyncActivity['phase'] | undefined {
  if (socket?.isConnected !== true) return undefined;
  return socket.role === 'leader' ? 'leading' : 'receiving';
}

function describeActivity({
  phase,
  seconds,
  bytes = 0,
  totalBytes,
  attempt,
}: Omit<SyncActivity, 'description'>): string {
  const totalSizeText = totalBytes === undefined ? 'so far' : `of ${formatSize(totalBytes)}`;
  const details = [
    ...(bytes >= MIB ? [`${formatSize(bytes)} ${totalSizeText}`] : []),
    ...(attempt > 1 ? [`attempt ${attempt}; a higher ZK_INIT_LIMIT on the leader may help`] : []),
  ];
  const suffix = details.length === 0 ? '' : ` (${details.join(', ')})`;
  return `ZooKeeper has been ${PHASE_DESCRIPTIONS[phase]} for ${formatTimeSpan(seconds * 1_000)}${suffix}`;
}
