/** Connects the controller and the upgrade Jobs to their pod: its ServiceAccount, its signals and its log. */

import { createClock } from '../../operations/io/clock.ts';
import type { Session } from '../../operations/session.ts';
import { writeTerminationLog } from '../../platform/logging/termination-log.ts';
import { readApiAccess } from '../../platform/network/kubernetes-api.ts';
import { CliError } from '../../util/exit-codes.ts';
import { type ApiCluster, connectFromPod } from './api-cluster.ts';

export interface PodSession extends Session {
  readonly cluster: ApiCluster;
}

/** Runs `action` for the StatefulSet of the voters, and returns the exit code. SIGTERM interrupts it. */
export async function runInPod(
  statefulSet: string,
  printLines: (lines: readonly string[]) => void,
  action: (session: PodSession) => Promise<void>,
): Promise<number> {
  const controller = new AbortController();
  const { signal } = controller;
  for (const name of ['SIGTERM', 'SIGINT']) process.on(name, () => controller.abort());
  // One stream keeps the lines of the pod's log in order.
  const print = (text: string) => printLines(text.split('\n'));
  const cluster = connectFromPod({
    readAccess: () => readApiAccess(process.env),
    statefulSet,
    signal,
    print,
  });
  const refuseFiles = (): never => {
    throw new Error('the controller and the upgrade Jobs use no files');
  };
  try {
    await action({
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
      ...createClock(signal),
    });
    return 0;
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    print(`error: ${error.message}`);
    // `kubectl zk status` reads the cause from the pod's status.
    writeTerminationLog('/dev/termination-log', error.message);
    return error.exitCode;
  }
}
