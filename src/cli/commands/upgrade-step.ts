import { setTimeout as sleep } from 'node:timers/promises';
import { replaceFileSync } from '../../platform/fs/write.ts';
import { writeTerminationLog } from '../../platform/logging/termination-log.ts';
import { readApiAccess, readStatefulSetSize } from '../../platform/network/kubernetes-api.ts';
import { connectFromPod } from '../../plugin/io/api-cluster.ts';
import { type Cluster, InterruptedError, ignoreFailure, type Session } from '../../plugin/session.ts';
import { runController } from '../../plugin/upgrade/controller.ts';
import { checkRollback, checkUpgrade, prepareUpgrade } from '../../plugin/upgrade/prepare.ts';
import { getControllerName } from '../../plugin/upgrade/release.ts';
import { rollOut } from '../../plugin/upgrade/roll-out.ts';
import { formatRecordPatch } from '../../plugin/upgrade/roll-out-record.ts';
import { waitForController, waitForImage, waitForJob } from '../../plugin/upgrade/wait.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import type { FlagsOf } from '../definitions.ts';
import { printLines } from '../output.ts';

const API_TIMEOUT_MS = 5_000;
/** Keeps the log of the kustomize Job, which is otherwise deleted within minutes so that it can run again. */
const FAILED_JOB_TTL_SECONDS = 86_400;
/** The startup probe of the controller looks for this file. */
const READY_FILE = '/dev/shm/ready';

/** One stream keeps the lines of the Job's log in order. */
const print = (text: string) => printLines(text.split('\n'));

/**
 * Runs `zk-entrypoint upgrade-step`, which is the code of `kubectl zk` in a pod. The chart must also work with earlier
 * images, so it selects the steps of its hooks with a variable, whose new values those images ignore.
 */
export async function upgradeStep(
  step: 'prepare' | 'roll-out' | 'control' | 'watch-image' | 'read-size',
  name: string,
  { replicas, observers = 0, timeout }: FlagsOf<'upgrade-step'>,
): Promise<number> {
  if (step === 'read-size') return printSize(name);
  if (step === 'prepare' && replicas === undefined)
    throw new CliError(ExitCode.wrongFlags, 'prepare needs --replicas');
  const { UPGRADE_STEP: variant, UPGRADE_JOB: job = '', UPGRADE_RELEASE: release = '' } = process.env;
  const controller = new AbortController();
  const { signal } = controller;
  for (const name of ['SIGTERM', 'SIGINT']) process.on(name, () => controller.abort());
  const cluster = connectFromPod({
    readAccess: () => readApiAccess(process.env),
    statefulSet: name,
    signal,
    print,
  });
  const session = openSession(cluster, signal);
  const preflightPod = `${name}-preflight`;
  const wanted = { voters: replicas ?? 0, observers };
  try {
    if (step === 'watch-image') await waitForImage(session, preflightPod);
    else if (step === 'control')
      await runController(session, {
        name,
        checksum: process.env['UPGRADE_CHECKSUM'] ?? '',
        hasObservers: observers > 0,
        timeoutMs: timeout,
        writeRecord: (record) =>
          cluster.mergePatch('configmaps', getControllerName(name), formatRecordPatch(record)),
        markReady: () => replaceFileSync(READY_FILE, '', 0o644),
      });
    else if (variant === 'wait-for-controller') await waitForController(session, name);
    else if (variant === 'wait') await waitForJob(session, job);
    else if (variant === 'check') await checkUpgrade(session, name, wanted);
    else if (variant === 'check-rollback') await checkRollback(session, name, wanted, release);
    else if (step === 'prepare') await prepareUpgrade(session, name, wanted);
    else await rollOut(session, name, timeout);
    return 0;
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    print(`error: ${error.message}`);
    // `kubectl zk status` and the step `wait` read the cause from the pod's status.
    writeTerminationLog('/dev/termination-log', error.message);
    if (error instanceof InterruptedError) return error.exitCode;
    // The other container would keep the pod Pending. Unlike a deleted pod, one that exceeds its deadline keeps its log.
    if (step === 'watch-image')
      await cluster
        .mergePatch('pods', preflightPod, { spec: { activeDeadlineSeconds: 1 } })
        .catch(ignoreFailure);
    else if (variant === undefined && job !== '')
      await cluster
        .mergePatch('jobs', job, { spec: { ttlSecondsAfterFinished: FAILED_JOB_TTL_SECONDS } })
        .catch(ignoreFailure);
    return error.exitCode;
  }
}

/** Runs in a member, and makes the request that the member makes when it stops. */
async function printSize(name: string): Promise<number> {
  const size = await readStatefulSetSize(name, process.env, API_TIMEOUT_MS);
  if (size === undefined) print('it has no ServiceAccount token');
  else print('problem' in size ? `the API server ${size.problem}` : String(size.replicas));
  return size === undefined || 'problem' in size ? ExitCode.noAnswer : 0;
}

function openSession(cluster: Cluster, signal: AbortSignal): Session {
  const refuseFiles = (): never => {
    throw new Error('an upgrade Job uses no files');
  };
  return {
    cluster,
    container: undefined,
    targetFlags: `-n ${cluster.namespace}`,
    isInteractive: false,
    screen: undefined,
    print,
    log: print,
    showTransient() {},
    writeOutput: refuseFiles,
    createTemporaryFile: refuseFiles,
    openInput: refuseFiles,
    now: () => Math.round(performance.timeOrigin + performance.now()),
    sleep: (ms) =>
      sleep(ms, undefined, { signal }).catch(() => {
        throw new InterruptedError();
      }),
  };
}
