import type { SupervisorPhase } from '../../health/supervisor-state.ts';
import { ExitCode } from '../../util/exit-codes.ts';
import { formatTimeSpan } from '../../util/units.ts';
import {
  classifyJvmExit,
  createInternalErrorExitReason,
  describeStopCause,
  type ExitReason,
  type JvmExit,
  restartsInPlace,
  type StopCause,
  type StopState,
} from './exit-reason.ts';
import { type CaughtSignal, isStopSignal } from './signals.ts';

/**
 * The time limits of a shutdown: ZK_STOP_WAIT (0 if there are no peers to wait for), ZK_STOP_DELAY and
 * ZK_STOP_TIMEOUT.
 */
export interface StopTimeouts {
  readonly stopWaitMs: number;
  readonly stopDelayMs: number;
  readonly stopTimeoutMs: number;
}

/** A handle to the JVM process. */
export interface Jvm {
  /** Undefined if `java` could not be executed. */
  readonly pid?: number;
  /** The start time in milliseconds since the Unix epoch. */
  readonly startedAtMs?: number;
  /** Resolves with the exit of the JVM, or with the reason why it could not be started. Never rejects. */
  readonly exited: Promise<JvmExit | ExitReason>;
  /** Sends a signal to the JVM only, not to its process group. */
  send(signal: 'SIGTERM' | 'SIGQUIT' | 'SIGSTOP' | 'SIGCONT'): void;
  /** Sends SIGKILL to every remaining process in the JVM's process group. */
  killGroup(): void;
  /** Sends a request to the Java extension (Supervisor.java). Does nothing without the extension. */
  request?(request: 'step-down' | 'refuse-clients' | 'admit-clients'): void;
}

/** The side effects of the lifecycle, which tests replace with fakes. None of them throws or rejects. */
export interface LifecycleDeps {
  /** Returns the time of a monotonic clock. */
  nowMs(): number;
  sleep(ms: number): Promise<unknown>;
  log(
    level: 'info' | 'warn' | 'error',
    message: string,
    fields?: Readonly<Record<string, string | number>>,
  ): void;
  /** Runs all startup steps before the JVM is spawned. Returns an exit reason if startup is refused. */
  prepare(): Promise<StopTimeouts | ExitReason>;
  spawn(): Jvm;
  /** Waits up to `timeoutMs` until the other members and the clients no longer depend on this member. */
  waitForPeers(timeoutMs: number, cause: StopCause): Promise<unknown>;
  /** Runs just before SIGTERM is sent to a server that has responded. It must return quickly, and never reject. */
  beforeSigterm?(): Promise<void> | undefined;
}

/** Why the supervisor is exiting. `exit` describes the exit of the JVM, and is set only if a JVM was started. */
export interface LifecycleResult {
  readonly reason: ExitReason;
  readonly exit?: JvmExit;
}

/** How long the JVM may take to exit after SIGKILL before an error is logged. */
const KILL_WAIT_MS = 2_000;

/**
 * The state machine of the container. It starts at most one JVM, stops that JVM at most once, and returns the reason
 * why the container exits.
 */
export class Lifecycle {
  readonly #deps: LifecycleDeps;
  phase: SupervisorPhase = 'preparing';
  #phaseStartMs: number;
  jvm: Jvm | undefined;
  /** The time from spawning the JVM to its first `imok` response. */
  startedInMs: number | undefined;
  #firstResponseAtMs: number | undefined;
  #timeouts: StopTimeouts = { stopWaitMs: 0, stopDelayMs: 0, stopTimeoutMs: 0 };
  #stop: StopState | undefined;
  /**
   * True once a stop signal has been received, in any phase. The supervisor must then exit, even if it was about to
   * restart in the same process.
   */
  hasReceivedStopSignal = false;
  readonly #ignoredSignals = new Set<CaughtSignal>();
  readonly #abortedStartup = Promise.withResolvers<ExitReason>();

  constructor(deps: LifecycleDeps) {
    this.#deps = deps;
    this.#phaseStartMs = deps.nowMs();
  }

