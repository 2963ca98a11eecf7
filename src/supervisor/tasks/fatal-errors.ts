import { watch } from 'node:fs';
import { getSevereLogPath } from '../../config/render/logging.ts';
import type { Finding } from '../../findings/finding.ts';
import { monotonicMs } from '../../platform/clock.ts';
import { describeErrno, getErrorMessage, tryOrUndefined } from '../../platform/errors.ts';
import { writeHoldFile } from '../../storage/io/marker-files.ts';
import { escapeControlChars } from '../../util/escape.ts';
import type { MemberContext } from '../context.ts';
import { addSyncFailures, isPermanentSyncFailure, type SyncFailures } from '../diagnosis/sync-failures.ts';
import {
  explainKillDecision,
  findDeadThreadError,
  MAIN_THREAD_DIED_PATTERN,
} from '../diagnosis/zookeeper-errors.ts';
import { ErrorLog } from '../jvm/error-log.ts';
import type { Lifecycle } from '../lifecycle/lifecycle.ts';
import { readVolumeState } from '../observation.ts';
import { DIGEST_MISMATCH_PATTERN, detectLostTransactions } from '../startup/load-failure.ts';
import { checkFallback } from '../startup/snapshot-fallback.ts';

/** Matches the failure of the thread that writes the transaction log (SyncRequestProcessor). */
const SYNC_THREAD_FAILURE_PATTERN = /^.*thread : SyncThread.*$/m;

/** Matches the write errors that leave a partial record in the transaction log. */
const OUT_OF_SPACE_PATTERN = /No space left on device|Disk quota exceeded|File too large/;

const MAX_STDERR_LENGTH = 16_384;
/**
 * How long to wait before killing a JVM whose main thread has died. Such a JVM normally exits at once, but another
 * thread can keep it alive.
 */
const MAIN_THREAD_GRACE_MS = 1_000;

type MonitorContext = Pick<MemberContext, 'log' | 'signal' | 'state'>;

/**
 * Watches ZooKeeper's errors, and kills the server after an error that makes it unsafe or useless to keep running. The
 * error is kept, so that the exit message can name the cause.
 */
export class FatalErrorMonitor {
  readonly #context: MonitorContext;
  readonly #lifecycle: Pick<Lifecycle, 'jvm' | 'phase'>;
  #stderrTail = '';
  #fatalLine: string | undefined;
  #hasSeenDigestMismatch = false;
  #loadFailure: Finding | undefined;
  #syncFailures: SyncFailures | undefined;
  #isOnHold = false;
  #isFallbackUnconfirmed = false;
  #errorLog: ErrorLog | undefined;

  constructor(context: MonitorContext, lifecycle: Pick<Lifecycle, 'jvm' | 'phase'>) {
    this.#context = context;
    this.#lifecycle = lifecycle;
  }

  /**
   * The last part of the JVM's stderr. It contains only messages of the Java runtime, because ZooKeeper logs to stdout.
   */
  get stderrTail(): string {
    return this.#stderrTail;
  }

  /**
   * The log line that made the supervisor kill the server. It is undefined if the server was not killed for a logged
   * error.
   */
  get fatalLine(): string | undefined {
    return this.#fatalLine;
  }

  /** Set if the server was stopped because it had lost transactions while loading its data. */
  get loadFailure(): Finding | undefined {
    return this.#loadFailure;
  }

  /** True if the server has fallen back to an older snapshot, and that was refused or is still being checked. */
  get isFallbackUnconfirmed(): boolean {
    return this.#isFallbackUnconfirmed;
  }

  /** Answers the Java extension (see `FallbackHandler`). The server exits after a no. */
  async mayFallBack(loadedZxid: bigint): Promise<boolean> {
    const { log, state } = this.#context;
    this.#isFallbackUnconfirmed = true;
    try {
      // ZooKeeper also reloads its data after a failed or truncating sync, when the files are no longer those of the start.
      const current = { member: state.member, volume: readVolumeState(state.member) };
      const finding = await checkFallback(current, loadedZxid, this.readErrorLog());
      this.#loadFailure ??= finding;
      if (finding !== undefined) return false;
      this.#isFallbackUnconfirmed = false;
      return true;
    } catch (error) {
      log.write('error', `cannot check whether ZooKeeper has loaded all its data: ${getErrorMessage(error)}`);
      return false;
    }
  }

