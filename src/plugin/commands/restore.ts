import { withProgress } from '../../operations/announce.ts';
import type { RestoreFlags } from '../../operations/restore/commands.ts';
import { getSilenceLimits } from '../../operations/restore/steps.ts';
import { type RestoreTarget, runRestore } from '../../operations/restore/transaction.ts';
import type { Session } from '../../operations/session.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { findBackupJob, withBackupPod } from '../backup-job.ts';

/** Restores an archive that the backup job has stored. */
export function restoreStoredArchive(
  session: Session,
  archive: string,
  target: RestoreTarget,
  flags: RestoreFlags & { readonly cronjob?: string },
): Promise<number> {
  return runRestore(session, target, flags, async (collectReports) => {
    const reports = await collectReports(flags);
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
