import { watch } from 'node:fs';
import { getSevereLogPath } from '../../config/render/logging.ts';
import type { PlanInput } from '../../config/render/plan-input.ts';
import { describeErrno, getErrorMessage } from '../../platform/errors.ts';
import { readText, tryReadText } from '../../platform/fs/read.ts';
import { writeRenderedFile } from '../../platform/fs/write.ts';
import { writeHoldFile } from '../../storage/io/marker-files.ts';
import { escapeControlChars } from '../../util/escape.ts';
import type { MemberContext } from '../context.ts';
import {
  explainKillDecision,
  findDeadThreadError,
  MAIN_THREAD_DIED_PATTERN,
} from '../diagnosis/zookeeper-errors.ts';
import type { Lifecycle } from '../lifecycle/lifecycle.ts';
import { DIGEST_MISMATCH_PATTERN, detectLostTransactions } from '../startup/load-failure.ts';

/** Matches the failure of the thread that writes the transaction log (SyncRequestProcessor). */
const SYNC_THREAD_FAILURE_PATTERN = /^.*thread : SyncThread.*$/m;

/** Matches the write errors that leave a partial record in the transaction log. */
const OUT_OF_SPACE_PATTERN = /No space left on device|Disk quota exceeded|File too large/;

/**
 * Matches an exception during the sync from the leader (Learner.syncWithLeader), except for temporary ones: a lost
 * connection, or a NullPointerException, which concurrent writes can cause (ZOOKEEPER-4394).
 */
const LEADER_SYNC_FAILURE_PATTERN =
  /^(?!Caused by|java\.net\.|java\.io\.EOF|javax\.net\.|java\.lang\.NullPointer)(\S.*)\n(?:\t.*\n)*?\t.*syncWithLeader/m;

/**
 * The initial content of the file to which ZooKeeper logs severe errors. The single newline makes the file system
 * allocate a block, so that ZooKeeper can still log an error when the disk is full.
 */
const INITIAL_ERROR_LOG = {
  mode: 0o644,
  content: '\n',
  onlyIfAbsent: false,
  remade: true,
} as const;

const MAX_STDERR_LENGTH = 16_384;
/**
 * How long to wait before killing a JVM whose main thread has died. Such a JVM normally exits at once, but another
 * thread can keep it alive.
 */
const MAIN_THREAD_GRACE_MS = 1_000;

/**
 * Reads the file to which ZooKeeper logs its severe errors. Returns an empty string if the user has replaced the
 * logging configuration, because ZooKeeper then does not write that file.
 */
export function readErrorLog(settings: PlanInput['settings']): string {
  const path = getSevereLogPath(settings);
  return (path && tryReadText(path)) ?? '';
}

/**
 * Watches ZooKeeper's errors, and kills the server after an error that makes it unsafe or useless to keep running. The
 * error is kept, so that the exit message can name the cause.
 */
export class FatalErrorMonitor {
  readonly #context: Pick<MemberContext, 'log' | 'signal' | 'state'>;
  readonly #lifecycle: Pick<Lifecycle, 'jvm' | 'phase'>;
  #stderrTail = '';
  #fatalLine: string | undefined;
  #hasSeenDigestMismatch = false;
  #hasLostTransactions = false;

  constructor(
    context: Pick<MemberContext, 'log' | 'signal' | 'state'>,
    lifecycle: Pick<Lifecycle, 'jvm' | 'phase'>,
  ) {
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

  /** True if the server was killed because it had lost transactions while loading its data. */
  get hasLostTransactions(): boolean {
    return this.#hasLostTransactions;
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
    const checkErrorLog = () => {
      try {
        const errorLog = readText(path);
        this.#handleErrorLog(errorLog);
        if (this.#lifecycle.phase === 'starting')
          this.#killIfTransactionsWereLost(errorLog).catch(logFailure);
      } catch (error) {
        logFailure(error);
      }
    };
    try {
      writeRenderedFile({ ...INITIAL_ERROR_LOG, path });
      watch(path, { persistent: false, signal }, checkErrorLog).on('error', logFailure);
    } catch (error) {
      logFailure(error);
    }
  }

  #handleErrorLog(errorLog: string): void {
    const syncError = LEADER_SYNC_FAILURE_PATTERN.exec(errorLog)?.[1];
    if (syncError !== undefined && this.#context.state.isResyncing) this.#holdAfterFailedResync(syncError);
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
    if ((await detectLostTransactions(this.#context.state.observation, errorLog)) === undefined) return;
    this.#hasLostTransactions = true;
    this.#lifecycle.jvm?.killGroup();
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
   * Keeps ZooKeeper stopped after its sync from the leader has failed, because the sync would fail again after every
   * restart. It writes the same file as the `hold` command. The supervisor notices the file, stops the server, and
   * waits for the `release` command.
   */
  #holdAfterFailedResync(syncError: string): void {
    const { log, state } = this.#context;
    const reason = `the data of this member was moved to a quarantine directory, and then the sync from the leader failed: ${syncError}`;
    try {
      writeHoldFile(state.member.config.settings.dataDir, reason);
      log.write('error', `${reason}; this member is on hold until you run zk-entrypoint release`);
    } catch (error) {
      log.write('error', `${reason}; ${getErrorMessage(error)}`);
    }
  }
}