  /** Returns ZooKeeper's recent severe errors. There are none if the user has replaced the logging configuration. */
  readErrorLog(): string {
    return tryOrUndefined(() => this.#errorLog?.read().text) ?? '';
  }

  handleStderr(text: string): void {
    this.#stderrTail = (this.#stderrTail + text).slice(-MAX_STDERR_LENGTH);
    const mainThreadError = MAIN_THREAD_DIED_PATTERN.exec(this.#stderrTail)?.[0];
    if (mainThreadError !== undefined)
      setTimeout(() => this.#killServer(mainThreadError), MAIN_THREAD_GRACE_MS);
  }

  /** Empties the error log of the previous server (see config/render/logging.ts), and watches it for new entries. */
  watchErrorLog(): void {
    const { log, signal, state } = this.#context;
    const path = getSevereLogPath(state.member.config.settings);
    if (path === undefined) return;
    const logFailure = (error: unknown) =>
      log.write(
        'warn',
        `${path} ${describeErrno(error)}; fatal errors in ZooKeeper threads will not be detected`,
      );
    const check = (errorLog: ErrorLog) => {
      try {
        const { text, added } = errorLog.read();
        this.#countSyncFailures(added);
        this.#killAfterFatalError(text);
        if (this.#lifecycle.phase === 'starting') this.#killIfTransactionsWereLost(text).catch(logFailure);
      } catch (error) {
        logFailure(error);
      }
    };
    try {
      const errorLog = new ErrorLog(path);
      this.#errorLog = errorLog;
      watch(path, { persistent: false, signal }, () => check(errorLog)).on('error', logFailure);
    } catch (error) {
      logFailure(error);
    }
  }

  #countSyncFailures(logText: string): void {
    const failures = addSyncFailures(this.#syncFailures, logText, monotonicMs());
    this.#syncFailures = failures;
    if (failures !== undefined && isPermanentSyncFailure(failures) && this.#context.state.isResyncing)
      this.#holdAfterFailedResync(failures);
  }

  #killAfterFatalError(errorLog: string): void {
    const fatalLine = this.#findPartialWriteError(errorLog) ?? findDeadThreadError(errorLog);
    if (fatalLine !== undefined) this.#killServer(fatalLine);
  }

  /**
   * Returns the log line that shows that an ensemble member wrote only part of a record to its transaction log. A
   * standalone server exits after such an error. An ensemble member instead starts a new election and keeps appending
   * to the open file (BufferedOutputStream writes its buffer again). The partial record then lies in the middle of the
   * file, and the next start would lose all acknowledged writes after it.
   */
  #findPartialWriteError(errorLog: string): string | undefined {
    const { settings, ensemble } = this.#context.state.member.config;
    const isStandalone = ensemble.members.length < 2 && settings.membership === 'static';
    return isStandalone || !OUT_OF_SPACE_PATTERN.test(errorLog)
      ? undefined
      : SYNC_THREAD_FAILURE_PATTERN.exec(errorLog)?.[0];
  }

  async #killIfTransactionsWereLost(errorLog: string): Promise<void> {
    if (this.#hasSeenDigestMismatch || !DIGEST_MISMATCH_PATTERN.test(errorLog)) return;
    this.#hasSeenDigestMismatch = true;
    const { jvm } = this.#lifecycle;
    // The check may read a whole snapshot, which takes longer than an election.
    jvm?.send('SIGSTOP');
    try {
      const { observation } = this.#context.state;
      const finding = await detectLostTransactions(observation, errorLog, observation.expectedSnapshotZxid);
      if (finding === undefined) return;
      this.#loadFailure ??= finding;
      jvm?.killGroup();
    } finally {
      jvm?.send('SIGCONT');
    }
  }

  /** Kills the server, unless it has already been killed or is shutting down. */
  #killServer(fatalLine: string): void {
    const { jvm, phase } = this.#lifecycle;
    if (this.#fatalLine !== undefined || phase === 'stopping' || phase === 'stopped') return;
    this.#fatalLine = fatalLine;
    jvm?.killGroup();
    this.#context.log.write(
      'error',
      `ZooKeeper reports "${escapeControlChars(fatalLine)}"; killing the JVM, because ${explainKillDecision(fatalLine)}`,
    );
  }

  /**
   * Keeps ZooKeeper stopped after its sync has failed again and again, because each attempt makes the leader send all
   * its data. It writes the same file as the `hold` command. The supervisor notices the file, stops the server, and
   * waits for the `release` command.
   */
  #holdAfterFailedResync({ count, lastError }: SyncFailures): void {
    if (this.#isOnHold) return;
    this.#isOnHold = true;
    const { log, state } = this.#context;
    const reason = `the data of this member was moved to a quarantine directory, and then the sync from the leader failed ${count} times: ${lastError}`;
    try {
      writeHoldFile(state.member.config.settings.dataDir, reason);
      log.write('error', `${reason}; this member is on hold until you run zk-entrypoint release`);
    } catch (error) {
      log.write('error', `${reason}; ${getErrorMessage(error)}`);
    }
  }
}
