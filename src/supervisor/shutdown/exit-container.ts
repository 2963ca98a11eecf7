import { setImmediate as handlePendingSignals } from 'node:timers/promises';
import { settingDefinitions } from '../../config/settings/table.ts';
import { withTimeout } from '../../platform/clock.ts';
import { getErrorMessage } from '../../platform/errors.ts';
import type { Log } from '../../platform/logging/logger.ts';
import type { OutputForwarder } from '../../platform/logging/output-forwarder.ts';
import { writeTerminationLog } from '../../platform/logging/termination-log.ts';
import { exitViaExecve } from '../../platform/process/exit.ts';
import { restartInPlace } from '../../platform/process/init.ts';
import { deleteUnfinishedSnapshots, findFullDirectory } from '../../storage/io/free-space.ts';
import type { VolumeLock } from '../../storage/io/volume-lock.ts';
import { NO_REACH, type Reach } from '../../storage/reach.ts';
import { type ExitReason, formatExitReason, formatTerminationMessage } from '../lifecycle/exit-reason.ts';
import type { Lifecycle, LifecycleResult } from '../lifecycle/lifecycle.ts';
import { stopSignals } from '../lifecycle/signals.ts';
import type { ReachRecorder } from '../tasks/record-reach.ts';
import { diagnoseJvmExit, type ExitEvidence } from './explain-exit.ts';

/**
 * The time limit for finding out why the JVM exited. The limit is generous, because Java may have to be run several
 * times to find out which flag it rejects.
 */
const DIAGNOSIS_TIMEOUT_MS = 15_000;
/**
 * How long to wait for the JVM's remaining output to be forwarded. If nothing can be written for this long, the output
 * is assumed to have no reader.
 */
const OUTPUT_IDLE_TIMEOUT_MS = 1_000;
/**
 * How long to wait for the volume lock to be released, in case the file system hangs. The kernel releases the lock
 * anyway when this process exits.
 */
const VOLUME_RELEASE_TIMEOUT_MS = 1_000;
/** The time limit for reading the end of the transaction log, in case the file system hangs. */
const REACH_TIMEOUT_MS = 2_000;
/** The time limit for flushing the log before the exit. A busy machine can need half of this time. */
const LOG_FLUSH_TIMEOUT_MS = 1_000;

/**
 * The sources from which the cause of a JVM exit is determined. Each may be undefined, because the supervisor can exit
 * before the startup has created it.
 */
type PartialExitEvidence = { readonly [Key in keyof ExitEvidence]: ExitEvidence[Key] | undefined };

/** The state of the supervisor when it exits. */
export interface ExitContext extends PartialExitEvidence {
  readonly log: Log;
  readonly lifecycle: Lifecycle;
  readonly lock: VolumeLock;
  readonly outputForwarder: OutputForwarder;
  readonly reachRecorder?: ReachRecorder | undefined;
}

/** Reports the exit reason, releases the volume, and returns the exit code of the container. Every step has a timeout. */
export async function exitContainer(context: ExitContext, lifecycleResult: LifecycleResult): Promise<number> {
  await context.outputForwarder.waitForDrain(OUTPUT_IDLE_TIMEOUT_MS);
  const reason = await reportExitReason(context, lifecycleResult);
  const reach = await withTimeout(REACH_TIMEOUT_MS, measureReach(context), undefined);
  const releaseAttempt = releaseVolume(context, reason, reach ?? NO_REACH).then(
    () => true,
    () => true,
  );
  const isVolumeResponsive = await withTimeout(VOLUME_RELEASE_TIMEOUT_MS, releaseAttempt, false);
  await context.log.flush(LOG_FLUSH_TIMEOUT_MS);
  if (reason.startsAgain) await restartUnlessStopped(context.lifecycle);
  if (!isVolumeResponsive || reach === undefined) exitViaExecve(reason.exitCode);
  return reason.exitCode;
}

/**
 * Restarts the supervisor in this process, unless it has received a stop signal. Node runs signal handlers only from the
 * event loop, so a signal that it caught just before execve(2) would be lost. From the check on, a stop signal therefore
 * has its default action, and terminates the process.
 */
