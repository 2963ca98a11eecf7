import { compareRollback, compareUpgrade, parseDeclaration } from '../../controller/hooks/compare.ts';
import { checkPreviousRollback, checkPreviousUpgrade } from '../../controller/hooks/previous-chart.ts';
import { waitForController } from '../../controller/hooks/wait.ts';
import { type PodSession, runInPod } from '../../controller/io/pod-session.ts';
import { rollOut } from '../../controller/roll-out.ts';
import { InterruptedError, ignoreFailure } from '../../operations/session.ts';
import { randomHexDigits } from '../../platform/crypto.ts';
import { readStatefulSetSize } from '../../platform/network/kubernetes-api.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import type { FlagsOf, UpgradeStep } from '../definitions.ts';
import { printLines } from '../output.ts';

const API_TIMEOUT_MS = 5_000;
/** Keeps the log of the kustomize Job, which is otherwise deleted within minutes so that it can run again. */
const FAILED_JOB_TTL_SECONDS = 86_400;

/** Runs `zk-entrypoint upgrade-step`, which is the command of Helm's hooks and of the kustomize Job. */
export async function upgradeStep(
  step: UpgradeStep,
  name: string,
  flags: FlagsOf<'upgrade-step'>,
): Promise<number> {
  const { replicas, observers = 0, timeout } = flags;
  const { UPGRADE_JOB: job = '', UPGRADE_DECLARATION: declaration = '' } = process.env;
  const run = (action: (session: PodSession) => Promise<void>) => runInPod(name, printLines, action);
  const requireSizes = () => {
    if (replicas === undefined) throw new CliError(ExitCode.wrongFlags, `${step} needs --replicas`);
    return { voters: replicas, observers };
  };
  switch (step) {
    case 'compare':
      return run((session) => compareUpgrade(session, parseDeclaration(declaration), randomHexDigits(32)));
    case 'compare-rollback':
      return run((session) => compareRollback(session, parseDeclaration(declaration)));
    case 'check-size': {
      const sizes = requireSizes();
      return run((session) => checkPreviousUpgrade(session, name, sizes, process.env, randomHexDigits(32)));
    }
    case 'check-rollback': {
      const sizes = requireSizes();
      return run((session) => checkPreviousRollback(session, name, sizes, process.env));
    }
    case 'watch-image':
      // In the chart of ca9f6d28, the pod of this step also starts the new image, and fails if it cannot.
      return 0;
    case 'wait-for-controller':
      return run((session) => waitForController(session, name));
    case 'roll-out':
      return run((session) => rollOutInJob(session, name, timeout, job));
    case 'read-size':
      return printSize(name);
  }
}

async function rollOutInJob(
  session: PodSession,
  name: string,
  timeoutMs: number,
  job: string,
): Promise<void> {
  await rollOut(session, name, { timeoutMs }).catch(async (error) => {
    if (job !== '' && !(error instanceof InterruptedError))
      await session.cluster
        .mergePatch('jobs', job, { spec: { ttlSecondsAfterFinished: FAILED_JOB_TTL_SECONDS } })
        .catch(ignoreFailure);
    throw error;
  });
}

/** Runs in a member, and makes the request that the member makes when it stops. */
async function printSize(name: string): Promise<number> {
  const size = await readStatefulSetSize(name, process.env, API_TIMEOUT_MS);
  if (size === undefined) printLines(['it has no ServiceAccount token']);
  else printLines(['problem' in size ? `the API server ${size.problem}` : String(size.replicas)]);
  return size === undefined || 'problem' in size ? ExitCode.noAnswer : 0;
}
