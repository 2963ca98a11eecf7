/** Runs `zk-entrypoint log-level` in one member, or in all at once. */
import { announceTarget, type ChangeFlags } from '../../operations/announce.ts';
import { getName, type Pod } from '../../operations/cluster/resources.ts';
import { isRunning, loadEnsemble } from '../../operations/cluster/select-ensemble.ts';
import { awaitAll, type Session } from '../../operations/session.ts';
import { ExitCode } from '../../util/exit-codes.ts';

export async function logLevel(
  session: Session,
  name: string | undefined,
  args: readonly string[],
  { dryRun }: ChangeFlags,
): Promise<number> {
  const ensemble = await loadEnsemble(session, name, { isChange: true });
  announceTarget(session, ensemble);
  const change = async (pod: Pod): Promise<number> => {
    const command = ['zk-entrypoint', ...(dryRun ? ['--version'] : ['log-level', ...args])];
    const { exitCode, stdout, stderr } = isRunning(session, pod)
      ? await session.cluster.exec(getName(pod), command)
      : { exitCode: ExitCode.noAnswer, stdout: '', stderr: 'its container is not running' };
    const problem = stderr.includes("unknown command 'log-level'")
      ? 'its image is too old for log-level'
      : stderr.replace(/^error: /, '');
    if (exitCode !== 0) session.log(`${getName(pod)}: ${problem}`);
    else
      session.print(
        `${getName(pod)}: ${dryRun ? 'dry run, so its log level was not changed' : stdout.trim()}`,
      );
    return exitCode;
  };
  const pods = ensemble.pods.filter((pod) => (ensemble.namedPod ?? getName(pod)) === getName(pod));
  const exitCodes = await awaitAll(pods.map(change));
  return exitCodes.includes(0) ? Math.sign(Math.max(...exitCodes)) : (exitCodes[0] ?? ExitCode.noAnswer);
}
