import { setTimeout as sleep } from 'node:timers/promises';
import type { Finding } from '../../findings/finding.ts';
import type { WaitingStatus } from '../../health/supervisor-state.ts';
import { withTimeout } from '../../platform/clock.ts';
import type { Log } from '../../platform/logging/logger.ts';
import { throttleLog } from '../../platform/logging/throttle.ts';
import { waitUntilVolumeResponds } from '../../storage/io/volume-queue.ts';
import { escapeControlChars } from '../../util/escape.ts';
import type { SupervisorScope } from '../scope.ts';

/** Describes what the startup is waiting for. */
export interface StartupWait extends Omit<WaitingStatus, 'sinceMs'> {
  /**
   * A short key for the cause of the wait. Consecutive waits with the same key count as one wait and keep the same
   * start time.
   */
  readonly reason: string;
  /** Whether the pod may pass its readiness probe during this wait. */
  readonly isReady: boolean;
  readonly sinceMs?: number;
  /** True if the wait is part of a healthy start, and needs no action unless it lasts. */
  readonly isRoutine?: boolean;
  /** The delay before the startup checks run again. The default is one second. */
  readonly retryDelayMs?: number;
  /** Problems that are reported as long as this wait lasts. */
  readonly findings?: readonly Finding[];
  /** True if the startup checks can run again without querying the peers and reading the volume first. */
  readonly skipsRefresh?: true;
  /** True to ask the peers to switch from their static server list to dynamic configuration. */
  readonly requestsReconfig?: boolean;
}

/**
 * The maximum length of the message that describes a wait. Without a limit, messages could keep growing, because a
 * message can quote the message of a peer and is itself sent to the peers in /status. The parser of /status accepts
 * slightly longer messages.
 */
const MAX_MESSAGE_LENGTH = 3_000;
const LOG_REPEAT_INTERVAL_MS = 30_000;
const VOLUME_TIMEOUT_MS = 2_000;

/**
 * Reports what the startup is waiting for. The report goes to the log and to the health endpoint, where probes, peers
 * and the `status` command read it.
 */
export class WaitReporter {
  /** Aborted when the startup is canceled. */
  readonly signal: AbortSignal;
  readonly #log: Log;
  readonly #logThrottled = throttleLog((line) => this.info(line), LOG_REPEAT_INTERVAL_MS);
  #currentReason = '';
  #currentWait: WaitingStatus | undefined;

  constructor({ log, signal }: SupervisorScope) {
    this.#log = log;
    this.signal = signal;
  }

  /** The current wait, or undefined if the startup is not waiting. */
  get current(): WaitingStatus | undefined {
    return this.#currentWait;
  }

  /**
   * Reports what the startup is waiting for now. The message is logged when it first appears, when it changes, and then
   * every 30 seconds. In its first 30 seconds, a routine wait is logged only once, and without the remedy.
   */
  report(wait: StartupWait): void {
    const { reason, remedy, isReady, kind, hasData, data } = wait;
    const message = escapeControlChars(wait.message, MAX_MESSAGE_LENGTH);
    const previousSinceMs = this.#currentReason === reason ? this.#currentWait?.sinceMs : undefined;
    const sinceMs = previousSinceMs ?? wait.sinceMs ?? Date.now();
    this.#currentReason = reason;
    this.#currentWait = { message, remedy, isReady, ...(kind && { kind }), hasData, data, sinceMs };
    if (!wait.isRoutine || Date.now() - sinceMs >= LOG_REPEAT_INTERVAL_MS)
      this.#logThrottled(`${message}; ${remedy}`);
    else if (previousSinceMs === undefined) this.#logThrottled(message);
  }

  clear(): void {
    this.#currentWait = undefined;
  }

  /**
   * Waits until the file system responds for each directory. Call this method before synchronous reads, because a read
   * from a hanging volume would block the probes and the signal handlers. Returns true if a directory was hanging, and
   * rejects if the startup is canceled.
   */
  async waitForVolumes(directories: readonly string[]): Promise<boolean> {
    let wasHanging = false;
    for (const directory of directories) {
      const volumeResponse = waitUntilVolumeResponds(directory);
      while (!(await withTimeout(VOLUME_TIMEOUT_MS, volumeResponse, false)) && !this.signal.aborted) {
        wasHanging = true;
        this.#logThrottled(`waiting for ${directory}, which does not respond; check the volume and its node`);
      }
    }
    this.signal.throwIfAborted();
    return wasHanging;
  }

  info(message: string): void {
    this.#log.write('info', message);
  }

  warn(message: string): void {
    this.#log.write('warn', message);
  }

  /** Sleeps for the given time, or until the startup is canceled. */
  async pause(durationMs: number): Promise<void> {
    await sleep(durationMs, undefined, { signal: this.signal }).catch(() => undefined);
  }
}
