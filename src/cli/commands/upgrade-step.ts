import { setTimeout as sleep } from 'node:timers/promises';
import { readApiAccess } from '../../platform/network/kubernetes-api.ts';
import { connectFromPod } from '../../plugin/io/api-cluster.ts';
import { InterruptedError, type Session } from '../../plugin/session.ts';
import { prepareUpgrade } from '../../plugin/upgrade/prepare.ts';
import { rollOut } from '../../plugin/upgrade/roll-out.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import type { FlagsOf } from '../definitions.ts';
import { printLines } from '../output.ts';

/** Runs `zk-entrypoint upgrade-step`, which is the code of `kubectl zk` in a Job. */
export async function upgradeStep(
  step: 'prepare' | 'roll-out',
  name: string,
  { replicas, observers = 0, timeout }: FlagsOf<'upgrade-step'>,
): Promise<number> {
  if (step === 'prepare' && replicas === undefined)
    throw new CliError(ExitCode.wrongFlags, 'prepare needs --replicas');
  const session = openSession();
  try {
    if (step === 'roll-out') await rollOut(session, name, timeout);
    else await prepareUpgrade(session, name, { voters: replicas ?? 0, observers });
    return 0;
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    session.print(`error: ${error.message}`);
    return error.exitCode;
  }
}

function openSession(): Session {
  const controller = new AbortController();
  const { signal } = controller;
  for (const name of ['SIGTERM', 'SIGINT']) process.on(name, () => controller.abort());
  // One stream keeps the lines of the Job's log in order.
  const print = (text: string) => printLines(text.split('\n'));
  const cluster = connectFromPod({ readAccess: () => readApiAccess(process.env), signal, print });
  const refuseFiles = (): never => {
    throw new Error('an upgrade Job uses no files');
  };
  return {
    cluster,
    container: 'zookeeper',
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
