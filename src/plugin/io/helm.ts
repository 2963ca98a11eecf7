import { execa } from 'execa';
import { type Cluster, InterruptedError } from '../../operations/session.ts';
import { errorCode } from '../../platform/errors.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { formatHelmFlags, type Target } from '../flags.ts';

/** After Ctrl-C, Helm marks the release as failed. If it is killed first, the release stays pending and blocks upgrades. */
const CANCEL_TIMEOUT_MS = 30_000;

/** Runs Helm, and shows only its errors. The output of a dry run would include Secrets. */
export async function runHelm(
  args: readonly string[],
  target: Target,
  cluster: Cluster,
  signal: AbortSignal,
): Promise<void> {
  if (signal.aborted) throw new InterruptedError();
  const result = await execa('helm', [...args, ...formatHelmFlags(target, cluster)], {
    stdio: ['inherit', 'ignore', 'inherit'],
    cancelSignal: signal,
    forceKillAfterDelay: CANCEL_TIMEOUT_MS,
    reject: false,
  });
  if (signal.aborted) throw new InterruptedError();
  if (errorCode(result) === 'ENOENT') throw new CliError(ExitCode.notFound, 'helm is not on PATH');
  if (result.failed) throw new CliError(ExitCode.noAnswer, `helm ${args[0]} has failed`);
}
