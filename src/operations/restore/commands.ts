/** The commands that replace the data of a whole ensemble. They differ in where the data comes from. */
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { announceLoss, type ChangeFlags } from '../announce.ts';
import { SCAN_TIMEOUT_MS } from '../member-command.ts';
import { addOutcome, awaitAll, type DataFile, type ExecSession } from '../session.ts';
import { assertReported, logFailures, type Reports } from './reports.ts';
import { readValues, requireSuccess, runStep, type StepFlags } from './steps.ts';
import { type RestoreTarget, runRestore } from './transaction.ts';

export type RestoreFlags = StepFlags & ChangeFlags;

export function restoreFile(
  session: ExecSession,
  path: string,
  target: RestoreTarget,
  flags: RestoreFlags,
): Promise<number> {
  return runRestore(session, target, flags, async (collectReports) => {
    const data = await session.openInput(path);
    return { data, reports: await collectReports(flags) };
  });
}

async function chooseSource(
  session: ExecSession,
  args: readonly string[],
  reports: Reports,
  flags: RestoreFlags,
): Promise<string> {
  const [pod] = reports.pods;
  const result = await runStep(session, pod, [...args, ...reports.flags], flags, { onMessage: session.log });
  const [source] = readValues(requireSuccess(result), 'source');
  if (source === undefined) throw new CliError(ExitCode.noAnswer, `${pod} named no data to restore`);
  assertReported(reports, source.split('/', 1));
  return source;
}

async function exportData(
  session: ExecSession,
  pod: string,
  step: string,
  flags: RestoreFlags,
): Promise<DataFile> {
  const output = session.createTemporaryFile();
  requireSuccess(await runStep(session, pod, [step], flags, { output, onMessage: session.log }));
  return output;
}

export function undoRestore(
  session: ExecSession,
  target: RestoreTarget,
  flags: RestoreFlags,
): Promise<number> {
  return runRestore(session, target, flags, async (collectReports) => {
    const reports = await collectReports(flags);
    const source = await chooseSource(session, ['choose-undo'], reports, flags);
    const [pod = ''] = source.split('/');
    return { reports, source, data: await exportData(session, pod, 'export', { ...flags, source }) };
  });
}

/** Restores the newest data that has survived. The choice is made in src/backup/recovery-plan.ts. */
export function recover(session: ExecSession, target: RestoreTarget, flags: RestoreFlags): Promise<number> {
  return runRestore(session, target, flags, async (collectReports) => {
    const planArgs = ['--recover'];
    const survivors = await collectReports(flags, planArgs);
    logFailures(session, survivors);
    const pod = await chooseSource(session, ['choose-survivor', ...planArgs], survivors, flags);
    const data = await exportData(session, pod, 'export-survivor', flags);
    // The export can take minutes, so a real plan needs new reports.
    const reports = flags.dryRun ? survivors : await collectReports(flags, planArgs);
    return { reports, data, planArgs };
  });
}

export async function deleteQuarantine(
  session: ExecSession,
  target: RestoreTarget,
  flags: RestoreFlags,
): Promise<number> {
  const collectReports = await target.locate();
  const { pods, failures, unserved, notServing } = await collectReports({ without: flags.without ?? [] });
  if (unserved[0] !== undefined)
    throw new CliError(
      ExitCode.noAnswer,
      `${unserved[0]} has not served its restored data yet, so nothing was deleted; kubectl zk status shows what it waits for`,
    );
  // A copy that remains on only one member may lack acknowledged writes.
  if (failures.length > 0)
    throw new CliError(
      ExitCode.noAnswer,
      [
        'nothing was deleted, because these pods could not be reached:',
        ...failures,
        'Wait for them, or add --without POD.',
      ].join('\n'),
    );
  if (notServing.length > 0)
    throw new CliError(
      ExitCode.noAnswer,
      `nothing was deleted, because these pods are not serving: ${notServing.join(', ')}; kubectl zk status shows why`,
    );
  const loss = `The data that restores have replaced will be deleted on ${pods.join(', ')}, so --undo cannot bring it back.`;
  await announceLoss(session, loss, flags).catch((error) => {
    throw addOutcome(error, 'nothing was changed');
  });
  if (flags.dryRun) {
    session.log('Dry run: nothing was changed.');
    return 0;
  }
  const command = ['zk-entrypoint', 'restore', '--delete-quarantine'];
  const results = await awaitAll(
    pods.map(async (pod) => ({
      pod,
      ...(await session.cluster.exec(pod, command, { timeoutMs: SCAN_TIMEOUT_MS })),
    })),
  ).catch((error) => {
    throw addOutcome(error, 'some of the quarantined data may remain; run this command again');
  });
  for (const { pod, stdout, stderr } of results) {
    session.print(`${pod}:\n${stdout}`.trimEnd());
    if (stderr !== '') session.log(stderr);
  }
  const failed = results.filter(({ exitCode }) => exitCode !== 0);
  if (failed[0] === undefined) return 0;
  throw new CliError(
    failed[0].exitCode,
    `the quarantined data of ${failed.map(({ pod }) => pod).join(', ')} may remain; run this command again`,
  );
}
