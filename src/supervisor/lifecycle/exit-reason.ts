import { escapeControlChars } from '../../util/escape.ts';
import { ExitCode } from '../../util/exit-codes.ts';
import { formatTimeSpan } from '../../util/units.ts';
import type { StopSignal } from './signals.ts';

/** Why the container exits. It is logged as the last line and written to the termination log. */
export interface ExitReason {
  /** What happened, as the first clause of the message. */
  readonly summary: string;
  /** The exit code of the container, from 0 to 255. */
  readonly exitCode: number;
  /** The time from the first `imok` response to the exit. It is undefined if ZooKeeper never responded. */
  readonly servingMs?: number | undefined;
  /** The cause, if it is known. */
  readonly explanation?: string;
  readonly remedy?: string | undefined;
  /** Set if the program restarts in the same process instead of exiting. */
  readonly startsAgain?: true;
}

/**
 * How the JVM exited. If signal number n killed the JVM, `exitCode` is 128 + n, as in a shell, and `signal` is the name
 * of the signal.
 */
export interface JvmExit {
  readonly exitCode: number;
  readonly signal?: string | undefined;
}

/**
 * What requested the shutdown: a signal, the `hold` command, or a restore. The value `members` means the switch from a
 * static server list to dynamic membership, and `history` means that the other voters have the data of another history.
 */
export type StopCause = StopSignal | 'hold' | 'members' | 'restore' | 'history';

/**
 * Checks whether, after a stop with this cause, the supervisor restarts in the same process instead of exiting. If the
 * container exited, the restart back-off of the kubelet could add up to five minutes of downtime.
 */
export function restartsInPlace(cause: StopCause): boolean {
  return cause === 'hold' || cause === 'members' || cause === 'restore' || cause === 'history';
}

/** A shutdown in progress. There is at most one per run of the supervisor. */
export interface StopState {
  cause: StopCause;
  progress: 'SIGTERM not sent yet' | 'SIGTERM sent' | 'SIGKILL sent';
}

interface ExitContext {
  readonly stop: StopState | undefined;
  readonly stopTimeoutMs: number;
  /** Undefined if ZooKeeper never responded. */
  readonly servingMs: number | undefined;
}

/**
 * The exit codes of a JVM that stopped normally: 0, or 128 plus the number of SIGINT or SIGTERM. A signal produces the
 * same code whether or not the JVM has installed its signal handler yet.
 */
const CLEAN_STOP_EXIT_CODES = [0, 128 + 2, 128 + 15];

/**
 * Turns a JVM exit into the exit reason of the container. The container uses the JVM's exit code, except in the cases
 * listed in docs/operations.md. If a failure is returned without an `explanation`, the caller determines its cause.
 */
export function classifyJvmExit(exit: JvmExit, { stop, stopTimeoutMs, servingMs }: ExitContext): ExitReason {
  const reason =
    stop === undefined ? classifyUnexpectedExit(exit) : classifyRequestedExit(exit, stop, stopTimeoutMs);
  return servingMs === undefined
    ? { ...reason, summary: `${reason.summary} during startup` }
    : { ...reason, servingMs };
}

function classifyUnexpectedExit({ exitCode, signal }: JvmExit): ExitReason {
  // An unexpected exit with code 0 is turned into a failure code. Otherwise Kubernetes would report that the container
  // completed successfully.
  if (exitCode === 0) return { summary: 'ZooKeeper exited unexpectedly with code 0', exitCode: ExitCode.bug };
  return { summary: `ZooKeeper ${describeExit(signal)}`, exitCode };
}

function classifyRequestedExit(
  { exitCode, signal }: JvmExit,
  { cause, progress }: StopState,
  stopTimeoutMs: number,
): ExitReason {
  if (progress === 'SIGKILL sent' && exitCode === ExitCode.killed)
    return {
      summary: `ZooKeeper did not stop within ${formatTimeSpan(stopTimeoutMs)} of SIGTERM and was killed`,
      exitCode,
      explanation: 'the shutdown of ZooKeeper hung or the machine is too slow; no acknowledged write is lost',
      remedy:
        'send SIGQUIT during shutdown to get a thread dump, or raise ZK_STOP_TIMEOUT and keep terminationGracePeriodSeconds above it',
    };
  const causeDescription = describeStopCause(cause);
  if (!CLEAN_STOP_EXIT_CODES.includes(exitCode))
    return {
      summary: `ZooKeeper ${describeExit(signal)} during the shutdown requested by ${causeDescription}`,
      exitCode,
    };
  const reason = {
    summary: `ZooKeeper stopped as requested by ${causeDescription}`,
    exitCode: ExitCode.stopped,
  };
  return restartsInPlace(cause) ? { ...reason, startsAgain: true } : reason;
}

function describeExit(signal: string | undefined): string {
  return signal === undefined ? 'exited' : `was killed by ${signal}`;
}

/** Returns the name of what requested a shutdown, for use in messages. */
export function describeStopCause(cause: StopCause): string {
  if (cause === 'hold') return 'zk-entrypoint hold';
  if (cause === 'restore') return 'a restore';
  if (cause === 'history') return 'a conflict with another history';
  return cause === 'members' ? 'the switch to dynamic membership' : cause;
}

/** Returns the exit reason for an uncaught error in zk-entrypoint during startup. */
export function createInternalErrorExitReason(message: string): ExitReason {
  return {
    summary: 'zk-entrypoint failed with an internal error',
    exitCode: ExitCode.bug,
    explanation: message,
    remedy: 'please report this bug to the maintainers of zk-entrypoint, and include the log',
  };
}

/**
 * The kubelet reads at most this many bytes of a termination message (see "Determine the Reason for Pod Failure" in the
 * Kubernetes documentation).
 */
const TERMINATION_MESSAGE_BYTES = 4_096;

/**
 * The cause in a termination message is shortened to this length, so that the remedy after it is not cut off. The full
 * cause is repeated after the remedy. All containers of a pod share 12 KiB of termination messages, so each may get
 * only a few hundred bytes (Kubernetes, "Determine the Reason for Pod Failure").
 */
const MAX_SHORT_CAUSE_LENGTH = 300;

/**
 * Formats a reason as `SUMMARY (exit code 3, uptime 3 h 12 min). Cause: CAUSE. Next step: REMEDY`. Line breaks
 * are escaped, because a second line would be a separate log event.
 */
export function formatExitReason({
  summary,
  exitCode,
  servingMs,
  explanation = '',
  remedy,
}: ExitReason): string {
  // The message says "uptime" and not "served for", because ZooKeeper responds to `ruok` before it has loaded its data
  // or joined a quorum.
  const uptime = servingMs === undefined ? '' : `, uptime ${formatTimeSpan(servingMs)}`;
  const isCauseShortened = Boolean(remedy) && explanation.length > MAX_SHORT_CAUSE_LENGTH;
  const parts = [
    `${summary} (exit code ${exitCode}${uptime})`,
    explanation &&
      `Cause: ${isCauseShortened ? escapeControlChars(explanation, MAX_SHORT_CAUSE_LENGTH) : explanation}`,
    remedy && `Next step: ${remedy}`,
    isCauseShortened && `Full cause: ${explanation}`,
  ];
  return escapeControlChars(parts.filter(Boolean).join('. ').trim());
}

/** Returns the formatted reason, truncated to `maxBytes` of UTF-8 at a character boundary. */
export function formatTerminationMessage(reason: ExitReason, maxBytes = TERMINATION_MESSAGE_BYTES): string {
  const line = formatExitReason(reason);
  return line.slice(0, new TextEncoder().encodeInto(line, new Uint8Array(maxBytes)).read);
}
