/** The part that `restore`, `restore --undo` and `recover` share: plan, stage, switch and verify. */
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { announceLoss, type ChangeFlags, withProgress } from '../announce.ts';
import {
  addOutcome,
  awaitAll,
  type DataFile,
  type ExecOptions,
  type ExecSession,
  type Executor,
} from '../session.ts';
import { assertReported, type CollectReports, logFailures, type Reports } from './reports.ts';
import { readValues, requireSuccess, runStep, type StepFlags } from './steps.ts';

/** The ensemble that the user has selected. */
export interface RestoreTarget {
  /** Finds the members, and tells the user which ensemble they are. */
  locate(): Promise<CollectReports>;
  /** Returns the `restore` command with the given flag for the same ensemble. */
  formatRestore(flag: string): string;
}

export interface RestoreInput {
  readonly reports: Reports;
  readonly data: DataFile;
  /** Further flags for the plan step. */
  readonly planArgs?: readonly string[];
  /** The quarantine that an undo restores. */
  readonly source?: string;
  /** The stored archive that "latest" has selected. */
  readonly from?: string;
}

interface Progress {
  /** `unfinished` means that an earlier restore has begun, and this one has replaced nothing. */
  state: 'unchanged' | 'unfinished' | 'switched';
  /** Removes the staged data. It is set only before the point of no return. */
  abort?: (() => Promise<unknown>) | undefined;
}

const OFFERS = { undo: 'To bring the old data back', 'delete-quarantine': 'To delete the old data' };

/** Restores the data that `prepare` provides. Every failure ends by saying in what state it leaves the ensemble. */
export async function runRestore(
  session: ExecSession,
  target: RestoreTarget,
  flags: StepFlags & ChangeFlags,
  prepare: (collectReports: CollectReports) => Promise<RestoreInput>,
): Promise<number> {
  const progress: Progress = { state: 'unchanged' };
  const formatRestore = (flag: string) => `  ${target.formatRestore(flag)}`;
  let input: RestoreInput | undefined;
  try {
    input = await prepare(await target.locate());
    const stepFlags = { ...flags, ...(input.source && { source: input.source }) };
    const offers = await replaceData(session, stepFlags, input, progress);
    for (const [flag, purpose] of Object.entries(OFFERS))
      if (offers.includes(flag)) session.log(`${purpose}:\n${formatRestore(flag)}`);
    return 0;
  } catch (error) {
    await progress.abort?.();
    const outcomes = {
      unchanged: 'nothing was changed',
      unfinished: `this run replaced no data, but an earlier restore is unfinished; complete it, or run:\n${formatRestore('undo')}`,
      switched: `the restore has begun but is not confirmed; run the same command again${formatChoice(input)} to complete it, with --without POD if a pod stays down`,
    };
    throw addOutcome(error, outcomes[progress.state]);
  }
}

/**
 * Pins what this run has chosen. A later run could choose differently: there may be a newer archive, and an undo that
 * has taken effect would be reversed. The source POD/none cancels a restore, which is safe to repeat.
 */
function formatChoice({ from, source }: Partial<RestoreInput> = {}): string {
  if (source !== undefined && !source.endsWith('/none')) return ` with --source ${source}`;
  return from === undefined ? '' : ` with --from ${from}`;
}

/** Returns the keys of `OFFERS` that apply. */
async function replaceData(
  session: ExecSession,
  flags: StepFlags & ChangeFlags,
  { reports, data, planArgs = [] }: RestoreInput,
  progress: Progress,
): Promise<string[]> {
  const { log } = session;
  const [planner] = reports.pods;
  log(`[1/4] Checking the data and the members in ${planner}`);
  const planned = await runStep(session, planner, ['plan', ...reports.flags, ...planArgs], flags, {
    input: data,
    onMessage: log,
  });
  const read = (key: string) => readValues(planned, key);
  if (read('unfinished').length > 0) progress.state = 'unfinished';
  if (planned.exitCode !== 0) logFailures(session, reports);
  requireSuccess(planned);
  const pods = read('pod');
  if (pods.length === 0) throw new CliError(ExitCode.noAnswer, `${planner} returned no plan`);
  assertReported(reports, [...pods, ...read('stage')]);
  if (flags.dryRun) {
    log('Dry run: the restore would succeed, and nothing was changed.');
    return [];
  }
  if (read('resumed').length > 0) progress.state = 'switched';

  const planFlag = `--plan=${read('plan')[0]}`;
  const run = (pod: string, step: string, options: ExecOptions = {}) =>
    runStep(session, pod, [step, planFlag], flags, {
      onMessage: (line) => log(`${pod}: ${line}`),
      ...options,
    });
  const runInAll = async (targets: readonly string[], step: string, input?: DataFile) => {
    const calls = targets.map((pod) =>
      run(pod, step, input && { input: withProgress(session, input, `Sent to ${pod}`) }),
    );
    for (const result of await awaitAll(calls)) requireSuccess(result);
  };

  const staged = read('stage');
  if (staged.length > 0) {
    const [loss] = read('loss');
    if (loss !== undefined) await announceLoss(session, `This will discard ${loss}.`, flags);
    log(`[2/4] Staging the data on ${staged.join(', ')}`);
    const cluster = session.cluster.forCleanup();
    progress.abort = () =>
      Promise.allSettled(staged.map((pod) => runStep({ cluster }, pod, ['abort', planFlag], flags)));
    await runInAll(staged, 'stage', data);
    // Staging can take minutes, and a member discards its staged data if it restarts.
    await runInAll(staged, 'confirm');
  } else log('[2/4] No member has to stage data');

  progress.state = 'switched';
  progress.abort = undefined;
  log(`[3/4] ${read('switching')[0] ?? 'Switching: the ensemble stops serving now'}`);
  await runInAll(pods, 'switch');

  log('[4/4] Waiting for a quorum');
  for (const pod of pods) {
    const result = await run(pod, 'verify', { onMessage: log });
    // Any other result means that the connection was lost, so the next pod is asked.
    const isVerdict = !result.isLost && (result.exitCode === 0 || result.exitCode === ExitCode.noAnswer);
    if (!isVerdict && pod !== pods.at(-1)) continue;
    requireSuccess(result);
    break;
  }
  // The restore is complete once one member has recorded that. Until then, the same command would resume it.
  const finish = async (cluster: Executor) => {
    const calls = pods.map((pod) =>
      runStep({ cluster }, pod, ['finish', planFlag], flags, { onMessage: (line) => log(`${pod}: ${line}`) }),
    );
    const results = await Promise.allSettled(calls);
    if (!results.some((result) => result.status === 'fulfilled' && result.value.exitCode === 0))
      throw (
        results.find((result) => result.status === 'rejected')?.reason ?? new CliError(ExitCode.noAnswer, '')
      );
  };
  // After Ctrl-C or a lost reply, the step may have taken effect. Only a second attempt can tell.
  await finish(session.cluster).catch(() => finish(session.cluster.forCleanup()));
  log(read('outcome').join('\n'));
  return read('offer');
}
