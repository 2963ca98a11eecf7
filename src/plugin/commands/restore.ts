/** The commands that replace the data of a whole ensemble. They differ in where the data comes from. */

import { announceLoss, announceTarget, type ChangeFlags, withProgress } from '../../operations/announce.ts';
import { type Ensemble, loadEnsemble } from '../../operations/cluster/select-ensemble.ts';
import { SCAN_TIMEOUT_MS } from '../../operations/member-command.ts';
import {
  assertReported,
  collectReports,
  getSilenceLimits,
  logFailures,
  type Reports,
  readValues,
  requireSuccess,
  runStep,
  type StepFlags,
} from '../../operations/restore/steps.ts';
import { runRestore } from '../../operations/restore/transaction.ts';
import { addOutcome, awaitAll, type DataFile, type Session } from '../../operations/session.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { findBackupJob, withBackupPod } from '../backup-job.ts';

type Flags = StepFlags & ChangeFlags;

async function loadTarget(session: Session, name: string | undefined): Promise<Ensemble> {
  const ensemble = await loadEnsemble(session, name, { isChange: true });
  if (ensemble.statefulSet === '')
    throw new CliError(ExitCode.noAnswer, `${ensemble.namedPod} does not belong to a StatefulSet`);
  announceTarget(session, ensemble);
  return ensemble;
}

export function restoreFile(
  session: Session,
  path: string,
  name: string | undefined,
  flags: Flags,
): Promise<number> {
  return runRestore(session, name, flags, async () => {
    const ensemble = await loadTarget(session, name);
    const data = await session.openInput(path);
    return { data, reports: await collectReports(session, ensemble, flags) };
  });
}

export function restoreStoredArchive(
  session: Session,
  archive: string,
  name: string | undefined,
  flags: Flags & { readonly cronjob?: string },
): Promise<number> {
  return runRestore(session, name, flags, async () => {
    const reports = await collectReports(session, await loadTarget(session, name), flags);
    const job = await findBackupJob(session, reports.pods, flags.cronjob);
    const data = session.createTemporaryFile();
    const limits = getSilenceLimits(flags.timeout);
    const lifetimeMs = Math.max(job.lifetimeMs, flags.timeout ?? 0);
    const from = await withBackupPod(session, { ...job, lifetimeMs }, async (run) => {
      const command = (action: string, file: string) => [
        'env',
        `RESTORE_FROM=${file}`,
        'sh',
        '/etc/zk-backup/job.sh',
        action,
        ...job.members.slice(0, 1),
      ];
      const selection = await run(command('select', archive), limits);
      const selected = selection.stdout.trim();
      if (selection.exitCode !== 0 || selected === '')
        throw new CliError(
          ExitCode.noAnswer,
          `cannot select ${archive}${selection.stderr.includes('unknown action') ? '; upgrade the manifests of the backup job' : ''}`,
        );
      if (selected !== archive) session.log(`${archive} is ${selected}`);
      const { exitCode } = await run(command('fetch', selected), {
        ...limits,
        output: withProgress(session, data, 'Fetched'),
      });
      if (exitCode !== 0) throw new CliError(ExitCode.noAnswer, `cannot fetch ${selected}`);
      return selected;
    });
    return { reports, data, from };
  });
}

async function chooseSource(
  session: Session,
  args: readonly string[],
  reports: Reports,
  flags: Flags,
): Promise<string> {
  const [pod] = reports.pods;
  const result = await runStep(session, pod, [...args, ...reports.flags], flags, { onMessage: session.log });
  const [source] = readValues(requireSuccess(result), 'source');
  if (source === undefined) throw new CliError(ExitCode.noAnswer, `${pod} named no data to restore`);
  assertReported(reports, source.split('/', 1));
  return source;
}

async function exportData(session: Session, pod: string, step: string, flags: Flags): Promise<DataFile> {
  const output = session.createTemporaryFile();
  requireSuccess(await runStep(session, pod, [step], flags, { output, onMessage: session.log }));
  return output;
}

export function undoRestore(session: Session, name: string | undefined, flags: Flags): Promise<number> {
  return runRestore(session, name, flags, async () => {
    const reports = await collectReports(session, await loadTarget(session, name), flags);
    const source = await chooseSource(session, ['choose-undo'], reports, flags);
    const [pod = ''] = source.split('/');
    return { reports, source, data: await exportData(session, pod, 'export', { ...flags, source }) };
  });
}

/** Restores the newest data that has survived. The choice is made in src/backup/recovery-plan.ts. */
export function recover(session: Session, name: string | undefined, flags: Flags): Promise<number> {
  return runRestore(session, name, flags, async () => {
    const ensemble = await loadTarget(session, name);
    const planArgs = ['--recover'];
    const survivors = await collectReports(session, ensemble, flags, planArgs);
    logFailures(session, survivors);
    const pod = await chooseSource(session, ['choose-survivor', ...planArgs], survivors, flags);
    const data = await exportData(session, pod, 'export-survivor', flags);
    // The export can take minutes, so a real plan needs new reports.
    const reports = flags.dryRun ? survivors : await collectReports(session, ensemble, flags, planArgs);
    return { reports, data, planArgs };
  });
}

export async function deleteQuarantine(
  session: Session,
  name: string | undefined,
  flags: Flags,
): Promise<number> {
  const { pods, failures, unserved, notServing } = await collectReports(
    session,
    await loadTarget(session, name),
    {
      without: flags.without ?? [],
    },
  );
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