async function restartUnlessStopped(lifecycle: Lifecycle): Promise<void> {
  // The first turn may belong to an iteration of the event loop that has already polled for signals.
  await handlePendingSignals();
  await handlePendingSignals();
  for (const signal of stopSignals) process.removeAllListeners(signal);
  if (!lifecycle.hasReceivedStopSignal) restartInPlace();
}

/** Writes the exit reason to the termination log and to the log, and returns it with its diagnosis. */
export async function reportExitReason(
  context: ExitContext,
  lifecycleResult: LifecycleResult,
): Promise<ExitReason> {
  const { log } = context;
  // If the settings are invalid, the path of the termination log is read directly from the environment variable. If no
  // path is set, the default path of the kubelet is used.
  const configuredPath =
    context.resolution?.config?.settings.terminationLog ??
    process.env[settingDefinitions.terminationLog.variable]?.trim();
  const terminationLogPath = configuredPath || '/dev/termination-log';
  if (lifecycleResult.reason.startsAgain) {
    // The container keeps running. If it were killed later, the kubelet would report this message as the cause.
    log.write('info', `${lifecycleResult.reason.summary}; the supervisor restarts`);
    return lifecycleResult.reason;
  }
  // Write the basic exit reason first, because finding the detailed cause can be slow or may never finish.
  writeTerminationLog(terminationLogPath, formatTerminationMessage(lifecycleResult.reason));
  const reason = await withTimeout(
    DIAGNOSIS_TIMEOUT_MS,
    diagnoseIfUnexplained(context, lifecycleResult),
    lifecycleResult.reason,
  );
  const writeProblem = writeTerminationLog(terminationLogPath, formatTerminationMessage(reason));
  if (writeProblem !== undefined)
    log.write('warn', `${terminationLogPath} ${writeProblem}; the exit reason is not written there`);
  log.write(reason.exitCode === 0 ? 'info' : 'error', formatExitReason(reason));
  return reason;
}

async function diagnoseIfUnexplained(
  context: ExitContext,
  { reason, exit }: LifecycleResult,
): Promise<ExitReason> {
  const { resolution, member, fatalErrorMonitor, oomKillsAtStart } = context;
  const isExplained = reason.exitCode === 0 || reason.explanation !== undefined;
  if (isExplained || exit === undefined || !resolution || !member || !fatalErrorMonitor) return reason;
  try {
    return await diagnoseJvmExit({ resolution, member, fatalErrorMonitor, oomKillsAtStart }, reason, exit);
  } catch (error) {
    // The fault that stopped the server may also prevent its diagnosis.
    context.log.write('warn', `the exit of the JVM could not be diagnosed: ${getErrorMessage(error)}`);
    return reason;
  }
}

/** Finds out how far the volume has reached. If that fails, the state file keeps the record of the running server. */
async function measureReach({ reachRecorder, lifecycle, fatalErrorMonitor }: ExitContext): Promise<Reach> {
  if (reachRecorder === undefined || lifecycle.jvm?.pid === undefined) return NO_REACH;
  // A record of files that may have a gap would vouch for them at the next start.
  if (fatalErrorMonitor?.isFallbackUnconfirmed || fatalErrorMonitor?.loadFailure) return NO_REACH;
  return reachRecorder.measureAfterExit().catch(() => NO_REACH);
}

/**
 * Records the exit in the state file, and releases the volume lock. Call this function after the exit reason is
 * reported, because a faulty volume may have caused the exit and may block these writes.
 */
async function releaseVolume(
  { member, lifecycle, lock }: ExitContext,
  reason: ExitReason,
  reach: Reach,
): Promise<void> {
  if (member !== undefined && lifecycle.jvm?.pid !== undefined) {
    const { settings, distribution } = member.state.member.config;
    const recordExit = () => member.stateFile.recordExit({ isClean: reason.exitCode === 0, reach });
    const isRecorded = await recordExit();
    // Without this update of the state file, the next start can mistake an unfinished snapshot for a corrupt one from
    // the leader. Deleting that snapshot also frees space for the update.
    if (!isRecorded && lock.volume !== undefined && (await findFullDirectory(settings)) !== undefined) {
      await deleteUnfinishedSnapshots(lock.volume, distribution.version, reach).catch(() => undefined);
      await recordExit();
    }
  }
  // The lock is released only after the state file is written, because the next supervisor reads that file as soon as
  // it has the lock.
  await lock.release();
}
