/** The commands that run one `zk-entrypoint` command in one member. */

import { announceLoss, announceTarget, type ChangeFlags } from '../../operations/announce.ts';
import { logPodReport } from '../../operations/cluster/pod-report.ts';
import { getName, getOwner } from '../../operations/cluster/resources.ts';
import {
  type Ensemble,
  isRunning,
  listRunningPods,
  loadEnsemble,
  selectEnsemble,
} from '../../operations/cluster/select-ensemble.ts';
import { SCAN_TIMEOUT_MS } from '../../operations/member-command.ts';
import {
  addOutcome,
  type ExecResult,
  formatCommand,
  InterruptedError,
  ignoreFailure,
  type Session,
} from '../../operations/session.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';

/** How often a command checks that its pod still responds. */
const POD_CHECK_INTERVAL_MS = 30_000;

/** Returns the pod for a command about one member. No other pod stands in for one that the user has named. */
export function selectMember(session: Session, ensemble: Ensemble): string {
  const { pods, namedPod, statefulSet } = ensemble;
  const candidates = pods.filter((pod) =>
    namedPod ? getName(pod) === namedPod : getOwner(pod) === statefulSet,
  );
  const [pod] = listRunningPods(session, { ...ensemble, pods: candidates });
  if (pod !== undefined) return getName(pod);
  logPodReport(session, candidates);
  throw new CliError(
    ExitCode.noAnswer,
    namedPod ? `the container of ${namedPod} is not running` : `no container of ${statefulSet} is running`,
  );
}

function run(session: Session, pod: string, args: readonly string[]): Promise<ExecResult> {
  const { screen } = session;
  const variables = screen && [
    `KUBECTL_ZK_COLUMNS=${screen.columns}`,
    ...(screen.hasColors ? ['FORCE_COLOR=1'] : []),
  ];
  return session.cluster.exec(pod, [...(variables ? ['env', ...variables] : []), 'zk-entrypoint', ...args], {
    output: 'terminal',
    onMessage: session.log,
    timeoutMs: POD_CHECK_INTERVAL_MS,
    busyTimeoutMs: SCAN_TIMEOUT_MS,
  });
}

/** The command in the pod outlives kubectl. */
async function runChange(session: Session, pod: string, args: readonly string[]): Promise<number> {
  const outcome = `${args[0]} may still take effect in ${pod}; to check, run:\n  ${formatCommand(session, `kubectl zk status ${pod}`)}`;
  const { exitCode, isLost } = await run(session, pod, args).catch((error) => {
    throw error instanceof InterruptedError ? addOutcome(error, outcome) : error;
  });
  if (isLost) throw new CliError(exitCode, outcome);
  return exitCode;
}

/** Runs a command that changes nothing in the pod NAME, or in the best pod of the StatefulSet NAME. */
export async function runInMember(
  session: Session,
  name: string | undefined,
  args: readonly string[],
): Promise<number> {
  const pod = selectMember(session, await loadEnsemble(session, name, { isChange: false }));
  const { exitCode, isLost } = await run(session, pod, args);
  // A container that keeps crashing may have exited in the meantime.
  if (isLost || exitCode === ExitCode.killed) {
    const current = await session.cluster.get(['pods'], { names: [pod] }).catch(ignoreFailure);
    logPodReport(session, current?.pods.filter((candidate) => !isRunning(session, candidate)) ?? []);
  }
  return exitCode;
}

async function selectChangedPod(session: Session, name: string): Promise<string> {
  const { pods } = await session.cluster.get(['pods'], { names: [name] });
  if (pods.length === 0)
    throw new CliError(1, `there is no pod ${name} in the namespace ${session.cluster.namespace}`);
  const ensemble = selectEnsemble(session, { name, pods, isChange: true });
  const pod = selectMember(session, ensemble);
  announceTarget(session, ensemble);
  return pod;
}

/** A dry run of a command that has none in the pod still proves that the user may run commands there. */
async function preview(session: Session, pod: string, action: string): Promise<number> {
  const { exitCode, stderr } = await session.cluster.exec(pod, ['zk-entrypoint', '--version']);
  if (exitCode !== 0) throw new CliError(exitCode, stderr);
  session.print(`Dry run: ${action}. Nothing was changed.`);
  return 0;
}

export async function hold(
  session: Session,
  name: string,
  args: readonly string[],
  { dryRun }: ChangeFlags,
): Promise<number> {
  const pod = await selectChangedPod(session, name);
  if (!dryRun) return runChange(session, pod, ['hold', ...args]);
  const result = await session.cluster.exec(pod, ['zk-entrypoint', 'hold', '--dry-run', ...args]);
  if (result.stderr.includes("unknown option '--dry-run'"))
    return preview(
      session,
      pod,
      `${pod} would stop if the others have a quorum, which its image cannot check in advance`,
    );
  if (result.exitCode !== 0) throw new CliError(result.exitCode, result.stderr);
  session.print(result.stdout.trimEnd());
  return 0;
}

export async function release(
  session: Session,
  name: string,
  args: readonly string[],
  { dryRun }: ChangeFlags,
): Promise<number> {
  const pod = await selectChangedPod(session, name);
  if (dryRun) return preview(session, pod, `${pod} would start ZooKeeper if it is on hold`);
  return runChange(session, pod, ['release', ...args]);
}

export async function consent(
  session: Session,
  name: string,
  args: readonly string[],
  flags: ChangeFlags & { readonly allowEmptyMajority?: true },
): Promise<number> {
  const pod = await selectChangedPod(session, name);
  const loss = flags.allowEmptyMajority
    ? 'If a majority starts without data, all data of the ensemble is lost.'
    : `This overrides a safety check of ${pod}, so acknowledged writes may be lost. Its log says which.`;
  await announceLoss(session, loss, flags).catch((error) => {
    throw addOutcome(error, 'nothing was changed');
  });
  if (flags.dryRun) return preview(session, pod, `${pod} would start if it waits for this token`);
  return runChange(session, pod, ['consent', ...args]);
}