  /** Prepares and runs the JVM. Resolves when the JVM has exited, or when startup is refused or aborted. */
  async run(): Promise<LifecycleResult> {
    try {
      const startupResult = await Promise.race([this.#abortedStartup.promise, this.#deps.prepare()]);
      // A stop request takes precedence, even if it arrived in the same event loop iteration in which the startup steps
      // finished.
      if (this.phase === 'stopped') return { reason: await this.#abortedStartup.promise };
      if ('summary' in startupResult) return { reason: startupResult };
      this.#timeouts = startupResult;
      this.#enterPhase('starting');
      const jvm = this.#deps.spawn();
      this.jvm = jvm;
      if (jvm.pid !== undefined) this.#deps.log('info', 'started the JVM', { pid: jvm.pid });
      const exit = await jvm.exited;
      if ('summary' in exit) return { reason: exit };
      jvm.killGroup();
      const firstResponseAtMs = this.#firstResponseAtMs;
      const servingMs =
        firstResponseAtMs === undefined ? undefined : Math.round(this.#deps.nowMs() - firstResponseAtMs);
      return { reason: classifyJvmExit(exit, { stop: this.#stop, servingMs, ...startupResult }), exit };
    } finally {
      this.phase = 'stopped';
    }
  }

  /** Records the first `imok` response. */
  recordFirstResponse(): void {
    if (this.phase !== 'starting') return;
    const startedInMs = Math.round(this.#deps.nowMs() - this.#phaseStartMs);
    this.#enterPhase('serving');
    this.startedInMs = startedInMs;
    this.#firstResponseAtMs = this.#phaseStartMs;
    this.#deps.log('info', 'ZooKeeper is responding', { startedInMs });
  }

  /**
   * Requests the shutdown. The phase changes immediately, so the member becomes unready before any waiting
   * starts.
   */
  stop(cause: StopCause): void {
    const causeDescription = describeStopCause(cause);
    if (this.phase === 'stopped') return;
    if (this.jvm === undefined) {
      // The switch to dynamic membership only applies to a running server.
      if (cause === 'members') return;
      this.#deps.log('info', `${causeDescription}: aborting startup`);
      // A requested stop is not a failure, so the exit code is 0.
      const stoppedReason = {
        summary: `stopped by ${causeDescription} before the JVM was started`,
        exitCode: ExitCode.stopped,
      };
      const startsAgain = cause === 'restore' || cause === 'hold';
      this.#abortStartup(startsAgain ? { ...stoppedReason, startsAgain } : stoppedReason);
    } else if (this.#stop === undefined) {
      this.#enterPhase('stopping');
      this.#deps.log('info', `stopping: ${causeDescription}`);
      this.#stop = { cause, progress: 'SIGTERM not sent yet' };
      void this.#stopJvm(this.jvm, this.#stop);
    } else if (!restartsInPlace(cause)) {
      // A stop signal has arrived during a shutdown. If that shutdown was going to restart the supervisor in the same
      // process, cancel the restart, so that the container exits.
      if (restartsInPlace(this.#stop.cause)) this.#stop.cause = cause;
      this.#deps.log('info', `${cause}: shutdown is already in progress`);
    }
  }

  /**
   * Stops the JVM. It first waits until the peers no longer need this member, and then for ZK_STOP_DELAY. It then sends
   * SIGTERM, followed by SIGKILL if the JVM has not exited after ZK_STOP_TIMEOUT.
   */
  async #stopJvm(jvm: Jvm, stop: StopState): Promise<void> {
    const { stopWaitMs, stopDelayMs, stopTimeoutMs } = this.#timeouts;
    const startMs = this.#deps.nowMs();
    const hasExited = () => this.phase === 'stopped';
    // A restore skips all waiting, because it stops all members at once. So does a server that must not join its
    // peers. The wait for the peers is also skipped if the
    // server has never responded.
    const isGraceful = stop.cause !== 'restore' && stop.cause !== 'history';
    if (isGraceful && stopWaitMs > 0 && this.#firstResponseAtMs !== undefined)
      await this.#deps.waitForPeers(stopWaitMs, stop.cause);
    // Leaving the ensemble may take longer than ZK_STOP_WAIT. The JVM then gets less time, so that the grace period holds.
    const overrunMs = Math.max(0, Math.floor((this.#deps.nowMs() - startMs - stopWaitMs) / 1_000) * 1_000);
    const timeoutMs = Math.max(0, stopTimeoutMs - overrunMs);
    this.#timeouts = { ...this.#timeouts, stopTimeoutMs: timeoutMs };
    if (isGraceful && stopDelayMs > 0 && !hasExited()) await this.#deps.sleep(stopDelayMs);
    if (isGraceful && this.#deps.beforeSigterm && this.#firstResponseAtMs !== undefined && !hasExited())
      await this.#deps.beforeSigterm();
    if (hasExited()) return;
    const timeoutText = formatTimeSpan(timeoutMs);
    jvm.send('SIGTERM');
    stop.progress = 'SIGTERM sent';
    this.#deps.log('info', `SIGTERM sent to the JVM, which has ${timeoutText} to stop`);
    await this.#deps.sleep(timeoutMs);
    if (hasExited()) return;
    jvm.killGroup();
    stop.progress = 'SIGKILL sent';
    this.#deps.log(
      'warn',
      `the JVM did not stop within ${timeoutText}, so SIGKILL was sent to its process group`,
    );
    await this.#deps.sleep(KILL_WAIT_MS);
    if (hasExited()) return;
    const causeAndRemedy = 'it is probably blocked on disk I/O, so check its volumes and the node';
    this.#deps.log('error', `the JVM has not exited after SIGKILL: ${causeAndRemedy}`);
  }

  /** Handles a signal to the supervisor. Only stop signals change the state. */
  handleSignal(signal: CaughtSignal): void {
    const { jvm, phase } = this;
    this.hasReceivedStopSignal ||= isStopSignal(signal);
    if (phase === 'stopped') return;
    if (isStopSignal(signal)) return this.stop(signal);
    if (signal === 'SIGUSR1') return this.#deps.log('info', this.#describeState());
    if (signal !== 'SIGQUIT') return this.#ignoreSignal(signal);
    if (jvm === undefined) return this.#ignoreSignal(signal, ' because the JVM has not started yet');
    jvm.send(signal);
    this.#deps.log('info', 'SIGQUIT was forwarded to the JVM, which prints a thread dump');
  }

  /** Logs each signal only once, because a profiler sends many per second. */
  #ignoreSignal(signal: CaughtSignal, reason = ''): void {
    if (!this.#ignoredSignals.has(signal)) this.#deps.log('warn', `${signal} is ignored${reason}`);
    this.#ignoredSignals.add(signal);
  }

  /**
   * Handles an uncaught error in zk-entrypoint. During startup, the error aborts the startup. A running server is never
   * stopped, because the same bug could then stop all members at about the same time.
   */
  handleInternalError(message: string): void {
    if (this.phase === 'stopped') return;
    if (this.jvm === undefined) this.#abortStartup(createInternalErrorExitReason(message));
    else this.#deps.log('error', `internal error in zk-entrypoint (ZooKeeper keeps running): ${message}`);
  }

  /** Describes the state for the log, for example `serving for 3 h 12 min, JVM pid 17`. */
  #describeState(): string {
    const phaseDescription = `${this.phase} for ${formatTimeSpan(this.#deps.nowMs() - this.#phaseStartMs)}`;
    if (this.jvm === undefined) return `${phaseDescription}, no JVM yet`;
    const { cause, progress } = this.#stop ?? {};
    return `${phaseDescription}, JVM pid ${this.jvm.pid}${cause ? `, requested by ${describeStopCause(cause)}, ${progress}` : ''}`;
  }

  #enterPhase(phase: SupervisorPhase): void {
    this.phase = phase;
    this.#phaseStartMs = this.#deps.nowMs();
  }

  #abortStartup(reason: ExitReason): void {
    this.phase = 'stopped';
    this.#abortedStartup.resolve(reason);
  }
}
